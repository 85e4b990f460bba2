// Formats round reports: a round's result, and each of its lines.
import { isSignedReport } from '../../cluster/reconciler/reports/handlers.ts'
import { type ReportLine, readReport } from '../../cluster/reconciler/reports/parse.ts'
import type { ReportEvent } from '../../cluster/reconciler/reports/round-report.ts'
import { isRunOf } from '../../cluster/reconciler/reports/run-id.ts'
import type { Diff } from '../../engine/modules/common/module.ts'
import { diffText } from '../../engine/plan/diff.ts'
import { Unknown } from '../../shared/value/value.ts'

export interface Told {
  readonly run: string
  readonly lines: readonly ReportLine[]
  /** By the member that coordinated, and it is the report of this run. */
  readonly isSigned: boolean
}

export function readTold(run: string, text: string): Told {
  const lines = readReport(text)
  const begin = lines.find((line) => line.kind === 'begin')
  const isSigned =
    begin?.run === run && isRunOf(begin.coordinator, run) && isSignedReport(text, begin.coordinator)
  return { run, lines, isSigned }
}

/** The state of a round without an end, whose coordinator may be gone. */
export const OPEN = 'under way, or broken off'

type Event = Extract<ReportLine, { kind: 'event' }>

/** `missed`: members that could not be reached. */
export function sumOf({ run, lines, isSigned }: Told) {
  const begin = lines.find((line) => line.kind === 'begin')
  const hostsOf = (isOne: (event: Event) => boolean): string[] => [
    ...new Set(lines.flatMap((line) => (line.kind === 'event' && isOne(line) ? [line.host] : []))),
  ]
  const end = lines.find((line) => line.kind === 'end')
  const last = (host: string) =>
    lines.findLast((line) => line.kind === 'event' && line.host === host)
  const unfinished = hostsOf(({ event }) => event === 'started' || event === 'working').filter(
    (host) => !isEnding(last(host)),
  )
  const ended = unfinished.length > 0 ? `ended, unfinished on ${unfinished.join(', ')}` : 'ended'
  return {
    run,
    role: begin?.role ?? '-',
    coordinator: begin?.hostname ?? '-',
    term: begin?.term ?? 0,
    changed: lines.filter(isDone).length,
    failed: hostsOf(isFailure),
    missed: hostsOf(({ event }) => event === 'lost'),
    state: end === undefined ? OPEN : isSigned ? ended : `${ended}, NOT SIGNED`,
    reasons: [...new Set(lines.flatMap(reasonsOf))],
  }
}

function reasonsOf(line: ReportLine): readonly string[] {
  return line.kind === 'event' && line.event === 'started' ? (line.reasons ?? []) : []
}

function isEnding(line: ReportLine | undefined): boolean {
  return line?.kind === 'event' && (line.event === 'settled' || line.event === 'lost')
}

function isDone(line: ReportLine): boolean {
  return line.kind === 'event' && line.event === 'task' && line.status === 'changed'
}

function isFailure(line: Event): boolean {
  return line.event === 'settled' && line.failure !== undefined
}

/**
 * Formats the lines from index `from`. A failed task has its own line, so its host's summary does
 * not repeat the failure.
 */
export function formatLines(lines: readonly ReportLine[], from = 0): string[] {
  return lines.slice(from).map((line) => {
    if (line.kind !== 'event' || line.event !== 'settled' || line.did === 'rested') {
      return formatLine(line)
    }
    const own = lines.flatMap((each) =>
      each.kind === 'event' && each.host === line.host ? [each] : [],
    )
    return isTold(line.failure, own) ? `${timeOf(line)} ${line.host} has failed` : formatLine(line)
  })
}

/** Whether a failed task among these says as much. */
export function isTold(failure: string | undefined, events: readonly ReportEvent[]): boolean {
  return events.some(
    (event) =>
      event.event === 'task' && `${event.task}: ${event.message ?? event.status}` === failure,
  )
}

const timeOf = ({ atMs }: { readonly atMs: number }): string =>
  new Date(atMs).toISOString().slice(11, 19)

export function formatLine(line: ReportLine): string {
  if (line.kind === 'signature') return ''
  const at = timeOf(line)
  if (line.kind === 'begin') {
    const { run, hostname, role, term } = line
    return `${run}: ${hostname} ${term === 0 ? 'local run' : `coordinates, term ${term}`}: ${role}`
  }
  if (line.kind === 'end') return `${at} end, exit code ${line.exitCode}`
  return `${at} ${line.host} ${formatEvent(line)}`
}

export function formatEvent(event: ReportEvent): string {
  switch (event.event) {
    case 'task': {
      const restored = event.restored === true ? ' (done before)' : ''
      const message = event.message === undefined ? '' : `: ${event.message}`
      return `${event.status}${restored}: ${event.task}${message}${diffsText(event.diff)}`
    }
    case 'again':
      return event.command ? `may have run before: ${event.task}` : `checking again: ${event.task}`
    case 'started':
      return event.reasons === undefined ? 'started' : `started: ${event.reasons.join(', ')}`
    case 'owed':
      return `pending handlers: ${event.handlers.join(', ')}`
    case 'lost':
      return `not done: ${event.message}`
    case 'working':
      return 'is still running; not waiting for it'
    case 'refused':
      return `refused: ${event.message}`
    case 'settled':
      return settledText(event)
  }
}

function settledText(event: Extract<ReportEvent, { event: 'settled' }>): string {
  if (event.did !== 'rested') {
    return event.failure === undefined ? 'is up to date' : `failed: ${event.failure}`
  }
  const { isQuarantined, untilMs, failure } = event
  const until = new Date(untilMs).toISOString().slice(11, 19)
  return `${isQuarantined ? 'is quarantined until' : 'will be retried at'} ${until}: ${failure}`
}

function diffsText(diffs: unknown): string {
  if (!Array.isArray(diffs)) return ''
  const texts = diffs.flatMap((diff) => diffText(readDiff(diff)) || [])
  return texts.map((text) => `\n${text}`).join('')
}

/** Reads a diff in the format of engine/output/json.ts. An unknown side carries its reason. */
function readDiff(diff: unknown): Diff {
  const told = (diff ?? {}) as Readonly<Record<string, unknown>>
  const word = (name: string): string => {
    const value = told[name]
    return typeof value === 'string' ? value : ''
  }
  const side = (name: string): string | Unknown => {
    const reason = (told[name] as { unknown?: unknown } | null | undefined)?.unknown
    return typeof reason === 'string' ? new Unknown(reason, '') : word(name)
  }
  return {
    before: side('before'),
    after: side('after'),
    beforeHeader: word('before_header'),
    afterHeader: word('after_header'),
  }
}
