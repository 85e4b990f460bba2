// (Campaign.) The pool on one server, and one worker that may sleep.
import assert from 'node:assert/strict'
import { copyPacked, packedFor } from '../../lab/packed.ts'
import { labSuite } from '../harness.ts'
import {
  askForNotebook,
  HOLDERS,
  progressOf,
  startNotebook,
  stopAllNotebooks,
  stopNotebook,
  untilNoHolder,
  untilReady,
} from './acceptance/pool.ts'
import { Cards, isRunning } from './cards.ts'
import { Cluster } from './cluster.ts'
import { Environments } from './environments.ts'
import { submit, untilState } from './jobs.ts'
import { converge } from './kubernetes.ts'
import type { TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/pool-sleep', { timeoutMs: 1_800_000, campaign: true })

/** One fills the server's share. */
const SIZE = { memory: 3.5 }

let cluster: Cluster
let cards: Cards
let operator: Environments
let server: TestNode
let worker: TestNode

const untilTrue = (command: string) => untilThere(server, `{ ${command}; } || ! sleep 1`)
const set = (path: string, value: string) => operator.operated(`config set ${path} '${value}'`)
const untilAsleep = () =>
  until(
    'the worker powers off',
    async () => !(await isRunning(worker)),
    async () => (await worker.sh('cluster-os sleep --check; sinfo -N; squeue -o %i')).stdout,
  )

test.before(async () => {
  cluster = await Cluster.start(2, 'users,slurm,environments,kubernetes,jupyterhub')
  ;[server, worker] = cluster.started.nodes as [TestNode, TestNode]
  cards = await Cards.listen([worker])
  await copyPacked(server, await packedFor(['kubernetes', 'jupyterhub']))
  await cluster.join(server)
  operator = await Environments.on(server, cluster)
  await cluster.ready('mesh')
  await operator.operated('user add demo')
  await cluster.ready('kubernetes')
  await cluster.joinAsWorkers(worker)
  await converge(server)
  await untilState(server, await submit(server, 'sleep 3000', `-w ${server.name}`), 'RUNNING')
  await startNotebook(server, 'demo/a', SIZE)
})
test.after(async () => {
  await cards.close()
  await cluster.started.remove()
})

test('an idle worker sleeps, wakes for a notebook, and sleeps again after it', async () => {
  await set('roles.slurm.vars.slurm_sleep_after', '10s')
  await untilAsleep()
  await untilTrue(`sinfo -h -n ${worker.name} -o %t | grep -qx 'idle~'`)
  await startNotebook(server, 'demo/b', SIZE)
  assert.deepEqual(cards.woken, [worker.name])
  assert.equal(await server.read(`${HOLDERS} -o %N`), worker.name)
  await stopNotebook(server, 'demo/b')
  await untilAsleep()
  await set('roles.slurm.vars.slurm_sleep_after', 'off')
  await until('the worker runs', () => isRunning(worker))
  await untilTrue(`sinfo -h -n ${worker.name} -o %t | grep -qx idle`)
  await converge(server)
})

test('in closed hours a node lends the usual share, and its holder outlasts them', async () => {
  const hours = await server.read('echo Mon-Sun $(date -d -1hour +%R)-$(date -d +2hours +%R)')
  await set('roles.slurm.vars.slurm_timetable', JSON.stringify([{ nodes: 'all', hours }]))
  await untilTrue('scontrol show reservations | grep State=ACTIVE')
  await startNotebook(server, 'demo/b', SIZE)
  await askForNotebook(server, 'demo/c', SIZE)
  await until('it says so', async () => /are reserved/.test(await progressOf(server, 'demo/c')))
  const holder = await server.read(`${HOLDERS} -o %i`)
  await set('roles.slurm.vars.slurm_timetable', '[]')
  await untilReady(server, 'demo/c')
  await untilTrue("scontrol show reservations | grep 'No reservations'")
  assert.equal(await server.read(`${HOLDERS} -t R -o %i`), holder)
})

test('with kubernetes_share, the worker keeps a core and lends nothing', async () => {
  await stopAllNotebooks(server)
  await set('vars.kubernetes_share', '25')
  await untilTrue(`scontrol show node ${worker.name} | grep CoreSpecCount=1`)
  await untilNoHolder(server)
  await converge(server)
  for (const id of ['demo/a', 'demo/b']) {
    await startNotebook(server, id, { ...SIZE, where: 'kubernetes' })
  }
  await startNotebook(server, 'demo/c', SIZE)
  assert.equal(await server.read("squeue -h -n jupyter,notebooks -o '%j %u'"), 'jupyter demo')
})

test.run()
