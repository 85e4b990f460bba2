// The gate's stage `faults`: a cluster with all services meets each kind of fault once under the
// history checker, and is then switched off and on.
import assert from 'node:assert/strict'
import { labSuite } from '../../harness.ts'
import { ServicesLab } from '../acceptance/lab.ts'
import { eveningAndMorning } from '../acceptance/mornings.ts'
import { shutdownTests } from '../acceptance/power.ts'
import { sbatch, untilRecorded } from '../acceptance/slurm.ts'
import { Checker } from '../history/checker.ts'
import { type FaultName, inject, recovered } from '../history/faults.ts'
import type { Fault } from '../history/runs.ts'
import { askHub } from '../hub-login.ts'
import { addReleaseDisk } from './disk.ts'

const test = labSuite('lab/release/faults', { timeoutMs: 1_700_000 })
const lab = new ServicesLab()

/** Longer than a failover takes, so that the node returns to a cluster that has moved on. */
const FAULT_MS = 30_000
const PROBES = {
  'sacct does not answer': 'timeout 20 sacct -n -S now',
  'the hub does not answer':
    'curl -fskm 20 https://$(hostname -I | cut -d" " -f1):30443/hub/health',
}
/** On three nodes, three deaths hit every leader. Without a position, it hits SLURM's leader. */
const SCHEDULE: [title: string, fault: FaultName, position?: number][] = [
  ['node1 is killed', 'kill', 0],
  ['node2 is killed', 'kill', 1],
  ['node3 is killed', 'kill', 2],
  ['slurmctld crashes', 'crash'],
  ["SLURM's leader is frozen", 'freeze'],
  ["SLURM's leader is cut off", 'cut'],
  ["the disk of SLURM's leader is full", 'fill'],
  ["SLURM's leader is starved of CPU time", 'starve'],
]

const faults: Fault[] = []
let checker: Checker | undefined
let token: string
let earlierJob: string

test.before(async () => {
  await lab.start('all', addReleaseDisk)
  await recovered(lab)
  token = await askHub(lab.node, '', 'demo', lab.password)
  earlierJob = await sbatch(lab, 'demo', 'true', '-o /dev/null')
  await untilRecorded(lab, earlierJob, 'COMPLETED')
  checker = new Checker(lab.nodes, PROBES)
})

test.after(async () => {
  await checker?.stop()
  await lab.cluster.started.remove()
})

for (const [title, name, position] of SCHEDULE) {
  test(`${title}, and every service recovers with no operator`, async () => {
    const victim = position === undefined ? undefined : lab.nodes[position]
    faults.push(await inject(lab, name, FAULT_MS, victim))
  })
}

test('nothing acknowledged is lost, no read is stale, each job ran once, and status was true', async () => {
  assert.ok(checker)
  await checker.stop()
  const { failures, counts } = await checker.findings(faults)
  assert.deepEqual(failures, [], JSON.stringify({ failures, faults, counts }))
  await lab.node.read(`scancel --user demo --state PENDING; rm -rf ~demo/op-* ~demo/turns-*`)
})

test('accounting has the earlier job and records a new one, and the hub knows the earlier login', async () => {
  await untilRecorded(lab, earlierJob, 'COMPLETED')
  await untilRecorded(lab, await sbatch(lab, 'demo', 'true', '-o /dev/null'), 'COMPLETED')
  assert.equal(await askHub(lab.node, token), 'demo')
})

test("after an evening the room works without SLURM's leader, which went off last", async () => {
  const leader = await lab.cluster.leaderOf('slurm')
  await eveningAndMorning(lab, [...lab.othersOf(leader), leader], leader)
})

shutdownTests(test, lab)

test.run()
