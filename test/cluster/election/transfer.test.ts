// Goal: a coordinator that is unhealthy or cannot run its role hands it only to a healthy, able
// node. Method: a converged simulated cluster whose members report their health.
import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import { QUIET } from '../sim/network.ts'
import { resetTo } from './nemesis.ts'
import { ElectionWorld, ROLES, type SimVoter } from './world.ts'

const test = suite('cluster/election/transfer')

/** A cluster in which every role has a coordinator. The mesh's is first in `nodes`. */
function settled(count: number, delayMeanMs = QUIET.delayMeanMs) {
  const network = { ...QUIET, delayMeanMs }
  const world = new ElectionWorld({ seed: 3, nodes: count, network })
  for (const node of world.nodes) world.start(node)
  world.run(20_000)
  const holder = world.nodes.find((node) => world.holds(node, 'mesh'))
  const [second, third] = world.nodes.filter((node) => node !== holder)
  assert.ok(holder !== undefined && second !== undefined && third !== undefined)
  return { world, nodes: [holder, second, third] as const }
}

test('an unhealthy coordinator hands over as soon as a healthy candidate exists', () => {
  const { world, nodes } = settled(5)
  const [best, holder, other] = nodes
  world.input(best, { kind: 'move', role: 'mesh', to: holder.id })
  world.run(world.nowMs + 2000)
  const say = (well: readonly string[]): void => {
    const peers = world.nodes.map(({ id }) => ({
      id,
      isHere: true,
      mayCoordinate: true,
      isHealthy: well.includes(id),
      sinceMs: 0,
      roles: [],
    }))
    for (const node of world.nodes) world.input(node, { kind: 'peers', peers })
    world.run(world.nowMs + 2000)
  }
  say([])
  assert.ok(world.holds(holder, 'mesh'))
  say([other.id])
  assert.ok(world.holds(other, 'mesh'))
})

test('a coordinator that is only late with a renewal keeps the role', () => {
  const { world, nodes } = settled(5)
  const [holder] = nodes
  for (let stall = 0; stall < 10; stall++) {
    // Just after a renewal, so that its own 2.4 s are over and the voters' 3 s are not.
    const before = holder.election?.leaseUntilMs('mesh')
    while (holder.election?.leaseUntilMs('mesh') === before) world.run(world.nowMs + 10)
    world.freeze(holder)
    world.run(world.nowMs + 2600)
    world.thaw(holder)
    world.run(world.nowMs + 5000)
    assert.ok(world.holds(holder, 'mesh'), `after stall ${stall}`)
  }
})

test('the preferred member is elected first, whatever its rank', () => {
  const { world, nodes } = settled(5)
  const [holder, , preferred] = nodes
  const roles = ROLES.map((role) => ({ ...role, preferred: [preferred.id] }))
  for (const node of world.nodes) world.input(node, { kind: 'roles', roles })
  world.kill(holder)
  world.run(world.nowMs + 8000)
  assert.ok(world.holds(preferred, 'mesh'))
})

test('a named successor takes the role at once, even after a voter change', () => {
  for (const seed of [1, 3, 9]) {
    const world = new ElectionWorld({ seed, nodes: 5, network: QUIET })
    for (const node of world.nodes) world.start(node)
    world.run(30_000)
    const holder = (): SimVoter | undefined => world.nodes.find((node) => world.holds(node, 'mesh'))
    const before = holder()
    const leaving = world.nodes.find((node) => node !== before)
    assert.ok(leaving !== undefined)
    world.input(leaving, { kind: 'leave' })
    world.run(60_000)
    for (const to of world.nodes.filter((node) => node !== leaving && node !== before)) {
      const from = holder()
      assert.ok(from !== undefined)
      world.input(from, { kind: 'move', role: 'mesh', to: to.id })
      world.run(world.nowMs + 1000)
      assert.equal(holder(), to, `seed ${seed}`)
    }
  }
})

/** Makes only these nodes able to coordinate the mesh. */
function setAble(world: ElectionWorld, able: readonly SimVoter[]): void {
  for (const node of world.nodes) {
    node.roles = ROLES.map((role) => ({
      ...role,
      isReady: role.name !== 'mesh' || able.includes(node),
    }))
    world.input(node, { kind: 'roles', roles: node.roles })
  }
}

test('a coordinator that stays unable to run its role yields to an able node', () => {
  const { world, nodes } = settled(5)
  const [holder, , able] = nodes
  setAble(world, [able])
  world.run(world.nowMs + 9000)
  assert.ok(world.holds(holder, 'mesh'))
  setAble(world, world.nodes)
  world.run(world.nowMs + 9000)
  assert.ok(world.holds(holder, 'mesh'))
  setAble(world, [able])
  world.run(world.nowMs + 14_000)
  assert.ok(world.holds(able, 'mesh'))
})

/** The number of messages in three minutes of steady state. */
function toldLate(world: ElectionWorld): number {
  for (const node of world.nodes) world.start(node)
  world.run(120_000)
  const before = world.nodes.map(({ told }) => told)
  world.run(300_000)
  return world.nodes.reduce((sum, { told }, at) => sum + told - (before[at] ?? 0), 0)
}

test('a role that no node can run costs few messages, and is filled once one can', () => {
  const [without, world] = [[], [{ name: 'mesh', isStateful: false, isReady: false }]].map(
    (roles) => new ElectionWorld({ seed: 3, nodes: 12, network: QUIET, roles }),
  )
  assert.ok(without !== undefined && world !== undefined)
  const calls = toldLate(world) - toldLate(without)
  assert.ok(calls < 180, `${calls} in three minutes`)
  const voters = world.node(0).election?.voterSets.current?.voters ?? []
  const able = world.nodes.find(({ id }) => !voters.includes(id))
  assert.ok(able !== undefined)
  setAble(world, [able])
  world.run(world.nowMs + 5000)
  assert.ok(world.holds(able, 'mesh'))
})

test('a node that lost a role while unable keeps it when it is elected again', () => {
  const { world, nodes } = settled(5)
  const [holder, second, able] = nodes
  setAble(world, [second, able])
  world.run(world.nowMs + 9000)
  world.input(holder, { kind: 'move', role: 'mesh', to: second.id })
  world.run(world.nowMs + 5000)
  setAble(world, world.nodes)
  world.input(second, { kind: 'move', role: 'mesh', to: holder.id })
  world.run(world.nowMs + 5000)
  // A pending handover would happen at the end of a round.
  for (const isBusy of [true, false]) world.input(holder, { kind: 'busy', role: 'mesh', isBusy })
  world.run(world.nowMs + 5000)
  assert.ok(world.holds(holder, 'mesh'))
})

test('votes cast before a voter reset elect nobody after it, whatever the timing', () => {
  for (let laterMs = 2800; laterMs < 5000; laterMs += 25) {
    // Votes take a while.
    const { world, nodes } = settled(5, 150)
    const [holder, second] = nodes
    world.kill(holder)
    world.run(world.nowMs + laterMs)
    const others = world.nodes.filter((node) => node !== holder)
    const statement = resetTo(
      world,
      others.slice(0, 3).map(({ index }) => index),
    )
    world.input(second, { kind: 'offered', statement, from: undefined })
    world.run(world.nowMs + 15_000)
    const [now] = others.filter((node) => world.holds(node, 'mesh'))
    for (const { election } of others) {
      const known = election?.mandates.of('mesh')?.body.coordinator
      assert.ok(now !== undefined && known === now.id, `voters named after ${laterMs} ms`)
    }
  }
})

test('a role that no node can run does not circulate, and is filled once one can', () => {
  const { world, nodes } = settled(5)
  let changes = 0
  world.onEvent = (_, event) => {
    if ('role' in event && event.role === 'mesh') changes += 1
  }
  setAble(world, [])
  world.run(world.nowMs + 120_000)
  assert.equal(changes, 1)
  setAble(world, [nodes[1]])
  world.run(world.nowMs + 3000)
  assert.ok(world.holds(nodes[1], 'mesh'))
})

test('a lone node keeps a role that it cannot run', () => {
  const world = new ElectionWorld({ seed: 3, nodes: 1 })
  const [node] = world.nodes
  assert.ok(node !== undefined)
  world.start(node)
  world.run(20_000)
  setAble(world, [])
  world.run(60_000)
  assert.ok(world.holds(node, 'mesh'))
})

test('a better candidate that cannot run a role is offered it only once', () => {
  const { world, nodes } = settled(3)
  const [holder, better] = nodes
  const peers = world.nodes.map(({ id }) => ({
    id,
    isHere: true,
    mayCoordinate: true,
    isHealthy: true,
    sinceMs: 0,
    roles: id === better.id ? ['mesh'] : [],
  }))
  for (const node of world.nodes) world.input(node, { kind: 'peers', peers })
  setAble(world, [holder])
  let elections = 0
  world.onEvent = (_, event) => {
    if (event.kind === 'elected' && event.role === 'mesh') elections += 1
  }
  world.run(world.nowMs + 45 * 60_000)
  assert.ok(world.holds(holder, 'mesh'))
  assert.equal(elections, 1)
})

test('the election reason is vacant at first, and lost after a coordinator dies', () => {
  const world = new ElectionWorld({ seed: 3, nodes: 5 })
  const reasons: string[] = []
  world.onEvent = (_, event) => {
    const isOfMesh = event.kind === 'elected' && event.role === 'mesh'
    if (isOfMesh) reasons.push(event.mandate.body.reason)
  }
  for (const node of world.nodes) world.start(node)
  world.run(20_000)
  const first = world.nodes.find((node) => world.holds(node, 'mesh'))
  assert.ok(first !== undefined)
  world.kill(first)
  world.run(40_000)
  assert.deepEqual(reasons, ['vacant', 'lost'])
})

test("a voter that voted for another candidate renews the winner's lease", () => {
  const { world, nodes } = settled(3)
  const [holder, voter, other] = nodes
  const term = holder.election?.mandates.of('mesh')?.body.term
  assert.ok(term !== undefined)
  world.kill(voter)
  const ballots = new Map(voter.disk.promises.ballots).set('mesh', { term, candidate: other.id })
  voter.disk.promises = { ...voter.disk.promises, ballots }
  world.start(voter)
  world.run(30_000)
  world.kill(other)
  for (let atMs = 30_000; atMs < 36_000; atMs += 100) {
    world.run(atMs)
    assert.ok(world.holds(holder, 'mesh'), `nobody has it at ${atMs} ms`)
  }
  assert.equal(holder.election?.mandates.of('mesh')?.body.term, term)
})

for (const afterMs of [200, 450, 700]) {
  test(`coordinators that start ${afterMs} ms apart synchronise their renewals`, () => {
    const { world, nodes } = settled(5)
    const holderOf = (role: string) => world.nodes.find((node) => world.holds(node, role))
    const to = world.nodes.find((node) => ['mesh', 'slurm'].every((r) => holderOf(r) !== node))
    world.run(world.nowMs + afterMs)
    world.input(nodes[0], { kind: 'move', role: 'mesh', to: to?.id ?? '' })
    world.run(world.nowMs + 5500)
    const [mesh = 0, slurm = 0] = ['mesh', 'slurm'].map((role) => {
      const holder = holderOf(role) as SimVoter
      return (holder.election?.leaseUntilMs(role) ?? 0) - world.localMs(holder)
    })
    assert.notEqual(holderOf('mesh'), holderOf('slurm'))
    assert.ok(Math.abs(mesh - slurm) < 20, `${mesh} and ${slurm} ms are left`)
  })
}

test.run()
