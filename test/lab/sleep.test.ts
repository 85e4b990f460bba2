// (Campaign.) Five nodes, of which two are workers that cannot vote, with SLURM's power saving.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { Cards, isRunning } from './cards.ts'
import { Cluster } from './cluster.ts'
import { Environments } from './environments.ts'
import { asDemo, heldBy, release, submit, untilState } from './jobs.ts'
import type { TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/sleep', { timeoutMs: 1_200_000, campaign: true })

let cluster: Cluster
let cards: Cards
let operator: Environments
let first: TestNode
let workers: [TestNode, TestNode]

async function untilAsleep(...nodes: readonly TestNode[]): Promise<void> {
  for (const node of nodes) {
    await until(
      `${node.name} powers off`,
      async () => !(await isRunning(node)),
      async () => (await node.sh('cluster-os sleep --check; sinfo -N')).stdout,
    )
    await untilThere(first, `sinfo -h -n ${node.name} -o %t | grep -qx 'idle~'`)
  }
}

const set = (name: string, value: string): Promise<void> =>
  operator.operated(`config set roles.slurm.vars.${name} ${value}`)

test.before(async () => {
  cluster = await Cluster.start(5, 'users,shared,slurm,environments')
  const { nodes } = cluster.started
  workers = nodes.slice(3) as typeof workers
  cards = await Cards.listen(workers)
  await cluster.join(...nodes.slice(0, 3))
  first = cluster.first
  operator = await Environments.on(first, cluster)
  await cluster.ready('mesh')
  await operator.operated('user add demo')
  await untilThere(first, "gluster volume info | grep -q '^Brick3'")
  await cluster.joinAsWorkers(...workers)
  await cluster.ready('slurm')
})
test.after(async () => {
  await cards.close()
  await cluster.started.remove()
})

test('a time that is not one is refused', async () => {
  const { exitCode, stderr } = await operator.operate(
    'config set roles.slurm.vars.slurm_sleep_after soon',
  )
  assert.equal(exitCode, 65)
  assert.match(stderr, /slurm_sleep_after takes off, or one number .*, not "soon"/)
})

test('idle workers go to sleep without an alarm; voters and a node with a login stay up', async () => {
  const [free, used] = workers
  await used.read('systemd-run --unit login --uid demo sleep infinity')
  await set('slurm_sleep_after', '10s')
  await untilAsleep(free)
  const { exitCode, stdout } = await used.sh('cluster-os sleep')
  assert.equal(exitCode, 2)
  assert.match(stdout, /logins or programs of demo/)
  assert.match((await first.sh('cluster-os sleep')).stdout, /it is a voter.*server of \/shared/s)
  await used.read('systemctl stop login')
  await untilAsleep(used)
  await first.read('cluster-os status --wait')
  await untilThere(first, 'cluster-os status | grep ^healthy')
  const status = await first.read('cluster-os status')
  assert.match(status, /: 3 of 5 nodes up, 2 asleep/m)
  assert.match(status, /^node4 +asleep/m)
  assert.match(status, /^sleep +\d+\.\d node-hours saved/m)
  assert.match((await operator.operate('maintenance node4')).stderr, /cluster-os wake node4/)
  assert.deepEqual(cards.woken, [])
})

test('a job for all five wakes them, and finds the user and the environment that are new', async () => {
  await operator.operated('user add late')
  await operator.addPacked('demo')
  await first.read('cluster-os status --wait')
  const script = 'echo $SLURMD_NODENAME $(id -un) $(python -c "import numpy; print(numpy.e > 2)")'
  await first.read(`cat >/shared/job <<'END'\nmodule load demo\n${script}\nEND`)
  const printed = await first.read(`runuser -l late -c 'srun -N5 bash -l /shared/job'`)
  assert.deepEqual(
    printed.split('\n').toSorted(),
    [1, 2, 3, 4, 5].map((number) => `node${number} late True`),
  )
  assert.deepEqual(cards.woken.toSorted(), ['node4', 'node5'])
})

test('a node that does not wake is reported, and its job runs on another', async () => {
  const [deaf] = workers
  await set('slurm_wake_timeout', '90s')
  await untilAsleep(...workers)
  cards.broken.add(deaf.name)
  await first.read('scontrol update NodeName=node[1-3,5] State=DRAIN Reason=test')
  const job = await submit(first, 'true')
  await untilState(first, job, 'CONFIGURING')
  await first.read('scontrol update NodeName=node[1-3] State=UNDRAIN')
  await first.read('scontrol update NodeName=node5 State=UNDRAIN')
  await untilThere(first, "cluster-os status | grep -q 'node4: did not wake'")
  await untilState(first, job, 'COMPLETED')
  assert.notEqual(await asDemo(first, `squeue -h -t all -j ${job} -o %N`), deaf.name)
})

test('wake brings a node back by hand, and switching sleep off wakes the rest', async () => {
  cards.broken.clear()
  assert.match(await first.read('cluster-os wake node4'), /^node4: waking$.*^node4: up$/ms)
  await set('slurm_sleep_after', 'off')
  await untilThere(first, 'test "$(sinfo -h -o "%D %t")" = "5 idle"')
  await untilThere(first, "cluster-os status | grep '^healthy: 5 of 5 nodes up'")
})

test('shutdown wakes no node for a job, and switches off one that comes up meanwhile', async () => {
  const [late, sleeper] = workers
  await set('slurm_sleep_after', '10s')
  await untilAsleep(...workers)
  await set('slurm_sleep_after', '1h')
  await first.read('cluster-os status --wait')
  const running = await submit(first, heldBy('evening'), `--nodelist ${first.name}`)
  await untilState(first, running, 'RUNNING')
  cards.woken.length = 0
  const going = operator.operate('shutdown')
  await untilThere(first, 'sinfo -h -p all -o %a | grep -qx down')
  const queued = await submit(first, 'true', `--nodelist ${sleeper.name}`)
  await first.read(`cluster-os wake ${late.name}`)
  await untilState(first, queued, 'PENDING')
  await release([first], 'evening')
  const { stdout, stderr } = await going
  assert.match(stdout, /the nodes power off/, stdout + stderr)
  for (const node of cluster.started.nodes)
    await until(`${node.name} is off`, async () => !(await isRunning(node)))
  assert.deepEqual(cards.woken, [late.name])
})

test.run()
