// Goal: a reply contains each item once, and an unauthenticated sender proves nothing. Method:
// members and non-members with valid keys send excessive requests, and the replies are counted.
import assert from 'node:assert/strict'
import type { Message } from '../../../agent/src/cluster/protocol/message.ts'
import { suite } from '../../harness.ts'
import { identity, takenOver } from './floods.ts'
import { Mouth, recordOf } from './forge.ts'
import { Stage } from './stage.ts'

const test = suite('cluster/gossip/requests')

/** How many statements of a kind the first node has sent. */
function told(stage: Stage, kind: 'operator' | 'record'): number {
  return stage.node(0).gossip?.traffic.sentStatements.get(kind) ?? 0
}

/** A `want` message filled with copies of one digest. */
function wantMuch(stage: Stage): Message {
  const { digest } = stage.world.cluster.credentials.operator
  return { type: 'want', digests: Array.from({ length: 32 }, () => digest) }
}

test('a member that requests a statement many times in a datagram gets it once', () => {
  const stage = new Stage()
  const { node, record, mouth } = takenOver(stage, 2)
  const before = told(stage, 'operator')
  const messages = [wantMuch(stage)]
  stage.world.inject(node.address, stage.node(0), mouth.tell(node, record, stage.node(0), messages))
  assert.equal(told(stage, 'operator'), before + 1)
})

test('a non-member that requests a statement many times in a datagram gets it once', () => {
  const stage = new Stage()
  const to = stage.node(0)
  const node = identity(stage, 0)
  const own = recordOf(stage.world, node)
  const mouth = new Mouth(stage.world, own.body.salt)
  stage.world.inject(node.address, to, mouth.hello({ sentTo: to.address, statements: [own] }))
  const before = told(stage, 'operator')
  stage.world.inject(node.address, to, mouth.tell(node, own, to, [wantMuch(stage)]))
  assert.equal(told(stage, 'operator'), before + 1)
})

test("repeated empty id lists get each member's record once", () => {
  const stage = new Stage()
  const { node, record, mouth } = takenOver(stage, 2)
  const lists = Array.from({ length: 200 }, (_, index): Message => {
    return { type: 'ids', bucket: index % 16, hasBefore: false, hasMore: false, ids: [] }
  })
  const before = told(stage, 'record')
  stage.world.inject(node.address, stage.node(0), mouth.tell(node, record, stage.node(0), lists))
  assert.equal(told(stage, 'record'), before + 3)
})

test('pulling one member many times in a datagram returns its record once', () => {
  const stage = new Stage()
  const { node, record, mouth } = takenOver(stage, 2)
  const short = stage.node(1).id.slice(8, 24)
  const pulls = Array.from({ length: 20 }, (): Message => ({ type: 'pull', ids: [short, short] }))
  const before = told(stage, 'record')
  stage.world.inject(node.address, stage.node(0), mouth.tell(node, record, stage.node(0), pulls))
  assert.equal(told(stage, 'record'), before + 1)
})

/** Sends 5,000 pulls within a second, and returns the number of records sent in reply. */
function pulled(stage: Stage, { node, record, mouth }: ReturnType<typeof takenOver>): number {
  const before = told(stage, 'record')
  const messages: Message[] = [{ type: 'pull', ids: [stage.node(1).id.slice(8, 24)] }]
  for (let count = 0; count < 5000; count++) {
    stage.world.inject(
      node.address,
      stage.node(0),
      mouth.tell(node, record, stage.node(0), messages),
    )
    if (count % 500 === 0) stage.pass(100)
  }
  return told(stage, 'record') - before
}

test('replies to a flood of requests stay within a budget that refills over time', () => {
  const stage = new Stage()
  const asking = takenOver(stage, 2)
  const first = pulled(stage, asking)
  assert.ok(first > 256 && first < 300, `told ${first} times`)
  const next = pulled(stage, asking)
  assert.ok(next < 20, `told ${next} times more at once`)
  stage.pass(60_000)
  assert.ok(pulled(stage, asking) > 256)
})

test('hellos forged with the discovery secret do not keep a dead member alive', () => {
  const stage = new Stage()
  const dead = stage.node(1)
  const record = stage.node(0).gossip?.memberTable.get(dead.id)?.record
  assert.ok(record)
  stage.world.kill(dead)
  const mouth = new Mouth(stage.world, record.body.salt)
  for (let ms = 0; ms < 20_000; ms += 250) {
    for (const to of [stage.node(0), stage.node(2)]) {
      const echo = to.gossip?.record.body.salt ?? new Uint8Array(16)
      const answer = { sentTo: to.address, isAnswer: true, wantsAnswer: false, echo }
      const bytes = mouth.hello({ ...answer, statements: [record] })
      stage.world.inject(dead.address, to, bytes)
    }
    stage.pass(250)
  }
  assert.deepEqual([stage.listed(0), stage.listed(2)], [2, 2])
})

test.run()
