// Gossip dissemination. Each new statement is sent to a few members at once, again soon after, and
// then at intervals, a bounded number of times. The queue has one slot per subject and kind, so the
// cluster's size bounds it and a newer statement replaces an older one.
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { Statement } from '../../protocol/statement.ts'
import type { BurstMode } from '../state/burst-mode.ts'
import {
  BURST_FANOUT,
  BURST_FEW,
  FANOUT,
  KNOWN_FROM,
  MAX_SPREAD,
  SPREAD_AT_MS,
  SPREAD_INTERVAL_MS,
  STEP_MS,
  spreadLimit,
} from '../state/config.ts'
import type { Member, MemberTable } from '../state/member-table.ts'
import { packed } from '../state/packing.ts'
import type { Runtime } from '../state/runtime.ts'

/** When a statement waits to be batched: `urgent` never, `usual` in a burst, `idle` always. */
export type BroadcastPriority = 'urgent' | 'usual' | 'idle'

interface Broadcast {
  readonly statement: Statement
  readonly priority: BroadcastPriority
  sent: number
  rounds: number
  dueMs: number
  /** The members that sent it to us. */
  readonly heardFrom: Set<NodeId>
  /** How often it was sent to each member. Repeats are allowed, because datagrams get lost. */
  readonly sentTo: Map<NodeId, number>
}

/** Revocations and other operator commands are not slowed down by a burst. */
const URGENT: ReadonlySet<Statement['kind']> = new Set([
  'revocation',
  'rotation',
  'reset',
  'config',
])

/** These kinds follow other updates after a delay, so they do not count towards a burst. */
const QUIET: ReadonlySet<Statement['kind']> = new Set(['accusation', 'receipt'])

/** Datagrams for one member in one round; the rest waits for the next. */
const MAX_DATAGRAMS = 4

export class Broadcasts {
  readonly #runtime: Runtime
  readonly #memberTable: MemberTable
  readonly #burst: BurstMode
  readonly #broadcasts = new Map<string, Broadcast>()

  constructor(runtime: Runtime, memberTable: MemberTable, burst: BurstMode) {
    this.#runtime = runtime
    this.#memberTable = memberTable
    this.#burst = burst
  }

  get size(): number {
    return this.#broadcasts.size
  }

  /** Queues a new statement for broadcast to members other than `from`. */
  add(statement: Statement, from?: NodeId, priority = hasteOf(statement)): void {
    const slot = slotOf(statement)
    if (!QUIET.has(statement.kind)) this.#burst.note(slot)
    this.#broadcasts.delete(slot)
    if (this.#broadcasts.size >= MAX_SPREAD) {
      const oldest = this.#broadcasts.keys().next().value
      if (oldest !== undefined) this.#broadcasts.delete(oldest)
    }
    const { nowMs } = this.#runtime.moment
    const heardFrom = new Set(from === undefined ? [] : [from])
    const sentTo = new Map<NodeId, number>()
    const broadcast = { statement, priority, sent: 0, rounds: 0, dueMs: nowMs, heardFrom, sentTo }
    this.#broadcasts.set(slot, broadcast)
    broadcast.dueMs = this.#together(broadcast, nowMs + (SPREAD_AT_MS[0] ?? 0))
    this.#schedule(broadcast.dueMs)
  }

  /** Notes that `from` has the statement, so that we need not send it there. */
  heard(statement: Statement, from: NodeId): void {
    const broadcast = this.#broadcasts.get(slotOf(statement))
    if (broadcast?.statement.digest === statement.digest) broadcast.heardFrom.add(from)
  }

  /** Schedules a round, unless an earlier one is scheduled. */
  #schedule(atMs: number): void {
    const { timers } = this.#runtime
    const nextMs = timers.dueMs('spread')
    if (nextMs === undefined || atMs < nextMs) timers.set('spread', atMs, () => this.#round())
  }

  #round(): void {
    const { nowMs } = this.#runtime.moment
    this.#dropKnown()
    // Include broadcasts that are due within 5 ms, to save a datagram.
    const due = [...this.#broadcasts.values()].filter(({ dueMs }) => dueMs <= nowMs + 5)
    for (const target of this.#targets(due)) this.#tell(target, due)
    const limit = spreadLimit(this.#memberTable.count())
    for (const broadcast of due) {
      broadcast.rounds++
      const next = SPREAD_AT_MS[broadcast.rounds]
      const before = SPREAD_AT_MS[broadcast.rounds - 1] ?? 0
      const waitMs = next === undefined ? SPREAD_INTERVAL_MS : next - before
      broadcast.dueMs = this.#together(broadcast, nowMs + waitMs)
      const most = this.#mayWait(broadcast) ? BURST_FANOUT : limit
      const isOver = broadcast.sent >= most || broadcast.rounds > most
      if (isOver) this.#broadcasts.delete(slotOf(broadcast.statement))
    }
    let nextMs = Number.POSITIVE_INFINITY
    for (const { dueMs } of this.#broadcasts.values()) nextMs = Math.min(nextMs, dueMs)
    if (nextMs < Number.POSITIVE_INFINITY) this.#schedule(nextMs)
  }

  /** Drops widely known statements. Anti-entropy delivers them to the rest without duplicates. */
  #dropKnown(): void {
    for (const [slot, broadcast] of this.#broadcasts) {
      if (this.#isKnown(broadcast)) this.#broadcasts.delete(slot)
    }
  }

  /**
   * A statement that may wait is widely known once KNOWN_FROM members have sent it to us. In a
   * burst one sender is enough, so nothing is relayed. The exceptions are small clusters, and
   * receipts, which other members would otherwise sign again.
   */
  #isKnown(broadcast: Broadcast): boolean {
    const areMany = this.#memberTable.count() > BURST_FEW
    const isToldOnce = areMany && broadcast.priority !== 'idle' && this.#burst.isOn()
    return this.#mayWait(broadcast) && broadcast.heardFrom.size >= (isToldOnce ? 1 : KNOWN_FROM)
  }

  /** Rounds the due time up to a batch boundary if the statement may wait, to fill datagrams. */
  #together(broadcast: Broadcast, dueMs: number): number {
    return this.#mayWait(broadcast) ? Math.ceil(dueMs / STEP_MS) * STEP_MS : dueMs
  }

  #mayWait({ priority }: Broadcast): boolean {
    return priority === 'idle' || (priority === 'usual' && this.#burst.isOn())
  }

  /** Picks random targets, preferring those that may lack the first statement and got it least. */
  #targets(due: readonly Broadcast[]): Member[] {
    const living = this.#memberTable.living()
    const { prng } = this.#runtime
    const [first] = due
    if (first === undefined) return []
    if (living.length <= FANOUT) return [...living]
    const drawn = prng.pick(living, FANOUT + first.heardFrom.size + first.sentTo.size)
    const lacking = drawn.filter(({ id }) => !first.heardFrom.has(id))
    const order = (lacking.length > 0 ? lacking : drawn).toSorted(
      (a, b) => (first.sentTo.get(a.id) ?? 0) - (first.sentTo.get(b.id) ?? 0),
    )
    return order.slice(0, this.#mayWait(first) ? BURST_FANOUT : FANOUT)
  }

  #tell(target: Member, due: readonly Broadcast[]): void {
    const news = due.filter(({ heardFrom }) => !heardFrom.has(target.id))
    const batches = packed(news.map(({ statement }) => statement)).slice(0, MAX_DATAGRAMS)
    const sent = new Set(batches.flat())
    for (const statements of batches) {
      this.#runtime.tell(target, [{ type: 'statements', statements }])
    }
    for (const broadcast of news) {
      if (!sent.has(broadcast.statement)) continue
      broadcast.sent++
      broadcast.sentTo.set(target.id, (broadcast.sentTo.get(target.id) ?? 0) + 1)
    }
  }
}

/** Receipts are not urgent, because each member can check a node's credentials itself. */
function hasteOf({ kind }: Statement): BroadcastPriority {
  if (kind === 'receipt') return 'idle'
  return URGENT.has(kind) ? 'urgent' : 'usual'
}

/** The queue slot. A statement replaces an older one in the same slot. */
function slotOf(statement: Statement): string {
  if (statement.kind === 'record') return `record ${statement.body.nodeId}`
  if (statement.kind === 'accusation') {
    return `accusation ${statement.body.subject} ${statement.body.accuser}`
  }
  return `${statement.kind} ${statement.digest}`
}
