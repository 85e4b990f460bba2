// (Campaign.) From three plain machines to a cluster with all services, in three commands on a
// machine outside it. The nodes build the environments of Kubernetes and of the hub themselves.
import assert from 'node:assert/strict'
import { trustLikeThisMachine } from '../../lab/environment.ts'
import { SERVICES_BASE } from '../../lab/image.ts'
import { labSuite } from '../harness.ts'
import { type Started, startNodes } from './nodes.ts'
import { Workstation } from './workstation.ts'

const test = labSuite('lab/operate-all', { timeoutMs: 1_700_000, campaign: true })

const SIGNED = '--password-file /root/password'

let started: Started
let desk: Workstation

test.before(async () => {
  started = await startNodes(3, { base: SERVICES_BASE })
  await trustLikeThisMachine(started.nodes)
  desk = await Workstation.start(started.lab)
  await desk.installTarball()
})

test.after(async () => {
  await desk.remove()
  await started.remove()
})

test('init, join and selftest make a cluster with SLURM and Kubernetes', async () => {
  const hosts = started.nodes.map(({ ipv4 }) => `root@${ipv4}`).join(' ')
  await desk.read(`cluster-os cluster init --kubernetes upstream ${SIGNED}`)
  await desk.read(`cluster-os join ${hosts} ${SIGNED}`)
  const rows = await desk.read('cluster-os selftest')
  assert.match(rows, /^ok +MPI job +allreduce of 3 ranks/m)
  assert.match(rows, /^ok +pods +a pod ran on node1, node2, node3$/m)
  assert.match(rows, /^ok +Kubernetes DNS +3 of 3 pods/m)
})

test.run()
