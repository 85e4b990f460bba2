// Starts the rounds of the roles that this node coordinates (coordinator/round.ts). A role with
// receipts has a round when a member is due. Any other role, and every role during an upgrade, has
// one over all members whenever anything has changed that it could read.
import { createHash } from 'node:crypto'
import type { Clock } from '../../../shared/sys/clock.ts'
import type { Elections } from '../../election/driver/driver.ts'
import type { ElectionEvent, Role } from '../../election/types.ts'
import type { Gate } from '../../gate/gate.ts'
import type { Call } from '../../gate/handlers.ts'
import { RateLimit, TOO_SOON } from '../../gate/rate-limit.ts'
import { GateRefusal, type Refusal } from '../../gate/stream.ts'
import { isUpgrading, type MemberView } from '../../node/member-view.ts'
import { RetryLoop } from '../../node/retry-loop.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { MESH } from '../../services/builtin-roles.ts'
import { hasReceipts, type RoleWork, type TokenView, type Work } from '../assignment.ts'
import type { Counters } from '../counters.ts'
import type { Secrecy } from '../role-secrets.ts'
import type { UnitPort } from './apply-handler.ts'
import { BUSY, DryRuns } from './dry-runs.ts'
import { DueMembers } from './due-members.ts'
import type { RoleUnits } from './units.ts'

export interface RoundSchedulerPort {
  readonly clock: Clock
  readonly self: NodeId
  readonly gate: Pick<Gate, 'calls' | 'peers'>
  readonly elections: () => Pick<Elections, 'core' | 'input' | 'newcomers'> | undefined
  readonly members: () => readonly MemberView[]
  /** The current specification of each role that is on and can run here. */
  readonly work: () => readonly RoleWork[]
  /** What this node knows of a secret that the machines of a role share. */
  readonly secrecy: (role: string) => Secrecy
  /** The roles that are on, for the elections. */
  readonly roles: () => readonly Role[]
  readonly onUnpaused: (role: string) => void
  readonly log: (line: string) => void
  readonly units: RoleUnits
  /** Whether enough voters are up for a quorum. */
  readonly canElect: () => boolean
  /** Runs the units of dry rounds. */
  readonly looks: UnitPort
  readonly counters: Counters
  readonly services: {
    /** The role's work, with what this node adds from its own view. */
    local(work: RoleWork): Work
    /** The round's other inputs; undefined while no round should start. */
    roundInputs(work: RoleWork): unknown
  }
}

const DEBOUNCE_MS = 200
/**
 * The mesh's rounds can wait: members set up their own tunnels at once, and the coordinator only
 * follows up. When nodes join or leave, the other roles need the CPU more.
 */
const MESH_TOGETHER_MS = 8000
const REPORT_INTERVAL_MS = 10_000
/** How long to wait for a quorum before running a role without a coordinator. */
const LONELY_MS = 15_000
const RETRY_MS = 2000
const MAX_RETRY_MS = 10 * 60_000
/** The interval of full checks, which catch drift that no watcher has noticed. */
const AUDIT_MS = 15 * 60_000

const FENCED: Refusal = { refused: 'fenced', message: 'another node coordinates it' }
const PAUSED: Refusal = { refused: 'paused', message: 'it is paused: cluster-os unpause ROLE' }

export class RoundScheduler {
  readonly #port: RoundSchedulerPort
  readonly #rounds = new Map<string, RetryLoop>()
  readonly #due = new Map<string, DueMembers>()
  /** Runs the roles with `scope: node` locally while there is no quorum. */
  readonly #localRuns = new Map<string, RetryLoop>()
  /** By role: the number of drift reports received. */
  readonly #drifts = new Map<string, number>()
  /** Roles that get another round once the running one has ended by itself. */
  readonly #late = new Set<string>()
  /** Limits members' drift reports and resume requests. */
  readonly #heard: RateLimit
  /** Roles whose next round ignores the members' backoff. */
  readonly #pressing = new Set<string>()
  readonly #planning: DryRuns
  /** Caches the member list during one pass over the roles. */
  #listing: { members?: readonly MemberView[] } | undefined
  #audits = 0
  #roles = ''
  #cancelAudit: () => void = () => undefined
  #paused: readonly string[] = []
  #cancelPause: () => void = () => undefined
  #isClosed = false

  constructor(port: RoundSchedulerPort) {
    this.#port = port
    this.#heard = new RateLimit(port.clock, REPORT_INTERVAL_MS)
    port.gate.calls.add('drifted', {
      for: 'members',
      answer: async (call) => this.#hear(call),
    })
    port.gate.calls.add('resume', {
      for: 'members',
      answer: async (call) => this.#press(call),
    })
    const refusalOf = (role: string): Refusal | undefined => this.#refusalOf(role)
    this.#planning = new DryRuns(port.gate.calls, { ...port.looks, refusalOf })
  }

  start(): void {
    this.desiredChanged()
    this.#audit()
  }

  #audit(): void {
    this.#audits += 1
    this.membersChanged()
    this.#cancelAudit = this.#port.clock.after(AUDIT_MS, () => this.#audit())
  }

  desiredChanged(): void {
    this.#setRoles(this.#port.roles())
    this.#lookAtPauses()
    this.membersChanged()
  }

  /** What services add to the roles may have changed. */
  inputsChanged(): void {
    const roles = this.#port.roles()
    if (JSON.stringify(roles) !== this.#roles) this.#setRoles(roles)
    this.membersChanged()
  }

  #setRoles(roles: readonly Role[]): void {
    this.#roles = JSON.stringify(roles)
    this.#port.elections()?.input({ kind: 'roles', roles })
  }

  /** Each node times the end of a pause itself: the operator may not be around then. */
  #lookAtPauses(): void {
    const { clock, work, onUnpaused } = this.#port
    const paused = work().filter(({ pausedUntilMs }) => pausedUntilMs !== undefined)
    const before = this.#paused
    this.#paused = paused.map(({ role }) => role)
    for (const role of before.filter((each) => !this.#paused.includes(each))) {
      onUnpaused(role)
      // The role was not checked while it was paused.
      this.#rounds.get(role)?.again()
    }
    this.#cancelPause()
    if (paused.length === 0) return
    const endMs = Math.min(...paused.map(({ pausedUntilMs = 0 }) => pausedUntilMs))
    this.#cancelPause = clock.after(endMs - clock.wall(), () => this.desiredChanged())
  }

  membersChanged(): void {
    this.#withMembers(() => this.#lookAtRoles())
  }

  #withMembers<T>(action: () => T): T {
    this.#listing = {}
    try {
      return action()
    } finally {
      this.#listing = undefined
    }
  }

  #listMembers(): readonly MemberView[] {
    if (this.#listing === undefined) return this.#port.members()
    return (this.#listing.members ??= this.#port.members())
  }

  #lookAtRoles(): void {
    for (const round of this.#rounds.values()) round.lookIfChanged()
    for (const { role, scope } of this.#port.work()) {
      if (scope !== 'node' || role === MESH) continue
      const localRuns = this.#localRuns.get(role) ?? this.#makeLonely(role)
      this.#localRuns.set(role, localRuns)
      localRuns.lookIfChanged()
    }
  }

  #makeLonely(role: string): RetryLoop {
    const { clock, log, units, canElect } = this.#port
    return new RetryLoop({
      clock,
      wanted: () => (canElect() ? undefined : this.#basis(role)),
      run: () => this.#told(role, units.runHere(role)),
      onFailure: () => log(`${role}: this node has not converged; see: cluster-os runs`),
      togetherMs: LONELY_MS,
      retryMs: RETRY_MS,
      maxRetryMs: MAX_RETRY_MS,
    })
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
    if (!this.#port.canElect()) this.#localRuns.get(role)?.again()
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

  /** Handles a drift report. Repeated reports are rate-limited. */
  #hear(call: Call): void {
    const { role, round } = this.#roundOf(call)
    // The member reports again later if the drift persists.
    if (!this.#heard.isDue(call.from, 'drifted', role)) throw new GateRefusal(TOO_SOON)
    // Defer a late report until the round ends. A round stops waiting for slow members once another
    // is due, so they finish late too: two slow members would trigger rounds for each other
    // forever.
    if (call.ask['isLate'] === true && round.isRunning) this.#late.add(role)
    else this.#countDrift(role)
    this.#dueOf(role)?.ask([call.from])
    round.look()
    call.lane.begin({})
  }

  #countDrift(role: string): void {
    this.#drifts.set(role, (this.#drifts.get(role) ?? 0) + 1)
  }

  #press(call: Call): void {
    const { role, round } = this.#roundOf(call)
    if (this.work(role)?.pausedUntilMs !== undefined) throw new GateRefusal(PAUSED)
    if (!this.#heard.isDue(call.from, 'resume', role)) throw new GateRefusal(TOO_SOON)
    this.#pressing.add(role)
    this.#dueOf(role)?.ask(this.#listMembers().map(({ id }) => id))
    round.again()
    call.lane.begin({})
  }

  #roundOf({ ask }: Call): { readonly role: string; readonly round: RetryLoop } {
    const role = typeof ask['role'] === 'string' ? ask['role'] : ''
    const round = this.#rounds.get(role)
    if (round === undefined) throw new GateRefusal(FENCED)
    return { role, round }
  }

  #refusalOf(role: string): Refusal | undefined {
    const round = this.#rounds.get(role)
    if (round === undefined) return FENCED
    return round.isRunning ? BUSY : undefined
  }

  event(event: ElectionEvent): void {
    if (event.kind === 'elected') this.#begin(event.role)
    if (event.kind !== 'ended') return
    if (event.reason === 'lost') this.#port.counters.add('lost_leases', { role: event.role })
    this.#end(event.role)
  }

  /** What this node is to do for a role, with its token where it coordinates it. */
  work(role: string): Work | undefined {
    const found = this.#port.work().find((each) => each.role === role)
    if (found === undefined) return undefined
    const work = this.#port.services.local(found)
    const token = this.token(role)
    if (token === undefined) return work
    const round = this.#withMembers(() => {
      const due = this.#dueOf(role)
      if (due === undefined) return { isMoreDue: this.#rounds.get(role)?.isMoreDue === true }
      return { isMoreDue: due.hasNews, isDueOnly: true, agreedSecrets: due.agreedSecrets }
    })
    return { ...work, token, ...round, newcomers: this.#port.elections()?.newcomers() ?? [] }
  }

  /** Those of the nodes that the running round is to visit now. */
  takeDue(role: string, nodes: readonly NodeId[]): readonly NodeId[] {
    // The round of a lost lease may ask before it stops. Only the end of a current round schedules
    // retries, so the members that it took would never be visited.
    if (this.#rounds.get(role)?.isRunning !== true) return []
    return this.#due.get(role)?.take(nodes) ?? []
  }

  /** Undefined where each round visits all members. Those of older releases are never due. */
  #dueOf(role: string): DueMembers | undefined {
    const isOn = this.#port.work().some((each) => each.role === role && hasReceipts(each))
    return isOn && !isUpgrading(this.#listMembers()) ? this.#due.get(role) : undefined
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

  #begin(role: string): void {
    // Re-elected, perhaps with a new term.
    this.#rounds.get(role)?.look()
    if (this.#isClosed || this.#rounds.has(role)) return
    const { clock, log, units, elections, counters } = this.#port
    const members = (): readonly MemberView[] => this.#listMembers()
    const due = new DueMembers(role, clock, members, () => round.look())
    const busy = (isBusy: boolean): void => elections()?.input({ kind: 'busy', role, isBusy })
    const round: RetryLoop = new RetryLoop({
      clock,
      wanted: () => this.#wanted(role),
      run: async () => {
        busy(true)
        this.#planning.end(role)
        const startMs = clock.now()
        const scope = this.#dueOf(role) === undefined ? 'all members' : 'due members'
        counters.add('rounds', { role, reason: this.#pressing.has(role) ? 'resume' : scope })
        counters.add('units', { role, kind: 'round' })
        try {
          const end = await this.#told(role, units.run(role, this.#pressing.delete(role)))
          return end === 'off' ? undefined : end === 'done'
        } finally {
          due.roundEnded(clock.now() - startMs)
          if (this.#late.delete(role)) this.#countDrift(role)
          // The role may have been lost and won again.
          if ((this.#rounds.get(role) ?? round) === round) busy(false)
        }
      },
      onFailure: () => log(`${role}: not all members have converged; see: cluster-os runs`),
      togetherMs: role === MESH ? MESH_TOGETHER_MS : DEBOUNCE_MS,
      retryMs: RETRY_MS,
      maxRetryMs: MAX_RETRY_MS,
    })
    this.#rounds.set(role, round)
    this.#due.set(role, due)
    if (role === MESH) round.look()
    else round.again()
  }

  /** Logs a unit that failed to start or was aborted, since `cluster-os runs` does not show it. */
  #told<T>(role: string, round: Promise<T>): Promise<T | false> {
    return round.catch((error: unknown) => {
      this.#port.log(`${role}: the round was aborted error=${String(error)}`)
      return false
    })
  }

  #end(role: string): void {
    const round = this.#rounds.get(role)
    if (round === undefined) return
    this.#rounds.delete(role)
    round.close()
    this.#due.get(role)?.close()
    this.#due.delete(role)
    if (!round.isRunning) return
    this.#port.units.stop(role).catch((error: unknown) => {
      this.#port.log(`${role}: cannot stop the round error=${String(error)}`)
    })
  }

  /** A key that changes with the round's inputs; undefined if no round should start. */
  #wanted(role: string): string | undefined {
    const token = this.token(role)
    if (token === undefined) return undefined
    const due = this.#dueOf(role)
    const basis = due === undefined ? this.#basis(role) : this.#inputsOf(role) && due.wanted
    return basis && `${token.term} ${basis}`
  }

  /** Undefined while no round is to begin. The role of voters has none. */
  #inputsOf(role: string): { work: RoleWork; inputs: unknown } | undefined {
    const work = this.#port.work().find((each) => each.role === role)
    if (work === undefined || work.pausedUntilMs !== undefined) return undefined
    const inputs = this.#port.services.roundInputs(work)
    return inputs === undefined ? undefined : { work, inputs }
  }

  #basis(role: string): string | undefined {
    const { work, inputs } = this.#inputsOf(role) ?? {}
    if (work === undefined) return undefined
    // A built-in role gets here only during an upgrade, and its receipts catch up afterwards.
    const canWait = work.bundle === undefined && hasReceipts(work)
    const ignoresRoles = role === MESH || canWait || work.service?.isRerunOnRoles === false
    const isRolesRead = !ignoresRoles || work.group !== undefined
    const members = this.#listMembers().map((member) => {
      const { id, state, hostname, addresses, roles, wireguardKey, overlayIpv4, details } = member
      const { gpus, labels } = details ?? {}
      const own = [member.name, labels, isRolesRead ? [roles, member.groups] : []]
      const isThere = state === 'alive' || state === 'suspect'
      const hasGpu = (gpus?.length ?? 0) > 0
      return [id, isThere, hostname, addresses, wireguardKey, overlayIpv4, hasGpu, own]
    })
    // A new configuration version starts no round unless it changes this role.
    const { config: _, ...spec } = work
    // A revoked node may be gone from the member list, and still know the secret.
    const without = spec.hasSecret === true ? this.#port.secrecy(role).without : ''
    const all = [spec, members, inputs, without, this.#drifts.get(role) ?? 0, this.#audits]
    return createHash('sha256').update(JSON.stringify(all)).digest('hex')
  }

  close(): void {
    this.#isClosed = true
    this.#cancelAudit()
    this.#cancelPause()
    for (const role of this.#rounds.keys()) this.#end(role)
    for (const localRuns of this.#localRuns.values()) localRuns.close()
  }
}
