// Handles coordinators' apply requests, after the gate has checked their token. The play runs in a
// systemd unit, because the agent may not change the system. If the coordinator disconnects or is
// replaced, the unit is stopped before the next one starts.
import { join } from 'node:path'
import { type Clock, systemClock, withLimit } from '../../../shared/sys/clock.ts'
import { fileKind, removeFile } from '../../../shared/sys/files.ts'
import { streamProgram } from '../../../shared/sys/pipe.ts'
import type { Calls, CoordinatorCall } from '../../gate/handlers.ts'
import { GateRefusal, type GateStream, isLeft } from '../../gate/stream.ts'
import { asUnit, QUIET, stopUnit } from '../../node/transient-unit.ts'
import { MESH } from '../../services/builtin-roles.ts'
import { hasReceipts, type Work } from '../assignment.ts'
import { unreportedFile } from '../backoff.ts'
import type { Counters } from '../counters.ts'
import { differs } from '../input-digest.ts'
import { isAgreed } from '../receipts/inputs.ts'
import type { Receipt } from '../receipts/receipt.ts'
import type { ApplyEvent } from '../reports/member-report.ts'
import { type RoleSecrets, readNamedSecrets, readRoleSecret, secretKey } from '../role-secrets.ts'
import { PlayQueue, type Priority } from './play-queue.ts'
import { Refusals } from './refusals.ts'

/** Time for a unit to stop its current task; see shared/sys/pipe.ts for child processes. */
const STOP_MS = 30_000
const BASIS = /^[0-9a-f]{64}$/
const MAX_PLAY = 1000
/**
 * Timeout for output that the coordinator does not read. That blocks the play, which may hold the
 * host lock and so block all other roles.
 */
const UNREAD_MS = 60_000
/** How long to wait for the coordinator to acknowledge the last line. */
const ACK_TIMEOUT_MS = 5000
/**
 * After this, remind a disconnected coordinator. It retries by itself, but with a growing backoff
 * while other members fail.
 */
const UNVISITED_MS = 10_000
/** A role without `receipts` may depend on anything, so its last play is valid only this long. */
const FRESH_MS = 5 * 60_000
const UP_TO_DATE: ApplyEvent = { event: 'settled', did: 'looked', changed: 0, unknown: 0, ok: 0 }

export interface UnitPort {
  readonly clock: Clock
  /**
   * The command that runs `cluster-os` with the arguments `words` in a unit. `isQuiet` reduces
   * logging for a dry run, or a repeat of a successful run, which probably changes nothing.
   */
  readonly command: (
    unit: string,
    words: readonly string[],
    isQuiet?: boolean,
  ) => [string, ...string[]]
  /** Resolves once no unit with this name is running. */
  readonly stop: (unit: string) => Promise<void>
}

export interface ApplyHandlerPort extends UnitPort {
  readonly secrets: Pick<RoleSecrets, 'take' | 'giveBack'>
  readonly work: (role: string) => Work | undefined
  readonly isReady: (work: Work) => boolean
  readonly receipt: (role: string) => Pick<Receipt, 'ageMs' | 'beginVisit'>
  readonly counters: Counters
  /** Contains a folder with the run history of each role. */
  readonly folder: string
  /** Called when a play has ended after its coordinator stopped waiting or was disconnected. */
  readonly onLate: (role: string) => void
}

interface Parts extends ApplyHandlerPort {
  readonly queue: PlayQueue
  readonly refusals: Refusals
}

/** `{ play, basis, agreement, check, secret }`; answers with lines of JSON. */
export function answerApplyRequests(calls: Calls, port: ApplyHandlerPort): void {
  /** By role: the last request, which resolves once everything that it started has ended. */
  const last = new Map<string, Promise<void>>()
  const parts = { ...port, queue: new PlayQueue(port.clock), refusals: new Refusals(port.clock) }
  const answer = async (call: CoordinatorCall): Promise<void> => {
    const { role } = call.token
    // Wait for the previous request: its cleanup stops the unit by name, and must not stop ours.
    const before = last.get(role)?.catch(() => undefined)
    const endVisit = port.receipt(role).beginVisit()
    const own = Promise.resolve(before).then(() => act(call, parts))
    last.set(role, own)
    try {
      await own
    } finally {
      endVisit()
      port.secrets.giveBack(role)
      if (isLeft(call.lane) && !call.fenced.aborted) port.onLate(role)
      else if (call.lane.destroyed && hasUnreported(call, port)) {
        port.clock.after(UNVISITED_MS, () => last.get(role) === own && port.onLate(role))
      }
    }
  }
  calls.add('act', { for: 'coordinators', answer })
}

async function act(call: CoordinatorCall, port: Parts): Promise<void> {
  const { ask, lane, token } = call
  const { play, basis } = ask
  const isPlay = Number.isSafeInteger(play) && Number(play) >= 0 && Number(play) < MAX_PLAY
  const secret = readRoleSecret(ask['secret'])
  const isSecret = ask['secret'] === undefined || secret !== undefined
  const named = readNamedSecrets(ask['secrets'])
  if (
    !isSecret ||
    named === undefined ||
    !isPlay ||
    typeof basis !== 'string' ||
    !BASIS.test(basis)
  ) {
    throw new GateRefusal({ refused: 'unknown', message: 'that is not a play of a role' })
  }
  if (lane.destroyed) return
  const isCheck = ask['check'] === true
  const bringing = { by: token.coordinator, isLent: isCheck }
  if (secret !== undefined) port.secrets.take(token.role, secret, bringing)
  for (const [name, each] of named) port.secrets.take(secretKey(token.role, name), each, bringing)
  lane.begin({ term: token.term })
  const work = port.work(token.role)
  const known = work && answerWithoutUnit(call, port, work)
  const outcome = known?.event === 'refused' ? known.reason : known && 'up to date'
  port.counters.add('visits', { role: token.role, outcome: outcome ?? (isCheck ? 'plan' : 'play') })
  if (known !== undefined) return void lane.write(`${JSON.stringify(known)}\n`)
  // Without an agreement the unit compares the input digest, which must not grow stale in the
  // queue.
  const version = work && isAgreed(work, ask['agreement']) ? work.version : undefined
  const isQueued = version !== undefined && !isCheck && token.role !== MESH
  const unwanted = whenUnwanted(call)
  const endTurn = isQueued ? await port.queue.enter(priorityOf(work), unwanted) : undefined
  try {
    await playByUnit(call, port, version, unwanted)
  } finally {
    endTurn?.()
  }
  if (hasUnreported(call, port) && (await isHeard(lane, port.clock)))
    removeFile(unreportedPath(call, port))
}

function priorityOf(work: Work | undefined): Priority {
  if (work?.isTakeover === true) return 'urgent'
  return work?.service?.isEarly === true ? 'early' : 'normal'
}

function answerWithoutUnit(call: CoordinatorCall, port: Parts, work: Work): ApplyEvent | undefined {
  const { agreement, play, more, check, pressing } = call.ask
  const { role, waiting, reasons } = work
  if (work.pausedUntilMs !== undefined) return undefined
  if (waiting !== undefined) return { event: 'refused', reason: 'waiting', message: waiting }
  if (typeof agreement !== 'string' || work.agreement === undefined) {
    return port.refusals.of(work, String(call.ask['basis']))
  }
  if (!isAgreed(work, agreement)) return differs(work.agreement, agreement)
  // One play of several may read what another has done elsewhere.
  const isOnlyPlay = play === 0 && more !== true && work.service?.isSerialStrict !== true
  if (!isOnlyPlay || check === true || pressing === true || hasUnreported(call, port))
    return undefined
  const isFresh = work.isApplied && port.isReady(work) && port.receipt(role).ageMs < FRESH_MS
  return (hasReceipts(work) || isFresh) && reasons?.length === 0 ? UP_TO_DATE : undefined
}

/** A coordinator that has stopped waiting still wants the play; one that is gone does not. */
function whenUnwanted({ lane, fenced }: CoordinatorCall): AbortSignal {
  const gone = new AbortController()
  lane.once('close', () => isLeft(lane) || gone.abort())
  return AbortSignal.any([gone.signal, fenced])
}

async function playByUnit(
  { ask, lane, token: { role }, fenced }: CoordinatorCall,
  port: Parts,
  version: string | undefined,
  unwanted: AbortSignal,
): Promise<void> {
  const unit = `cluster-os-act-${role}`
  await port.stop(unit)
  if (unwanted.aborted) return
  const words = ['act', role, '--play', String(ask['play']), '--basis', String(ask['basis'])]
  if (version !== undefined) words.push('--agreed', version)
  for (const flag of ['check', 'pressing', 'more']) if (ask[flag] === true) words.push(`--${flag}`)
  const work = port.work(role)
  const onOutput = (bytes: Buffer) =>
    work && port.refusals.note(work, String(ask['basis']), String(bytes))
  const isRoutine = work?.reasons?.every((reason) => reason === 'periodic check')
  const isQuiet = ask['check'] === true || isRoutine === true
  port.counters.add('units', { role, kind: 'play' })
  const end = await answerByUnit(lane, unit, words, port, { signal: fenced, isQuiet, onOutput })
  if (end !== 'ended with 0') throw new GateRefusal({ refused: 'failed', message: end })
}

const unreportedPath = ({ token, ask }: CoordinatorCall, { folder }: ApplyHandlerPort): string =>
  unreportedFile(join(folder, token.role), Number(ask['play']))

/** Whether changes await acknowledgement; see cluster/reconciler/member/unreported-changes.ts. */
const hasUnreported = (call: CoordinatorCall, port: ApplyHandlerPort): boolean =>
  call.ask['check'] !== true && fileKind(unreportedPath(call, port)) !== undefined

/** Waits for the coordinator to acknowledge the result. It does not acknowledge a refusal. */
function isHeard(lane: GateStream, clock: Clock): Promise<boolean> {
  if (lane.destroyed) return Promise.resolve(false)
  return new Promise((resolve) => {
    const cancel = clock.after(ACK_TIMEOUT_MS, () => resolve(false))
    const end = (word?: Buffer): void => {
      cancel()
      resolve(word !== undefined)
    }
    lane.once('data', end).once('end', end).once('close', end)
  })
}

interface AnswerOptions {
  readonly signal?: AbortSignal
  readonly isQuiet?: boolean
  readonly onOutput?: (bytes: Buffer) => void
}

/**
 * Runs a unit, streams its output as the answer, and returns how it ended. The unit is stopped if
 * the caller disconnects. If the caller has left it to finish alone, only the signal stops it.
 */
export async function answerByUnit(
  lane: GateStream,
  unit: string,
  words: readonly string[],
  port: UnitPort,
  { signal, isQuiet = false, onOutput }: AnswerOptions = {},
): Promise<string> {
  const { input, output, ending, kill } = streamProgram(port.command(unit, words, isQuiet))
  const isWanted = (): boolean => !lane.destroyed || (isLeft(lane) && signal?.aborted === false)
  const look = (): void => {
    if (!isWanted()) input.destroy()
  }
  lane.once('close', look)
  signal?.addEventListener('abort', look, { once: true })
  let end: string | undefined
  try {
    for await (const bytes of input) {
      onOutput?.(bytes)
      if (lane.destroyed) continue
      if (!lane.write(bytes)) await withLimit(port.clock, lane.drained(), UNREAD_MS, isUnread)
    }
    if (isWanted()) end = await ending
  } finally {
    output.end()
    if (end === undefined) {
      // Kill systemd-run first: it may still be creating the unit, which `stop` would then miss.
      await kill()
      await port.stop(unit)
    }
  }
  return end ?? 'nobody waits for it'
}

const isUnread = (): Error => new GateRefusal({ refused: 'slow', message: 'nobody reads it' })

/**
 * Exiting on SIGPIPE or SIGTERM, as when the coordinator is replaced, is not a failure. systemd
 * would otherwise list the unit as failed for as long as any process that it started lives.
 */
const ENDED_IS_GOOD = '--property=SuccessExitStatus=141 143'

export const SYSTEMD_UNITS: UnitPort = {
  clock: systemClock,
  command: (unit, words, isQuiet) => {
    const flags = words[0] === 'act' ? ['--pipe', ENDED_IS_GOOD] : ['--pipe']
    return asUnit(unit, isQuiet === true ? [...flags, ...QUIET] : flags, words)
  },
  stop: (unit) => stopUnit(unit, STOP_MS),
}
