// playbooks/slurm.yml without agents: an inventory names the controller.
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { SERVICES_BASE } from '../../lab/image.ts'
import { ROOT } from '../../lab/site.ts'
import { labSuite } from '../harness.ts'
import { clusterOs, type HostStats } from './engine.ts'
import { LAB_LIMIT_MS, nodesAt, type Started, startNodes, type TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/slurm-by-hand', { campaign: true, timeoutMs: LAB_LIMIT_MS })

let started: Started
let nodes: [TestNode, TestNode, TestNode]

async function run(lab: Started, flags: readonly string[] = [], playbook = 'slurm.yml') {
  const groups = join(lab.lab.folder, 'slurm.ini')
  writeFileSync(groups, '[slurm_controller]\nnode1\n')
  const sources = ['-i', lab.lab.inventory, '-i', groups]
  const ran = await clusterOs([
    'run',
    join(ROOT, 'playbooks', playbook),
    ...sources,
    '--output',
    'json',
    ...flags,
  ])
  assert.notEqual(ran.stdout, '', ran.stderr)
  return { ...ran, stats: (JSON.parse(ran.stdout) as { stats: Record<string, HostStats> }).stats }
}

test.before(async () => {
  started = await startNodes(3, { base: SERVICES_BASE })
  nodes = nodesAt(started, 1, 2, 3) as typeof nodes
})

test.after(() => started.remove())

test('--check predicts the changes and makes none', async () => {
  const { exitCode, stats, stdout } = await run(started, ['--check'])
  assert.equal(exitCode, 0, stdout)
  assert.ok((stats['node2']?.changed ?? 0) > 5)
  for (const node of nodes) await node.read('test ! -e /etc/slurm/slurm.conf')
})

test('a host that reports an absurd size is named and left out, and the others run jobs', async () => {
  await nodes[2].read(
    "echo 'MemTotal: 99999999999999999 kB' > /root/meminfo && mount --bind /root/meminfo /proc/meminfo",
  )
  const { exitCode, stdout, stats } = await run(started)
  await nodes[2].read('umount /proc/meminfo && test ! -e /etc/slurm/slurm.conf')
  assert.equal(exitCode, 2)
  assert.match(stdout, /node3\W+ is left out of SLURM: the memory for jobs in MiB cannot be/)
  assert.deepEqual(
    Object.values(stats).map(({ failures }) => failures),
    [0, 0, 1],
  )
  await untilThere(nodes[1], 'test "$(sinfo -h -t idle -o %D)" = 2')
  assert.equal(await nodes[1].read('cd /tmp; srun -N2 hostname | sort | xargs'), 'node1 node2')
})

test('a second run changes nothing', async () => {
  const { exitCode, stats } = await run(started, ['--limit', 'node1,node2'])
  assert.equal(exitCode, 0)
  assert.deepEqual(
    Object.values(stats).map(({ changed }) => changed),
    [0, 0],
  )
})

test('a GPU device becomes a resource of its node', async () => {
  await nodes[1].read('mknod /dev/nvidia0 c 1 3')
  assert.equal((await run(started, ['--limit', 'node1,node2'])).exitCode, 0)
  await untilThere(nodes[0], 'test "$(sinfo -h -n node2 -o "%t %G")" = "idle gpu:1"')
  assert.equal(
    await nodes[0].read("cd /tmp; srun --gpus 1 sh -c 'echo $(hostname) $CUDA_VISIBLE_DEVICES'"),
    'node2 0',
  )
})

test('a job can ask for a model of GPU, and slurmd waits for a device that comes late', async () => {
  await nodes[1].read(`mount -t tmpfs none /proc/driver; cd /proc/driver; mkdir -p nvidia/gpus/a nvidia/gpus/b
    printf 'Model: Tesla T4\\nDevice Minor: 0\\n' >nvidia/gpus/a/information
    printf 'Model: NVIDIA GeForce RTX 3090\\nDevice Minor: 1\\n' >nvidia/gpus/b/information
    mknod /dev/nvidia1 c 1 5`)
  assert.equal((await run(started, ['--limit', 'node1,node2'])).exitCode, 0)
  await untilThere(nodes[0], 'sinfo -h -n node2 -o "%t %G" | grep -q "^idle .*rtx_3090:1"')
  assert.equal((await run(started, ['--limit', 'node1,node2'])).stats['node2']?.changed, 0)
  await nodes[1].read('rm /dev/nvidia1; systemctl restart --no-block slurmd')
  await untilThere(nodes[1], 'systemctl show -P SubState slurmd | grep -qx start-pre')
  await nodes[1].read('mknod /dev/nvidia1 c 1 5; systemctl start slurmd')
  const job = "srun --gres gpu:rtx_3090:1 sh -c 'echo $(hostname) $SLURM_STEP_GPUS'"
  assert.equal(await nodes[0].read(`cd /tmp; ${job}`), 'node2 1')
})

test('chrony accepts its settings, and the removal playbook stops the daemons', async () => {
  assert.match(await nodes[0].read('chronyd -p'), /^local stratum 10$/m)
  assert.match(
    await nodes[1].read('chronyd -p'),
    new RegExp(`^server ${nodes[0].ipv4} iburst$`, 'm'),
  )
  assert.equal((await run(started, [], 'slurm-remove.yml')).exitCode, 0)
  for (const node of nodes) assert.equal((await node.sh('pgrep "slurm|munge"')).stdout, '')
})

test('Debian 12, whose SLURM is too old, is refused before anything is installed', async () => {
  const old = await startNodes(1, { base: 'debian12' })
  try {
    const { exitCode, stdout } = await run(old)
    assert.equal(exitCode, 2)
    assert.match(stdout, /needs SLURM 23.11 or later.*has 22.05/)
    await old.nodes[0]?.read('! command -v slurmd')
  } finally {
    await old.remove()
  }
})

test.run()
