// A room is switched off one machine at a time, and starts the next morning with one missing.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { $ } from '../../../tooling/command.ts'
import { put } from '../agents.ts'
import { Environments } from '../environments.ts'
import { askHub } from '../hub-login.ts'
import { submit, untilState } from '../jobs.ts'
import { converge, runCell } from '../kubernetes.ts'
import type { TestNode } from '../nodes.ts'
import { untilSafe } from '../shared.ts'
import { until, untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

/** Long enough for the others to replace a voter. */
const BETWEEN_MS = 25_000

async function powerOff(lab: ServicesLab, node: TestNode): Promise<void> {
  await node.sh('systemctl poweroff')
  const state = async () =>
    (await $`docker inspect -f ${'{{.State.Status}}'} ${node.container}`).stdout
  await until(`${node.name} is off`, async () => !(await state()).includes('running'), state)
  lab.cluster.lose(node)
}

async function switchOn(lab: ServicesLab, ...nodes: readonly TestNode[]): Promise<void> {
  await $`docker start ${nodes.map(({ container }) => container)}`
  lab.cluster.up.push(...nodes)
}

/** The first machine that is on says which others it needs. */
async function startAlone(lab: ServicesLab, node: TestNode): Promise<void> {
  await switchOn(lab, node)
  const first = `cluster-os status | grep -m1 '^problem'`
  await untilThere(node, `${first} | grep 'too few machines are on: switch on .*node[0-9]'`)
  assert.match(await node.read('cluster-os status'), RegExp(`: 1 of ${lab.nodes.length} nodes up`))
  assert.match(await node.read('cluster-os banner'), /^problem +too few machines are on/m)
}

/**
 * Switches the machines off in this order. Once the first is off, a user is added, a file is
 * saved and a job is queued. `overnight` runs while all are off. All but `missing` then start, and it returns last.
 */
export async function eveningAndMorning(
  lab: ServicesLab,
  order: readonly TestNode[],
  missing: TestNode,
  overnight?: () => Promise<void>,
): Promise<void> {
  const [first, ...later] = order as [TestNode, ...TestNode[]]
  const user = `late${Date.now() % 1e6}`
  await converge(lab.node)
  const since = await first.read('date +%s')
  await powerOff(lab, first)
  const desk = lab.cluster.first
  const operator = await Environments.on(desk, lab.cluster)
  await put(desk, Buffer.from(user), '/root/late-password')
  await operator.operated(`user add ${user} --user-password-file /root/late-password`)
  const job = await submit(desk, `echo ran >>~/${user}`, '--hold')
  await lab.as('demo', `echo saved >${user}.txt`, desk)
  for (const node of later) {
    await sleep(BETWEEN_MS)
    await powerOff(lab, node)
  }
  await overnight?.()
  const [early, ...others] = order.filter((node) => node !== missing) as [TestNode, ...TestNode[]]
  await startAlone(lab, early)
  await switchOn(lab, ...others)
  await lab.cluster.ready('slurm')
  await converge(early)
  assert.equal(await lab.as('demo', `cat ${user}.txt; rm ${user}.txt`, early), 'saved')
  assert.equal(await lab.as(user, 'touch first && ls', early), 'first')
  await early.read(`scontrol release ${job}`)
  await untilState(early, job, 'COMPLETED')
  assert.equal(await askHub(early, await askHub(early, '', user, user)), user)
  assert.equal(await runCell(early, 'kubernetes', `print(open("${user}").read())`, false), 'ran\n')
  const { length } = order
  assert.match(
    await early.read('cluster-os status'),
    RegExp(`: ${length - 1} of ${length} nodes up`),
  )
  await switchOn(lab, missing)
  await untilSafe(lab.cluster, ...lab.nodes)
  for (const node of order) {
    const log = await node.read(`journalctl -q -o cat --since @${since} _PID=1`)
    assert.deepEqual(log.match(/.*\bstop.*timed out.*/gi), null, node.name)
  }
  assert.equal(await lab.as('demo', `cat ${user}; rm ${user}`, missing), 'ran')
}
