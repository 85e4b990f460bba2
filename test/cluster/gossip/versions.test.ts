// Goal: members with overlapping protocol versions communicate, and those without leave each other
// alone. Method: a spare node announces its versions to a simulated cluster.
import assert from 'node:assert/strict'
import { versionWarnings } from '../../../agent/src/cluster/agent/control/warnings.ts'
import { memberViews } from '../../../agent/src/cluster/node/member-view.ts'
import { addressKey } from '../../../agent/src/cluster/protocol/encoding/address.ts'
import { suite } from '../../harness.ts'
import { recordOf } from './forge.ts'
import { Stage } from './stage.ts'

const test = suite('cluster/gossip/versions')

/** Joins a member that is silent after its hello, and records what it is sent for a minute. */
function cameWith(lowest: number, highest: number) {
  const stage = new Stage(3)
  const beside = stage.node(3)
  const record = recordOf(stage.world, beside, { protocol: { lowest, highest }, hostname: 'new' })
  assert.equal(stage.offers(stage.world.cluster.credentials.admit(beside.id), record), 3)
  stage.captured.length = 0
  stage.pass(60_000)
  const place = addressKey(beside.address)
  const sent = stage.captured.filter(({ to, bytes }) => addressKey(to) === place && bytes[9] === 1)
  const { gossip } = stage.node(0)
  assert.ok(gossip)
  const views = memberViews(gossip, stage.trustStoreOf(0), {
    clusterId: new Uint8Array(32),
    ipv4: 77,
  })
  const view = views.find(({ id }) => id === beside.id)
  const warnings = versionWarnings(gossip.memberTable.all())
  return { sent: sent.length, state: view?.state, health: view?.health, warnings }
}

test('a member with our version and the next is probed, and declared dead if silent', () => {
  const { sent, state, warnings } = cameWith(1, 2)
  assert.ok(sent > 0)
  assert.equal(state, 'dead')
  assert.deepEqual(warnings, [])
})

test('a member with only later versions is not probed or accused, but is reported', () => {
  const { sent, state, health, warnings } = cameWith(2, 3)
  assert.equal(sent, 0)
  assert.equal(state, 'alive')
  assert.deepEqual(health, ['other protocol version'])
  assert.match(warnings.join(), /^new speaks versions 2 to 3 .* and this agent version 1: install/)
})

test.run()
