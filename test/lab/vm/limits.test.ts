// The limits on a real kernel: a worker from the image, beside a container that has the servers.
// demo has one accident after another there, while a job of the user `other` goes on.
import assert from 'node:assert/strict'
import { Operator } from '../../../lab/agents.ts'
import { copyPacked, packedFor } from '../../../lab/packed.ts'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { assertCellRunsOutOfMemory } from '../acceptance/accidents.ts'
import { assertEditorInJob } from '../acceptance/editor.ts'
import { ServicesLab } from '../acceptance/lab.ts'
import { HOLDERS, startNotebook, stopAllNotebooks, untilNoHolder } from '../acceptance/pool.ts'
import { assertClosed, documented } from '../acceptance/ports.ts'
import { sbatch } from '../acceptance/slurm.ts'
import { statusOn } from '../cluster.ts'
import { marks, RELEASE, RIGHT, submit } from '../course/grading.ts'
import { TEACHERS } from '../course/people.ts'
import { assertPageExplainsMemory } from '../job-pages/memory.ts'
import { untilState } from '../jobs.ts'
import { runCell } from '../kubernetes.ts'
import { untilThere } from '../wait.ts'
import { type Guest, startWorker } from './guest.ts'
import { device, stopMachines, VM_LIMIT_MS } from './machine.ts'
import { Room } from './room.ts'
import { Workshop } from './workshop.ts'

const test = labSuite('lab/vm/limits', { timeoutMs: 2 * VM_LIMIT_MS })
const lab = new ServicesLab(1)

const CONFIG = `groups: {shared_servers: {nodes: [node1]}}
users:
  demo: {groups: [physics]}
  other: {groups: [physics]}
  ada: {groups: [physics, physics-teachers]}
roles:
  users: {vars: {users_login_processes: 100}}
  jupyterhub: {vars: {jupyterhub_vscode: false}}
  nbgrader: {}
`
const DHCP_CLIENT = '68/udp'
const takeMemory = (mib: number): string => `python3 -c 'data = b"x" * ${mib} * 2**20'`
const FORK_LOOP = `import os, time
for count in range(300):
    try:
        if os.fork() == 0:
            time.sleep(20)
            os._exit(0)
    except BlockingIOError:
        break
print(count)`

/**
 * Prints the part of the time in which it had its core, and then each pod's. Emulation disturbs
 * that less than a duration. It reads them itself, as a login for that would take seconds of CPU.
 */
const BUSY = `python3 -c 'import glob, time
pods = glob.glob("/sys/fs/cgroup/kubepods.slice/*/*/cpu.stat")
used = lambda: [time.process_time(), *(int(open(each).read().split()[1]) / 1e6 for each in pods)]
began, before = time.monotonic(), used()
while time.monotonic() < began + 40: pass
print(*((last - first) / (time.monotonic() - began) for last, first in zip(used(), before)))'`

let shop: Workshop
let room: Room
let pc: Guest
let othersJob = ''
let servicesBefore = ''

const SERVICES = 'systemctl show -P InvocationID cluster-os slurmd munge kubelet cluster-os-shared'
const untilTrue = (command: string) => untilThere(lab.node, `{ ${command}; } || ! sleep 5`)

/** The other user's job still writes to its home, and no service has restarted. */
async function assertOthersGoOn(): Promise<void> {
  await lab.as('other', 'rm alive')
  await untilTrue('test -e ~other/alive')
  assert.equal(
    await lab.node.read(`squeue -h -j ${othersJob} -O state,restartcnt | xargs`),
    'RUNNING 0',
  )
  assert.equal(await pc.read(SERVICES), servicesBefore)
}

test.before(async () => {
  await lab.start('users,shared,slurm,system,environments,kubernetes,jupyterhub')
  await copyPacked(lab.node, await packedFor(['nbgrader']))
  await lab.operator.operated(`config apply --force ${await lab.operator.write(CONFIG)}`)
  shop = await Workshop.open('none')
  await $`ssh-keygen -q -t ed25519 -N ${''} -f ${shop.at('key')}`
  await $`truncate --size 400M ${shop.at('scratch')}`
  room = await Room.around(lab.cluster.started, shop)
  const board = ['-m', '7168', '-smp', '3']
  const devices = [await room.cable(), board, device.sata(shop.at('scratch'), 'SCRATCH')]
  pc = await startWorker('pc', devices, lab.node, shop, new Operator(lab.cluster.started.lab))
  await untilTrue('kubectl get node pc | grep -w Ready && cluster-os status --wait')
  await lab.operate('disk add pc /dev/sda --for scratch')
  await untilTrue('test "$(sinfo -h -p all -n pc -o %d)" -lt 400')
  await lab.node.read(
    'kubectl cordon node1; scontrol update NodeName=node1 State=DRAIN Reason=test',
  )
  const loop = 'while sleep 2; do date >alive; done'
  othersJob = await sbatch(lab, 'other', loop, '--mem 50 -o /dev/null')
  await untilTrue('test -e ~other/alive')
  servicesBefore = await pc.read(SERVICES)
})

test.after(async () => {
  await stopMachines()
  await room.close()
  await shop.close()
})

test("the worker has cgroup v2 and the kernel's WireGuard, and they enforce its parts", async () => {
  assert.match(await pc.read('ip -details link show cos0'), /^ +wireguard /m)
  const parts = (await statusOn(lab.node))?.memoryMb?.find(({ node }) => node === 'pc')
  const limits = await pc.read(
    'cd /sys/fs/cgroup; cat kubepods.slice/memory.max user.slice/memory.max',
  )
  const mibs = limits.split('\n').map((bytes) => Math.floor(Number(bytes) / 2 ** 20))
  // On a worker, pods have only what they borrow from jobs.
  assert.deepEqual([...mibs, 0], [parts?.jobs, parts?.logins, parts?.pods])
})

test('a job that exceeds its memory is killed', async () => {
  const { stderr } = await lab.tryAs('demo', `srun --mem 100 ${takeMemory(600)}`)
  assert.match(stderr, /oom_kill event/)
  await assertOthersGoOn()
})

test('the page says that a job ran out of memory, and runs it again with more', async () => {
  // CONFIG has removed it.
  await lab.node.read(`echo 'demo:${lab.password}' | chpasswd`)
  await assertPageExplainsMemory(lab, 'pc')
})

test("an editor's connections land in one job's cgroup", () => assertEditorInJob(lab, 'pc'))

test('a login that exceeds the memory of all logins loses that process, and goes on', async () => {
  const script = `${takeMemory(1500)}; echo $?`
  assert.equal(await lab.as('demo', `ssh pc sh <<'END'\n${script}\nEND`), '137')
  assert.match(await pc.read('journalctl -k -g oom-kill:'), /oom_memcg=\/user\.slice,/)
  await assertOthersGoOn()
})

test("a fork loop stops at its user's limit", async () => {
  const count = Number(await lab.as('demo', `ssh pc python3 <<'END'\n${FORK_LOOP}\nEND`))
  assert.ok(count > 50 && count < 100, `${count}`)
  await assertOthersGoOn()
  await pc.until('! pgrep -u demo python3')
})

test('a worker that a job has started by ssh ends with the job', async () => {
  const id = await sbatch(
    lab,
    'demo',
    "ssh pc 'nohup sleep 9999 >/dev/null 2>&1 &'; sleep 9998",
    '-o log',
  )
  await pc.until("pgrep -xf 'sleep 9998'")
  assert.match(
    await pc.read("cat /proc/$(pgrep -xf 'sleep 9999')/cgroup"),
    new RegExp(`/job_${id}/`),
  )
  await lab.as('demo', `scancel ${id}`)
  await pc.until("! pgrep -xf 'sleep 9999'")
})

test('a job that fills the scratch disk is stopped before it is full', async () => {
  const id = await sbatch(lab, 'demo', 'yes warning >$TMPDIR/endless', '-o log')
  await untilState(lab.node, id, 'CANCELLED')
  const log = await lab.as('demo', 'cat log')
  assert.match(log, /it was filling the node's scratch space/)
  assert.doesNotMatch(log, /No space/)
  await assertOthersGoOn()
})

test('a cell that exceeds its memory loses only its kernel', async () => {
  // Emulation is about 25 times slower, so half a core would not start Jupyter within the hub's limit.
  const quotas = '`find /sys/fs/cgroup/kubepods.slice -name cpu.max`'
  await pc.read(`systemd-run -q sh -c 'while sleep 10; do echo max | tee ${quotas}; done'`)
  await assertCellRunsOutOfMemory(lab.node)
  assert.match(await pc.read('journalctl -k -g oom-kill:'), /oom_memcg=\/kubepods\.slice/)
  await assertOthersGoOn()
})

test('three busy notebooks share one core, and a job beside them keeps its own', async () => {
  await stopAllNotebooks(lab.node)
  await untilNoHolder(lab.node)
  const job = async () => (await lab.as('demo', `srun --mem 100 ${BUSY}`)).split(' ').map(Number)
  for (const name of ['a', 'b', 'c']) await startNotebook(lab.node, `demo/${name}`, { memory: 0.5 })
  assert.equal(await lab.node.read(`${HOLDERS} -o '%N %T'`), 'pc RUNNING')
  const [alone = 0] = await job()
  const names = await lab.node.read('kubectl -n jupyter get pods -l app!=hub -o name')
  for (const pod of names.split('\n')) {
    const loop = "sh -c 'while :; do :; done >/dev/null 2>&1 &'"
    await lab.node.read(`kubectl -n jupyter exec ${pod} -- ${loop}`)
  }
  const [beside = 0, ...cores] = await job()
  console.log(`the job had ${alone} and ${beside} of its core; the pods had ${cores.join(', ')}`)
  assert.equal(cores.filter((each) => each > 0.15 && each < 0.4).length, 3)
  assert.ok(alone / beside <= 1.1)
  await assertOthersGoOn()
  await stopAllNotebooks(lab.node)
  await untilNoHolder(lab.node)
})

test('while jobs fill every core, the homes answer and no service restarts', async () => {
  await lab.as(
    'demo',
    `srun --mem 100 --ntasks 2 ${BUSY} & job=$!
    while kill -0 $job 2>/dev/null; do ssh pc 'date >written'; done; wait $job`,
  )
  await assertOthersGoOn()
})

test('a machine that is no member reaches only the documented ports', async () => {
  const ipv6 = lab.node.ipv6.replace(/\w+$/, 'fff')
  const link = `$(ip -brief address show to ${pc.address} | cut -d ' ' -f 1)`
  await pc.read(`ip address replace ${ipv6}/64 dev ${link} nodad`)
  const node = { ...lab.node, ipv4: pc.address, ipv6, read: pc.read }
  const tried = await assertClosed(node, [...(await documented(lab.node)), DHCP_CLIENT], lab.node)
  // slurmd and the notebook in its pod were among them.
  for (const each of [/,6818 /, /,10\.42\.[\d.]+,8888 /]) assert.match(`${tried.join(' ')} `, each)
  await runCell(lab.node, 'kubernetes', 'pass', false)
})

test("a submission that exceeds its grading job's memory gets no marks, and the next gets all", async () => {
  await lab.as('ada', `cd ${TEACHERS}; ${RELEASE}`)
  await lab.as('demo', submit(`data = b'x' * 2**31\n${RIGHT}`))
  await lab.as('other', submit(RIGHT))
  const log = await lab.tryAs('ada', `cd ${TEACHERS}; nbgrader collect ps1; nbgrader autograde ps1`)
  assert.equal(await marks(lab), 'demo 0.0, other 3.0', log.stdout + log.stderr)
  assert.match(await pc.read('journalctl -k -g oom-kill: | tail -n 1'), /slurmstepd\.scope\/job_/)
  await assertOthersGoOn()
})

test.run()
