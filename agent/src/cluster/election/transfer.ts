// How a coordinator gives a role away: to whom a person names, to who has long been the better one,
// or because this node ends, is not well or cannot do it. Between two pieces of work, never by
// force. Not here: what voters make of it (voter.ts).
import type { ResignMessage } from '../protocol/election.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { ElectionReason } from '../protocol/mandate.ts'
import { BETTER_FOR_MS, LEADERSHIP_LEAST_MS, UNABLE_MOST_MS, VACANCY_CHECK_MS } from './config.ts'
import type { LeaderLeases } from './leases.ts'
import { VOTERS } from './reconfiguration.ts'
import type { Runtime } from './runtime.ts'
import type { Role } from './types.ts'
import type { Voter } from './voter.ts'
import type { VoterSets } from './voter-set.ts'

export interface HandoverPort {
  readonly electorate: VoterSets
  readonly tenures: LeaderLeases
  readonly voter: Voter
  /** As this node knows it. */
  role(name: string): Role | undefined
  /** As a majority has elected it. */
  coordinatorOf(role: string): NodeId | undefined
  tell(to: NodeId, message: ResignMessage): void
}

export class Handover {
  readonly #runtime: Runtime
  readonly #port: HandoverPort
  readonly #busy = new Set<string>()
  /** To whom a role goes once its coordinator has a moment. */
  readonly #moves = new Map<string, NodeId>()
  /** Who was given a role as the better one, and has not taken it yet. */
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

  /** Looks now and then whether another has long been the better one. */
  watch(role: string): void {
    const { agenda, moment, peers, self } = this.#runtime
    // Its service has state that would have to move: it goes only when it must.
    if (this.#port.role(role)?.isStateful !== false) return
    agenda.set(`better ${role}`, moment.nowMs + LEADERSHIP_LEAST_MS, () => {
      if (!this.#port.tenures.has(role)) return
      const { nowMs } = this.#runtime.moment
      const [best] = peers.candidates(role, nowMs)
      const isBetter =
        best !== undefined &&
        peers.isBetter(best, self, role, nowMs) &&
        peers.isBetter(best, self, role, nowMs - BETTER_FOR_MS)
      this.watch(role)
      // Who cannot do it takes it from nobody, and would leave it without a coordinator each time.
      if (!isBetter || this.#offered.get(role) === best) return
      this.#offered.set(role, best)
      this.move(role, best)
    })
  }

  /** Somebody was elected. */
  taken(role: string, coordinator: NodeId): void {
    if (this.#offered.get(role) === coordinator) this.#offered.delete(role)
  }

  /**
   * What this node cannot do any more it gives away after a while. Who cannot do it either does not
   * stand: a role that nobody can do has no coordinator then, and does not go round.
   */
  rolesChanged(): void {
    const { agenda, moment } = this.#runtime
    for (const role of this.#port.tenures.roles()) {
      const name = `unable ${role}`
      if (this.#isAble(role)) agenda.cancel(name)
      else if (!agenda.has(name)) {
        agenda.set(name, moment.nowMs + UNABLE_MOST_MS, () => this.#lookAtUnable(role))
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

  /** Who is not well gives its roles to who is, while it still can. */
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
    // Who is elected later goes by what is wished then.
    if (!this.#port.tenures.has(role)) this.#moves.delete(role)
    const to = this.#moves.get(role)
    if (to === undefined || this.#busy.has(role)) return
    this.#moves.delete(role)
    if (to !== this.#runtime.self && this.#runtime.peers.isFit(to)) this.resign(role, 'moved', to)
  }

  /**
   * A cluster whose only voter is gone can elect nobody, so who leaves votes until there are voters
   * without it, and asks whoever brings them about for that.
   */
  leave(latestMs: number): void {
    const { agenda, moment, peers, self } = this.#runtime
    const { electorate, tenures } = this.#port
    peers.withdraw(self)
    for (const role of tenures.roles()) this.resign(role, 'resigned')
    const isWanted = electorate.isVoter(self) && peers.candidates(VOTERS, moment.nowMs).length > 0
    if (!isWanted || moment.nowMs >= latestMs) return this.#runtime.emit({ kind: 'released' })
    agenda.set('leave', moment.nowMs + VACANCY_CHECK_MS, () => this.leave(latestMs))
    const coordinator = this.#port.coordinatorOf(VOTERS)
    const message = { type: 'resign', role: VOTERS, term: 0, successor: [] } as const
    if (coordinator !== undefined) this.#port.tell(coordinator, message)
  }

  /** Acts no more first, and tells the voters then. */
  resign(role: string, reason: ElectionReason, to?: NodeId): void {
    const { peers, moment, self } = this.#runtime
    const { electorate, tenures, voter } = this.#port
    const term = tenures.term(role)
    if (term === undefined) return
    tenures.end(role, reason)
    const next = to ?? peers.candidates(role, moment.nowMs).find((id) => id !== self)
    const successor = next === undefined ? [] : [next]
    const message = { type: 'resign', role, term, successor } as const
    const sets = [electorate.current, electorate.successor]
    const voters = new Set([...sets.flatMap((set) => set?.voters ?? []), ...successor])
    for (const id of voters) if (id !== self) this.#port.tell(id, message)
    voter.resign(self, message, next)
  }
}
