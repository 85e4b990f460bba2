// Goal: the tunnels follow the members, and nothing is done while those stay the same. Method: the
// part that starts the unit, with made-up members, a clock that is moved by hand and a unit that is
// a function.
import assert from 'node:assert/strict'
import type { Gossip } from '../../../../agent/src/cluster/gossip/core.ts'
import { makeMesh } from '../../../../agent/src/cluster/services/mesh/mesh.ts'
import { suite } from '../../../harness.ts'
import { handClock } from '../../manual-clock.ts'

const test = suite('cluster/services/mesh/mesh')

const OWN = { nodeId: 'self', overlayIpv4: '10.77.0.9' }

function bench(isGood = () => true, known: readonly string[] = []) {
  const members = new Map<string, object>()
  const clock = handClock()
  let mode: 'on' | 'paused' | 'off' = 'on'
  const revoked = new Set<string>()
  const runs: number[] = []
  const logged: string[] = []
  const memberTable = {
    get: (id: string) => members.get(id),
    all: () =>
      [...members].map(([id, change]) => ({
        id,
        agreed: 'good',
        record: { body: { status: 'here', addresses: [], ...change } },
      })),
  }
  /** Whose address is whose, where a test says so. */
  const owners = new Map<string, string>()
  const mesh = makeMesh({
    clock,
    ipv4Owners: () => owners,
    gossip: { memberTable, record: { body: OWN } } as unknown as Gossip,
    log: (line) => logged.push(line),
    mode: () => mode,
    isRevoked: (id) => revoked.has(id),
    known,
    run: async () => {
      runs.push(clock.now())
      return isGood()
    },
  })
  const change = (id: string, body: object): void => {
    members.set(id, body)
    mesh.look()
  }
  const setMode = (now: typeof mode): void => {
    mode = now
  }
  const revoke = (id: string): void => {
    revoked.add(id)
    members.delete(id)
    mesh.look()
  }
  return { change, owners, setMode, revoke, pass: clock.pass, runs, logged, mesh }
}

test('changes that come together are taken together', async () => {
  const { change, pass, runs } = bench()
  change('a', {})
  change('b', {})
  await pass(5000)
  assert.deepEqual(runs, [500])
})

test('what changes nothing about tunnels starts nothing', async () => {
  const { change, pass, runs } = bench()
  change('a', { hostname: 'one' })
  await pass(5000)
  change('a', { hostname: 'another' })
  await pass(5000)
  assert.equal(runs.length, 1)
})

test('tunnels follow all addresses to which they may go', async () => {
  const { change, pass, runs } = bench()
  const addresses = ['10.0.0.1', '10.1.0.1'].map((host) => ({ family: 4, host, port: 4665 }))
  for (const count of [1, 2, 2]) {
    change('a', { addresses: addresses.slice(0, count) })
    await pass(5000)
  }
  assert.equal(runs.length, 2)
})

test('no tunnels are made while an older member has the address of this one', async () => {
  const { change, owners, pass, runs, mesh } = bench()
  owners.set(OWN.overlayIpv4, 'a')
  change('a', {})
  await pass(5000)
  assert.deepEqual(runs, [])
  owners.set(OWN.overlayIpv4, OWN.nodeId)
  mesh.look()
  await pass(5000)
  assert.deepEqual(runs, [5500])
})

test('tunnels follow the addresses that members have, and not those that they claim', async () => {
  const { change, owners, pass, runs, mesh } = bench()
  change('a', {})
  await pass(5000)
  change('a', { overlayIpv4: '10.77.0.1' })
  await pass(5000)
  assert.equal(runs.length, 1)
  owners.set('10.77.0.1', 'a')
  mesh.look()
  await pass(5000)
  assert.equal(runs.length, 2)
})

test('after a start nobody loses tunnels who has not been heard yet, until it is gone', async () => {
  const { change, pass, runs } = bench(() => true, ['a', 'b'])
  change('a', {})
  await pass(3000)
  assert.deepEqual(runs, [])
  change('b', {})
  await pass(3000)
  assert.deepEqual(runs, [3500])
  const late = bench(() => true, ['a', 'b'])
  late.change('a', {})
  await late.pass(10_000)
  late.mesh.look()
  await late.pass(10_000)
  assert.deepEqual(late.runs, [10_500])
})

test('a run that fails is told of, and tried again after a minute', async () => {
  let isGood = false
  const { change, pass, runs, logged } = bench(() => isGood)
  change('a', {})
  await pass(30_000)
  assert.equal(runs.length, 1)
  assert.match(logged.join(), /could not be set up/)
  isGood = true
  await pass(200_000)
  assert.equal(runs.length, 2)
})

test('tunnels of a mesh that is paused stay as they are until it is no more', async () => {
  const { change, setMode, pass, runs, mesh } = bench()
  setMode('paused')
  change('a', {})
  mesh.again()
  await pass(5000)
  assert.deepEqual(runs, [])
  setMode('on')
  mesh.look()
  await pass(5000)
  assert.deepEqual(runs, [5500])
})

test('who is revoked loses its tunnels also while the mesh is paused, and nobody else does', async () => {
  const { change, setMode, revoke, pass, runs } = bench()
  change('a', {})
  change('b', {})
  await pass(5000)
  setMode('paused')
  change('c', {})
  await pass(5000)
  assert.equal(runs.length, 1)
  revoke('a')
  await pass(5000)
  assert.equal(runs.length, 2)
  change('d', {})
  await pass(5000)
  assert.equal(runs.length, 2)
})

test('who was revoked while this machine was off loses its tunnels, though the mesh is paused', async () => {
  const { change, setMode, revoke, pass, runs, mesh } = bench(() => true, ['a', 'b'])
  setMode('paused')
  revoke('a')
  change('b', {})
  await pass(5000)
  assert.equal(runs.length, 1)
  mesh.look()
  await pass(5000)
  assert.equal(runs.length, 1)
})

test('who had its tunnels by a run for another, while the mesh was paused, loses them too', async () => {
  const { change, setMode, revoke, pass, runs } = bench()
  change('a', {})
  await pass(5000)
  setMode('paused')
  change('b', {})
  revoke('a')
  await pass(5000)
  revoke('b')
  await pass(5000)
  assert.equal(runs.length, 3)
})

test('of a mesh that is switched off nothing is done', async () => {
  const { change, setMode, revoke, pass, runs } = bench()
  setMode('off')
  change('a', {})
  revoke('a')
  await pass(120_000)
  assert.deepEqual(runs, [])
})

test.run()
