// Goal: a revocation is permanent and removes exactly the right nodes, in any arrival order.
// Method: a small cluster with known keys.
import assert from 'node:assert/strict'
import { publicKeyOf } from '../../../../agent/src/cluster/identity/keys.ts'
import { suite } from '../../../harness.ts'
import { DAY, delegationBy, member, NOW, receiptBy, secret, trustStoreOf } from '../cluster.ts'
import {
  a,
  b,
  base,
  c,
  d,
  digests,
  onNode,
  onOperator,
  onSeed,
  trustStoreWithA,
} from '../members.ts'

const test = suite('cluster/identity/trust/revocations')

test('a revoked node stays revoked, even with a new certificate from a valid seed', () => {
  const trustStore = trustStoreWithA(onNode(a))
  assert.equal(trustStore.standing(a.id), 'revoked')
  const again = delegationBy({ name: 'again' })
  trustStore.add(again)
  trustStore.add(member('a', again).certificate)
  assert.equal(trustStore.standing(a.id), 'revoked')
  assert.ok(!trustStore.judge(a.id, NOW))
  assert.ok(!trustStore.mayCoordinate(a.id))
})

test('a node that was revoked in advance cannot join', () => {
  const trustStore = trustStoreOf('me', [...base, onNode(d)])
  assert.equal(trustStore.standing(d.id), 'revoked')
  trustStore.add(d.certificate)
  assert.ok(!trustStore.judge(d.id, NOW))
})

test("a revoked member's receipts are valid only if dated before the revocation", () => {
  const before = receiptBy(a, b, NOW - 1)
  const after = receiptBy(a, c, NOW)
  for (const order of [
    [before, after, onNode(a)],
    [onNode(a), before, after],
  ]) {
    const trustStore = trustStoreWithA()
    for (const statement of order) trustStore.add(statement)
    assert.equal(trustStore.standing(b.id), 'admitted')
    assert.equal(trustStore.standing(c.id), 'unjudged')
    const held = [...trustStore.statements()].filter(({ kind }) => kind === 'receipt')
    assert.deepEqual(digests(held), digests([before]))
  }
})

test('a node without a valid receipt loses membership, as do the nodes it accepted', () => {
  const trustStore = trustStoreWithA(receiptBy(a, b, NOW), receiptBy(b, c, NOW + 1))
  assert.equal(trustStore.standing(c.id), 'admitted')
  const verdict = trustStore.add(onNode(a, NOW))
  assert.ok(verdict.kind === 'new')
  assert.equal(verdict.dropped.length, 2)
  assert.deepEqual(verdict.affected.toSorted(), [a.id, b.id, c.id].toSorted())
  assert.deepEqual(
    [a, b, c].map(({ id }) => trustStore.standing(id)),
    ['revoked', 'unjudged', 'unjudged'],
  )
})

test('revoking a non-member does not make its earlier receipts valid', () => {
  const trustStore = trustStoreWithA(onNode(b))
  assert.equal(trustStore.add(receiptBy(b, c, NOW - DAY)).kind, 'missing')
  assert.equal(trustStore.standing(c.id), 'unjudged')
})

test('a revoked seed lets nobody in any more, and what it has let in stays', () => {
  const trustStore = trustStoreWithA(onSeed(false))
  assert.equal(trustStore.standing(a.id), 'admitted')
  assert.ok(!trustStore.judge(b.id, NOW))
})

test('a revoked seed takes what it has let in with it where that is asked', () => {
  const other = secret('other seed')
  const spare = delegationBy({ admissionKey: publicKeyOf(other), name: 'spare' })
  const kept = member('kept', spare, other)
  const trustStore = trustStoreWithA(spare, kept.certificate, receiptBy(a, b))
  assert.ok(trustStore.judge(kept.id, NOW))
  const verdict = trustStore.add(onSeed(true))
  assert.ok(verdict.kind === 'new')
  assert.deepEqual(verdict.affected.toSorted(), [a.id, b.id, c.id].toSorted())
  assert.deepEqual(
    [a, b, kept].map(({ id }) => trustStore.standing(id)),
    ['revoked', 'revoked', 'admitted'],
  )
})

test('a node stays a member through a valid certificate from another seed', () => {
  const other = secret('other seed')
  const spare = delegationBy({ admissionKey: publicKeyOf(other), name: 'spare' })
  const trustStore = trustStoreWithA(spare, member('a', spare, other).certificate, onSeed(true))
  assert.equal(trustStore.standing(a.id), 'unjudged')
  assert.ok(trustStore.judge(a.id, NOW))
})

test('a revoked operator admits nobody, and its nodes are revoked on request', () => {
  const stays = trustStoreWithA(onOperator(NOW))
  assert.equal(stays.standing(a.id), 'admitted')
  assert.ok(!stays.judge(b.id, NOW))
  assert.equal(trustStoreWithA(onOperator(NOW, true)).standing(a.id), 'revoked')
})

test("an operator's revocations are valid only if dated before its own", () => {
  for (const isLast of [true, false]) {
    const words = [onNode(a, NOW - 1), onNode(b, NOW), onNode(c, NOW + 1)]
    const order = isLast ? [...words, onOperator(NOW)] : [onOperator(NOW), ...words]
    const trustStore = trustStoreWithA()
    for (const statement of order) trustStore.add(statement)
    assert.deepEqual(
      [a, b, c].map(({ id }) => trustStore.standing(id)),
      ['revoked', 'unjudged', 'unjudged'],
    )
  }
})

test.run()
