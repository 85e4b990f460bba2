// Goal: an agent's status stays correct when the machine's date changes. Method: a node of a
// simulated cluster, and a manual clock.
import assert from 'node:assert/strict'
import { Overview, type StatusSources } from '../../../../agent/src/cluster/agent/control/status.ts'
import { Counters } from '../../../../agent/src/cluster/reconciler/counters.ts'
import { suite } from '../../../harness.ts'
import { Stage } from '../../gossip/stage.ts'

const test = suite('cluster/agent/control/status')

const sent = () => ({ bytes: 0, datagrams: 0, failures: new Map() })

test('a date that is set after the start makes no agent older', () => {
  const { gossip } = new Stage(1).node(0)
  let [nowMs, wallMs] = [1000, 0]
  const clock = { now: () => nowMs, wall: () => wallMs, after: () => () => undefined }
  const overview = new Overview({
    clock,
    gossip,
    sent,
    services: { cluster: { members: () => [] }, counters: new Counters() },
    trustStore: { statements: () => [] },
  } as unknown as StatusSources)
  nowMs += 20_000
  wallMs = Date.UTC(2026, 0, 1)
  assert.match(overview.metrics(), /^cluster_os_uptime_seconds 20$/m)
})

test.run()
