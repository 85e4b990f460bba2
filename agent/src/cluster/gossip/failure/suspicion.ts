// Tracks suspicions (accusations) and decides when a suspect is dead. That takes two live accusers,
// because a single one may itself be cut off. Each accusation is signed and applies to one boot and
// incarnation.
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { SuspicionBody } from '../../protocol/revocation.ts'
import type { SuspicionStatement } from '../../protocol/statement.ts'
import type { BurstMode } from '../state/burst-mode.ts'
import {
  CONFIRMING_PROBERS,
  LONE_SUSPICION_MS,
  MIN_SUSPECTERS,
  SECONDED_SHARE,
  SUSPICION_FORGOTTEN_MS,
} from '../state/config.ts'
import type { LocalHealth } from '../state/local-health.ts'
import { isHere, type Member, type MemberTable } from '../state/member-table.ts'
import type { Runtime } from '../state/runtime.ts'

interface Suspicion {
  readonly boot: number
  readonly incarnation: number
  readonly sinceMs: number
  /** When the required number of accusers was reached. */
  secondedMs?: number
  readonly accusations: Map<NodeId, SuspicionStatement>
  /** Since when no other member has been available to confirm the suspicion. */
  aloneSinceMs: number | undefined
}

export interface SuspicionPort {
  /** The best estimate of the current time, in seconds since 1970. */
  dateS(): number
  confirm(member: Member): void
  died(member: Member): void
  /** A suspicion has begun or ended. */
  changed(member: Member): void
}

const RECHECK_MS = 1000
const MET_LATELY_MS = 60_000
const MAX_ACCUSERS = 2 * MIN_SUSPECTERS

export class Suspicions {
  readonly #runtime: Runtime
  readonly #memberTable: MemberTable
  readonly #localHealth: LocalHealth
  readonly #port: SuspicionPort
  readonly #burst: BurstMode
  readonly #self: NodeId
  readonly #suspicions = new Map<NodeId, Suspicion>()

  constructor(
    runtime: Runtime,
    memberTable: MemberTable,
    localHealth: LocalHealth,
    burst: BurstMode,
    self: NodeId,
    port: SuspicionPort,
  ) {
    this.#runtime = runtime
    this.#memberTable = memberTable
    this.#localHealth = localHealth
    this.#burst = burst
    this.#self = self
    this.#port = port
  }

  isSuspect(member: Member): boolean {
    return this.#suspicions.has(member.id) && isHere(member)
  }

  /** The stored accusations against a member. */
  against(member: Member): SuspicionStatement[] {
    const suspicion = this.#suspicions.get(member.id)
    return suspicion === undefined ? [] : [...suspicion.accusations.values()]
  }

  /** Whether this accuser's accusation is already stored, which saves a signature check. */
  holds(member: Member, accuser: NodeId): boolean {
    return this.#suspicions.get(member.id)?.accusations.has(accuser) ?? false
  }

  /** Stores a verified accusation. Returns true if it was new. */
  add(member: Member, accusation: SuspicionStatement): boolean {
    const { boot, incarnation, accuser } = accusation.body
    const record = member.record.body
    if (boot !== record.boot || incarnation !== record.incarnation) return false
    const { nowMs } = this.#runtime.moment
    let suspicion = this.#suspicions.get(member.id)
    if (suspicion === undefined) {
      const accusations = new Map<NodeId, SuspicionStatement>()
      suspicion = { boot, incarnation, sinceMs: nowMs, accusations, aloneSinceMs: undefined }
      this.#suspicions.set(member.id, suspicion)
      this.#confirmPerhaps(member, accuser)
      this.#port.changed(member)
    }
    if (suspicion.accusations.has(accuser)) {
      if (accuser === this.#self) this.#schedule(member)
      return false
    }
    if (accuser !== this.#self && !this.#hasPlace(suspicion, accusation.body)) return false
    suspicion.accusations.set(accuser, accusation)
    if (this.#accusers(suspicion) >= MIN_SUSPECTERS) suspicion.secondedMs ??= nowMs
    this.#schedule(member)
    return true
  }

  /**
   * Whether the member is dead here, but too few of its accusers are still alive. A node that has
   * started since needs our accusation too to reach the same result.
   */
  lacksAccusers(member: Member): boolean {
    const suspicion = this.#suspicions.get(member.id)
    if (suspicion === undefined || member.agreed !== 'dead') return false
    if (suspicion.accusations.has(this.#self)) return false
    return this.#accusers(suspicion) < MIN_SUSPECTERS
  }

  /** Whether the accusation is redundant: enough others exist with dates that are no later. */
  isRedundant(member: Member, { body }: SuspicionStatement): boolean {
    const suspicion = this.#suspicions.get(member.id)
    if (suspicion === undefined || this.#accusers(suspicion) <= MIN_SUSPECTERS) return false
    const dates = [...suspicion.accusations.values()].map((one) => one.body.since)
    return body.since >= (dates.toSorted((a, b) => a - b)[MIN_SUSPECTERS] ?? 0)
  }

  /** Our own accusation against the member. */
  own(member: Member): SuspicionStatement | undefined {
    return this.#suspicions.get(member.id)?.accusations.get(this.#self)
  }

  /**
   * Since when the member is suspected, in seconds since 1970. Uses the second oldest date, so that
   * no single accuser can backdate it, and never a future date. A single accusation gives a date
   * only if we declared the member dead on our own.
   */
  sinceS(member: Member): number | undefined {
    const accusations = this.#suspicions.get(member.id)?.accusations.values() ?? []
    const dates = [...accusations].map(({ body }) => body.since).toSorted((a, b) => a - b)
    const since = dates[1] ?? (member.isLocallyDead ? dates[0] : undefined)
    return since === undefined ? undefined : Math.min(since, this.#port.dateS())
  }

  /**
   * Call when a newer record arrives or the member is removed. Returns whether it was suspected.
   */
  clear(member: Member): boolean {
    if (!this.#suspicions.delete(member.id)) return false
    this.#runtime.timers.cancel(`suspicion ${member.id}`)
    this.#port.changed(member)
    return true
  }

  #confirmPerhaps(member: Member, accuser: NodeId): void {
    if (accuser === this.#self || member.isSelf || !isHere(member)) return
    const chance = CONFIRMING_PROBERS / this.#memberTable.count()
    if (this.#runtime.prng.fraction() < chance) this.#port.confirm(member)
  }

  #schedule(member: Member): void {
    if (member.isSelf) return
    const suspicion = this.#suspicions.get(member.id)
    if (suspicion === undefined) return
    const windowMs = this.#localHealth.windowMs(this.#memberTable.count()) * this.#patience(member)
    const { sinceMs, secondedMs = sinceMs } = suspicion
    const { nowMs } = this.#runtime.moment
    const atMs = Math.max(sinceMs + windowMs, secondedMs + SECONDED_SHARE * windowMs, nowMs)
    this.#runtime.timers.set(`suspicion ${member.id}`, atMs, () => this.#decide(member))
  }

  /** The timeout factor. A node that just joined in a burst has a backlog, and refutes late. */
  #patience({ metMs }: Member): number {
    const isNew = metMs !== undefined && this.#runtime.moment.nowMs - metMs < MET_LATELY_MS
    if (!isNew || !this.#burst.areBusy()) return 1
    return this.#burst.areMany() ? this.#localHealth.slowness : this.#localHealth.seenSlowness
  }

  #decide(member: Member): void {
    const suspicion = this.#suspicions.get(member.id)
    if (suspicion === undefined || member.agreed !== 'good') return
    const { nowMs } = this.#runtime.moment
    const { timers } = this.#runtime
    if (this.#localHealth.isTilted(nowMs)) {
      timers.set(`suspicion ${member.id}`, this.#localHealth.tiltedUntilMs, () =>
        this.#decide(member),
      )
      return
    }
    if (this.#accusers(suspicion) >= MIN_SUSPECTERS) {
      this.#memberTable.setAgreed(member, 'dead')
      this.#died(member)
      return
    }
    // Keep checking after a local decision: other accusers may return and make it cluster-wide.
    if (!member.isLocallyDead && this.#isAlone(member, suspicion)) {
      this.#memberTable.setLoneDead(member, true)
      this.#died(member)
    }
    const isOwn = suspicion.accusations.has(this.#self)
    if (!isOwn && nowMs - suspicion.sinceMs > SUSPICION_FORGOTTEN_MS) {
      this.clear(member)
      return
    }
    timers.set(`suspicion ${member.id}`, nowMs + RECHECK_MS, () => this.#decide(member))
  }

  /**
   * Makes room for an accusation, or returns false. Two suffice, and the rest are spares in case
   * accusers die. A live accuser evicts a dead one. The two oldest dates stay, regardless of
   * arrival order, because they decide when the member is forgotten. Members that forgot it at
   * different times would run anti-entropy in vain until all had.
   */
  #hasPlace({ accusations }: Suspicion, { accuser, since }: SuspicionBody): boolean {
    if (accusations.size < MAX_ACCUSERS) return true
    if (!this.#counts(accuser)) return false
    const byDate = [...accusations.values()].toSorted((a, b) => a.body.since - b.body.since)
    const idle = byDate.slice(2).find(({ body }) => !this.#counts(body.accuser))
    if (idle !== undefined) return accusations.delete(idle.body.accuser)
    const isOlder = since < (byDate[1]?.body.since ?? 0)
    const newest = byDate.findLast(({ body }) => body.accuser !== this.#self)
    return isOlder && newest !== undefined && accusations.delete(newest.body.accuser)
  }

  /** The number of live accusers. */
  #accusers({ accusations }: Suspicion): number {
    return [...accusations.keys()].filter((id) => this.#counts(id)).length
  }

  /** An accuser counts if it is this node or is alive in our view. */
  #counts(id: NodeId): boolean {
    const accuser = this.#memberTable.get(id)
    return id === this.#self || (accuser !== undefined && isHere(accuser))
  }

  /**
   * Whether we suspect the member and, for LONE_SUSPICION_MS, nobody could confirm it and nothing
   * came from the suspect. A suspect that still sends may not have received our accusation.
   */
  #isAlone(member: Member, suspicion: Suspicion): boolean {
    if (!suspicion.accusations.has(this.#self)) return false
    const { nowMs } = this.#runtime.moment
    const others = this.#memberTable
      .living()
      .some((other) => other !== member && !this.#isOurs(other))
    if (others) {
      suspicion.aloneSinceMs = undefined
      return false
    }
    suspicion.aloneSinceMs ??= nowMs
    const heardMs = member.heardMs ?? Number.NEGATIVE_INFINITY
    return nowMs - Math.max(suspicion.aloneSinceMs, heardMs) >= LONE_SUSPICION_MS
  }

  /** Whether this node has accused the member. */
  #isOurs(member: Member): boolean {
    return this.#suspicions.get(member.id)?.accusations.has(this.#self) ?? false
  }

  #died(member: Member): void {
    member.diedAtMs = this.#runtime.moment.nowMs
    this.#port.died(member)
  }
}
