// What SLURM or the operator's command has acknowledged stays done, and no job runs twice at a time.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { labSuite } from '../harness.ts'
import { rolesOn, split } from './agents.ts'
import { Cluster } from './cluster.ts'
import {
  asDemo,
  assertStartedOnce,
  changeQueue,
  heldBy,
  release,
  submit,
  untilState,
} from './jobs.ts'
import { LAB_LIMIT_MS, type TestNode } from './nodes.ts'
import { untilSafe } from './shared.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/acknowledged', { campaign: true, timeoutMs: 2 * LAB_LIMIT_MS })

const HALT = 'systemctl kill --signal STOP slurmctld'
const SWITCH_OFF_S = Number(process.env['SECONDS'] ?? 300)
const SPOOL = '/var/lib/cluster-os/state/services/slurm'

let cluster: Cluster
let leader: TestNode
let others: [TestNode, TestNode]

const heal = () => Promise.all([leader, ...others].map((n) => n.sh('nft delete table inet cut')))
const stateOf = (id: string) => `ps -o stat= -p $(cat /tmp/pid-${id})`
const withPid = (script: string) => `echo $$ >/tmp/pid-$SLURM_JOB_ID; ${script}`

test.before(async () => {
  cluster = await Cluster.start(3, 'users,shared,slurm,accounting')
  await cluster.join(...cluster.started.nodes)
  await cluster.ready('accounting')
  const config = 'users: {demo: {}}\n'
  const { exitCode, stderr } = await cluster.desired.applyWith(config, cluster.first, '--wait')
  assert.equal(exitCode, 0, stderr)
  await until('three voters', async () => (await rolesOn(cluster.first))?.voters.length === 3)
})

test.before.each(async () => {
  await cluster.ready('slurm', ({ copies }) => copies === 3)
  await cluster.ready('accounting', ({ copies }) => copies === 3)
  await untilSafe(cluster, ...cluster.up)
  leader = await cluster.leaderOf('slurm')
  others = cluster.up.filter((node) => node !== leader) as typeof others
  await untilThere(leader, 'test "$(sinfo -h -p all -t idle -o %D%t)" = 3idle')
})

test.after(() => cluster.started.remove())

test('the library finds its way into slurmctld, also after a reconfiguration', async () => {
  await leader.read('rm /run/slurmctld/commits; scontrol reconfigure')
  await asDemo(leader, 'srun -N3 true')
  assert.equal(await leader.read('cat /run/slurmctld/commits'), 'fast')
})

test('a machine that has died while connecting does not hold up a reconfiguration', async () => {
  const [first] = others
  const invocation = () => leader.read('systemctl show -P InvocationID slurmctld')
  const before = await invocation()
  const address = "$(scontrol show config | sed -n 's/^SlurmctldHost.*(\\(.*\\))/\\1/p')"
  const connect =
    'import socket, sys; socket.create_connection((sys.argv[1], 6817), 9, ("", 64999))'
  const cut = `add table inet cut; add chain inet cut out { type filter hook output priority -10; };
    add rule inet cut out tcp sport 64999 tcp flags & (fin | rst) != 0 drop`
  await first.read(`nft '${cut}'; python3 -c '${connect}' ${address}`)
  await first.read('nft add rule inet cut out tcp sport 64999 drop')
  await leader.read('scontrol reconfigure')
  await heal()
  await asDemo(leader, 'srun -N3 true')
  assert.equal(await invocation(), before)
})

test('a submission, a cancellation and a hold outlast a crash of slurmctld', async () => {
  await (await changeQueue(leader, 'systemctl kill --signal KILL slurmctld'))(leader)
})

test("they outlast the leader's machine, and so do a drain, a start and an end", async () => {
  const [first, second] = others
  const ended = await submit(first, `${heldBy('end')}; exit 3`, `-w ${first.name}`)
  const started = await submit(first, `${heldBy('go')}; srun true`, `-w ${first.name} --hold`)
  await untilState(first, ended, 'RUNNING')
  // No snapshot is taken from here on.
  await leader.read(`until mkdir ${SPOOL}/taking; do sleep 0.1; done; scontrol release ${started}`)
  await release([first], 'end')
  await untilThere(first, `grep -qx ${started} /tmp/starts`)
  const drain = `scontrol update NodeName=${second.name} State=DRAIN Reason=fan`
  const assertChanged = await changeQueue(leader, `${drain}; ${HALT}`)
  await cluster.kill(leader)
  await assertChanged(first)
  assert.equal(await first.read(`sinfo -h -p all -n ${second.name} -o %E`), 'fan')
  await untilState(first, ended, 'FAILED')
  await release([first], 'go')
  await untilState(first, started, 'COMPLETED')
  await assertStartedOnce(others, [ended, started])
  await first.read(`scontrol update NodeName=${second.name} State=RESUME`)
  await cluster.restart(leader)
  await leader.read(`rmdir ${SPOOL}/taking`)
})

test('they outlast a power cut that loses what the leader had not synced', async () => {
  const halt = 'systemctl kill --signal STOP slurmctld cluster-os-leader-slurm'
  await leader.read(`until mkdir ${SPOOL}/taking; do sleep 0.1; done`)
  const lose = `rm -r ${SPOOL}/taking /var/lib/slurm/slurmctld/hash.?/*`
  const assertChanged = await changeQueue(leader, `${halt}; ${lose}`)
  await Promise.all(cluster.up.map((node) => node.kill()))
  cluster.up = []
  await cluster.restart(leader, ...others)
  await assertChanged(others[0])
})

test('no submission succeeds while no standby can store it', async () => {
  for (const node of others) await node.read(`mv ${SPOOL} ${SPOOL}.away; touch ${SPOOL}`)
  const submitting = submit(leader, 'true', '--hold -J waits')
  let hasEnded = false
  void submitting.finally(() => (hasEnded = true)).catch(() => undefined)
  await untilThere(leader, "journalctl -u slurmctld | grep 'commit: node. does not store'")
  await untilThere(leader, 'squeue -h -n waits | grep .')
  assert.equal(hasEnded, false)
  for (const node of others) await node.read(`rm ${SPOOL}; mv ${SPOOL}.away ${SPOOL}`)
  await leader.read(`scancel ${await submitting}`)
})

test('a job whose launch was lost with the controller runs once', async () => {
  const [first] = others
  await first.read(`nft 'add table inet cut; add chain inet cut in { type filter hook input priority -10; };
    add rule inet cut in tcp dport 6818 drop'`)
  const id = await submit(leader, 'true', `-w ${first.name} --no-requeue`)
  await untilState(leader, id, 'RUNNING')
  await leader.read(
    `scontrol update JobId=${id} Comment=saved; systemctl kill --signal KILL slurmctld`,
  )
  await heal()
  await untilState(leader, id, 'COMPLETED')
  await assertStartedOnce(cluster.up, [id])
})

const recorded = (id: string) => `sacct -nPX -j ${id} -o State | grep -x COMPLETED`

test("a job stays in sacct when accounting's leader dies, also if that led SLURM", async () => {
  const database = await cluster.leaderOf('accounting')
  if (database !== leader) await database.read(`cluster-os role accounting move ${leader.name}`)
  await cluster.ready('accounting', (now) => now.leader === leader.name && now.copies === 3)
  const [first] = others
  const shown = await submit(first, 'true', `-w ${first.name} -J 'ü); --'`)
  await untilThere(leader, `${recorded(shown)} && systemctl kill --signal STOP slurmdbd`)
  // Its record is still in slurmctld's memory.
  const queued = await submit(first, 'true', `-w ${first.name}`)
  await untilState(first, queued, 'COMPLETED')
  await cluster.kill(leader)
  await untilThere(first, recorded(queued))
  assert.equal(await first.read(`sacct -nP -j ${shown} -o JobName | head -n 2`), 'ü); --\nbatch')
  await cluster.restart(leader)
})

test('a change is refused while most voters are off, and otherwise outlasts its node', async () => {
  const [first, second] = others
  const apply = (users: string) => cluster.desired.applyWith(`users: {${users}}\n`, leader, '')
  for (const node of others) await cluster.kill(node)
  const refused = await apply('demo: {}, ghost: {}')
  assert.match(
    refused.stderr,
    /is not applied: .*too few machines are on to keep it: switch on node/,
  )
  await cluster.restart(first)
  await until('a change is taken', async () => (await apply('demo: {}, kept: {}')).exitCode === 0)
  await Promise.all([leader, first].map((node) => cluster.kill(node)))
  await cluster.restart(first, second)
  await untilThere(second, 'cluster-os config show | grep kept')
  await cluster.restart(leader)
  assert.doesNotMatch(await leader.read('cluster-os config show'), /ghost/)
})

test('without the switch, jobs freeze and then go on', async () => {
  const [first, second] = others
  const id = await submit(first, withPid(heldBy('switch')), `-w ${first.name}`)
  await untilThere(first, `test -s /tmp/pid-${id}`)
  await split([first], [leader, second])
  await split([second], [leader])
  await Promise.all([untilThere(first, `${stateOf(id)} | grep ^T`), sleep(1000 * SWITCH_OFF_S)])
  await heal()
  await release([first], 'switch')
  await untilState(first, id, 'COMPLETED')
  await assertStartedOnce(cluster.up, [id])
})

test("a job that is cut off for two minutes writes no line among its restart's", async () => {
  const [first, second] = others
  const file = '/shared/home/demo/lines'
  // It ignores errors, and opens the file again for each line.
  const script = `exec 9>${file}.lock; flock 9
    until test -e /tmp/cut; do echo \${SLURM_RESTART_COUNT:-0} | cat >>${file}; sleep 0.1; done`
  const id = await submit(first, withPid(script), `-w ${first.name}`)
  await untilThere(first, `test -s ${file}`)
  await split([first], [leader, second])
  const cut = sleep(120_000)
  await untilState(leader, id, 'PENDING')
  await first.read(`${stateOf(id)} | grep ^T`)
  await leader.read(`scontrol update JobId=${id} ReqNodeList=${second.name} StartTime=now`)
  await untilThere(second, `grep -qx 1 ${file}`)
  await cut
  await heal()
  await untilThere(first, `! ${stateOf(id)}`)
  await untilThere(first, `grep -qx 1 ${file}`)
  await release([second], 'cut')
  await untilState(leader, id, 'COMPLETED')
  assert.equal(await second.read(`uniq ${file}`), '0\n1')
  assert.match(await leader.read(`scontrol show job ${id}`), /Restarts=1/)
})

test.run()
