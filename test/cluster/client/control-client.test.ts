// Goal: a hung agent is reported, and one that waits for other nodes is given time. Method: compare
// the client's timeouts with the agent's own.
import assert from 'node:assert/strict'
import { silenceMs } from '../../../agent/src/cluster/client/control-client.ts'
import { LEAVE_LATEST_MS } from '../../../agent/src/cluster/election/config.ts'
import { ASKED_LATEST_MS } from '../../../agent/src/cluster/gate/client.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/client/control-client')

test('who leaves has the time that others need to vote in its place', () => {
  assert.ok(silenceMs({ ask: 'leave' }) > LEAVE_LATEST_MS + 10_000)
})

test('who has a role go on has the time that its coordinator needs to answer', () => {
  assert.ok(silenceMs({ ask: 'resume' }) > ASKED_LATEST_MS + 10_000)
})

test('events are waited for as long as there are none', () => {
  assert.equal(silenceMs({ ask: 'events' }), 0)
})

test.run()
