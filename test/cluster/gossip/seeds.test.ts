// Goal: a seed admits only what its operator allowed, and only while it is valid. Method: the
// simulator, with seeds that have one defect each, and a stolen valid seed.
import assert from 'node:assert/strict'
import { keyOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type {
  AdmissionStatement,
  CertificateStatement,
  Statement,
} from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import { derivePublicKey } from '../sim/suite.ts'
import { World } from '../sim/world.ts'
import {
  certificateOf,
  type DelegationForgery,
  delegationOf,
  EXPIRED,
  Mouth,
  receiptOf,
  recordOf,
  revocationOf,
  rewritten,
  START_S,
  secretOf,
  WEEK_S,
} from './forge.ts'
import { Stage } from './stage.ts'

const test = suite('cluster/gossip/seeds')

const throwaway = secretOf('throw-away')

/** A machine's credentials from a seed with its own admission key. */
function credentialsBy(
  { world }: Stage,
  forgery: DelegationForgery = {},
  index = 3,
): AdmissionStatement[] {
  const delegation = delegationOf(world, { admissionKey: derivePublicKey(throwaway), ...forgery })
  const { id } = world.node(index)
  const certificate = certificateOf(world, id, delegation, delegation.body.mayCoordinate, throwaway)
  return [world.cluster.credentials.operator, delegation, certificate]
}

const onSeed = (stage: Stage, takes: boolean, key = derivePublicKey(throwaway)) =>
  revocationOf(
    stage.world,
    stage.world.cluster.credentials.operatorSecret,
    { kind: 'admission', key },
    START_S,
    takes,
  )

const FORGERIES: readonly [what: string, credentials: (stage: Stage) => Statement[]][] = [
  ['that has expired', (stage) => credentialsBy(stage, EXPIRED)],
  ['that is not good yet', (stage) => credentialsBy(stage, { notBefore: START_S + WEEK_S })],
  [
    'of another cluster',
    (stage) => {
      const other = new World({ seed: 77, nodes: 4 })
      const delegation = delegationOf(other)
      return [
        other.cluster.credentials.operator,
        delegation,
        certificateOf(other, stage.node(3).id, delegation),
      ]
    },
  ],
  [
    'that the operator has made for another cluster',
    (stage) => credentialsBy(stage, { clusterId: derivePublicKey(secretOf('another cluster')) }),
  ],
  [
    'whose admission key is another',
    ({ world }) => {
      const { delegation } = world.cluster.credentials
      return [delegation, certificateOf(world, world.node(3).id, delegation, true, throwaway)]
    },
  ],
  [
    'that a member has made',
    (stage) => credentialsBy(stage, { operatorSecret: stage.node(1).machine.seed }),
  ],
  [
    'that the root has made',
    (stage) => credentialsBy(stage, { operatorSecret: stage.world.cluster.credentials.root }),
  ],
  ['that it has made itself', (stage) => credentialsBy(stage, { operatorSecret: throwaway })],
  [
    'that lengthens its own time',
    (stage) => {
      const [operator, delegation, certificate] = credentialsBy(stage, EXPIRED) as Statement[]
      const longer = delegationOf(stage.world, { admissionKey: derivePublicKey(throwaway) })
      const signature = (delegation as Statement).bytes.slice(-64)
      const bytes = new Uint8Array([...longer.bytes.slice(0, -64), ...signature])
      return [operator, { ...longer, bytes }, certificate] as Statement[]
    },
  ],
  [
    'whose certificate claims the right to coordinate that the seed lacks',
    ({ world }) => {
      const delegation = delegationOf(world, { mayCoordinate: false })
      return [delegation, certificateOf(world, world.node(3).id, delegation, true)]
    },
  ],
  [
    'whose certificate has the right to coordinate switched on',
    ({ world }) => {
      const delegation = delegationOf(world, { mayCoordinate: false })
      const meek = certificateOf(world, world.node(3).id, delegation)
      const bytes = new Uint8Array(meek.bytes)
      bytes[3 + 64] = 1
      return [delegation, { ...meek, bytes }]
    },
  ],
  [
    'whose certificate names rights that do not exist',
    ({ world }) => {
      const { delegation, admissionSecret } = world.cluster.credentials
      const good = certificateOf(world, world.node(3).id)
      return [delegation, rewritten(world, good, admissionSecret, (body) => body.with(64, 2))]
    },
  ],
]

for (const [what, credentials] of FORGERIES) {
  test(`no node is admitted by a seed ${what}`, () => {
    const stage = new Stage()
    assert.equal(stage.offers(credentials(stage)), 0)
    assert.equal(stage.starts(credentials(stage) as AdmissionStatement[]), 0)
  })
}

test('a valid seed admits the same machine, whichever software it runs', () => {
  const [offered, started] = [new Stage(), new Stage()]
  assert.equal(offered.offers(credentialsBy(offered)), 3)
  assert.equal(started.starts(credentialsBy(started)), 3)
})

test('a seed admits nobody once revoked, whichever statement arrives first', () => {
  for (const isHeardBefore of [true, false]) {
    const stage = new Stage()
    const [operator, delegation, certificate] = credentialsBy(stage)
    if (!isHeardBefore) stage.brings(operator as Statement, delegation as Statement)
    stage.brings(onSeed(stage, false))
    stage.pass(1000)
    assert.equal(stage.offers([operator, delegation, certificate] as Statement[]), 0)
  }
})

test('revoking a seed with its admitted nodes removes them everywhere', () => {
  const stage = new Stage()
  assert.equal(stage.starts(credentialsBy(stage)), 3)
  stage.brings(onSeed(stage, true))
  stage.pass(2000)
  for (const index of [0, 1, 2]) assert.equal(stage.listed(index), 3)
})

test('a new delegation of a revoked admission key admits nobody', () => {
  const stage = new Stage()
  stage.brings(onSeed(stage, false))
  stage.pass(1000)
  // A newer seed with the same admission key, but other dates and another name.
  assert.equal(
    stage.offers(credentialsBy(stage, { name: 'again', notAfter: START_S + WEEK_S / 2 })),
    0,
  )
})

// A revoked node has no way back.

const onNode = (stage: Stage, index: number) =>
  revocationOf(stage.world, stage.world.cluster.credentials.operatorSecret, {
    kind: 'node',
    key: keyOf(stage.node(index).id),
  })

test('a revoked node cannot return with a new seed', () => {
  const stage = new Stage()
  stage.brings(onNode(stage, 3))
  stage.pass(1000)
  assert.equal(stage.offers(credentialsBy(stage)), 0)
  assert.equal(stage.starts(credentialsBy(stage)), 0)
})

test('a revoked node cannot return with a receipt from an uninformed member', () => {
  const stage = new Stage()
  const credentials = credentialsBy(stage)
  stage.brings(onNode(stage, 3))
  stage.pass(1000)
  const receipt = receiptOf(
    stage.world,
    stage.node(1).machine.seed,
    credentials[2] as CertificateStatement,
  )
  assert.equal(stage.offers([...credentials, receipt]), 0)
})

test('a node revoked while it was away is rejected when it returns after 30 days', () => {
  const stage = new Stage(4)
  stage.world.kill(stage.node(3))
  stage.pass(10_000)
  stage.brings(onNode(stage, 3))
  stage.pass(2000)
  for (const index of [0, 1, 2]) stage.world.kill(stage.node(index))
  stage.pass(30 * 86_400_000)
  for (const index of [3, 0, 1, 2]) stage.world.start(stage.node(index))
  stage.pass(20_000)
  for (const index of [0, 1, 2]) {
    assert.equal(stage.listed(index), 3)
    assert.equal(stage.node(index).gossip?.memberTable.get(stage.node(3).id), undefined)
  }
})

// The limits of a seed.

/** Starts `count` machines one after another, with a seed that has these limits. */
function joins(forgery: DelegationForgery, count: number): Stage {
  const stage = new Stage(3, { nodes: 3 + count })
  for (let index = 3; index < 3 + count; index++) {
    const node = stage.node(index)
    node.machine.disk.statements = credentialsBy(stage, forgery, index)
    stage.world.start(node)
    stage.pass(3000)
  }
  stage.pass(10_000)
  return stage
}

test('of more joins than a seed allows the newest are quarantined, the same ones everywhere', () => {
  const stage = joins({ mostJoins: 2 }, 5)
  const [good, bad] = ['admitted', 'quarantined']
  for (const index of [0, 1, 2, 3, 7]) {
    const standings = [3, 4, 5, 6, 7].map((other) => {
      return stage.trustStoreOf(index).standing(stage.node(other).id)
    })
    // A node trusts its own credentials, but applies the join limit to itself too.
    assert.deepEqual(standings, [good, good, bad, bad, bad], `node ${index}`)
  }
  assert.equal(stage.listed(0), 5)
})

test("all members deny the newest nodes beyond a seed's coordinator limit", () => {
  const stage = joins({ mostCoordinators: 1 }, 3)
  for (const index of [0, 1, 2]) {
    const may = [3, 4, 5].map((other) =>
      stage.trustStoreOf(index).mayCoordinate(stage.node(other).id),
    )
    assert.deepEqual(may, [true, false, false], `node ${index}`)
  }
})

test('two quarantined accusers cannot have a member declared dead', () => {
  for (const [mostJoins, agreed] of [
    [1, 'good'],
    [3, 'dead'],
  ] as const) {
    const stage = joins({ mostJoins }, 3)
    const record = stage.node(0).gossip?.memberTable.get(stage.node(1).id)?.record
    assert.ok(record)
    const { boot, incarnation } = record.body
    stage.silence(1)
    stage.brings(...[4, 5].map((by) => stage.accusation(by, 1, { boot, incarnation })))
    stage.pass(5000)
    assert.equal(stage.node(0).gossip?.memberTable.get(stage.node(1).id)?.agreed, agreed)
  }
})

for (const [who, mostJoins] of [
  ['are quarantined', 1],
  ['have died', 0],
] as const) {
  test(`accusers that ${who} do not crowd out valid accusers`, () => {
    const stage = joins({ mostJoins }, 5)
    const idle = [4, 5, 6, 7]
    if (mostJoins === 0) for (const index of idle) stage.world.kill(stage.node(index))
    stage.pass(60_000)
    assert.equal(stage.listed(0), 4)
    const record = stage.node(0).gossip?.memberTable.get(stage.node(1).id)?.record
    assert.ok(record)
    const { boot, incarnation } = record.body
    stage.silence(1)
    for (const accusers of [idle, [2, 3]]) {
      stage.brings(...accusers.map((by) => stage.accusation(by, 1, { boot, incarnation })))
    }
    stage.pass(5000)
    assert.equal(stage.node(0).gossip?.memberTable.get(stage.node(1).id)?.agreed, 'dead')
  })
}

test('a node that an older receipt pushes past the limit is quarantined everywhere', () => {
  const stage = joins({ mostJoins: 1 }, 2)
  assert.equal(stage.node(0).gossip?.memberTable.get(stage.node(3).id)?.agreed, 'good')
  const [, , certificate] = credentialsBy(stage, { mostJoins: 1 }, 4)
  const older = receiptOf(
    stage.world,
    stage.node(2).machine.seed,
    certificate as CertificateStatement,
    START_S - 5,
  )
  stage.brings(older)
  stage.pass(3000)
  for (const index of [0, 1, 2]) {
    const { memberTable } = stage.node(index).gossip ?? {}
    const standings = [3, 4].map((other) => memberTable?.get(stage.node(other).id)?.agreed)
    assert.deepEqual(standings, ['quarantined', 'good'], `node ${index}`)
  }
})

test('only two of a thousand identities from a two-join seed get rights, everywhere', () => {
  const stage = new Stage()
  const delegation = delegationOf(stage.world, {
    mostJoins: 2,
    admissionKey: derivePublicKey(throwaway),
  })
  stage.brings(delegation)
  stage.pass(1000)
  const many = Array.from({ length: 1000 }, (_, index) => {
    const seed = secretOf(`identity ${index}`)
    const machine = {
      ...stage.node(3).machine,
      seed,
      id: `ed25519:${Buffer.from(derivePublicKey(seed)).toString('hex')}`,
    }
    return { ...stage.node(3), id: machine.id, machine }
  })
  for (const [index, node] of many.entries()) {
    const own = recordOf(stage.world, node)
    const certificate = certificateOf(stage.world, node.id, delegation, true, throwaway)
    const to = stage.node(index % 3)
    const mouth = new Mouth(stage.world, own.body.salt)
    const hello = mouth.hello({ sentTo: to.address, statements: [own, certificate] })
    stage.world.inject(node.address, to, hello)
    stage.pass(20)
  }
  stage.pass(30_000)
  const standings = [0, 1, 2].map((index) => {
    const trustStore = stage.trustStoreOf(index)
    return many.filter(({ id }) => trustStore.standing(id) === 'admitted').map(({ id }) => id)
  })
  assert.equal(standings[0]?.length, 2)
  assert.deepEqual(standings[1], standings[0])
  assert.deepEqual(standings[2], standings[0])
  const gossip = stage.node(0).gossip
  assert.ok(gossip)
  assert.equal(gossip.memberTable.size, 1003)
})

test('a certificate from a used-up seed cannot get a member quarantined', () => {
  const stage = joins({ mostJoins: 1 }, 1)
  const victim = stage.node(1)
  const delegation = credentialsBy(stage, { mostJoins: 1 }, 3)[1] as ReturnType<typeof delegationOf>
  const own = stage.trustStoreOf(0).certificateOf(victim.id)?.digest ?? ''
  // The seed's holder can keep signing until a digest is lower.
  const forged = Array.from({ length: 64 }, (_, index) => {
    const dated = delegationOf(stage.world, {
      ...delegation.body,
      by: stage.world.cluster.credentials.operator,
      name: `seed ${index}`,
    })
    return [dated, certificateOf(stage.world, victim.id, dated, true, throwaway)] as const
  }).find(([, certificate]) => certificate.digest < own)
  assert.ok(forged)
  stage.brings(...forged)
  stage.pass(3000)
  for (const index of [0, 2]) {
    assert.equal(stage.trustStoreOf(index).certificateOf(victim.id)?.digest, own)
    assert.equal(stage.trustStoreOf(index).standing(victim.id), 'admitted')
  }
})

test.run()
