// Which operator keys are reported, and what is taken from other members' reports.
import assert from 'node:assert/strict'
import {
  keyRisks,
  lastGoodOf,
  memberRisks,
} from '../../../../agent/src/cluster/agent/control/protection.ts'
import type { MemberView } from '../../../../agent/src/cluster/node/member-view.ts'
import { suite } from '../../../harness.ts'

const test = suite('cluster/agent/control/protection')

const DAY_S = 86_400
const key = (name: string, from: number, to: number) => ({
  name,
  operatorKey: Buffer.from(name),
  notBefore: from * DAY_S,
  notAfter: to * DAY_S,
})
const warned = (day: number, ...keys: ReturnType<typeof key>[]): string[] =>
  keyRisks(keys, day * DAY_S).map(({ what }) => what.split(' ').slice(5, 7).join(' '))
const member = (state: string, web: object) =>
  ({ state, details: { cluster: { roles: { web } } } }) as unknown as MemberView

test('a key is reported 30 days ahead, until it is renewed', () => {
  assert.deepEqual(warned(334, key('a', 0, 365)), [])
  assert.deepEqual(warned(336, key('a', 0, 365), key('b', 0, 900)), ['a expires'])
  assert.deepEqual(warned(400, key('a', 0, 365)), ['a expired'])
  assert.deepEqual(warned(336, key('a', 0, 700), key('a', 0, 365)), [])
})

test('a short-lived or expired key is no risk beside a valid one', () => {
  assert.deepEqual(warned(400, key('a', 0, 365), key('b', 0, 900), key('c', 399, 406)), [])
})

test('reports of members that are up are merged, without names that would break the metrics', () => {
  const warnings = [{ what: 'full', fix: 'delete' }]
  const members = [
    member('alive', { warnings, lastGood: { dump: 9, 'a"b': 1 } }),
    member('alive', { warnings, lastGood: { dump: 5 } }),
    member('dead', { warnings: [{ what: 'old', fix: '' }], lastGood: { dump: 0 } }),
  ]
  assert.deepEqual(memberRisks(members), [{ source: 'web', what: 'web: full', fix: 'delete' }])
  assert.deepEqual(lastGoodOf(members), [{ role: 'web', kind: 'dump', atS: 9 }])
})

test('a warning about a node, and an outage, name all nodes that have it', () => {
  const warnings = [{ what: 'NODE: takes no jobs', fix: 'resume NODE' }]
  const outage = { state: 'ok', isOutage: true, message: 'no answer' }
  const members = [
    { ...member('alive', { warnings }), name: 'a' },
    { ...member('alive', { warnings, ...outage }), name: 'b' },
    { ...member('alive', { ...outage, state: 'waiting', message: 'waiting' }), name: 'c' },
  ]
  assert.deepEqual(memberRisks(members), [
    { source: 'web', what: 'web: a, b: takes no jobs', fix: 'resume a' },
    {
      source: 'web',
      what: 'web: b: no answer',
      fix: 'it is being retried; see: cluster-os logs web',
    },
  ])
})

test.run()
