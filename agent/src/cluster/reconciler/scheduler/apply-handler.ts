// What coordinators have this machine do: the gate has looked at their token, and a unit of
// systemd's does it, as this process may change nothing. When the coordinator is gone, or another
// has come, the unit is ended before the next begins. Not here: what is done
// (cluster/reconciler/member/apply.ts).
import { join } from 'node:path'
import { type Clock, systemClock, withLimit } from '../../../shared/sys/clock.ts'
import { fileKind, removeFile } from '../../../shared/sys/files.ts'
import { streamProgram } from '../../../shared/sys/pipe.ts'
import type { Calls, CoordinatorCall } from '../../gate/handlers.ts'
import { GateRefusal, type GateStream, isLeft } from '../../gate/stream.ts'
import { asUnit, QUIET, stopUnit } from '../../node/transient-unit.ts'
import { unreportedFile } from '../backoff.ts'
import type { ApplyEvent } from '../reports/member-report.ts'
import { type RoleSecrets, readNamedSecrets, readRoleSecret, secretKey } from '../role-secrets.ts'
import type { InSyncPlays, Repeat } from './in-sync.ts'

/** What a task is doing is ended first; see shared/sys/pipe.ts for programs. */
const STOP_MS = 30_000
const BASIS = /^[0-9a-f]{64}$/
const PLAY_MOST = 1000
/**
 * What is not read holds up the program, which may hold the machine: no other role is run on it
 * meanwhile.
 */
const UNREAD_MS = 60_000
/** A coordinator that has heard the last line says so by then. */
const HEARD_MS = 5000
/** One that was cut off comes again by itself, but ever later while other members fail. */
const UNVISITED_MS = 10_000

export interface UnitPort {
  readonly clock: Clock
  /**
   * The command that does it; `words` are those of our command line. `isQuiet`: it changes nothing,
   * or most likely finds nothing to do, as the same ended well before; that is no news.
   */
  readonly command: (
    unit: string,
    words: readonly string[],
    isQuiet?: boolean,
  ) => [string, ...string[]]
  /** Resolves once no unit started by this name is at work any more. */
  readonly stop: (unit: string) => Promise<void>
}

/** Of a role on this node. */
export interface RoleState {
  /** The digest of what the node gives the playbook. */
  readonly inputs: string | undefined
  readonly isReady: boolean
  /** Why it is not applied yet. */
  readonly waiting?: string | undefined
}

export interface ApplyHandlerPort extends UnitPort {
  readonly secrets: Pick<RoleSecrets, 'take' | 'giveBack'>
  readonly settled: InSyncPlays
  readonly stateOf?: (role: string) => RoleState
  /** Where each role has a folder for what is remembered of it. */
  readonly folder: string
  /** What its coordinator had not waited for, or was cut off from, has come to its end. */
  readonly onLate: (role: string) => void
}

/** `{ play, basis, check, secret }`; answers with lines of JSON. */
export function answerApplyRequests(calls: Calls, port: ApplyHandlerPort): void {
  /** By role: over once all is that it had started. */
  const last = new Map<string, Promise<void>>()
  const answer = async (call: CoordinatorCall): Promise<void> => {
    const { role } = call.token
    // Its own end stops the unit, and is not to stop that of the next.
    const before = last.get(role)?.catch(() => undefined)
    const own = Promise.resolve(before).then(() => act(call, port))
    last.set(role, own)
    try {
      await own
    } finally {
      if (isLeft(call.lane) && !call.fenced.aborted) port.onLate(role)
      else if (call.lane.destroyed && hasUntold(call, port)) {
        port.clock.after(UNVISITED_MS, () => last.get(role) === own && port.onLate(role))
      }
    }
  }
  calls.add('act', { for: 'coordinators', answer })
}

async function act(call: CoordinatorCall, port: ApplyHandlerPort): Promise<void> {
  const { ask, lane, token, fenced } = call
  const { play, basis } = ask
  const isPlay = Number.isSafeInteger(play) && Number(play) >= 0 && Number(play) < PLAY_MOST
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
  const unit = `cluster-os-act-${token.role}`
  await port.stop(unit)
  if (lane.destroyed) return
  const isCheck = ask['check'] === true
  const bringing = { by: token.coordinator, isLent: isCheck }
  if (secret !== undefined) port.secrets.take(token.role, secret, bringing)
  for (const [name, each] of named) port.secrets.take(secretKey(token.role, name), each, bringing)
  lane.begin({ term: token.term })
  const state = port.stateOf?.(token.role)
  // A unit would only say the same.
  if (state?.waiting !== undefined) {
    port.secrets.giveBack(token.role)
    const refusal: ApplyEvent = { event: 'refused', reason: 'waiting', message: state.waiting }
    return void lane.write(`${JSON.stringify(refusal)}\n`)
  }
  const flags = ['--play', String(play), '--basis', basis]
  if (isCheck) flags.push('--check')
  if (ask['pressing'] === true) flags.push('--pressing')
  if (ask['more'] === true) flags.push('--more')
  const look = isCheck
    ? undefined
    : port.settled.begin(
        token.role,
        Number(play),
        `${token.term} ${basis}`,
        repeatOf(call, port, state),
      )
  if (look?.answer !== undefined) return void lane.write(look.answer)
  const words = ['act', token.role, ...flags]
  const answering = answerByUnit(lane, unit, words, port, {
    signal: fenced,
    isQuiet: look?.isAgain ?? true,
    onOutput: look?.hear,
  })
  const end = await answering.finally(() => port.secrets.giveBack(token.role))
  if (end !== 'ended with 0') throw new GateRefusal({ refused: 'failed', message: end })
  if (hasUntold(call, port) && (await isHeard(lane, port.clock))) removeFile(untoldOf(call, port))
}

/** A role with several plays always runs, as one may read what another has done elsewhere. */
function repeatOf(call: CoordinatorCall, port: ApplyHandlerPort, state?: RoleState): Repeat {
  const { play, more, pressing } = call.ask
  const { inputs, isReady = false } = state ?? {}
  const isOnlyPlay = play === 0 && more !== true
  const isAllowed = isReady && isOnlyPlay && pressing !== true && !hasUntold(call, port)
  return { inputs, isAllowed, nowMs: port.clock.now() }
}

const untoldOf = ({ token, ask }: CoordinatorCall, { folder }: ApplyHandlerPort): string =>
  unreportedFile(join(folder, token.role), Number(ask['play']))

/**
 * Changes that the visit has told or was to tell; see
 * cluster/reconciler/member/unreported-changes.ts.
 */
const hasUntold = (call: CoordinatorCall, port: ApplyHandlerPort): boolean =>
  call.ask['check'] !== true && fileKind(untoldOf(call, port)) !== undefined

/** A coordinator says a word when it has read how the play went, and none after a refusal. */
function isHeard(lane: GateStream, clock: Clock): Promise<boolean> {
  if (lane.destroyed) return Promise.resolve(false)
  return new Promise((resolve) => {
    const cancel = clock.after(HEARD_MS, () => resolve(false))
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
  readonly onOutput?: ((bytes: Buffer) => void) | undefined
}

/**
 * What the unit writes is the answer; says how it ended. It ends with who asked, or where that one
 * has left it to its end, by the signal.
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
      // It may just be starting the unit, which is not there yet for who stops it.
      await kill()
      await port.stop(unit)
    }
  }
  return end ?? 'nobody waits for it'
}

const isUnread = (): Error => new GateRefusal({ refused: 'slow', message: 'nobody reads it' })

/**
 * What is ended for another coordinator, by a signal or as nobody reads it any more, has not
 * failed. Its unit would count among the failed for as long as something goes on that it started.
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
