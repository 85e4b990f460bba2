// (Campaign.) Jobs and notebooks share three servers and a worker, each with two cores.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { bringBack, leaderOf } from './acceptance/deaths.ts'
import { ServicesLab } from './acceptance/lab.ts'
import {
  askForNotebook,
  HOLDERS,
  notebooks,
  overbooked,
  progressOf,
  startNotebook,
  stopAllNotebooks,
  stopNotebook,
  untilNoHolder,
  untilReady,
} from './acceptance/pool.ts'
import { sbatch } from './acceptance/slurm.ts'
import { put } from './agents.ts'
import { untilState } from './jobs.ts'
import { converge, untilServers } from './kubernetes.ts'
import { classList } from './logins.ts'
import type { TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/pool', { timeoutMs: 2_400_000, campaign: true })
const lab = new ServicesLab(4)

/** One of these fills the share of a server. */
const SIZE = { memory: 3.5 }
const OWN = ['demo/a', 'demo/b', 'demo/c']
const IDS = [...OWN, 'other/a', 'other/b', 'other/c']
const PODS = 'kubectl -n jupyter get pods -l component=singleuser-server --no-headers'

let worker: TestNode

const untilTrue = (command: string) => untilThere(lab.node, `{ ${command}; } || ! sleep 1`)
const untilRunning = (count: number) =>
  untilTrue(`test $(squeue -h -u other -t R | wc -l) = ${count}`)
const fillQueue = (user: string) => sbatch(lab, user, 'sleep 3000', '--array 1-12 -o /dev/null')

async function clear(): Promise<void> {
  await untilTrue('scancel -u other && scancel -u demo')
  await stopAllNotebooks(lab.node)
  await untilNoHolder(lab.node)
}

test.before(async () => {
  await lab.start('users,slurm,accounting,environments,kubernetes,jupyterhub')
  const servers = await untilServers(lab.cluster, 3)
  worker = lab.cluster.up.find((node) => !servers.includes(node)) ?? assert.fail()
  await clear()
})
test.after(() => lab.cluster.started.remove())

test('with no notebook, a job gets both cores of the worker, and servers keep one', async () => {
  assert.equal(await lab.as('demo', `srun -w ${worker.name} -c 2 nproc`), '2')
  const cores = await lab.node.read("scontrol show nodes | grep -o 'CPUEfctv=.' | sort | cut -c 10")
  assert.equal(cores, '1\n1\n1\n2')
})

test('with the queue full notebooks start, a further one says why it waits, and jobs get its core back', async () => {
  await fillQueue('other')
  await untilRunning(5)
  for (const id of OWN) await startNotebook(lab.node, id, SIZE)
  assert.equal(await lab.node.read(HOLDERS), '')
  await askForNotebook(lab.node, 'other/a', SIZE)
  await untilTrue(`${HOLDERS} -t PD | grep .`)
  const progress = await progressOf(lab.node, 'other/a')
  assert.match(progress, /number 1 in the queue: jobs have the other cores/)
  await lab.node.read(`scancel $(squeue -h -u other -w ${worker.name} -o %i | head -n 1)`)
  await untilReady(lab.node, 'other/a')
  await untilTrue(`${HOLDERS} -o '%N %l' | grep -x '${worker.name} UNLIMITED'`)
  // The borrowed core has memory for a second one.
  await startNotebook(lab.node, 'other/b', SIZE)
  await untilRunning(4)
  assert.deepEqual(await overbooked(lab.node), [])
  assert.doesNotMatch(await lab.node.read('cluster-os accounting usage'), /^root /m)
  await stopAllNotebooks(lab.node)
  await untilRunning(5)
  await clear()
})

test('a holder that is cancelled is booked again, and its notebook goes on', async () => {
  for (const id of [...OWN, 'other/a']) await startNotebook(lab.node, id, SIZE)
  const pods = `${PODS} -o custom-columns=:metadata.uid,:status.phase`
  const [before, holder] = [await lab.node.read(pods), await lab.node.read(`${HOLDERS} -o %i`)]
  await lab.node.read(`scancel ${holder}`)
  await untilTrue(`${HOLDERS} -t R -o %i | grep -vx ${holder}`)
  assert.equal(await lab.node.read(pods), before)
  await clear()
})

test('course add says whether the class fits, and the notebooks of a lesson get its room and outlast it', async () => {
  await put(lab.node, Buffer.from(classList(10)), '/root/class.csv')
  const hours = await lab.node.read('echo Mon-Sun $(date -d -1hour +%R)-$(date -d +2hours +%R)')
  const timetable = [{ nodes: 'room', course: 'physics', hours }]
  await lab.operate(`config set groups.room.nodes '[${worker.name}]'`)
  await lab.operate("config set users.other.groups '[physics]'")
  await lab.operate(`config set roles.slurm.vars.slurm_timetable '${JSON.stringify(timetable)}'`)
  const check = (nodes: string) =>
    lab.operate(
      `course add art /root/class.csv --check --teachers demo --hours 'Tue 10-12' --nodes ${nodes}`,
    )
  await until('the room is known', async () => /holds 8 /.test(await check('room')))
  assert.match(await check('room'), /too small for 16 people: .* use --nodes all/)
  assert.match(await check('all'), /enough for 16 people: the cluster holds 31 notebooks/)
  await untilTrue('scontrol show reservations | grep Users=.*other')
  await fillQueue('demo')
  await untilTrue('test $(squeue -h -t R | wc -l) = 3')
  for (const id of IDS) await startNotebook(lab.node, id, SIZE)
  assert.match(
    await lab.node.read(`${HOLDERS} -o '%N %v'`),
    /^(\S+ timetable-for-physics\S+\n?){2}$/,
  )
  await lab.operate("config set roles.slurm.vars.slurm_timetable '[]'")
  await untilTrue("scontrol show reservations | grep 'No reservations'")
  assert.equal(await lab.node.read(`${HOLDERS} -t R | wc -l`), '2')
  await clear()
})

const pick = <T>(from: readonly T[]): T => from[Math.floor(Math.random() * from.length)] as T

/** Starts or stops a notebook, or submits a job. The hub or SLURM may be away. */
async function act(node: TestNode): Promise<void> {
  const id = pick(IDS)
  const job = `--mem ${pick([500, 4000, 9000])} -o /dev/null --wrap 'sleep ${pick([5, 20, 40])}'`
  await lab.tryAs('demo', `timeout 10 sbatch ${job}`, node)
  if (!(await notebooks(node))?.has(id))
    await askForNotebook(node, id, { memory: pick([2, 3.5, 4]) })
  else if (pick([true, false, false])) await stopNotebook(node, id)
}

test('notebooks and jobs come and go while leaders die: nothing is booked twice, or stays booked', async () => {
  const seen = { readings: 0, holders: new Set<string>() }
  const look = async (): Promise<void> => {
    const found = await overbooked(lab.cluster.first)
    assert.deepEqual(found ?? [], [])
    seen.readings += found ? 1 : 0
    const { stdout } = await lab.cluster.first.sh(`timeout 5 ${HOLDERS} -t R -o %i`)
    for (const each of stdout.split('\n').filter(Boolean)) seen.holders.add(each)
  }
  const churn = async (readings: number): Promise<void> => {
    const end = seen.readings + readings
    await until(
      `${readings} readings`,
      async () => {
        await Promise.all([act(lab.cluster.first), look().then(look)])
        return seen.readings >= end
      },
      async () => `${seen.readings} readings`,
    )
  }
  await churn(20)
  for (const role of ['slurm', 'jupyterhub']) {
    const victim = await leaderOf(lab, role)
    const elsewhere = `${PODS} --field-selector spec.nodeName!=${victim.name},status.phase=Running`
    const running = `${elsewhere} -o custom-columns=:metadata.uid,:metadata.deletionTimestamp`
    const before = (await lab.node.read(running)).match(/^\S+(?= +<none>)/gm) ?? []
    await lab.cluster.kill(victim)
    await lab.cluster.ready('slurm', ({ leader }) => leader !== victim.name)
    await until('the hub answers', async () => (await notebooks(lab.cluster.first)) !== undefined)
    const after = await lab.cluster.first.read(running)
    if (role === 'slurm')
      for (const uid of before) assert.match(after, new RegExp(`${uid} +<none>`))
    await churn(10)
    await bringBack(lab, victim)
    await churn(10)
    await converge(lab.node)
  }
  console.log(`${seen.readings} readings, ${seen.holders.size} holders`)
  assert.ok(seen.holders.size > 0)
  await clear()
  await lab.untilNothingRuns()
  await untilState(
    lab.node,
    await sbatch(lab, 'demo', 'true', `-w ${worker.name} -c 2`),
    'COMPLETED',
  )
})

test.run()
