// Adds a statement that an operator submits, and words the result so that the next step is clear.

import type { NotAccepted } from '../../identity/trust/chains.ts'
import type { TrustStore } from '../../identity/trust/trust-store.ts'
import { suite } from '../../protocol/crypto/suite.ts'
import { isRefused } from '../../protocol/encoding/decode-error.ts'
import {
  type AdmissionStatement,
  decodeStatement,
  type Statement,
} from '../../protocol/statement.ts'

/** The results that mean that the statement is in effect. */
export const ACCEPTED_RESULTS = ['taken', 'known']
/** Replaces an accepted result if the statement could not be written to disk. */
export const NOT_STORED = 'in force, and gone once this machine stops'
/** Replaces an accepted result if most voters have not stored the statement. Their names follow. */
export const TOO_FEW_HOLD = 'in force here, but not safe until it reaches'
export const OUTDATED = 'the cluster has one of this version already, or a newer one'

/**
 * Returns `taken`, `known`, or the reason for refusal. `take` adds the statement to the trust store
 * and gossips it; it returns false if the agent is stopping.
 */
export function addStatement(
  bytes: Uint8Array,
  trustStore: TrustStore,
  take: (statement: Statement) => boolean,
): string {
  const statement = decodeStatement(bytes, suite)
  if (isRefused(statement)) return `refused: not a valid statement: ${statement.refused}`
  if (statement.kind === 'record' || statement.kind === 'accusation') {
    return `refused: it is a node's own ${statement.kind}, not an operator's statement`
  }
  if (statement.kind === 'mandate' || statement.kind === 'voters') {
    return `refused: voters sign a ${statement.kind}, and not an operator`
  }
  if (statement.kind === 'reset') {
    if (!trustStore.orders.isByOperator(statement)) return `refused: ${MISSING.revocation}`
    return take(statement) ? 'taken' : 'refused: this agent is stopping; use another member'
  }
  const isKnown = trustStore.holds(statement)
  if (!isKnown && !take(statement)) return 'refused: this agent is stopping; use another member'
  // Adding again changes nothing for an accepted statement, and yields the reason for a refused
  // one.
  const added = trustStore.add(statement)
  if (added.kind === 'refused' || added.kind === 'missing') {
    return `refused: ${reasonOf(statement, added)}`
  }
  if (statement.kind === 'revocation' && !trustStore.counts(statement)) {
    return 'without effect: its signer was revoked before that date'
  }
  return isKnown ? 'known' : 'taken'
}

function reasonOf({ kind }: AdmissionStatement, added: NotAccepted): string {
  if (added.kind === 'missing') return MISSING[kind]
  switch (added.reason) {
    case 'signature':
      return 'it is not signed by an authorised key'
    case 'rights':
      return RIGHTS[kind] ?? 'its signer is not authorised for it'
    case 'key':
      return 'it contains an unsafe key'
    case 'bound':
      if (kind === 'config') return OUTDATED
      return 'the cluster has reached its limit for this kind of statement'
  }
}

export const UNKNOWN_OPERATOR =
  'is not known here yet: first add operator.statement, from the folder of that operator'

const MISSING: Readonly<Record<AdmissionStatement['kind'], string>> = {
  operator: 'its signer is not known here',
  delegation: `the operator who made this seed ${UNKNOWN_OPERATOR}`,
  certificate: 'the seed that it depends on is not known here yet',
  receipt: 'the node that signed it, or the certificate that it accepts, is not known here yet',
  revocation: `the operator who signed it ${UNKNOWN_OPERATOR}`,
  rotation: 'the rotation before it is not known here yet: add that first',
  config: `the operator who signed it ${UNKNOWN_OPERATOR}`,
}

const RIGHTS: Readonly<Partial<Record<AdmissionStatement['kind'], string>>> = {
  certificate: 'its seed allows no coordinators',
  receipt: 'its signer was revoked by then, or what it accepts was not valid on that date',
  revocation: 'another operator can be revoked with the root key only',
  config: 'the operator who signed it was revoked, or had no right to on its date',
}
