// Goal: nobody is taken for dead because machines have much to do. Method: on each node something
// spins on all cores and something else fills all of its memory, under the agent's unit as it is
// shipped. The campaign goes on for ten minutes: SECONDS.
import assert from 'node:assert/strict'
import { cpus } from 'node:os'
import { pause, systemClock } from '../../agent/src/shared/sys/clock.ts'
import { ensurePackage, installAgent, Operator, putSeed } from '../../lab/agents.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { reportCounts } from '../tried.ts'
import { loggedSince, untilAllList } from './agents.ts'
import { LAB_LIMIT_MS, type Started, startNodes, type TestNode } from './nodes.ts'

const SECONDS = Number(process.env['SECONDS'] ?? 20)
const NODES = 5

const test = labSuite('lab/pressure', { campaign: true, timeoutMs: LAB_LIMIT_MS + SECONDS * 1000 })

let lab: Started

test.before(async () => {
  const deb = await ensurePackage()
  lab = await startNodes(NODES)
  await Promise.all(lab.nodes.map((one) => installAgent(one.container, deb)))
  const seed = new Operator(lab.lab).seed('nodes')
  await Promise.all(lab.nodes.map((one) => putSeed(one.container, seed)))
  await Promise.all(lab.nodes.map((one) => one.read('systemctl start cluster-os')))
  await untilAllList(lab.nodes, lab.nodes)
  // What protects an agent must also protect the one that systemd starts in its place.
  await lab.nodes[0]?.read('systemctl kill -s KILL cluster-os')
  await untilAllList(lab.nodes, lab.nodes)
})

test.after(async () => {
  await lab.remove()
})

/** Of a node, which takes some 200 MiB by itself. */
const MEMORY = '400m'
/** Units of systemd that take what a node has: each core, and more memory than there is. */
const SPIN = 'while :; do :; done'
const FILL = 'while :; do head -c 512M /dev/zero | tail >/dev/null; done'

/** Code that runs for the first time is read then; an agent whose code is dropped has thousands. */
const MAX_MAJOR_FAULTS = 200

/** How often a process of a node has waited for a page from the disk; fails when it is gone. */
async function majorFaults([one, agent]: readonly [TestNode, string]): Promise<number> {
  return Number(await one.read(`cut -d ' ' -f 12 /proc/${agent}/stat`))
}

test('with all cores spinning and memory short nobody is taken for dead', async () => {
  await pause(systemClock, 5000)
  const sinceS = Date.now() / 1000
  const ask = 'systemctl show --property MainPID --value cluster-os'
  const agents = await Promise.all(
    lab.nodes.map(async (one) => [one, await one.read(ask)] as const),
  )
  const faultsBefore = await Promise.all(agents.map(majorFaults))
  const cores = cpus().map((_, core) => `systemd-run -q --unit spin${core} sh -c '${SPIN}'`)
  // The kernel ends what fills it, and the next begins.
  const filling = `systemd-run -q --unit fill -p OOMPolicy=continue sh -c '${FILL}'`
  for (const { container } of lab.nodes) {
    await $`docker update --memory ${MEMORY} --memory-swap ${MEMORY} ${container}`
  }
  await Promise.all(lab.nodes.map((one) => one.read([...cores, filling].join(' && '))))
  await pause(systemClock, SECONDS * 1000)
  const units = [...cpus().map((_, core) => `spin${core}`), 'fill'].join(' ')
  await Promise.all(lab.nodes.map((one) => one.sh(`systemctl kill -s KILL ${units}`)))
  const ended = await Promise.all(
    lab.nodes.map((one) => one.read('journalctl -u fill -o cat | grep -c Killed')),
  )
  assert.ok(ended.every(Number), `there was memory enough: ${ended.join(' ')}`)
  const deaths = await Promise.all(lab.nodes.map((one) => loggedSince(one, sinceS, 'is dead')))
  reportCounts({ nodes: NODES, seconds: SECONDS, failures: deaths.flat().length })
  assert.deepEqual(
    deaths,
    lab.nodes.map(() => []),
  )
  for (const [at, agent] of agents.entries()) {
    const faults = (await majorFaults(agent)) - (faultsBefore[at] ?? 0)
    assert.ok(faults <= MAX_MAJOR_FAULTS, `${agent[0].name} read its agent's code ${faults} times`)
  }
  await untilAllList(lab.nodes, lab.nodes)
})

test('where nothing may be locked that is told, with what helps, and no unit fails', async () => {
  const unable = '--property CapabilityBoundingSet= --property LimitMEMLOCK=64K'
  const [one] = lab.nodes
  const said = await one?.read(`systemd-run -q --pipe ${unable} /usr/lib/cluster-os/resident 2>&1`)
  assert.match(said ?? '', /cannot be kept in memory .* IPC_LOCK/)
})

test.run()
