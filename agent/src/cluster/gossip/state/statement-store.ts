// Stores the statements that all members replicate: credentials, revocations, rotations, the
// configuration and election results. They are indexed by digest and subject, and included in the
// view checksum.
import { type ShortId, shortOf } from '../../protocol/encoding/node-id.ts'
import type { Statement } from '../../protocol/statement.ts'
import { Checksums, type Part } from './checksums.ts'

export class StatementStore {
  readonly sums = new Checksums()
  readonly #byDigest = new Map<string, Statement>()
  readonly #bySubject = new Map<ShortId, Set<Statement>>()

  get size(): number {
    return this.#byDigest.size
  }

  get(digest: string): Statement | undefined {
    return this.#byDigest.get(digest)
  }

  add(statement: Statement): boolean {
    if (this.#byDigest.has(statement.digest)) return false
    this.#byDigest.set(statement.digest, statement)
    const short = subjectOf(statement)
    const held = this.#bySubject.get(short)
    if (held === undefined) this.#bySubject.set(short, new Set([statement]))
    // The certificate goes first, because a receiver cannot validate receipts without it.
    else if (statement.kind === 'certificate')
      this.#bySubject.set(short, new Set([statement, ...held]))
    else held.add(statement)
    this.sums.add(short, partOf(statement))
    return true
  }

  remove(statement: Statement): void {
    if (!this.#byDigest.delete(statement.digest)) return
    const short = subjectOf(statement)
    const held = this.#bySubject.get(short)
    held?.delete(statement)
    if (held?.size === 0) this.#bySubject.delete(short)
    this.sums.remove(short, partOf(statement))
  }

  about(short: ShortId): Iterable<Statement> {
    return this.#bySubject.get(short) ?? []
  }

  revocationsOf(key: Uint8Array): Statement[] {
    return [...this.about(shortKey(key))].filter(({ kind }) => kind === 'revocation')
  }
}

function partOf(statement: Statement): Part {
  return Buffer.from(statement.digest.slice(0, 16), 'hex')
}

/** The first 8 bytes of the key that a statement is about. */
function subjectOf(statement: Statement): ShortId {
  switch (statement.kind) {
    case 'certificate':
    case 'receipt':
    case 'record':
      return shortOf(statement.body.nodeId)
    case 'delegation':
      return shortKey(statement.body.admissionKey)
    case 'operator':
      return shortKey(statement.body.operatorKey)
    case 'revocation':
      return shortKey(statement.body.target.key)
    case 'rotation':
      return shortKey(statement.body.rootKey)
    case 'accusation':
      return shortOf(statement.body.subject)
    case 'mandate':
      return shortOf(statement.body.coordinator)
    case 'voters':
      return shortOf(statement.body.proposer)
    case 'reset':
    case 'config':
      return shortKey(statement.body.signer)
  }
}

function shortKey(key: Uint8Array): ShortId {
  return Buffer.from(key).toString('hex', 0, 8)
}
