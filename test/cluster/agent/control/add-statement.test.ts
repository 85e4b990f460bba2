// Goal: submitting a statement returns its result and the reason. Method: a trust store with one
// member, and each kind of statement that it refuses.
import assert from 'node:assert/strict'
import { addStatement } from '../../../../agent/src/cluster/agent/control/add-statement.ts'
import { makeRevocation } from '../../../../agent/src/cluster/identity/issue.ts'
import { publicKeyOf } from '../../../../agent/src/cluster/identity/keys.ts'
import type { TrustStore } from '../../../../agent/src/cluster/identity/trust/trust-store.ts'
import { suite as crypto } from '../../../../agent/src/cluster/protocol/crypto/suite.ts'
import { keyOf } from '../../../../agent/src/cluster/protocol/encoding/node-id.ts'
import {
  isAdmissionStatement,
  makeStatement,
  type Statement,
} from '../../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../../harness.ts'
import {
  CLUSTER_ID,
  DAY,
  delegation,
  delegationBy,
  hand,
  member,
  NOW,
  OPERATOR,
  operator,
  operatorBy,
  ROOT,
  receiptBy,
  secret,
  trustStoreOf,
} from '../../identity/cluster.ts'

const test = suite('cluster/agent/control/add-statement')

const [self, other] = [member('self'), member('other')]
const SECOND = secret('second operator')
const second = operatorBy({ operatorKey: publicKeyOf(SECOND), name: 'second' })

const localTrustStore = (): TrustStore =>
  trustStoreOf('self', [operator, delegation, self.certificate])

const revoke = (by: Uint8Array, key: Uint8Array, date = NOW, kind: 'node' | 'operator' = 'node') =>
  makeRevocation(hand(by), { kind, key }, date, false)

function add(statement: Pick<Statement, 'bytes'>, trustStore = localTrustStore()): string {
  return addStatement(statement.bytes, trustStore, (one) => {
    if (isAdmissionStatement(one)) trustStore.add(one)
    return true
  })
}

const accusation = makeStatement(
  'accusation',
  { accuser: self.id, subject: other.id, boot: 1, incarnation: 0, since: 0 },
  { clusterId: CLUSTER_ID, sign: (message) => crypto.sign(self.secret, message) },
  crypto,
)

const REFUSED: readonly [string, Pick<Statement, 'bytes'>, RegExp][] = [
  ['bytes that are none', { bytes: new Uint8Array(9) }, /^refused: not a valid statement/],
  ['an accusation', accusation, /^refused: it is a node's own accusation/],
  [
    'a revocation by an operator not heard of yet',
    revoke(SECOND, keyOf(other.id)),
    /^refused: the operator who signed it is not known here yet/,
  ],
  [
    'a revocation of an operator by an operator',
    revoke(OPERATOR, publicKeyOf(SECOND), NOW, 'operator'),
    /^refused: another operator can be revoked with the root key only/,
  ],
  [
    'a seed of an operator not heard of yet',
    delegationBy({}, second, SECOND),
    /^refused: the operator who made this seed is not known here yet/,
  ],
  ['a receipt of nobody', receiptBy(other, self), /^refused: the node that signed it/],
  [
    'a receipt from before the seed was good',
    receiptBy(other, self, NOW - 3 * DAY),
    /^refused: its signer was revoked by then/,
  ],
  ['an operator by another root', operatorBy({}, secret('no root')), /not signed by an authorised/],
]

for (const [name, statement, said] of REFUSED) {
  test(`the reason is told for ${name}`, () => {
    assert.match(add(statement), said)
  })
}

test('a revocation that counts is taken, and known the second time', () => {
  const trustStore = localTrustStore()
  const revocation = revoke(OPERATOR, keyOf(other.id))
  assert.deepEqual([add(revocation, trustStore), add(revocation, trustStore)], ['taken', 'known'])
})

test('a revocation by an operator who was revoked before has no effect, and that is said', () => {
  const trustStore = localTrustStore()
  add(second, trustStore)
  assert.equal(add(revoke(ROOT, publicKeyOf(SECOND), NOW, 'operator'), trustStore), 'taken')
  const late = revoke(SECOND, keyOf(other.id), NOW + 1)
  assert.match(add(late, trustStore), /^without effect: /)
  assert.match(add(late, trustStore), /^without effect: /)
  assert.equal(add(revoke(SECOND, keyOf(other.id), NOW - 1), trustStore), 'taken')
})

test('what an agent that ends would tell nobody is refused, and what it holds is known', () => {
  const trustStore = localTrustStore()
  const addEnding = ({ bytes }: Pick<Statement, 'bytes'>) =>
    addStatement(bytes, trustStore, () => false)
  const revocation = revoke(OPERATOR, keyOf(other.id))
  assert.match(addEnding(revocation), /^refused: this agent is stopping/)
  assert.equal([...trustStore.statements()].length, [...localTrustStore().statements()].length)
  assert.equal(addEnding(delegation), 'known')
})

test.run()
