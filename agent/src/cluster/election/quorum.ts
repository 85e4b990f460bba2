// Pure functions on voter sets: digests, majorities and the verification of consents.

import type { Suite } from '../protocol/crypto/suite.ts'
import { Writer } from '../protocol/encoding/bytes.ts'
import { keyOf, type NodeId } from '../protocol/encoding/node-id.ts'
import { consentBytes, NONE, type VoterSet, voterSet } from '../protocol/mandate.ts'
import type { ResetStatement, VotersStatement } from '../protocol/statement.ts'

/** A consent's voter index refers to the previous set from this value on. */
const BEFORE_FROM = 128

export interface KnownSet extends VoterSet {
  readonly digest: string
  /** The digest of its history's first set, which may be this set. */
  readonly history: string
}

export function known(set: VoterSet, suite: Suite): KnownSet {
  const writer = new Writer()
  voterSet.write(writer, set)
  const digest = Buffer.from(suite.digest(writer.finish())).toString('hex')
  const { genesis, version, previous, voters } = set
  const history = version === 1 ? digest : genesis
  return { genesis, version, previous, voters, digest, history }
}

/** The first set of the history that an operator's reset starts. */
export function setOfReset({ digest, body }: ResetStatement, suite: Suite): KnownSet {
  return known({ genesis: NONE, version: 1, previous: digest, voters: body.voters }, suite)
}

export function hasMajority(voters: readonly NodeId[], ids: ReadonlySet<NodeId>): boolean {
  return 2 * voters.filter((id) => ids.has(id)).length > voters.length
}

/** The voter's index in a consent to `set`, whose predecessor is `before`. */
export function voterIndexOf(id: NodeId, set: VoterSet, before: VoterSet | undefined): number {
  const at = set.voters.indexOf(id)
  return at >= 0 ? at : BEFORE_FROM + (before?.voters.indexOf(id) ?? 0)
}

/** The voters with a valid consent to the set. Outgoing voters count only if `before` is given. */
export function consenting(
  { body }: VotersStatement,
  set: KnownSet,
  before: VoterSet | undefined,
  { clusterId, suite }: { readonly clusterId: Uint8Array; readonly suite: Suite },
): ReadonlySet<NodeId> {
  const bytes = consentBytes(set.digest, body.term, clusterId)
  const ids = new Set<NodeId>()
  for (const { voter, signature } of body.consents) {
    const list = voter < BEFORE_FROM ? set.voters : before?.voters
    const id = list?.[voter % BEFORE_FROM]
    if (id !== undefined && suite.verify(keyOf(id), bytes, signature)) ids.add(id)
  }
  return ids
}
