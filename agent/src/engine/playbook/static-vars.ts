// Templates that are rendered at load: the names of imported files and roles, and tags. They see
// the variables that need no host.
import { ClusterError } from '../../shared/errors.ts'
import { Template, Undefined, type Value } from '../../shared/value/value.ts'
import { warn } from '../../shared/warnings.ts'
import type { TemplateContext } from '../template/runtime/context.ts'
import { render } from '../template/template.ts'
import { listOf, varsOf } from './inherit.ts'
import type { Inherited, KeywordValues, Placed, StaticLayer } from './model.ts'

/** Highest first, as engine/vars/precedence.ts orders them. */
export function staticLayers(
  inherited: Inherited,
  own: KeywordValues,
  playLayers: readonly StaticLayer[],
): StaticLayer[] {
  const { role, includeLayers, layers, searchFolders } = inherited
  const roles = role === undefined ? [] : [role, ...role.outer.toReversed()]
  const at = { file: inherited.folder, line: 1, column: 1 }
  const magic = new Map([['playbook_dir', { value: searchFolders.at(-1) ?? '.', at }]])
  if (role !== undefined) {
    magic.set('role_path', { value: role.folder, at }).set('role_name', { value: role.name, at })
  }
  return [
    { name: 'magic variables', vars: magic },
    ...includeLayers.filter(({ isHostMade }) => isHostMade !== true).toReversed(),
    ...roles.map(({ params }) => params),
    varsOf(own, 'vars of the task'),
    ...layers.toReversed(),
    ...roles.map(({ vars }) => vars),
    ...playLayers,
    ...roles.map(({ defaults }) => defaults),
  ]
}

/** `what` names the keyword for the error; `layers` are highest first. */
export function renderStatic(value: Value, layers: readonly StaticLayer[], what: string): Value {
  const open = new Set<string>()
  const lookup = (name: string): Value => {
    const found = layers.find(({ vars }) => vars.has(name))?.vars.get(name)
    if (found === undefined || open.has(name)) return new Undefined(`'${name}' is undefined`)
    open.add(name)
    try {
      return render(found.value, context)
    } finally {
      open.delete(name)
    }
  }
  const context: TemplateContext = { scope: { lookup } }
  try {
    return render(value, context)
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code !== 'TEMPLATE_UNDEFINED') throw error
    throw new ClusterError('PLAYBOOK_SHAPE', `${error.message} where ${what} is read`, {
      where: error.where,
      hint: 'give it with -e, or use include_tasks, which is read at run time',
      cause: error,
    })
  }
}

/** As `renderStatic`, but a template that needs a host's variables is a warning, and null. */
export function renderAtLoad(value: Value, layers: readonly StaticLayer[], what: string): Value {
  try {
    return renderStatic(value, layers, what)
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    warn(`${error.message}; it is ignored`, error.where)
    return null
  }
}

export function hasTemplatedTags(keywords: KeywordValues): boolean {
  return listOf(keywords.get('tags')).some(({ value }) => value instanceof Template)
}

/** The keywords with their tags rendered. A tag that needs a host's variables selects nothing. */
export function withRenderedTags(
  keywords: KeywordValues,
  layers: readonly StaticLayer[],
): KeywordValues {
  const placed = keywords.get('tags') as Placed
  const tags = listOf(placed).flatMap(({ value }) => renderAtLoad(value, layers, 'tags') ?? [])
  return new Map(keywords).set('tags', { value: tags, at: placed.at })
}
