// Estimates round-trip time, packet loss and this process's own delays, in order to scale the
// failure detector's timeouts.
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { GAP_MS, MIN_SUSPICION_MS, PROBE_TIMEOUT_MS, STALL_GRACE_MS } from './config.ts'

/** Weight of the newest measurement; as TCP's estimate of round trips (RFC 6298). */
const GAIN = 1 / 8
const HOP_DELAY_MS = 10
const MAX_SLOWNESS = 20
/** With fewer acks than this, the slowness is assumed to be at least SLOWNESS_UNKNOWN. */
const ANSWERS_FEW = 8
const SLOWNESS_UNKNOWN = 3
/** The number of members over which the median round trip is taken. */
const MEMBERS_SEEN = 8
/** The factor by which the estimate of timer lag decays with each input. */
const BEHIND_DECAY = 0.9
/** Above this loss rate, the suspicion timeout allows for extra broadcast rounds. */
const LOSS_MATTERS = 0.02
const ROUND_MS = 200

export class LocalHealth {
  #roundTripMs = 1
  #deviationMs = 1
  /** The estimated share of pings that get no ack. */
  #loss = 0
  #answers = 0
  /** Round trips by member, the newest last. */
  readonly #newest = new Map<NodeId, number>()
  /** The recent peak of timer lag. */
  #behindMs = 0
  #lastMs: number | undefined
  #tiltedUntilMs = Number.NEGATIVE_INFINITY

  /**
   * Records a ping's round trip, however long: a slow machine is not a dead one. Uses the median
   * over members, so that one stalled member does not skew the estimate.
   */
  answered(by: NodeId, lastMs: number): void {
    this.#answers++
    this.#loss += GAIN * (0 - this.#loss) * 0.5
    const roundTripMs = this.#medianOf(by, lastMs)
    const deviationMs = Math.abs(roundTripMs - this.#roundTripMs)
    // As in Linux's TCP, a falling round-trip time should not raise the timeout.
    const isFaster = roundTripMs < this.#roundTripMs - this.#deviationMs
    this.#deviationMs += (isFaster ? GAIN / 8 : GAIN) * (deviationMs - this.#deviationMs)
    this.#roundTripMs += (isFaster ? 2 * GAIN : GAIN) * (roundTripMs - this.#roundTripMs)
  }

  /** The lower median of the latest round trips of several members. */
  #medianOf(by: NodeId, roundTripMs: number): number {
    this.#newest.delete(by)
    this.#newest.set(by, roundTripMs)
    const oldest = this.#newest.keys().next().value
    if (this.#newest.size > MEMBERS_SEEN && oldest !== undefined) this.#newest.delete(oldest)
    const inOrder = [...this.#newest.values()].toSorted((a, b) => a - b)
    return inOrder[Math.floor((inOrder.length - 1) / 2)] ?? roundTripMs
  }

  lost(): void {
    this.#loss += GAIN * (1 - this.#loss) * 0.5
  }

  /** Call for every input. A long overdue timer means that this process stalled. */
  passed(nowMs: number, dueMs: number | undefined): void {
    const wasDueMs = dueMs ?? nowMs
    this.#behindMs = Math.max(nowMs - wasDueMs, this.#behindMs * BEHIND_DECAY)
    const lateMs = nowMs - Math.max(wasDueMs, this.#lastMs ?? wasDueMs)
    if (this.#lastMs !== undefined && lateMs > GAP_MS) this.#tiltedUntilMs = nowMs + STALL_GRACE_MS
    this.#lastMs = nowMs
  }

  isTilted(nowMs: number): boolean {
    return nowMs < this.#tiltedUntilMs
  }

  get tiltedUntilMs(): number {
    return this.#tiltedUntilMs
  }

  /**
   * The factor applied to probe timeouts. It follows TCP's retransmission timeout (RFC 6298),
   * doubled because the return path is as slow, or this process's own lag if that is worse.
   */
  get slowness(): number {
    const least = this.#answers < ANSWERS_FEW ? SLOWNESS_UNKNOWN : 1
    return Math.max(this.seenSlowness, least)
  }

  /** The measured slowness, without the minimum that applies while there are few samples. */
  get seenSlowness(): number {
    const answersMs = 2 * (this.#roundTripMs + 4 * this.#deviationMs)
    return Math.min(Math.max(answersMs / PROBE_TIMEOUT_MS, this.ownSlowness), MAX_SLOWNESS)
  }

  /** The factor by which this process should probe less often, because its timers run late. */
  get ownSlowness(): number {
    return Math.min(Math.max((4 * this.#behindMs) / PROBE_TIMEOUT_MS, 1), MAX_SLOWNESS)
  }

  /**
   * The suspicion timeout: twice the time that a broadcast takes to cross a cluster of this size.
   */
  windowMs(members: number): number {
    const hops = Math.ceil(Math.log(Math.max(members, 2)) / Math.log(4)) + 2
    const hopMs = HOP_DELAY_MS + this.#roundTripMs / 2 + 2 * this.#deviationMs
    const roundsMs = this.#loss > LOSS_MATTERS ? ROUND_MS * 2 : 0
    return Math.max(MIN_SUSPICION_MS, 2 * (hops * hopMs + roundsMs))
  }
}
