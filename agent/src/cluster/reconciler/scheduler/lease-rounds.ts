// The rounds of one role under one lease. It owns all of their state, so a round that outlives its
// lease cannot change that of the next. One of two policies decides when a round is needed:
// due-members.ts for a role with receipts, all-members.ts for any other and during an upgrade.
import type { Clock } from '../../../shared/sys/clock.ts'
import { RetryLoop } from '../../node/retry-loop.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { MESH } from '../../services/builtin-roles.ts'
import type { RoleStatus } from '../assignment.ts'
import type { Counters } from '../counters.ts'
import { AllMembers } from './all-members.ts'
import { DueMembers } from './due-members.ts'
import { logAbort, RETRY_DELAYS, type RoleUnits, type RoundEnd } from './units.ts'
import type { SchedulerView } from './view.ts'

export interface LeaseRoundsPort {
  readonly clock: Clock
  readonly log: (line: string) => void
  readonly units: RoleUnits
  readonly counters: Counters
  readonly view: SchedulerView
  /** Undefined unless the lease is valid now. */
  readonly term: () => number | undefined
  /** Called when a round starts, and when it ends. */
  readonly onBusy: (isBusy: boolean) => void
}

const DEBOUNCE_MS = 200
/**
 * The mesh's rounds can wait: members set up their own tunnels at once, and the coordinator only
 * follows up. When nodes join or leave, the other roles need the CPU more.
 */
const MESH_DEBOUNCE_MS = 8000

export class LeaseRounds {
  readonly #role: string
  readonly #port: LeaseRoundsPort
  readonly #loop: RetryLoop
  readonly #all: AllMembers
  readonly #due: DueMembers
  /** For the next round only. */
  #ignoreBackoff = false
  #isClosed = false

  constructor(role: string, port: LeaseRoundsPort) {
    const { clock, log, view } = port
    this.#role = role
    this.#port = port
    this.#all = new AllMembers(role, view)
    this.#due = new DueMembers(role, clock, view, () => this.#loop.look())
    this.#loop = new RetryLoop({
      clock,
      wanted: () => this.#key(),
      run: () => this.#run(),
      onFailure: () => log(`${role}: not all members have converged; see: cluster-os runs`),
      togetherMs: role === MESH ? MESH_DEBOUNCE_MS : DEBOUNCE_MS,
      ...RETRY_DELAYS,
    })
    if (role === MESH) this.#loop.look()
    else this.#loop.again()
  }

  get isRunning(): boolean {
    return this.#loop.isRunning
  }

  /** The fields of the `work` answer that steer the running round. */
  get status(): Pick<RoleStatus, 'isMoreDue' | 'isDueOnly' | 'agreedSecrets'> {
    if (!this.#usesReceipts) return { isMoreDue: this.#loop.isMoreDue }
    return { isMoreDue: this.#due.hasNews, isDueOnly: true, agreedSecrets: this.#due.agreedSecrets }
  }

  /** Call it when the inputs or the term may have changed. */
  check(): void {
    this.#loop.lookIfChanged()
  }

  /** Skips the debounce and the retry delay, and runs although no input has changed. */
  runAgain(): void {
    this.#loop.again()
  }

  /** `isLate`: the member has only finished a play that a round did not wait for. */
  drifted(member: NodeId, isLate: boolean): void {
    // Defer a late report until the round ends. A round stops waiting for slow members once another
    // is due, so they finish late too: two slow members would trigger rounds for each other
    // forever.
    this.#all.drifted(isLate && this.isRunning)
    if (this.#usesReceipts) this.#due.request([member])
    this.#loop.look()
  }

  /** Starts a round over all members that ignores their backoff. */
  resume(): void {
    this.#ignoreBackoff = true
    if (this.#usesReceipts) this.#due.request(this.#port.view.members().map(({ id }) => id))
    this.#loop.again()
  }

  /** Those of the nodes that the running round is to visit now. */
  takeDue(nodes: readonly NodeId[]): readonly NodeId[] {
    // The round of a lost lease may ask before it stops. Only the end of a current round schedules
    // retries, so the members that it took would never be visited.
    return this.isRunning ? this.#due.take(nodes) : []
  }

  /** Stops the running round, and starts no other. */
  close(): void {
    const { units, log } = this.#port
    this.#isClosed = true
    this.#loop.close()
    this.#due.close()
    if (!this.isRunning) return
    units.stop(this.#role).catch((error: unknown) => {
      log(`${this.#role}: cannot stop the round error=${String(error)}`)
    })
  }

  get #usesReceipts(): boolean {
    return this.#port.view.usesReceipts(this.#role)
  }

  #key(): string | undefined {
    const term = this.#port.term()
    if (term === undefined) return undefined
    const { key } = this.#usesReceipts ? this.#due : this.#all
    return key && `${term} ${key}`
  }

  async #run(): Promise<boolean | undefined> {
    const { clock, log, counters, onBusy } = this.#port
    const [role, ignoreBackoff, startMs] = [this.#role, this.#ignoreBackoff, clock.now()]
    this.#ignoreBackoff = false
    onBusy(true)
    const scope = this.#usesReceipts ? 'due members' : 'all members'
    counters.add('rounds', { role, reason: ignoreBackoff ? 'resume' : scope })
    counters.add('units', { role, kind: 'round' })
    const end = await this.#runUnit(ignoreBackoff).catch(logAbort(role, log))
    this.#due.roundEnded(clock.now() - startMs)
    this.#all.roundEnded()
    onBusy(false)
    return end === 'off' ? undefined : end === 'done'
  }

  async #runUnit(ignoreBackoff: boolean): Promise<RoundEnd> {
    const { units } = this.#port
    // A round that was fenced or timed out may still be running.
    await units.stop(this.#role)
    // If the lease has ended meanwhile, nothing would stop this unit, and it would take the token
    // of the next lease.
    return this.#isClosed ? 'off' : units.run(this.#role, ignoreBackoff)
  }
}
