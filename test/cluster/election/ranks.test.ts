// Goal: generating keys until an id ranks first neither takes a role from its holder nor beats
// established members. Method: such a machine joins a converged cluster.
import assert from 'node:assert/strict'
import { Peers } from '../../../agent/src/cluster/election/ranking.ts'
import { suite } from '../../harness.ts'
import { simSuite } from '../sim/suite.ts'
import { ElectionWorld, type SimVoter } from './world.ts'

const test = suite('cluster/election/ranks')

const ROLE = 'mesh'
const MINUTE_MS = 60_000
const WIRED = { tier: 0, sinceMs: 0 }
const WIFI = { tier: 20, sinceMs: -60 * MINUTE_MS }

/** Tries simulator seeds until the last machine's id ranks first. */
function drawn(): { readonly world: ElectionWorld; readonly comer: SimVoter } {
  for (let seed = 0; ; seed++) {
    const world = new ElectionWorld({ seed, nodes: 5 })
    const comer = world.node(4)
    const peers = new Peers(simSuite)
    const well = { isHere: true, mayCoordinate: true, isHealthy: true, sinceMs: 0, roles: [] }
    peers.set(world.nodes.map(({ id }) => ({ id, ...well })))
    if (peers.candidates(ROLE, 0)[0] === comer.id) return { world, comer }
  }
}

/** That machine joins two minutes after the others. */
function joined() {
  const { world, comer } = drawn()
  for (const node of world.nodes) if (node !== comer) world.start(node)
  world.run(2 * MINUTE_MS)
  const holder = world.nodes.find((node) => world.holds(node, ROLE))
  assert.ok(holder)
  world.start(comer)
  return { world, comer, holder }
}

test('an id chosen to rank first does not take a role from its holder', () => {
  const { world, comer, holder } = joined()
  world.onEvent = (node, { kind }) => assert.ok(kind !== 'elected' || node !== comer)
  world.run(30 * MINUTE_MS)
  assert.ok(world.holds(holder, ROLE))
})

test('an id chosen to rank first ranks below members with longer uptime', () => {
  const { world, comer, holder } = joined()
  world.run(world.nowMs + 20_000)
  world.kill(holder)
  world.run(world.nowMs + 10_000)
  const next = world.nodes.find((node) => world.holds(node, ROLE))
  assert.ok(next !== undefined && next !== comer)
})

test('wired machines rank first as voters, even if those on wifi have been up for longer', () => {
  const ids = new ElectionWorld({ seed: 1, nodes: 8 }).nodes.map(({ id }) => id)
  const wired = ids.slice(5)
  const peers = new Peers(simSuite)
  const well = { isHere: true, mayCoordinate: true, isHealthy: true, roles: [] }
  const of = (id: string) => (wired.some((each) => each === id) ? WIRED : WIFI)
  peers.set(ids.map((id) => ({ id, ...well, ...of(id) })))
  assert.deepEqual(peers.candidates('voters', 0).slice(0, 3).toSorted(), wired.toSorted())
})

test.run()
