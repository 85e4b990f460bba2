// A new cluster runs jobs with no setting, grows while they run, and keeps its queue when the
// controller's machine dies. Real SLURM, munge and Open MPI on four nodes.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { membersOn, put } from './agents.ts'
import { Cluster } from './cluster.ts'
import {
  asDemo,
  assertStartedOnce,
  fillQueue,
  finishQueue,
  heldBy,
  release,
  submit,
  untilState,
} from './jobs.ts'
import { LAB_LIMIT_MS, nodesAt, type TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/slurm', { timeoutMs: LAB_LIMIT_MS, campaign: true })

const ALLREDUCE = `from mpi4py import MPI
world = MPI.COMM_WORLD
total = world.allreduce(world.rank + 1)
names = world.gather(MPI.Get_processor_name())
if world.rank == 0: print(world.size, total, *sorted(set(names)))
`

let cluster: Cluster
let keeper: TestNode
let signing: string
let dead: { readonly name: string; readonly id: string }

const operate = (words: string) => keeper.sh(`cluster-os ${words} ${signing} --wait --timeout 5m`)

async function operated(words: string): Promise<void> {
  const { exitCode, stderr } = await operate(words)
  assert.equal(exitCode, 0, stderr)
}

test.before(async () => {
  cluster = await Cluster.start(4, 'users,slurm')
  await cluster.join(...nodesAt(cluster.started, 1, 2, 3))
  keeper = cluster.first
  signing = (await cluster.desired.operator.moveTo(keeper.container)).join(' ')
  for (const node of cluster.started.nodes) {
    await put(node, Buffer.from(ALLREDUCE), '/usr/local/share/allreduce.py')
    await node.read('chmod 644 /usr/local/share/allreduce.py')
  }
})

test.after(() => cluster.started.remove())

test('a new cluster has SLURM on with no configuration, and its records show the roles', async () => {
  const leader = await cluster.leaderOf('slurm')
  const roles = (await membersOn(keeper)).map((member) => `${member.name} ${member.roles.join()}`)
  const wanted = cluster.up.map(
    ({ name }) => `${name} slurm-worker${name === leader.name ? ',slurm-controller' : ''}`,
  )
  assert.deepEqual(roles, wanted)
  assert.deepEqual(await cluster.running('slurmctld'), [leader.name])
  const cpus = await keeper.read('nproc --all')
  assert.equal(
    await keeper.read('sinfo -h -N -o "%N %t %c"'),
    cluster.up.map(({ name }) => `${name} idle ${cpus}`).join('\n'),
  )
})

test('user add makes an account with one uid, a group, a key and a password on every node', async () => {
  await keeper.read(
    "ssh-keygen -q -t ed25519 -N '' -C '{{ text }}' -f /root/demo && (umask 077; echo 'a long password' > /root/pw)",
  )
  await operated(
    'user add demo --groups students --comment "{{ 6 * 7 }}" --ssh-key /root/demo.pub --user-password-file /root/pw',
  )
  const shown = await Promise.all(
    cluster.up.map((node) =>
      node.read('id demo; getent passwd demo; getent shadow demo | cut -d: -f2'),
    ),
  )
  assert.equal(new Set(shown).size, 1)
  assert.match(
    shown[0] ?? '',
    /^uid=(\d{5})\(demo\) gid=\1\(demo\) groups=\1\(demo\),\d+\(students\)\n.*:\{\{ 6 \* 7 \}\}:.*\n\$6\$/,
  )
  const other = cluster.up[1] as TestNode
  await other.read(
    `perl -e '$hash = (getpwnam "demo")[1]; exit(crypt("a long password", $hash) ne $hash)'`,
  )
  assert.equal(
    await keeper.read(
      `ssh -i /root/demo -o StrictHostKeyChecking=accept-new demo@${other.name} whoami`,
    ),
    'demo',
  )
  assert.doesNotMatch(
    await keeper.read('cluster-os config show; cluster-os logs users --diff; journalctl'),
    /\$6\$/,
  )
  assert.match(await keeper.read('cluster-os user list'), /^demo +\d{5} +students +1 +yes/m)
})

test('srun gives three names on any node, and an allreduce is right under srun and under mpirun', async () => {
  for (const node of cluster.up)
    assert.equal(await asDemo(node, 'srun -N3 hostname | sort | xargs'), 'node1 node2 node3')
  const program = 'python3 /usr/local/share/allreduce.py'
  // -Q: srun says that it waits if the job before is still completing. Errors are still printed.
  assert.equal(await asDemo(keeper, `srun -Q -N3 -n6 ${program} 2>&1`), '6 21 node1 node2 node3')
  const id = await submit(keeper, `mpirun ${program}`, '-N3 --ntasks-per-node 1')
  await untilState(keeper, id, 'COMPLETED')
  const outputs = await Promise.all(cluster.up.map((node) => node.sh(`cat /tmp/job-${id}.out`)))
  assert.equal(outputs.map(({ stdout }) => stdout).join(''), '3 6 node1 node2 node3\n')
})

test('the selftest passes with its MPI and multiprocessing jobs', async () => {
  const { ok, checks } = JSON.parse(await keeper.read('cluster-os selftest --json')) as {
    ok: boolean
    checks: { result: string; saw: string }[]
  }
  assert.equal(ok, true)
  assert.deepEqual(
    checks.slice(0, 7).map(({ result }) => result),
    Array.from({ length: 7 }, () => 'ok'),
  )
  assert.match(
    checks[5]?.saw ?? '',
    /^allreduce of 3 ranks on node1, node2, node3 gave 6, as demo$/,
  )
  assert.match(checks[6]?.saw ?? '', /^a Python process pool ran on the job's \d CPUs?/)
})

test('a node without the packages joins while a job runs, installs them and takes jobs; nothing restarts', async () => {
  const [fourth] = nodesAt(cluster.started, 4) as [TestNode]
  const leader = await cluster.leaderOf('slurm')
  const daemons = () => leader.read('systemctl show -P InvocationID slurmctld slurmd')
  const before = await daemons()
  const id = await submit(keeper, heldBy('grown'), '-N3')
  await untilState(keeper, id, 'RUNNING')
  await fourth.read('dpkg --purge slurmd slurmctld slurm-client python3-mpi4py')
  await cluster.join(fourth)
  await cluster.ready('slurm')
  assert.equal(await asDemo(fourth, 'srun -w node4 hostname'), 'node4')
  await release(cluster.up, 'grown')
  await untilState(keeper, id, 'COMPLETED')
  await assertStartedOnce(cluster.up, [id])
  assert.equal(await daemons(), before)
})

test('partitions follow groups, and one variable sends MPI over the LAN', async () => {
  const traffic = async (): Promise<number> => {
    const sent = () => keeper.read('cat /sys/class/net/cos0/statistics/rx_bytes').then(Number)
    const before = await sent()
    const program = 'from mpi4py import MPI; MPI.COMM_WORLD.allgather(bytes(8 << 20))'
    await asDemo(keeper, `srun -N2 -w node1,node2 python3 -c '${program}'`)
    return (await sent()) - before
  }
  assert.ok((await traffic()) > 8 << 20)
  const more = 'groups: {pair: {nodes: [node2, node3]}}\nvars: {slurm_mpi_network: lan}'
  await keeper.read(`{ cluster-os config show; echo '${more}'; } > /root/cluster.yml`)
  await operated('config apply /root/cluster.yml')
  assert.equal(await asDemo(keeper, 'srun -p pair -N2 hostname | sort | xargs'), 'node2 node3')
  assert.equal(await keeper.read('sinfo -h -p pair -o %D'), '2')
  assert.ok((await traffic()) < 4 << 20)
})

test('a clash with a local account is reported and overwrites nothing; removal keeps the files', async () => {
  const other = cluster.up[1] as TestNode
  await other.read('useradd --uid 1500 alice')
  const { exitCode, stderr } = await operate('user add alice')
  assert.equal(exitCode, 2, stderr)
  assert.match(
    stderr,
    /users has failed on node2: .*alice was not created: a local account has that name/,
  )
  await keeper.read('runuser -u alice -- touch ~alice/thesis')
  const home = await keeper.read('echo ~alice')
  await operated('user remove alice')
  assert.equal(await other.read('id -u alice'), '1500')
  await keeper.read(`! id alice && test -e ${home}/thesis`)
})

test('the selftest fails when a service is broken', async () => {
  const library = '/usr/lib/python3/dist-packages/mpi4py'
  await keeper.read(`mv ${library} ${library}.away`)
  const { exitCode, stdout } = await keeper.sh('cluster-os selftest')
  await keeper.read(`mv ${library}.away ${library}`)
  assert.equal(exitCode, 1)
  assert.match(stdout, /^FAILED +MPI job /m)
})

test("the controller's machine dies: all jobs finish, ids stay unique, and the history is there", async () => {
  const leader = await cluster.leaderOf('slurm')
  dead = { name: leader.name, id: (await membersOn(leader)).find(({ isSelf }) => isSelf)?.id ?? '' }
  const ids = await fillQueue(cluster, leader, 'killed')
  await cluster.kill(leader)
  const next = await cluster.leaderOf('slurm')
  const later = await submit(cluster.first, 'true')
  assert.ok(Number(later) > Math.max(...ids.map(Number)) + 9000, later)
  await finishQueue(cluster, [...ids, later], 'killed')
  const history = await next.read(
    'sacct --completion --allusers --noheader --parsable2 --format JobID,State',
  )
  for (const id of ['1', ...ids]) assert.match(history, new RegExp(`^${id}\\|COMPLETED$`, 'm'))
  assert.deepEqual(await cluster.running('slurmctld'), [next.name])
})

test('a revoked node is removed, and the munge key rotates under a running job', async () => {
  const keys = async () =>
    new Set(
      await Promise.all(cluster.up.map((node) => node.read('sha256sum /etc/munge/munge.key'))),
    )
  const [before = ''] = await keys()
  const id = await submit(cluster.first, heldBy('rotated'))
  await untilState(cluster.first, id, 'RUNNING')
  await cluster.revoke(dead.id)
  await until('all have one new key', async () => {
    const now = await keys()
    return now.size === 1 && !now.has(before)
  })
  await untilThere(
    cluster.first,
    `nodes=$(sinfo -h -N -o %N) && ! echo "$nodes" | grep -qx ${dead.name}`,
  )
  await release(cluster.up, 'rotated')
  await untilState(cluster.first, id, 'COMPLETED')
})

// A second munged stands for a node that has not got the new key yet.
const HOLD_WITH_OLD_KEY = `set -e; cd "$(mktemp -d)"; mungekey --create --keyfile key
munged --force --key-file key --socket socket --pid-file pid --log-file log --seed-file seed
{ cat /etc/slurm/slurm.conf; echo "AuthInfo=socket=$PWD/socket"; } >slurm.conf
{ SLURM_CONF=$PWD/slurm.conf cluster-os-slurm node-hold || echo failed; } >output 2>&1 &
until grep -qs 'authentication error' output; do sleep 0.2; done
cp /etc/slurm/slurm.conf .; wait; kill "$(cat pid)"; cat output`

test('the hold of a shutdown waits while the munge key is replaced', async () => {
  assert.match(await cluster.first.read(HOLD_WITH_OLD_KEY), /waiting for SLURM's controller$/)
})

test('a node that leaves with --drain finishes its job first, and stays drained', async () => {
  const leader = await cluster.leaderOf('slurm')
  const leaving = cluster.up.find((node) => node !== leader) as TestNode
  const id = await submit(leader, heldBy('left'), `--nodelist ${leaving.name}`)
  await untilState(leader, id, 'RUNNING')
  const left = leaving.read('cluster-os leave --drain')
  const state = `sinfo -h -N -p all -n ${leaving.name} -o '%t %E'`
  await untilThere(leader, `${state} | grep -q '^drng cluster-os: left'`)
  await release([leaving], 'left')
  assert.match(await left, new RegExp(`waiting for the jobs ${id}\\n.*left the cluster`, 's'))
  await untilState(leader, id, 'COMPLETED')
  cluster.lose(leaving)
  await cluster.ready('slurm')
  assert.match(await leader.read(state), /^drain\S* cluster-os: left/)
})

test.run()
