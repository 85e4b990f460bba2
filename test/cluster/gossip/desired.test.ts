// Goal: all members store the newest configuration signed by an operator, and no other. Method:
// configurations with one defect each are given to one member of a small cluster.
import assert from 'node:assert/strict'
import type { ConfigBody } from '../../../agent/src/cluster/protocol/config.ts'
import {
  type ConfigStatement,
  makeStatement,
} from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import { derivePublicKey, simSuite } from '../sim/suite.ts'
import { operatorOf, revocationOf, START_S, secretOf, signerOf, WEEK_S } from './forge.ts'
import { Stage } from './stage.ts'

const test = suite('cluster/gossip/desired')

const other = secretOf('another operator')

interface Forgery extends Partial<ConfigBody> {
  readonly secret?: Uint8Array
  readonly clusterId?: Uint8Array
}

function configOf({ world }: Stage, forgery: Forgery = {}): ConfigStatement {
  const { secret = world.cluster.credentials.operatorSecret, clusterId, ...change } = forgery
  const body: ConfigBody = {
    version: 1,
    date: START_S,
    document: 'd0'.repeat(32),
    bytes: 9,
    signer: derivePublicKey(secret),
    ...change,
  }
  return makeStatement('config', body, signerOf(world, secret, clusterId), simSuite)
}

/** The digest of each member's active configuration. */
const heldBy = (stage: Stage): (string | undefined)[] =>
  [0, 1, 2].map((index) => stage.trustStoreOf(index).orders.config?.digest)

const all = (config: ConfigStatement | undefined) => [config, config, config].map((x) => x?.digest)

test('all members store the highest version, in any arrival order', () => {
  for (const versions of [
    [1, 2, 3],
    [3, 1, 2],
  ]) {
    const stage = new Stage()
    for (const version of versions) {
      stage.brings(configOf(stage, { version }))
      stage.pass(1000)
    }
    assert.deepEqual(heldBy(stage), all(configOf(stage, { version: 3 })))
    const views = [0, 1, 2].map((index) => stage.node(index).gossip?.view)
    assert.equal(new Set(views).size, 1)
  }
})

test('when clusters merge the higher version wins, and its holders record the other', () => {
  const stage = new Stage()
  const [few, many] = [configOf(stage, { version: 3 }), configOf(stage, { version: 2 })]
  for (const [index, config] of [few, many, many].entries()) {
    stage.world.input(stage.node(index), { kind: 'statements', statements: [config] })
  }
  stage.pass(10_000)
  assert.deepEqual(heldBy(stage), all(few))
  assert.equal(stage.trustStoreOf(0).orders.other?.digest, many.digest)
  // A still older version from a returning member does not replace that record.
  stage.brings(configOf(stage))
  stage.pass(1000)
  assert.equal(stage.trustStoreOf(0).orders.other?.digest, many.digest)
})

test('all members choose the same of two equal versions, and record the other', () => {
  const stage = new Stage()
  const two = [configOf(stage), configOf(stage, { document: 'd1'.repeat(32) })]
  for (const [index, config] of two.entries()) {
    stage.world.input(stage.node(index), { kind: 'statements', statements: [config] })
  }
  stage.pass(10_000)
  const [lower, higher] = two.toSorted((a, b) => (a.digest < b.digest ? -1 : 1))
  assert.deepEqual(heldBy(stage), all(lower))
  const others = [0, 1].map((index) => stage.trustStoreOf(index).orders.other?.digest)
  assert.ok(others.includes(higher?.digest))
})

const FORGERIES: readonly [what: string, forge: (stage: Stage) => ConfigStatement][] = [
  ['of a key that is no operator', (stage) => configOf(stage, { secret: other })],
  ['of a member', (stage) => configOf(stage, { secret: stage.node(1).machine.seed })],
  [
    'that names an operator who has not signed it',
    (stage) => {
      const signer = derivePublicKey(stage.world.cluster.credentials.operatorSecret)
      return configOf(stage, { secret: other, signer })
    },
  ],
  ['for another cluster', (stage) => configOf(stage, { clusterId: derivePublicKey(other) })],
  ['of an operator who was none any more', (stage) => configOf(stage, { date: START_S * 2 })],
  ['of an operator who was none yet', (stage) => configOf(stage, { date: START_S - 500 * WEEK_S })],
]

for (const [what, forge] of FORGERIES) {
  test(`no member stores a configuration ${what}`, () => {
    const stage = new Stage()
    stage.brings(forge(stage))
    stage.pass(2000)
    assert.deepEqual(heldBy(stage), all(undefined))
  })
}

test("a revoked operator's configuration is dropped, even if dated earlier", () => {
  const stage = new Stage()
  const { root } = stage.world.cluster.credentials
  const key = derivePublicKey(other)
  stage.brings(operatorOf(stage.world, { operatorKey: key }))
  stage.brings(configOf(stage, { secret: other, version: 7 }))
  stage.pass(2000)
  assert.deepEqual(heldBy(stage), all(configOf(stage, { secret: other, version: 7 })))
  stage.brings(revocationOf(stage.world, root, { kind: 'operator', key }))
  stage.pass(2000)
  assert.deepEqual(heldBy(stage), all(undefined))
  stage.brings(configOf(stage, { secret: other, version: 8 }))
  stage.pass(2000)
  assert.deepEqual(heldBy(stage), all(undefined))
  // Its replacement does not need a higher version.
  stage.brings(configOf(stage, { version: 2 }))
  stage.pass(2000)
  assert.deepEqual(heldBy(stage), all(configOf(stage, { version: 2 })))
})

test('a restarted member loads the configuration from disk, and a new one fetches it', () => {
  const stage = new Stage()
  const config = configOf(stage)
  stage.brings(config)
  stage.pass(2000)
  stage.starts([...stage.world.cluster.credentials.admit(stage.node(3).id)])
  assert.equal(stage.trustStoreOf(3).orders.config?.digest, config.digest)
  stage.world.start(stage.node(0))
  assert.equal(stage.trustStoreOf(0).orders.config?.digest, config.digest)
})

test.run()
