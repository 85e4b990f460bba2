// (Campaign.) A cluster of the release 4e8a9fbb, in use with all its services, is upgraded to this
// checkout. That release's own command creates and fills it. It needs both cores of a small machine.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { ensurePackage } from '../../lab/agents.ts'
import { joinNodes } from '../../lab/create.ts'
import { trustLikeThisMachine } from '../../lab/environment.ts'
import { RELEASED_BASE } from '../../lab/image.ts'
import { packedFor } from '../../lab/packed.ts'
import { ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { Cluster } from './cluster.ts'
import { selftest, untilHealthy, untilPrinted } from './health.ts'
import { askHub } from './hub-login.ts'
import { assertStartedOnce, release, submit, untilState } from './jobs.ts'
import * as kubernetes from './kubernetes.ts'
import { startNodes, type TestNode } from './nodes.ts'
import { OperatorHome, packedBy, releasedCheckout } from './released.ts'
import { on as runnerOn, takeTurns } from './turns.ts'
import { contents, WRITE_ON, writeThesis } from './upgraded.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/upgrade-services', { campaign: true, timeoutMs: 2_400_000 })

const RELEASE = '4e8a9fbb'
const ENVIRONMENTS = {
  demo: 'examples/environments/demo.yml',
  'role.kubernetes': 'tasks/kubernetes/upstream/environment.yml',
  'role.jupyter': 'tasks/jupyterhub/jupyter-linux-64.lock',
}

let cluster: Cluster
let node: TestNode
let home: OperatorHome
let jobs: { finished: string; running: string; queued: string; later: string }
let token: string
let newHub: string
let before: Record<string, unknown>

async function createReleasedCluster(): Promise<void> {
  const old = await releasedCheckout(RELEASE)
  const packed = Object.entries(ENVIRONMENTS)
  for (const [name, file] of packed) await packedBy(old, name, file)
  const started = await startNodes(3, { base: RELEASED_BASE })
  cluster = Cluster.of(started)
  node = cluster.first
  home = new OperatorHome(started.lab)
  await trustLikeThisMachine(cluster.up)
  await home.signed(old.folder, 'cluster', 'init', '--kubernetes', 'upstream')
  await home.signed(old.folder, 'seed', 'create', '-o', 'seed.yml')
  const seed = readFileSync(join(home.folder, 'seed.yml'), 'utf8')
  await joinNodes(cluster.up, old.deb, seed)
  await cluster.ready('mesh')
  await home.contact(old.folder, node)
  writeFileSync(join(home.folder, 'demo'), 'correct horse\n', { mode: 0o600 })
  const user = ['demo', '--groups', 'physics', '--user-password-file', 'demo']
  await home.signed(old.folder, 'user', 'add', ...user)
  for (const [name, file] of packed) {
    await home.signed(old.folder, 'env', 'add', name, await packedBy(old, name, file))
  }
  await kubernetes.converge(node)
}

test.before(async () => {
  await ensurePackage()
  newHub = (await packedFor(['jupyterhub'])).find((file) => file.endsWith('jupyter.env')) ?? ''
  await createReleasedCluster()
  await writeThesis(node)
  const finished = await submit(node, 'true')
  await untilState(node, finished, 'COMPLETED')
  const [running, later] = [
    await submit(node, `srun sh -c ${quoteWord(WRITE_ON)} && srun true`),
    await submit(node, 'true', '--hold --time 30-0'),
  ]
  const queued = await submit(node, 'true', `--dependency afterok:${running}`)
  await untilState(node, running, 'RUNNING')
  jobs = { finished, running, queued, later }
  await node.read('kubectl create configmap kept --from-literal=key=value')
  token = await askHub(node)
  before = await contents(cluster)
})

test.after(() => cluster.started.remove())

test('upgrade keeps the user, the home, the environment and the objects, and moves no server', async () => {
  const deb = await ensurePackage()
  const printed = await home.signed(ROOT, 'upgrade', deb, '--timeout', '20m')
  assert.equal(printed.match(/: upgraded and ready$/gm)?.length, 3, printed)
  await kubernetes.converge(node)
  const digest = await $`dpkg-deb --fsys-tarfile ${deb} | tar -xO ./usr/lib/cluster-os/digest`
  for (const each of cluster.up) {
    assert.equal(await each.read('cluster-os version --digest'), digest.stdout.trim())
  }
  assert.deepEqual(await contents(cluster), before)
})

test('idle nodes get coherent homes at once, and status names the node whose job uses its mount', async () => {
  const busy = await node.read(`squeue -h -j ${jobs.running} -o %N`)
  await untilPrinted(node, 'status', new RegExp(`shared: ${busy}: may read old contents`))
  await takeTurns(cluster.up.filter(({ name }) => name !== busy).map(runnerOn))
})

test('the hub knows the earlier login, and takes the password', async () => {
  assert.equal(await askHub(node, token), 'demo')
  assert.equal(await askHub(node, await askHub(node)), 'demo')
})

test('status names the old JupyterHub, and the new one takes over its database', async () => {
  await untilPrinted(node, 'status', /it runs JupyterHub 5\.4\.3/)
  await home.signed(ROOT, 'env', 'add', 'role.jupyter', newHub, '--wait')
  const lock = readFileSync(join(ROOT, ENVIRONMENTS['role.jupyter']), 'utf8')
  const version = /jupyterhub==(\S+)/.exec(lock)?.[1]
  const asked = `import urllib.request as web; print(web.urlopen("http://10.43.0.80:8081/hub/api", timeout=9).read())`
  // The command has waited for the restart too.
  assert.ok((await node.read(`python3 -c '${asked}'`)).includes(`"${version}"`))
  assert.equal(await askHub(node, token), 'demo')
  assert.equal(await askHub(node, await askHub(node)), 'demo')
})

test('the history and the queue are as before, and the selftest passes', async () => {
  const leader = await cluster.leaderOf('slurm')
  const history = await leader.read('sacct --completion -anP --format JobID,State 2>/dev/null')
  assert.match(history, new RegExp(`^${jobs.finished}\\|COMPLETED$`, 'm'))
  const queue = await node.read('squeue --noheader --sort i --format "%i %T"')
  assert.equal(queue, `${jobs.running} RUNNING\n${jobs.later} PENDING\n${jobs.queued} PENDING`)
  const rows = await selftest(node)
  assert.match(rows, /^ok +notebook in a job/m)
  assert.match(rows, /^skipped +coherent files +node\d must mount \/shared again/m)
})

test('the command that status suggests adds the new roles, keeps the queue and sets no limit', async () => {
  const status = await home.done(ROOT, 'status')
  const words = /cluster-os (config enable accounting tools monitoring)$/m.exec(status)?.[1]
  assert.ok(words, status)
  await home.signed(ROOT, ...words.split(' '), '--timeout', '25m')
  await kubernetes.converge(node)
  assert.doesNotMatch(await home.done(ROOT, 'status'), /config enable/)
  await release(cluster.up, 'upgraded')
  await node.read(`scontrol release ${jobs.later}`)
  const unlimited = await submit(node, 'true')
  const ids = [jobs.running, jobs.later, jobs.queued, unlimited]
  for (const id of ids) await untilState(node, id, 'COMPLETED')
  await assertStartedOnce(cluster.up, ids)
  const recorded = `sacct -anPX --jobs ${ids.join()} --format State,Account | uniq`
  await untilThere(node, `test "$(${recorded})" = 'COMPLETED|physics'`)
  assert.equal(await node.read(`squeue -h -t all -j ${unlimited} -o %l`), 'UNLIMITED')
  await untilHealthy(node)
  assert.doesNotMatch(await selftest(node), /^skipped/m)
})

test.run()
