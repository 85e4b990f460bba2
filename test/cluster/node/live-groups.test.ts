// Goal: `-i cluster` puts each member in the right groups, and defines every group that a play may
// name. Method: an agent socket that serves fake members.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readLive } from '../../../agent/src/cluster/node/live-inventory.ts'
import { Draft } from '../../../agent/src/engine/inventory/builder.ts'
import type { Inventory } from '../../../agent/src/engine/inventory/inventory.ts'
import { serveUnix } from '../../../agent/src/shared/net/unix.ts'
import { toPlain } from '../../../agent/src/shared/value/plain-json.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/node/live-groups')

const rack = { rack: 'a1' }
const MEMBERS = [
  { hostname: 'a', roles: ['slurm-worker'], details: { labels: rack, gpus: [{ model: 'H200' }] } },
  { hostname: 'b', roles: ['web'], details: { gpus: [] } },
  { hostname: 'c', roles: ['db'], details: { labels: rack }, state: 'dead' },
  { hostname: 'd', roles: [], state: 'left' },
  { hostname: 'mesh', roles: [] },
].map((member, at) => ({
  id: `ed25519:${String(at).repeat(64)}`,
  state: 'alive',
  addresses: [`10.0.0.${at}:4665`],
  wireguardKey: member.hostname,
  overlayIpv6: `fd00::${at}`,
  ...member,
}))
/** Named by its id, because its hostname is a role's name. */
const CALLED_MESH = `node-${'4'.repeat(12)}`
const RUN = { roles: [{ role: 'voters' }, { role: 'mesh' }, { role: 'slurm-worker' }] }

let inventory: Inventory

test.before(async () => {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-groups-'))
  const socket = join(folder, 'sock')
  const server = await serveUnix(socket, (line, answer) => {
    const { ask } = JSON.parse(line) as { ask: string }
    for (const each of ask === 'roles' ? [RUN] : MEMBERS) answer.write(each)
    answer.end()
  })
  const draft = new Draft()
  await readLive(draft, socket)
  inventory = draft.finish([])
  await server.close()
  rmSync(folder, { recursive: true })
})

test('members are in groups by role, label and GPU, and a role that nobody has is a group too', () => {
  const groups = [...inventory.groups].map(([name, { hosts }]) => [name, hosts])
  assert.deepEqual(Object.fromEntries(groups), {
    all: ['a', 'b', CALLED_MESH],
    ungrouped: [CALLED_MESH],
    this_node: [],
    gpu: ['a'],
    label_rack_a1: ['a'],
    slurm_worker: ['a'],
    web: ['b'],
    db: [],
    mesh: [],
  })
})

test('a dead member is not a host but keeps its tunnel, and one that left loses it', () => {
  const peers = inventory.hosts.get('a')?.vars.get('cluster_os_peers')?.value ?? ''
  const keys = (toPlain(peers) as { key: string }[]).map(({ key }) => key)
  assert.deepEqual(keys, ['a', 'b', 'c', 'mesh'])
})

test.run()
