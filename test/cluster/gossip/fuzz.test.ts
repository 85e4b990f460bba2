// Goal: no datagram crashes a member or fills its memory, whether it comes from an outsider, a
// holder of the discovery secret or a compromised member. Outsiders get no reply. Method: random
// and mutated datagrams are fed to a whole node, and its state is counted. SEED selects them, and
// COUNT says how many (100000, or 1000000 in a campaign).
import assert from 'node:assert/strict'
import { MAX_PENDING } from '../../../agent/src/cluster/gossip/state/config.ts'
import { encodeMessages, type Message } from '../../../agent/src/cluster/protocol/message.ts'
import { tagKey } from '../../../agent/src/cluster/protocol/session-keys.ts'
import { suite } from '../../harness.ts'
import { seed } from '../../seed.ts'
import { reportCounts } from '../../tried.ts'
import { chanceOf, changed } from '../protocol/changes.ts'
import { simSuite } from '../sim/suite.ts'
import { certificateOf, delegationOf, Mouth, receiptOf, recordOf } from './forge.ts'
import { Stage } from './stage.ts'

const count = Number(process.env['COUNT'] ?? 100_000)
const test = suite('cluster/gossip/fuzz', { timeoutMs: 120_000 + count })

/** Time advances after each batch, so that the timers that it set can run. */
const BATCH = 500
const BATCH_MS = 20

const tried = { datagrams: 0, failures: 0 }

/** Sends `share` of COUNT datagrams to the first node, and reports one that fails. */
function fuzz(stage: Stage, share: number, next: (index: number) => Uint8Array, from?: number) {
  const source = from === undefined ? undefined : stage.node(from).address
  let batch: Uint8Array[] = []
  for (let index = 0; index < count * share; index++) {
    batch.push(next(index))
    if (batch.length < BATCH) continue
    send(stage, batch, source, index)
    batch = []
  }
  send(stage, batch, source, count * share)
}

function send(
  stage: Stage,
  batch: readonly Uint8Array[],
  from: Parameters<Stage['answerTo']>[2],
  index: number,
): void {
  for (const bytes of batch) {
    tried.datagrams++
    try {
      if (from === undefined) stage.injects(bytes)
      else stage.injects(bytes, from)
    } catch (cause) {
      tried.failures++
      const text = Buffer.from(bytes).toString('hex')
      throw new Error(`before ${index} of seed ${seed}: ${text}`, { cause })
    }
  }
  stage.pass(BATCH_MS)
}

/** Checks that the first node's state is within its limits. */
function assertBounded(stage: Stage, before: NonNullable<ReturnType<typeof heldBy>>): void {
  const { members, pending, statements, sessions, broadcasts, timers } = heldBy(stage)
  assert.ok(members <= before.members + 1, `${members} members`)
  assert.ok(pending <= MAX_PENDING, `${pending} pending`)
  assert.ok(statements <= before.statements + 16, `${statements} statements`)
  assert.ok(sessions <= before.sessions + MAX_PENDING, `${sessions} sessions`)
  assert.ok(broadcasts <= before.broadcasts + 16, `${broadcasts} broadcasts`)
  assert.ok(timers <= before.timers + 200, `${timers} timers`)
}

function heldBy(stage: Stage) {
  const held = stage.node(0).gossip?.held
  assert.ok(held)
  return held
}

/** Recomputes the tag, so that the datagram reaches decryption. */
function retagged(stage: Stage, bytes: Uint8Array): Uint8Array {
  const end = bytes[9] === 1 ? 32 : 38
  if (bytes.length < end) return bytes
  const { clusterId, discoverySecret } = stage.world.cluster
  const tag = tagKey(discoverySecret, clusterId, simSuite)
  const copy = bytes.slice()
  copy.set(simSuite.tag(tag, copy.subarray(9, end)), 1)
  return copy
}

test('fuzzed datagrams from an outsider get no reply and leave no state', () => {
  const stage = new Stage()
  const good = stage.captured.map(({ bytes }) => bytes)
  const before = heldBy(stage)
  const chance = chanceOf(seed)
  stage.answerTo([])
  fuzz(stage, 0.4, () => {
    const bytes = changed(good, chance)
    return chance(2) === 0 ? bytes : retagged(stage, bytes)
  })
  stage.pass(10_000)
  assert.equal(stage.answeredBytes, 0)
  assertBounded(stage, before)
  assert.equal(stage.listed(0), 3)
  for (const reason of ['length', 'version', 'form', 'tag', 'seal', 'replay', 'unknown sender']) {
    assert.ok(stage.ignored(0, reason) > 0, `nothing was ignored for its ${reason}`)
  }
})

test('fuzzed discovery datagrams admit nobody and leave bounded state', () => {
  const stage = new Stage()
  const before = heldBy(stage)
  const [node, to] = [stage.node(3), stage.node(0)]
  const own = recordOf(stage.world, node)
  const mouth = new Mouth(stage.world, own.body.salt)
  const hello = (wantsAnswer: boolean): Message => ({
    type: 'hello',
    wantsAnswer,
    isAnswer: false,
    sentTo: to.address,
    echo: new Uint8Array(16),
    statements: [own, stage.world.cluster.credentials.delegation],
  })
  const { id, address } = node
  const beacon: Message = {
    type: 'beacon',
    asksAnswer: true,
    nodeId: id,
    boot: 1,
    addresses: [address],
  }
  const good = [[hello(true)], [hello(false)], [beacon]].map((each) => encodeMessages(each))
  const chance = chanceOf(seed)
  fuzz(stage, 0.3, () => mouth.whisper(bounded(changed(good, chance), 1154)), 3)
  assertBounded(stage, before)
  assert.equal(stage.listed(0), 3)
  assert.ok(heldBy(stage).pending > 0)
  for (const reason of ['padding', 'signature', 'not sent to us', 'truncated', 'leftover']) {
    assert.ok(stage.ignored(0, reason) > 0, `nothing was ignored for its ${reason}`)
  }
})

test('fuzzed messages from a member crash nobody and leave bounded state', () => {
  const stage = new Stage()
  const [node, to] = [stage.node(2), stage.node(0)]
  const record = node.gossip?.record
  const other = to.gossip?.memberTable.get(stage.node(1).id)?.record
  assert.ok(record && other)
  stage.world.kill(node)
  const before = heldBy(stage)
  const mouth = new Mouth(stage.world, record.body.salt)
  const good = said(stage, other).map((each) => encodeMessages([each]))
  const chance = chanceOf(seed)
  const next = () => mouth.say(node, record, to, bounded(changed(good, chance), 1160))
  fuzz(stage, 0.3, next, 2)
  assertBounded(stage, before)
  assert.notEqual(to.gossip?.memberTable.get(stage.node(1).id), undefined)
  for (const reason of ['truncated', 'bound', 'signature', 'type', 'flag']) {
    assert.ok(stage.ignored(0, reason) > 0, `nothing was ignored for its ${reason}`)
  }
})

/** One message of each type, with statements of each kind. */
function said(stage: Stage, other: ReturnType<typeof recordOf>): Message[] {
  const { world } = stage
  const delegation = delegationOf(world, { name: 'another' })
  const certificate = certificateOf(world, stage.node(3).id, delegation)
  const receipt = receiptOf(world, stage.node(2).machine.seed, certificate)
  const { boot, incarnation, nodeId } = other.body
  const accusation = stage.accusation(2, 1, { boot, incarnation })
  const short = nodeId.slice(8, 24)
  const digest = '00'.repeat(16)
  return [
    { type: 'ping', sequence: 1, view: 5n },
    { type: 'ack', sequence: 1, view: 5n },
    { type: 'ping-req', sequence: 2, target: short },
    { type: 'nack', sequence: 3 },
    { type: 'relayed-ack', sequence: 4 },
    { type: 'statements', statements: [other, accusation] },
    { type: 'statements', statements: [delegation, certificate, receipt] },
    { type: 'want', digests: [delegation.digest, other.digest] },
    { type: 'buckets', sums: Array.from({ length: 16 }, () => 1n) },
    { type: 'ids', bucket: 3, hasBefore: true, hasMore: true, ids: [{ short, version: 1 }] },
    { type: 'pull', ids: [short] },
    { type: 'blob-get', digest, offset: 0 },
    { type: 'blob-part', digest, offset: 0, bytes: new Uint8Array(9) },
  ]
}

/** Makes a payload non-empty and small enough for a datagram. */
function bounded(plain: Uint8Array, most: number): Uint8Array {
  return plain.length === 0 ? new Uint8Array(1) : plain.subarray(0, most)
}

test('the requested number of datagrams was tried', () => {
  reportCounts(tried)
  assert.ok(tried.datagrams >= count && tried.failures === 0, `${tried.datagrams} datagrams`)
})

test.run()
