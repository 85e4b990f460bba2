// include_tasks and include_role: load a file or role whose name is resolved at run time.

import { dirname } from 'node:path'
import { ClusterError, type Position } from '../../../shared/errors.ts'
import { str } from '../../../shared/value/python.ts'
import { OMIT, Template, type Value } from '../../../shared/value/value.ts'
import { compileItems, handlersOf, roleBlock, roleRequest } from '../../playbook/compile.ts'
import { inherit } from '../../playbook/inherit.ts'
import type {
  Block,
  BroughtRole,
  Inherited,
  Item,
  Placed,
  Role,
  Task,
} from '../../playbook/model.ts'
import { expandRole } from '../../playbook/role-dependencies.ts'
import type { Sources } from '../../playbook/sources.ts'
import { chooseItems, type TagChoice } from '../../playbook/tags.ts'
import { render } from '../../template/template.ts'
import { asVariables } from '../../vars/precedence.ts'
import { isYes } from '../../vars/render-keyword.ts'
import type { VariableScope } from '../../vars/scope.ts'
import { hostInfluence, isMadeByHost } from '../../vars/untrusted.ts'

/** Retry loops recurse by includes; ansible-core runs out of stack at a few hundred. */
const INCLUDE_DEPTH_MAX = 1000

export interface IncludeOptions {
  readonly task: Task
  readonly scope: VariableScope
  /** Variables of the loop, which the tasks see too. */
  readonly special: ReadonlyMap<string, Value>
  /** Distinguishes the iterations of a loop. */
  readonly index: number
  readonly sources: Sources
  readonly choice: TagChoice
  /** Of the playbook. */
  readonly playFolder: string
}

export interface Included {
  /** Named in the result. */
  readonly name: string
  readonly block: Block
  readonly handlers: readonly Task[]
  /** Roles whose variables the rest of the play sees. */
  readonly roles: readonly Role[]
}

/** The file's tasks as a block of their own. */
export function includeTasks(options: IncludeOptions): Included {
  const { task, scope, sources } = options
  const around = task.around
  const named = task.args.named.get('file') ?? task.args.free
  if (around === undefined || named === undefined) throw new Error('an include without a file')
  const name = str(render(named.value, scope.context))
  const file = sources.findTasks(name, around, named.at)
  const influence = hostInfluence(named.value, scope, task)
  const folders = [around.folder, ...around.searchFolders]
  sources.refuseEscape(name, file, { folders, at: named.at, influence })
  const within = { ...inheritedBy(options, around), folder: dirname(file) }
  const path = [...task.path, options.index]
  const items = compileItems(sources.readTasks(file, task.isHandler), within, path, sources, 0)
  return finish(options, file, items, within.brought)
}

/** The role's tasks, after those of the roles that it depends on. */
export function includeRole(options: IncludeOptions): Included {
  const { task, scope, sources, playFolder } = options
  const around = task.around
  if (around === undefined) throw new Error('an include without its place')
  const text = (name: string): string | undefined => {
    const placed = task.args.named.get(name)
    if (placed === undefined) return undefined
    const rendered = render(placed.value, scope.context)
    if (rendered === OMIT) return undefined
    const word = str(rendered)
    if (isMadeByHost(placed.value, scope, task)) refuseWay(word, placed.at)
    return word
  }
  const { name, parts } = roleRequest(text)
  const named = task.args.named.get('name') ?? task.args.named.get('role')
  const node = {
    at: task.at,
    role: { value: name, at: named?.at ?? task.at },
    keywords: new Map([...task.keywords].filter(([keyword]) => keyword === 'vars')),
    params: new Map<string, Placed>(),
  }
  const within = inheritedBy(options, around)
  const roles = expandRole(node, within, sources, {
    folder: playFolder,
    parts,
    isIncluded: true,
    isPublic: flagOf(options, 'public') === true ? true : undefined,
    loop: options.special,
    isValidated: flagOf(options, 'rolespec_validate') !== false,
    isRepeatable: flagOf(options, 'allow_duplicates') !== false,
  })
  const path = [...task.path, options.index]
  const items = roles.map((role, index) => roleBlock(role, [...path, index], sources))
  within.brought.push(...roles)
  return finish(options, name, items, within.brought)
}

function flagOf({ task, scope }: IncludeOptions, name: string): boolean | undefined {
  const value = render(task.args.named.get(name)?.value ?? null, scope.context)
  return value === null || value === OMIT ? undefined : isYes(str(value))
}

/** A role that a host's words name is a name, and no way to a folder. */
function refuseWay(word: string, at: Position): void {
  if (/^[\w.-]+$/.test(word) && !word.startsWith('.')) return
  throw new ClusterError('TEMPLATE_REFUSED', `${JSON.stringify(word)} leads out of the playbook`, {
    where: at,
    hint: 'a role or file name that comes from a host must be a plain name, not a path',
  })
}

function inheritedBy(options: IncludeOptions, around: Inherited): Inherited {
  const { task, scope, special } = options
  if (around.includeDepth >= INCLUDE_DEPTH_MAX) {
    throw new ClusterError('LIMIT', `includes are nested more than ${INCLUDE_DEPTH_MAX} deep`, {
      where: task.at,
      hint: 'a file or role that includes itself needs a condition that ends the recursion',
    })
  }
  const vars = new Map<string, Placed>()
  const own = asVariables(task.keywords.get('vars')?.value ?? null)
  for (const [key, value] of own) vars.set(key, { value, at: task.at })
  const loop = new Map<string, Placed>()
  for (const [key, value] of special) loop.set(key, { value, at: task.at })
  // A rendered item no longer shows whether it came from a host, so its layer records that.
  const isHostMade = isMadeByHost(task.keywords.get('loop')?.value ?? null, scope, task)
  const keywords = new Map<string, Placed>()
  for (const [key, value] of asVariables(task.args.named.get('apply')?.value ?? null)) {
    const requested = key === 'when' ? conditionsOf(value, task) : value
    keywords.set(key, { value: requested, at: task.at })
  }
  const inner = inherit(around, keywords, 'apply of the include')
  const layers = [
    { name: 'vars of the include', vars },
    { name: 'loop of the include', vars: loop, isHostMade },
  ]
  const includeLayers = [...inner.includeLayers, ...layers.filter((layer) => layer.vars.size > 0)]
  const includeDepth = around.includeDepth + 1
  return { ...inner, includeLayers, includeDepth, isIncluded: true, brought: [] }
}

function finish(
  options: IncludeOptions,
  name: string,
  items: readonly Item[],
  brought: readonly BroughtRole[],
): Included {
  const { task, sources } = options
  const path = [...task.path, options.index]
  const block = chooseItems(items, options.choice)
  const isPublic = flagOf(options, 'public') === true
  return {
    name,
    block: { kind: 'block', path, at: task.at, block, rescue: [], always: [] },
    handlers: brought.flatMap((role) => handlersOf(role, sources)),
    roles: isPublic ? brought.map(({ role }) => role.role) : [],
  }
}

function conditionsOf(value: Value, task: Task): Value {
  const list = Array.isArray(value) ? value : [value]
  return list.map((item) => (typeof item === 'string' ? new Template(item, task.at) : item))
}
