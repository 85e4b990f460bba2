// Anti-entropy repairs lost broadcasts, partitions and joins. Two members whose views differ
// exchange the checksums of 16 buckets, then the ids and versions in the buckets that differ, then
// the missing statements.
import type { NodeId, ShortId } from '../../protocol/encoding/node-id.ts'
import {
  BUCKETS,
  IDS_HEAD_BYTES,
  MAX_IDS,
  type Message,
  SHORT_ID_BYTES,
  VERSIONED_ID_BYTES,
} from '../../protocol/message.ts'
import type { Statement } from '../../protocol/statement.ts'
import type { Suspicions } from '../failure/suspicion.ts'
import type { Tombstones } from '../failure/tombstones.ts'
import type { BurstMode } from '../state/burst-mode.ts'
import {
  maxSyncBurstMs,
  minSyncBurstMs,
  SYNC_AFTER_MS,
  SYNC_AGAIN_MS,
  SYNC_BURST_ANSWERS,
  SYNC_BURST_SLOWNESS,
  SYNC_DIFFERS_MS,
  SYNC_INTERVAL_MS,
  SYNC_PATIENCE_MS,
  SYNC_QUIET_MS,
  syncLatestMs,
} from '../state/config.ts'
import type { LocalHealth } from '../state/local-health.ts'
import type { Member, MemberTable } from '../state/member-table.ts'
import { packedBy } from '../state/packing.ts'
import type { Runtime } from '../state/runtime.ts'
import type { StatementStore } from '../state/statement-store.ts'
import type { ReplyBudget } from './reply-budget.ts'

type Ids = Extract<Message, { type: 'ids' }>

const LAST = 'ffffffffffffffff'
/** The limit on ids per reply. A reply has whole buckets only, and at least one. */
const IDS_AT_ONCE = 256
/** The limit on `ids` messages handled per datagram, which has at most two for each bucket. */
const MAX_LISTS = 2 * BUCKETS
/** A node that lacks this many entries keeps syncing without backoff. */
const FAR_BEHIND = 16
/** The time allowed for validating and merging received statements. */
const TAKEN_MS = 350

interface Parts {
  readonly runtime: Runtime
  readonly answers: ReplyBudget
  readonly memberTable: MemberTable
  readonly statementStore: StatementStore
  readonly suspicions: Suspicions
  readonly tombstones: Tombstones
  readonly burst: BurstMode
  readonly localHealth: LocalHealth
}

export class AntiEntropy {
  readonly #parts: Parts
  #changedMs = Number.NEGATIVE_INFINITY
  /** When the current run of changes began. */
  #changingMs = Number.NEGATIVE_INFINITY
  #askedMs = Number.NEGATIVE_INFINITY
  /** The peer that we sync with until our views are equal. #retryMs is the delay between rounds. */
  #partner: NodeId | undefined
  #retryMs = SYNC_AGAIN_MS
  /** How long the last answer took. */
  #answerMs = Number.POSITIVE_INFINITY
  #isAnswered = false
  /** The peer that we requested statements from, and whether any have arrived. */
  #asked: { readonly id: NodeId; hasGiven: boolean } | undefined
  /** Whether the last round found at least MUCH entries missing. */
  #isMuch = false
  /** The peers of our initial sync. Its end time is infinite until we have caught up. */
  readonly #caughtUpFrom = new Set<NodeId>()
  #catchUpEndMs = Number.POSITIVE_INFINITY

  constructor(parts: Parts) {
    this.#parts = parts
  }

  view(): bigint {
    return this.#parts.memberTable.sums.total ^ this.#parts.statementStore.sums.total
  }

  /** Call whenever the state covered by the view checksum changes. */
  changed(): void {
    const { nowMs } = this.#parts.runtime.moment
    if (nowMs - this.#changedMs >= SYNC_AFTER_MS) this.#changingMs = nowMs
    this.#changedMs = nowMs
    const { runtime, burst } = this.#parts
    if (!runtime.timers.has('quiet') && burst.isOn()) this.#lookWhenQuiet()
  }

  /** Syncs when updates pause during a burst, because the peers may have stopped broadcasting. */
  #lookWhenQuiet(): void {
    const { memberTable, runtime, burst } = this.#parts
    const { timers, prng, moment } = runtime
    const atMs = Math.max(this.#changedMs, this.#askedMs) + SYNC_QUIET_MS
    if (moment.nowMs < atMs) return timers.set('quiet', atMs, () => this.#lookWhenQuiet())
    const [other] = burst.isOn() ? prng.pick(memberTable.living(), 1) : []
    if (other !== undefined) this.begin(other)
  }

  /** Handles the view checksum in a member's ping or ack. */
  compare(member: Member, view: bigint): void {
    if (view === this.view()) return
    const { timers, moment } = this.#parts.runtime
    const { nowMs } = moment
    if (nowMs - this.#changedMs < SYNC_AFTER_MS) {
      const sinceMs = nowMs - Math.max(this.#askedMs, this.#changingMs)
      if (sinceMs >= this.#restMs()) this.begin(member)
      return
    }
    if (nowMs - this.#askedMs < SYNC_INTERVAL_MS || timers.has('compare')) return
    // Wait first, because the broadcast that explains the difference may be in transit.
    timers.set('compare', nowMs + SYNC_DIFFERS_MS, () => {
      if (this.#changedMs < nowMs) this.begin(member)
    })
  }

  /** Starts a sync now, with a new peer or one whose view is known to differ. */
  begin(member: Member): void {
    this.#retryMs = SYNC_AGAIN_MS
    this.#ask(member)
  }

  /** Whether this member's statements are part of our initial sync, and so new only to us. */
  catchesUpWith(id: NodeId): boolean {
    return this.#caughtUpFrom.has(id) && this.#parts.runtime.moment.nowMs < this.#catchUpEndMs
  }

  /** Call when statements arrive. Schedules the next round for shortly after the last of them. */
  gave(from: Member): void {
    if (this.#asked?.id !== from.id) return
    this.#asked.hasGiven = true
    const minMs = this.#isMuch || this.#parts.burst.isOn() ? TAKEN_MS : 0
    this.#againAfter(Math.max(this.#retryMs, minMs))
  }

  #ask(member: Member): void {
    const { nowMs } = this.#parts.runtime.moment
    // Count an unanswered request as a slow answer, because the peer may be overloaded.
    if (!this.#isAnswered) this.#answerMs = Math.max(this.#answerMs, nowMs - this.#askedMs)
    this.#isAnswered = false
    this.#askedMs = nowMs
    this.#partner = member.id
    this.#asked = undefined
    this.#parts.runtime.tell(member, [{ type: 'buckets', sums: this.#buckets() }])
    this.#againAfter(this.#restMs())
  }

  buckets(from: Member, sums: readonly bigint[]): void {
    const own = this.#buckets()
    const differing = own
      .map((_, bucket) => bucket)
      .filter((bucket) => own[bucket] !== sums[bucket])
    const lists: Ids[] = []
    let count = 0
    for (const bucket of this.#parts.runtime.prng.shuffled(differing)) {
      const pieces = this.#pieces(bucket)
      count += pieces.reduce((sum, { ids }) => sum + ids.length, 0)
      if (count > IDS_AT_ONCE && lists.length > 0) break
      lists.push(...pieces)
    }
    const bytesOf = ({ ids }: Ids): number => IDS_HEAD_BYTES + VERSIONED_ID_BYTES * ids.length
    const { answers } = this.#parts
    answers.give(from, (most) => packedBy(lists, bytesOf, Number.POSITIVE_INFINITY, most))
  }

  /**
   * Handles a peer's id lists: pulls the entries that differ, and pushes ours. A newcomer that is
   * far behind pushes nothing, because its first contact has already announced it.
   */
  ids(from: Member, lists: readonly Ids[]): void {
    const differing = lists.slice(0, MAX_LISTS).map((list) => this.#differing(list))
    const lacking = new Set(differing.flatMap((one) => one.wanted))
    const unknown = [...lacking].filter(
      (short) => this.#parts.memberTable.byShort(short) === undefined,
    )
    const isPartner = from.id === this.#partner
    if (isPartner && !this.#isAnswered) {
      this.#isAnswered = true
      this.#answerMs = this.#parts.runtime.moment.nowMs - this.#askedMs
    }
    const isBehind = isPartner && !this.#hasCaughtUp() && unknown.length >= FAR_BEHIND
    const pulls = packedBy(isBehind ? unknown : lacking, () => SHORT_ID_BYTES, MAX_IDS)
    for (const ids of pulls) this.#parts.runtime.tell(from, [{ type: 'pull', ids }])
    const given = new Set(isBehind ? [] : differing.flatMap((one) => one.given))
    if (given.size > 0) this.#parts.answers.giveStatements(from, this.#statementsOf(given))
    if (!isPartner) return
    const isMuch = lacking.size >= FAR_BEHIND
    this.#catchUp(from.id, isMuch)
    if (lacking.size + given.size > 0) this.#goOn(from.id, isMuch, lacking.size > 0)
  }

  #catchUp(from: NodeId, isMuch: boolean): void {
    if (this.#hasCaughtUp()) return
    if (isMuch) this.#caughtUpFrom.add(from)
    else this.#catchUpEndMs = this.#parts.runtime.moment.nowMs + TAKEN_MS
  }

  #hasCaughtUp(): boolean {
    return this.#catchUpEndMs < Number.POSITIVE_INFINITY
  }

  #differing({ bucket, ids, hasBefore, hasMore }: Ids) {
    const theirs = new Map(ids.map(({ short, version }) => [short, version]))
    const own = this.#versions(bucket)
    // Ignore a difference that is only the record of a member that we have forgotten.
    const isSame = (short: ShortId): boolean => {
      const word = ((own.get(short) ?? 0) ^ (theirs.get(short) ?? 0)) >>> 0
      return word === 0 || this.#parts.tombstones.isOf(short, word)
    }
    const wanted = [...theirs.keys()].filter((short) => !isSame(short))
    // A partial list says nothing about ids outside its range.
    const first = hasBefore ? (ids[0]?.short ?? '') : ''
    const last = hasMore ? (ids.at(-1)?.short ?? '') : LAST
    const given = [...own.keys()].filter(
      (short) => !isSame(short) && short >= first && short <= last,
    )
    return { wanted, given }
  }

  /**
   * Schedules the next round for when the requested statements have arrived or timed out. Backs off
   * if little is missing, because the rest may be in transit.
   */
  #goOn(id: NodeId, isMuch: boolean, isAsked: boolean): void {
    if (!isMuch) this.#retryMs = this.#laterMs()
    this.#asked = isAsked ? { id, hasGiven: false } : undefined
    this.#isMuch = isMuch
    this.#againAfter(isAsked ? SYNC_PATIENCE_MS : this.#retryMs)
  }

  #laterMs(): number {
    const laterMs = Math.min(2 * this.#retryMs, SYNC_INTERVAL_MS)
    return this.#parts.burst.isOn() ? Math.max(laterMs, this.#restMs()) : laterMs
  }

  /** The interval between syncs while updates keep arriving. */
  #restMs(): number {
    const { localHealth, memberTable, burst } = this.#parts
    const members = memberTable.count()
    if (!burst.isOn()) return syncLatestMs(members)
    const wantedMs = Math.max(minSyncBurstMs(members), SYNC_BURST_ANSWERS * this.#answerMs)
    const slowness = Math.min(localHealth.seenSlowness, SYNC_BURST_SLOWNESS)
    return Math.min(wantedMs, maxSyncBurstMs(members)) * slowness
  }

  #againAfter(delayMs: number): void {
    const { timers, prng, moment } = this.#parts.runtime
    timers.set('sync again', moment.nowMs + delayMs, () => {
      // Stop once our view is stable. Pings and acks will reveal any remaining difference.
      const sinceMs = this.#parts.runtime.moment.nowMs - this.#changedMs
      if (sinceMs > 2 * syncLatestMs(this.#parts.memberTable.count())) return this.#end()
      const partner =
        this.#partner === undefined ? undefined : this.#parts.memberTable.get(this.#partner)
      // After a partition only the far side has what we lack, so stay. A newcomer can ask anyone.
      const stays = this.#isMuch && this.#hasCaughtUp() && this.#asked?.hasGiven !== false
      const [other] = stays ? [] : prng.pick(this.#parts.memberTable.living(), 1)
      const next = other ?? partner
      if (next !== undefined) this.#ask(next)
    })
  }

  #end(): void {
    this.#partner = undefined
    this.#asked = undefined
  }

  pull(from: Member, ids: readonly ShortId[]): void {
    this.#parts.answers.giveStatements(from, this.#statementsOf(new Set(ids)))
  }

  *#statementsOf(ids: ReadonlySet<ShortId>): Iterable<Statement> {
    for (const short of ids) yield* this.#statements(short)
  }

  /** All statements about a subject: its credentials, its record and any accusations. */
  #statements(short: ShortId): Statement[] {
    const member = this.#parts.memberTable.byShort(short)
    const admission = [...this.#parts.statementStore.about(short)]
    if (member === undefined) return admission
    return [...admission, member.record, ...this.#parts.suspicions.against(member)]
  }

  /** Splits a bucket's ids into messages. Each repeats the last id of the previous one. */
  #pieces(bucket: number): Ids[] {
    const ids = [...this.#versions(bucket)]
      .map(([short, version]) => ({ short, version }))
      .toSorted((a, b) => (a.short < b.short ? -1 : 1))
    const pieces: Ids[] = []
    for (let at = 0; at === 0 || at < ids.length - 1; at += MAX_IDS - 1) {
      const some = ids.slice(at, at + MAX_IDS)
      const [hasBefore, hasMore] = [at > 0, at + MAX_IDS < ids.length]
      pieces.push({ type: 'ids', bucket, hasBefore, hasMore, ids: some })
    }
    return pieces
  }

  #versions(bucket: number): Map<ShortId, number> {
    const versions = new Map(this.#parts.memberTable.sums.words(bucket))
    for (const [short, word] of this.#parts.statementStore.sums.words(bucket)) {
      versions.set(short, ((versions.get(short) ?? 0) ^ word) >>> 0)
    }
    return versions
  }

  #buckets(): bigint[] {
    return Array.from(
      { length: BUCKETS },
      (_, bucket) =>
        this.#parts.memberTable.sums.bucket(bucket) ^
        this.#parts.statementStore.sums.bucket(bucket),
    )
  }
}
