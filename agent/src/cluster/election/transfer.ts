// Hands a role over: on an operator's request, to a candidate that has long ranked higher, or
// because this node is stopping, unhealthy or unable to run it. The coordinator gives the role up
// itself, and a move waits for its current work to finish.
import type { ResignMessage } from '../protocol/election.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { ElectionReason } from '../protocol/mandate.ts'
import { BETTER_FOR_MS, MAX_UNABLE_MS, MIN_LEADERSHIP_MS, VACANCY_CHECK_MS } from './config.ts'
import type { LeaderLeases } from './leases.ts'
import { VOTERS } from './reconfiguration.ts'
import type { Runtime } from './runtime.ts'
import type { Role } from './types.ts'
import type { Voter } from './voter.ts'
import type { VoterSets } from './voter-set.ts'

export interface HandoverPort {
  readonly voterSets: VoterSets
  readonly tenures: LeaderLeases
  readonly voter: Voter
  role(name: string): Role | undefined
  /** The coordinator named in the role's quorum certificate. */
  coordinatorOf(role: string): NodeId | undefined
  tell(to: NodeId, message: ResignMessage): void
}

export class Handover {
  readonly #runtime: Runtime
  readonly #port: HandoverPort
  readonly #busy = new Set<string>()
  /** The target of each handover that waits for the coordinator to be idle. */
  readonly #moves = new Map<string, NodeId>()
  /** The better candidate to which each role was offered, until it takes the role. */
  readonly #offered = new Map<string, NodeId>()

  constructor(runtime: Runtime, port: HandoverPort) {
    this.#runtime = runtime
    this.#port = port
  }

  setBusy(role: string, isBusy: boolean): void {
    if (isBusy) this.#busy.add(role)
    else if (this.#busy.delete(role)) this.#go(role)
  }

  move(role: string, to: NodeId): void {
    this.#moves.set(role, to)
    this.#go(role)
  }

  /** Periodically hands the role to a candidate that has outranked this node for BETTER_FOR_MS. */
  watch(role: string): void {
    const { timers, moment, peers, self } = this.#runtime
    // A stateful role moves only when it must, because its state has to move too.
    if (this.#port.role(role)?.isStateful !== false) return
    timers.set(`better ${role}`, moment.nowMs + MIN_LEADERSHIP_MS, () => {
      if (!this.#port.tenures.has(role)) return
      const { nowMs } = this.#runtime.moment
      const [best] = peers.candidates(role, nowMs)
      const isBetter =
        best !== undefined &&
        peers.isBetter(best, self, role, nowMs) &&
        peers.isBetter(best, self, role, nowMs - BETTER_FOR_MS)
      this.watch(role)
      // Offer only once. If the candidate cannot run the role, each offer would leave it vacant.
      if (!isBetter || this.#offered.get(role) === best) return
      this.#offered.set(role, best)
      this.move(role, best)
    })
  }

  /** Call when a coordinator has been elected. */
  taken(role: string, coordinator: NodeId): void {
    if (this.#offered.get(role) === coordinator) this.#offered.delete(role)
  }

  /**
   * Schedules the handover of roles that this node can no longer run. Other unable nodes do not
   * stand, so a role that nobody can run stays vacant instead of circulating.
   */
  rolesChanged(): void {
    const { timers, moment } = this.#runtime
    for (const role of this.#port.tenures.roles()) {
      const name = `unable ${role}`
      if (this.#isAble(role)) timers.cancel(name)
      else if (!timers.has(name)) {
        timers.set(name, moment.nowMs + MAX_UNABLE_MS, () => this.#lookAtUnable(role))
      }
    }
  }

  #isAble(role: string): boolean {
    return this.#port.role(role)?.isReady === true
  }

  #lookAtUnable(role: string): void {
    const { peers, moment, self } = this.#runtime
    const next = peers.candidates(role, moment.nowMs).find((id) => id !== self)
    if (next !== undefined && !this.#isAble(role)) this.move(role, next)
    this.rolesChanged()
  }

  /** An unhealthy node hands its roles to a healthy one while it still can. */
  membersChanged(): void {
    const { peers, moment, self } = this.#runtime
    if (peers.get(self)?.isHealthy !== false) return
    for (const role of this.#port.tenures.roles()) {
      const [best] = peers.candidates(role, moment.nowMs)
      const isWell = best !== undefined && peers.get(best)?.isHealthy === true
      if (isWell && this.#port.role(role)?.preferred === undefined) this.move(role, best)
    }
  }

  #go(role: string): void {
    // Drop the request if the role is lost, so that it does not apply after a later election.
    if (!this.#port.tenures.has(role)) this.#moves.delete(role)
    const to = this.#moves.get(role)
    if (to === undefined || this.#busy.has(role)) return
    this.#moves.delete(role)
    if (to !== this.#runtime.self && this.#runtime.peers.isFit(to)) this.resign(role, 'moved', to)
  }

  /**
   * Resigns all roles and asks the voters' coordinator to replace this node. It keeps voting until
   * then, because a cluster that loses its only voter can elect nobody.
   */
  leave(latestMs: number): void {
    const { timers, moment, peers, self } = this.#runtime
    const { voterSets, tenures } = this.#port
    peers.withdraw(self)
    for (const role of tenures.roles()) this.resign(role, 'resigned')
    const isWanted = voterSets.isVoter(self) && peers.candidates(VOTERS, moment.nowMs).length > 0
    if (!isWanted || moment.nowMs >= latestMs) return this.#runtime.emit({ kind: 'released' })
    timers.set('leave', moment.nowMs + VACANCY_CHECK_MS, () => this.leave(latestMs))
    const coordinator = this.#port.coordinatorOf(VOTERS)
    const message = { type: 'resign', role: VOTERS, term: 0, successor: [] } as const
    if (coordinator !== undefined) this.#port.tell(coordinator, message)
  }

  /** Stops acting as coordinator before it notifies the voters. */
  resign(role: string, reason: ElectionReason, to?: NodeId): void {
    const { peers, moment, self } = this.#runtime
    const { voterSets, tenures, voter } = this.#port
    const term = tenures.term(role)
    if (term === undefined) return
    tenures.end(role, reason)
    const next = to ?? peers.candidates(role, moment.nowMs).find((id) => id !== self)
    const successor = next === undefined ? [] : [next]
    const message = { type: 'resign', role, term, successor } as const
    const sets = [voterSets.current, voterSets.successor]
    const voters = new Set([...sets.flatMap((set) => set?.voters ?? []), ...successor])
    for (const id of voters) if (id !== self) this.#port.tell(id, message)
    voter.resign(self, message, next)
  }
}
