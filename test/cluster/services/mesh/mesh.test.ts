// Goal: the tunnels follow the members without a play, and nothing is done while those stay the
// same. Method: the part that starts the units, with made-up members, a clock that is moved by hand
// and units that are a function.
import assert from 'node:assert/strict'
import type { Gossip } from '../../../../agent/src/cluster/gossip/core.ts'
import { Mesh } from '../../../../agent/src/cluster/services/mesh/mesh.ts'
import { suite } from '../../../harness.ts'
import { handClock } from '../../manual-clock.ts'

const test = suite('cluster/services/mesh/mesh')

const OWN = { nodeId: 'self', overlayIpv4: '10.77.0.9' }

function bench(isGood = (_kind: string) => true, known: readonly string[] = []) {
  const members = new Map<string, object>()
  const clock = handClock()
  let mode: 'on' | 'paused' | 'off' = 'on'
  const revoked = new Set<string>()
  /** When mesh-members ran, or a play failed before it. */
  const runs: number[] = []
  const kinds: string[] = []
  const logged: string[] = []
  const node = { settings: '', saved: undefined as string | undefined, canSave: true }
  /** Whose address is whose, where a test says so. */
  const owners = new Map<string, string>()
  const memberTable = {
    get: (id: string) => members.get(id),
    all: () => [...members.keys()].map((id) => ({ id })),
  }
  const save = (list: string): boolean => Object.assign(node, { saved: list }).canSave
  const run = async (kind: string): Promise<boolean> => {
    kinds.push(kind)
    if (kind === 'members' || !isGood(kind)) runs.push(clock.now())
    return isGood(kind)
  }
  const mesh = new Mesh({
    clock,
    ipv4Owners: () => owners,
    gossip: { memberTable, record: { body: OWN } } as unknown as Gossip,
    log: (line) => logged.push(line),
    mode: () => mode,
    isRevoked: (id) => revoked.has(id),
    known,
    units: { save, run },
    inputs: () => ({ list: JSON.stringify([...members]), settings: node.settings }),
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
    mesh.revoked()
  }
  /** The units that a change starts. */
  const after = async (action: () => unknown): Promise<string[]> => {
    action()
    mesh.look()
    await clock.pass(5000)
    return kinds.splice(0)
  }
  return { change, owners, setMode, revoke, pass: clock.pass, runs, logged, mesh, node, after }
}

const PLAY = ['play', 'members']

test('an agent plays once; a join, a new address and a revocation start only the program', async () => {
  const { change, revoke, after } = bench()
  assert.deepEqual(await after(() => change('a', {})), PLAY)
  assert.deepEqual(await after(() => change('b', {})), ['members'])
  assert.deepEqual(await after(() => change('a', { address: 'another' })), ['members'])
  assert.deepEqual(await after(() => revoke('b')), ['members'])
  assert.deepEqual(await after(() => undefined), [])
})

test('new settings, drift and a failure of the program each start the play', async () => {
  let failures = 0
  const { change, after, node, mesh, logged } = bench((kind) => kind === 'play' || failures-- <= 0)
  await after(() => change('a', {}))
  assert.deepEqual(await after(() => Object.assign(node, { settings: 'a port' })), PLAY)
  assert.deepEqual(await after(() => mesh.drifted()), PLAY)
  failures = 1
  assert.deepEqual(await after(() => change('b', {})), ['members', ...PLAY])
  assert.match(logged.join(), /cannot apply the members/)
  assert.deepEqual(await after(() => change('c', {})), ['members'])
})

test('the removed tunnel of a revoked node is no drift, but drift that lasts is', async () => {
  const { change, revoke, after, pass, mesh } = bench()
  await after(() => change('a', {}))
  revoke('a')
  assert.deepEqual(await after(() => assert.equal(mesh.drifted(), false)), ['members'])
  await pass(15_000)
  assert.deepEqual(await after(() => assert.equal(mesh.drifted(), true)), PLAY)
})

test('the program runs neither before a play has succeeded nor without its list', async () => {
  let isGood = false
  const { change, after, node } = bench(() => isGood)
  assert.deepEqual(await after(() => change('a', {})), ['play'])
  isGood = true
  assert.deepEqual(await after(() => change('b', {})), PLAY)
  node.canSave = false
  assert.deepEqual(await after(() => change('c', {})), ['play'])
})

test('a list that comes back is applied again, as a play may have read the one between', async () => {
  const { change, after } = bench()
  await after(() => change('a', {}))
  change('a', { leads: 'slurm' })
  assert.deepEqual(await after(() => change('a', {})), ['members'])
})

test('a starting agent writes no list of the members heard so far, except for a visit', () => {
  const { change, node, mesh } = bench(() => true, ['a', 'b', 'c'])
  change('a', {})
  assert.equal(node.saved, undefined)
  mesh.visited()
  change('b', {})
  assert.match(String(node.saved), /"a".*"b"/)
})

test('a pause keeps the list up to date, and a revocation then applies no new settings', async () => {
  const { change, setMode, revoke, after, node } = bench()
  await after(() => change('a', {}))
  setMode('paused')
  node.settings = 'a port'
  assert.deepEqual(await after(() => change('b', {})), [])
  assert.match(String(node.saved), /"b"/)
  assert.deepEqual(await after(() => revoke('a')), ['members'])
  assert.deepEqual(await after(() => setMode('on')), PLAY)
})

test('changes that come together are taken together', async () => {
  const { change, pass, runs } = bench()
  change('a', {})
  change('b', {})
  await pass(5000)
  assert.deepEqual(runs, [500])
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
  mesh.drifted()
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
