// Goal: a revocation is permanent and removes exactly the right nodes, in any arrival order.
// Method: a small cluster with known keys.
import assert from 'node:assert/strict'
import { publicKeyOf } from '../../../../agent/src/cluster/identity/keys.ts'
import { suite } from '../../../harness.ts'
import { bookOf, DAY, delegationBy, member, NOW, receiptBy, secret } from '../cluster.ts'
import { a, b, base, bookWithA, c, d, digests, onNode, onOperator, onSeed } from '../members.ts'

const test = suite('cluster/identity/trust/revocations')

test('a revoked node stays revoked, even with a new certificate from a valid seed', () => {
  const book = bookWithA(onNode(a))
  assert.equal(book.standing(a.id), 'revoked')
  const again = delegationBy({ name: 'again' })
  book.add(again)
  book.add(member('a', again).certificate)
  assert.equal(book.standing(a.id), 'revoked')
  assert.ok(!book.judge(a.id, NOW))
  assert.ok(!book.mayCoordinate(a.id))
})

test('a node that was revoked in advance cannot join', () => {
  const book = bookOf('me', [...base, onNode(d)])
  assert.equal(book.standing(d.id), 'revoked')
  book.add(d.certificate)
  assert.ok(!book.judge(d.id, NOW))
})

test("a revoked member's receipts are valid only if dated before the revocation", () => {
  const before = receiptBy(a, b, NOW - 1)
  const after = receiptBy(a, c, NOW)
  for (const order of [
    [before, after, onNode(a)],
    [onNode(a), before, after],
  ]) {
    const book = bookWithA()
    for (const statement of order) book.add(statement)
    assert.equal(book.standing(b.id), 'admitted')
    assert.equal(book.standing(c.id), 'unjudged')
    const held = [...book.statements()].filter(({ kind }) => kind === 'receipt')
    assert.deepEqual(digests(held), digests([before]))
  }
})

test('a node without a valid receipt loses membership, as do the nodes it accepted', () => {
  const book = bookWithA(receiptBy(a, b, NOW), receiptBy(b, c, NOW + 1))
  assert.equal(book.standing(c.id), 'admitted')
  const verdict = book.add(onNode(a, NOW))
  assert.ok(verdict.kind === 'new')
  assert.equal(verdict.dropped.length, 2)
  assert.deepEqual(verdict.affected.toSorted(), [a.id, b.id, c.id].toSorted())
  assert.deepEqual(
    [a, b, c].map(({ id }) => book.standing(id)),
    ['revoked', 'unjudged', 'unjudged'],
  )
})

test('revoking a non-member does not make its earlier receipts valid', () => {
  const book = bookWithA(onNode(b))
  assert.equal(book.add(receiptBy(b, c, NOW - DAY)).kind, 'missing')
  assert.equal(book.standing(c.id), 'unjudged')
})

test('a revoked seed lets nobody in any more, and what it has let in stays', () => {
  const book = bookWithA(onSeed(false))
  assert.equal(book.standing(a.id), 'admitted')
  assert.ok(!book.judge(b.id, NOW))
})

test('a revoked seed takes what it has let in with it where that is asked', () => {
  const other = secret('other seed')
  const spare = delegationBy({ admissionKey: publicKeyOf(other), name: 'spare' })
  const kept = member('kept', spare, other)
  const book = bookWithA(spare, kept.certificate, receiptBy(a, b))
  assert.ok(book.judge(kept.id, NOW))
  const verdict = book.add(onSeed(true))
  assert.ok(verdict.kind === 'new')
  assert.deepEqual(verdict.affected.toSorted(), [a.id, b.id, c.id].toSorted())
  assert.deepEqual(
    [a, b, kept].map(({ id }) => book.standing(id)),
    ['revoked', 'revoked', 'admitted'],
  )
})

test('a node stays a member through a valid certificate from another seed', () => {
  const other = secret('other seed')
  const spare = delegationBy({ admissionKey: publicKeyOf(other), name: 'spare' })
  const book = bookWithA(spare, member('a', spare, other).certificate, onSeed(true))
  assert.equal(book.standing(a.id), 'unjudged')
  assert.ok(book.judge(a.id, NOW))
})

test('a revoked operator admits nobody, and its nodes are revoked on request', () => {
  const stays = bookWithA(onOperator(NOW))
  assert.equal(stays.standing(a.id), 'admitted')
  assert.ok(!stays.judge(b.id, NOW))
  assert.equal(bookWithA(onOperator(NOW, true)).standing(a.id), 'revoked')
})

test("an operator's revocations are valid only if dated before its own", () => {
  for (const isLast of [true, false]) {
    const words = [onNode(a, NOW - 1), onNode(b, NOW), onNode(c, NOW + 1)]
    const order = isLast ? [...words, onOperator(NOW)] : [onOperator(NOW), ...words]
    const book = bookWithA()
    for (const statement of order) book.add(statement)
    assert.deepEqual(
      [a, b, c].map(({ id }) => book.standing(id)),
      ['revoked', 'unjudged', 'unjudged'],
    )
  }
})

test.run()
