// What operators tell the whole cluster: who is to vote, and what is to run. Of the latter one word
// is kept, the newest by an operator who is one still. Not here: who may be a member
// (trust-store.ts).
import type { ConfigStatement, ResetStatement } from '../../protocol/statement.ts'
import { type Chains, missing, type NotAccepted, refused } from './chains.ts'
import type { Revocations } from './revocations.ts'

export type Ordered =
  | { readonly kind: 'new'; readonly dropped: readonly ConfigStatement[] }
  | NotAccepted

export class OperatorStatements {
  readonly #chains: Chains
  readonly #revocations: Revocations
  #config: ConfigStatement | undefined
  #other: ConfigStatement | undefined

  constructor(chains: Chains, revocations: Revocations) {
    this.#chains = chains
    this.#revocations = revocations
  }

  /** The desired state that counts; undefined when there is none. */
  get config(): ConfigStatement | undefined {
    return this.#config
  }

  /**
   * The last that was good too and does not count beside the one that does: an old one, or that of
   * another cluster of this root which was met, or of an operator who was at it at the same time.
   */
  get other(): ConfigStatement | undefined {
    return this.#other
  }

  /** Whether an operator who is one still has signed it. */
  isByOperator(reset: ResetStatement): boolean {
    const { signer, date } = reset.body
    const until = this.#revocations.date('operator', signer) ?? Number.POSITIVE_INFINITY
    return date < until && this.#chains.isOperator(signer) && this.#chains.isBy(reset, signer)
  }

  isRevoked(operatorKey: Uint8Array): boolean {
    return this.#revocations.has('operator', operatorKey)
  }

  add(config: ConfigStatement): Ordered {
    const before = this.#config
    const refusal = this.#refusalOf(config)
    if (before !== undefined && !isNewer(config, before)) {
      const isLater = config.body.version >= (this.#other?.body.version ?? 0)
      if (refusal === undefined && isLater && config.digest !== before.digest) this.#other = config
      return refused('bound')
    }
    if (refusal !== undefined) return refusal
    this.#config = config
    this.#other = before?.body.version === config.body.version ? before : undefined
    return { kind: 'new', dropped: before === undefined ? [] : [before] }
  }

  #refusalOf(config: ConfigStatement): NotAccepted | undefined {
    const { signer, date } = config.body
    if (!this.#chains.isOperator(signer)) return missing()
    // Whoever has a key that was taken back can put any date on what it signs.
    const isTakenBack = this.isRevoked(signer)
    if (isTakenBack || !this.#chains.isOperatorOn(signer, date)) return refused('rights')
    return this.#chains.isBy(config, signer) ? undefined : refused('signature')
  }

  /** Somebody was taken back; gives what counts no more by that. */
  reckon(): ConfigStatement[] {
    const [config, other] = [this.#config, this.#other]
    if (other !== undefined && this.isRevoked(other.body.signer)) {
      this.#other = undefined
    }
    if (config === undefined) return []
    if (!this.isRevoked(config.body.signer)) return []
    this.#config = undefined
    return [config]
  }
}

/** All members are to hold the same, also of two of one version. */
function isNewer(config: ConfigStatement, before: ConfigStatement): boolean {
  const [one, other] = [config.body.version, before.body.version]
  return one === other ? config.digest < before.digest : one > other
}
