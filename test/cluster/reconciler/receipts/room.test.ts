// A change starts the plays that have read it, and no others. Counted in a simulated room.
import assert from 'node:assert/strict'
import { isAgreed } from '../../../../agent/src/cluster/reconciler/receipts/inputs.ts'
import { suite } from '../../../harness.ts'
import { seed as SEED } from '../../../seed.ts'
import { LEADER, ROLES, Room } from './room.ts'

const test = suite('cluster/reconciler/receipts/room', { timeoutMs: 300_000 })
const nothing = (): void => undefined

const onAll = (room: Room, ...roles: string[]): string[] =>
  [...room.nodes.keys()].flatMap((id) => roles.map((role) => `${id} ${role}`)).toSorted()

async function converged(size: number, seed?: number): Promise<Room> {
  const room = new Room(size, seed)
  assert.deepEqual(await room.after(nothing, 60), onAll(room, ...ROLES))
  return room
}

for (const size of [3, 10, 300]) {
  test(`each change costs the same plays at ${size} members, with delays and lost leases`, async () => {
    const room = await converged(size, SEED)
    const after = (change: () => unknown) => room.after(change, 60, 15)
    assert.deepEqual(await after(() => room.users.push('ann')), onAll(room, 'users'))
    const joined = [`${LEADER} slurm`, ...ROLES.map((r) => `n${size} ${r}`)]
    assert.deepEqual(await after(() => room.join()), joined.toSorted())
    assert.deepEqual([await after(() => room.loseLeases()), room.rounds], [[], 0])
    for (const state of ['dead', 'alive'] as const) {
      assert.deepEqual(await after(() => room.set(['n2'], { state })), [`${LEADER} slurm`])
      assert.deepEqual(new Set(room.visits), new Set(room.plays))
    }
    const changeVars = () => Object.assign(room.vars, { shared: { reserve: 1 } })
    assert.deepEqual(await after(changeVars), onAll(room, 'shared', 'slurm'))
    assert.deepEqual(new Set(room.visits), new Set(room.plays))
    // Three members have so few plays that the lost leases may miss them all.
    assert.ok(size === 3 || room.interrupted > 0)
  })
}

test('drift makes one member due', async () => {
  const room = await converged(5)
  await room.after(() => room.nodes.get('n3')?.receipts.of('shared').mark('drift'))
  assert.deepEqual([room.plays, room.visits], [['n3 shared'], ['n3 shared']])
})

test('each role is checked once in 15 minutes', async () => {
  const room = await converged(5)
  assert.deepEqual(await room.after(nothing, 500), [])
  assert.deepEqual(await room.after(nothing, 420), onAll(room, ...ROLES))
  assert.deepEqual(await room.after(nothing, 900), onAll(room, ...ROLES))
})

test('a member that fails is retried ever more rarely, and nobody else is visited', async () => {
  const room = await converged(5)
  room.failing.add('n1')
  await room.after(() => room.users.push('ann'), 100)
  assert.deepEqual(await room.after(nothing, 250), ['n1 users', 'n1 users'])
  assert.deepEqual(room.visits, room.plays)
  room.failing.clear()
  assert.deepEqual(await room.after(() => room.users.push('bob')), onAll(room, 'users'))
})

test('a member that has failed for an hour recovers within one retry of ten minutes', async () => {
  const room = await converged(2)
  room.failing.add('n1')
  await room.after(nothing, 3600)
  while (!room.plays.includes('n1 users')) await room.after(nothing, 10)
  await room.after(() => room.failing.clear(), 630)
  assert.deepEqual(room.outdated, [])
})

test('a role that stays unready plays again', async () => {
  const room = await converged(3)
  assert.deepEqual(await room.after(() => room.unready.add('n1 shared'), 110), [])
  assert.deepEqual(await room.after(nothing, 200), ['n1 shared'])
})

test('many deaths at once start nothing for a minute', async () => {
  const room = await converged(9)
  const set = (state: 'dead' | 'alive') => () => room.set(['n6', 'n7', 'n8'], { state })
  assert.deepEqual(await room.after(set('dead'), 50), [])
  assert.deepEqual(await room.after(set('alive')), [])
  assert.deepEqual(await room.after(set('dead'), 80), [`${LEADER} slurm`])
})

test('a leader that is unready for a moment starts no play on the others', async () => {
  const room = await converged(5)
  for (const isLeaderReady of [false, true]) {
    const plays = await room.after(() => Object.assign(room, { isLeaderReady }), 20)
    assert.deepEqual(plays, [`${LEADER} slurm`])
  }
})

test('a member with another secret gets a visit, although it is not due', async () => {
  const room = await converged(3)
  const agreed = () => room.scheduler.work('slurm')?.agreedSecrets
  assert.deepEqual(agreed(), [''])
  Object.assign(room.nodes.get('n2')?.reports['slurm'] ?? {}, { secrets: { '': 'another' } })
  assert.deepEqual(agreed(), [])
  room.visits = []
  room.scheduler.membersChanged()
  await room.clock.pass(2000)
  assert.ok(room.visits.includes('n2 slurm'))
})

test('a round that outlives its lease takes no member away from the next round', async () => {
  const room = new Room(1)
  while (room.rounds === 0) await room.after(nothing, 0.5)
  const plays = await room.after(() => {
    room.loseLeases()
    for (const role of ROLES) room.scheduler.takeDue(role, [LEADER])
  })
  assert.deepEqual(plays, onAll(room, ...ROLES))
})

test('a member that has played without a valid secret is due again', async () => {
  const room = await converged(3)
  room.voidedLate.add('n1')
  assert.deepEqual(await room.after(() => room.voided.add('n1')), ['n1 slurm', 'n1 slurm'])
  assert.equal(room.voided.size, 0)
})

test('during an upgrade, rounds are for all members', async () => {
  const room = await converged(3)
  assert.equal(room.scheduler.work('users')?.isDueOnly, true)
  await room.after(() => room.set(['n1'], { agentDigest: 'older' }))
  assert.equal(room.rounds, ROLES.length)
  assert.equal(room.scheduler.work('users')?.isDueOnly, undefined)
})

test('different lists of members hold up only the plays that read them', async () => {
  const room = await converged(3)
  const offers = new Map(ROLES.map((role) => [role, room.status(LEADER, role).agreement]))
  const accepted = (id: string) =>
    ROLES.filter((role) => isAgreed(room.status(id, role), offers.get(role)))
  room.set(['n2'], { state: 'dead' })
  assert.deepEqual(accepted('n1'), ROLES)
  assert.deepEqual(accepted(LEADER), ['mesh', 'shared', 'users'])
  room.isLeaderReady = false
  assert.deepEqual(accepted('n1'), ['mesh', 'shared', 'users'])
  room.users.push('a version that the coordinator lacks')
  assert.deepEqual(accepted('n1'), [])
})

test('during an upgrade no agreement counts, so that all releases compare the basis', async () => {
  const room = await converged(3)
  const { agreement } = room.status(LEADER, 'users')
  room.set(['n2'], { agentDigest: 'older' })
  assert.equal(room.status(LEADER, 'users').agreement, undefined)
  assert.equal(isAgreed(room.status('n1', 'users'), agreement), false)
})

test.run()
