// Contacts that nothing else would make: the dead, who may only be on the other side of a split,
// hints of the seed, and members remembered from before a restart. For ever, at a bounded rate for
// the whole cluster; a beacon to one address is enough, as who hears it answers by a hello. Not
// here: beacons to all (beacons.ts).
import { type Address, addressKey } from '../../protocol/encoding/address.ts'
import type { BurstMode } from '../state/burst-mode.ts'
import { BEAT_EARLY_MS, HEAL_CONTACTS, HEAL_INTERVAL_MS, NEWCOMER_ROUNDS } from '../state/config.ts'
import { addressOf, isHere, type Member, type MemberTable } from '../state/member-table.ts'
import type { Runtime } from '../state/runtime.ts'

/** Of the dead so many are remembered before the living: some of the other half of a split. */
const DEAD_FIRST = 16

/**
 * Where to look for members after a restart, the most useful first. A power cut may come while the
 * cluster is split, and then nobody else remembers the other half.
 */
export function addressesOfMembers(roster: MemberTable): Address[] {
  const dead = [...roster.all()].filter(
    (member) => !member.isSelf && !isHere(member) && member.record.body.status === 'here',
  )
  const order = [...dead.slice(-DEAD_FIRST), ...roster.living(), ...dead.slice(0, -DEAD_FIRST)]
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
  readonly #roster: MemberTable
  readonly #storm: BurstMode
  readonly #port: ReconnectorPort
  readonly #hints: readonly Address[]
  #turn = 0
  /** Since the start, or since other links are there. */
  #rounds = 0

  constructor(
    runtime: Runtime,
    roster: MemberTable,
    storm: BurstMode,
    hints: readonly Address[],
    port: ReconnectorPort,
  ) {
    this.#runtime = runtime
    this.#roster = roster
    this.#storm = storm
    this.#hints = hints
    this.#port = port
  }

  start(): void {
    const { agenda, dice, moment } = this.#runtime
    agenda.set('heal', moment.nowMs + dice.below(HEAL_INTERVAL_MS), () => this.#round())
  }

  /** See Prober.beat, which comes first. */
  beat(): void {
    const { agenda, moment } = this.#runtime
    if (agenda.isDueBy('heal', moment.nowMs + BEAT_EARLY_MS)) this.#round()
  }

  /** A cable was plugged in, perhaps. */
  linksChanged(): void {
    this.#rounds = 0
  }

  #round(): void {
    const { agenda, dice, moment } = this.#runtime
    // Where many come, and all have much to do, nobody waits for who was lost.
    const nextMs = moment.nowMs + HEAL_INTERVAL_MS * this.#storm.periods
    // In one waking with the next probe, where that is about then.
    const probeMs = agenda.dueMs('probe') ?? nextMs
    const isNear = Math.abs(probeMs - nextMs) <= HEAL_INTERVAL_MS / 2
    agenda.set('heal', isNear ? probeMs : nextMs, () => this.#round())
    this.#forgetOld()
    this.#rounds++
    if (this.#roster.size === 1 && this.#rounds <= NEWCOMER_ROUNDS) return this.#askHint()
    if (dice.fraction() >= HEAL_CONTACTS / this.#roster.count()) return
    const [address] = dice.pick(this.#addresses(), 1)
    if (address !== undefined) this.#port.beacon(address)
  }

  /**
   * Ever later, as a machine that a whole room has for a hint is behind, and each question stands
   * before those of others. By a hello and a beacon in turn: the one is answered at once, the other
   * also by who does not know that it is at that address.
   */
  #askHint(): void {
    const doublings = Math.log2(this.#rounds)
    if (!Number.isInteger(doublings)) return
    const [address] = this.#runtime.dice.pick(this.#addresses(), 1)
    if (address === undefined) return
    if (doublings % 2 === 0) this.#port.hello(address)
    else this.#port.beacon(address)
  }

  /** Where somebody might be who is not with us. */
  #addresses(): Address[] {
    const living = new Set<string>()
    const addresses: Address[] = []
    this.#turn++
    for (const member of this.#roster.all()) {
      if (member.isSelf || isHere(member)) {
        for (const address of member.record.body.addresses) living.add(addressKey(address))
        if (member.via !== undefined) living.add(addressKey(member.via))
      } else if (member.agreed === 'dead' || member.isLoneDead) {
        const address = addressOf(member, this.#turn)
        if (address !== undefined) addresses.push(address)
      }
    }
    const absent = this.#hints.filter((hint) => !living.has(addressKey(hint)))
    return [...addresses, ...absent]
  }

  #forgetOld(): void {
    for (const member of this.#roster.all()) {
      if (this.#port.isDue(member)) this.#port.forget(member)
    }
  }
}
