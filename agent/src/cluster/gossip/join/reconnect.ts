// Heals partitions by contacting dead members, the seed's hints and the addresses cached before a
// restart. It never stops, and its rate is bounded for the whole cluster. A unicast beacon is
// enough, because the receiver answers with a hello.
import { type Address, addressKey } from '../../protocol/encoding/address.ts'
import type { BurstMode } from '../state/burst-mode.ts'
import { BEAT_EARLY_MS, HEAL_CONTACTS, HEAL_INTERVAL_MS, NEWCOMER_ROUNDS } from '../state/config.ts'
import { addressOf, isHere, type Member, type MemberTable } from '../state/member-table.ts'
import type { Runtime } from '../state/runtime.ts'

/** This many dead members are cached ahead of live ones: they may be across a partition. */
const DEAD_FIRST = 16

/**
 * The addresses to try after a restart, the most useful first. Includes dead members, because after
 * a power cut during a partition no other record of the far side remains.
 */
export function addressesOfMembers(memberTable: MemberTable): Address[] {
  const dead = [...memberTable.all()].filter(
    (member) => !member.isSelf && !isHere(member) && member.record.body.status === 'here',
  )
  const order = [...dead.slice(-DEAD_FIRST), ...memberTable.living(), ...dead.slice(0, -DEAD_FIRST)]
  return order.flatMap(({ via, record }) => via ?? record.body.addresses[0] ?? [])
}

export interface ReconnectorPort {
  beacon(to: Address): void
  hello(to: Address): void
  /** Dead for so long that it is to be forgotten. */
  isDue(member: Member): boolean
  forget(member: Member): void
}

export class Reconnector {
  readonly #runtime: Runtime
  readonly #memberTable: MemberTable
  readonly #burst: BurstMode
  readonly #port: ReconnectorPort
  readonly #hints: readonly Address[]
  #turn = 0
  /** Rounds since the start or the last change of links. */
  #rounds = 0

  constructor(
    runtime: Runtime,
    memberTable: MemberTable,
    burst: BurstMode,
    hints: readonly Address[],
    port: ReconnectorPort,
  ) {
    this.#runtime = runtime
    this.#memberTable = memberTable
    this.#burst = burst
    this.#hints = hints
    this.#port = port
  }

  start(): void {
    const { timers, prng, moment } = this.#runtime
    timers.set('heal', moment.nowMs + prng.below(HEAL_INTERVAL_MS), () => this.#round())
  }

  /** Like Prober.beat, which must be called first. */
  beat(): void {
    const { timers, moment } = this.#runtime
    if (timers.isDueBy('heal', moment.nowMs + BEAT_EARLY_MS)) this.#round()
  }

  /** Restarts the backoff, because a cable may have been plugged in. */
  linksChanged(): void {
    this.#rounds = 0
  }

  #round(): void {
    const { timers, prng, moment } = this.#runtime
    // Slow down during a burst, when members are busy and reconnecting is not urgent.
    const nextMs = moment.nowMs + HEAL_INTERVAL_MS * this.#burst.periods
    // Share a wakeup with the next probe if it is due at about the same time.
    const probeMs = timers.dueMs('probe') ?? nextMs
    const isNear = Math.abs(probeMs - nextMs) <= HEAL_INTERVAL_MS / 2
    timers.set('heal', isNear ? probeMs : nextMs, () => this.#round())
    this.#forgetOld()
    this.#rounds++
    if (this.#memberTable.size === 1 && this.#rounds <= NEWCOMER_ROUNDS) return this.#askHint()
    if (prng.fraction() >= HEAL_CONTACTS / this.#memberTable.count()) return
    const [address] = prng.pick(this.#addresses(), 1)
    if (address !== undefined) this.#port.beacon(address)
  }

  /**
   * Backs off exponentially, because many new nodes may share one hint and overload it. Alternates
   * hellos and beacons: a hello is answered at once, while a beacon also works if the receiver does
   * not know that the address is its own.
   */
  #askHint(): void {
    const doublings = Math.log2(this.#rounds)
    if (!Number.isInteger(doublings)) return
    const [address] = this.#runtime.prng.pick(this.#addresses(), 1)
    if (address === undefined) return
    if (doublings % 2 === 0) this.#port.hello(address)
    else this.#port.beacon(address)
  }

  /** The addresses of dead members, and the hints that match no live member. */
  #addresses(): Address[] {
    const living = new Set<string>()
    const addresses: Address[] = []
    this.#turn++
    for (const member of this.#memberTable.all()) {
      if (member.isSelf || isHere(member)) {
        for (const address of member.record.body.addresses) living.add(addressKey(address))
        if (member.via !== undefined) living.add(addressKey(member.via))
      } else if (member.agreed === 'dead' || member.isLocallyDead) {
        const address = addressOf(member, this.#turn)
        if (address !== undefined) addresses.push(address)
      }
    }
    const absent = this.#hints.filter((hint) => !living.has(addressKey(hint)))
    return [...addresses, ...absent]
  }

  #forgetOld(): void {
    for (const member of this.#memberTable.all()) {
      if (this.#port.isDue(member)) this.#port.forget(member)
    }
  }
}
