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

interface Rumour {
  readonly statement: Statement
  readonly haste: BroadcastPriority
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
  readonly #roster: MemberTable
  readonly #storm: BurstMode
  readonly #rumours = new Map<string, Rumour>()

  constructor(runtime: Runtime, roster: MemberTable, storm: BurstMode) {
    this.#runtime = runtime
    this.#roster = roster
    this.#storm = storm
  }

  get size(): number {
    return this.#rumours.size
  }

  /** Queues a new statement for broadcast to members other than `from`. */
  add(statement: Statement, from?: NodeId, haste = hasteOf(statement)): void {
    const slot = slotOf(statement)
    if (!QUIET.has(statement.kind)) this.#storm.note(slot)
    this.#rumours.delete(slot)
    if (this.#rumours.size >= MAX_SPREAD) {
      const oldest = this.#rumours.keys().next().value
      if (oldest !== undefined) this.#rumours.delete(oldest)
    }
    const { nowMs } = this.#runtime.moment
    const heardFrom = new Set(from === undefined ? [] : [from])
    const sentTo = new Map<NodeId, number>()
    const rumour = { statement, haste, sent: 0, rounds: 0, dueMs: nowMs, heardFrom, sentTo }
    this.#rumours.set(slot, rumour)
    rumour.dueMs = this.#together(rumour, nowMs + (SPREAD_AT_MS[0] ?? 0))
    this.#schedule(rumour.dueMs)
  }

  /** Notes that `from` has the statement, so that we need not send it there. */
  heard(statement: Statement, from: NodeId): void {
    const rumour = this.#rumours.get(slotOf(statement))
    if (rumour?.statement.digest === statement.digest) rumour.heardFrom.add(from)
  }

  /** Schedules a round, unless an earlier one is scheduled. */
  #schedule(atMs: number): void {
    const { agenda } = this.#runtime
    const nextMs = agenda.dueMs('spread')
    if (nextMs === undefined || atMs < nextMs) agenda.set('spread', atMs, () => this.#round())
  }

  #round(): void {
    const { nowMs } = this.#runtime.moment
    this.#dropKnown()
    // Include broadcasts that are due within 5 ms, to save a datagram.
    const due = [...this.#rumours.values()].filter(({ dueMs }) => dueMs <= nowMs + 5)
    for (const target of this.#targets(due)) this.#tell(target, due)
    const limit = spreadLimit(this.#roster.count())
    for (const rumour of due) {
      rumour.rounds++
      const next = SPREAD_AT_MS[rumour.rounds]
      const before = SPREAD_AT_MS[rumour.rounds - 1] ?? 0
      const waitMs = next === undefined ? SPREAD_INTERVAL_MS : next - before
      rumour.dueMs = this.#together(rumour, nowMs + waitMs)
      const most = this.#mayWait(rumour) ? BURST_FANOUT : limit
      const isOver = rumour.sent >= most || rumour.rounds > most
      if (isOver) this.#rumours.delete(slotOf(rumour.statement))
    }
    let nextMs = Number.POSITIVE_INFINITY
    for (const { dueMs } of this.#rumours.values()) nextMs = Math.min(nextMs, dueMs)
    if (nextMs < Number.POSITIVE_INFINITY) this.#schedule(nextMs)
  }

  /** Drops widely known statements. Anti-entropy delivers them to the rest without duplicates. */
  #dropKnown(): void {
    for (const [slot, rumour] of this.#rumours) {
      if (this.#isKnown(rumour)) this.#rumours.delete(slot)
    }
  }

  /**
   * A statement that may wait is widely known once KNOWN_FROM members have sent it to us. In a
   * burst one sender is enough, so nothing is relayed. The exceptions are small clusters, and
   * receipts, which other members would otherwise sign again.
   */
  #isKnown(rumour: Rumour): boolean {
    const areMany = this.#roster.count() > BURST_FEW
    const isToldOnce = areMany && rumour.haste !== 'idle' && this.#storm.isOn()
    return this.#mayWait(rumour) && rumour.heardFrom.size >= (isToldOnce ? 1 : KNOWN_FROM)
  }

  /** Rounds the due time up to a batch boundary if the statement may wait, to fill datagrams. */
  #together(rumour: Rumour, dueMs: number): number {
    return this.#mayWait(rumour) ? Math.ceil(dueMs / STEP_MS) * STEP_MS : dueMs
  }

  #mayWait({ haste }: Rumour): boolean {
    return haste === 'idle' || (haste === 'usual' && this.#storm.isOn())
  }

  /** Picks random targets, preferring those that may lack the first statement and got it least. */
  #targets(due: readonly Rumour[]): Member[] {
    const living = this.#roster.living()
    const { dice } = this.#runtime
    const [first] = due
    if (first === undefined) return []
    if (living.length <= FANOUT) return [...living]
    const drawn = dice.pick(living, FANOUT + first.heardFrom.size + first.sentTo.size)
    const lacking = drawn.filter(({ id }) => !first.heardFrom.has(id))
    const order = (lacking.length > 0 ? lacking : drawn).toSorted(
      (a, b) => (first.sentTo.get(a.id) ?? 0) - (first.sentTo.get(b.id) ?? 0),
    )
    return order.slice(0, this.#mayWait(first) ? BURST_FANOUT : FANOUT)
  }

  #tell(target: Member, due: readonly Rumour[]): void {
    const news = due.filter(({ heardFrom }) => !heardFrom.has(target.id))
    const batches = packed(news.map(({ statement }) => statement)).slice(0, MAX_DATAGRAMS)
    const sent = new Set(batches.flat())
    for (const statements of batches) {
      this.#runtime.tell(target, [{ type: 'statements', statements }])
    }
    for (const rumour of news) {
      if (!sent.has(rumour.statement)) continue
      rumour.sent++
      rumour.sentTo.set(target.id, (rumour.sentTo.get(target.id) ?? 0) + 1)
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
