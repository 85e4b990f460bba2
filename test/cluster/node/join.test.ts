// Goal: a machine joins with a seed, and stays a member whatever happens to the file. Method: a
// seed in a folder, and a deletion that fails.
import assert from 'node:assert/strict'
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { Store } from '../../../agent/src/cluster/identity/files/node-store.ts'
import {
  joinWithSeed,
  type Seed,
  seedText,
} from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { publicKeyOf } from '../../../agent/src/cluster/identity/keys.ts'
import { joinByFile, seedFailure } from '../../../agent/src/cluster/node/join.ts'
import { storedPeerAddresses, storePeers } from '../../../agent/src/cluster/node/peer-cache.ts'
import type { Address } from '../../../agent/src/cluster/protocol/encoding/address.ts'
import { suite } from '../../harness.ts'
import {
  CLUSTER_ID,
  delegationBy,
  OPERATOR,
  operatorBy,
  secret,
  seedBy,
} from '../identity/cluster.ts'

const test = suite('cluster/node/join')

let folder = ''
test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'cluster-os-joining-'))
  writeFileSync(join(folder, 'seed.yml'), seedText(seedBy()), { mode: 0o600 })
})
test.after.each(() => rmSync(folder, { recursive: true }))

function joinHere(remove?: (path: string) => void, cluster = CLUSTER_ID) {
  const logged: string[] = []
  const settings = { seed: join(folder, 'seed.yml'), state: join(folder, 'state') }
  const store = new Store(join(folder, 'identity'))
  const { clusterId } = joinByFile(store, settings, (line) => logged.push(line), remove)
  assert.deepEqual(clusterId, cluster)
  return logged
}

test('a seed is deleted after use', () => {
  assert.deepEqual(joinHere(), [])
  assert.equal(existsSync(join(folder, 'seed.yml')), false)
  assert.deepEqual(joinHere(), [])
})

function otherSeed(): Seed {
  const root = secret('another root')
  const clusterId = publicKeyOf(root)
  const operator = operatorBy({}, root, clusterId)
  const delegation = delegationBy({}, operator, OPERATOR, clusterId)
  return seedBy({ clusterId, operator, delegation })
}

function failing(path: string): never {
  throw Object.assign(new Error(`EROFS: ${path}`), { code: 'EROFS' })
}

test('a seed that cannot be deleted is logged, and the node still starts as a member', () => {
  const told = new RegExp(`^seed: cannot be removed.*\\[Service\\] ReadWritePaths=${folder}, see`)
  for (const start of [1, 2]) {
    const [line = ''] = joinHere(failing)
    assert.match(line, told, `start ${start}`)
  }
})

if (process.getuid?.() === 0) {
  test("another user's private seed file is reported with a hint", () => {
    const file = join(folder, 'seed.yml')
    chownSync(file, 65_534, 0)
    assert.throws(() => joinHere(), { code: 'SEED', hint: `chown root ${file}` })
    chmodSync(file, 0o644)
    assert.deepEqual(joinHere(), [])
  })
}

const USELESS: readonly [what: string, text: string, why: RegExp][] = [
  ['of another cluster', seedText(otherSeed()), /the seed is of another cluster than/],
  ['that is damaged', 'version: 1', /the seed has no cluster/],
]

for (const [what, text, why] of USELESS) {
  test(`a member that starts with a seed ${what} stays a member and reports it`, () => {
    joinHere()
    const file = join(folder, 'seed.yml')
    writeFileSync(file, text, { mode: 0o600 })
    const [line = ''] = joinHere()
    assert.match(line, /^seed: ignored/)
    assert.match(line, why)
    assert.match(seedFailure(new Store(join(folder, 'identity')), file) ?? '', why)
  })
}

test('a seed of the same cluster is no failure, and checking a seed does not join', () => {
  const [file, store] = [join(folder, 'seed.yml'), new Store(join(folder, 'identity'))]
  writeFileSync(join(folder, 'other.yml'), seedText(otherSeed()), { mode: 0o600 })
  assert.equal(seedFailure(store, join(folder, 'other.yml')), undefined)
  assert.equal(store.hasIdentity(), false)
  joinWithSeed(store, seedBy())
  assert.equal(seedFailure(store, file), undefined)
})

test("the seed's hints survive restarts and changes of the cached peers", async () => {
  const hint: Address = { family: 4, host: '10.0.0.1', port: 4665 }
  const seed = seedBy({ hints: [hint] })
  writeFileSync(join(folder, 'seed.yml'), seedText(seed), { mode: 0o600 })
  joinHere()
  const state = join(folder, 'state')
  await storePeers(state, [{ ...hint, host: '10.0.1.7' }])
  assert.deepEqual(storedPeerAddresses(state, 'hints'), [hint])
})

const at = (path: string): string => join(folder, path)

/** A node's state: its votes, its peers, and the files of its roles and bundles. */
const KEPT = [
  'state/promises',
  'state/desired',
  'state/peers',
  'state/roles/floors',
  'roles/mesh/a',
]

test('joining another cluster archives the old state and starts without it', () => {
  const areThere = (): boolean[] => KEPT.map((path) => existsSync(at(path)))
  joinHere()
  for (const path of KEPT) {
    mkdirSync(dirname(at(path)), { recursive: true })
    writeFileSync(at(path), path)
  }
  assert.deepEqual(joinHere(), [])
  assert.ok(areThere().every(Boolean))
  // Only the identity is removed.
  renameSync(at('identity'), at('identity.before'))
  const hint: Address = { family: 4, host: '10.0.0.1', port: 4665 }
  const seed = { ...otherSeed(), hints: [hint] }
  writeFileSync(at('seed.yml'), seedText(seed), { mode: 0o600 })
  const [line = '', ...others] = joinHere(undefined, seed.clusterId)
  assert.deepEqual([areThere().some(Boolean), others], [false, []])
  assert.deepEqual(storedPeerAddresses(at('state'), 'hints'), [hint])
  const aside = /^state: this machine has a new identity; .* is in (.*)$/.exec(line)?.[1] ?? ''
  assert.equal(readFileSync(join(aside, 'promises'), 'utf8'), 'state/promises')
  assert.equal(readFileSync(join(aside, 'tried/mesh/a'), 'utf8'), 'roles/mesh/a')
  // A voter that returned without its vote log could vote twice.
  rmSync(at('identity'), { recursive: true })
  renameSync(at('identity.before'), at('identity'))
  joinHere()
  assert.ok(areThere().every(Boolean))
})

test('unchanged addresses are not written again', async () => {
  const state = join(folder, 'state')
  const place: Address = { family: 4, host: '10.0.0.1', port: 4665 }
  const write = async (host: string): Promise<number> => {
    await storePeers(state, [{ ...place, host }])
    return statSync(join(state, 'peers')).ino
  }
  const first = await write('10.0.0.1')
  assert.equal(await write('10.0.0.1'), first)
  assert.notEqual(await write('10.0.0.2'), first)
})

test.run()
