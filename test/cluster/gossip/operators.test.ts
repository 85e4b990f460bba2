// Goal: an operator key that is uncertified or revoked can neither admit nor revoke nodes. Method:
// credentials that are valid except for their operator are offered to every member, first by the
// attacker's software and then by the agent itself.
import assert from 'node:assert/strict'
import { keyOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { Statement } from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import { derivePublicKey } from '../sim/suite.ts'
import { World } from '../sim/world.ts'
import {
  certificateOf,
  delegationOf,
  EXPIRED,
  type OperatorForgery,
  operatorOf,
  revocationOf,
  rewritten,
  rotationOf,
  START_S,
  secretOf,
  WEEK_S,
} from './forge.ts'
import { Stage } from './stage.ts'

const test = suite('cluster/gossip/operators')

const other = secretOf('another operator')
const nextRoot = secretOf('next root')
const key = derivePublicKey(other)

/** Credentials for the spare node, issued under another operator. */
function credentialsBy({ world }: Stage, forgery: OperatorForgery): Statement[] {
  const operator = operatorOf(world, { operatorKey: key, ...forgery })
  return [operator, ...below(world, operator)]
}

function below(world: World, operator: ReturnType<typeof operatorOf>): Statement[] {
  const delegation = delegationOf(world, { by: operator, operatorSecret: other })
  return [delegation, certificateOf(world, world.node(3).id, delegation)]
}

/** Credentials whose operator has an invalid name. The name is the last field of the body. */
function named(stage: Stage, name: Uint8Array | string): Statement[] {
  const { root } = stage.world.cluster.credentials
  const good = operatorOf(stage.world, { operatorKey: key, name: '-' })
  const bytes = Buffer.from(name)
  const operator = rewritten(stage.world, good, root, (body) =>
    Buffer.concat([body.subarray(0, -2), Buffer.from([bytes.length]), bytes]),
  )
  return [operator, ...below(stage.world, operator)]
}

/** Swaps the operator's two dates, which follow the key and have six bytes each. */
function backwards(stage: Stage): Statement[] {
  const { root } = stage.world.cluster.credentials
  const good = operatorOf(stage.world, { operatorKey: key, notAfter: START_S + WEEK_S })
  const operator = rewritten(stage.world, good, root, (body) =>
    Buffer.concat([
      body.subarray(0, 32),
      body.subarray(38, 44),
      body.subarray(32, 38),
      body.subarray(44),
    ]),
  )
  return [operator, ...below(stage.world, operator)]
}

const FORGERIES: readonly [what: string, credentials: (stage: Stage) => Statement[]][] = [
  ['that has expired', (stage) => credentialsBy(stage, EXPIRED)],
  ['that is not one yet', (stage) => credentialsBy(stage, { notBefore: START_S + WEEK_S })],
  [
    'of another cluster',
    (stage) =>
      credentialsBy(stage, { root: new World({ seed: 77, nodes: 1 }).cluster.credentials.root }),
  ],
  [
    'that the root has made for another cluster',
    (stage) => credentialsBy(stage, { clusterId: derivePublicKey(secretOf('another cluster')) }),
  ],
  [
    'that an operator has signed',
    (stage) => credentialsBy(stage, { root: stage.world.cluster.credentials.operatorSecret }),
  ],
  [
    'that a seed has signed',
    (stage) => credentialsBy(stage, { root: stage.world.cluster.credentials.admissionSecret }),
  ],
  [
    'that a member has signed',
    (stage) => credentialsBy(stage, { root: stage.node(1).machine.seed }),
  ],
  ['that has signed itself', (stage) => credentialsBy(stage, { root: other })],
  [
    'by the name of a good one and another key',
    (stage) => credentialsBy(stage, { root: other, name: 'operator' }),
  ],
  ['by a root key that no rotation names', (stage) => credentialsBy(stage, { root: nextRoot })],
  [
    'by a next root key that the root did not name',
    (stage) => [
      rotationOf(stage.world, other, nextRoot),
      ...credentialsBy(stage, { root: nextRoot }),
    ],
  ],
  [
    'by a next root key that did not agree',
    ({ world, ...stage }) => [
      rotationOf(world, world.cluster.credentials.root, nextRoot, 1, other),
      ...credentialsBy({ world, ...stage } as Stage, { root: nextRoot }),
    ],
  ],
  [
    'by a second root key without the first',
    (stage) => [
      rotationOf(stage.world, nextRoot, other, 2),
      ...credentialsBy(stage, { root: other }),
    ],
  ],
  [
    'whose certificate another operator has cited',
    ({ world }) => {
      const delegation = delegationOf(world, { operatorSecret: other })
      return [delegation, certificateOf(world, world.node(3).id, delegation)]
    },
  ],
  ['whose name breaks the line', (stage) => named(stage, 'ada\nroot')],
  ['whose name turns a terminal', (stage) => named(stage, '\u001b[2Jada')],
  ['whose name turns the direction', (stage) => named(stage, 'ada\u202etoor')],
  ['whose name is no UTF-8', (stage) => named(stage, new Uint8Array([0xc0, 0xaf]))],
  ['without a name', (stage) => named(stage, '')],
  ['whose time ends before it begins', (stage) => backwards(stage)],
  ['whose name is over the bound', (stage) => named(stage, 'a'.repeat(33))],
]

for (const [what, credentials] of FORGERIES) {
  test(`no node is admitted by an operator ${what}`, () => {
    const stage = new Stage()
    assert.equal(stage.offers(credentials(stage)), 0)
    assert.equal(stage.starts(credentials(stage)), 0)
  })
}

test('a certified operator admits the same machine, whichever software it runs', () => {
  const [offered, started] = [new Stage(), new Stage()]
  assert.equal(offered.offers(credentialsBy(offered, {})), 3)
  assert.equal(started.starts(credentialsBy(started, {})), 3)
})

test('operators of the old and the new root admit nodes, and no others do', () => {
  for (const [root, members] of [
    [undefined, 3],
    [nextRoot, 3],
    [other, 0],
  ] as const) {
    const stage = new Stage()
    stage.brings(rotationOf(stage.world, stage.world.cluster.credentials.root, nextRoot))
    stage.pass(1000)
    assert.equal(stage.offers(credentialsBy(stage, root === undefined ? {} : { root })), members)
  }
})

test('a second, later successor of a root cannot certify operators', () => {
  const stage = new Stage()
  const { root } = stage.world.cluster.credentials
  stage.brings(rotationOf(stage.world, root, nextRoot))
  stage.pass(1000)
  const rival = rotationOf(stage.world, root, other)
  assert.equal(stage.offers([rival, ...credentialsBy(stage, { root: other })]), 0)
})

// Revoked operators.

const onOperator = (stage: Stage, operator: Uint8Array, date: number, takes = false) =>
  revocationOf(
    stage.world,
    stage.world.cluster.credentials.root,
    { kind: 'operator', key: derivePublicKey(operator) },
    date,
    takes,
  )

test("a revoked operator's new seed admits nobody", () => {
  const stage = new Stage()
  stage.brings(onOperator(stage, other, START_S))
  stage.pass(1000)
  assert.equal(stage.offers(credentialsBy(stage, {})), 0)
  assert.equal(stage.starts(credentialsBy(stage, {})), 0)
})

test("an operator's seed admits nobody if the revocation arrives after the seed", () => {
  const stage = new Stage()
  const [operator, delegation, certificate] = credentialsBy(stage, {})
  stage.brings(operator as Statement, delegation as Statement)
  stage.pass(1000)
  stage.brings(onOperator(stage, other, START_S))
  stage.pass(1000)
  assert.equal(stage.offers([operator, delegation, certificate] as Statement[]), 0)
})

test('a new certificate for a revoked operator key does not restore it', () => {
  const stage = new Stage()
  stage.brings(onOperator(stage, other, START_S))
  stage.pass(1000)
  assert.equal(
    stage.offers(credentialsBy(stage, { name: 'again', notAfter: START_S + 9 * WEEK_S })),
    0,
  )
})

test('revoking an operator with its admitted nodes removes them all', () => {
  const stage = new Stage()
  assert.equal(stage.starts(credentialsBy(stage, {})), 3)
  stage.brings(onOperator(stage, other, START_S, true))
  stage.pass(2000)
  for (const index of [0, 1, 2]) assert.equal(stage.listed(index), 3)
})

/** Whether the second node is still a member after these statements try to revoke it. */
function keeps(stage: Stage, ...statements: readonly Statement[]): boolean {
  stage.brings(...statements)
  stage.pass(3000)
  return [0, 2].every(
    (index) => stage.node(index).gossip?.memberTable.get(stage.node(1).id)?.agreed === 'good',
  )
}

const onVictim = (stage: Stage, secret: Uint8Array, date = START_S + 30, takes = false) =>
  revocationOf(stage.world, secret, { kind: 'node', key: keyOf(stage.node(1).id) }, date, takes)

const WORDS: readonly [what: string, words: (stage: Stage) => Statement[]][] = [
  ['by an operator that nobody made', (stage) => [onVictim(stage, other)]],
  [
    'dated after its operator was revoked',
    (stage) => [
      operatorOf(stage.world, { operatorKey: key }),
      onOperator(stage, other, START_S + 20),
      onVictim(stage, other),
    ],
  ],
  [
    'dated after its operator was revoked, but received first',
    (stage) => [
      operatorOf(stage.world, { operatorKey: key }),
      onVictim(stage, other),
      onOperator(stage, other, START_S + 20),
    ],
  ],
  [
    'of the operator by another operator, with what it admitted',
    (stage) => {
      const target = {
        kind: 'operator',
        key: stage.world.cluster.credentials.operator.body.operatorKey,
      }
      return [
        operatorOf(stage.world, { operatorKey: key }),
        revocationOf(stage.world, other, target as never, START_S, true),
      ]
    },
  ],
  ['by the node beside it', (stage) => [onVictim(stage, stage.node(2).machine.seed)]],
  ['by its seed', (stage) => [onVictim(stage, stage.world.cluster.credentials.admissionSecret)]],
  [
    'in the name of the root',
    (stage) => {
      const { root, operatorSecret } = stage.world.cluster.credentials
      const good = onVictim(stage, root)
      return [rewritten(stage.world, good, operatorSecret, (body) => body)]
    },
  ],
  [
    'made that of another node',
    (stage) => {
      const { operatorSecret } = stage.world.cluster.credentials
      const spare = { kind: 'node', key: keyOf(stage.node(3).id) } as const
      const good = revocationOf(stage.world, operatorSecret, spare)
      const bytes = new Uint8Array(good.bytes)
      bytes.set(keyOf(stage.node(1).id), 4)
      return [{ ...good, bytes, body: onVictim(stage, operatorSecret).body } as Statement]
    },
  ],
]

for (const [what, words] of WORDS) {
  test(`a node stays after a revocation ${what}`, () => {
    const stage = new Stage()
    assert.ok(keeps(stage, ...words(stage)))
  })
}

test('a node is removed when its operator revokes it', () => {
  const stage = new Stage()
  assert.ok(!keeps(stage, onVictim(stage, stage.world.cluster.credentials.operatorSecret)))
})

test.run()
