// What the node says about members to whoever watches: one event for each change of state that
// lasts. Of a node that died alone and is back within half a minute nothing is said until it was
// well for a while, so that a link that comes and goes does not make news each time. Not here: how
// states come about (suspicion.ts, cluster/gossip/merge.ts).
import { addressKey } from '../../protocol/encoding/address.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { FLAP_DEAD_MS, PROBATION_MS } from '../state/config.ts'
import { type Member, type MemberTable, twinAddresses } from '../state/member-table.ts'
import type { Runtime } from '../state/runtime.ts'
import type { MemberState } from '../state/types.ts'
import type { Suspicions } from './suspicion.ts'

interface Reported {
  state: MemberState
  /** Of the process that was reported. */
  boot: number
  deadSinceMs: number | undefined
  /** Back, but not yet for long enough; until when. */
  probationMs: number | undefined
}

/** Deaths of more members than this at about one time are a split, and no flapping node. */
const ALONE_MOST = 1
const SPLIT_SHARE = 0.25
/** Members that a split takes are found dead one after the other. */
const AT_ONE_TIME_MS = 15_000
/** Who has run for less long has not seen anybody come and go: all may have started together. */
const YOUNG_MS = 60_000

export class MemberEvents {
  readonly #runtime: Runtime
  readonly #roster: MemberTable
  readonly #suspicions: Suspicions
  readonly #startedMs: number
  readonly #reported = new Map<NodeId, Reported>()
  readonly #touched = new Map<Member, 'updated' | undefined>()

  constructor(runtime: Runtime, roster: MemberTable, suspicions: Suspicions) {
    this.#runtime = runtime
    this.#roster = roster
    this.#suspicions = suspicions
    this.#startedMs = runtime.moment.nowMs
  }

  /** Something about a member may have changed. */
  touch(member: Member, what?: 'updated'): void {
    this.#touched.set(member, what ?? this.#touched.get(member))
  }

  /**
   * The state as it is now, on probation or not: all members come to the same one, and only then
   * can they agree on whom a play is for.
   */
  stateOf(member: Member): MemberState {
    if (member.agreed === 'quarantined') return 'quarantined'
    if (member.record.body.status === 'left') return 'left'
    if (member.agreed === 'dead' || member.isLoneDead) return 'dead'
    return this.#suspicions.isSuspect(member) ? 'suspect' : 'alive'
  }

  revoked(member: Member): void {
    const before = this.#reported.get(member.id)?.state
    this.#emit(member, before, 'revoked')
  }

  /** It has signed two records of one version; reported once for each of its starts. */
  equivocal(member: Member): void {
    const { boot } = member.record.body
    if (member.equivocalBoot === boot) return
    member.equivocalBoot = boot
    this.#runtime.emit({ kind: 'event', event: { kind: 'equivocal', id: member.id } })
  }

  forget(member: Member): void {
    this.#reported.delete(member.id)
    this.#touched.delete(member)
    this.#runtime.agenda.cancel(`probation ${member.id}`)
  }

  /** Tells of all that has changed since it was last called. */
  report(): void {
    for (const [member, what] of this.#touched) this.#reportOf(member, what)
    this.#touched.clear()
  }

  #reportOf(member: Member, what: 'updated' | undefined): void {
    const state = this.stateOf(member)
    const { boot } = member.record.body
    const reported = this.#reported.get(member.id)
    if (reported === undefined) {
      this.#reported.set(member.id, { state, boot, deadSinceMs: undefined, probationMs: undefined })
      this.#emit(member, undefined, state)
      return
    }
    if (reported.state === 'dead' && isThere(state) && this.#mustProve(reported, boot)) {
      this.#watch(member, reported)
      this.#updated(member)
      return
    }
    const wasWatched = reported.probationMs !== undefined
    if (state === 'dead') this.#endProbation(member, reported)
    if (reported.state === state) {
      reported.boot = boot
      if (what === 'updated' || wasWatched) this.#updated(member)
      return
    }
    this.#change(member, reported, state)
  }

  /** No news, but who works with members looks again. */
  #updated({ id }: Member): void {
    this.#runtime.emit({ kind: 'event', event: { kind: 'updated', id } })
  }

  #change(member: Member, reported: Reported, state: MemberState): void {
    const before = reported.state
    this.#endProbation(member, reported)
    reported.state = state
    reported.boot = member.record.body.boot
    // Kept when it is back: others that died with it are to know.
    if (state === 'dead') reported.deadSinceMs = this.#runtime.moment.nowMs
    this.#emit(member, before, state)
  }

  /** A new process, a member long gone and the many of a split are back at once. */
  #mustProve(reported: Reported, boot: number): boolean {
    const { nowMs } = this.#runtime.moment
    if (boot !== reported.boot || reported.deadSinceMs === undefined) return false
    if (reported.probationMs !== undefined) return true
    if (reported.deadSinceMs - this.#startedMs < YOUNG_MS) return false
    if (nowMs - reported.deadSinceMs >= FLAP_DEAD_MS) return false
    let together = 0
    for (const { deadSinceMs } of this.#reported.values()) {
      if (deadSinceMs === undefined) continue
      if (Math.abs(deadSinceMs - reported.deadSinceMs) < AT_ONE_TIME_MS) together++
    }
    return together <= Math.max(ALONE_MOST, SPLIT_SHARE * this.#roster.size)
  }

  #watch(member: Member, reported: Reported): void {
    if (reported.probationMs !== undefined) return
    const endMs = this.#runtime.moment.nowMs + PROBATION_MS
    reported.probationMs = endMs
    this.#runtime.agenda.set(`probation ${member.id}`, endMs, () => {
      const state = this.stateOf(member)
      if (state !== reported.state) this.#change(member, reported, state)
      reported.probationMs = undefined
    })
  }

  #endProbation(member: Member, reported: Reported): void {
    if (reported.probationMs === undefined) return
    reported.probationMs = undefined
    // Died again while it was watched: from here on it counts as dead for long.
    reported.deadSinceMs = this.#runtime.moment.nowMs
    this.#runtime.agenda.cancel(`probation ${member.id}`)
  }

  #emit(member: Member, before: MemberState | undefined, state: MemberState): void {
    const reason = reasonOf(member)
    const event = { kind: 'member', id: member.id, state, before, ...reason } as const
    this.#runtime.emit({ kind: 'event', event })
  }
}

/** Two machines with one key are named by where they are. */
function reasonOf(member: Member): { reason?: string } {
  const { body } = member.record
  if (body.status !== 'conflict') return {}
  const places = [...twinAddresses(member).slice(0, 1), ...body.addresses.slice(0, 1)].map(
    addressKey,
  )
  return { reason: `its identity is in use on two machines: ${places.join(', ')}` }
}

function isThere(state: MemberState): boolean {
  return state === 'alive' || state === 'suspect'
}
