// The gate's stage `upgrade`: a cluster of the last release, with all services, gets users' data, and
// is upgraded to this checkout under a running job. The later stages use that cluster.
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { ensurePackage, nodesWithout } from '../../../lab/agents.ts'
import { labSuite } from '../../harness.ts'
import { ServicesLab } from '../acceptance/lab.ts'
import { untilRecorded } from '../acceptance/slurm.ts'
import { assertNothingPending } from '../costs.ts'
import { selftest } from '../health.ts'
import { Turns } from '../history/turns.ts'
import { askHub } from '../hub-login.ts'
import { assertStartedOnce, release, submit, untilState } from '../jobs.ts'
import { converge } from '../kubernetes.ts'
import { answering } from '../outsider.ts'
import { LAST_RELEASE, releasedCheckout } from '../released.ts'
import { untilLeasing } from '../shared.ts'
import { contents, WRITE_ON, writeThesis } from '../upgraded.ts'
import { until, untilThere } from '../wait.ts'
import { addReleaseDisk } from './disk.ts'
import { assertClosed, leaveOpen } from './open-before.ts'

const test = labSuite('lab/release/upgrade', { timeoutMs: 1_700_000 })
const lab = new ServicesLab()

/** Its clusters began with users' ports open and without limits, and 1.1 has left them so. */
const FOUNDED_BY = '6eadeac7'
const USER_PORT = 8123

let jobs: { finished: string; running: string; queued: string }
let reading: string
let token: string
let turns: Turns | undefined
let before: Record<string, unknown>
let sizes: string
let started: string[]

const SIZES = `sinfo -hN -p all -o %m; kubectl get nodes -o jsonpath='{..allocatable.memory}'`

/** When the hub's containers and each node's daemons have started. */
function startTimes(): Promise<string[]> {
  const hub = `kubectl -n jupyter get pods -o jsonpath='{..containerStatuses..startedAt}'`
  const units = `systemctl show -P ExecMainStartTimestampMonotonic 'slurm*d.service' 'kube*.service'`
  return Promise.all([lab.node.read(hub), ...lab.nodes.map((node) => node.read(`${units} | sort`))])
}

const answersOnLan = async (): Promise<boolean> =>
  (await answering(lab.node, [['tcp', lab.node.ipv4, USER_PORT]])).length > 0

test.before(async () => {
  const { folder } = await releasedCheckout(FOUNDED_BY)
  const { deb } = await releasedCheckout(LAST_RELEASE)
  await lab.create('all', addReleaseDisk, { folder, deb })
})
test.after(async () => {
  await turns?.stop()
  await lab.cluster.started.remove()
})

test(`a cluster of ${LAST_RELEASE} gets files, jobs, an object and a login`, async () => {
  const { node, nodes } = lab
  assert.equal((await nodesWithout(await ensurePackage(), nodes)).length, nodes.length)
  await writeThesis(node)
  reading = await leaveOpen(lab, await ensurePackage())
  const finished = await submit(node, 'true')
  await untilRecorded(lab, finished, 'COMPLETED')
  const running = await submit(node, `srun sh -c ${quoteWord(WRITE_ON)} && srun true`)
  const queued = await submit(node, 'true', `--dependency afterok:${running}`)
  await untilState(node, running, 'RUNNING')
  jobs = { finished, running, queued }
  await node.read('kubectl create configmap kept --from-literal=key=value')
  await node.read(
    `systemd-run -u user-port --uid demo python3 -m http.server -d /srv/none ${USER_PORT}`,
  )
  await until("a user's port answers on the LAN", answersOnLan)
  token = await askHub(node)
  before = await contents(lab.cluster)
  sizes = await node.read(SIZES)
  turns = new Turns(nodes, '/shared/home/demo')
})

test('upgrade keeps the users, the homes, the environment and the objects, and moves no server', async () => {
  const deb = await ensurePackage()
  const printed = await lab.fromOutside('upgrade', deb, '--timeout', '20m')
  assert.equal(printed.match(/: upgraded and ready$/gm)?.length, 3, printed)
  started = await startTimes()
  assert.deepEqual(await nodesWithout(deb, lab.nodes), [])
  assert.deepEqual(await contents(lab.cluster), before)
})

test('selftest passes at once', async () => {
  await selftest(lab.node, '')
})

test('no service has restarted since upgrade said that the cluster is ready', async () => {
  assert.deepEqual(await startTimes(), started)
})

test('the running job was not disturbed, and the queue, the history and the login are kept', async () => {
  await untilState(lab.node, jobs.running, 'RUNNING')
  await release(lab.nodes, 'upgraded')
  for (const id of Object.values(jobs)) await untilRecorded(lab, id, 'COMPLETED')
  await assertStartedOnce(lab.nodes, Object.values(jobs))
  assert.equal(await askHub(lab.node, token), 'demo')
  assert.equal(await askHub(lab.node, await askHub(lab.node)), 'demo')
})

test("a user's data set is private now, but for a job from before, and common is guarded", () =>
  assertClosed(lab, reading))

test('no read of a home was stale on the way', async () => {
  assert.ok(turns)
  await untilLeasing(lab.nodes)
  const { reads } = turns
  await until('two more bursts of turns', async () => (turns?.reads ?? 0) > reads + 12)
  await turns.stop()
  assert.deepEqual(turns.stale, [])
  await lab.node.read('rm -r ~demo/turns-*')
})

test("a user's port no longer answers on the LAN", async () => {
  await lab.node.read(`curl -so /dev/null http://127.0.0.1:${USER_PORT}`)
  assert.equal(await answersOnLan(), false)
  await lab.node.read('systemctl stop user-port')
})

test('the idle nodes get the memory budget and a private /tmp for each job, with no command', async () => {
  const fresh = 'test $(sinfo -hN -p all -t idle -o %d | grep -cvx 0) = 3'
  await untilThere(lab.node, `${fresh} || ! sleep 1`)
  await converge(lab.node)
  assert.ok(Number.parseInt(await lab.node.read(SIZES), 10) < Number.parseInt(sizes, 10))
  assert.equal(await lab.as('demo', 'srun -N3 ls -A /var/tmp'), '')
})

test('the whole selftest passes, and a dry run of all roles would change nothing', async () => {
  assert.doesNotMatch(await selftest(lab.node), /^skipped/m)
  await assertNothingPending(lab.node)
})

test.run()
