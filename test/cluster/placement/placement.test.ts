// Names, groups, leaders and addresses follow from what members have signed, and a role's summary
// from what they publish.
import assert from 'node:assert/strict'
import type { MemberView } from '../../../agent/src/cluster/node/member-view.ts'
import { readDetails } from '../../../agent/src/cluster/node/parse-details.ts'
import {
  briefOf,
  type Published,
  type RoleReport,
} from '../../../agent/src/cluster/node/published.ts'
import { choose } from '../../../agent/src/cluster/placement/groups.ts'
import { type PlacementInput, place } from '../../../agent/src/cluster/placement/placement.ts'
import type { NodeId } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { RoleWork } from '../../../agent/src/cluster/reconciler/assignment.ts'
import { summarize } from '../../../agent/src/cluster/rollout/summary.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/placement/placement')

const idOf = (digit: string): NodeId => `ed25519:${digit.repeat(64)}`

const member = (
  digit: string,
  hostname: string,
  cluster: Published = {},
  more: Partial<MemberView> = {},
) =>
  ({
    id: idOf(digit),
    hostname,
    state: 'alive',
    roles: [],
    mayCoordinate: true,
    overlayNetwork: '10.77.0.0/16',
    details: { cluster },
    ...more,
  }) as MemberView

const leader = {
  units: ['web.service'],
  failoverAfterMs: 10_000,
  hasAddress: true,
  state: [],
  nodeRole: 'web-head',
}
const WEB: RoleWork = {
  role: 'web',
  playbook: 'site.yml',
  scope: 'cluster',
  config: 1,
  vars: {},
  isStateful: true,
  version: 'v1',
  service: { after: [], secrets: {}, hasUsers: false, nodeRole: 'web-node', leader },
}

/** Members were accepted a day apart, in the order of their digits. */
const placed = (members: MemberView[], more: Partial<PlacementInput> = {}) =>
  place({
    members,
    works: [WEB],
    groups: {},
    choices: undefined,
    acceptedAt: (id) => 86_400 * Number(id.at(-1)),
    mandateOf: () => ({ term: 5, coordinator: idOf('2') }),
    ...more,
  })

const namesOf = (...args: Parameters<typeof placed>) =>
  placed(...args).members.map(({ name }) => name)
const web = (report: RoleReport): Published => ({ roles: { web: report } })
const lead = (term: number, phase: 'running' | 'released' = 'running') => ({
  lead: { term, phase, failoverAfterMs: 10_000, isReady: true },
})
const READY = { version: 'v1', state: 'ok', isReady: true } as const

test('the older node keeps a shared hostname, also while it is down', () => {
  const both = [member('2', 'ubuntu'), member('1', 'ubuntu', {}, { state: 'dead' })]
  assert.deepEqual(namesOf(both), ['ubuntu-222222', 'ubuntu'])
  assert.deepEqual(namesOf([member('2', 'ubuntu', { name: 'ubuntu-222222' })]), ['ubuntu-222222'])
})

test('of two that were accepted together, the one that joined first keeps the name', () => {
  const both = [member('1', 'ubuntu', { sinceS: 900 }), member('2', 'ubuntu', { sinceS: 100 })]
  assert.deepEqual(namesOf(both, { acceptedAt: () => 1000 }), ['ubuntu-111111', 'ubuntu'])
  assert.deepEqual(namesOf(both), ['ubuntu', 'ubuntu-222222'])
})

test('a published name that is no hostname never becomes a name', () => {
  for (const name of [
    'a\nProlog=/tmp/x',
    'Include /etc/shadow',
    'localhost',
    'all',
    'web',
    '{{ 1 }}',
  ]) {
    assert.deepEqual(namesOf([member('1', 'fine', { name })]), ['node-111111111111'], name)
  }
})

test('groups go by name, by label and by the recorded choice', () => {
  const rack = { details: { labels: { rack: 'a' } } }
  const groups = {
    named: { nodes: ['one'], replaceAfterMs: 1 },
    racked: { labels: { rack: 'a' }, replaceAfterMs: 1 },
    chosen: { count: 1, replaceAfterMs: 1 },
  }
  const choices = { term: 1, sequence: 1, groups: { chosen: [briefOf(idOf('2'))] } }
  const { members } = placed([member('1', 'one'), member('2', 'two', {}, rack)], {
    groups,
    choices,
  })
  assert.deepEqual(
    members.map((each) => each.groups),
    [['named'], ['racked', 'chosen']],
  )
})

test('a choice by count stays, and replaces a node only after its time and where there is a spare', () => {
  const [a, b, c] = ['1', '2', '3'].map((digit) => ({ id: idOf(digit), name: digit, labels: {} }))
  assert.ok(a && b && c)
  const before = { three: [briefOf(c.id), briefOf(b.id)] }
  const next = (present: (typeof a)[], downMs: number) =>
    choose({ three: { count: 2, replaceAfterMs: 1000 } }, before, { present, downMs: () => downMs })
  assert.deepEqual(next([a, b, c], 0), before)
  assert.deepEqual(next([a, b], 999), before)
  assert.deepEqual(next([b], 5000), before)
  assert.deepEqual(next([a, b], 1000), { three: [briefOf(b.id), briefOf(a.id)] })
  assert.deepEqual(next([b], Number.POSITIVE_INFINITY), { three: [briefOf(b.id)] })
})

test('the newest claim leads, and a term that no election has reached claims nothing', () => {
  const members = [
    member('1', 'one', web(lead(3))),
    member('2', 'two', web(lead(5))),
    member('3', 'three', web(lead(99))),
  ]
  const { leaders, members: all, addresses } = placed(members)
  assert.equal(leaders.get('web')?.member.name, 'two')
  assert.deepEqual(
    all.map(({ roles }) => roles.join()),
    ['web-node', 'web-node,web-head', 'web-node'],
  )
  assert.deepEqual(
    all.map((each) => each.serviceAddresses),
    [undefined, [addresses.get('web')], undefined],
  )
  assert.equal(
    placed([members[0] as MemberView, member('2', 'two', web(lead(5, 'released')))]).leaders.size,
    0,
  )
})

test("a role's address steps aside for a member that has it", () => {
  const overlayIpv4 = placed([member('1', 'one')]).addresses.get('web') ?? ''
  assert.match(overlayIpv4, /^10\.77\.\d+\.\d+$/)
  assert.notEqual(
    placed([member('1', 'one', {}, { overlayIpv4 })]).addresses.get('web'),
    overlayIpv4,
  )
})

test('the summary counts members that are up and that the playbook is for', () => {
  const targets = { version: 'v1', isInside: false, nodes: [briefOf(idOf('5'))] }
  const members = [
    member('1', 'old', web({ ...READY, version: 'v0' })),
    member('2', 'head', web({ ...READY, ...lead(5), targets })),
    member('3', 'bad', web({ version: 'v1', state: 'failed', message: 'No space left' })),
    member('4', 'down', web(READY), { state: 'dead' }),
    member('5', 'outside'),
    member('6', 'without-roles', {}, { details: {} }),
  ]
  const { address: _, ...summary } = summarize(WEB, placed(members))
  assert.deepEqual(summary, {
    role: 'web',
    health: 'failed',
    nodes: 3,
    upToDate: 1,
    ready: 1,
    leader: 'head',
    pending: [{ node: 'old', reason: 'not applied yet', code: 'not-applied' }],
    failed: [{ node: 'bad', reason: 'No space left', code: 'disk-full' }],
  })
  const alone = summarize(WEB, placed([member('1', 'one', web(READY))]))
  assert.deepEqual(
    [alone.health, alone.failed],
    ['failed', [{ node: 'cluster', reason: 'no leader', code: 'no-leader' }]],
  )
})

test('the summary names a member that has another version of the package', () => {
  const members = [
    member('2', 'head', web({ ...READY, ...lead(5) }), { isSelf: true, agentDigest: 'aa' }),
    member('3', 'newer', {}, { agentDigest: 'bb' }),
  ]
  assert.deepEqual(summarize(WEB, placed(members)).pending, [
    { node: 'newer', reason: 'has another version of Cluster-OS', code: 'other-package' },
  ])
})

test('of what another node publishes only the known shapes are read', () => {
  const roles = { web: { state: 'great', message: 'x'.repeat(999), isReady: 1, lead: { term: 1 } } }
  const read = readDetails(
    Buffer.from(JSON.stringify({ cluster: { name: 7, roles, choices: [] } })),
  )
  assert.equal(JSON.stringify(read), '{"cluster":{"roles":{"web":{}}}}')
})

test.run()
