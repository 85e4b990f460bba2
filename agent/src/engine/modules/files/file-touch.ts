// file: the attributes and times of a path, and files made by touching them.

import { dirname } from 'node:path'
import { ClusterError } from '../../../shared/errors.ts'
import { Unknown } from '../../../shared/value/value.ts'
import { quoteWord } from '../../connection/quote.ts'
import type { Change } from '../../host/change.ts'
import { setAttributes, stateAfter, writeFile } from '../../host/file-changes.ts'
import type { FileState, Host } from '../../host/host.ts'
import { strptime } from '../../template/time/strptime.ts'
import {
  AttributeFailure,
  attributeDiff,
  attributeFields,
  finalPath,
  newAttributes,
  planAttributes,
} from '../common/file-attributes.ts'
import { known } from '../common/module.ts'
import type { FileOutcome, FileParams, Situation } from './file-args.ts'

export async function planTouch({ params, context, state }: Situation): Promise<FileOutcome> {
  const { host } = context
  const path = params.follow ? await finalPath(host, params.path) : params.path
  const target = params.follow ? known(await host.stat(path)) : state
  const diff = attributeDiff(
    params.path,
    { path: params.path, state: target === null ? 'absent' : target.type },
    { path: params.path, state: 'touch' },
  )
  if (target !== null) {
    const timed = {
      ...params,
      access_time: params.access_time ?? 'now',
      modification_time: params.modification_time ?? 'now',
    }
    const { changes, after } = await planSettings(host, timed, path, target)
    const diffs = changes.length > 0 ? [diff] : []
    return { changes, diffs, result: { dest: params.path, ...attributeFields(after) } }
  }
  const parent = known(await host.stat(dirname(path), { follow: true }))
  if (parent?.type !== 'directory') {
    return { failure: `Error, could not touch target: no directory ${dirname(path)}` }
  }
  const attributes = await newAttributes(host, params, parent, false)
  const write = writeFile({ ...attributes, path, content: Buffer.alloc(0), before: null })
  return {
    changes: [write, ...(await planNewTimes(host, params, path, stateAfter(write)))],
    diffs: [diff],
    result: { dest: params.path, ...attributeFields(stateAfter(write)) },
  }
}

/** Owner, group, mode and times of a path that exists. A link itself is meant, not its target. */
export async function planSettings(host: Host, params: FileParams, path: string, state: FileState) {
  const plan = await planAttributes(host, path, state, params, state.type !== 'link')
  const times = (await wantedTimes(host, params)).filter((time) => isOff(time, state))
  const changes = [
    ...(plan.desired === undefined ? [] : [setAttributes(plan.desired)]),
    ...touch(host, path, plan.after, times),
  ]
  const before = Object.fromEntries(times.map(({ name, field }) => [name, state[field]]))
  const after = Object.fromEntries(times.map(({ name, seconds }) => [name, seconds ?? 'now']))
  const diff = attributeDiff(path, { ...plan.before, ...before }, { ...plan.wanted, ...after })
  return { changes, diffs: changes.length > 0 ? [diff] : [], after: plan.after }
}

/** The times of a path that this task creates; `now` needs no further change. */
export async function planNewTimes(
  host: Host,
  params: FileParams,
  path: string,
  state: FileState,
): Promise<Change[]> {
  const times = (await wantedTimes(host, params)).filter(({ seconds }) => seconds !== undefined)
  return touch(host, path, state, times)
}

export interface WantedTime {
  readonly name: 'atime' | 'mtime'
  readonly field: 'accessTime' | 'modifyTime'
  /** The options of touch(1) that set it. */
  readonly options: string
  /** Since 1970; undefined is the moment of the change. */
  readonly seconds: number | undefined
}

/** The times that the task does not preserve. A written one is in the host's time zone. */
export async function wantedTimes(host: Host, params: FileParams): Promise<WantedTime[]> {
  const given = [
    ['atime', 'accessTime', '-a', params.access_time, params.access_time_format],
    ['mtime', 'modifyTime', '-m', params.modification_time, params.modification_time_format],
  ] as const
  const times: WantedTime[] = []
  for (const [name, field, flag, text = 'preserve', format] of given) {
    if (text === 'now') times.push({ name, field, options: flag, seconds: undefined })
    if (text === 'now' || text === 'preserve') continue
    const time = quoteWord(readTime(text, format))
    const asked = await host.ask(`LC_ALL=C date -d ${time} +%s`)
    if (asked.rc !== 0) throw new AttributeFailure(`the host's time zone has no time ${text}`)
    const seconds = Number.parseInt(asked.stdout.toString('latin1'), 10)
    times.push({ name, field, options: `${flag} -d ${time}`, seconds })
  }
  return times
}

export function isOff({ field, seconds }: WantedTime, state: FileState): boolean {
  return seconds === undefined || state[field] !== seconds
}

/** The commands that set the times, without the paths. */
export function touchCommands(times: readonly WantedTime[]): string[] {
  // Anyone who may write to a file can set both times to now, but only its owner can set one.
  const isNow = times.length === 2 && times.every(({ seconds }) => seconds === undefined)
  return isNow ? ['touch -h'] : times.map(({ options }) => `touch -h ${options}`)
}

export function withTimes(host: Host, state: FileState, times: readonly WantedTime[]): FileState {
  const now = new Unknown('set when the change is made', host.name)
  const fields = Object.fromEntries(times.map(({ field, seconds }) => [field, seconds ?? now]))
  return { ...state, ...fields }
}

function touch(host: Host, path: string, state: FileState, times: readonly WantedTime[]): Change[] {
  if (times.length === 0) return []
  const lines = touchCommands(times).map((line) => `${line} -- ${quoteWord(path)} || exit 1`)
  const effects = [{ kind: 'file', path, state: withTimes(host, state, times) }] as const
  return [{ summary: `touch ${path}`, script: lines.join('\n'), effects }]
}

/** A written time as date(1) reads it: `2020-01-02 03:04:05`. */
function readTime(text: string, format: string): string {
  try {
    return strptime(text, format).text.slice(0, 19)
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    throw new AttributeFailure(`the time ${text} is not written as ${format}: ${error.message}`)
  }
}
