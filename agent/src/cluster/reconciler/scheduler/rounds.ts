// Starts the rounds of the roles that this node coordinates (coordinator/round.ts). It passes
// elections, changes and members' requests on to the role's lease (lease-rounds.ts).
import type { Elections } from '../../election/driver/driver.ts'
import type { ElectionEvent, Role } from '../../election/types.ts'
import type { Gate } from '../../gate/gate.ts'
import type { Call } from '../../gate/handlers.ts'
import { RateLimit, TOO_SOON } from '../../gate/rate-limit.ts'
import { GateRefusal, type Refusal } from '../../gate/stream.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { RoleWork, TokenView, Work } from '../assignment.ts'
import type { Counters } from '../counters.ts'
import type { UnitPort } from './apply-handler.ts'
import { BUSY, DryRuns } from './dry-runs.ts'
import { LeaseRounds } from './lease-rounds.ts'
import { LocalRuns, type LocalRunsPort } from './local-runs.ts'
import { SchedulerView, type SchedulerViewPort } from './view.ts'

export interface RoundSchedulerPort extends SchedulerViewPort, LocalRunsPort {
  readonly self: NodeId
  readonly gate: Pick<Gate, 'calls' | 'peers'>
  readonly elections: () => Pick<Elections, 'core' | 'input' | 'newcomers'> | undefined
  /** The roles that are on, for the elections. */
  readonly roles: () => readonly Role[]
  readonly onUnpaused: (role: string) => void
  readonly dryRunUnits: UnitPort
  readonly counters: Counters
  readonly services: SchedulerViewPort['services'] & {
    /** The role's work, with what this node adds from its own view. */
    local(work: RoleWork): Work
  }
}

/** The shortest interval between one member's drift reports, or resume requests, for a role. */
const REQUEST_INTERVAL_MS = 10_000
/** The interval of full checks, which catch drift that no watcher has noticed. */
const PERIODIC_CHECK_MS = 15 * 60_000

const FENCED: Refusal = { refused: 'fenced', message: 'another node coordinates it' }
const PAUSED: Refusal = { refused: 'paused', message: 'it is paused: cluster-os unpause ROLE' }

export class RoundScheduler {
  readonly #port: RoundSchedulerPort
  readonly #view: SchedulerView
  readonly #leases = new Map<string, LeaseRounds>()
  readonly #localRuns: LocalRuns
  readonly #dryRuns: DryRuns
  readonly #requests: RateLimit
  /** The roles that the elections were last given, as JSON. */
  #roles = ''
  #paused: readonly string[] = []
  #cancelPeriodicCheck: () => void = () => undefined
  #cancelPause: () => void = () => undefined
  #isClosed = false

  constructor(port: RoundSchedulerPort) {
    const { calls } = port.gate
    this.#port = port
    this.#view = new SchedulerView(port)
    this.#localRuns = new LocalRuns(port, this.#view)
    this.#requests = new RateLimit(port.clock, REQUEST_INTERVAL_MS)
    calls.add('drifted', { for: 'members', answer: async (call) => this.#answerDrift(call) })
    calls.add('resume', { for: 'members', answer: async (call) => this.#answerResume(call) })
    const refusalOf = (role: string): Refusal | undefined => this.#dryRunRefusal(role)
    this.#dryRuns = new DryRuns(calls, { ...port.dryRunUnits, refusalOf })
  }

  start(): void {
    this.desiredChanged()
    this.#checkPeriodically()
  }

  desiredChanged(): void {
    this.#setRoles(this.#port.roles())
    this.#updatePauses()
    this.membersChanged()
  }

  /** What services add to the roles may have changed. */
  inputsChanged(): void {
    const roles = this.#port.roles()
    if (JSON.stringify(roles) !== this.#roles) this.#setRoles(roles)
    this.membersChanged()
  }

  membersChanged(): void {
    this.#view.withCachedMembers(() => {
      for (const lease of this.#leases.values()) lease.check()
      this.#localRuns.check(this.#port.work())
    })
  }

  event(event: ElectionEvent): void {
    if (event.kind === 'elected') this.#beginLease(event.role)
    if (event.kind !== 'ended') return
    if (event.reason === 'lost') this.#port.counters.add('lost_leases', { role: event.role })
    this.#endLease(event.role)
  }

  /** What this node is to do for a role, with its token where it coordinates it. */
  work(role: string): Work | undefined {
    const found = this.#view.work(role)
    if (found === undefined) return undefined
    const work = this.#port.services.local(found)
    const token = this.token(role)
    if (token === undefined) return work
    const status = this.#view.withCachedMembers(() => this.#leases.get(role)?.status)
    const newcomers = this.#port.elections()?.newcomers() ?? []
    return { ...work, token, isMoreDue: false, ...status, newcomers }
  }

  /** Those of the nodes that the running round is to visit now. */
  takeDue(role: string, nodes: readonly NodeId[]): readonly NodeId[] {
    return this.#leases.get(role)?.takeDue(nodes) ?? []
  }

  /** Undefined unless this node holds the role's lease. */
  token(role: string): TokenView | undefined {
    const core = this.#port.elections()?.core
    const mandate = core?.mandates.of(role)
    const isOurs = mandate?.body.coordinator === this.#port.self
    if (!isOurs || core?.leaseUntilMs(role) === undefined) return undefined
    const { term, coordinator } = mandate.body
    return { role, term, coordinator, certificate: Buffer.from(mandate.bytes).toString('base64') }
  }

  /**
   * Notifies a role's coordinator that this node has drifted, or that a user wants a round now.
   * Returns the reason if that fails. `isLate`: the node has only finished a play that a round did
   * not wait for.
   */
  async tell(
    kind: 'drifted' | 'resume',
    role: string,
    isLate = false,
  ): Promise<string | undefined> {
    const { gate, elections } = this.#port
    const coordinator = elections()?.core.mandates.of(role)?.body.coordinator
    this.#localRuns.runAgain(role)
    if (coordinator === undefined) return `${role} has no coordinator`
    try {
      const { lane } = await gate.peers.ask(coordinator, { kind, role, isLate })
      // An answer that nobody reads would keep its stream, and a connection has only a few.
      lane.destroy()
      return undefined
    } catch (error) {
      return error instanceof Error ? error.message : String(error)
    }
  }

  close(): void {
    this.#isClosed = true
    this.#cancelPeriodicCheck()
    this.#cancelPause()
    for (const role of this.#leases.keys()) this.#endLease(role)
    this.#localRuns.close()
  }

  #beginLease(role: string): void {
    if (this.#isClosed) return
    // Re-elected, perhaps with a new term.
    if (this.#leases.has(role)) return this.#leases.get(role)?.check()
    const lease: LeaseRounds = new LeaseRounds(role, {
      ...this.#port,
      view: this.#view,
      term: () => this.token(role)?.term,
      onBusy: (isBusy) => {
        // The role may have been lost and won again, and have a new round.
        const current = this.#leases.get(role)
        if (current !== lease && current?.isRunning === true) return
        this.#port.elections()?.input({ kind: 'busy', role, isBusy })
        if (isBusy) this.#dryRuns.end(role)
      },
    })
    this.#leases.set(role, lease)
  }

  #endLease(role: string): void {
    const lease = this.#leases.get(role)
    this.#leases.delete(role)
    lease?.close()
  }

  #checkPeriodically(): void {
    const { clock } = this.#port
    this.#view.countPeriodicCheck()
    this.membersChanged()
    this.#cancelPeriodicCheck = clock.after(PERIODIC_CHECK_MS, () => this.#checkPeriodically())
  }

  #setRoles(roles: readonly Role[]): void {
    this.#roles = JSON.stringify(roles)
    this.#port.elections()?.input({ kind: 'roles', roles })
  }

  /** Each node times the end of a pause itself: the operator may not be around then. */
  #updatePauses(): void {
    const { clock, work, onUnpaused } = this.#port
    const paused = work().filter(({ pausedUntilMs }) => pausedUntilMs !== undefined)
    const before = this.#paused
    this.#paused = paused.map(({ role }) => role)
    for (const role of before.filter((each) => !this.#paused.includes(each))) {
      onUnpaused(role)
      // The role was not checked while it was paused.
      this.#leases.get(role)?.runAgain()
    }
    this.#cancelPause()
    if (paused.length === 0) return
    const endMs = Math.min(...paused.map(({ pausedUntilMs = 0 }) => pausedUntilMs))
    this.#cancelPause = clock.after(endMs - clock.wall(), () => this.desiredChanged())
  }

  #answerDrift(call: Call): void {
    const { role, lease } = this.#leaseOf(call)
    // The member reports again later if the drift persists.
    if (!this.#requests.isDue(call.from, 'drifted', role)) throw new GateRefusal(TOO_SOON)
    lease.drifted(call.from, call.ask['isLate'] === true)
    call.lane.begin({})
  }

  #answerResume(call: Call): void {
    const { role, lease } = this.#leaseOf(call)
    if (this.#view.work(role)?.pausedUntilMs !== undefined) throw new GateRefusal(PAUSED)
    if (!this.#requests.isDue(call.from, 'resume', role)) throw new GateRefusal(TOO_SOON)
    lease.resume()
    call.lane.begin({})
  }

  #leaseOf({ ask }: Call): { readonly role: string; readonly lease: LeaseRounds } {
    const role = typeof ask['role'] === 'string' ? ask['role'] : ''
    const lease = this.#leases.get(role)
    if (lease === undefined) throw new GateRefusal(FENCED)
    return { role, lease }
  }

  #dryRunRefusal(role: string): Refusal | undefined {
    const lease = this.#leases.get(role)
    if (lease === undefined) return FENCED
    return lease.isRunning ? BUSY : undefined
  }
}
