// Goal: a revoked node stays out, one identity serves one machine, and no member alone can harm
// another. Method: the core in the simulator.
import assert from 'node:assert/strict'
import { twinAddresses } from '../../../agent/src/cluster/gossip/state/member-table.ts'
import { suite as realSuite } from '../../../agent/src/cluster/protocol/crypto/suite.ts'
import { DATAGRAM_MAX_BYTES } from '../../../agent/src/cluster/protocol/datagram.ts'
import { addressKey } from '../../../agent/src/cluster/protocol/encoding/address.ts'
import { isRefused } from '../../../agent/src/cluster/protocol/encoding/decode-error.ts'
import { keyOf, nodeIdOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import { encodeMessages } from '../../../agent/src/cluster/protocol/message.ts'
import { decodeStatement, makeStatement } from '../../../agent/src/cluster/protocol/statement.ts'
import { suite } from '../../harness.ts'
import type { SimNode } from '../sim/node.ts'
import { derivePublicKey, simSuite } from '../sim/suite.ts'
import { takenOver } from './floods.ts'
import { recordOf, revocationOf, START_S, secretOf, signerOf } from './forge.ts'
import { STRANGER, Stage } from './stage.ts'

const test = suite('cluster/gossip/members')

// A revoked node.

function revoke(stage: Stage, index: number): void {
  const target = { kind: 'node', key: keyOf(stage.node(index).id) } as const
  stage.brings(revocationOf(stage.world, stage.world.cluster.credentials.operatorSecret, target))
}

test('a revoked node is out everywhere, is not answered, and does not come back', () => {
  const stage = new Stage(4)
  revoke(stage, 3)
  stage.pass(5000)
  for (const index of [0, 1, 2]) assert.equal(stage.listed(index), 3)
  stage.captured.length = 0
  stage.pass(20_000)
  const toRevoked = stage.captured.filter(
    ({ from, to }) => from !== stage.node(3) && to.host === stage.node(3).address.host,
  )
  // Only beacons, which are broadcast, may still reach it.
  assert.ok(toRevoked.every(({ bytes: sent }) => sent.length < 200))
  stage.world.kill(stage.node(3))
  stage.world.start(stage.node(3))
  stage.pass(20_000)
  for (const index of [0, 1, 2]) assert.equal(stage.listed(index), 3)
})

test("a request made just before its sender's revocation is not answered", () => {
  const stage = new Stage(4)
  const { node, record, mouth } = takenOver(stage, 3)
  stage.world.kill(stage.node(2))
  const target = stage.node(2).id.slice('ed25519:'.length, 24)
  const request = mouth.tell(node, record, stage.node(0), [
    { type: 'ping-req', sequence: 1, target },
  ])
  const { nodeId, boot, addresses } = record.body
  const beacon = { type: 'beacon', asksAnswer: true, nodeId, boot, addresses } as const
  for (const bytes of [request, mouth.whisper(encodeMessages([beacon]))]) {
    stage.world.inject(node.address, stage.node(0), bytes)
  }
  revoke(stage, 3)
  const { sessions } = stage.node(0).gossip?.held ?? {}
  assert.equal(stage.answerTo([], stage.node(0), node.address), 0)
  assert.equal(stage.node(0).gossip?.held.sessions, sessions)
})

test('a node revoked during a probe is no longer probed or accused', () => {
  const stage = new Stage(4)
  stage.world.kill(stage.node(3))
  stage.pass(1000)
  revoke(stage, 3)
  stage.pass(100)
  stage.captured.length = 0
  stage.pass(10_000)
  const accused = [0, 1, 2].map((index) => {
    const { traffic } = stage.node(index).gossip ?? {}
    return traffic?.sentStatements.get('accusation') ?? 0
  })
  assert.deepEqual(accused, [0, 0, 0])
})

test('a revoked node cannot revoke, and an admission key revokes nothing', () => {
  const stage = new Stage(4)
  const { admissionSecret } = stage.world.cluster.credentials
  for (const secret of [stage.node(2).machine.seed, admissionSecret]) {
    const target = { kind: 'node', key: keyOf(stage.node(1).id) } as const
    stage.brings(revocationOf(stage.world, secret, target, START_S, true))
  }
  stage.pass(5000)
  assert.equal(stage.listed(0), 4)
})

// One identity on two machines.

/** A machine that starts with a copy of another's disk. */
function startClone(stage: Stage, original: SimNode, boot: number): SimNode {
  const clone = stage.node(3)
  const { machine } = original
  const disk = { boot, statements: [...machine.disk.statements], peers: [] }
  Object.assign(clone, { machine: { ...machine, disk } })
  stage.world.start(clone)
  stage.pass(30_000)
  return clone
}

test('a cloned disk is detected, and both machines are reported', () => {
  const stage = new Stage(3)
  const original = stage.node(1)
  const clone = startClone(stage, original, 0)
  const seen = stage.node(0).gossip
  const member = seen?.memberTable.get(original.id)
  assert.equal(member?.record.body.status, 'conflict')
  assert.equal(member?.agreed, 'quarantined')
  const told = stage.world.observed.filter(({ event }) => event.kind === 'conflict')
  assert.ok(told.length > 0)
  // A third member reports both addresses.
  const reasons = stage.world.observed.flatMap(({ observer, event }) =>
    observer === stage.node(0).index && event.kind === 'member' && event.reason
      ? [event.reason]
      : [],
  )
  const places = [original, clone].map(({ address }) => addressKey(address))
  for (const place of places) assert.ok(reasons.at(-1)?.includes(place), reasons.join('; '))
  assert.equal(member && twinAddresses(member).length, 1)
  // Both machines quarantine themselves too.
  for (const { gossip } of [original, clone]) {
    assert.equal(gossip?.memberTable.get(original.id)?.agreed, 'quarantined')
  }
})

test('once the copy is gone one start of the original ends the conflict', () => {
  const stage = new Stage(3)
  const original = stage.node(1)
  const clone = startClone(stage, original, original.machine.disk.boot)
  // The clone publishes several newer records first.
  for (const port of [1, 2, 3, 4, 5, 6]) {
    const addresses = [{ ...clone.address, port }]
    stage.world.input(clone, { kind: 'links', addresses, links: [] })
    stage.pass(1000)
  }
  stage.pass(5000)
  stage.world.kill(clone)
  stage.world.kill(original)
  stage.pass(1000)
  stage.world.start(original)
  stage.pass(30_000)
  for (const node of [stage.node(0), stage.node(2), original]) {
    assert.equal(node.gossip?.memberTable.get(original.id)?.agreed, 'good', node.address.host)
  }
})

test('a disk that was rolled back comes back as the same member', () => {
  const stage = new Stage(3)
  const node = stage.node(1)
  for (let start = 0; start < 4; start++) {
    stage.world.kill(node)
    stage.pass(500)
    stage.world.start(node)
    stage.pass(3000)
  }
  stage.world.kill(node)
  node.machine.disk.boot = 1
  stage.pass(1000)
  stage.world.start(node)
  stage.pass(30_000)
  assert.equal(stage.listed(0), 3)
  assert.equal(stage.listed(1), 3)
})

for (const [much, starts] of [
  ['a start', 1],
  ['many starts', 3],
] as const) {
  test(`a node rolled back by ${much} also finds out when it only answers hellos`, () => {
    const stage = new Stage(3)
    const node = stage.node(1)
    for (let start = 0; start < 3; start++) {
      stage.world.kill(node)
      stage.world.start(node)
      stage.pass(3000)
    }
    // Make the members store a later record than the first of this boot.
    stage.world.input(node, { kind: 'publish', localFields: { roles: ['web'] } })
    stage.pass(3000)
    stage.world.kill(node)
    stage.pass(10_000)
    assert.equal(stage.listed(0), 2)
    // Drop its hello requests, which are the only full-size datagrams.
    const { network } = stage.world
    const ways = network.ways.bind(network)
    network.ways = (from, to, bytes) =>
      from === 1 && bytes.length === DATAGRAM_MAX_BYTES ? [] : ways(from, to, bytes)
    node.machine.disk.boot -= starts
    stage.world.start(node)
    stage.pass(60_000)
    assert.equal(stage.listed(0), 3)
  })
}

test('a stalled node declares nobody dead before it has read its backlog', () => {
  const stage = new Stage(5, { isTimersFirst: true })
  const sleeper = stage.node(4)
  const { boot, incarnation } = stage.node(0).gossip?.memberTable.get(stage.node(1).id)?.record
    .body ?? {
    boot: 0,
    incarnation: 0,
  }
  const statements = [2, 3].map((by) => stage.accusation(by, 1, { boot, incarnation }))
  stage.world.input(sleeper, { kind: 'statements', statements })
  stage.world.freeze(sleeper)
  stage.pass(20_000)
  stage.world.thaw(sleeper)
  stage.pass(10_000)
  const dead = stage.world.observed.filter(
    ({ observer, event }) => observer === 4 && event.kind === 'member' && event.state === 'dead',
  )
  assert.deepEqual(dead, [])
  assert.equal(stage.listed(4), 5)
})

test('a node that stalls as long as an out-of-memory machine is not declared dead', () => {
  const stage = new Stage(5, { isTimersFirst: true })
  for (let round = 0; round < 30; round++) {
    stage.world.freeze(stage.node(4))
    stage.pass(2600)
    stage.world.thaw(stage.node(4))
    stage.pass(30_130)
  }
  const deaths = stage.world.observed.filter(
    ({ event }) => event.kind === 'member' && event.state === 'dead',
  )
  assert.equal(deaths.length, 0)
})

test('two machines with one identity do not cause an endless exchange of hellos', () => {
  const stage = new Stage(3)
  const node = stage.node(1)
  stage.world.kill(node)
  stage.world.start(node)
  stage.pass(3000)
  const { boot = 0 } = stage.node(0).gossip?.memberTable.get(node.id)?.record.body ?? {}
  const echo = stage.node(0).gossip?.record.body.salt
  assert.ok(echo)
  const answered = (['here', 'conflict'] as const).map((status) => {
    const salt = secretOf(status).slice(0, 16)
    const addresses = [STRANGER]
    const record = recordOf(stage.world, node, { boot: boot - 1, status, salt, addresses })
    const answer = { isAnswer: true, wantsAnswer: false, echo }
    return stage.saysHello([record], salt, answer, STRANGER) > 0
  })
  assert.deepEqual(answered, [true, false])
})

// Statements by one member about another.

test('one member alone cannot have another declared dead', () => {
  const stage = new Stage(4)
  const { boot, incarnation } = stage.node(1).gossip?.record.body ?? { boot: 0, incarnation: 0 }
  // Keep the suspect from refuting.
  stage.silence(1)
  for (let round = 0; round < 20; round++) {
    stage.brings(stage.accusation(2, 1, { boot, incarnation }))
    stage.pass(1000)
  }
  assert.equal(stage.node(0).gossip?.memberTable.get(stage.node(1).id)?.agreed, 'good')
})

test('a self-accusation does not count as the second accusation', () => {
  const stage = new Stage(4)
  const record = stage.node(0).gossip?.memberTable.get(stage.node(1).id)?.record
  assert.ok(record)
  const { boot, incarnation } = record.body
  stage.silence(1)
  stage.brings(...[1, 2].map((by) => stage.accusation(by, 1, { boot, incarnation })))
  stage.pass(5000)
  assert.equal(stage.node(0).gossip?.memberTable.get(stage.node(1).id)?.agreed, 'good')
})

test('accusations by non-members are ignored', () => {
  const stage = new Stage(3)
  const victim = stage.node(1)
  const record = stage.node(0).gossip?.memberTable.get(victim.id)?.record
  assert.ok(record)
  const { boot, incarnation } = record.body
  for (let accuser = 0; accuser < 5; accuser++) {
    const secret = secretOf(`nobody ${accuser}`)
    const id = nodeIdOf(derivePublicKey(secret))
    const body = { accuser: id, subject: victim.id, boot, incarnation, since: START_S }
    const accusation = makeStatement('accusation', body, signerOf(stage.world, secret), simSuite)
    stage.world.input(stage.node(0), { kind: 'statements', statements: [accusation] })
  }
  assert.equal(stage.ignored(0, 'not admitted') >= 5, true)
  stage.pass(5000)
  assert.equal(stage.listed(0), 3)
})

test('a record signed by another key is rejected', () => {
  const stage = new Stage(3)
  const record = stage.node(0).gossip?.memberTable.get(stage.node(1).id)?.record
  assert.ok(record)
  const body = { ...record.body, incarnation: record.body.incarnation + 5, roles: ['forged'] }
  stage.brings(recordOf(stage.world, stage.node(1), body, secretOf('other')))
  assert.deepEqual(stage.node(0).gossip?.memberTable.get(stage.node(1).id)?.record.body.roles, [])
})

test('a boot counter beyond the encodable range is refused', () => {
  const stage = new Stage(3)
  const record = stage.node(1).gossip?.record
  assert.ok(record)
  const beyond = new Uint8Array(record.bytes)
  // The boot counter follows the kind, length and node id. Eight continuation bytes are too long
  // for a varint.
  beyond.fill(0xff, 35, 43)
  assert.ok(isRefused(decodeStatement(beyond, realSuite)))
})

test('a new node learns of a death even if the original accusers are gone', () => {
  const stage = new Stage(6)
  const dead = stage.node(5)
  const { boot = 0, incarnation = 0 } = dead.gossip?.record.body ?? {}
  // It answers pings, so that nobody else accuses it.
  stage.silence(5)
  const statements = [0, 3, 4].map((by) => stage.accusation(by, 5, { boot, incarnation }))
  for (const index of [0, 1, 2, 3, 4]) {
    stage.world.input(stage.node(index), { kind: 'statements', statements })
  }
  stage.pass(1500)
  assert.equal(stage.node(1).gossip?.memberTable.get(dead.id)?.agreed, 'dead')
  for (const gone of [0, 4]) stage.world.leave(stage.node(gone))
  for (const gone of [3, 5]) stage.world.kill(stage.node(gone))
  stage.pass(20_000)
  stage.world.start(stage.node(3))
  stage.pass(30_000)
  const views = [1, 2, 3].map((index) => stage.node(index).gossip?.view)
  assert.equal(stage.node(3).gossip?.memberTable.get(dead.id)?.agreed, 'dead')
  assert.deepEqual(views, [views[0], views[0], views[0]])
})

test.run()
