// (Campaign.) A new cluster with default settings, and an archive on each node's loopback with one
// newer package. No command asks for an update: the test only lets the first half hour pass.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { untilHealthy, untilPrinted } from './health.ts'
import { heldBy, release, submit, untilState } from './jobs.ts'
import { asFirmware, prepareForWeekly, SERVE, SETTLE, VERSION } from './sample-package.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/weekly-update', { timeoutMs: 1_200_000, campaign: true })

const lab = new ServicesLab()

const versions = (): Promise<string[]> => Promise.all(lab.nodes.map((node) => node.read(VERSION)))
const untilSaid = (text: RegExp): Promise<void> => untilPrinted(lab.node, 'status', text)

let job = ''

test.before(() => lab.start('users,slurm,system', prepareForWeekly))

test.after(() => lab.cluster.started.remove())

test('without an archive the cluster stays healthy, and status gives the age of its updates', async () => {
  assert.doesNotMatch(
    await lab.node.read('cluster-os config show'),
    /system_(?:window|update|accept)/,
  )
  await lab.node.read(SETTLE)
  await untilSaid(/^healthy[^]*node1: not updated since its set-up less .*no node reaches/)
})

test('the idle node updates and reboots, and those with a job and a login wait', async () => {
  const [first, second, third] = lab.nodes
  job = await submit(first, heldBy('long'), '--nodelist node1 --no-requeue')
  await untilState(first, job, 'RUNNING')
  await second.read('systemd-run -qG -u login --slice user.slice --uid demo sleep infinity')
  for (const node of lab.nodes) await node.read(`${SERVE}; ${SETTLE}`)
  const waiting = /node2: updates waiting: 1, .*not now: it has logins or programs of demo/
  const updated = untilSaid(/node3: apt has no source/).then(() => untilSaid(waiting))
  assert.deepEqual(await asFirmware(lab.nodes, updated), ['node3'])
  // In the window itself, node1 drains instead.
  await untilSaid(/node1: updat.*(?:not now: it has jobs|waiting for the jobs)/)
  assert.deepEqual(await versions(), ['1 installed', '1 installed', '2 installed'])
  assert.match(await third.read('cat /root/told; test ! -e /run/nologin'), /installing updates/)
  await untilState(first, job, 'RUNNING')
})

test('the job completes, and the other nodes follow one at a time', async () => {
  const [first, second, third] = lab.nodes
  await second.read('systemctl stop login')
  await release([first], 'long')
  const current = /system: .*\n +apt has no source/
  const completed = untilState(third, job, 'COMPLETED')
  const rebooted = await asFirmware(
    lab.nodes,
    completed.then(() => untilPrinted(third, 'status', current)),
  )
  assert.deepEqual(rebooted.toSorted(), ['node1', 'node2'])
  assert.deepEqual(await versions(), ['2 installed', '2 installed', '2 installed'])
  await untilHealthy(third)
})

test('a node cannot be spared from an hour before a lesson', async () => {
  const spare = () => lab.node.sh('cluster-os hook maintenance spare node')
  const lessonIn = (minutes: number): Promise<string> =>
    lab.node.read(`hours=$(date -d '${minutes} minutes' '+%a %H:%M')
      echo "[{nodes: all, course: demo, hours: '$hours-$(date -d '${minutes + 30} minutes' +%H:%M)'}]"`)
  const enter = async (minutes: number): Promise<void> => {
    await lab.operator.configure(
      ['roles', 'slurm', 'vars', 'slurm_timetable'],
      await lessonIn(minutes),
    )
  }
  await enter(120)
  await untilThere(lab.node, 'scontrol show reservations | grep -q timetable-for-')
  assert.equal((await spare()).exitCode, 0)
  await enter(45)
  await untilThere(lab.node, 'cluster-os hook maintenance spare node | grep -q "a lesson is near"')
  assert.equal((await spare()).exitCode, 2)
})

test.run()
