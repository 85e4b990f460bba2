// (Campaign.) Research software as its manuals start it: any MPI, torchrun, Ray and a model.
// After the model's download, users have no route out.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { packedFile } from '../../lab/packed.ts'
import { ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { copiedScriptTests } from './acceptance/copied-scripts.ts'
import { dataVersionTests } from './acceptance/data-sets.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { overlayOf } from './agents.ts'
import { assertNothingPending } from './costs.ts'
import { untilState } from './jobs.ts'
import { converge } from './kubernetes.ts'
import { closeRoutesOut, trafficOf } from './traffic.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/research', { campaign: true, timeoutMs: 1_700_000 })
const lab = new ServicesLab()
const ENVIRONMENTS = ['demo', 'mpich', 'pytorch', 'ray'] as const
const USERS = ['demo', 'other']
const MB = 1_000_000

test.before(async () => {
  for (const name of ENVIRONMENTS) await packedFile(name)
  await lab.start('users,shared,slurm,environments,tools')
  await $`docker cp ${join(ROOT, 'examples')}/. ${lab.node.container}:/srv/examples`
  for (const user of USERS) {
    // Without that file Ray asks the clouds' metadata services where it runs.
    await lab.as(
      user,
      'cp /srv/examples/{env*/train*,ray/*,lang*/*} .; echo {} >ray_bootstrap_config.yaml',
    )
  }
  if ((await lab.node.sh('test -e /root/smollm/model.safetensors')).exitCode !== 0) {
    await lab.operator.addPacked(...ENVIRONMENTS)
    await converge(lab.node)
    const settings = Object.entries(process.env).filter(([name]) => name.startsWith('HF_HUB_'))
    const variables = settings.map((pair) => quoteWord(pair.join('='))).join(' ')
    await lab.node.read(`cd /root; env SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt ${variables} \
      HF_HUB_DISABLE_TELEMETRY=1 bash -lc 'module load pytorch; python ~demo/download.py'`)
  }
  await closeRoutesOut(lab.nodes)
})

test.after(() => lab.cluster.started.remove())

/** Gives the output of a job that has to succeed. `sbatch --wait` looks only every 32 s. */
const batch = (user: string, words: string): Promise<string> =>
  lab.as(
    user,
    `job=$(sbatch --parsable --time=10 -o job.out ${words})
    while squeue -h -j $job | grep -q .; do sleep 1; done
    cat job.out; test "$(squeue -h -t all -j $job -o %T)" = COMPLETED`,
  )

async function assertOnMesh(minBytes: number, work: () => Promise<unknown>): Promise<void> {
  const { mesh, lan } = await trafficOf(lab.nodes, work)
  assert.ok(mesh >= minBytes && lan === 0, `${mesh} bytes through the mesh, ${lan} on the LAN`)
}

copiedScriptTests(test, lab)

test('names: the selftest finds a second address, and the agent takes it away', async () => {
  const node = lab.nodes[1]
  await lab.operate('pause mesh --for 1h')
  await untilThere(node, 'cluster-os config show | grep -q paused')
  await node.read('echo 127.0.1.1 node2.example node2 >>/etc/hosts')
  const { stdout } = await lab.node.sh('cluster-os selftest | sed /node.names/q')
  await lab.operate('unpause mesh')
  assert.match(stdout, /^failed +node names +node2 is \S*127\.0\.1\.1\S* on itself/im)
  await untilThere(node, `test "$(hostname -i)" = ${await overlayOf(node)}`)
  assert.match(await node.read('getent hosts node2.example'), /^127\.0\.1\.1 /)
})

test('ssh: a process of an expired user gets no login', async () => {
  const ssh = () =>
    lab.node.sh(
      'setpriv --reuid left --regid left --clear-groups ssh -n -o BatchMode=yes node2 true',
    )
  await lab.operator.configure(['users', 'left'], '{uid: 7001}')
  assert.equal((await ssh()).exitCode, 0)
  await lab.operator.configure(['users', 'left'], '{uid: 7001, expires: "2020-01-01"}')
  const { exitCode, stderr } = await ssh()
  assert.equal(exitCode, 255)
  assert.match(stderr, /expired/)
})

test('scrontab runs a job at its time', async () => {
  await lab.as('demo', "rm -f ticks; echo '* * * * * echo tick >>ticks' | scrontab -")
  await untilThere(lab.node, 'grep -q tick ~demo/ticks')
  await lab.as('demo', 'scrontab -r')
})

const SEND = `from mpi4py import MPI
world = MPI.COMM_WORLD
world.Bcast(bytearray(${8 * MB}))
total = world.allreduce(1)
if world.rank == 0: print(MPI.get_vendor()[0], total)`

async function send(setUp: string, start: string, vendor: string): Promise<void> {
  const script = quoteWord(`${setUp}; ${start} python -c ${quoteWord(SEND)}`)
  assert.equal(await batch('demo', `-N3 --ntasks-per-node=1 --wrap ${script}`), `${vendor} 3`)
}

for (const [setUp, vendor] of [
  ['module load openmpi', 'Open MPI'],
  ['module load demo', 'Open MPI'],
  ['module load mpich', 'MPICH'],
  ['conda activate /opt/cluster-os/envs/mpich/*', 'MPICH'],
  ['module load mpich; export MPIR_CVAR_CH4_NETMOD=ofi', 'MPICH'],
] as const) {
  test(`MPI: after "${setUp}", srun and mpirun send through the mesh`, async () => {
    for (const start of ['srun', 'mpirun'])
      await assertOnMesh(16 * MB, () => send(setUp, start, vendor))
  })
}

test('MPI: mpirun works under salloc', () =>
  assertOnMesh(3 * 16 * MB, async () => {
    for (const name of ['openmpi', 'demo', 'mpich']) {
      const start = `module load ${name}; salloc -N3 --ntasks-per-node=1 mpirun`
      assert.match(await lab.as('demo', `${start} python -c ${quoteWord(SEND)}`), /^[\w ]+ 3$/)
    }
  }))

test('MPI: an interactive shell starts either MPI, and srun finds that of a full path', async () => {
  const program = `python -c ${quoteWord(SEND)}`
  const lines = ['demo', 'mpich'].map(
    (name) => `module load ${name}; srun --overlap ${program}; ${program}`,
  )
  const shown = await lab.as(
    'demo',
    `echo ${quoteWord(lines.join('\n'))} >typed
    (echo 'bash typed </dev/null; rm typed; exit'; while test -e typed; do sleep 1; done) |
      script -qc 'srun -N2 --pty bash' /dev/null`,
  )
  assert.match(shown, /Open MPI 2\s+Open MPI 1[^]*MPICH 2\s+MPICH 1/)
  assert.equal(
    await lab.as('demo', `srun -N2 /opt/cluster-os/envs/mpich/*/bin/${program}`),
    'MPICH 2',
  )
})

test('MPI: with slurm_mpi_network at lan, MPICH sends on the LAN', async () => {
  await lab.operator.configure(['vars', 'slurm_mpi_network'], 'lan')
  try {
    const { mesh, lan } = await trafficOf(lab.nodes, () =>
      send('module load mpich', 'srun', 'MPICH'),
    )
    assert.ok(lan >= 16 * MB && mesh < MB, `${mesh} bytes through the mesh, ${lan} on the LAN`)
  } finally {
    await lab.operator.configure(['vars', 'slurm_mpi_network'], 'mesh')
  }
})

const bothUsers = (script: string, result: RegExp) => async (): Promise<void> => {
  const outputs = await Promise.all(USERS.map((user) => batch(user, `-w node2,node3 ${script}`)))
  for (const output of outputs) assert.match(output, result)
}

test('torchrun: two users train on the same two nodes, through the mesh', () =>
  assertOnMesh(
    MB / 2,
    bothUsers('train.sbatch', /(?:^rank \d on node\d: y = 3\.00 x \+ 2\.00$[^]*){2}/m),
  ))

const PRIMES = /^49098 primes, counted on node2 node3$/m

test('Ray: two users compute on the same two nodes, through the mesh', () =>
  assertOnMesh(MB, bothUsers('primes.sbatch', PRIMES)))

test("Ray: symmetric-run works with the head node's name", () =>
  assertOnMesh(MB / 2, async () => {
    const start = 'ray symmetric-run --address $(hostname):6379 --min-nodes 2 --num-cpus=1'
    const script = `module load ray; srun ${start} -- python primes.py`
    assert.match(
      await batch('demo', `-N2 -w node2,node3 --exclusive --mem=4G --wrap '${script}'`),
      PRIMES,
    )
  }))

dataVersionTests(test, lab)

test('model: a job array answers prompts on several nodes, from a data set', async () => {
  await lab.operator.operated('data add smollm /root/smollm')
  const answers = await lab.as(
    'demo',
    'sbatch --quiet --wait --exclusive answer.sbatch || :; cat answer-?.out',
  )
  assert.match(answers, /France\? .*Paris[^]*Japan\? .*Tokyo[^]*Italy\? .*Rome/)
  assert.ok(new Set(answers.match(/^node\d:/gm)).size > 1, answers)
})

const weights = (output: string): string => /^weights: .*/m.exec(output)?.[0] ?? assert.fail(output)

test('training loses a node, is requeued, and ends with the weights of an undisturbed run', async () => {
  const words = 'train.sbatch 800'
  const expected = weights(await batch('demo', words))
  const job = await lab.as('demo', `sbatch --parsable ${words}`)
  const output = () => lab.node.read(`cat ~demo/slurm-${job}.out`)
  await untilThere(lab.node, `test -e ~demo/checkpoint-${job}.pt`)
  const found = await Promise.all(lab.nodes.map((node) => node.sh('pgrep -u demo -f train.py')))
  const victim = lab.nodes.findLast((_, at) => found[at]?.exitCode === 0) ?? assert.fail()
  await lab.cluster.kill(victim)
  // SLURM needs two minutes to requeue it, and then holds it for two more.
  await untilState(lab.node, job, 'PENDING')
  await until('the job resumes', async () => (await output()).includes(' resumes '), output)
  await until('the job ends', async () => (await output()).includes('weights: '), output)
  assert.match(await output(), /^rank 1 resumes after step \d+00$/m)
  assert.equal(weights(await output()), expected)
  await lab.cluster.restart(victim)
  await converge(lab.node)
  await victim.read('test -e /opt/cluster-os/data/smollm/config.json')
  await assertNothingPending(lab.node)
})

test.run()
