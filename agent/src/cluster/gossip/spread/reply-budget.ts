// Answers to members that ask. A small question may be answered by many datagrams, sent to where
// the member says that it is, so each has a budget: one that asks again and again costs a bounded
// part of our time, and of a link that may be another's. Not here: what is answered
// (anti-entropy.ts).
import type { Message } from '../../protocol/message.ts'
import type { Statement } from '../../protocol/statement.ts'
import { ANSWER_DATAGRAMS_MOST, ANSWERS_REFILL_MS, answersMost } from '../state/config.ts'
import type { Member, MemberTable } from '../state/member-table.ts'
import { packed } from '../state/packing.ts'
import type { Runtime } from '../state/runtime.ts'
import type { StatementStore } from '../state/statement-store.ts'

/** What a member has left of its budget at a moment, in datagrams; time fills it up again. */
interface Budget {
  readonly left: number
  readonly atMs: number
}

export class ReplyBudget {
  readonly #runtime: Runtime
  readonly #roster: MemberTable
  readonly #holdings: StatementStore
  /** Of members that have asked; each is gone with its member. */
  readonly #budgets = new WeakMap<Member, Budget>()

  constructor(runtime: Runtime, roster: MemberTable, holdings: StatementStore) {
    this.#runtime = runtime
    this.#roster = roster
    this.#holdings = holdings
  }

  /** Of these as many as one question is answered by and the budget has room for. */
  giveStatements(to: Member, statements: Iterable<Statement>): void {
    this.give(to, (most) =>
      packed(statements, most).map((batch) => [{ type: 'statements', statements: batch }]),
    )
  }

  /** `make` gives the messages of each datagram, of so many at most. */
  give(to: Member, make: (datagramsMost: number) => readonly (readonly Message[])[]): void {
    const { nowMs } = this.#runtime.moment
    const left = this.#leftOf(to, nowMs)
    if (left < 1) return this.#runtime.ignore('asked too often')
    const datagrams = make(Math.min(Math.floor(left), ANSWER_DATAGRAMS_MOST))
    this.#budgets.set(to, { left: left - datagrams.length, atMs: nowMs })
    for (const messages of datagrams) this.#runtime.tell(to, messages)
  }

  #leftOf(member: Member, nowMs: number): number {
    const most = answersMost(this.#roster.size + this.#holdings.size)
    const { left, atMs } = this.#budgets.get(member) ?? { left: most, atMs: nowMs }
    return Math.min(most, left + (most * (nowMs - atMs)) / ANSWERS_REFILL_MS)
  }
}
