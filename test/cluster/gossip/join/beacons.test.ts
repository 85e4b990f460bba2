// Goal: nodes on one network find each other, and a node skips beacons only if enough others send
// them. Method: the beacon component alone, and the addresses that a node advertises.
import assert from 'node:assert/strict'
import { Beacons } from '../../../../agent/src/cluster/gossip/join/beacons.ts'
import { StatementStore } from '../../../../agent/src/cluster/gossip/state/statement-store.ts'
import type { NodeId } from '../../../../agent/src/cluster/protocol/encoding/node-id.ts'
import { suite } from '../../../harness.ts'
import type { SimNode } from '../../sim/node.ts'
import { addressOf, World } from '../../sim/world.ts'
import { Bench } from '../bench.ts'
import { certificateOf, receiptOf } from '../forge.ts'
import { Stage } from '../stage.ts'

const test = suite('cluster/gossip/join/beacons')

const MINUTE_MS = 60_000

class BeaconBench extends Bench {
  sent = 0
  readonly beacons = new Beacons(this.runtime, () => {
    this.sent++
  })

  constructor() {
    super(5)
    const group = { family: 4, host: '10.0.0.255', port: 4665 } as const
    this.beacons.setLinks([{ name: 'eth0', beacons: [group] }], false)
  }

  /** The beacons sent in ten minutes while one arrives from each of `heard` every second. */
  sentWhile(...heard: readonly NodeId[]): number {
    this.pass(MINUTE_MS)
    this.sent = 0
    for (let second = 0; second < 600; second++) {
      for (const id of heard) this.beacons.heard(id)
      this.pass(1000)
    }
    return this.sent
  }
}

const ids = (bench: Bench): NodeId[] => bench.members.slice(1).map(({ id }) => id)

test('repeated beacons from one peer do not suppress our own', () => {
  const bench = new BeaconBench()
  const [one] = ids(bench)
  assert.ok(one)
  assert.ok(bench.sentWhile(one, one, one) > 10)
})

test('beacons from three peers suppress our own', () => {
  const bench = new BeaconBench()
  assert.equal(bench.sentWhile(...ids(bench)), 0)
})

test('a resumed node finds its peers at once, even if all addresses have changed', () => {
  const stage = new Stage()
  const { world } = stage
  const [sleeper, ...others] = [2, 0, 1].map((index) => stage.node(index)) as [
    SimNode,
    ...SimNode[],
  ]
  world.suspend(sleeper)
  stage.pass(60_000)
  for (const [at, node] of [sleeper, ...others].entries()) world.move(node, addressOf(500 + at))
  stage.pass(60_000)
  assert.deepEqual([stage.listed(0), stage.listed(2)], [2, 3])
  world.resume(sleeper)
  stage.pass(2000)
  assert.deepEqual([stage.listed(0), stage.listed(2)], [3, 3])
  const held = sleeper.gossip?.memberTable.get(stage.node(0).id)
  assert.deepEqual(held?.record.body.addresses, [stage.node(0).address])
})

test('the last, link-local address survives when the address list is truncated', () => {
  const stage = new Stage()
  const addresses = Array.from({ length: 10 }, (_, index) => {
    return { family: 6, host: `2001:db8::${index + 1}`, port: 4665 } as const
  })
  const local = { family: 6, host: 'fe80::1', port: 4665 } as const
  const input = { kind: 'links', addresses: [...addresses, local], links: [] } as const
  stage.world.input(stage.node(0), input)
  const named = stage.node(0).gossip?.record.body.addresses ?? []
  assert.equal(named.length, 8)
  assert.deepEqual(named.at(-1), local)
})

test("a node's certificate is sent before its other statements", () => {
  const world = new World({ seed: 3, nodes: 3 })
  const certificate = certificateOf(world, world.node(1).id)
  const receipts = [0, 2].map((by) => receiptOf(world, world.node(by).machine.seed, certificate))
  const statementStore = new StatementStore()
  for (const statement of [...receipts, certificate]) statementStore.add(statement)
  const told = [...statementStore.about(world.node(1).id.slice(8, 24))]
  assert.deepEqual(told, [certificate, ...receipts])
})

test.run()
