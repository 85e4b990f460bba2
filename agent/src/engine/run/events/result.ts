// A task's result on a host: the status, and the dict for `register`. Also combines the results of
// a loop.

import { fromPlain } from '../../../shared/value/plain-json.ts'
import { type Dict, isDict, Unknown, type Value } from '../../../shared/value/value.ts'
import type { Diff } from '../../modules/common/module.ts'
import type { Status } from '../../playbook/steps.ts'

export interface TaskResult {
  readonly status: Status
  /** A failure that goes on as if it were none. */
  readonly isIgnored: boolean
  /** The value for `register`; an Unknown if none of it can be predicted. */
  readonly value: Value
  readonly diffs: readonly Diff[]
  /** The loop item, for one run of a loop. */
  readonly item?: { readonly label: Value }
  readonly items?: readonly TaskResult[]
  /** Where the task really ran, when that was another host. */
  readonly delegatedTo?: string
  readonly isNoLog: boolean
  readonly attempts?: number
  readonly unknown?: Unknown
  /** The error behind a failure, with its place. */
  readonly error?: unknown
}

export function dictOf(fields: Record<string, unknown>): Dict {
  const value = fromPlain(fields)
  return isDict(value) ? value : new Map()
}

/** The same as a failure, which a rescue may take. */
export function asFailed(result: TaskResult): TaskResult {
  const value = isDict(result.value) ? new Map(result.value).set('failed', true) : result.value
  return { ...result, status: 'failed', value }
}

/** Adds the status flags of a registered result: `changed`, `failed`, `skipped`. */
export function withFlags(dict: Dict, status: Status): Dict {
  const flagged = new Map(dict)
  if (!flagged.has('changed')) flagged.set('changed', status === 'changed')
  if (!flagged.has('failed')) flagged.set('failed', status === 'failed' || status === 'unreachable')
  if (status === 'skipped') flagged.set('skipped', true)
  return flagged
}

/** Adds the diffs of diff mode to a registered result, unless the module has a `diff` of its own. */
export function withDiff(dict: Dict, diffs: readonly Diff[]): Dict {
  if (diffs.length === 0 || dict.has('diff')) return dict
  const entries = diffs.map(({ before, after, beforeHeader, afterHeader }) =>
    dictOf({ before, after, before_header: beforeHeader, after_header: afterHeader }),
  )
  return new Map(dict).set('diff', entries)
}

/** One result of a loop's runs, as Ansible has it: `results`, and flags over all. */
export function combineItems(items: readonly TaskResult[]): TaskResult {
  const has = (status: Status): boolean =>
    items.some((item) => item.status === status && !item.isIgnored)
  const isSkipped = items.every((item) => item.status === 'skipped')
  const status: Status = items.some((item) => item.status === 'unreachable')
    ? 'unreachable'
    : has('failed') || items.some((item) => item.status === 'failed')
      ? 'failed'
      : has('unknown')
        ? 'unknown'
        : isSkipped
          ? 'skipped'
          : has('changed')
            ? 'changed'
            : 'ok'
  const unknown = items.find((item) => item.unknown !== undefined)?.unknown
  const isAnyChanged = items.some(({ value }) => isDict(value) && value.get('changed') === true)
  const changed: Value = isAnyChanged ? true : status === 'unknown' ? (unknown ?? false) : false
  const value: Dict = new Map<Value, Value>([
    ['changed', changed],
    ['failed', status === 'failed'],
    ['msg', message(items.length, status)],
    ['results', items.map((item) => item.value)],
  ])
  value.set('skipped', isSkipped)
  if (status === 'unreachable') value.set('unreachable', true)
  const failed = items.filter((item) => item.status === 'failed')
  return {
    status,
    isIgnored: failed.length > 0 && failed.every((item) => item.isIgnored),
    value,
    diffs: [],
    items,
    isNoLog: items.some((item) => item.isNoLog),
    ...(unknown === undefined ? {} : { unknown }),
  }
}

/** The loop variables that the result of an item holds; none outside a loop. */
export function loopVariablesOf({ item, value }: TaskResult): Map<string, Value> {
  if (item === undefined || !isDict(value)) return new Map()
  const names = [value.get('ansible_loop_var'), value.get('ansible_index_var')]
  return new Map(
    names.flatMap((name) => (typeof name === 'string' ? [[name, value.get(name) ?? null]] : [])),
  )
}

function message(count: number, status: Status): string {
  if (count === 0) return 'No items in the list'
  if (status === 'skipped') return 'All items skipped'
  return status === 'failed' ? 'One or more items failed' : 'All items completed'
}

/** What register holds when check mode cannot predict what a task would do. */
export function unknownResult(unknown: Unknown, isNoLog: boolean): TaskResult {
  return { status: 'unknown', isIgnored: false, value: unknown, diffs: [], isNoLog, unknown }
}
