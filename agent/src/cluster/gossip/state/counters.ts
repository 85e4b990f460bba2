// Counts ignored input and sent messages, for diagnostics. The driver counts bytes and datagrams.
import type { Message } from '../../protocol/message.ts'
import type { Statement } from '../../protocol/statement.ts'
import type { Ignored } from './types.ts'

export class Traffic {
  readonly #ignored = new Map<Ignored, number>()
  readonly #sentMessages = new Map<Message['type'], number>()
  readonly #sentStatements = new Map<Statement['kind'], number>()

  /** How often something was ignored, by reason. */
  get ignored(): ReadonlyMap<Ignored, number> {
    return this.#ignored
  }

  get sentMessages(): ReadonlyMap<Message['type'], number> {
    return this.#sentMessages
  }

  get sentStatements(): ReadonlyMap<Statement['kind'], number> {
    return this.#sentStatements
  }

  ignore(reason: Ignored): void {
    count(this.#ignored, reason)
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) {
      count(this.#sentMessages, message.type)
      if (message.type !== 'statements') continue
      for (const { kind } of message.statements) count(this.#sentStatements, kind)
    }
  }
}

function count<Key>(counts: Map<Key, number>, key: Key): void {
  counts.set(key, (counts.get(key) ?? 0) + 1)
}
