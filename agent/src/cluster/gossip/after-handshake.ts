// Handles an authenticated hello: merges its statements and starts anti-entropy. When many nodes
// join at once, each is referred to another member, because the member in their seed's hint would
// otherwise have to serve them all.
import type { TrustStore } from '../identity/trust/trust-store.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { RecordStatement, Statement } from '../protocol/statement.ts'
import type { Dispatcher } from './dispatch.ts'
import type { Admission } from './join/admission.ts'
import type { Handshake } from './join/handshake.ts'
import type { StatementMerger } from './merge.ts'
import type { AntiEntropy } from './spread/anti-entropy.ts'
import type { ReplyBudget } from './spread/reply-budget.ts'
import type { BurstMode } from './state/burst-mode.ts'
import type { LocalRecord } from './state/local-record.ts'
import { isHere, type Member, type MemberTable } from './state/member-table.ts'
import type { Runtime } from './state/runtime.ts'
import type { StatementStore } from './state/statement-store.ts'

interface Parts {
  readonly runtime: Runtime
  readonly self: LocalRecord
  readonly memberTable: MemberTable
  readonly handshake: Handshake
  readonly admission: Admission
  readonly answers: ReplyBudget
  readonly statementStore: StatementStore
  readonly sync: AntiEntropy
  readonly merger: StatementMerger
  readonly inbox: Dispatcher
  readonly trustStore: TrustStore
  readonly burst: BurstMode
}

const isReceipt = ({ kind }: Statement): boolean => kind === 'receipt'

export class HandshakeFollowUp {
  readonly #parts: Parts
  /** The member that we were referred to, until it answers. */
  #another: NodeId | undefined
  #wasNamed = false

  constructor(parts: Parts) {
    this.#parts = parts
  }

  met(record: RecordStatement, statements: readonly Statement[], isAnswer: boolean): void {
    const id = record.body.nodeId
    const before = this.#parts.memberTable.get(id)
    const wasHere = before !== undefined && isHere(before)
    const [, ...others] = statements
    const another = others.find((one) => this.#isOfAnother(one, id))
    for (const statement of others) {
      if (statement !== another) this.#parts.merger.take(statement, record)
    }
    this.#parts.merger.take(record, record)
    const member = this.#parts.memberTable.get(id)
    if (member === undefined) return
    this.#parts.inbox.remind(member)
    if (before !== undefined && !wasHere) this.#giveReceipts(member, statements)
    if (!isAnswer) return
    // A new peer probably has state that we lack. The side that sent the request starts the sync.
    const isFew = this.#parts.memberTable.count() <= 2
    if (isFew && another?.kind === 'record' && this.#ask(another)) return
    if (!wasHere || isFew || id === this.#another) this.#parts.sync.begin(member)
    if (id === this.#another) this.#another = undefined
  }

  /**
   * A newcomer with a wrong clock answers no probes until it has a receipt. It may be declared dead
   * before one is signed, and dead members get no broadcasts, so send its receipts directly.
   */
  #giveReceipts(member: Member, brought: readonly Statement[]): void {
    if (brought.some(isReceipt)) return
    const statements = this.#parts.admission.statementsOf(member.id).filter(isReceipt)
    if (statements.length > 0) this.#parts.answers.giveStatements(member, statements)
  }

  /** During a burst of joins, picks a random other member to refer this one to. */
  recordOfAnother(id: NodeId): Statement[] {
    const { admission, memberTable, runtime, burst } = this.#parts
    if (!burst.isOn() || !admission.isMember(id)) return []
    const others = memberTable.living().filter((member) => member.id !== id)
    return runtime.prng.pick(others, 1).map(({ record }) => record)
  }

  /** The revocations that keep out a node with a valid chain. It cannot learn of them otherwise. */
  takenBack(id: NodeId): Statement[] {
    const { admission, trustStore, statementStore } = this.#parts
    const chain = trustStore.chainOf(id)
    if (chain === undefined || admission.isMember(id)) return []
    const { delegation, operator } = chain
    const keys = [delegation.body.admissionKey, operator.body.operatorKey]
    return keys.flatMap((key) => statementStore.revocationsOf(key))
  }

  /** Whether this is the record of a third node: neither the sender nor ourselves. */
  #isOfAnother(statement: Statement, sender: NodeId): boolean {
    if (statement.kind !== 'record') return false
    const { nodeId } = statement.body
    return nodeId !== sender && nodeId !== this.#parts.self.id
  }

  /**
   * Follows one referral only, because referrals could chain, and anyone with the discovery secret
   * can name any address. If no answer comes, pings show the referrer that our views differ.
   */
  #ask({ body }: RecordStatement): boolean {
    const [address] = body.addresses
    if (this.#wasNamed || address === undefined) return false
    this.#wasNamed = true
    this.#parts.burst.told()
    this.#another = body.nodeId
    this.#parts.handshake.hello(address)
    return true
  }
}
