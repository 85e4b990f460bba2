// Goal: memory and outgoing traffic stay bounded however much a peer sends. Method: an attacker
// with some valid key floods a node, and the node's stored state is counted.
import assert from 'node:assert/strict'
import {
  MAX_EARLY,
  MAX_MEMBERS,
  MAX_PENDING,
  MAX_SPREAD,
} from '../../../agent/src/cluster/gossip/state/config.ts'
import { MAX_CERTIFICATES_PER_DELEGATION } from '../../../agent/src/cluster/identity/trust/certificates.ts'
import { MAX_EXPECTED } from '../../../agent/src/cluster/identity/trust/receipts.ts'
import { TrustStore } from '../../../agent/src/cluster/identity/trust/trust-store.ts'
import { keyOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import { encodeMessages } from '../../../agent/src/cluster/protocol/message.ts'
import { makeStatement, type Statement } from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import { derivePublicKey, simSuite } from '../sim/suite.ts'
import { identity, takenOver } from './floods.ts'
import {
  certificateOf,
  delegationOf,
  Mouth,
  operatorOf,
  receiptOf,
  recordOf,
  revocationOf,
  START_S,
  secretOf,
  signerOf,
} from './forge.ts'
import { Stage } from './stage.ts'

const test = suite('cluster/gossip/floods')

const COUNT = 10_000

/** The sizes of the first node's state. Throws if it is not running. */
function heldBy(stage: Stage) {
  const held = stage.node(0).gossip?.held
  assert.ok(held)
  return held
}

test('hellos from 10,000 uncertified nodes leave 512 records and no session keys', () => {
  const stage = new Stage()
  for (let index = 0; index < COUNT; index++) {
    const node = identity(stage, index)
    const own = recordOf(stage.world, node)
    const mouth = new Mouth(stage.world, own.body.salt)
    const to = stage.node(0)
    stage.world.inject(node.address, to, mouth.hello({ sentTo: to.address, statements: [own] }))
    const ping = encodeMessages([{ type: 'ping', sequence: 1, view: 1n }])
    stage.world.inject(node.address, to, mouth.say(node, own, to, ping))
  }
  const { members, pending, sessions, broadcasts } = heldBy(stage)
  assert.deepEqual([members, pending, broadcasts], [3, MAX_PENDING, 0])
  assert.ok(sessions <= MAX_PENDING + 3, `${sessions} sessions`)
})

test('beacons from ten thousand nodes leave no state', () => {
  const stage = new Stage()
  const before = heldBy(stage)
  for (let index = 0; index < COUNT; index++) {
    const { id, address } = identity(stage, index)
    const mouth = new Mouth(stage.world, secretOf(id).slice(0, 16))
    const beacon = { type: 'beacon', asksAnswer: true, nodeId: id, boot: 1, addresses: [address] }
    const bytes = mouth.whisper(encodeMessages([beacon as never]))
    stage.world.inject(address, stage.node(0), bytes)
  }
  stage.pass(1000)
  const { members, pending, noted, sessions, timers } = heldBy(stage)
  assert.deepEqual([members, pending, sessions], [before.members, before.pending, before.sessions])
  assert.equal(noted, before.noted)
  assert.ok(timers < before.timers + 10, `${timers} timers`)
})

type Flood = (stage: Stage, index: number) => Statement

const FLOODS: readonly [what: string, flood: Flood][] = [
  [
    'records of nodes without credentials',
    (stage, index) => recordOf(stage.world, identity(stage, index)),
  ],
  [
    'records of itself under new versions',
    (stage, index) => recordOf(stage.world, stage.node(2), { boot: 9, incarnation: index }),
  ],
  [
    'receipts for nodes that do not exist',
    (stage, index) => {
      const certificate = certificateOf(stage.world, identity(stage, index).id)
      return receiptOf(stage.world, stage.node(2).machine.seed, certificate)
    },
  ],
  [
    'receipts for one node',
    (stage, index) => {
      const certificate = certificateOf(stage.world, stage.node(1).id)
      return receiptOf(stage.world, stage.node(2).machine.seed, certificate, START_S + index)
    },
  ],
  [
    'accusations of nodes that do not exist',
    (stage, index) => {
      const body = { accuser: stage.node(2).id, subject: identity(stage, index).id }
      const whole = { ...body, boot: 1, incarnation: 0, since: START_S }
      return makeStatement(
        'accusation',
        whole,
        signerOf(stage.world, stage.node(2).machine.seed),
        simSuite,
      )
    },
  ],
  [
    'accusations of one node under all versions',
    (stage, index) => stage.accusation(2, 1, { boot: 1, incarnation: index }),
  ],
  [
    'revocations by its own key',
    (stage, index) => {
      const target = { kind: 'node', key: keyOf(identity(stage, index).id) } as const
      return revocationOf(stage.world, stage.node(2).machine.seed, target)
    },
  ],
  [
    'operators by its own key',
    (stage, index) =>
      operatorOf(stage.world, { root: stage.node(2).machine.seed, name: `operator ${index}` }),
  ],
  [
    'seeds by its own key',
    (stage, index) =>
      delegationOf(stage.world, {
        operatorSecret: stage.node(2).machine.seed,
        name: `seed ${index}`,
      }),
  ],
]

for (const [what, flood] of FLOODS) {
  test(`ten thousand ${what}, from one member, leave almost no state`, () => {
    const stage = new Stage()
    const before = heldBy(stage)
    const { tell } = takenOver(stage, 2)
    for (let index = 0; index < COUNT; index += 2) {
      tell([flood(stage, index), flood(stage, index + 1)])
    }
    const { members, pending, statements, noted, sessions, broadcasts, timers } = heldBy(stage)
    assert.equal(members, 3)
    assert.ok(noted <= before.noted + MAX_EXPECTED, `${noted} nodes are noted`)
    assert.ok(pending <= MAX_PENDING)
    assert.ok(statements <= before.statements + 4, `${statements} statements`)
    assert.ok(sessions <= before.sessions + MAX_PENDING, `${sessions} sessions`)
    assert.ok(broadcasts <= 8, `${broadcasts} broadcasts`)
    assert.ok(timers <= before.timers + 2 * MAX_PENDING, `${timers} timers`)
  })
}

test('only a thousand of 10,000 receipts from unknown acceptors are buffered', () => {
  const stage = new Stage()
  const { tell } = takenOver(stage, 2)
  const certificate = certificateOf(stage.world, stage.node(1).id)
  for (let index = 0; index < COUNT; index++) {
    tell([receiptOf(stage.world, secretOf(`nobody ${index}`), certificate)])
  }
  assert.equal(heldBy(stage).early, MAX_EARLY)
})

test('a flood of certificates from one seed leaves bounded state and broadcasts', () => {
  const stage = new Stage()
  const ids = Array.from({ length: 2 * MAX_SPREAD }, (_, index) => identity(stage, index).id)
  stage.brings(...ids.map((id) => certificateOf(stage.world, id)))
  const { members, statements, broadcasts } = heldBy(stage)
  assert.equal(members, 3)
  assert.ok(statements >= ids.length && MAX_CERTIFICATES_PER_DELEGATION <= MAX_MEMBERS)
  assert.equal(broadcasts, MAX_SPREAD)
})

/** A bare trust store, because large floods run faster without the network. */
function trustStoreOf({ world }: Stage): TrustStore {
  const { clusterId } = world.cluster
  const { operator, delegation } = world.cluster.credentials
  const held = [operator, delegation]
  return new TrustStore({
    clusterId,
    suite: simSuite,
    isKey: () => true,
    self: world.node(3).id,
    held,
  })
}

test('one seed certifies as many nodes as a cluster has at most, and others still do', () => {
  const stage = new Stage()
  const trustStore = trustStoreOf(stage)
  const spare = delegationOf(stage.world, { name: 'spare' })
  trustStore.add(spare)
  const kinds = Array.from({ length: MAX_CERTIFICATES_PER_DELEGATION + 10 }, (_, index) => {
    return trustStore.add(certificateOf(stage.world, identity(stage, index).id)).kind
  })
  assert.equal(kinds.indexOf('refused'), MAX_CERTIFICATES_PER_DELEGATION)
  const honest = certificateOf(stage.world, stage.node(0).id, spare)
  assert.equal(trustStore.add(honest).kind, 'new')
})

test.campaign(
  'only two of a hundred thousand identities from a seed that allows two joins get rights',
  () => {
    const stage = new Stage()
    const trustStore = trustStoreOf(stage)
    const { id: self, machine } = stage.node(3)
    const stick = delegationOf(stage.world, { name: 'stick', mostJoins: 2 })
    for (const statement of [certificateOf(stage.world, self), stick]) trustStore.add(statement)
    const ids = Array.from({ length: 100_000 }, (_, index) => identity(stage, index).id)
    for (const [index, id] of ids.entries()) {
      const certificate = certificateOf(stage.world, id, stick)
      trustStore.add(certificate, true)
      if (!trustStore.judge(id, START_S)) continue
      trustStore.add(receiptOf(stage.world, machine.seed, certificate, START_S + index))
    }
    assert.deepEqual(
      ids.filter((id) => trustStore.standing(id) === 'admitted'),
      ids.slice(0, 2),
    )
    // A certificate and a receipt per node, plus the cluster's own statements.
    assert.ok([...trustStore.statements()].length < 2 * MAX_CERTIFICATES_PER_DELEGATION + 10)
  },
)

test('a seed at its certificate limit locks out neither members nor newcomers', () => {
  const stage = new Stage()
  const trustStore = trustStoreOf(stage)
  const spare = delegationOf(stage.world, { name: 'spare' })
  const acceptor = certificateOf(stage.world, stage.node(0).id, spare)
  for (const statement of [spare, acceptor]) trustStore.add(statement)
  assert.ok(trustStore.judge(stage.node(0).id, START_S))
  for (let index = 0; index < MAX_CERTIFICATES_PER_DELEGATION; index++) {
    trustStore.add(certificateOf(stage.world, identity(stage, index).id))
  }
  const held = [...trustStore.statements()].length
  const member = certificateOf(stage.world, stage.node(1).id)
  const receipt = receiptOf(stage.world, stage.node(0).machine.seed, member)
  assert.deepEqual(
    [member, receipt, member, receipt].map((statement) => trustStore.add(statement).kind),
    ['refused', 'missing', 'new', 'new'],
  )
  assert.equal(trustStore.standing(stage.node(1).id), 'admitted')
  const comer = certificateOf(stage.world, stage.node(2).id)
  assert.equal(trustStore.add(comer, true).kind, 'new')
  assert.equal(trustStore.standing(stage.node(2).id), 'unjudged')
  // Only the receipt is extra, because each new certificate evicted another.
  assert.equal([...trustStore.statements()].length, held + 1)
})

test('an operator key at its seed limit does not lock out a node with another seed', () => {
  const stage = new Stage()
  const trustStore = trustStoreOf(stage)
  const kinds = Array.from({ length: 1100 }, (_, index) => {
    return trustStore.add(delegationOf(stage.world, { name: `false ${index}` })).kind
  })
  // One delegation was already stored.
  assert.equal(kinds.indexOf('refused'), 1023)
  const seed = delegationOf(stage.world, { name: 'true' })
  const certificate = certificateOf(stage.world, stage.node(0).id, seed)
  assert.equal(trustStore.add(seed).kind, 'refused')
  assert.equal(trustStore.add(certificate, true).kind, 'missing')
  const held = [...trustStore.statements()].length
  assert.equal(trustStore.add(seed).kind, 'new')
  assert.equal([...trustStore.statements()].length, held)
  assert.equal(trustStore.add(certificate, true).kind, 'new')
  assert.ok(trustStore.judge(stage.node(0).id, START_S))
})

test('a stolen operator key that fills the revocation list can still be revoked', () => {
  const stage = new Stage()
  const trustStore = trustStoreOf(stage)
  const { root, operatorSecret } = stage.world.cluster.credentials
  const taking = (secret: Uint8Array, index: number) =>
    revocationOf(stage.world, secret, {
      kind: 'admission',
      key: derivePublicKey(secretOf(`${index}`)),
    })
  const kinds = Array.from({ length: 16_400 }, (_, index) => {
    return trustStore.add(taking(operatorSecret, index)).kind
  })
  assert.equal(kinds.indexOf('refused'), 16_384)
  const target = { kind: 'operator', key: derivePublicKey(operatorSecret) } as const
  assert.equal(trustStore.add(revocationOf(stage.world, root, target)).kind, 'new')
})

test.run()
