// Parses a task's templates and expressions before anything runs, so that a syntax error is
// reported with its location, and not only when a host reaches it.

import { isDict, Template, type Value } from '../../shared/value/value.ts'
import { namesOf } from '../template/dispatch.ts'
import { shortLookup } from '../template/lookups/lookup.ts'
import { type Kind, unknownNames } from '../template/template.ts'
import { listOf } from './inherit.ts'
import { moved } from './key-value-args.ts'
import { isKnownLookup, unknownLookup } from './lookup-names.ts'
import type { Task } from './model.ts'
import { type Gap, isLikelyTypo } from './unsupported/gaps.ts'
import { LOOKUPS, withGaps } from './with-loop.ts'

const CONDITIONS = ['until', 'changed_when', 'failed_when'] as const
const CHECKED = [
  'loop',
  'environment',
  'name',
  'delegate_to',
  'become_user',
  'retries',
  'module_defaults',
] as const

/** The filters, tests and lookups that the task lacks. Throws TEMPLATE_SYNTAX for other mistakes. */
export function templateGaps(task: Task): Gap[] {
  const conditions = [
    ...task.whens,
    ...CONDITIONS.flatMap((name) => listOf(task.keywords.get(name))),
  ]
  const gaps = conditions.flatMap(({ value }) => conditionGaps(value))
  const values = CHECKED.map((name) => task.keywords.get(name)?.value ?? null)
  const raw = task.module?.rawParams ?? []
  for (const [name, { value }] of task.args.named) {
    if (name === 'that' && raw.includes('that')) {
      gaps.push(...(Array.isArray(value) ? value : [value]).flatMap(conditionGaps))
    } else if (!raw.includes(name) || !(value instanceof Template) || value.source.includes('{{')) {
      values.push(value)
    }
  }
  values.push(task.args.free?.value ?? null, task.args.whole?.value ?? null)
  for (const layer of task.layers) for (const { value } of layer.vars.values()) values.push(value)
  const loop = task.keywords.get('with')
  return [...gaps, ...valueGaps(values), ...(loop === undefined ? [] : withGaps(loop))]
}

function conditionGaps(value: Value): Gap[] {
  return value instanceof Template ? gapsOf(value, 'expression') : []
}

function valueGaps(value: Value): Gap[] {
  if (value instanceof Template) return gapsOf(value, 'template')
  if (Array.isArray(value)) return value.flatMap(valueGaps)
  return isDict(value) ? [...value.values()].flatMap(valueGaps) : []
}

const LOOKUP_CALLS = /\b(?:lookup|query|q)\(\s*(['"])([\w.]+)\1/g

function gapsOf({ source, origin }: Template, kind: Kind): Gap[] {
  const names = unknownNames(source, origin, kind).map((each) => ({
    ...each,
    isLikelyTypo: isLikelyTypo(each.name, namesOf(each.kind)),
  }))
  const lookups = [...source.matchAll(LOOKUP_CALLS)].flatMap(({ 2: name = '', index }): Gap[] => {
    if (isKnownLookup(shortLookup(name))) return []
    const error = unknownLookup(shortLookup(name), moved(origin, source, index))
    return [{ kind: 'lookup', name, error, isLikelyTypo: isLikelyTypo(name, LOOKUPS) }]
  })
  return [...names, ...lookups]
}
