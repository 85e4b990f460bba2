// The members of a small test cluster, and their revocations.

import assert from 'node:assert/strict'
import { makeRevocation } from '../../../agent/src/cluster/identity/issue.ts'
import { publicKeyOf } from '../../../agent/src/cluster/identity/keys.ts'
import type { TrustStore } from '../../../agent/src/cluster/identity/trust/trust-store.ts'
import { keyOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { AdmissionStatement } from '../../../agent/src/cluster/protocol/statement.ts'
import {
  ADMISSION,
  delegation,
  hand,
  type Member,
  member,
  NOW,
  OPERATOR,
  operator,
  ROOT,
  trustStoreOf,
} from './cluster.ts'

/** The statements that every member has. */
export const base = [operator, delegation]
export const [a, b, c, d] = ['a', 'b', 'c', 'd'].map((name) => member(name)) as [
  Member,
  Member,
  Member,
  Member,
]
export const me = member('me')

/** The trust store of a node that has checked the validity period of `a` itself. */
export function trustStoreWithA(...more: readonly AdmissionStatement[]): TrustStore {
  const trustStore = trustStoreOf('me', [...base, a.certificate, b.certificate, c.certificate])
  assert.ok(trustStore.judge(a.id, NOW))
  for (const statement of more) assert.equal(trustStore.add(statement).kind, 'new')
  return trustStore
}

export const onNode = (of: Member, date = NOW) =>
  makeRevocation(hand(OPERATOR), { kind: 'node', key: keyOf(of.id) }, date)
export const onSeed = (takes: boolean, key = ADMISSION) =>
  makeRevocation(hand(OPERATOR), { kind: 'admission', key: publicKeyOf(key) }, NOW, takes)
export const onOperator = (date: number, takes = false) =>
  makeRevocation(hand(ROOT), { kind: 'operator', key: publicKeyOf(OPERATOR) }, date, takes)

export function digests(statements: readonly AdmissionStatement[]): string[] {
  return statements.map(({ digest }) => digest).toSorted()
}
