// How far the cluster has come with its roles: the rows of `status`, and waiting until all are
// ready.

import type { Status } from '../../cluster/agent/control/server.ts'
import { type AskFlags, askOnce } from '../../cluster/client/control-client.ts'
import { serviceName } from '../../cluster/placement/placement.ts'
import type { NodeReason, ServiceStatus } from '../../cluster/rollout/summary.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { parseDuration } from '../../shared/text/duration.ts'
import { firstNames } from '../../shared/text/first-names.ts'
import { type ChangedRole, inEffectLine, isOpen } from './own-change.ts'
import { progressBoard } from './progress-board.ts'

export interface WaitFlags extends AskFlags {
  readonly wait?: boolean
  readonly timeout?: string
}

/** As for a run: 2 where a node has failed, 4 where the time is up. */
const EXIT_CODES = { failed: 2, late: 4 }
const POLL_MS = 200
const REST_FACTOR = 10
const MAX_POLL_MS = 5000
/** A first failure is retried after 10 s, so it is final only when it has lasted longer. */
export const FAILED_FOR_MS = 20_000
const NODES_SHOWN = 5
/** Without a terminal, steps that change no role's health are printed at most this often. */
const LOG_EVERY_MS = 15_000

/**
 * The pause between two questions. In a long wait they take a tenth of a slow agent's time, and no
 * wait gets more than a tenth longer by it.
 */
export const restMsAfter = (answerMs: number, waitedMs: number): number =>
  Math.max(POLL_MS, Math.min(REST_FACTOR * answerMs, waitedMs / REST_FACTOR, MAX_POLL_MS))

/** `3/3 up to date, 2/3 ready, leader node2`. */
export function serviceLine(service: ServiceStatus): string {
  const { nodes, upToDate, ready, leader, copies, isOff } = service
  if (isOff === true) return `off, still on ${nodes} ${nodes === 1 ? 'node' : 'nodes'}`
  return [
    `${upToDate}/${nodes} up to date`,
    `${ready}/${nodes} ready`,
    ...(leader === undefined ? [] : [leader === null ? 'no leader' : `leader ${leader}`]),
    ...(copies === undefined ? [] : [`state kept on ${copies} ${copies === 1 ? 'node' : 'nodes'}`]),
  ].join(', ')
}

/** One line for each reason, with the nodes that have it. */
export function reasonLines(reasons: readonly NodeReason[]): string[] {
  return [...Map.groupBy(reasons, ({ reason }) => reason)].map(([reason, own]) => {
    const names = own.map(({ node }) => node)
    return `${firstNames(names, NODES_SHOWN)}: ${reason}`
  })
}

export function serviceRows(service: ServiceStatus): string[][] {
  const { role, health, failed, pending, notes = [], nodes } = service
  const at = service.address === undefined ? '' : `, at ${serviceName(role)} (${service.address})`
  const isCommon =
    notes.length === nodes && notes.every(({ reason }) => reason === notes[0]?.reason)
  const said = isCommon ? notes.slice(0, 1).map(({ reason }) => reason) : reasonLines(notes)
  return [
    ['service', `${role}: ${health}, ${serviceLine(service)}${at}`],
    ...said.map((line) => ['', `  ${line}`]),
    ...reasonLines(failed).map((line) => ['', `  failed on ${line}`]),
    ...reasonLines(pending).map((line) => ['', `  ${line}`]),
  ]
}

/** Checked before anything is changed. */
export function waitLimitMs({ wait, timeout }: WaitFlags): number {
  if (timeout === undefined) return Number.POSITIVE_INFINITY
  const seconds = /^\d+$/.test(timeout) ? Number(timeout) : parseDuration(timeout)
  if (wait === true && seconds !== undefined) return 1000 * seconds
  const message =
    wait === true ? `--timeout ${timeout} is not a duration` : '--timeout needs --wait'
  throw new ClusterError('USAGE', message, { hint: 'for instance: --wait --timeout 10m' })
}

interface Watched {
  /** The only role that is waited for. */
  readonly role?: string | undefined
  /** Prints each change of each node. */
  readonly isPerNode?: boolean
  /** The command's own change, which is reported as soon as it is in effect. */
  readonly changed?: readonly ChangedRole[]
  /** How long a failure has to last, to be final now. */
  readonly failedForMs?: () => number
}

/** Reasons that say no more than that the playbook has not finished. */
const ROUTINE = new Set<NodeReason['code']>([
  'applying',
  'not-applied',
  'waiting-for-role',
  'leader-starting',
])

/** While the playbook runs, no node counts as ready, though the service may well be working. */
export function progressLine(service: ServiceStatus, withReason: boolean): string {
  const { role, health, nodes, upToDate, failed, pending, isOff } = service
  const isApplying = isOff !== true && health === 'converging' && (upToDate < nodes || nodes === 0)
  const done = nodes === 0 ? '' : `, ${upToDate} of ${nodes} nodes done`
  // Short while it waits, so that the reason fits on the line.
  const isWaiting = isOff !== true && health === 'converging'
  const applied = isWaiting ? `${service.ready}/${nodes} ready` : serviceLine(service)
  const state = isApplying ? `applying${done}` : applied
  const telling = pending.filter(({ code }) => !isApplying || !ROUTINE.has(code))
  const [why] = withReason ? reasonLines([...failed, ...telling]) : []
  const end = `${why === undefined ? '' : ` (${why})`}${health === 'paused' ? ', paused' : ''}`
  return `${role}: ${state}${end}`
}

/** What is new since the last call. `seen`: by `ROLE on NODE`, of those that were not ready. */
function nodeChanges(services: readonly ServiceStatus[], seen: Map<string, string>): string[] {
  const now = new Map<string, string>(
    services.flatMap(({ role, pending, failed }) => [
      ...pending.map(({ node, reason }) => [`${role} on ${node}`, reason] as const),
      ...failed.map(({ node, reason }) => [`${role} on ${node}`, `failed: ${reason}`] as const),
    ]),
  )
  return [...new Set([...seen.keys(), ...now.keys()])].flatMap((key) => {
    const [before, state] = [seen.get(key), now.get(key)]
    if (state === undefined) seen.delete(key)
    else seen.set(key, state)
    return before === state ? [] : [`${key}: ${state ?? 'done'}`]
  })
}

const waitingLines = ({ role, failed, pending }: ServiceStatus): string[] =>
  reasonLines([...failed, ...pending]).map((line) => `still waiting for ${role} on ${line}`)

/** A play that is running again may yet succeed. */
const isFinal = ({ failed }: ServiceStatus): boolean =>
  failed.some(({ code }) => code !== 'retrying')

class Failures {
  #sinceMs = new Map<string, number>()

  /** Those of the failing roles that have been failing for long enough. */
  lasting(failing: readonly ServiceStatus[], nowMs: number, forMs: number): ServiceStatus[] {
    const sinceMs = (role: string): number => this.#sinceMs.get(role) ?? nowMs
    this.#sinceMs = new Map(failing.map(({ role }) => [role, sinceMs(role)]))
    return failing.filter((each) => isFinal(each) && nowMs - sinceMs(each.role) >= forMs)
  }
}

/**
 * Prints progress to standard error until every role is ready on every member that is up, and
 * returns the exit code. `version`: of the configuration that has to be active first.
 */
export async function awaitConverged(
  flags: WaitFlags,
  context: CommandContext,
  version = 0,
  { role: only, isPerNode = false, changed = [], failedForMs = () => FAILED_FOR_MS }: Watched = {},
): Promise<number> {
  const startMs = systemClock.now()
  const limitMs = waitLimitMs(flags)
  const { say, update } = progressBoard(context, systemClock)
  const nodes = new Map<string, string>()
  let isReported = false
  const failures = new Failures()
  let shown = { healths: '', atMs: Number.NEGATIVE_INFINITY }
  for (let restMs = 0; !context.signal.aborted; await pause(systemClock, restMs)) {
    const askedMs = systemClock.now()
    const status = await askOnce<Status>({ ask: 'status' }, flags, context)
    const services = (status.services ?? []).filter(({ role }) => role === (only ?? role))
    const isActive = (status.config ?? version) >= version
    const lines = services.map((service) => progressLine(service, !isPerNode))
    const nowMs = systemClock.now()
    restMs = restMsAfter(nowMs - askedMs, nowMs - startMs)
    const healths = services.map(({ role, health }) => `${role} ${health}`).join()
    const isDue = healths !== shown.healths || nowMs - shown.atMs >= LOG_EVERY_MS
    if (isActive && (isDue || context.errorTerminal || nowMs - startMs >= limitMs)) {
      shown = { healths, atMs: nowMs }
      const own = services.filter(({ role }) => changed.some((each) => each.role === role))
      const events = isPerNode ? nodeChanges(changed.length > 0 ? own : services, nodes) : []
      const inEffect = inEffectLine(changed, services)
      if (inEffect !== undefined && !isReported) {
        events.push(inEffect)
        isReported = true
      }
      update(lines, events)
    }
    const open = services.filter(isOpen)
    if (isActive && open.length === 0) return 0
    const failing = isActive ? open.filter(({ health }) => health === 'failed') : []
    const isLate = nowMs - startMs >= limitMs
    const lasting = failures.lasting(failing, nowMs, failedForMs())
    const failed = isLate ? failing.filter(isFinal) : lasting
    if (failed.length === 0 && !isLate) continue
    for (const { role, failed: reasons } of failed) {
      for (const line of reasonLines(reasons)) say(`${role} has failed on ${line}`)
      say(`details: cluster-os logs ${role}`)
    }
    if (failed.length > 0) return EXIT_CODES.failed
    for (const line of open.flatMap(waitingLines)) say(line)
    say('the cluster has not converged yet, and keeps trying; see: cluster-os status')
    return EXIT_CODES.late
  }
  return Number(context.signal.reason) || 130
}
