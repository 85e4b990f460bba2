// A cluster of the last release that began with `--services none` has none of the safe defaults.
// The upgrade brings them, under a running job.
import assert from 'node:assert/strict'
import { ensurePackage } from '../../lab/agents.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { asDemo, release, submit, untilState } from './jobs.ts'
import { converge } from './kubernetes.ts'
import { LAB_LIMIT_MS } from './nodes.ts'
import { answering, type Target } from './outsider.ts'
import { releasedCheckout } from './released.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/upgrade-defaults', { campaign: true, timeoutMs: LAB_LIMIT_MS })
const lab = new ServicesLab(2)

const NAMES_K3S = /^\+.*kubernetes_distribution: "k3s"/m

let job: string
let port: Target

const hasOwnTmp = async (name: string): Promise<boolean> =>
  (await asDemo(lab.node, `srun -w ${name} ls /var/tmp`)) === ''

test.before(async () => {
  await lab.create('none', undefined, await releasedCheckout('c7f7fdbb'))
  await lab.operate('config set roles.kubernetes.state off')
  await lab.operate('config enable users slurm')
  await converge(lab.node)
  for (const node of lab.nodes) await node.read('touch /var/tmp/common')
  await lab.node.read('systemd-run --uid demo python3 -m http.server 7002')
  await untilThere(lab.node, 'ss -Htln sport = 7002 | grep .')
  port = ['tcp', lab.node.ipv4, 7002]
  const steps = 'until test -e /tmp/upgraded; do srun test -e /var/tmp/common || exit; done'
  job = await submit(lab.node, steps, '-w node2')
  await untilState(lab.node, job, 'RUNNING')
})
test.after(() => lab.cluster.started.remove())

test("before it, a user's port is open, and --check shows the migration and changes nothing", async () => {
  assert.deepEqual(await answering(lab.node, [port]), [port])
  assert.equal(await hasOwnTmp('node1'), false)
  assert.match(await lab.fromOutside('upgrade', await ensurePackage(), '--check'), NAMES_K3S)
  assert.doesNotMatch(await lab.node.read('cluster-os config show'), /k3s/)
})

test('the upgrade closes the port, and keeps the distribution', async () => {
  assert.match(await lab.fromOutside('upgrade', await ensurePackage()), NAMES_K3S)
  assert.deepEqual(await answering(lab.node, [port]), [])
  const settings = await lab.node.read('cluster-os config settings kubernetes')
  assert.match(settings, /kubernetes_distribution = k3s/)
})

test('the idle node gives jobs their own /tmp at once, and the busy one after its job', async () => {
  await until('node1 has changed', () => hasOwnTmp('node1'))
  assert.equal(await lab.nodes[1].read(`cat /tmp/job-${job}.out`), '')
  await untilState(lab.node, job, 'RUNNING')
  await release(lab.nodes, 'upgraded')
  await untilState(lab.node, job, 'COMPLETED')
  await untilThere(lab.nodes[1], 'cmp /etc/slurm/node-job_container.conf /etc/slurm/*.next')
  assert.equal(await hasOwnTmp('node2'), true)
})

test.run()
