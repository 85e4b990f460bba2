// Statements that an operator hands over: what became of each, in words that say what to do next.
// Not here: who may sign what (cluster/identity/trust/trust-store.ts), and telling others
// (gossip/).

import type { NotAccepted } from '../../identity/trust/chains.ts'
import type { TrustStore } from '../../identity/trust/trust-store.ts'
import { suite } from '../../protocol/crypto/suite.ts'
import { isRefused } from '../../protocol/encoding/decode-error.ts'
import {
  type AdmissionStatement,
  decodeStatement,
  type Statement,
} from '../../protocol/statement.ts'

/** Of what counts from now on. */
export const ACCEPTED_RESULTS = ['taken', 'known']
/** What is said instead of these where the disk has not taken it. */
export const NOT_STORED = 'in force, and gone once this machine stops'

/**
 * `taken`, `known`, or why not; `take` has the book and all members hear of it, and says whether it
 * did: an agent that ends tells nobody any more.
 */
export function addStatement(
  bytes: Uint8Array,
  book: TrustStore,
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
    if (!book.orders.isByOperator(statement)) return `refused: ${MISSING.revocation}`
    return take(statement) ? 'taken' : 'refused: this agent is stopping; use another member'
  }
  const isKnown = book.holds(statement)
  if (!isKnown && !take(statement)) return 'refused: this agent is stopping; use another member'
  // The book has what was taken, and says again why it does not take what was not.
  const added = book.add(statement)
  if (added.kind === 'refused' || added.kind === 'missing') {
    return `refused: ${reasonOf(statement, added)}`
  }
  if (statement.kind === 'revocation' && !book.counts(statement)) {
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
      if (kind === 'config') return 'the cluster has one of this version already, or a newer one'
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
