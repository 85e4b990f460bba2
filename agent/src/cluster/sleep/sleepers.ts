// The members that are asleep. Gossip considers them dead and forgets them after a day, so every
// agent records them itself.
import type { Clock } from '../../shared/sys/clock.ts'
import { isPresent, type MemberView } from '../node/member-view.ts'
import { Cached } from '../placement/stored.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'

export const DID_NOT_WAKE = 'did not wake'

interface Sleeper {
  /** As it was when it went to sleep, without its tunnel and its roles' reports. */
  readonly member: MemberView
  /** The deadline of a wake request, in seconds since 1970. After it, the node counts as down. */
  readonly dueS?: number
}

export interface SleepersPort {
  readonly clock: Clock
  readonly file: string
  readonly isRevoked: (id: NodeId) => boolean
}

export const sleepOf = ({ details }: MemberView) => details?.cluster?.sleep ?? {}

function recordOf(member: MemberView): MemberView {
  const { wireguardKey: _key, serviceAddresses: _led, details, ...rest } = member
  const name = details?.cluster?.name ?? member.hostname
  return {
    ...rest,
    name,
    roles: [],
    health: [],
    details: { ...details, cluster: { sleep: sleepOf(member) } },
  }
}

export class Sleepers {
  readonly #port: SleepersPort
  readonly #stored: Cached<{ readonly version: 1; readonly all: readonly Sleeper[] }>

  constructor(port: SleepersPort) {
    this.#port = port
    this.#stored = new Cached(port.file, { version: 1, all: [] })
  }

  get #all(): readonly Sleeper[] {
    return this.#stored.value.all
  }

  /** Takes gossip's members, and gives those that sleep their state. */
  mark(members: readonly MemberView[]): MemberView[] {
    const all = new Map(this.#all.map((each) => [each.member.id, each]))
    for (const member of members.filter(({ isSelf }) => !isSelf)) {
      const { id, state, details, boot } = member
      const [known, { sinceS }] = [all.get(id), sleepOf(member)]
      const isAwake = details === undefined ? boot !== known?.member.boot : sinceS === undefined
      if (isAwake || state === 'left') all.delete(id)
      else if (sinceS !== undefined && (!known || sleepOf(known.member).sinceS !== sinceS)) {
        all.set(id, { member: recordOf(member) })
      }
    }
    const kept = [...all.values()].filter(({ member }) => !this.#port.isRevoked(member.id))
    this.#stored.set({ version: 1, all: kept })
    return members.map((member) => {
      const known = kept.find((each) => each.member.id === member.id)
      return known === undefined ? member : this.#shown(member, known)
    })
  }

  /** Those that gossip no longer lists. */
  forgotten(members: readonly MemberView[]): MemberView[] {
    return this.#all
      .filter(({ member }) => !members.some(({ id }) => id === member.id))
      .map((each) => this.#shown({ ...each.member, state: 'dead' }, each))
  }

  isAsleep(id: NodeId): boolean {
    return this.#all.some((each) => each.member.id === id && !this.#isLate(each))
  }

  /** Sets the wake deadline. Repeating a request does not extend it. */
  expect(ids: readonly string[], limitS: number): void {
    const dueS = this.#nowS + limitS
    const all = this.#all.map((each) =>
      ids.includes(each.member.id) && (each.dueS === undefined || this.#isLate(each))
        ? { ...each, dueS }
        : each,
    )
    this.#stored.set({ version: 1, all })
  }

  /** Members that were asked to wake, and whose deadline has not passed. */
  get expected(): MemberView[] {
    return this.#all
      .filter((each) => each.dueS !== undefined && !this.#isLate(each))
      .map(({ member }) => member)
  }

  get #nowS(): number {
    return Math.floor(this.#port.clock.wall() / 1000)
  }

  #isLate({ dueS = Number.POSITIVE_INFINITY }: Sleeper): boolean {
    return this.#nowS >= dueS
  }

  #shown(member: MemberView, known: Sleeper): MemberView {
    const own = member.details === undefined ? { ...known.member, ...member } : member
    if (!this.#isLate(known)) return { ...own, state: 'asleep' }
    return isPresent(member) ? member : { ...own, health: [DID_NOT_WAKE] }
  }
}

/** The total over all members, including ongoing sleep and nodes that failed to wake. */
export function sleptSeconds(members: readonly MemberView[], nowS: number): number {
  return members.reduce((sum, member) => {
    const { sleptS = 0, sinceS = nowS } = sleepOf(member)
    const isOff = member.state === 'asleep' || member.health.includes(DID_NOT_WAKE)
    return sum + Math.max(sleptS, 0) + (isOff ? Math.max(nowS - sinceS, 0) : 0)
  }, 0)
}
