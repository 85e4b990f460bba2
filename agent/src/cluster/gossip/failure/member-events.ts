// Emits one event for each lasting change of a member's state. To damp a flapping link, a node that
// died alone and returns within 30 s is reported alive only after a probation period.
import { addressKey } from '../../protocol/encoding/address.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { FLAP_DEAD_MS, PROBATION_MS } from '../state/config.ts'
import { type Member, type MemberTable, twinAddresses } from '../state/member-table.ts'
import type { Runtime } from '../state/runtime.ts'
import type { MemberState } from '../state/types.ts'
import type { Suspicions } from './suspicion.ts'

interface Reported {
  state: MemberState
  /** The boot counter at the last report. */
  boot: number
  deadSinceMs: number | undefined
  /** When the probation ends, if the member is on probation. */
  probationMs: number | undefined
}

/**
 * More simultaneous deaths than this number and this share are a partition, not a flapping node.
 */
const MAX_ALONE = 1
const SPLIT_SHARE = 0.25
/** Deaths this close count as simultaneous, since a partition is detected one member at a time. */
const AT_ONE_TIME_MS = 15_000
/** Deaths this soon after our start do not count as flapping: the whole cluster may be starting. */
const YOUNG_MS = 60_000

export class MemberEvents {
  readonly #runtime: Runtime
  readonly #memberTable: MemberTable
  readonly #suspicions: Suspicions
  readonly #startedMs: number
  readonly #reported = new Map<NodeId, Reported>()
  readonly #touched = new Map<Member, 'updated' | undefined>()

  constructor(runtime: Runtime, memberTable: MemberTable, suspicions: Suspicions) {
    this.#runtime = runtime
    this.#memberTable = memberTable
    this.#suspicions = suspicions
    this.#startedMs = runtime.moment.nowMs
  }

  /** Marks a member for the next `report`. */
  touch(member: Member, what?: 'updated'): void {
    this.#touched.set(member, what ?? this.#touched.get(member))
  }

  /**
   * The current state, ignoring probation. Probation is local, and members must see the same states
   * to agree on a play's hosts.
   */
  stateOf(member: Member): MemberState {
    if (member.agreed === 'quarantined') return 'quarantined'
    if (member.record.body.status === 'left') return 'left'
    if (member.agreed === 'dead' || member.isLocallyDead) return 'dead'
    return this.#suspicions.isSuspect(member) ? 'suspect' : 'alive'
  }

  revoked(member: Member): void {
    const before = this.#reported.get(member.id)?.state
    this.#emit(member, before, 'revoked')
  }

  /** Reports, once per boot, that the member signed two different records with the same version. */
  equivocal(member: Member): void {
    const { boot } = member.record.body
    if (member.equivocalBoot === boot) return
    member.equivocalBoot = boot
    this.#runtime.emit({ kind: 'event', event: { kind: 'equivocal', id: member.id } })
  }

  forget(member: Member): void {
    this.#reported.delete(member.id)
    this.#touched.delete(member)
    this.#runtime.timers.cancel(`probation ${member.id}`)
  }

  /** Emits events for all changes since the last call. */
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
    if (reported.state === 'dead' && isThere(state) && this.#needsProbation(reported, boot)) {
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

  /** Makes listeners read the member again, without announcing a change of state. */
  #updated({ id }: Member): void {
    this.#runtime.emit({ kind: 'event', event: { kind: 'updated', id } })
  }

  #change(member: Member, reported: Reported, state: MemberState): void {
    const before = reported.state
    this.#endProbation(member, reported)
    reported.state = state
    reported.boot = member.record.body.boot
    // Not cleared on recovery, because #needsProbation counts the members that died together.
    if (state === 'dead') reported.deadSinceMs = this.#runtime.moment.nowMs
    this.#emit(member, before, state)
  }

  /** Whether probation applies. It does not after a restart, a long absence or a partition. */
  #needsProbation(reported: Reported, boot: number): boolean {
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
    return together <= Math.max(MAX_ALONE, SPLIT_SHARE * this.#memberTable.size)
  }

  #watch(member: Member, reported: Reported): void {
    if (reported.probationMs !== undefined) return
    const endMs = this.#runtime.moment.nowMs + PROBATION_MS
    reported.probationMs = endMs
    this.#runtime.timers.set(`probation ${member.id}`, endMs, () => {
      const state = this.stateOf(member)
      if (state !== reported.state) this.#change(member, reported, state)
      reported.probationMs = undefined
    })
  }

  #endProbation(member: Member, reported: Reported): void {
    if (reported.probationMs === undefined) return
    reported.probationMs = undefined
    // The member may have died again during probation, so measure its absence from now.
    reported.deadSinceMs = this.#runtime.moment.nowMs
    this.#runtime.timers.cancel(`probation ${member.id}`)
  }

  #emit(member: Member, before: MemberState | undefined, state: MemberState): void {
    const reason = reasonOf(member)
    const event = { kind: 'member', id: member.id, state, before, ...reason } as const
    this.#runtime.emit({ kind: 'event', event })
  }
}

/** Describes an identity conflict by the addresses of the two machines. */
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
