// Tombstones of dead members. A member is removed a day after the date that its accusers signed, so
// all nodes remove it together, whenever they started. For another day, gossip about that
// incarnation is ignored, or slower nodes would keep reintroducing it.
//
// The node itself may return at any time. It is sent the accusation, and refutes it with a newer
// record that all accept. Its credentials stay valid, and stay in the statement store.
import { type NodeId, type ShortId, shortOf } from '../../protocol/encoding/node-id.ts'
import type { SuspicionBody } from '../../protocol/revocation.ts'
import {
  makeStatement,
  type RecordStatement,
  type Signer,
  type SuspicionStatement,
} from '../../protocol/statement.ts'
import { partWord } from '../state/checksums.ts'
import { ASK_FORGOTTEN_MS, DEAD_REMEMBERED_MS, MAX_TOMBSTONES } from '../state/config.ts'
import { isHere, type Member } from '../state/member-table.ts'
import type { Runtime } from '../state/runtime.ts'
import type { Suspicions } from './suspicion.ts'

/** One incarnation of a node. */
interface Life {
  readonly boot: number
  readonly incarnation: number
}

interface Tombstone extends Life {
  readonly id: NodeId
  /** When it died, in seconds since 1970. */
  readonly sinceS: number
  /** When we detected the death, by the local monotonic clock. */
  readonly diedAtMs: number
  /** Quarantined nodes are not accused, so newer peers cannot know how long it has been silent. */
  readonly wasQuarantined: boolean
  /** Its record's contribution to the version in `ids` messages. */
  readonly word: number
  readonly endMs: number
  /** When we last sent it a hello to see if it is back. */
  askedMs: number
  /** Our accusation of that incarnation, signed on first use. */
  accusation: SuspicionStatement | undefined
}

interface TombstoneOptions extends Signer {
  readonly nodeId: NodeId
  readonly deadRememberedMs?: number
}

export class Tombstones {
  readonly #runtime: Runtime
  readonly #suspicions: Suspicions
  readonly #options: TombstoneOptions
  readonly #rememberedMs: number
  readonly #dateS: () => number
  /** The oldest first. */
  readonly #tombstones = new Map<NodeId, Tombstone>()
  readonly #byShort = new Map<ShortId, Tombstone>()

  constructor(
    runtime: Runtime,
    suspicions: Suspicions,
    options: TombstoneOptions,
    dateS: () => number,
  ) {
    this.#runtime = runtime
    this.#suspicions = suspicions
    this.#options = options
    this.#rememberedMs = options.deadRememberedMs ?? DEAD_REMEMBERED_MS
    this.#dateS = dateS
  }

  /**
   * Whether the member has been dead for a day, by the signed date or by our monotonic clock. A
   * quarantined member is never probed or declared dead, so it is due after a day of silence.
   */
  isDue(member: Member): boolean {
    const endedMs = member.agreed === 'quarantined' ? member.heardMs : member.diedAtMs
    if (endedMs === undefined || member.isSelf || isHere(member)) return false
    return this.#isPast(endedMs, this.#sinceS(member))
  }

  #isPast(diedAtMs: number, sinceS = Number.POSITIVE_INFINITY): boolean {
    const forMs = this.#runtime.moment.nowMs - diedAtMs
    return forMs >= this.#rememberedMs || sinceS <= this.#latestS()
  }

  /** Whether the record says that its node left more than a day ago. */
  isOver({ body }: RecordStatement): boolean {
    return body.status === 'left' && body.leftAt !== undefined && body.leftAt <= this.#latestS()
  }

  #sinceS(member: Member): number | undefined {
    const { status, leftAt } = member.record.body
    return status === 'left' ? leftAt : this.#suspicions.sinceS(member)
  }

  /** Creates a tombstone. Call it before removing the member from the table. */
  dig(member: Member): void {
    const { id, short, part, record, agreed } = member
    const { boot, incarnation } = record.body
    const { nowMs } = this.#runtime.moment
    this.#drop(id)
    for (const [oldest, { endMs }] of this.#tombstones) {
      if (endMs > nowMs && this.#tombstones.size < MAX_TOMBSTONES) break
      this.#drop(oldest)
    }
    const word = partWord(part)
    const sinceS = this.#sinceS(member) ?? this.#latestS()
    const tombstone = {
      id,
      boot,
      incarnation,
      sinceS,
      diedAtMs: member.diedAtMs ?? nowMs,
      wasQuarantined: agreed === 'quarantined',
      word,
      endMs: nowMs + this.#rememberedMs,
      askedMs: Number.NEGATIVE_INFINITY,
      accusation: undefined,
    }
    this.#tombstones.set(id, tombstone)
    this.#byShort.set(short, tombstone)
  }

  /** Whether a tombstone exists for this incarnation or a later one. */
  covers(life: Life & { readonly nodeId: NodeId }): boolean {
    const tombstone = this.#get(life.nodeId)
    if (tombstone === undefined) return false
    if (life.boot !== tombstone.boot) return life.boot < tombstone.boot
    return life.incarnation <= tombstone.incarnation
  }

  /** Whether a version difference of `word` means only that the peer has yet to forget the node. */
  isOf(short: ShortId, word: number): boolean {
    const tombstone = this.#byShort.get(short)
    return tombstone?.word === word && this.#isKept(tombstone)
  }

  /** Rate-limits hellos to a forgotten node. Returning true starts the next interval. */
  mayAsk({ nodeId }: { readonly nodeId: NodeId }): boolean {
    const tombstone = this.#get(nodeId)
    const { nowMs } = this.#runtime.moment
    if (tombstone === undefined || nowMs - tombstone.askedMs < ASK_FORGOTTEN_MS) return false
    tombstone.askedMs = nowMs
    return true
  }

  /** Our accusation of exactly this incarnation, if it has a tombstone. */
  about({ subject, boot, incarnation }: Life & { readonly subject: NodeId }): SuspicionStatement[] {
    const tombstone = this.#get(subject)
    const isSame = tombstone?.boot === boot && tombstone.incarnation === incarnation
    return isSame ? [this.#accusation(tombstone)] : []
  }

  /** The reply to an accuser that does not know that the node has been dead for a day. */
  answerTo(accusation: SuspicionBody): SuspicionStatement[] {
    return accusation.since > this.#latestS() ? this.about(accusation) : []
  }

  /** The reply to a peer that still lists the node as quarantined. It dates the node's silence. */
  silenceOf(life: Life & { readonly nodeId: NodeId }): SuspicionStatement[] {
    const isQuarantined = this.#get(life.nodeId)?.wasQuarantined === true
    return isQuarantined ? this.about({ ...life, subject: life.nodeId }) : []
  }

  /** If this incarnation was forgotten too early, returns its time of death and our accusation. */
  forgottenTooSoon({ nodeId, boot, incarnation }: Life & { readonly nodeId: NodeId }) {
    const tombstone = this.#tombstones.get(nodeId)
    const isSame = tombstone?.boot === boot && tombstone.incarnation === incarnation
    if (!isSame || this.#isPast(tombstone.diedAtMs, tombstone.sinceS)) return undefined
    const { diedAtMs, sinceS } = tombstone
    return { diedAtMs, accusation: this.#accuse(tombstone, sinceS) }
  }

  /** The accusation that a returning member must refute, if it still has its old incarnation. */
  against(member: Member): SuspicionStatement[] {
    const { boot, incarnation } = member.record.body
    return this.about({ subject: member.id, boot, incarnation })
  }

  /** The cutoff date: nodes that died on or before it are forgotten. */
  #latestS(): number {
    return Math.max(this.#dateS() - Math.ceil(this.#rememberedMs / 1000), 0)
  }

  #accusation(tombstone: Tombstone): SuspicionStatement {
    tombstone.accusation ??= this.#accuse(tombstone, Math.min(tombstone.sinceS, this.#latestS()))
    return tombstone.accusation
  }

  #accuse({ id, boot, incarnation }: Tombstone, since: number): SuspicionStatement {
    const body = { accuser: this.#options.nodeId, subject: id, boot, incarnation, since }
    return makeStatement('accusation', body, this.#options, this.#runtime.suite)
  }

  #get(id: NodeId): Tombstone | undefined {
    const tombstone = this.#tombstones.get(id)
    return tombstone !== undefined && this.#isKept(tombstone) ? tombstone : undefined
  }

  /**
   * A tombstone stops blocking gossip once it expires, or a clock correction shows it was early.
   */
  #isKept({ endMs, diedAtMs, sinceS }: Tombstone): boolean {
    return endMs > this.#runtime.moment.nowMs && this.#isPast(diedAtMs, sinceS)
  }

  #drop(id: NodeId): void {
    if (this.#tombstones.delete(id)) this.#byShort.delete(shortOf(id))
  }
}
