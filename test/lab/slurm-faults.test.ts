// What SLURM survives: a killed controller, a frozen agent or machine, a partition, a restart of
// all, full load, and clusters of one and two nodes. Never two controllers at work, and no job run
// twice.
import assert from 'node:assert/strict'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { rolesOn, split } from './agents.ts'
import { Cluster } from './cluster.ts'
import { asDemo, fillQueue, finishQueue, submit, untilState } from './jobs.ts'
import { LAB_LIMIT_MS, nodesAt, type TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/slurm-faults', { campaign: true, timeoutMs: 2 * LAB_LIMIT_MS })

const LOAD_SECONDS = Number(process.env['SECONDS'] ?? 300)

let cluster: Cluster
let nodes: [TestNode, TestNode, TestNode]

test.before(async () => {
  cluster = await Cluster.start(3, 'users,slurm')
  nodes = nodesAt(cluster.started, 1, 2, 3) as typeof nodes
  await cluster.join(nodes[0])
  await cluster.ready('slurm')
  const { exitCode, stderr } = await cluster.desired.applyWith(
    'users: {demo: {}}\n',
    nodes[0],
    '--wait',
  )
  assert.equal(exitCode, 0, stderr)
})

test.after(() => cluster.started.remove())

/** Seconds since 1970 of the last such line of slurmctld's unit. The nodes share one clock. */
async function lastLogged(node: TestNode, words: string): Promise<number> {
  return Number.parseFloat(
    await node.read(`journalctl -o short-unix -u slurmctld | grep -E '${words}' | tail -n 1`),
  )
}

/** Cuts the leader off by `cut`; the next one starts only after its controller has stopped. */
async function loseLeader(
  name: string,
  cut: (leader: TestNode) => Promise<unknown>,
  heal: typeof cut,
): Promise<void> {
  await growToThree()
  const leader = await cluster.leaderOf('slurm')
  const ids = await fillQueue(cluster, leader, name)
  cluster.lose(leader)
  await cut(leader)
  const next = await cluster.leaderOf('slurm')
  await finishQueue(cluster, ids, name)
  assert.ok(
    (await lastLogged(leader, 'Stopped slurmctld')) <
      (await lastLogged(next, 'Starting slurmctld')),
  )
  await heal(leader)
  await assertBack(leader, next, ids, name)
}

async function assertBack(
  before: TestNode,
  next: TestNode,
  ids: readonly string[],
  name: string,
): Promise<void> {
  cluster.up.push(before)
  assert.equal(await cluster.leaderOf('slurm'), next)
  assert.deepEqual(await cluster.running('slurmctld'), [next.name])
  assert.equal(await asDemo(before, 'srun -N3 hostname | wc -l'), '3')
  await finishQueue(cluster, ids, name)
}

async function growToThree(): Promise<void> {
  await cluster.join(...nodes.filter((node) => !cluster.up.includes(node)))
  await cluster.ready('slurm', ({ copies }) => copies === 3)
  await until('three voters', async () => (await rolesOn(nodes[2]))?.voters.length === 3)
}

const signal = (name: string) => (node: TestNode) =>
  node.read(`systemctl kill --kill-whom=main --signal=${name} cluster-os`)

test('one node alone runs jobs', async () => {
  assert.match(
    await nodes[0].read('cluster-os selftest'),
    /^ok +MPI job +allreduce of 1 rank on node1/m,
  )
})

test('of two nodes the one without the vote may die; without the other, jobs wait until it is back', async () => {
  await cluster.join(nodes[1])
  await cluster.ready('slurm', ({ copies }) => copies === 2)
  const [vote] = (await rolesOn(nodes[0]))?.voters ?? []
  const voter = cluster.up.find(({ name }) => name === vote?.hostname) as TestNode
  const other = cluster.up.find((node) => node !== voter) as TestNode
  await cluster.kill(other)
  await cluster.ready('slurm')
  await untilState(voter, await submit(voter, 'true'), 'COMPLETED')
  await cluster.restart(other)
  await cluster.ready('slurm', ({ copies }) => copies === 2)
  const ids = await fillQueue(cluster, voter, 'two')
  await cluster.kill(voter)
  await cluster.untilService('slurm', ({ leader }) => leader === null)
  assert.equal((await other.sh('cluster-os doctor')).exitCode, 1)
  assert.deepEqual(await cluster.running('slurmctld'), [])
  // A boot does not wait for a controller.
  await other.kill()
  await other.start()
  assert.doesNotMatch(await other.read('journalctl -u slurmd'), /start operation timed out/)
  await cluster.restart(voter)
  await cluster.ready('slurm')
  await finishQueue(cluster, ids, 'two')
})

test('a killed slurmctld starts again on the same node', async () => {
  await growToThree()
  const leader = await cluster.leaderOf('slurm')
  const ids = await fillQueue(cluster, leader, 'killed')
  await leader.read('systemctl kill --signal=KILL slurmctld')
  await finishQueue(cluster, ids, 'killed')
  assert.equal(await cluster.leaderOf('slurm'), leader)
})

test('the controller of a frozen agent is killed before the next starts', () => {
  return loseLeader('frozen', signal('STOP'), signal('CONT'))
})

test('a controller that is cut off stops before the next starts', () =>
  loseLeader(
    'split',
    (leader) => split([leader], cluster.up),
    () => Promise.all(nodes.map((node) => node.read('nft delete table inet cut'))),
  ))

test('the controller of a machine that was suspended does no harm when it wakes', async () => {
  await growToThree()
  const leader = await cluster.leaderOf('slurm')
  const ids = await fillQueue(cluster, leader, 'paused')
  cluster.lose(leader)
  await $`docker pause ${leader.container}`
  const next = await cluster.leaderOf('slurm')
  await finishQueue(cluster, ids, 'paused')
  await $`docker unpause ${leader.container}`
  // Its guard sees the deadline only now.
  await untilThere(leader, '! systemctl -q is-active slurmctld')
  await assertBack(leader, next, ids, 'paused')
})

test('the controller fails over although a wrong setting fails the role on every node', async () => {
  await growToThree()
  const leader = await cluster.leaderOf('slurm')
  const ids = await fillQueue(cluster, leader, 'slip')
  const users = 'users: {demo: {}}\n'
  const slip = 'roles: {slurm: {vars: {slurm_settings: {MaxArraySise: 4000}}}}\n'
  await cluster.desired.apply(users + slip, cluster.first)
  await cluster.untilService('slurm', ({ failed }) => failed.length >= 3)
  await cluster.kill(leader)
  await finishQueue(cluster, ids, 'slip')
  const logs = cluster.up.map((node) => node.read('journalctl -u slurmctld'))
  const allocated = new RegExp(`Allocate JobId=(${ids.join('|')}) NodeList=${leader.name}`)
  assert.doesNotMatch((await Promise.all(logs)).join(), allocated)
  await cluster.desired.apply(users, cluster.first)
  await cluster.restart(leader)
  await cluster.ready('slurm')
})

test('all nodes lose power at once: the queue and the history are there', async () => {
  await growToThree()
  const done = await submit(cluster.first, 'true')
  await untilState(cluster.first, done, 'COMPLETED')
  const held = await submit(cluster.first, 'true', '--hold')
  const [running] = await fillQueue(cluster, await cluster.leaderOf('slurm'), 'power')
  await Promise.all(nodes.map((node) => node.kill()))
  cluster.up = []
  await cluster.restart(...nodes)
  const leader = await cluster.leaderOf('slurm')
  await leader.read(
    `sacct --completion --allusers --noheader --parsable2 --format JobID | grep -x ${done}`,
  )
  await leader.read(`scontrol release ${held}`)
  await untilState(leader, held, 'COMPLETED')
  // It died with its node, and SLURM has queued it again.
  await untilThere(leader, `scontrol show job ${running} | grep -q Restarts=1`)
  await leader.read('scancel --user demo')
})

test('with all cores spinning in a job the controller does not move or restart', async () => {
  await growToThree()
  const leader = await cluster.leaderOf('slurm')
  const instance = () => leader.read('systemctl show -P InvocationID slurmctld')
  const before = await instance()
  const terms = async () =>
    (await rolesOn(leader))?.roles.map(({ role, term }) => `${role} ${term}`).join(', ')
  const termsBefore = await terms()
  const cpus = 3 * Number(await leader.read('nproc --all'))
  await asDemo(
    leader,
    `srun -N3 -n${cpus} sh -c 'timeout ${LOAD_SECONDS} sh -c "while :; do :; done"; test $? = 124'`,
  )
  console.log(`terms before the load: ${termsBefore}; after: ${await terms()}`)
  assert.equal(await cluster.leaderOf('slurm'), leader)
  assert.equal(await instance(), before)
})

test.run()
