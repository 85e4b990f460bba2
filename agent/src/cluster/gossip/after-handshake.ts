// What follows from a hello that is genuine: its papers are taken, and views are compared. Where
// many come at once each is told of another member besides and asks that one, as the one that all
// have for a hint would have to serve the whole room. Not here: the hello itself
// (cluster/gossip/join/handshake.ts).
import type { TrustStore } from '../identity/trust/trust-store.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { RecordStatement, Statement } from '../protocol/statement.ts'
import type { Inbox } from './dispatch.ts'
import type { Admission } from './join/admission.ts'
import type { Handshake } from './join/handshake.ts'
import type { StatementMerger } from './merge.ts'
import type { Sync } from './spread/anti-entropy.ts'
import type { ReplyBudget } from './spread/reply-budget.ts'
import type { BurstMode } from './state/burst-mode.ts'
import type { Self } from './state/local-record.ts'
import { isHere, type Member, type MemberTable } from './state/member-table.ts'
import type { Runtime } from './state/runtime.ts'
import type { StatementStore } from './state/statement-store.ts'

interface Parts {
  readonly runtime: Runtime
  readonly self: Self
  readonly roster: MemberTable
  readonly greeter: Handshake
  readonly admission: Admission
  readonly answers: ReplyBudget
  readonly holdings: StatementStore
  readonly sync: Sync
  readonly intake: StatementMerger
  readonly inbox: Inbox
  readonly book: TrustStore
  readonly storm: BurstMode
}

const isReceipt = ({ kind }: Statement): boolean => kind === 'receipt'

export class HandshakeFollowUp {
  readonly #parts: Parts
  /** The member that was named to us, until it answers. */
  #another: NodeId | undefined
  #wasNamed = false

  constructor(parts: Parts) {
    this.#parts = parts
  }

  met(record: RecordStatement, statements: readonly Statement[], isAnswer: boolean): void {
    const id = record.body.nodeId
    const before = this.#parts.roster.get(id)
    const wasHere = before !== undefined && isHere(before)
    const [, ...others] = statements
    const another = others.find((one) => this.#isOfAnother(one, id))
    for (const statement of others) {
      if (statement !== another) this.#parts.intake.take(statement, record)
    }
    this.#parts.intake.take(record, record)
    const member = this.#parts.roster.get(id)
    if (member === undefined) return
    this.#parts.inbox.remind(member)
    if (before !== undefined && !wasHere) this.#giveReceipts(member, statements)
    if (!isAnswer) return
    // Who has just been met knows what we do not; the one who asked begins.
    const isFew = this.#parts.roster.count() <= 2
    if (isFew && another?.kind === 'record' && this.#ask(another)) return
    if (!wasHere || isFew || id === this.#another) this.#parts.sync.begin(member)
    if (id === this.#another) this.#another = undefined
  }

  /**
   * A newcomer whose clock is wrong answers nobody until it has a receipt, and so may be dead by
   * the time that one is signed; and the dead are told no news.
   */
  #giveReceipts(member: Member, brought: readonly Statement[]): void {
    if (brought.some(isReceipt)) return
    const statements = this.#parts.admission.statementsOf(member.id).filter(isReceipt)
    if (statements.length > 0) this.#parts.answers.giveStatements(member, statements)
  }

  /** For a member that says hello while many come: one that it may ask instead. */
  recordOfAnother(id: NodeId): Statement[] {
    const { admission, roster, runtime, storm } = this.#parts
    if (!storm.isOn() || !admission.isMember(id)) return []
    const others = roster.living().filter((member) => member.id !== id)
    return runtime.dice.pick(others, 1).map(({ record }) => record)
  }

  /** What keeps a node out that has good papers: nobody else would tell it. */
  takenBack(id: NodeId): Statement[] {
    const { admission, book, holdings } = this.#parts
    const chain = book.chainOf(id)
    if (chain === undefined || admission.isMember(id)) return []
    const { delegation, operator } = chain
    const keys = [delegation.body.admissionKey, operator.body.operatorKey]
    return keys.flatMap((key) => holdings.revocationsOf(key))
  }

  /** Not what the sender holds of ourselves. */
  #isOfAnother(statement: Statement, sender: NodeId): boolean {
    if (statement.kind !== 'record') return false
    const { nodeId } = statement.body
    return nodeId !== sender && nodeId !== this.#parts.self.id
  }

  /**
   * Once, as whoever is asked may name another again, and who has the discovery secret can name any
   * address. If it does not answer, pings tell who named it that views differ.
   */
  #ask({ body }: RecordStatement): boolean {
    const [address] = body.addresses
    if (this.#wasNamed || address === undefined) return false
    this.#wasNamed = true
    this.#parts.storm.told()
    this.#another = body.nodeId
    this.#parts.greeter.hello(address)
    return true
  }
}
