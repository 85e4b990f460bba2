// Goal: during a burst of joins, a newcomer is referred from the shared hint to another member, and
// joins even if that member fails. Method: simulated clusters whose nodes share one hint.
import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import type { SimNode } from '../sim/node.ts'
import { addressOf, World } from '../sim/world.ts'
import { Mouth, recordOf } from './forge.ts'

const test = suite('cluster/gossip/after-handshake')

const NODES = 40
const STARTED_MS = 2000

interface Room {
  readonly world: World
  readonly late: SimNode
  /** The nodes that the late node has contacted, in order of first contact. */
  readonly told: SimNode[]
}

/** All nodes but one start within two seconds, with the first as their hint. */
function room(): Room {
  const world = new World({ seed: 5, nodes: NODES, hasNoBeacons: true })
  const late = world.node(NODES - 1)
  for (const node of world.nodes.slice(0, -1)) {
    world.at(world.prng.below(STARTED_MS), () => world.start(node))
  }
  world.run(STARTED_MS)
  const told: SimNode[] = []
  world.onSend = (from, to) => {
    const node = world.nodes.find(({ address }) => address.host === to.host)
    if (from === late && node !== undefined && !told.includes(node)) told.push(node)
  }
  return { world, late, told }
}

const known = ({ gossip }: SimNode): number => gossip?.memberTable.living().length ?? 0

test('in a burst a newcomer contacts the hint, then the member it is referred to', () => {
  const { world, late, told } = room()
  world.start(late)
  world.run(STARTED_MS + 10)
  const [first, second] = told
  assert.equal(first, world.node(0))
  assert.ok(second !== undefined)
  world.run(STARTED_MS + 20_000)
  assert.equal(known(late), NODES - 1)
})

test('a newcomer falls back on the hint if the referred member is down', () => {
  const { world, late } = room()
  for (const node of world.nodes.slice(1, -1)) world.kill(node)
  world.start(late)
  world.run(STARTED_MS + 8000)
  assert.ok((late.gossip?.memberTable.size ?? 0) > NODES / 2)
})

test('a newcomer uses the referred member if the hint dies just after answering', () => {
  const { world, late, told } = room()
  world.start(late)
  world.run(STARTED_MS + 2)
  assert.ok(told.length > 1)
  world.kill(world.node(0))
  world.run(STARTED_MS + 30_000)
  // Nodes that knew only the hint are missing.
  assert.ok(known(late) > NODES / 2)
})

test('a newcomer in a burst does not suspect busy members', () => {
  const { world, late } = room()
  world.start(late)
  // Run until the hint, and no other member, has answered.
  for (let ms = 0; known(late) === 0; ms += 0.1) world.run(STARTED_MS + ms)
  assert.equal(known(late), 1)
  for (const node of world.nodes.slice(0, -1)) world.freeze(node)
  world.run(STARTED_MS + 8000)
  assert.equal(late.gossip?.traffic.sentStatements.get('accusation'), undefined)
})

test('forged referrals do not delay failure detection', () => {
  const seenMs = [0, 24].map((forged) => {
    const world = new World({ seed: 4, nodes: 3 })
    const [peer, victim, third] = [world.node(0), world.node(1), world.node(2)]
    world.start(peer)
    world.start(victim)
    world.run(60_000)
    assert.ok(peer.gossip !== undefined && victim.gossip !== undefined)
    const mouth = new Mouth(world, peer.gossip.record.body.salt)
    const statements = [peer.gossip.record, recordOf(world, third)]
    const echo = victim.gossip.record.body.salt
    const message = { wantsAnswer: false, isAnswer: true, echo, sentTo: victim.address, statements }
    for (let count = 0; count < forged; count++) {
      world.at(60_000 + 5000 * count, () =>
        world.inject(addressOf(9), victim, mouth.hello(message)),
      )
    }
    world.run(120_000)
    world.kill(peer)
    while (known(victim) > 0) world.run(world.nowMs + 100)
    return world.nowMs
  })
  assert.ok(Math.max(...seenMs) < 140_000, seenMs.join())
})

test('a new node retries its hint with backoff, and then every second indefinitely', () => {
  const world = new World({ seed: 5, nodes: 2, hasNoBeacons: true })
  const [hint, alone] = [world.node(0), world.node(1)]
  const sentMs: number[] = []
  world.onSend = (from, to) => {
    if (from === alone && to.host === hint.address.host) sentMs.push(world.nowMs)
  }
  world.start(alone)
  world.run(31_000)
  assert.ok(sentMs.length <= 7, `${sentMs.length}`)
  assert.ok((sentMs[2] ?? Number.NaN) < 2000, sentMs.join())
  world.run(61_000)
  assert.ok(sentMs.length > 30, `${sentMs.length}`)
})

test('a node contacts its hint at once when a link comes up late', () => {
  const world = new World({ seed: 5, nodes: 2, hasNoBeacons: true })
  const [hint, late] = [world.node(0), world.node(1)]
  world.start(hint)
  world.network.split([0], [1])
  world.start(late)
  world.run(17_500)
  world.network.heal()
  world.move(late, addressOf(9))
  world.run(20_000)
  assert.equal(known(late), 1)
})

test('a hint works even if its node does not know that the address is its own', () => {
  const world = new World({ seed: 5, nodes: 3, hasNoBeacons: true })
  const [hint, late] = [world.node(1), world.node(2)]
  const outer = addressOf(9)
  world.onSend = (_, to, bytes) => {
    if (to.host === outer.host)
      world.at(world.nowMs + 1, () => world.inject(late.address, hint, bytes))
  }
  world.start(hint)
  late.machine.disk.peers = [outer]
  world.start(late)
  world.run(5000)
  assert.equal(known(late), 1)
})

test('a node with a wrong clock joins even if declared dead before its receipt', () => {
  for (let seed = 1; seed <= 10; seed++) {
    const world = new World({ seed, nodes: 11 })
    for (const node of world.nodes.slice(0, -1)) world.start(node)
    world.run(3500)
    world.node(10).wallOffsetS = 3650 * 86_400
    world.start(world.node(10))
    world.run(20_000)
    const others = world.nodes.map(({ gossip }) => gossip?.memberTable.living().length)
    assert.deepEqual(new Set(others), new Set([10]), `seed ${seed}`)
  }
})

test.run()
