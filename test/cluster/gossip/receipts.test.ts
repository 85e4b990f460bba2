// Goal: a receipt admits only the node and the certificate that a member has checked. Method:
// expired credentials, which only a receipt could admit, are offered to every member.
import assert from 'node:assert/strict'
import { keyOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type {
  CertificateStatement,
  Statement,
} from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import { takenOver } from './floods.ts'
import {
  certificateOf,
  delegationOf,
  EXPIRED,
  receiptOf,
  recordOf,
  revocationOf,
  rewritten,
  START_S,
  secretOf,
  WEEK_S,
} from './forge.ts'
import { Stage } from './stage.ts'

const test = suite('cluster/gossip/receipts')

interface Late {
  readonly credentials: readonly [Statement, Statement, CertificateStatement]
  readonly certificate: CertificateStatement
}

/** Credentials for the spare node from an expired seed. */
function late({ world }: Stage, index = 3): Late {
  const delegation = delegationOf(world, EXPIRED)
  const certificate = certificateOf(world, world.node(index).id, delegation)
  return { credentials: [world.cluster.credentials.operator, delegation, certificate], certificate }
}

/** A date on which that seed was valid, so that a receipt is not refused just for its date. */
const IN_TIME_S = START_S - 0.75 * WEEK_S

const seedOf = (stage: Stage, index: number) => stage.node(index).machine.seed
const accomplice = secretOf('accomplice')

type Forge = (stage: Stage, certificate: CertificateStatement) => Statement[]

const FORGERIES: readonly [what: string, receipts: Forge][] = [
  ['no receipt at all', () => []],
  ['a receipt by a stranger', ({ world }, one) => [receiptOf(world, accomplice, one, IN_TIME_S)]],
  [
    'a receipt by the node itself',
    (stage, one) => [receiptOf(stage.world, seedOf(stage, 3), one, IN_TIME_S)],
  ],
  [
    'a receipt by another that the same seed let in too late',
    (stage, one) => {
      const friend = certificateOf(
        stage.world,
        stage.node(4).id,
        delegationOf(stage.world, EXPIRED),
      )
      return [friend, receiptOf(stage.world, seedOf(stage, 4), one, IN_TIME_S)]
    },
  ],
  [
    'receipts that two of them give each other',
    (stage, one) => {
      const friend = certificateOf(
        stage.world,
        stage.node(4).id,
        delegationOf(stage.world, EXPIRED),
      )
      return [
        friend,
        receiptOf(stage.world, seedOf(stage, 4), one, IN_TIME_S),
        receiptOf(stage.world, seedOf(stage, 3), friend, IN_TIME_S),
      ]
    },
  ],
  [
    'a receipt by a member that has the signature of another',
    (stage, one) => {
      const good = receiptOf(stage.world, seedOf(stage, 1), one, IN_TIME_S)
      return [rewritten(stage.world, good, seedOf(stage, 3), (body) => body)]
    },
  ],
  [
    'a receipt that a member gave to another node',
    (stage) => {
      const theirs = certificateOf(stage.world, stage.node(2).id)
      return [receiptOf(stage.world, seedOf(stage, 1), theirs, START_S - 5)]
    },
  ],
  [
    'a receipt that a member gave to another node, made its own',
    (stage, one) => {
      const theirs = receiptOf(
        stage.world,
        seedOf(stage, 1),
        certificateOf(stage.world, stage.node(2).id),
      )
      const mine = receiptOf(stage.world, seedOf(stage, 1), one, IN_TIME_S)
      const bytes = new Uint8Array(mine.bytes)
      bytes.set(theirs.bytes.slice(-64), bytes.length - 64)
      return [{ ...mine, bytes }]
    },
  ],
  [
    'a receipt of a member for a certificate that is not shown',
    (stage) => {
      const unseen = certificateOf(
        stage.world,
        stage.node(3).id,
        delegationOf(stage.world, { name: 'unseen' }),
      )
      return [receiptOf(stage.world, seedOf(stage, 1), unseen, IN_TIME_S)]
    },
  ],
  [
    'a receipt for the certificate in the name of another node',
    (stage, one) => [receiptOf(stage.world, seedOf(stage, 1), one, IN_TIME_S, stage.node(4).id)],
  ],
  [
    'a receipt whose certificate was changed after it',
    (stage, one) => {
      const good = receiptOf(
        stage.world,
        seedOf(stage, 1),
        certificateOf(stage.world, stage.node(3).id),
        IN_TIME_S,
      )
      const bytes = new Uint8Array(good.bytes)
      bytes.set(Buffer.from(one.digest, 'hex'), 3 + 32)
      return [{ ...good, bytes, body: { ...good.body, certificate: one.digest } }]
    },
  ],
]

test("the certificate that a member's receipt names is requested once", () => {
  const stage = new Stage()
  const { tell } = takenOver(stage, 2)
  const { certificate } = late(stage)
  const asks = () => stage.node(0).gossip?.traffic.sentMessages.get('pull') ?? 0
  const before = asks()
  for (const by of [1, 2]) tell([receiptOf(stage.world, seedOf(stage, by), certificate)])
  stage.pass(300)
  assert.equal(asks(), before + 1)
})

for (const [what, date] of [
  ['before the seed was made', START_S - 3650 * 86_400],
  ['after the seed had expired', START_S],
] as const) {
  test(`a node with an expired seed is not admitted by a receipt dated ${what}`, () => {
    const stage = new Stage()
    const { credentials, certificate } = late(stage)
    const receipt = receiptOf(stage.world, seedOf(stage, 1), certificate, date)
    assert.equal(stage.offers([...credentials, receipt]), 0)
  })
}

for (const [what, receipts] of FORGERIES) {
  test(`a node with an expired seed is not admitted by ${what}`, () => {
    const stage = new Stage(3, { nodes: 5 })
    const { credentials, certificate } = late(stage)
    assert.equal(stage.offers([...credentials, ...receipts(stage, certificate)]), 0)
  })
}

test("a member's receipt from before the expiry admits the same machine", () => {
  const stage = new Stage()
  const { credentials, certificate } = late(stage)
  assert.equal(
    stage.offers([
      ...credentials,
      receiptOf(stage.world, seedOf(stage, 1), certificate, IN_TIME_S),
    ]),
    3,
  )
})

for (const [what, days] of [
  ['after all other seeds have expired', 28],
  ['with a clock that is ten years behind', -3650],
] as const) {
  test(`a node that joins ${what} learns all members, whichever accepts it`, () => {
    // Covers the case in which the first acceptor has accepted no other member.
    for (const seed of [1, 2, 7]) {
      const stage = new Stage(3, { seed })
      stage.node(3).wallOffsetS = days * 86_400
      stage.world.start(stage.node(3))
      stage.pass(10_000)
      assert.deepEqual(
        [0, 1, 2, 3].map((index) => stage.listed(index)),
        [4, 4, 4, 4],
      )
    }
  })
}

test('a node that restarts after all seeds have expired knows all members', () => {
  const stage = new Stage(12)
  stage.pass(20_000)
  for (const node of stage.world.nodes) node.wallOffsetS = 28 * 86_400
  stage.world.kill(stage.node(5))
  stage.pass(3000)
  stage.world.start(stage.node(5))
  stage.pass(10_000)
  assert.deepEqual(
    [0, 5].map((index) => stage.listed(index)),
    [12, 12],
  )
})

const revoked = (stage: Stage, index: number, date: number) =>
  revocationOf(
    stage.world,
    stage.world.cluster.credentials.operatorSecret,
    { kind: 'node', key: keyOf(stage.node(index).id) },
    date,
  )

for (const [what, dates] of [
  ['the second in which it was revoked', [100, 100]],
  ['a second after', [100, 101]],
  ['a day after', [100, 86_400]],
] as const) {
  test(`a revoked member admits nobody with a receipt of ${what}`, () => {
    const stage = new Stage()
    const [takenBack, given] = dates
    stage.world.kill(stage.node(2))
    stage.brings(revoked(stage, 2, IN_TIME_S + takenBack))
    stage.pass(2000)
    const { credentials, certificate } = late(stage)
    const receipt = receiptOf(stage.world, seedOf(stage, 2), certificate, IN_TIME_S + given)
    assert.equal(stage.offers([...credentials, receipt]), 0)
  })
}

test('nodes that a member accepted after its revocation date are removed with it', () => {
  const stage = new Stage()
  const { credentials, certificate } = late(stage)
  const receipt = receiptOf(stage.world, seedOf(stage, 2), certificate, IN_TIME_S)
  assert.equal(stage.offers([...credentials, receipt]), 3)
  stage.brings(revoked(stage, 2, IN_TIME_S - 50))
  stage.pass(2000)
  const listed = [0, 1].map((index) => stage.node(index).gossip?.memberTable.get(stage.node(3).id))
  assert.ok(listed.every((member) => member === undefined || member.agreed === 'dead'))
})

for (const [what, date] of [
  ['far in the future', START_S + 3650 * 86_400],
  ['at the last second that can be written', 2 ** 48 - 1],
  ['in the year 1970', 0],
] as const) {
  test(`one member that dates a receipt ${what} locks nobody out`, () => {
    const stage = new Stage(3, { nodes: 5 })
    const { credentials, certificate } = late(stage, 4)
    stage.brings(...credentials, receiptOf(stage.world, seedOf(stage, 2), certificate, date))
    stage.pass(1000)
    assert.equal(
      stage.starts(stage.world.cluster.credentials.admit(stage.node(3).id) as Statement[]),
      3,
    )
  })
}

// A receipt is for one certificate.

const seniorOf = ({ world }: Stage) =>
  delegationOf(world, { ...EXPIRED, mayCoordinate: true, name: 'x' })

/** Two certificates: from a valid seed that may not coordinate, and an expired one that may. */
function both(stage: Stage) {
  const { world } = stage
  const good = delegationOf(world, { mayCoordinate: false, name: 'good' })
  const [meek, proud] = [good, ...olds(stage)].map((by) =>
    certificateOf(world, stage.node(3).id, by),
  )
  return { delegations: [good, ...olds(stage)], meek, proud } as {
    delegations: Statement[]
    meek: CertificateStatement
    proud: CertificateStatement
  }
}

/** Finds an expired seed whose certificate would win on digest order alone. */
function olds(stage: Stage) {
  const good = delegationOf(stage.world, { mayCoordinate: false, name: 'good' })
  const mine = certificateOf(stage.world, stage.node(3).id, good).digest
  for (let tried = 0; tried < 1000; tried++) {
    const old = delegationOf(stage.world, {
      ...seniorOf(stage).body,
      by: stage.world.cluster.credentials.operator,
      name: `old ${tried}`,
    })
    if (certificateOf(stage.world, stage.node(3).id, old).digest < mine) return [old]
  }
  throw new Error('no digest is lower')
}

function standingsOf(stage: Stage) {
  return [0, 1, 2].map((index) => {
    const trustStore = stage.trustStoreOf(index)
    return [trustStore.standing(stage.node(3).id), trustStore.mayCoordinate(stage.node(3).id)]
  })
}

test('an expired seed grants no rights to a node that joined with another', () => {
  for (const order of ['at once', 'later'] as const) {
    const stage = new Stage()
    const { delegations, meek, proud } = both(stage)
    if (order === 'later') {
      assert.equal(stage.offers([...delegations, meek]), 3)
      stage.brings(proud)
      stage.pass(2000)
    } else {
      stage.brings(...delegations)
      stage.pass(1000)
      assert.equal(stage.offers([meek, proud, recordOf(stage.world, stage.node(3))]), 3)
    }
    const wanted = ['admitted', false]
    assert.deepEqual(standingsOf(stage), [wanted, wanted, wanted])
  }
})

test.run()
