// Revocations of nodes, seeds and operators. The set only grows, and a key's earliest revocation
// date applies. An operator's revocations are valid only if dated before the root revoked that
// operator, regardless of arrival order.
import type {
  DelegationStatement,
  OperatorStatement,
  RevocationStatement,
} from '../../protocol/statement.ts'

type Kind = RevocationStatement['body']['target']['kind']

/**
 * More keys than a large cluster has in its lifetime, at about 180 bytes each. The root's
 * revocations are exempt, so that a stolen operator key that fills the set can still be revoked.
 */
const MAX_REVOCATIONS = 16_384

/** The links of a chain above the node's certificate. */
interface Admitting {
  readonly delegation: DelegationStatement
  readonly operator: OperatorStatement
}

interface Revoked {
  readonly date: number
  readonly takesAdmitted: boolean
}

export class Revocations {
  readonly #statements: RevocationStatement[] = []
  readonly #revoked = new Map<string, Revoked>()
  readonly #newestDates = new Map<string, number>()
  #byOperators = 0

  /** The date of each signer's latest valid revocation, by the signer's key in hexadecimal. */
  newestDates(): Iterable<[string, number]> {
    return this.#newestDates
  }

  /** False when there are too many. */
  add(statement: RevocationStatement, isByRoot: boolean): boolean {
    if (!isByRoot && this.#byOperators >= MAX_REVOCATIONS) return false
    if (!isByRoot) this.#byOperators++
    this.#statements.push(statement)
    if (statement.body.target.kind === 'operator') this.#recompute()
    else this.#apply(statement)
    return true
  }

  has(kind: Kind, key: Uint8Array): boolean {
    return this.#of(kind, key) !== undefined
  }

  date(kind: Kind, key: Uint8Array): number | undefined {
    return this.#of(kind, key)?.date
  }

  /** False if it is dated at or after the revocation of the operator that signed it. */
  counts({ body }: RevocationStatement): boolean {
    const until = this.date('operator', body.signer)
    return until === undefined || body.date < until
  }

  /** Whether the seed or its operator is revoked. */
  isTakenBack({ delegation, operator }: Admitting): boolean {
    return (
      this.has('admission', delegation.body.admissionKey) ||
      this.has('operator', operator.body.operatorKey)
    )
  }

  /** Whether the seed or its operator is revoked together with the nodes that it admitted. */
  takes({ delegation, operator }: Admitting): boolean {
    return (
      this.#takesAdmitted('admission', delegation.body.admissionKey) ||
      this.#takesAdmitted('operator', operator.body.operatorKey)
    )
  }

  #takesAdmitted(kind: Kind, key: Uint8Array): boolean {
    return this.#of(kind, key)?.takesAdmitted ?? false
  }

  /** Called for every chain of every node, so the usual empty set has a fast path. */
  #of(kind: Kind, key: Uint8Array): Revoked | undefined {
    return this.#revoked.size === 0 ? undefined : this.#revoked.get(nameOf(kind, key))
  }

  /** Rebuilds the index, because revoking an operator may void that operator's revocations. */
  #recompute(): void {
    this.#revoked.clear()
    this.#newestDates.clear()
    for (const statement of this.#statements.filter(isOfOperator)) this.#apply(statement)
    for (const statement of this.#statements) if (!isOfOperator(statement)) this.#apply(statement)
  }

  #apply(statement: RevocationStatement): void {
    if (!this.counts(statement)) return
    const { target, date, takesAdmitted, signer } = statement.body
    const by = Buffer.from(signer).toString('hex')
    this.#newestDates.set(by, Math.max(this.#newestDates.get(by) ?? 0, date))
    const name = nameOf(target.kind, target.key)
    const before = this.#revoked.get(name)
    this.#revoked.set(name, {
      date: Math.min(before?.date ?? date, date),
      takesAdmitted: takesAdmitted || (before?.takesAdmitted ?? false),
    })
  }
}

function isOfOperator({ body }: RevocationStatement): boolean {
  return body.target.kind === 'operator'
}

function nameOf(kind: Kind, key: Uint8Array): string {
  return `${kind} ${Buffer.from(key).toString('hex')}`
}
