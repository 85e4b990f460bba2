// Sets of voters as values: their names, their majorities, and which of two histories counts. Not
// here: which set this node knows and has agreed to (voter-set.ts).

import type { Suite } from '../protocol/crypto/suite.ts'
import { Writer } from '../protocol/encoding/bytes.ts'
import { keyOf, type NodeId } from '../protocol/encoding/node-id.ts'
import { consentBytes, NONE, type VoterSet, voterSet } from '../protocol/mandate.ts'
import type { ResetStatement, VotersStatement } from '../protocol/statement.ts'

/** Consents from here on are of voters of the set before. */
const BEFORE_FROM = 128

export interface KnownSet extends VoterSet {
  readonly digest: string
  /** The digest of the first set of its history, its own included. */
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

/** The first set of the history that an operator has begun. */
export function setOfReset({ digest, body }: ResetStatement, suite: Suite): KnownSet {
  return known({ genesis: NONE, version: 1, previous: digest, voters: body.voters }, suite)
}

export function hasMajority(voters: readonly NodeId[], ids: ReadonlySet<NodeId>): boolean {
  return 2 * voters.filter((id) => ids.has(id)).length > voters.length
}

/** Where a voter stands in a statement about `set`, which follows `before`. */
export function voterIndexOf(id: NodeId, set: VoterSet, before: VoterSet | undefined): number {
  const at = set.voters.indexOf(id)
  return at >= 0 ? at : BEFORE_FROM + (before?.voters.indexOf(id) ?? 0)
}

/** Who has agreed to a set by a good signature; `before` is needed for those of the set before. */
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
