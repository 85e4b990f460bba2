// Turns the engine's events into a member's report to its coordinator. Tasks that changed, failed
// or are unknown are sent with their diffs; the others are only counted.
import { jsonResult } from '../../../engine/output/json.ts'
import { withoutPrivate } from '../../../engine/plan/redact.ts'
import type { RunEvent } from '../../../engine/run/events/events.ts'
import type { Secrets } from '../../../engine/vault/redaction.ts'
import type { Plain } from '../../../shared/value/plain-json.ts'

/**
 * An event of a visit. `settled` ends it, after a dry run (`looked`), a real run (`ran`), or no run
 * because of the backoff (`rested`).
 */
export type ApplyEvent =
  | { readonly event: 'refused'; readonly reason: string; readonly message: string }
  | ({
      readonly event: 'settled'
      readonly did: 'looked' | 'ran'
      /** The play has failed many times in a row. */
      readonly isQuarantined?: boolean
    } & Tally)
  | {
      readonly event: 'settled'
      readonly did: 'rested'
      readonly isQuarantined: boolean
      readonly untilMs: number
      readonly failure: string
    }
  | {
      readonly event: 'task'
      readonly task: string
      /** The task's position in the playbook, as names may repeat. Only the member uses it. */
      readonly id?: string
      readonly status: string
      /** The result comes from an earlier, interrupted run. */
      readonly restored?: true
      readonly diff?: Plain
      readonly message?: string
    }
  /** The task was running when an earlier run was interrupted, so a command may run twice. */
  | {
      readonly event: 'again'
      readonly task: string
      readonly id?: string
      readonly command: boolean
    }
  /** The play has something to do on this machine, and begins. */
  | { readonly event: 'started'; readonly reasons?: readonly string[] }
  | { readonly event: 'owed'; readonly handlers: readonly string[] }

export interface Tally {
  readonly changed: number
  readonly unknown: number
  readonly ok: number
  /** The first task that failed, and its message. */
  readonly failure?: string
}

/** The files and units that tasks have named, which are then watched for drift. */
export interface WatchedResources {
  readonly files: readonly string[]
  readonly units: readonly string[]
}

/** The status of a change found by a dry run. */
export const WOULD_CHANGE = 'would change'

const TOLD = ['changed', 'failed', 'unreachable', 'unknown']
/** Limit on a task's message. The member's journal has the full text. */
const MAX_MESSAGE = 2000
const TAIL_LINES = 10
const MAX_DIFF = 20_000

/** The fields of a task's result that a report uses. */
interface Result {
  readonly diff?: Plain
  /** Why a dry run cannot predict the result. */
  readonly unknown?: unknown
  readonly msg?: unknown
  readonly rc?: unknown
  readonly failed?: unknown
  readonly stdout?: unknown
  readonly stderr?: unknown
  readonly path?: unknown
  readonly dest?: unknown
  readonly name?: unknown
  readonly state?: unknown
  /** The results of a loop's items. */
  readonly results?: readonly Result[]
}

const OF_UNITS = /(?:^|\.)(?:systemd|service|systemd_service)$/
const PATH = /^\/[^\0\n]+$/
const UNIT = /^[A-Za-z0-9:_.@\\-]+$/

/** Other members read reports, so `secrets` are removed before any text is shortened. */
export class ApplyReport {
  readonly #isCheck: boolean
  readonly #say: (event: ApplyEvent) => void
  readonly #secrets: Secrets
  readonly #files = new Set<string>()
  readonly #units = new Set<string>()
  readonly #counts = { changed: 0, unknown: 0, ok: 0 }
  #failure: string | undefined
  /** The run has finished, successfully or not, without being aborted. */
  isThrough = false

  constructor(isCheck: boolean, secrets: Secrets, say: (event: ApplyEvent) => void) {
    this.#secrets = secrets
    this.#isCheck = isCheck
    this.#say = say
  }

  get tally(): Tally {
    const failure = this.#failure
    return { ...this.#counts, ...(failure === undefined ? {} : { failure }) }
  }

  get things(): WatchedResources {
    return { files: [...this.#files].toSorted(), units: [...this.#units].toSorted() }
  }

  take(event: RunEvent): void {
    if (event.kind === 'result') this.#result(event)
    else if (event.kind === 'run-end') this.isThrough = !event.summary.wasAborted
    else if (event.kind === 'owed') {
      this.#say({ event: 'owed', handlers: event.handlers.map((name) => this.#secrets.hide(name)) })
    } else if (event.kind === 'again') {
      const { name, id } = event.task
      this.#say({ event: 'again', task: this.#secrets.hide(name), id, command: event.isCommand })
    }
  }

  #result(event: Extract<RunEvent, { kind: 'result' }>): void {
    const { status } = event
    const task = this.#secrets.hide(event.task.name)
    const result = this.#secrets.hideIn(jsonResult(event.result)) as Result
    if (status === 'changed' || status === 'unknown') this.#counts[status] += 1
    else this.#counts.ok += 1
    if (status !== 'skipped') this.#meet(event.task.action, result)
    const isLost = status === 'failed' || status === 'unreachable'
    const message = messageOf(result, isLost)
    if (isLost && !event.result.isIgnored && !event.isRescued) {
      this.#failure ??= `${task}: ${message ?? status}`
    }
    if (!TOLD.includes(status)) return
    const ofItems = this.#isCheck ? result.results?.flatMap((item) => item.diff ?? []) : undefined
    const diff = ofItems?.length ? ofItems : result.diff
    this.#say({
      event: 'task',
      task,
      id: event.task.id,
      status: this.#isCheck && status === 'changed' ? WOULD_CHANGE : status,
      ...(event.isRestored ? { restored: true } : {}),
      ...(isShort(diff) ? { diff: withoutSecrets(diff) } : {}),
      ...(message === undefined ? {} : { message }),
    })
  }

  #meet(action: string, { path, dest, name, state, results = [] }: Result): void {
    // `FOLDER/.` stands for its mode and owner: others may write into a folder that a task made.
    const ending = state === 'directory' && /(?:^|\.)file$/.test(action) ? '/.' : ''
    for (const place of [path, dest]) {
      if (typeof place === 'string' && PATH.test(place)) this.#files.add(place + ending)
    }
    if (OF_UNITS.test(action) && typeof name === 'string' && UNIT.test(name)) this.#units.add(name)
    for (const one of results) this.#meet(action, one)
  }
}

/** The failure, the reason for an unknown result, or the output of a change that has no diff. */
function messageOf(result: Result, isLost: boolean): string | undefined {
  const { stdout, diff, unknown } = result
  const said = isLost ? failureOf(result) : (unknown ?? (diff === undefined ? stdout : undefined))
  if (said === undefined || said === '') return undefined
  const text = typeof said === 'string' ? said : JSON.stringify(said)
  return withoutPrivate(text.slice(0, MAX_MESSAGE))
}

/**
 * The message, the exit code, and the last lines of stderr and stdout; of a loop, its first
 * failure.
 */
function failureOf(result: Result): unknown {
  const item = result.results?.find(({ failed }) => failed === true)
  const { msg, rc, stdout, stderr } = item ?? result
  const message = typeof msg === 'string' ? withoutPrivate(msg).slice(0, MAX_MESSAGE / 4) : ''
  const outputs = Object.entries({ stderr, stdout }).flatMap(([name, output]) => {
    const text = typeof output === 'string' ? withoutPrivate(output).trim() : ''
    if (text === '' || message.includes(text)) return []
    return [
      `${name}: ${text
        .split('\n')
        .slice(-TAIL_LINES)
        .join('\n')
        .slice(-MAX_MESSAGE / 3)}`,
    ]
  })
  const code = typeof rc === 'number' && rc !== 0 ? `exit code ${rc}` : ''
  if (outputs.length === 0 && code === '') return msg ?? stderr
  const head = [message === 'non-zero return code' && code !== '' ? '' : message, code]
  return [head.filter(Boolean).join(', '), ...outputs].filter(Boolean).join('\n')
}

/** All members may read reports; the author of a task may have forgotten no_log. */
function withoutSecrets(diff: Plain): Plain {
  const text = JSON.stringify(diff, (_, value: unknown) =>
    typeof value === 'string' ? withoutPrivate(value) : value,
  )
  return JSON.parse(text) as Plain
}

function isShort(diff: Plain | undefined): diff is Plain {
  return diff !== undefined && JSON.stringify(diff).length <= MAX_DIFF
}
