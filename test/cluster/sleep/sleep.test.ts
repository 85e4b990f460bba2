// Who may sleep, who has caught up, and what the other members remember.
import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loginsIn } from '../../../agent/src/cli/node/sleep.ts'
import type { Published } from '../../../agent/src/cluster/node/published.ts'
import type { PlacedMember } from '../../../agent/src/cluster/placement/placement.ts'
import type { RoleSpec } from '../../../agent/src/cluster/reconciler/assignment.ts'
import type { ServiceStatus } from '../../../agent/src/cluster/rollout/summary.ts'
import { OwnSleep } from '../../../agent/src/cluster/sleep/own-sleep.ts'
import {
  isCaughtUp,
  reasonsToStay,
  type Situation,
} from '../../../agent/src/cluster/sleep/rules.ts'
import { Sleepers, sleptSeconds } from '../../../agent/src/cluster/sleep/sleepers.ts'
import { broadcastAddress, isInNetwork } from '../../../agent/src/shared/net/wake-on-lan.ts'
import { suite } from '../../harness.ts'
import { handClock } from '../manual-clock.ts'
import { written } from '../slow-disk.ts'

const test = suite('cluster/sleep')

const folder = mkdtempSync(join(tmpdir(), 'sleep-'))
test.after(async () => {
  await written()
  rmSync(folder, { recursive: true })
})

const CARDS = [{ mac: '02:00:00:00:00:01', ipv4: '192.0.2.5' }]
const idOf = (name: string): string => `ed25519:${name}`
const member = (name: string, cluster: Published = {}, more = {}): PlacedMember =>
  ({
    id: idOf(name),
    name,
    hostname: name,
    isSelf: name === 'me',
    state: 'alive',
    boot: 1,
    health: [],
    wireguardKey: 'key',
    details: { cluster },
    ...more,
  }) as unknown as PlacedMember
const applied = (version: string): Published => ({
  roles: { web: { version, state: 'ok', isReady: true } },
})
const service = (more: object): ServiceStatus[] => [
  { role: 'web', pending: [], failed: [], ...more } as unknown as ServiceStatus,
]

function situation(
  own: Published,
  more: Partial<Situation> = {},
  theirs = applied('1'),
): Situation {
  const [self, voter] = [member('me', own), member('voter', theirs)]
  return {
    self,
    members: [self, voter],
    works: [{ role: 'web', version: '1' } as RoleSpec],
    services: [],
    voters: [voter.id],
    coordinated: [],
    neighbours: () => [voter],
    ...more,
  }
}

test('a node stays awake for each thing that needs it', () => {
  const servers = { id: '', epoch: 1, serial: 1, founded: true, members: [idOf('me')] }
  const strict = [{ role: 'web', service: { isSerialStrict: true } } as RoleSpec]
  const cases: [Situation, RegExp][] = [
    [situation(applied('1')), /^$/],
    [situation({}, { voters: [idOf('me'), idOf('voter')] }), /^it is a voter$/],
    [situation({}, { coordinated: ['web'] }), /coordinates web/],
    [situation({ roles: { web: { servers } } }), /server of web/],
    [situation(applied('1'), { works: strict }), /server of web/],
    [situation({ choices: { term: 1, sequence: 1, groups: { db: ['me'] } } }), /group db/],
    [situation({}, { services: service({ failed: [{ node: 'me' }] }) }), /not ready: web/],
    [situation({ artifacts: ['ab'] }, {}, { fetching: ['ab'] }), /fetching/],
    [situation({}, { neighbours: () => [] }), /no other node/],
    [situation({}, { neighbours: () => [member('z')] }), /no other node/],
    [situation({}, { neighbours: () => [member('a')] }), /^$/],
  ]
  for (const [now, reason] of cases) assert.match(reasonsToStay(now, CARDS).join(), reason)
  assert.match(reasonsToStay(situation({}), []).join(), /no wired network card/)
})

test("a node has caught up when it is ready with the others' versions", () => {
  const own = applied('1')
  const failing = situation(own, { services: service({ failed: [{ node: 'me' }] }) })
  const added = { roles: { ...own.roles, fresh: { version: '1' } } }
  assert.ok(isCaughtUp(situation(own), false))
  assert.ok(!isCaughtUp(situation({}), false))
  assert.ok(!isCaughtUp(situation(applied('0')), false))
  assert.ok(!isCaughtUp(situation(own, {}, applied('2')), false))
  assert.ok(!isCaughtUp(situation(own, {}, added), false))
  assert.ok(!isCaughtUp(situation(own, {}, { ...own, sleep: { isWaking: true } }), false))
  assert.ok(!isCaughtUp(situation(own, { services: service({ pending: [{ node: 'me' }] }) }), true))
  assert.deepEqual([isCaughtUp(failing, false), isCaughtUp(failing, true)], [false, true])
})

test('a sleeper is remembered after gossip has forgotten it, and is down if it does not wake', async () => {
  const clock = handClock()
  const port = { clock, file: join(folder, 'sleepers.json'), isRevoked: () => false }
  const sleeper = member('a', { sleep: { sinceS: 0, sleptS: 100, cards: CARDS } })
  assert.equal(new Sleepers(port).mark([sleeper])[0]?.state, 'asleep')
  await clock.pass(3 * 86_400_000)
  await written()
  const restarted = new Sleepers(port)
  restarted.mark([])
  const [kept] = restarted.forgotten([])
  assert.deepEqual([kept?.name, kept?.state, kept?.wireguardKey], ['a', 'asleep', undefined])
  assert.equal(sleptSeconds(restarted.forgotten([]), 3 * 86_400), 100 + 3 * 86_400)
  for (const _ of [1, 2]) {
    restarted.expect([sleeper.id], 60)
    await clock.pass(40_000)
  }
  const [late] = restarted.mark([{ ...sleeper, state: 'dead' }])
  assert.deepEqual([late?.state, late?.health], ['dead', ['did not wake']])
  assert.ok(!restarted.isAsleep(sleeper.id))
  // As the node itself will count it, once it is switched on.
  assert.equal(sleptSeconds(restarted.forgotten([]), 4 * 86_400), 100 + 4 * 86_400)
  assert.equal(restarted.mark([member('a', {}, { boot: 2 })])[0]?.state, 'alive')
  assert.deepEqual(restarted.forgotten([]), [])
})

test('a node counts its sleep, and keeps its file until it has caught up', async () => {
  const clock = handClock()
  new OwnSleep(clock, folder).sleep(CARDS)
  await clock.pass(7_200_000)
  await written()
  const booted = new OwnSleep(clock, folder)
  assert.deepEqual(booted.report, { sleptS: 7200, isWaking: true })
  assert.ok(existsSync(join(folder, 'asleep')))
  booted.caughtUp()
  await written()
  assert.deepEqual(new OwnSleep(clock, folder).report, { sleptS: 7200 })
})

test("terminals and people's programs count as logins, and daemons do not", () => {
  const listed =
    ' 0 tty1 root\n65534 ? nobody\n 101 ? munge\n20001 ? ada\n20001 ? ada\n 0 pts/0 root\n'
  assert.deepEqual(loginsIn(listed), ['ada', 'root'])
})

test("a magic packet goes to the broadcast address of the sleeper's network", () => {
  const own = {
    interfaceName: 'eth0',
    family: 4,
    host: '192.168.4.7',
    prefix: 22,
    isInternal: false,
  } as const
  assert.equal(broadcastAddress(own), '192.168.7.255')
  assert.deepEqual(
    ['192.168.7.1', '192.168.8.1', '[fe80::1]'].map((each) => isInNetwork(each, own)),
    [true, false, false],
  )
})

test.run()
