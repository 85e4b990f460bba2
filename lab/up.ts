// `make up`: brings the lab to N nodes and runs the main job on them. Every step checks first, so a
// second run changes nothing, and a larger or smaller N grows or shrinks what is there.

import { spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { $ } from '../tooling/command.ts'
import { say } from '../tooling/say.ts'
import {
  awaitMembers,
  ensurePackage,
  installAgent,
  lastListedMs,
  lastStartMs,
  nodesWithout,
  nonMembers,
  Operator,
} from './agents.ts'
import {
  awaitRunning,
  type Container,
  listContainers,
  removeContainers,
  removeStale,
  startNew,
} from './containers.ts'
import { createCluster, joinNodes, newSeed, shareNetworkSettings } from './create.ts'
import { daemonAnswers, ensureDaemon } from './daemon.ts'
import { addLabEnvironment, tryPacking } from './environment.ts'
import { completeFounding } from './founding.ts'
import { DEFAULT_BASE, ensureImage, SERVICES_BASE } from './image.ts'
import { writeInventory } from './inventory.ts'
import { ensureClientKey, hasIdentity, removeIdentity, writeKnownHosts } from './keys.ts'
import { ensureNetwork } from './network.ts'
import { describeNode, type NodeDescription, optionsDigest } from './node.ts'
import { awaitPings, pingAll } from './pings.ts'
import { setUpRemote } from './remote.ts'
import { configureServices, runSelftest } from './services.ts'
import { type Lab, makeLab, ROOT, RUN_UP } from './site.ts'

export type By = 'agent' | 'hand'

const FIRST_NODES = 3
const MAX_NODES = 50
/** Agents that have just been installed on a small machine. */
const LISTED_WITHIN_MS = 60_000
const MESHED_SOON_SECONDS = 20
const MESHED_WITHIN_MS = 180_000

/**
 * `nodeCount`: the number of nodes, by default the current number. `by`: who runs the playbook,
 * `agent` (a node, on the members it knows) or `hand` (from here).
 */
export async function up(
  nodeCount: number | undefined,
  base: string,
  by: By,
  services: readonly string[],
): Promise<number> {
  const isCount =
    Number.isInteger(nodeCount) && Number(nodeCount) >= 1 && Number(nodeCount) <= MAX_NODES
  if (nodeCount !== undefined && !isCount) {
    throw new ClusterError('LAB', `NODES is a number from 1 to ${MAX_NODES}`, {
      hint: 'for instance: make up NODES=3',
    })
  }
  const lab = makeLab(RUN_UP)
  // Packing takes longest, and runs beside all that comes before the agents' start.
  const isFirst = !(await daemonAnswers()) || (await present()).length === 0
  const packing = isFirst ? tryPacking(services) : undefined
  await ensureDaemon()
  const count = nodeCount ?? ((await present()).length || FIRST_NODES)
  // Nodes keep their image: on the plain one the roles install their packages themselves.
  const [first] = await present()
  const hasPackages =
    first === undefined ? services.length > 0 : first.image.includes(SERVICES_BASE)
  const image = await ensureImage(base === DEFAULT_BASE && hasPackages ? SERVICES_BASE : base)
  await ensureClientKey(lab)
  const network = await ensureNetwork(lab)
  const nodes = Array.from({ length: count }, (_, position) =>
    describeNode(lab, network, image, position + 1),
  )
  await bringNodes(lab, nodes)
  writeKnownHosts(lab, nodes)
  writeInventory(lab, nodes)
  say(`${count} nodes run, the inventory is ${join('.cache/lab', 'inventory.yml')}`)
  const code = by === 'agent' ? await runByAgent(lab, nodes, services, packing) : runSite(lab)
  if (code !== 0 || services.length > 0) return code
  const { lines, isComplete } = await pingAll(nodes)
  console.log(`\n${lines.join('\n')}`)
  return isComplete ? 0 : 1
}

async function present(): Promise<readonly Container[]> {
  return (await listContainers()).filter((container) => container.run === RUN_UP)
}

async function bringNodes(lab: Lab, nodes: readonly NodeDescription[]): Promise<void> {
  const stale = await removeStale()
  if (stale.length > 0) say(`removed what dead runs have left: ${stale.join(', ')}`)
  const running = await present()
  const surplus = running.filter((container) => !nodes.some((node) => isSame(lab, node, container)))
  if (surplus.length > 0) {
    say(`removing ${surplus.map((container) => container.name).join(', ')}`)
    await removeContainers(surplus.map((container) => container.name))
    for (const { name } of surplus) removeIdentity(lab, name.slice(lab.name.length + 1))
  }
  const kept = new Map(
    running.filter((container) => !surplus.includes(container)).map((one) => [one.name, one]),
  )
  const fresh = nodes.filter((node) => !kept.has(node.container))
  if (fresh.length > 0) say(`starting ${fresh.map((node) => node.name).join(', ')}`)
  await Promise.all(
    nodes.map(async (node) => {
      const container = kept.get(node.container)
      if (container === undefined) await startNew(lab, node)
      else if (!container.isRunning) await $`docker start ${node.container}`
      await awaitRunning(node.container)
    }),
  )
}

/** A node is recreated if its image or options differ, or if its identity is lost. */
function isSame(lab: Lab, node: NodeDescription, container: Container): boolean {
  const { name, digest } = container
  return name === node.container && digest === optionsDigest(node) && hasIdentity(lab, node.name)
}

/**
 * Every node gets the package and a seed, and makes its tunnels itself. One of them runs the
 * selftest; without services it runs the playbook on the members, which finds nothing to change.
 */
async function runByAgent(
  lab: Lab,
  nodes: readonly NodeDescription[],
  services: readonly string[],
  packing: Promise<string[]> | undefined,
): Promise<number> {
  const deb = await ensurePackage()
  const operator = new Operator(lab, 'operator', services.join() || 'none')
  const lacking = await nodesWithout(deb, nodes)
  const joining = await nonMembers(lacking)
  const isNew = joining.length === nodes.length
  const packed = isNew ? await (packing ?? tryPacking(services)) : []
  if (lacking.length > 0)
    say(`installing the agent on ${lacking.map(({ name }) => name).join(', ')}`)
  if (isNew) {
    const users = { password: randomBytes(8).toString('hex') }
    await createCluster(nodes, { lab, operator, services, deb, packed, users })
  } else if (lacking.length > 0) {
    await shareNetworkSettings(lacking)
    const members = lacking.filter((node) => !joining.includes(node))
    await Promise.all(members.map(({ container }) => installAgent(container, deb, undefined, true)))
    await joinNodes(joining, deb, newSeed(operator))
  }
  const meshedMs = await awaitCluster(nodes)
  if (lacking.length > 0) await printTimes(nodes, meshedMs)
  const [first] = nodes
  if (first === undefined) return 0
  await completeFounding(first)
  const password = await operator.moveTo(first.container)
  await configureServices(first, services, password)
  if (services.includes('environments') && packed.length === 0) {
    await addLabEnvironment(nodes, password)
  }
  const setUp = await setUpRemote(lab, first)
  if (services.length > 0) return runSelftest(first, services, nodes.length, setUp)
  say(`to operate the cluster from this machine: ${setUp}; cluster-os status`)
  const playbook = '/usr/share/cluster-os/playbooks/site.yml'
  const command = ['cluster-os', 'run', '-i', 'cluster', '--operator', ...password, playbook]
  console.log(`\n${first.name}# ${command.join(' ')}`)
  return (
    spawnSync('docker', ['exec', first.container, ...command], { stdio: 'inherit' }).status ?? 1
  )
}

/**
 * Waits for the mesh and the members. Returns when all nodes first reached each other, in
 * milliseconds since 1970. Agents are queried after the pings, because that takes CPU time from
 * setting up the mesh, but soon enough to report a node that has not joined.
 */
async function awaitCluster(nodes: readonly NodeDescription[]): Promise<number> {
  const { isComplete } = await pingAll(nodes, MESHED_SOON_SECONDS)
  const soonMs = Date.now()
  await awaitMembers(nodes, LISTED_WITHIN_MS)
  if (isComplete) return soonMs
  await awaitPings(nodes, MESHED_WITHIN_MS)
  return Date.now()
}

async function printTimes(nodes: readonly NodeDescription[], meshedMs: number): Promise<void> {
  const [startMs, listedMs] = await Promise.all([lastStartMs(nodes), lastListedMs(nodes)])
  const after = (ms: number): string =>
    `${((ms - startMs) / 1000).toFixed(1)} s after the last agent started`
  say(`the ${nodes.length} nodes found each other ${after(listedMs)}`)
  say(`the WireGuard mesh was up ${after(meshedMs)}`)
}

function runSite(lab: Lab): number {
  const main = join(ROOT, 'agent/src/bin/cli.ts')
  const playbook = join(ROOT, 'playbooks/site.yml')
  const ended = spawnSync(process.execPath, [main, 'run', playbook, '-i', lab.inventory], {
    stdio: 'inherit',
    cwd: ROOT,
  })
  return ended.status ?? 1
}
