// (Campaign.) The weekly update of one PC with all services, which cannot do without it.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { untilPrinted } from './health.ts'
import { heldBy, release, submit, untilState } from './jobs.ts'
import { prepareForWeekly, SERVE, SETTLE, VERSION } from './sample-package.ts'

const test = labSuite('lab/weekly-update-alone', { timeoutMs: 1_200_000, campaign: true })

const lab = new ServicesLab(1)
const untilSaid = (text: RegExp): Promise<void> => untilPrinted(lab.node, 'status', text)

test.before(() => lab.start('all', prepareForWeekly))
test.after(() => lab.cluster.started.remove())

test('it waits for a pod and a job, installs, and leaves the reboot to the operator', async () => {
  const { node } = lab
  const job = await submit(node, heldBy('long'), '--no-requeue')
  await untilState(node, job, 'RUNNING')
  await node.read('kubectl run own --image none --image-pull-policy Never')
  await node.read(`${SERVE}; ${SETTLE}`)
  await untilSaid(/not now: the pod own is running/)
  await node.read('kubectl delete pod own')
  await untilSaid(/^healthy[^]*not now: jobs are running/)
  assert.equal(await node.read(VERSION), '1 installed')
  await release([node], 'long')
  await untilState(node, job, 'COMPLETED')
  await untilSaid(/^healthy[^]* {2}a reboot is waiting; restart it/)
  assert.equal(await node.read(VERSION), '2 installed')
  await untilState(node, await submit(node, 'true'), 'COMPLETED')
})

test.run()
