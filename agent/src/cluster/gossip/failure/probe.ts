// SWIM failure detection. Probes one member per second, with up to five direct pings and three
// indirect ones. A failed probe is a strike, and the second strike raises a suspicion. Probing a
// healthy member costs one ping and one ack.
import type { NodeId, ShortId } from '../../protocol/encoding/node-id.ts'
import type { BurstMode } from '../state/burst-mode.ts'
import {
  ASKED_TO_PING,
  BEAT_EARLY_MS,
  BEAT_LATE_MS,
  HELP_TIMEOUT_MS,
  INDIRECT_AT_MS,
  LATE_ANSWER_MS,
  PROBE_INTERVAL_MS,
  PROBE_TIMEOUT_MS,
  TRY_AT_MS,
} from '../state/config.ts'
import type { LocalHealth } from '../state/local-health.ts'
import { isHere, type Member, type MemberTable } from '../state/member-table.ts'
import type { Runtime } from '../state/runtime.ts'
import { isCompatible } from '../state/version.ts'

interface Probe {
  readonly member: Member
  /** The sequence number of the first ping, which identifies the probe. */
  readonly sequence: number
  readonly startMs: number
  /** The factor applied to this probe's timeouts. */
  readonly slowness: number
  /** Failure raises a suspicion: a probe has already failed, or a peer suspects the member. */
  readonly isLast: boolean
  /** The members that were sent a ping-req. Only their relayed acks are accepted. */
  readonly asked: Set<Member>
}

/** A ping that we send on behalf of another member (ping-req). */
interface Help {
  readonly asker: Member
  readonly askedSequence: number
  readonly target: Member
}

/** If a timeout fires later than this, the fault is more likely ours than the member's. */
const LATE_STRIKE_MS = PROBE_TIMEOUT_MS / 4

/**
 * With this many probes outstanding, one that timed out late is not retried until the next round.
 */
const PROBES_MANY = 8

/** Sequence numbers have 16 bits on the wire. */
const SEQUENCES = 65_536
/**
 * Limits on outstanding ping-reqs, in total and per requester. A member that has lost contact with
 * a rack sends several at a time.
 */
const MAX_PING_REQS = 512
const MAX_PING_REQS_PER_PEER = 16

export interface ProbePort {
  /** Sends a hello, in case the member has restarted. */
  hello(member: Member): void
  /** Two probes have failed. */
  accuse(member: Member): void
  view(): bigint
}

export class Prober {
  readonly #runtime: Runtime
  readonly #memberTable: MemberTable
  readonly #localHealth: LocalHealth
  readonly #burst: BurstMode
  readonly #port: ProbePort
  /** Outstanding probes, by the sequence number of their first ping. */
  readonly #probes = new Map<number, Probe>()
  /** Unanswered pings by sequence number, including those of recently ended probes. */
  readonly #tries = new Map<number, { readonly probe: Probe; readonly sentMs: number }>()
  readonly #helps = new Map<number, Help>()
  /** The members still to probe in this round. */
  #order: NodeId[] = []
  #sequence: number
  #beatMs = Number.NEGATIVE_INFINITY

  constructor(
    runtime: Runtime,
    memberTable: MemberTable,
    localHealth: LocalHealth,
    burst: BurstMode,
    port: ProbePort,
  ) {
    this.#runtime = runtime
    this.#memberTable = memberTable
    this.#localHealth = localHealth
    this.#burst = burst
    this.#port = port
    this.#sequence = runtime.prng.below(SEQUENCES)
  }

  start(): void {
    const { timers, prng, moment } = this.#runtime
    // Jitter, so that nodes that start together do not probe in lockstep.
    const firstMs = moment.nowMs + prng.below(PROBE_INTERVAL_MS)
    timers.set('probe', firstMs, () => this.#next(firstMs))
  }

  /** Runs a probe that is nearly due, to share this wakeup. Probes drift later until one aligns. */
  beat(): void {
    const { timers, moment } = this.#runtime
    this.#beatMs = moment.nowMs
    if (timers.isDueBy('probe', moment.nowMs + BEAT_EARLY_MS)) this.#next(moment.nowMs)
  }

  /** Inserts a new member at a random position in the current round. */
  add(member: Member): void {
    const at = this.#runtime.prng.below(this.#order.length + 1)
    this.#order.splice(at, 0, member.id)
  }

  /** Probes a suspected member now. One failed probe confirms the suspicion. */
  confirm(member: Member): void {
    if ([...this.#probes.values()].some((probe) => probe.member === member)) return
    this.#begin(member, true)
  }

  answered(member: Member, sequence: number): void {
    const help = this.#helps.get(sequence)
    if (help !== undefined && help.target === member) {
      this.#endHelp(sequence)
      this.#runtime.tell(help.asker, [{ type: 'relayed-ack', sequence: help.askedSequence }])
      return
    }
    const attempt = this.#tries.get(sequence)
    if (attempt === undefined || attempt.probe.member !== member) return
    this.#tries.delete(sequence)
    this.#localHealth.answered(member.id, this.#runtime.moment.nowMs - attempt.sentMs)
    // A late ack also ends any probe of this member that has started since.
    this.seen(member)
  }

  /** Handles the ack that a member relays in reply to our ping-req. */
  relayed(by: Member, sequence: number): void {
    const probe = this.#probes.get(sequence)
    if (probe === undefined) return
    if (probe.asked.has(by) && isHere(by)) this.#end(sequence)
    else this.#runtime.ignore('not asked')
  }

  /** Ends all probes of a member, such as when an ack or a new record shows that it is alive. */
  seen(member: Member): void {
    for (const [sequence, probe] of this.#probes) if (probe.member === member) this.#end(sequence)
  }

  /** Handles a ping-req. */
  help(asker: Member, askedSequence: number, short: ShortId): void {
    const target = this.#memberTable.byShort(short)
    if (target === undefined || target.isSelf) return
    const held = [...this.#helps.values()]
    const own = held.filter((help) => help.asker === asker)
    if (held.length >= MAX_PING_REQS || own.length >= MAX_PING_REQS_PER_PEER) {
      return this.#runtime.ignore('bound')
    }
    const sequence = this.#nextSequence()
    this.#helps.set(sequence, { asker, askedSequence, target })
    this.#ping(target, sequence, 0)
    const { timers, moment } = this.#runtime
    timers.set(`help ${sequence}`, moment.nowMs + HELP_TIMEOUT_MS, () => {
      this.#helps.delete(sequence)
      this.#runtime.tell(asker, [{ type: 'nack', sequence: askedSequence }])
    })
  }

  #next(dueMs: number): void {
    const { timers, moment } = this.#runtime
    // Schedule from the due time, so that a late wakeup does not lengthen the period.
    const periodMs =
      PROBE_INTERVAL_MS * Math.max(this.#localHealth.ownSlowness, this.#burst.periods)
    const slackMs = moment.nowMs - this.#beatMs <= PROBE_INTERVAL_MS ? BEAT_LATE_MS : 0
    const nextMs = Math.max(dueMs + periodMs + slackMs, moment.nowMs + periodMs / 2)
    timers.set('probe', nextMs, () => this.#next(nextMs))
    this.#forgetTries()
    const member = this.#draw()
    if (member !== undefined) this.#begin(member, false)
  }

  #draw(): Member | undefined {
    const seen = new Set<NodeId>()
    for (let left = this.#order.length + this.#memberTable.count(); left > 0; left--) {
      if (this.#order.length === 0) {
        this.#order = this.#runtime.prng.shuffled(this.#memberTable.living().map(({ id }) => id))
      }
      const id = this.#order.pop()
      if (id === undefined) return undefined
      const member = this.#memberTable.get(id)
      const isBusy = [...this.#probes.values()].some((probe) => probe.member.id === id)
      if (member !== undefined && isHere(member) && !member.isSelf && !isBusy) return member
      if (seen.has(id)) return undefined
      seen.add(id)
    }
    return undefined
  }

  #begin(member: Member, isLast: boolean): void {
    // With no common protocol version it cannot answer. Members that share one will probe it.
    if (!isCompatible(member.record.body)) return
    const sequence = this.#nextSequence()
    const { timers, moment } = this.#runtime
    const { nowMs } = moment
    const slowness = Math.max(this.#localHealth.slowness, this.#burst.slowness)
    const begun = { member, sequence, startMs: nowMs, slowness, isLast }
    this.#probes.set(sequence, { ...begun, asked: new Set() })
    this.#try(sequence, 0)
    const indirectMs = nowMs + INDIRECT_AT_MS * slowness
    timers.set(`indirect ${sequence}`, indirectMs, () => this.#ask(sequence))
    const strikeMs = nowMs + PROBE_TIMEOUT_MS * slowness
    timers.set(`strike ${sequence}`, strikeMs, () => this.#strike(sequence, strikeMs))
  }

  #try(sequence: number, turn: number): void {
    const probe = this.#probes.get(sequence)
    if (probe === undefined) return
    // Each ping has its own sequence number, so that its round-trip time can be measured.
    const own = turn === 0 ? sequence : this.#nextSequence()
    this.#tries.set(own, { probe, sentMs: this.#runtime.moment.nowMs })
    // A member that does not know us ignores pings. Repeat the hello, because it may be lost.
    if (probe.isLast && turn % 2 === 0) this.#port.hello(probe.member)
    this.#ping(probe.member, own, turn)
    if (turn > 0) this.#localHealth.lost()
    const nextMs = TRY_AT_MS[turn + 1]
    if (nextMs === undefined) return
    const atMs = probe.startMs + nextMs * probe.slowness
    this.#runtime.timers.set(`try ${sequence}`, atMs, () => this.#try(sequence, turn + 1))
  }

  #ping(member: Member, sequence: number, turn: number): void {
    this.#runtime.tell(member, [{ type: 'ping', sequence, view: this.#port.view() }], turn)
  }

  #ask(sequence: number): void {
    const probe = this.#probes.get(sequence)
    if (probe === undefined) return
    const others = this.#memberTable.living().filter((member) => member !== probe.member)
    for (const other of this.#runtime.prng.pick(others, ASKED_TO_PING)) {
      probe.asked.add(other)
      this.#runtime.tell(other, [{ type: 'ping-req', sequence, target: probe.member.short }])
    }
  }

  #strike(sequence: number, dueMs: number): void {
    const probe = this.#probes.get(sequence)
    if (probe === undefined) return
    this.#end(sequence)
    if (!isHere(probe.member)) return
    const { nowMs } = this.#runtime.moment
    // If we stalled or are running late, the ack may be waiting unread, so probe again.
    const isOurs = this.#localHealth.isTilted(nowMs) || nowMs - dueMs > LATE_STRIKE_MS
    if (isOurs && this.#probes.size >= PROBES_MANY) return
    if (isOurs) this.#begin(probe.member, probe.isLast)
    else if (probe.isLast) this.#port.accuse(probe.member)
    else this.#begin(probe.member, true)
  }

  #end(sequence: number): void {
    const { timers } = this.#runtime
    this.#probes.delete(sequence)
    for (const name of ['try', 'indirect', 'strike']) timers.cancel(`${name} ${sequence}`)
  }

  /** Expires old pings. The map is in sending order. */
  #forgetTries(): void {
    const oldestMs = this.#runtime.moment.nowMs - LATE_ANSWER_MS
    for (const [own, { probe, sentMs }] of this.#tries) {
      if (sentMs > oldestMs) return
      if (!this.#probes.has(probe.sequence)) this.#tries.delete(own)
    }
  }

  #endHelp(sequence: number): void {
    this.#helps.delete(sequence)
    this.#runtime.timers.cancel(`help ${sequence}`)
  }

  /** The next unused sequence number. If all are in use, one is reused. */
  #nextSequence(): number {
    for (let left = SEQUENCES; left > 0; left--) {
      this.#sequence = (this.#sequence + 1) % SEQUENCES
      if (!this.#tries.has(this.#sequence) && !this.#helps.has(this.#sequence)) break
    }
    return this.#sequence
  }
}
