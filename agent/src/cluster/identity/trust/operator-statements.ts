// Validates operators' voter resets and configurations. Only the newest configuration signed by an
// unrevoked operator is active.
import type { ConfigStatement, ResetStatement } from '../../protocol/statement.ts'
import { type Chains, missing, type NotAccepted, refused } from './chains.ts'
import type { Revocations } from './revocations.ts'

export type Ordered =
  { readonly kind: 'new'; readonly dropped: readonly ConfigStatement[] } | NotAccepted

export class OperatorStatements {
  readonly #chains: Chains
  readonly #revocations: Revocations
  #config: ConfigStatement | undefined
  #other: ConfigStatement | undefined

  constructor(chains: Chains, revocations: Revocations) {
    this.#chains = chains
    this.#revocations = revocations
  }

  /** The active configuration, if any. */
  get config(): ConfigStatement | undefined {
    return this.#config
  }

  /**
   * The latest valid configuration that lost to the active one. It is outdated, or comes from a
   * merged cluster with the same root, or another operator signed it concurrently.
   */
  get other(): ConfigStatement | undefined {
    return this.#other
  }

  /** Whether an operator signed the reset, with a date before any revocation of that operator. */
  isByOperator(reset: ResetStatement): boolean {
    const { signer, date } = reset.body
    const until = this.#revocations.date('operator', signer) ?? Number.POSITIVE_INFINITY
    return date < until && this.#chains.isOperator(signer) && this.#chains.isBy(reset, signer)
  }

  isRevoked(operatorKey: Uint8Array): boolean {
    return this.#revocations.has('operator', operatorKey)
  }

  isValid(config: ConfigStatement): boolean {
    return this.#refusalOf(config) === undefined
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
    // The revocation's date is ignored, because the holder of a revoked key can backdate.
    const isTakenBack = this.isRevoked(signer)
    if (isTakenBack || !this.#chains.isOperatorOn(signer, date)) return refused('rights')
    return this.#chains.isBy(config, signer) ? undefined : refused('signature')
  }

  /**
   * Call after a revocation. Drops and returns the active configuration if its signer is revoked.
   */
  recompute(): ConfigStatement[] {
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

/** The digest breaks ties between equal versions, so that all members choose the same one. */
function isNewer(config: ConfigStatement, before: ConfigStatement): boolean {
  const [one, other] = [config.body.version, before.body.version]
  return one === other ? config.digest < before.digest : one > other
}
