// Goal: no hostname lets a member pose as another host in `-i cluster`. Method: an agent socket
// that serves fake members. test/lab/membership uses real ones.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readLive, tunnelHosts } from '../../../agent/src/cluster/node/live-inventory.ts'
import { Draft } from '../../../agent/src/engine/inventory/builder.ts'
import type { Inventory } from '../../../agent/src/engine/inventory/inventory.ts'
import { serveUnix } from '../../../agent/src/shared/net/unix.ts'
import { toPlain } from '../../../agent/src/shared/value/plain-json.ts'
import { str } from '../../../agent/src/shared/value/python.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/node/live-inventory')
const folder = mkdtempSync(join(tmpdir(), 'cluster-os-live-'))
test.after(() => rmSync(folder, { recursive: true }))

interface Made {
  readonly hostname: string
  readonly state?: string
  readonly id?: string
  readonly roles?: readonly string[]
  readonly labels?: Readonly<Record<string, string>>
  readonly overlayIpv4?: string
}

const MESHED = { wireguardKey: 'key', overlayIpv6: 'fd00::1', overlayNetwork: '10.77.0.0/16' }
const idOf = (index: number): string => `ed25519:${`${index + 1}`.repeat(64)}`
const pieceOf = (index: number): string => `${index + 1}`.repeat(12)

async function hostsOf(made: readonly Made[]): Promise<Inventory['hosts']> {
  const socket = join(folder, 'sock')
  const server = await serveUnix(socket, (line, answer) => {
    if (line.includes('roles')) return answer.end()
    for (const [index, { labels, ...one }] of made.entries()) {
      const addresses = [`10.0.0.${index + 1}:4665`]
      const base = { id: idOf(index), state: 'alive', addresses, roles: [], details: { labels } }
      answer.write({ ...base, ...MESHED, ...one })
    }
    answer.end()
  })
  const draft = new Draft()
  try {
    await readLive(draft, socket)
  } finally {
    await server.close()
  }
  return draft.finish([]).hosts
}

/** The members' inventory names, in the order given. Hosts are matched to them by address. */
async function namesOf(...made: readonly Made[]): Promise<string[]> {
  const named = [...(await hostsOf(made))].map(([name, { vars }]) => ({
    name,
    address: str(vars.get('ansible_host')?.value ?? ''),
  }))
  assert.equal(new Set(named.map(({ address }) => address)).size, named.length)
  return named.toSorted((a, b) => (a.address < b.address ? -1 : 1)).map(({ name }) => name)
}

test('members are named by hostname, with an id prefix added to duplicates', async () => {
  assert.deepEqual(await namesOf({ hostname: 'web' }, { hostname: 'db' }, { hostname: 'db' }), [
    'web',
    `db-${pieceOf(1)}`,
    `db-${pieceOf(2)}`,
  ])
})

test("a member cannot claim another's generated name", async () => {
  const twins = [{ hostname: 'db' }, { hostname: 'db' }]
  assert.deepEqual(await namesOf(...twins, { hostname: `db-${pieceOf(0)}` }), [
    `db-${pieceOf(0)}`,
    `db-${pieceOf(1)}`,
    `node-${pieceOf(2)}`,
  ])
  const [, other] = await namesOf({ hostname: '' }, { hostname: `node-${pieceOf(0)}` })
  assert.equal(other, `node-${pieceOf(1)}`)
})

test('a generated name stays reserved while the duplicate host is away', async () => {
  const away = { hostname: 'db', state: 'dead' }
  assert.deepEqual(await namesOf({ hostname: 'db' }, away, { hostname: `db-${pieceOf(0)}` }), [
    'db',
    `node-${pieceOf(2)}`,
  ])
})

test('ids crafted to share a prefix get different names', async () => {
  const id = `${idOf(0).slice(0, -1)}f`
  const names = await namesOf({ hostname: 'db' }, { hostname: 'db', id })
  assert.deepEqual(
    names,
    [idOf(0), id].map((one) => one.replace('ed25519:', 'node-')),
  )
})

const CLAIMS = ['localhost', 'localhost.localdomain', 'all', 'ungrouped', 'gpu', 'web', '127.0.0.1']

for (const hostname of CLAIMS) {
  test(`a member with the hostname ${hostname} is named by its id`, async () => {
    const names = await namesOf({ hostname }, { hostname: 'a', roles: ['web'] })
    assert.deepEqual(names, [`node-${pieceOf(0)}`, 'a'])
  })
}

/** The WireGuard peer entry of a member that claims this address. */
async function tunnelOf(overlayIpv4: string): Promise<string> {
  const [host] = (await hostsOf([{ hostname: 'a', overlayIpv4 }])).values()
  return JSON.stringify(toPlain(host?.vars.get('cluster_os_peers')?.value ?? ''))
}

test("a member's mesh address is routed through its tunnel", async () => {
  assert.match(await tunnelOf('10.77.0.1'), /"addresses":\["10\.77\.0\.1\/32","fd00::1\/128"\]/)
})

test("tunnel endpoints are a member's stable addresses, best first", () => {
  const six = ['[fd00::1]:4665', '[fd00::2]:4665', '[fe80::1]:4665']
  const four = ['10.0.0.1:4665', '10.0.0.2:4665']
  assert.deepEqual(tunnelHosts([...four, ...six]), ['10.0.0.1', '10.0.0.2', 'fe80::1'])
  assert.deepEqual(tunnelHosts(six), ['fd00::1', 'fe80::1'])
})

const OTHERS = ['10.78.0.1', '192.168.1.1', '10.77.0.0', '10.77.255.255']

for (const address of OTHERS) {
  test(`a member cannot attract traffic for ${address} by claiming it`, async () => {
    assert.match(await tunnelOf(address), /"addresses":\["fd00::1\/128"\]/)
  })
}

test.run()
