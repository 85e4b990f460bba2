import assert from 'node:assert/strict'
import { clusterState, serviceRows } from '../../../agent/src/cli/image/banner.ts'
import type { ServiceStatus } from '../../../agent/src/cluster/rollout/summary.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/image/banner')

const on = (reason: string) => [{ node: 'node1', reason }]

test('a first node waits for others, and one that has lost them says so', () => {
  assert.deepEqual(
    [{ alive: 1 }, { alive: 5 }, { alive: 1, dead: 2 }].map((members) => clusterState({ members })),
    ['first node, waiting for others', 'joined, 5 nodes up', 'no other node is up'],
  )
})

test('each service has one line, with its address or with what it waits for', () => {
  const services = [
    { role: 'hub', notes: on('https://192.0.2.1:30443, or the same port of any node') },
    { role: 'jobs', health: 'converging', ready: 0, pending: on('waiting for shared') },
    { role: 'pods', health: 'failed', failed: on('x'.repeat(200)) },
    { role: 'old', isOff: true },
  ].map((own) => ({ health: 'ok', ready: 2, nodes: 2, failed: [], pending: [], ...own }))
  assert.deepEqual(serviceRows(services as unknown as ServiceStatus[]), [
    ['hub', '2/2 ready: https://192.0.2.1:30443'],
    ['jobs', '0/2 ready: waiting for shared'],
    ['pods', `failed: ${'x'.repeat(53)}...`],
  ])
})

test.run()
