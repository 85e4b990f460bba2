// Goal: members are still members after a restart, even if their seeds have expired. Method: a
// trust store is built from the statements on one node's disk.
import assert from 'node:assert/strict'
import { suite } from '../../../harness.ts'
import { receiptBy, trustStoreOf } from '../cluster.ts'
import { a, b, base, c, me } from '../members.ts'

const test = suite('cluster/identity/trust/restore')

test("a node's acceptors are still members after it restarts", () => {
  const held = [...base, me.certificate, a.certificate, b.certificate]
  const trustStore = trustStoreOf('me', [...held, receiptBy(a, me), receiptBy(b, me)])
  assert.deepEqual(
    [a, b].map(({ id }) => trustStore.standing(id)),
    ['admitted', 'admitted'],
  )
})

test('stored statements are restored in any order', () => {
  const held = [receiptBy(b, c), receiptBy(a, b), receiptBy(a, me), ...base.toReversed()]
  const certificates = [a, b, c, me].map(({ certificate }) => certificate)
  const trustStore = trustStoreOf('me', [...held, ...certificates])
  assert.deepEqual(
    [a, b, c].map(({ id }) => trustStore.standing(id)),
    ['admitted', 'admitted', 'admitted'],
  )
})

test('nodes that have receipts only from each other are members after a restart', () => {
  const certificates = [a, b, c, me].map(({ certificate }) => certificate)
  const receipts = [receiptBy(a, me), receiptBy(b, c), receiptBy(c, b)]
  const trustStore = trustStoreOf('me', [...base, ...certificates, ...receipts])
  assert.deepEqual(
    [a, b, c].map(({ id }) => trustStore.standing(id)),
    ['admitted', 'admitted', 'admitted'],
  )
})

test.run()
