// (Campaign.) An older, smaller machine joins two newer ones. Its /proc/cpuinfo and /proc/meminfo
// are replaced. The packages come from conda-forge.
import assert from 'node:assert/strict'
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { processor } from '../../agent/src/shared/sys/machine.ts'
import { trustLikeThisMachine } from '../../lab/environment.ts'
import { copyPacked, packedFor } from '../../lab/packed.ts'
import { labSuite } from '../harness.ts'
import { Cluster } from './cluster.ts'
import { Environments } from './environments.ts'
import type { TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/unlike', { campaign: true, timeoutMs: 1_200_000 })

const MAKE_OLD = `sed 's/ avx[^ ]*//g' /proc/cpuinfo >/run/cpuinfo
sed -E 's/^(Mem[A-Za-z]+: +)[0-9]+/\\11950000/' /proc/meminfo >/run/meminfo
mount --bind /run/cpuinfo /proc/cpuinfo && mount --bind /run/meminfo /proc/meminfo`
/** It is small, and has builds for the levels 1 and 3. */
const FILE = 'dependencies: [libblasfeo]'
const WHERE = 'printenv SLURMD_NODENAME'

let cluster: Cluster
let operator: Environments
let first: TestNode
let second: TestNode
let old: TestNode

const login = (script: string): string => `su - demo -c ${quoteWord(`cd /tmp; ${script}`)} 2>&1`
const asUser = (script: string, node = first): Promise<string> => node.read(login(script))
const untilFeature = ({ name }: TestNode, feature: string) =>
  untilThere(first, `sinfo -h -n ${name} -o %f | grep -qw ${feature}`)
const constraintOf = (words: string): Promise<string> =>
  asUser(`id=$(sbatch --parsable --hold ${words}) && squeue -h -j $id -o %f && scancel $id`)

test.before(async () => {
  assert.ok((processor().level ?? 0) >= 3, 'this test needs a CPU with AVX2')
  const packed = await packedFor(['tools'])
  cluster = await Cluster.start(3, 'users,slurm,environments,tools')
  ;[first, second, old] = cluster.started.nodes as [TestNode, TestNode, TestNode]
  for (const node of [first, second]) await copyPacked(node, packed)
  await trustLikeThisMachine(cluster.started.nodes)
  await cluster.join(first, second)
  operator = await Environments.on(first, cluster)
  await cluster.ready('slurm')
  await operator.operated('user add demo')
  await operator.operated(`env add fast ${await operator.write(FILE)}`)
  await old.read(MAKE_OLD)
  await cluster.join(old)
  for (const role of ['slurm', 'environments', 'tools']) await cluster.ready(role)
})
test.after(() => cluster.started.remove())

test('status says what the older machine cannot run, and it lacks those features', async () => {
  await untilFeature(old, 'x86_64_v2')
  assert.equal(await first.read('sinfo -h -n node3 -o %f'), 'x86_64,x86_64_v2')
  assert.match((await first.sh('cluster-os status')).stdout, /node3: .*level 2\) cannot run fast/)
  assert.match(
    await first.read('cluster-os env show fast'),
    /node3: the CPU is below x86-64 level 3/,
  )
  assert.match(await first.read('cluster-os member node3'), /x86_64, level 2/)
})

test("MPI runs on the older machine without Omni-Path's library, which needs AVX", async () => {
  const code = 'from mpi4py import MPI; print(open("/proc/self/maps").read())'
  const maps = (node: string) => asUser(`srun -w ${node} python3 -c ${quoteWord(code)}`)
  assert.match(await maps('node3'), /\/usr\/local\/lib\/libpsm2/)
  assert.doesNotMatch(await maps('node1'), /\/usr\/local\/lib\/libpsm2/)
})

test('a small job goes to the node with 2 GB, and a large one elsewhere', async () => {
  assert.equal(await asUser(`srun ${WHERE}`), 'node3')
  assert.match(await asUser(`srun --mem=3G ${WHERE}`), /^node[12]$/)
  assert.equal(await constraintOf('--wrap true'), '(null)')
})

test('a job that loads or inherits the environment avoids the older machine', async () => {
  assert.match(await asUser(`module load fast; srun ${WHERE}`, old), /cannot run on.*\nnode[12]$/s)
  assert.match(await asUser(`srun bash -c 'module load fast; ${WHERE}'`), /^node[12]$/)
  assert.match(await asUser(`module load fast; salloc -Q srun ${WHERE}`), /^node[12]$/)
  await asUser(`printf '#!/bin/bash\\n#SBATCH -C x86_64\\nmodule load gcc fast\\n' >job.sh`)
  assert.equal(await constraintOf("-C 'x86_64*1' job.sh"), 'x86_64*1')
  assert.equal(await constraintOf('job.sh'), 'x86_64&x86_64_v3')
  assert.equal(await constraintOf("--wrap 'conda activate fast'"), 'x86_64_v3')
  assert.equal(await constraintOf("--wrap 'echo fast # module load fast'"), '(null)')
})

for (const option of ["-C 'env_fast|x86_64'", "-C '[x86_64|env_fast]'", '--prefer x86_64']) {
  test(`the level is added to ${option}`, async () => {
    assert.match(await asUser(`module load fast; srun -I60 ${option} ${WHERE}`), /^node[12]$/)
  })
}

test('scrontab takes a job that needs a level', async () => {
  const add = "module load fast; echo '@yearly true' | scrontab -"
  assert.equal(await asUser(`${add} && squeue -h -n true -t PD -o %f && scrontab -r`), 'x86_64_v3')
})

test('a job that hides its environment fails with the reason', async () => {
  const { exitCode, stdout } = await first.sh(
    login("srun -w node3 bash -c 'n=fast; module load $n'"),
  )
  assert.notEqual(exitCode, 0)
  assert.match(stdout, /--constraint=x86_64_v3/)
})

test('the self-test passes', () => first.read('cluster-os selftest').then(() => undefined))

test("users' conda solves for the older machine, and lists the shared environments", async () => {
  assert.match(await asUser('conda info'), /__archspec=1=x86_64_v2/)
  assert.match(await asUser('micromamba info'), /__archspec=1=x86_64_v2/)
  assert.match(await asUser('CONDA_OVERRIDE_ARCHSPEC=zen2 conda info'), /__archspec=1=zen2/)
  assert.match(await asUser('conda env list'), /^base .*^fast +\/opt\/cluster-os\/envs\/fast\//ms)
})

test("a user's environment is for all nodes, unless the flag raises its level", async () => {
  await asUser("echo 'dependencies: [libblasfeo=*=*_300]' >own.yml")
  const refused = await first.sh(login('cluster-os env add mine own.yml'))
  assert.match(refused.stdout, /needs x86-64 level 3, not 2: give --cpu-level 3/)
  await asUser('cluster-os env add mine own.yml --cpu-level 3')
  assert.equal(await constraintOf("--wrap 'module load $USER/mine'"), 'x86_64_v3')
  assert.match(await asUser('conda env list'), /^demo\/mine /m)
})

test('after a rebuild the older machine runs it', async () => {
  await operator.operated(`env add fast ${await operator.write(FILE)} --rebuild`)
  await untilFeature(old, 'env_fast')
  assert.equal(await asUser(`module load fast; srun -C env_fast ${WHERE}`), 'node3')
})

test('env add and env show say why a package is far behind', async () => {
  const file = await operator.write('dependencies: [zlib, libzlib=1.2.11]')
  const note = /note: zlib is 1\.2\.11, because .* conflicts with/
  assert.match((await operator.operate(`env add behind ${file} --wait`)).stderr, note)
  assert.match(await asUser('cluster-os env show behind'), note)
})

test('a node that has the default weight gets its own', async () => {
  await old.read('scontrol update NodeName=node3 Weight=1 && cluster-os-slurm node-check')
  assert.match(await old.read('sinfo -h -n node3 -o %w'), /^1\d\d$/)
})

test('beside another architecture, a job stays on the one that it was submitted from', async () => {
  await old.read(`mkdir -p /run/systemd/system/cluster-os.service.d
    printf '[Service]\\nPersonality=x86\\n' >/run/systemd/system/cluster-os.service.d/i686.conf
    systemctl daemon-reload && systemctl restart cluster-os`)
  await untilFeature(old, 'i686')
  await untilThere(first, 'grep -qx x86_64 /etc/slurm/cpu-defaults-v1')
  assert.equal(await constraintOf('--wrap true'), 'x86_64')
  assert.match(await asUser(`srun ${WHERE}`), /^node[12]$/)
  assert.equal(await asUser(`srun -w node3 ${WHERE}`), 'node3')
})

test.run()
