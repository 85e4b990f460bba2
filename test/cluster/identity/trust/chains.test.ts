// Goal: a statement is stored only if its signatures chain to the cluster id. Method: statements
// with one defect each are added to a trust store that has all their dependencies.
import assert from 'node:assert/strict'
import {
  makeCertificate,
  makeRevocation,
  makeRotation,
} from '../../../../agent/src/cluster/identity/issue.ts'
import { publicKeyOf } from '../../../../agent/src/cluster/identity/keys.ts'
import { Chains } from '../../../../agent/src/cluster/identity/trust/chains.ts'
import { suite as crypto } from '../../../../agent/src/cluster/protocol/crypto/suite.ts'
import { isRefused } from '../../../../agent/src/cluster/protocol/encoding/decode-error.ts'
import { nodeIdOf } from '../../../../agent/src/cluster/protocol/encoding/node-id.ts'
import {
  type AdmissionStatement,
  decodeStatement,
  makeStatement,
} from '../../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../../harness.ts'
import {
  ADMISSION,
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
} from '../cluster.ts'
import { digests } from '../members.ts'

const test = suite('cluster/identity/trust/chains')

const other = secret('other')
const otherId = publicKeyOf(other)
const node = member('node')
const friend = member('friend')
const bounded = delegationBy({ mayCoordinate: false })
/** Canonical and on the curve, but of mixed order: the base point plus the point of order 2. */
const mixed = new Uint8Array(Buffer.from(`95${'99'.repeat(31)}`, 'hex'))
const base = [operator, delegation, bounded, node.certificate, friend.certificate]

/** Flips the lowest bit of one body byte. The statement still decodes. */
function turned(statement: AdmissionStatement, at: number): AdmissionStatement {
  return withBytes(statement, at, [(statement.bytes[3 + at] ?? 0) ^ 1])
}

function withBytes(
  statement: AdmissionStatement,
  at: number,
  others: Iterable<number>,
): AdmissionStatement {
  const bytes = new Uint8Array(statement.bytes)
  bytes.set([...others], 3 + at)
  const read = decodeStatement(bytes, crypto)
  if (isRefused(read)) throw new Error(`it does not decode: ${read.refused}`)
  return read as AdmissionStatement
}

function added(statement: AdmissionStatement): string {
  const verdict = trustStoreOf('me', base).add(statement)
  return verdict.kind === 'refused' ? verdict.reason : verdict.kind
}

const made = (by: Uint8Array, clusterId?: Uint8Array) =>
  delegationBy({ admissionKey: otherId, name: 'x' }, operator, by, clusterId)
const rightOf = (key: Uint8Array, mayCoordinate: boolean) =>
  makeCertificate(hand(key), bounded, member('new').id, mayCoordinate)
const rotation = makeRotation(hand(ROOT), other, 1)
const sworn = makeRotation(hand(other), secret('third'), 2)
const onNode = { kind: 'node' as const, key: publicKeyOf(secret('node')) }
const onOperator = { kind: 'operator' as const, key: publicKeyOf(OPERATOR) }

const VERDICTS: [what: string, statement: AdmissionStatement, verdict: string][] = [
  ['an operator by the root', operatorBy({ name: 'ada', operatorKey: otherId }), 'new'],
  ['what is held', operator, 'known'],
  ['an operator by itself', operatorBy({ operatorKey: otherId }, other), 'signature'],
  ['an operator by an operator', operatorBy({ operatorKey: otherId }, OPERATOR), 'signature'],
  ['an operator of another cluster', operatorBy({ name: 'x' }, ROOT, otherId), 'signature'],
  ['an operator whose last date was moved', turned(operator, 43), 'signature'],
  ['an operator with a key of mixed order', operatorBy({ operatorKey: mixed }), 'key'],
  ['a delegation by an operator', made(OPERATOR), 'new'],
  ['a delegation that admits itself', made(other), 'signature'],
  ['a delegation by an admission key', made(ADMISSION), 'signature'],
  ['a delegation by the root', made(ROOT), 'signature'],
  ['a delegation of another cluster', made(OPERATOR, otherId), 'signature'],
  ['a delegation whose rights were turned', turned(bounded, 76), 'signature'],
  ['a delegation with a key of mixed order', delegationBy({ admissionKey: mixed }), 'key'],
  [
    'a delegation by an operator nobody knows',
    delegationBy({}, operatorBy({ name: 'unheard' })),
    'missing',
  ],
  ['a certificate by its seed', member('new').certificate, 'new'],
  [
    'a certificate by the node itself',
    member('new', delegation, secret('new')).certificate,
    'signature',
  ],
  ['a certificate by an operator', member('new', delegation, OPERATOR).certificate, 'signature'],
  ['a certificate by another seed', member('new', delegation, other).certificate, 'signature'],
  [
    'a certificate of another cluster',
    makeCertificate(hand(ADMISSION, otherId), delegation, member('new').id),
    'signature',
  ],
  [
    'a certificate of a node, made that of another',
    withBytes(node.certificate, 0, publicKeyOf(secret('new'))),
    'signature',
  ],
  ['a right to coordinate that the seed lacks', rightOf(ADMISSION, true), 'rights'],
  ['the right to coordinate switched on', turned(rightOf(ADMISSION, false), 64), 'rights'],
  [
    'a certificate by a seed nobody knows',
    member('new', delegationBy({ name: 'unheard' })).certificate,
    'missing',
  ],
  ['a rotation', rotation, 'new'],
  ['a rotation by the new key only', makeRotation(hand(other), other, 1), 'signature'],
  ['a rotation of another cluster', makeRotation(hand(ROOT, otherId), other, 1), 'signature'],
  ['a rotation whose new key does not agree', unsworn(1), 'signature'],
  ['a second rotation without the first', sworn, 'missing'],
  ['a rotation of a number above all', makeRotation(hand(ROOT), other, 65), 'bound'],
  ['a revocation by an operator', makeRevocation(hand(OPERATOR), onNode, NOW), 'new'],
  ['a revocation by the root', makeRevocation(hand(ROOT), onNode, NOW), 'new'],
  ['a revocation by an admission key', makeRevocation(hand(ADMISSION), onNode, NOW), 'missing'],
  ['a revocation by a node', makeRevocation(hand(secret('node')), onNode, NOW), 'missing'],
  ['a revocation in the name of the root', forged(), 'signature'],
  ['an operator revoked by an operator', makeRevocation(hand(OPERATOR), onOperator, NOW), 'rights'],
  ['an operator revoked by the root', makeRevocation(hand(ROOT), onOperator, NOW), 'new'],
  ['a receipt by itself', receiptBy(node, node), 'rights'],
  ['a receipt by a stranger', receiptBy(member('stranger'), node), 'missing'],
  ['a receipt by who is not admitted', receiptBy(friend, node), 'missing'],
  ['a receipt for a certificate nobody knows', receiptBy(friend, member('new')), 'missing'],
]

function signing(key: Uint8Array) {
  return { clusterId: CLUSTER_ID, sign: (message: Uint8Array) => crypto.sign(key, message) }
}

function unsworn(number: number) {
  const body = { rootKey: otherId, number, countersignature: new Uint8Array(64) }
  return makeStatement('rotation', body, signing(ROOT), crypto)
}

function forged() {
  const body = { target: onNode, date: NOW, takesAdmitted: false, signer: CLUSTER_ID }
  return makeStatement('revocation', body, signing(OPERATOR), crypto)
}

for (const [what, statement, verdict] of VERDICTS) {
  test(`${verdict}: ${what}`, () => assert.equal(added(statement), verdict))
}

test('the slow key validation is skipped for statements with a bad signature', () => {
  let looks = 0
  const isKey = () => ++looks > 0
  const chains = new Chains({ clusterId: CLUSTER_ID, suite: crypto, isKey })
  assert.equal(chains.add(operator).kind, 'new')
  assert.equal(looks, 1)
  const unsigned = makeRotation(hand(other), other, 1)
  const forgeries = [operatorBy({}, other), delegationBy({}, operator, other), unsigned]
  for (const forgery of forgeries) assert.equal(chains.add(forgery).kind, 'refused')
  assert.equal(looks, 1)
})

test('missing dependencies are reported by digest', () => {
  const trustStore = trustStoreOf('me')
  assert.deepEqual(trustStore.add(node.certificate), {
    kind: 'missing',
    digests: [delegation.digest],
  })
  assert.deepEqual(trustStore.add(delegation), { kind: 'missing', digests: [operator.digest] })
})

test('a receipt that its acceptor did not sign is refused', () => {
  const trustStore = trustStoreOf('me', base)
  assert.ok(trustStore.judge(friend.id, NOW))
  const liar = { ...node, secret: secret('me'), id: friend.id }
  assert.deepEqual(trustStore.add(receiptBy(liar, node)), { kind: 'refused', reason: 'signature' })
})

test('after a rotation both root keys certify operators, and another can follow', () => {
  const trustStore = trustStoreOf('me', [rotation, sworn])
  const kinds = [ROOT, other, secret('third')].map((root, index) => {
    const operatorKey = publicKeyOf(secret(`ada ${index}`))
    return trustStore.add(operatorBy({ operatorKey }, root)).kind
  })
  assert.deepEqual(kinds, ['new', 'new', 'new'])
})

test('a second rotation of one number is refused: a root has one successor', () => {
  const trustStore = trustStoreOf('me', [rotation])
  const rival = makeRotation(hand(ROOT), secret('rival'), 1)
  assert.deepEqual(trustStore.add(rival), { kind: 'refused', reason: 'bound' })
})

test('at most four certificates per node are stored, from the seeds that expire last', () => {
  const delegations = Array.from({ length: 6 }, (_, index) =>
    delegationBy({ name: `seed ${index}`, notAfter: NOW + (index + 1) * DAY }),
  )
  const certificates = delegations.map((by) => member('node', by).certificate)
  for (const order of [certificates, certificates.toReversed()]) {
    const trustStore = trustStoreOf('me', [operator, ...delegations, ...order])
    const held = [...trustStore.statements()].filter(({ kind }) => kind === 'certificate')
    assert.deepEqual(digests(held), digests(certificates.slice(2)))
  }
})

test('nobody accepts a node with a key of mixed order', () => {
  const trustStore = trustStoreOf('me', [operator, delegation])
  const certificate = makeCertificate(hand(ADMISSION), delegation, nodeIdOf(mixed))
  assert.equal(trustStore.add(certificate).kind, 'new')
  assert.equal(trustStore.judge(nodeIdOf(mixed), delegation.body.notBefore), false)
})

test('a rotation to a key of mixed order is refused', () => {
  const body = { rootKey: mixed, number: 1, countersignature: new Uint8Array(64) }
  const statement = makeStatement('rotation', body, signing(ROOT), crypto)
  assert.equal(added(statement), 'key')
})

test('an operator makes 1024 seeds at most, and leaves room for those of others', () => {
  const ada = operatorBy({ operatorKey: otherId, name: 'ada' })
  const trustStore = trustStoreOf('me', [operator, ada])
  const kinds = Array.from({ length: 1025 }, (_, index) => {
    return trustStore.add(delegationBy({ name: `seed ${index}` })).kind
  })
  assert.equal(kinds.indexOf('refused'), 1024)
  // A second certificate for the same operator key does not raise the limit.
  const again = operatorBy({ name: 'again' })
  assert.equal(trustStore.add(again).kind, 'new')
  assert.equal(trustStore.add(delegationBy({ name: 'more' }, again)).kind, 'refused')
  assert.equal(trustStore.add(delegationBy({}, ada, other)).kind, 'new')
})

test('there are 256 operators at most', () => {
  const trustStore = trustStoreOf('me')
  const kinds = Array.from({ length: 257 }, (_, index) => {
    return trustStore.add(operatorBy({ name: `operator ${index}` })).kind
  })
  assert.equal(kinds.indexOf('refused'), 256)
})

test.run()
