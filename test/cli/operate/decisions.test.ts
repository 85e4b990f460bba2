// Goal: which members are contacted, in which order nodes are upgraded, what status concludes, and
// how a round is summarised. Method: the pure functions, on made-up members.
import assert from 'node:assert/strict'
import { summaryLines } from '../../../agent/src/cli/history/summary.ts'
import { healthOf } from '../../../agent/src/cli/node/health.ts'
import { progressLine } from '../../../agent/src/cli/node/services.ts'
import { upgradeOrder, whyNotReady } from '../../../agent/src/cli/operate/upgrade.ts'
import { upgradePath } from '../../../agent/src/cli/operate/upgrade-path.ts'
import { nextLogins, parseLogin } from '../../../agent/src/cli/remote/logins.ts'
import type { Status } from '../../../agent/src/cluster/agent/control/server.ts'
import type { MemberView } from '../../../agent/src/cluster/node/member-view.ts'
import type { ReportLine } from '../../../agent/src/cluster/reconciler/reports/parse.ts'
import type { ServiceStatus } from '../../../agent/src/cluster/rollout/summary.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/operate/decisions')

const member = (name: string, more: Partial<MemberView> = {}): MemberView => ({
  id: name,
  short: '',
  isSelf: false,
  state: 'alive',
  hostname: name,
  addresses: ['[fe80::1]:4665', `10.0.0.${name.charCodeAt(0)}:4665`],
  boot: 1,
  incarnation: 0,
  roles: [],
  mayCoordinate: true,
  health: [],
  overlayIpv6: '',
  overlayNetwork: '',
  ...more,
})

const service = (more: Partial<ServiceStatus>): ServiceStatus => ({
  role: 'web',
  health: 'ok',
  nodes: 1,
  upToDate: 1,
  ready: 1,
  pending: [],
  failed: [],
  ...more,
})

const progress = (reason: string, more: Partial<ServiceStatus>) =>
  progressLine(service({ health: 'converging', pending: [{ node: 'a', reason }], ...more }), true)

test('progress counts the nodes that are done, and gives only reasons that add something', () => {
  const applying = { nodes: 3, upToDate: 1, ready: 0 }
  assert.equal(
    progress('', {
      ...applying,
      pending: [{ node: 'a', reason: 'any words', code: 'not-applied' }],
    }),
    'web: applying, 1 of 3 nodes done',
  )
  assert.equal(progress('fetching', applying), 'web: applying, 1 of 3 nodes done (a: fetching)')
  assert.equal(progress('no files', { nodes: 0, upToDate: 0 }), 'web: applying (a: no files)')
  assert.equal(progress('not ready', { ready: 0 }), 'web: 0/1 ready (a: not ready)')
})

test('a contact is a host with an optional user and port', () => {
  for (const [word, wanted] of Object.entries({
    gpu1: [undefined, 'gpu1', undefined],
    'ops@10.0.0.1:2222': ['ops', '10.0.0.1', 2222],
    'fd00::1': [undefined, 'fd00::1', undefined],
    'ops@[fd00::1]:22': ['ops', 'fd00::1', 22],
  })) {
    const { user, host, port } = parseLogin(word)
    assert.deepEqual([user, host, port], wanted)
  }
  for (const word of ['', 'a b', 'a@', 'a:b']) assert.throws(() => parseLogin(word), /not a host/)
})

test('the contact that worked comes first, then typed ones, then the rest; none that is out', () => {
  const members = [
    member('a'),
    member('b', { state: 'dead' }),
    member('c'),
    member('d'),
    member('e', { state: 'left' }),
  ]
  const before = [
    { host: 'revoked', id: 'x' },
    { host: 'typed', id: 'c' },
    { host: 'e', id: 'e' },
  ]
  const logins = nextLogins({ host: 'first', id: 'a', user: 'ops' }, before, members)
  assert.deepEqual(
    logins.map(({ host }) => host),
    ['first', 'typed', 'd', 'b'],
  )
  assert.deepEqual(logins[2], { host: 'd', id: 'd', user: 'ops', address: '10.0.0.100' })
})

test('leaders are upgraded last, and nodes that are down not at all', () => {
  const members = [member('a'), member('b'), member('c'), member('d', { state: 'dead' })]
  const roles = ['mesh', 'web'].map((role) => ({ role, coordinator: { id: 'b', hostname: 'b' } }))
  const order = upgradeOrder(members, { roles, services: [service({ leader: 'a' })] })
  assert.deepEqual(
    order.map(({ id }) => id),
    ['c', 'b', 'a'],
  )
})

const withWeb = (boot: number, isReady: boolean): MemberView =>
  member('a', { boot, details: { cluster: { roles: { web: { state: 'ok', isReady } } } } })

test('an upgraded node is ready when its agent is new and its services are ready again', () => {
  assert.match(whyNotReady(withWeb(1, true), withWeb(1, true), false) ?? '', /not restarted/)
  assert.match(whyNotReady(withWeb(1, true), withWeb(2, false), false) ?? '', /web is not ready/)
  assert.equal(whyNotReady(withWeb(1, true), withWeb(2, true), false), undefined)
  assert.equal(whyNotReady(withWeb(1, false), withWeb(2, false), false), undefined)
})

const health = (services: ServiceStatus[], ...members: MemberView[]) =>
  healthOf({ stage: 'serve', warnings: [], services } as unknown as Status, members)

test('status asks for an upgrade, and first for the release that a node has missed', () => {
  const web = service({ pending: [{ node: 'b', reason: 'any words', code: 'other-package' }] })
  const beside = (details: NonNullable<MemberView['details']>) =>
    health([web], member('a', { details: { release: '1.2' } }), member('b', { details })).problems
  assert.equal(beside({ maxRoles: 31 })[0]?.fix, 'cluster-os upgrade')
  assert.deepEqual(beside({}), [
    {
      what: 'b: too old for release 1.2, so no role is applied',
      fix: 'cluster-os upgrade cluster-os_1.1.0_amd64.deb, and then: cluster-os upgrade',
    },
  ])
})

/** Nodes a, b and so on, with these releases. */
function pathTo(wanted: string, ...releases: (string | undefined)[]) {
  const installed = releases.map((release, at) => ({ member: member('abc'.charAt(at)), release }))
  const { nodes, isCatchingUp } = upgradePath(installed, wanted)
  return [nodes.map(({ id }) => id).join(''), isCatchingUp]
}

test('a package goes to nodes of its own release and of the one before', () => {
  assert.deepEqual(pathTo('1.2', '1.1', '1.2', undefined), ['abc', false])
  assert.deepEqual(pathTo('1.10', '1.9', '1.10'), ['ab', false])
})

test('one older node stops the whole upgrade, which names the release to install first', () => {
  assert.throws(() => pathTo('1.2', '1.1', '1.0', '0.1'), {
    message: /^b, c: too old for release 1.2/,
    hint: 'install 1.1 there first: cluster-os upgrade cluster-os_1.1.0_amd64.deb',
  })
  assert.throws(() => pathTo('1.3', '1.1'), { hint: /^install 1.2 first, with that release's/ })
})

test("an earlier release's package goes only to nodes that are behind it, and takes none back", () => {
  assert.deepEqual(pathTo('1.1', '1.2', '1.0', '1.1'), ['b', true])
  assert.throws(() => pathTo('1.1', '1.2', '1.1'), {
    message: /^a: cannot go back to release 1.1/,
    hint: /finish the upgrade with any package of 1.2/,
  })
})

test('status names each problem with its fix, and a full disk as a full disk', () => {
  assert.deepEqual(health([service({})], member('a', { health: ['loaded'] })), {
    health: 'healthy',
    problems: [],
  })
  assert.equal(health([service({ health: 'converging' })], member('a')).health, 'converging')
  const failed = [{ node: 'a', reason: 'any words', code: 'disk-full' } as const]
  const found = health(
    [service({ health: 'failed', failed })],
    member('a'),
    member('b', { state: 'dead' }),
    member('c', { health: ['short of disk'] }),
  )
  assert.equal(found.health, 'degraded')
  assert.deepEqual(
    found.problems.map(({ what }) => what),
    [
      'b: down',
      'a: the disk is full',
      'c: the disk is full, or nearly',
      'web has failed on a: any words',
    ],
  )
  assert.match(found.problems[0]?.fix ?? '', /cluster-os remove b$/)
})

test('a summary has each change and each failure once, without differences', () => {
  const changed = { event: 'task', task: 'Greet', status: 'changed', diff: [{ before: 'x' }] }
  const events = [
    ['b', changed],
    ['a', changed],
    ['a', { event: 'settled', did: 'ran' }],
    ['b', { event: 'task', task: 'Break', status: 'failed', message: 'boom' }],
    ['b', { event: 'settled', did: 'ran', failure: 'Break: boom' }],
    ['c', { event: 'started' }],
  ] as const
  const lines = events.map(([host, event]) => ({ kind: 'event', atMs: 0, host, ...event }))
  assert.deepEqual(summaryLines(lines as unknown as ReportLine[]), [
    'changed on a, b: Greet',
    'failed on b: Break: boom',
    'up to date on a',
    'unfinished on c',
  ])
})

test.run()
