// Goal: a seed's holder can sign any number of certificates for a node, but cannot lock it out or
// make members store different ones. Method: competing certificates for one node, shuffled with a
// fixed seed.
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { makeCertificate, makeRevocation } from '../../../../agent/src/cluster/identity/issue.ts'
import { publicKeyOf } from '../../../../agent/src/cluster/identity/keys.ts'
import type { TrustStore } from '../../../../agent/src/cluster/identity/trust/trust-store.ts'
import type {
  AdmissionStatement,
  CertificateStatement,
} from '../../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../../harness.ts'
import {
  ADMISSION,
  DAY,
  delegation,
  delegationBy,
  hand,
  member,
  NOW,
  OPERATOR,
  operator,
  receiptBy,
  secret,
  trustStoreOf,
} from '../cluster.ts'
import { a, b, base, c, digests, onNode, trustStoreWithA } from '../members.ts'

const test = suite('cluster/identity/trust/certificates')

const node = member('node')
/** Expired seeds of the cluster's operator. */
const over = Array.from({ length: 8 }, (_, index) =>
  delegationBy({ name: `over ${index}`, notBefore: NOW - 9 * DAY, notAfter: NOW - 2 * DAY }),
)

/**
 * Two certificates for the node from one seed. An attacker could vary the signature's nonce. Here
 * they differ in the right to coordinate.
 */
function pairOf(by = delegation): [CertificateStatement, CertificateStatement] {
  const of = (mayCoordinate: boolean) =>
    makeCertificate(hand(ADMISSION), by, node.id, mayCoordinate)
  const pair = [of(true), of(false)].toSorted((x, y) => (x.digest < y.digest ? -1 : 1))
  return pair as [CertificateStatement, CertificateStatement]
}

const [low, high] = pairOf()
const lowNode = { ...node, certificate: low }
const highNode = { ...node, certificate: high }

function held(trustStore: TrustStore): string[] {
  return digests([...trustStore.statements()])
}

test('certificates from expired seeds, sent in advance, do not lock a node out', () => {
  const trustStore = trustStoreWithA(
    ...over,
    ...over.slice(0, 4).map((by) => member('node', by).certificate),
  )
  assert.equal(trustStore.add(node.certificate).kind, 'new')
  assert.ok(trustStore.judge(node.id, NOW))
  assert.equal(trustStore.certificateOf(node.id)?.digest, node.certificate.digest)
})

test('certificates from revoked seeds with a later expiry do not lock a node out', () => {
  const taken = Array.from({ length: 4 }, (_, index) =>
    delegationBy({
      name: `taken ${index}`,
      admissionKey: publicKeyOf(secret(`taken ${index}`)),
      notAfter: NOW + 99 * DAY,
    }),
  )
  const words = taken.map(({ body: { admissionKey: key } }) =>
    makeRevocation(hand(OPERATOR), { kind: 'admission', key }, NOW - DAY),
  )
  const forged = taken.map((by, index) => member('node', by, secret(`taken ${index}`)).certificate)
  for (const order of [
    [...taken, ...words, ...forged],
    [...taken, ...forged, ...words],
  ]) {
    const trustStore = trustStoreWithA(...order)
    assert.equal(trustStore.add(node.certificate).kind, 'new')
    assert.ok(trustStore.judge(node.id, NOW))
  }
})

test('one certificate per node and seed is stored, regardless of arrival order', () => {
  for (const order of [
    [low, high],
    [high, low],
  ]) {
    const trustStore = trustStoreWithA()
    for (const statement of order) trustStore.add(statement)
    const own = [...trustStore.statements()].filter(
      (each) => each.kind === 'certificate' && each.body.nodeId === node.id,
    )
    assert.deepEqual(digests(own), [low.digest])
  }
})

test('an evicted certificate is reported, and its replacement keeps the node a member', () => {
  const trustStore = trustStoreWithA(high)
  assert.ok(trustStore.judge(node.id, NOW))
  const added = trustStore.add(low)
  assert.ok(added.kind === 'new')
  assert.deepEqual(digests(added.dropped), [high.digest])
  trustStore.add(onNode(b))
  assert.equal(trustStore.standing(node.id), 'admitted')
  assert.equal(trustStore.certificateOf(node.id)?.digest, low.digest)
})

test('a certificate that a receipt names wins over one with a lower digest', () => {
  const receipt = receiptBy(a, highNode)
  const trustStore = trustStoreWithA(low)
  assert.deepEqual(trustStore.add(high), { kind: 'refused', reason: 'bound' })
  assert.deepEqual(trustStore.add(receipt), { kind: 'missing', digests: [high.digest] })
  assert.equal(trustStore.add(high).kind, 'new')
  assert.equal(trustStore.add(receipt).kind, 'new')
  assert.deepEqual(trustStore.add(low), { kind: 'refused', reason: 'bound' })
  assert.equal(trustStore.certificateOf(node.id)?.digest, high.digest)
})

test('an untrusted receipt gives a certificate no priority', () => {
  const liar = { ...a, secret: secret('liar') }
  for (const receipt of [
    receiptBy(b, highNode),
    receiptBy(liar, highNode),
    receiptBy(a, highNode, NOW + 8 * DAY),
  ]) {
    const trustStore = trustStoreWithA(low)
    assert.notEqual(trustStore.add(receipt).kind, 'new')
    assert.deepEqual(trustStore.add(high), { kind: 'refused', reason: 'bound' })
  }
})

test('a joining node adopts the certificate that its acceptor has for it', () => {
  const own = { ...node, certificate: high }
  const trustStore = trustStoreOf('node', [...base, low, a.certificate])
  const receipt = receiptBy(a, own)
  assert.equal(trustStore.add(receipt).kind, 'missing')
  assert.equal(trustStore.add(high).kind, 'new')
  assert.equal(trustStore.add(receipt).kind, 'new')
  assert.equal(trustStore.standing(a.id), 'admitted')
})

test('a stored certificate is restored even if one with a lower digest precedes it', () => {
  const receipts = [receiptBy(a, member('me')), receiptBy(a, highNode)]
  const credentials = [low, high, ...receipts, member('me').certificate, a.certificate]
  const trustStore = trustStoreOf('me', [...credentials, ...base.toReversed()])
  assert.equal(trustStore.standing(node.id), 'admitted')
  assert.equal(trustStore.certificateOf(node.id)?.digest, high.digest)
})

/** Two certificates per seed for one node, receipts for several, and revocations of acceptors. */
const STORY: readonly AdmissionStatement[] = (() => {
  const delegations = Array.from({ length: 3 }, (_, index) =>
    delegationBy({ name: `good ${index}` }),
  )
  const pairs = [...delegations, ...over].map((by) => pairOf(by))
  const [first, second] = pairs as [(typeof pairs)[0], (typeof pairs)[0]]
  return [
    operator,
    delegation,
    ...delegations,
    ...over,
    ...[a, b, c].map(({ certificate }) => certificate),
    low,
    high,
    ...pairs.flat(),
    receiptBy(a, b, NOW),
    receiptBy(a, c, NOW + 1),
    receiptBy(a, highNode, NOW + 9),
    receiptBy(b, lowNode, NOW + 3),
    receiptBy(c, { ...node, certificate: first[1] }, NOW + 2),
    receiptBy(b, { ...node, certificate: second[1] }, NOW + 4),
    receiptBy(c, { ...node, certificate: second[0] }, NOW + 1),
    onNode(c, NOW + 2),
  ]
})()

/** Like gossip, offers rejected statements again until nothing changes. */
function settled(order: readonly AdmissionStatement[]): AdmissionStatement[] {
  const trustStore = trustStoreOf('watcher', [...base, a.certificate])
  assert.ok(trustStore.judge(a.id, NOW))
  for (let before = ''; before !== held(trustStore).join();) {
    before = held(trustStore).join()
    for (const statement of [...order, ...order]) trustStore.add(statement)
  }
  return [...trustStore.statements()]
}

async function inAnyOrder(
  all: readonly AdmissionStatement[],
  check: (order: readonly AdmissionStatement[]) => void,
): Promise<void> {
  const orders = fc.shuffledSubarray([...all], { minLength: all.length })
  await fc.assert(fc.property(orders, check), { seed: 20_262, numRuns: 100 })
}

test('the same certificates are stored in every arrival order', async () => {
  const expected = digests(settled(STORY))
  await inAnyOrder(STORY, (order) => assert.deepEqual(digests(settled(order)), expected))
})

test('a reloaded trust store has the same statements, in any order on disk', async () => {
  const kept = settled(STORY)
  // This node has checked no validity period but its own.
  await inAnyOrder(kept, (order) => assert.deepEqual(held(trustStoreOf('a', order)), digests(kept)))
})

test.run()
