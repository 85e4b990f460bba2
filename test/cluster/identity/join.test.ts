// Goal: a machine joins with a seed once, and stores its credentials but nothing that could admit
// others. Method: stores in temporary folders.
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Store } from '../../../agent/src/cluster/identity/files/node-store.ts'
import {
  joinWithSeed,
  parseSeed,
  seedText,
} from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { makeRotation } from '../../../agent/src/cluster/identity/issue.ts'
import { isStrictKey, publicKeyOf } from '../../../agent/src/cluster/identity/keys.ts'
import { TrustStore } from '../../../agent/src/cluster/identity/trust/trust-store.ts'
import { suite as crypto } from '../../../agent/src/cluster/protocol/crypto/suite.ts'
import { nodeIdOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import { suite } from '../../harness.ts'
import {
  ADMISSION,
  CLUSTER_ID,
  delegationBy,
  hand,
  NOW,
  operatorBy,
  ROOT,
  secret,
  seedBy,
} from './cluster.ts'

const test = suite('cluster/identity/join')

let folder: string
test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'identity-'))
})
test.after.each(() => rmSync(folder, { recursive: true, force: true }))

const open = () => new Store(join(folder, 'identity'))

test('a machine without an identity gets one, and credentials that make it a member', () => {
  const nodeId = joinWithSeed(open(), seedBy())
  const store = open()
  assert.equal(nodeId, nodeIdOf(publicKeyOf(store.seed())))
  assert.deepEqual(store.membership(), {
    clusterId: CLUSTER_ID,
    discoverySecret: secret('discovery'),
    ipv4: 77,
  })
  const own = { clusterId: CLUSTER_ID, suite: crypto, isKey: isStrictKey }
  const trustStore = new TrustStore({ ...own, self: nodeId, held: store.statements() })
  assert.equal(trustStore.standing(nodeId), 'admitted')
  const stranger = nodeIdOf(publicKeyOf(secret('other')))
  const other = new TrustStore({ ...own, self: stranger, held: store.statements() })
  assert.equal(other.standing(nodeId), 'unjudged')
  assert.ok(other.judge(nodeId, NOW))
})

test("the admission secret is in none of the node's files", () => {
  joinWithSeed(open(), seedBy())
  const files = readdirSync(join(folder, 'identity'))
  assert.deepEqual(files.toSorted(), ['cluster', 'papers', 'seed'])
  for (const file of files) {
    const bytes = readFileSync(join(folder, 'identity', file))
    assert.equal(bytes.indexOf(ADMISSION), -1, file)
  }
})

test('joining the same cluster again changes nothing, even with a different seed', () => {
  const nodeId = joinWithSeed(open(), seedBy())
  const files = readdirSync(join(folder, 'identity'))
  const before = files.map((file) => readFileSync(join(folder, 'identity', file), 'hex'))
  const key = secret('another seed')
  const delegation = delegationBy({ admissionKey: publicKeyOf(key) })
  assert.equal(joinWithSeed(open(), seedBy({ admissionSecret: key, delegation })), nodeId)
  const after = files.map((file) => readFileSync(join(folder, 'identity', file), 'hex'))
  assert.deepEqual(after, before)
})

test('a node of another cluster refuses the seed and says what to do', () => {
  joinWithSeed(open(), seedBy())
  const root = secret('other root')
  const clusterId = publicKeyOf(root)
  const operator = operatorBy({}, root, clusterId)
  const delegation = delegationBy({}, operator, secret('operator'), clusterId)
  assert.throws(
    () => joinWithSeed(open(), seedBy({ clusterId, operator, delegation })),
    (error: { code?: string; hint?: string }) =>
      error.code === 'SEED' && /move .* away/.test(error.hint ?? ''),
  )
  assert.deepEqual(open().membership()?.clusterId, CLUSTER_ID)
})

test('a machine that has an identity and no cluster keeps its identity', () => {
  const seed = open().seed()
  joinWithSeed(open(), seedBy())
  assert.deepEqual(open().seed(), seed)
})

test('a seed of a rotated root brings the rotation along', () => {
  const next = secret('next root')
  const rotation = makeRotation(hand(ROOT), next, 1)
  const operator = operatorBy({}, next)
  const delegation = delegationBy({}, operator)
  const text = seedText(seedBy({ rotations: [rotation], operator, delegation }))
  const nodeId = joinWithSeed(open(), parseSeed(text, 'seed.yml'))
  const own = { clusterId: CLUSTER_ID, suite: crypto, isKey: isStrictKey }
  const trustStore = new TrustStore({ ...own, self: nodeId, held: open().statements() })
  assert.equal(trustStore.standing(nodeId), 'admitted')
})

test.run()
