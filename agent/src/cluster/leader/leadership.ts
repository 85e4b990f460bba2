// Runs one role's service on one node at a time. The election's lease lasts 3 s, which is too short
// for a service, so two rules are laid over it
// (docs/development/decisions/0013-service-leaders.md):
//
// - A leader keeps its service running for `graceMs` after its lease has ended.
// - Any other node must hold the lease without a break for `waitMs`, which is longer, before it
//   starts the service. It hands the role back if the leader is still running.
import type { Clock } from '../../shared/sys/clock.ts'
import { LEASE_MS } from '../election/config.ts'
import { brief, type LeaderClaim } from '../node/published.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { Guard, GuardSpec, RunningGuard } from './guard.ts'

export interface Lease {
  readonly term: number
  /** On the clock of the port's `now`. */
  readonly untilMs: number
  /** The previous holder has handed the role over. */
  readonly wasMoved: boolean
  /** See node/overload.ts. */
  readonly isOnProbation?: boolean
}

interface MemberClaim extends LeaderClaim {
  readonly id: NodeId
  readonly isPresent: boolean
  readonly isSuspect?: boolean
  /** Time since this node last received a message from the member. */
  readonly silenceMs?: number
}

export interface LeaderView {
  readonly spec: GuardSpec
  readonly failoverAfterMs: number
  readonly startTimeoutMs?: number | undefined
  /** The nodes that may lead, the best first. */
  readonly candidates: readonly NodeId[]
  /** What other members claim, whether they are up or not. */
  readonly claims: readonly MemberClaim[]
  /** The role's playbook has succeeded here with this node as the leader. */
  readonly isApplied: boolean
}

export interface ServiceState {
  /** Finds the newest snapshot. Resolves to the file to restore, if any; throws while it cannot. */
  prepare(): Promise<string | undefined>
  /** Copies the newest snapshot to the standbys; resolves when they have it, or have failed. */
  replicate(): Promise<void>
  /** Keeps the last snapshot on this node, where the next leader asks for it. */
  keepLast(term: number): Promise<void>
  readonly copies: number | undefined
}

export interface LeadershipPort {
  readonly clock: Clock
  /** Milliseconds since boot, suspend included. */
  readonly now: () => number
  readonly self: NodeId
  readonly log: (line: string) => void
  readonly lease: () => Lease | undefined
  /** Undefined once the role is switched off. */
  readonly view: () => LeaderView | undefined
  readonly move: (to: NodeId) => void
  readonly onChange: () => void
  readonly guard: Guard
  readonly state: ServiceState
}

export const waitMs = (failoverAfterMs: number): number => failoverAfterMs - LEASE_MS
/** Clocks may differ by a tenth each way, and the guard needs a moment to kill the units. */
export const graceMs = (failoverAfterMs: number): number => 0.8 * waitMs(failoverAfterMs) - 500

const TICK_MS = 1000
const STARTING_TICK_MS = 250
/** News that a leader has stopped may arrive after the role that it has handed over. */
const MOVED_PATIENCE_MS = 2000
/** A leader whose service does not answer for this long steps down. */
const UNHEALTHY_MS = 60_000
/** On a slow PC, a start that is cut short would only begin again, for ever. */
const START_MS = 600_000
/**
 * Grace period before a starting service, or a wait for restarting nodes, is reported as a fault.
 */
const QUIET_MS = 20_000
const BACKOFF_MS = 3000
const PREPARE_AGAIN_MS = 1000

/** A dead leader is under suspicion by then, and a live one still has time to take the role back. */
const SUSPECTED_MS = 2000

/** To offer the role to a dead leader would break the lease, and the wait would begin again. */
function mayBeDead(leader: MemberClaim | undefined, heldMs: number): boolean {
  const { silenceMs = 0, isSuspect = false } = leader ?? {}
  return silenceMs > heldMs + LEASE_MS / 2 && (isSuspect || heldMs < SUSPECTED_MS)
}

interface Starting {
  readonly phase: 'starting'
  readonly sinceMs: number
  prepared?: { readonly restore: string | undefined }
  isPreparing: boolean
  failure?: string
}

interface Running {
  phase: 'running' | 'stopping'
  readonly spec: string
  readonly guard: RunningGuard
  readonly startTimeoutMs: number | undefined
  deadlineMs: number
  unhealthySinceMs: number | undefined
  stopped?: Promise<void>
}

export class Leadership {
  readonly #port: LeadershipPort
  #stage: Starting | Running | undefined
  /** Since when this node has held the lease without a break, and the term in which that began. */
  #held: { readonly sinceMs: number; readonly term: number } | undefined
  #term = 0
  #failoverAfterMs = 0
  #releasedTerm: number | undefined
  #backoffUntilMs = 0
  /** The claim for which the role was handed back, and since when. */
  #yielded: { readonly claim: string; readonly sinceMs: number } | undefined
  #published = ''
  #cancel: () => void = () => undefined
  #isClosed = false

  constructor(port: LeadershipPort) {
    this.#port = port
  }

  get isRunning(): boolean {
    return this.#stage !== undefined && this.#stage.phase !== 'starting'
  }

  get claim(): LeaderClaim | undefined {
    const stage = this.#stage
    const failoverAfterMs = this.#failoverAfterMs
    if (stage === undefined) {
      const term = this.#releasedTerm
      return term === undefined ? undefined : { term, phase: 'released', failoverAfterMs }
    }
    const claim = { term: this.#term, phase: stage.phase, failoverAfterMs }
    const nowMs = this.#port.now()
    if (stage.phase === 'starting') {
      const isLate = stage.failure !== undefined && nowMs - stage.sinceMs > QUIET_MS
      return isLate ? { ...claim, message: brief(stage.failure ?? '') } : claim
    }
    const { copies } = this.#port.state
    const isReady = stage.unhealthySinceMs === undefined
    const isLate = nowMs - (stage.unhealthySinceMs ?? nowMs) > (this.#startMs(stage) ?? QUIET_MS)
    const message = isLate ? { message: brief(stage.guard.failure() ?? '') } : {}
    return { ...claim, isReady, ...(copies === undefined ? {} : { copies }), ...message }
  }

  /** Records a break in the lease, even if this node regains it before the next check. */
  leaseEnded(): void {
    this.#held = undefined
    if (this.#stage?.phase === 'starting') this.#stage = undefined
  }

  /** Call it whenever something may have changed; it also calls itself while it has work. */
  look(): void {
    this.#cancel()
    const { now, lease: leaseOf, view: viewOf } = this.#port
    const [nowMs, lease, view] = [now(), leaseOf(), viewOf()]
    if (lease === undefined) this.leaseEnded()
    else this.#held ??= { sinceMs: nowMs, term: lease.term }
    const stage = this.#stage
    if (stage !== undefined && stage.phase !== 'starting') this.#keep(stage, nowMs, lease, view)
    else if (lease === undefined || view === undefined || this.#isClosed) this.#stage = undefined
    else this.#seek(nowMs, lease, view)
    this.#publish()
    if (this.#stage === undefined && (lease === undefined || this.#isClosed)) return
    const isSettled = this.#stage?.phase === 'running' && this.#stage.unhealthySinceMs === undefined
    const leftMs = view && this.#held ? this.#held.sinceMs + this.#waitMs(view) - nowMs : 0
    const tickMs = leftMs > 0 ? Math.min(leftMs, STARTING_TICK_MS) : STARTING_TICK_MS
    this.#cancel = this.#port.clock.after(isSettled ? TICK_MS : tickMs, () => this.look())
  }

  /** Stops the service in order, sends its last state to the standbys, and hands the role over. */
  async stepDown(to?: NodeId): Promise<void> {
    const stage = this.#stage
    if (stage?.phase === 'starting') this.#stage = undefined
    else if (stage !== undefined) await (stage.stopped ??= this.#stop(stage))
    this.#backoffUntilMs = this.#port.now() + BACKOFF_MS
    if (to !== undefined) this.#port.move(to)
    this.look()
  }

  /** Steps down permanently, because the agent is stopping or the node is leaving. */
  close(): Promise<void> {
    this.#isClosed = true
    return this.stepDown()
  }

  #publish(): void {
    const text = JSON.stringify(this.claim ?? null)
    if (text === this.#published) return
    this.#published = text
    this.#port.onChange()
  }

  #keep(stage: Running, nowMs: number, lease?: Lease, view?: LeaderView): void {
    // Past the deadline another node may have started, whatever lease this node has by now.
    if (nowMs >= stage.deadlineMs) return stage.guard.kill()
    if (lease !== undefined) {
      this.#term = lease.term
      this.#failoverAfterMs = view?.failoverAfterMs ?? this.#failoverAfterMs
      stage.deadlineMs = Math.max(stage.deadlineMs, lease.untilMs + graceMs(this.#failoverAfterMs))
      stage.guard.extend(stage.deadlineMs)
    }
    if (stage.phase === 'stopping') return
    const isHealthy = stage.guard.failure() === undefined
    stage.unhealthySinceMs = isHealthy ? undefined : (stage.unhealthySinceMs ?? nowMs)
    if (lease !== undefined) void this.#port.state.replicate()
    const reason = this.#reasonToStop(stage, nowMs, view)
    if (reason === undefined) return
    this.#port.log(`stopping the service: ${reason.text}`)
    const next = view?.candidates.find((id) => id !== this.#port.self)
    void this.stepDown(reason.isMoving ? next : undefined)
  }

  /** The role's own limit, while its units are starting. One that has failed is not starting. */
  #startMs({ guard, startTimeoutMs }: Running): number | undefined {
    return guard.isStarting() ? (startTimeoutMs ?? START_MS) : undefined
  }

  #reasonToStop(stage: Running, nowMs: number, view?: LeaderView) {
    if (view === undefined) return { text: 'the role is off', isMoving: false }
    if (!view.candidates.includes(this.#port.self)) {
      return { text: 'this node may no longer lead', isMoving: true }
    }
    if (nowMs - (stage.unhealthySinceMs ?? nowMs) >= (this.#startMs(stage) ?? UNHEALTHY_MS)) {
      return { text: `it is not ready: ${stage.guard.failure()}`, isMoving: true }
    }
    const isChanged = JSON.stringify(view.spec) !== stage.spec
    return isChanged ? { text: 'its units, state or address changed', isMoving: false } : undefined
  }

  /** This node holds the lease and does not run the service. */
  #seek(nowMs: number, lease: Lease, view: LeaderView): void {
    const { self, move } = this.#port
    const heldMs = nowMs - (this.#held?.sinceMs ?? nowMs)
    const incumbent = this.#incumbent(nowMs, view)
    const next = incumbent?.id ?? (view.candidates.includes(self) ? self : view.candidates[0])
    if (next !== self || nowMs < this.#backoffUntilMs) {
      this.#stage = undefined
      const isEarly = (lease.wasMoved && heldMs < MOVED_PATIENCE_MS) || mayBeDead(incumbent, heldMs)
      if (next !== undefined && next !== self && !isEarly) move(next)
      return
    }
    // A claim moves the service's address, which starts a play on every member.
    if (lease.isOnProbation === true) return
    this.#term = lease.term
    this.#failoverAfterMs = view.failoverAfterMs
    this.#releasedTerm = undefined
    const stage: Starting =
      this.#stage?.phase === 'starting'
        ? this.#stage
        : { phase: 'starting', sinceMs: nowMs, isPreparing: false }
    this.#stage = stage
    if (stage.prepared === undefined) return this.#prepare(stage)
    if (view.isApplied && heldMs >= this.#waitMs(view))
      this.#start(stage.prepared.restore, lease, view)
  }

  /** Another node that still runs the service. It is ignored if it fails to take the role back. */
  #incumbent(nowMs: number, { claims, failoverAfterMs }: LeaderView): MemberClaim | undefined {
    const [found] = claims
      .filter(({ phase, isPresent }) => phase === 'running' && isPresent)
      .toSorted((a, b) => b.term - a.term)
    if (found === undefined) return undefined
    const claim = `${found.id} ${found.term}`
    if (this.#yielded?.claim !== claim) this.#yielded = { claim, sinceMs: nowMs }
    return nowMs - this.#yielded.sinceMs < 2 * failoverAfterMs ? found : undefined
  }

  /** No wait where no node can be running: in the first term, or after an orderly stop. */
  #waitMs({ claims, failoverAfterMs }: LeaderView): number {
    const before = (this.#held?.term ?? 0) - 1
    const isFree = claims.some(({ phase, term }) => phase === 'released' && term === before)
    if (before === 0 || isFree) return 0
    // The last leader may have used a longer timeout, from a configuration that this node lacks.
    const [last] = claims.toSorted((a, b) => b.term - a.term)
    return waitMs(Math.max(failoverAfterMs, Math.min(last?.failoverAfterMs ?? 0, 3_600_000)))
  }

  #prepare(stage: Starting): void {
    if (stage.isPreparing) return
    stage.isPreparing = true
    this.#port.state.prepare().then(
      (restore) => {
        stage.prepared = { restore }
        delete stage.failure
      },
      (error: unknown) => {
        stage.failure = error instanceof Error ? error.message : String(error)
        this.#port.clock.after(PREPARE_AGAIN_MS, () => {
          stage.isPreparing = false
        })
      },
    )
  }

  #start(restore: string | undefined, lease: Lease, view: LeaderView): void {
    const { spec, failoverAfterMs, startTimeoutMs } = view
    const { log, now } = this.#port
    const deadlineMs = lease.untilMs + graceMs(failoverAfterMs)
    const guard = this.#port.guard(spec, restore, deadlineMs)
    const own = { spec: JSON.stringify(spec), guard, deadlineMs, unhealthySinceMs: now() }
    const stage: Running = { phase: 'running', startTimeoutMs, ...own }
    this.#stage = stage
    log(`this node is the leader term=${lease.term} snapshot=${restore !== undefined}`)
    void guard.ended.then((how) => {
      if (stage.phase === 'stopping') return
      log(`the service has stopped here: ${how}`)
      this.#stage = undefined
      this.#backoffUntilMs = now() + BACKOFF_MS
      this.look()
    })
  }

  async #stop(stage: Running): Promise<void> {
    const { lease, view, state, log, now } = this.#port
    stage.phase = 'stopping'
    this.#publish()
    await stage.guard.stop()
    // A role that is off has no lease and no standbys.
    if (view() === undefined) await state.keepLast(this.#term)
    else if (lease() !== undefined) await state.replicate()
    // Within the deadline no other node can have started.
    this.#releasedTerm = now() < stage.deadlineMs ? lease()?.term : undefined
    this.#stage = undefined
    log('this node is no longer the leader')
    this.#publish()
  }
}
