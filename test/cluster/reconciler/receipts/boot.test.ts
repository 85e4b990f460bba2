// A node that is switched on again plays the mesh, and what has changed. In a simulated room.
import assert from 'node:assert/strict'
import { suite } from '../../../harness.ts'
import { LEADER, ROLES, Room } from './room.ts'

const test = suite('cluster/reconciler/receipts/boot')
const nothing = (): void => undefined
const onNode = (plays: string[]): string[] => plays.filter((each) => each.startsWith('n1 '))

let room: Room
test.before.each(async () => {
  room = new Room(3)
  await room.after(nothing, 60)
})

const boot = (id: string, seconds?: number) => room.after(() => room.boot(id), seconds)

test('it plays only the mesh, and the other roles are checked after ten minutes or more', async () => {
  room.nodes.get('n1')?.receipts.of('users').mark('drift')
  await room.after(nothing)
  assert.deepEqual(onNode(await boot('n1', 590)), ['n1 mesh'])
  const checked = onNode(await room.after(nothing, 350))
  assert.deepEqual(
    checked,
    ROLES.map((role) => `n1 ${role}`),
  )
})

test('it plays what has changed meanwhile', async () => {
  room.users.push('ann')
  const plays = await boot('n1')
  assert.deepEqual(plays, ['n0 users', 'n1 mesh', 'n1 users', 'n2 users'])
})

test('a new LAN address, or a new group, concerns only the plays that read it', async () => {
  room.set(['n1'], { addresses: ['192.0.2.7:7946'], roles: ['k8s-node'] })
  assert.deepEqual(await boot('n1'), ['n1 mesh'])
  assert.ok('group k8s_node' in room.status('n1', 'users').inputs)
})

test('a role that had failed plays again', async () => {
  room.failing.add('n1')
  room.nodes.get('n1')?.receipts.of('shared').mark('drift')
  await room.after(nothing, 8)
  room.failing.clear()
  room.boot('n1')
  assert.deepEqual(room.status('n1', 'shared').reasons, ['first play'])
})

test('a role that was switched off has no receipt when it is switched on', () => {
  room.nodes.get('n1')?.receipts.keep(['users'])
  room.boot('n1')
  assert.deepEqual(room.outdated, ['n1 mesh', 'n1 shared', 'n1 slurm'])
})

for (const [next, plays] of [
  [LEADER, []],
  ['n1', [`${LEADER} slurm`, 'n1 slurm']],
] as const) {
  test(`the last leader waits for the next, which is ${next}`, async () => {
    room.leader = ''
    assert.deepEqual(await boot(LEADER, 200), [`${LEADER} mesh`])
    assert.deepEqual(await room.after(() => (room.leader = next)), plays)
  })
}

test('a role that stays unready plays, but not while too few nodes are on', async () => {
  room.hasQuorum = false
  room.unready.add('n1 shared')
  assert.deepEqual(await boot('n1', 300), ['n1 mesh'])
  assert.deepEqual(await room.after(() => (room.hasQuorum = true), 150), ['n1 shared'])
})

test.run()
