// A token bucket per member for replies. A small request can cause many datagrams to an address
// that the member chooses. The budget bounds both our work and the traffic that a member can direct
// at a third party.
import type { Message } from '../../protocol/message.ts'
import type { Statement } from '../../protocol/statement.ts'
import { ANSWERS_REFILL_MS, MAX_ANSWER_DATAGRAMS, maxAnswers } from '../state/config.ts'
import type { Member, MemberTable } from '../state/member-table.ts'
import { packed } from '../state/packing.ts'
import type { Runtime } from '../state/runtime.ts'
import type { StatementStore } from '../state/statement-store.ts'

/** The datagrams left at `atMs`. The budget refills over time. */
interface Budget {
  readonly left: number
  readonly atMs: number
}

export class ReplyBudget {
  readonly #runtime: Runtime
  readonly #memberTable: MemberTable
  readonly #statementStore: StatementStore
  /** Weak, so that a budget disappears with its member. */
  readonly #budgets = new WeakMap<Member, Budget>()

  constructor(runtime: Runtime, memberTable: MemberTable, statementStore: StatementStore) {
    this.#runtime = runtime
    this.#memberTable = memberTable
    this.#statementStore = statementStore
  }

  /** Sends as many of the statements as the budget and the limit per reply allow. */
  giveStatements(to: Member, statements: Iterable<Statement>): void {
    this.give(to, (most) =>
      packed(statements, most).map((batch) => [{ type: 'statements', statements: batch }]),
    )
  }

  /** `make` returns the messages of each datagram, for at most `maxDatagrams` datagrams. */
  give(to: Member, make: (maxDatagrams: number) => readonly (readonly Message[])[]): void {
    const { nowMs } = this.#runtime.moment
    const left = this.#leftOf(to, nowMs)
    if (left < 1) return this.#runtime.ignore('asked too often')
    const datagrams = make(Math.min(Math.floor(left), MAX_ANSWER_DATAGRAMS))
    this.#budgets.set(to, { left: left - datagrams.length, atMs: nowMs })
    for (const messages of datagrams) this.#runtime.tell(to, messages)
  }

  #leftOf(member: Member, nowMs: number): number {
    const most = maxAnswers(this.#memberTable.size + this.#statementStore.size)
    const { left, atMs } = this.#budgets.get(member) ?? { left: most, atMs: nowMs }
    return Math.min(most, left + (most * (nowMs - atMs)) / ANSWERS_REFILL_MS)
  }
}
