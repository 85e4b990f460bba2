// Goal: membership depends only on the statements, not on their order. Method: small clusters with
// known keys, shuffled with a fixed seed.

import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { makeCertificate, makeRevocation } from '../../../../agent/src/cluster/identity/issue.ts'
import { publicKeyOf } from '../../../../agent/src/cluster/identity/keys.ts'
import type { AdmissionStatement } from '../../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../../harness.ts'
import {
  ADMISSION,
  DAY,
  delegation,
  delegationBy,
  hand,
  type Member,
  member,
  NOW,
  operator,
  operatorBy,
  ROOT,
  receiptBy,
  secret,
  trustStoreOf,
} from '../cluster.ts'
import { a, b, base, c, d, digests, me, onNode, onOperator, trustStoreWithA } from '../members.ts'

const test = suite('cluster/identity/trust/trust-store')

test('a node is unknown, then unjudged, then admitted', () => {
  const trustStore = trustStoreOf('me', base)
  assert.equal(trustStore.standing(a.id), 'unknown')
  trustStore.add(a.certificate)
  assert.equal(trustStore.standing(a.id), 'unjudged')
  assert.ok(trustStore.judge(a.id, NOW))
  assert.equal(trustStore.standing(a.id), 'admitted')
  assert.ok(!trustStore.judge(a.id, NOW))
})

test('a node admits itself without a receipt', () => {
  assert.equal(trustStoreOf('me', [...base, me.certificate]).standing(me.id), 'admitted')
})

const operatorEnds = operatorBy({ notAfter: NOW + DAY })
const DATES: [what: string, date: number, isGood: boolean, by?: typeof delegation][] = [
  ['before the delegation begins', NOW - DAY - 1, false],
  ['at its first second', NOW - DAY, true],
  ['at its last second', NOW + 7 * DAY, true],
  ['after it', NOW + 7 * DAY + 1, false],
  ['ten years late', NOW + 3650 * DAY, false],
  ['ten years early', NOW - 3650 * DAY, false],
  ['after the operator ends', NOW + 2 * DAY, false, delegationBy({}, operatorEnds)],
]

for (const [what, date, isGood, by = delegation] of DATES) {
  test(`a node whose dates are checked ${what} is ${isGood ? '' : 'not '}admitted`, () => {
    const node = member('node', by)
    const trustStore = trustStoreOf('me', [operator, operatorEnds, by, node.certificate])
    assert.equal(trustStore.judge(node.id, date), isGood)
    assert.equal(trustStore.standing(node.id), isGood ? 'admitted' : 'unjudged')
  })
}

test("setting the clock back behind an operator's signed date revives no seed", () => {
  const trustStore = trustStoreOf('me', [...base, a.certificate])
  trustStore.add(onNode(b, NOW + 8 * DAY))
  assert.equal(trustStore.newestDate(), NOW + 8 * DAY)
  assert.ok(!trustStore.judge(a.id, NOW))
})

test("an operator's dates are capped at its certificate's expiry, in any order", () => {
  const [wrong, shortCertificate, longCertificate] = [
    onNode(b, NOW + 3650 * DAY),
    operatorBy({ notAfter: NOW + 5 * DAY, name: 'short' }),
    operatorBy({ notAfter: NOW + 6 * DAY, name: 'long' }),
  ]
  for (const order of [
    [shortCertificate, wrong, longCertificate],
    [longCertificate, shortCertificate, wrong],
  ]) {
    assert.equal(trustStoreOf('me', order).newestDate(), NOW + 6 * DAY)
  }
})

test('a wrong year in a root revocation shortens each seed by at most a day', () => {
  const lost = { kind: 'operator' as const, key: publicKeyOf(secret('lost')) }
  const wrong = makeRevocation(hand(ROOT), lost, NOW + 3650 * DAY)
  const fresh = delegationBy({ name: 'fresh', notBefore: NOW, notAfter: NOW + 7 * DAY })
  const node = member('node', fresh)
  for (const order of [
    [fresh, node.certificate, wrong],
    [wrong, fresh, node.certificate],
  ]) {
    const trustStore = trustStoreOf('me', [...base, ...order])
    assert.equal(trustStore.newestDate(), NOW + DAY)
    assert.ok(trustStore.judge(node.id, NOW))
  }
  // The cap moves with the dates that operators and members sign later.
  const trustStore = trustStoreOf('me', [...base, wrong, onNode(b, NOW + 3 * DAY)])
  assert.equal(trustStore.newestDate(), NOW + 4 * DAY)
})

test('no single member can advance the time floor with its receipts', () => {
  const far = NOW + 6 * DAY
  const trustStore = trustStoreWithA(receiptBy(a, b, far), receiptBy(a, c, far + 1))
  assert.equal(trustStore.newestDate(), 0)
  trustStore.add(receiptBy(b, a, NOW + 5))
  assert.equal(trustStore.newestDate(), NOW + 5)
})

test("a member's dates stop counting once it is revoked as of an earlier date", () => {
  const far = NOW + 6 * DAY
  const trustStore = trustStoreWithA(
    receiptBy(a, b, NOW),
    receiptBy(a, c, far),
    receiptBy(b, c, far),
  )
  assert.equal(trustStore.newestDate(), far)
  trustStore.add(onNode(a, NOW + 1))
  trustStore.add(onNode(b, NOW + 1))
  assert.equal(trustStore.newestDate(), NOW + 1)
})

test("a receipt dated outside its chain's validity period is invalid", () => {
  for (const date of [NOW - 3650 * DAY, NOW + 8 * DAY]) {
    const trustStore = trustStoreWithA()
    assert.deepEqual(trustStore.add(receiptBy(a, b, date)), { kind: 'refused', reason: 'rights' })
    assert.equal(trustStore.standing(b.id), 'unjudged')
  }
})

test("a member's receipt admits a node regardless of the current date", () => {
  const trustStore = trustStoreWithA(receiptBy(a, b))
  assert.equal(trustStore.standing(b.id), 'admitted')
  assert.equal(trustStore.receipts(b.id), 1)
})

test('acceptance is transitive', () => {
  const trustStore = trustStoreWithA(receiptBy(a, b), receiptBy(b, c))
  assert.equal(trustStore.standing(c.id), 'admitted')
})

test('a receipt for a certificate that is not stored waits for it', () => {
  const other = member('b', delegationBy({ name: 'other' }))
  const verdict = trustStoreWithA().add(receiptBy(a, other))
  assert.deepEqual(verdict, { kind: 'missing', digests: [other.certificate.digest] })
})

test('two nodes that vouch for each other admit nobody', () => {
  const trustStore = trustStoreOf('me', [...base, a.certificate, b.certificate])
  assert.equal(trustStore.add(receiptBy(a, b)).kind, 'missing')
  assert.equal(trustStore.add(receiptBy(b, a)).kind, 'missing')
  assert.equal(trustStore.standing(a.id), 'unjudged')
})

test('the three earliest receipts are stored, in any arrival order', () => {
  const names = Array.from({ length: 6 }, (_, index) => member(`acceptor ${index}`))
  const node = member('node')
  const receipts = names.map((acceptor, index) => receiptBy(acceptor, node, NOW + index))
  for (const order of [receipts, receipts.toReversed()]) {
    const trustStore = trustStoreOf('me', [
      ...base,
      node.certificate,
      ...names.map((each) => each.certificate),
    ])
    for (const { id } of names) trustStore.judge(id, NOW)
    for (const receipt of order) trustStore.add(receipt)
    const held = [...trustStore.statements()].filter(({ kind }) => kind === 'receipt')
    assert.deepEqual(held.map(({ digest }) => digest).toSorted(), digests(receipts.slice(0, 3)))
    assert.deepEqual(trustStore.add(receipts[5] as AdmissionStatement), refused('bound'))
  }
})

test('a member has one receipt for a node, the earliest', () => {
  const trustStore = trustStoreWithA(receiptBy(a, b, NOW + 5))
  assert.deepEqual(trustStore.add(receiptBy(a, b, NOW + 6)), refused('bound'))
  const verdict = trustStore.add(receiptBy(a, b, NOW))
  assert.ok(verdict.kind === 'new')
  assert.deepEqual(digests(verdict.dropped), digests([receiptBy(a, b, NOW + 5)]))
  assert.equal(trustStore.receipts(b.id), 1)
})

function refused(reason: string) {
  return { kind: 'refused', reason }
}

test('a joining node trusts its acceptor and the nodes that it accepted', () => {
  const credentials = [...base, me.certificate, a.certificate, b.certificate]
  const trustStore = trustStoreOf('me', credentials)
  assert.equal(trustStore.add(receiptBy(a, me)).kind, 'new')
  assert.equal(trustStore.standing(a.id), 'admitted')
  assert.equal(trustStore.add(receiptBy(a, b)).kind, 'new')
  assert.equal(trustStore.standing(b.id), 'admitted')
})

test('a joining node trusts only the first unknown acceptor', () => {
  const trustStore = trustStoreOf('me', [...base, me.certificate, a.certificate, b.certificate])
  trustStore.add(receiptBy(a, me))
  assert.equal(trustStore.add(receiptBy(b, me)).kind, 'missing')
  assert.equal(trustStore.standing(b.id), 'unjudged')
})

test('a node that already has a receipt does not trust an unknown acceptor', () => {
  const held = [...base, me.certificate, a.certificate, b.certificate, receiptBy(a, me)]
  const trustStore = trustStoreOf('me', held)
  assert.equal(trustStore.standing(a.id), 'admitted')
  assert.equal(trustStore.add(receiptBy(b, me)).kind, 'missing')
  assert.equal(trustStore.standing(b.id), 'unjudged')
})

test('a certificate can deny the right to coordinate even if the seed has no limit', () => {
  const meek = makeCertificate(hand(ADMISSION), delegation, d.id, false)
  const trustStore = trustStoreWithA(meek, receiptBy(a, { ...d, certificate: meek }))
  assert.equal(trustStore.standing(d.id), 'admitted')
  assert.deepEqual([trustStore.mayCoordinate(a.id), trustStore.mayCoordinate(d.id)], [true, false])
})

test('only a member that accepted us can vouch for others', () => {
  const trustStore = trustStoreOf('me', [
    ...base,
    ...[a, b, c, me].map(({ certificate }) => certificate),
  ])
  assert.ok(!trustStore.believe(a.id, b.id, NOW))
  for (const receipt of [receiptBy(a, me), receiptBy(a, c)]) trustStore.add(receipt)
  assert.ok(!trustStore.believe(c.id, b.id, NOW))
  assert.ok(trustStore.believe(a.id, b.id, NOW))
  assert.equal(trustStore.standing(b.id), 'admitted')
})

for (const [when, date, standing] of [
  ['before it said so', NOW - 1, 'unjudged'],
  ['later', NOW + 1, 'admitted'],
] as const) {
  test(`if its voucher is revoked from a date ${when}, a node is ${standing}`, () => {
    const certificates = [a, b, me].map(({ certificate }) => certificate)
    const trustStore = trustStoreOf('me', [
      ...base,
      ...certificates,
      receiptBy(a, me, NOW - DAY / 2),
    ])
    assert.ok(trustStore.believe(a.id, b.id, NOW))
    trustStore.add(onNode(a, date))
    assert.equal(trustStore.standing(b.id), standing)
  })
}

const three = delegationBy({ mostJoins: 3, name: 'three' })

test('the newest joins beyond the limit are quarantined, in any arrival order', () => {
  const nodes = Array.from({ length: 6 }, (_, index) => member(`node ${index}`, three))
  const receipts = nodes.map((node, index) => receiptBy(a, node, NOW + index))
  for (const order of [receipts, receipts.toReversed()]) {
    const trustStore = trustStoreWithA(
      three,
      ...nodes.map(({ certificate }) => certificate),
      ...order,
    )
    const standings = nodes.map(({ id }) => trustStore.standing(id))
    const [good, bad] = ['admitted', 'quarantined']
    assert.deepEqual(standings, [good, good, good, bad, bad, bad])
    assert.ok(!trustStore.mayCoordinate(nodes[3]?.id ?? ''))
  }
})

test('both nodes are reported as affected when an earlier join displaces a later', () => {
  const one = delegationBy({ mostJoins: 1, name: 'one' })
  const [later, earlier] = [member('later', one), member('earlier', one)]
  const trustStore = trustStoreWithA(
    one,
    later.certificate,
    receiptBy(a, later, NOW + 1),
    earlier.certificate,
  )
  assert.equal(trustStore.standing(later.id), 'admitted')
  const added = trustStore.add(receiptBy(a, earlier, NOW))
  assert.ok(added.kind === 'new')
  assert.deepEqual(added.affected.toSorted(), [earlier.id, later.id].toSorted())
  assert.equal(trustStore.standing(later.id), 'quarantined')
})

test('the lower digest wins between two nodes accepted in the same second', () => {
  const one = delegationBy({ mostJoins: 1, name: 'one' })
  const [x, y] = [member('x', one), member('y', one)]
  const receipts = [receiptBy(a, x), receiptBy(a, y)]
  const [first] = receipts.toSorted((p, q) => (p.digest < q.digest ? -1 : 1))
  for (const order of [receipts, receipts.toReversed()]) {
    const trustStore = trustStoreWithA(one, x.certificate, y.certificate, ...order)
    for (const { id } of [x, y]) {
      const isFirst = first?.body.nodeId === id
      assert.equal(trustStore.standing(id), isFirst ? 'admitted' : 'quarantined')
    }
  }
})

test('of two hundred identities from one seed three have rights', () => {
  const many = Array.from({ length: 200 }, (_, index) => member(`flood ${index}`, three))
  const trustStore = trustStoreWithA(three)
  for (const [index, node] of many.entries()) {
    trustStore.add(node.certificate)
    trustStore.add(receiptBy(a, node, NOW + index))
  }
  assert.equal(many.filter(({ id }) => trustStore.standing(id) === 'admitted').length, 3)
})

test('a node with certificates from two seeds counts against the accepted one', () => {
  const one = delegationBy({ mostJoins: 1, name: 'one' })
  const [x, y] = [member('x', one), member('y', one)]
  // Among unchecked certificates, the lowest digest is preferred.
  const delegations = Array.from({ length: 64 }, (_, index) =>
    delegationBy({ name: `other ${index}` }),
  )
  const isLower = (by: typeof one) => member('x', by).certificate.digest < x.certificate.digest
  const delegation = delegations.find(isLower) ?? one
  const second = member('x', delegation).certificate
  const receipts = [receiptBy(a, x, NOW), receiptBy(a, y, NOW + 1)]
  const credentials = [x.certificate, y.certificate, second]
  for (const order of [
    [...credentials, ...receipts],
    [x.certificate, y.certificate, ...receipts, second],
  ]) {
    const trustStore = trustStoreWithA(one, delegation, ...order)
    assert.equal(trustStore.certificateOf(x.id)?.digest, x.certificate.digest)
    assert.equal(trustStore.standing(y.id), 'quarantined')
  }
})

test('the date check chooses the unexpired one of two certificates', () => {
  const over = Array.from({ length: 64 }, (_, index) =>
    delegationBy({ notBefore: NOW - 9 * DAY, notAfter: NOW - 2 * DAY, name: `over ${index}` }),
  )
  const old = over.find((by) => member('a', by).certificate.digest < a.certificate.digest)
  assert.ok(old)
  const trustStore = trustStoreOf('me', [...base, old, member('a', old).certificate, a.certificate])
  assert.ok(trustStore.judge(a.id, NOW))
  assert.equal(trustStore.certificateOf(a.id)?.digest, a.certificate.digest)
})

test("the certificate grants the right to coordinate, within its seed's limit", () => {
  const two = delegationBy({ mostCoordinators: 1, name: 'two' })
  const meek = makeCertificate(hand(ADMISSION), two, member('meek').id, false)
  const [x, y] = [member('x', two), member('y', two)]
  const trustStore = trustStoreWithA(two, meek, x.certificate, y.certificate)
  trustStore.add({ ...receiptBy(a, { ...member('meek'), certificate: meek }, NOW) })
  trustStore.add(receiptBy(a, x, NOW + 1))
  trustStore.add(receiptBy(a, y, NOW + 2))
  const may = [member('meek'), x, y].map(({ id }) => trustStore.mayCoordinate(id))
  assert.deepEqual(may, [false, true, false])
})

test('the delegation limits the roles, and an empty list allows all', () => {
  const web = delegationBy({ roles: ['web'], name: 'web' })
  const x = member('x', web)
  const trustStore = trustStoreWithA(web, x.certificate)
  assert.deepEqual(trustStore.rolesOf(x.id), ['web'])
  assert.equal(trustStore.rolesOf(a.id), undefined)
})

/** A cluster's whole history, ending in conflicting statements. */
const STORY: readonly AdmissionStatement[] = (() => {
  const nodes = Array.from({ length: 6 }, (_, index) => member(`story ${index}`, three))
  const other = delegationBy({ name: 'spare' })
  return [
    ...base,
    three,
    other,
    ...[a, b, c, d].map(({ certificate }) => certificate),
    ...nodes.map(({ certificate }) => certificate),
    member('story 0', other).certificate,
    receiptBy(a, b, NOW),
    receiptBy(b, a, NOW + 1),
    receiptBy(b, c, NOW + 10),
    receiptBy(c, d, NOW + 20),
    receiptBy(b, d, NOW + 40),
    ...nodes.map((node, index) => receiptBy(index % 2 === 0 ? b : a, node, NOW + index)),
    ...nodes.map((node, index) => receiptBy(c, node, NOW + 3 - index)),
    onNode(b, NOW + 30),
    onNode(nodes[1] as Member, NOW + 2),
    onOperator(NOW + 35),
    onNode(c, NOW + 36),
  ]
})()

/** Like gossip, offers rejected statements again until nothing changes. */
function settled(order: readonly AdmissionStatement[]): unknown {
  const trustStore = trustStoreOf('watcher', [...base, a.certificate])
  assert.ok(trustStore.judge(a.id, NOW))
  const held = () => digests([...trustStore.statements()])
  for (let before = ''; before !== held().join();) {
    before = held().join()
    for (const statement of order) trustStore.add(statement)
  }
  const ids = new Set(
    STORY.flatMap((statement) => (statement.kind === 'certificate' ? [statement.body.nodeId] : [])),
  )
  const of = (id: string) => [
    trustStore.standing(id),
    trustStore.mayCoordinate(id),
    trustStore.receipts(id),
  ]
  return { held: held(), standings: [...ids].toSorted().map(of) }
}

test('the same statements give the same members in every order', async () => {
  const expected = settled(STORY)
  const orders = fc.shuffledSubarray([...STORY], { minLength: STORY.length })
  await fc.assert(
    fc.property(orders, (order) => assert.deepEqual(settled(order), expected)),
    { seed: 20_261, numRuns: 60 },
  )
})

test('adding all statements again changes nothing', () => {
  const trustStore = trustStoreOf('watcher', [...base, a.certificate])
  trustStore.judge(a.id, NOW)
  for (const statement of [...STORY, ...STORY, ...STORY]) trustStore.add(statement)
  for (const statement of STORY) {
    assert.notEqual(trustStore.add(statement).kind, 'new', statement.kind)
  }
})

test.run()
