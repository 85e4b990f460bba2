// Nodes for tests: the lab's own node description, driven by testcontainers. Every call makes a lab
// of its own (network, keys, inventory) and takes it down again; what a killed test process leaves
// is removed by the next one. Under LAB=NAME the lab stays, and replaces an earlier one of that
// name.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { GenericContainer, type StartedTestContainer } from 'testcontainers'
import { awaitRunning, removeRuns, removeStale } from '../../lab/containers.ts'
import { ensureDaemon } from '../../lab/daemon.ts'
import { DEFAULT_BASE, ensureImage } from '../../lab/image.ts'
import { writeInventory } from '../../lab/inventory.ts'
import { ensureClientKey, giveIdentity, makeIdentity, writeKnownHosts } from '../../lab/keys.ts'
import { ensureNetwork, removeNetwork } from '../../lab/network.ts'
import { describeNode, type NodeDescription } from '../../lab/node.ts'
import {
  currentRun,
  isKept,
  type Lab,
  labNamed,
  makeLab,
  ROOT,
  RUN_UP,
  removeFolder,
} from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { onLabFailure } from '../harness.ts'
import { addProgressSource } from './wait.ts'

// Its cleaning container comes from a registry, and the labels of a run do the same work.
process.env['TESTCONTAINERS_RYUK_DISABLED'] = 'true'

const JOURNAL_LINES = 30
const JOURNALS = join(ROOT, '.cache/lab/journals')

/** For a suite's hooks: the first on a machine may install docker and build the base image. */
export const LAB_LIMIT_MS = 480_000

export interface Ran {
  readonly exitCode: number
  readonly stdout: string
  readonly stderr: string
}

export interface TestNode extends NodeDescription {
  /** Runs `/bin/sh -c SCRIPT` as root and never throws for an exit code. */
  sh(script: string): Promise<Ran>
  /** As `sh`, gives the output without its last newline, and throws when it fails. */
  read(script: string): Promise<string>
  /** Power off without a warning; the file system stays. */
  kill(): Promise<void>
  start(): Promise<void>
  /** An orderly reboot; returns when systemd says running. */
  restart(): Promise<void>
}

export interface NodesOptions {
  readonly base?: string
  /** A Docker image, in place of a base. */
  readonly image?: string
  /** The nodes reach only each other and this machine. */
  readonly isOffline?: boolean
  /** A folder of this machine that every node has at /mnt/shared. */
  readonly shared?: string
}

const living = new Set<readonly TestNode[]>()
let sequence = 0

onLabFailure(async () => {
  for (const nodes of living) await printJournals(nodes)
})

// The agent and its units log nothing in a steady state. Without its numbers, a retry is no news.
const AGENT_LOG =
  "journalctl -q -o cat --since -2min -u 'cluster-os*' | sed -E 's/[0-9a-f]*[0-9][0-9a-f]*//g'"

addProgressSource(async () => {
  const logs = [...living].flat().map(async ({ name, container }) => {
    const { stdout } = await $({ nothrow: true })`docker exec ${container} sh -c ${AGENT_LOG}`
    return stdout.replaceAll(/^/gm, `${name}: `)
  })
  return (await Promise.all(logs)).join('\n')
})

/** The lab that LAB= names, if it is set. */
const namedLab = (): Lab | undefined =>
  process.env['LAB'] ? labNamed(process.env['LAB']) : undefined

export interface Started {
  readonly nodes: readonly TestNode[]
  readonly lab: Lab
  remove(): Promise<void>
}

/** By position, from 1. */
export function nodesAt({ nodes }: Started, ...positions: readonly number[]): TestNode[] {
  return positions.map((position) => {
    const found = nodes[position - 1]
    if (found === undefined) throw new Error(`the lab has no node ${position}`)
    return found
  })
}

/** For a suite whose tests share nodes: start in `before`, remove in `after`. */
export async function startNodes(count: number, options: NodesOptions = {}): Promise<Started> {
  await ensureDaemon()
  const image = options.image ?? (await ensureImage(options.base ?? DEFAULT_BASE))
  const named = namedLab()?.run ?? ''
  const run = isKept(named) ? named : currentRun()
  if (sequence === 0) {
    await removeStale()
    if (isKept(run)) await removeRuns((each) => each === run)
  }
  sequence += 1
  const lab = makeLab(run, sequence)
  await ensureClientKey(lab)
  const network = await ensureNetwork(lab, options.isOffline)
  const descriptions = Array.from({ length: count }, (_, position) =>
    describeNode(lab, network, image, position + 1),
  )
  const containers: StartedTestContainer[] = []
  const remove = async () => {
    living.delete(nodes)
    if (isKept(run)) return
    await Promise.all(containers.map((container) => container.stop({ timeout: 0 })))
    await removeNetwork(lab.name)
    removeFolder(lab)
  }
  const started = await Promise.allSettled(
    descriptions.map(async (description) => {
      await makeIdentity(lab, description.name)
      const container = await new NodeContainer(lab, description, options.shared).start()
      containers.push(container)
      await awaitRunning(description.container)
    }),
  )
  const nodes: readonly TestNode[] = descriptions.map(makeNode)
  living.add(nodes)
  const failure = started.find((result) => result.status === 'rejected')
  if (failure !== undefined) {
    await printJournals(nodes)
    await remove()
    throw failure.reason
  }
  writeKnownHosts(lab, descriptions)
  writeInventory(lab, descriptions)
  return { nodes, lab, remove }
}

/** The first nodes of the lab that LAB= names, if that exists. They stay afterwards. */
export async function attachNodes(count: number): Promise<Started | undefined> {
  const lab = namedLab()
  if (lab === undefined) return undefined
  await ensureDaemon()
  const found = await $({ nothrow: true })`docker container inspect ${lab.name}-node${count}`
  if (found.exitCode !== 0) {
    if (lab.run !== RUN_UP) return undefined
    throw new Error(`LAB=${process.env['LAB']} has no lab of ${count} nodes: make up`)
  }
  const network = await ensureNetwork(lab)
  const nodes = Array.from({ length: count }, (_, position) =>
    makeNode(describeNode(lab, network, '', position + 1)),
  )
  // A failed test may have left a node off.
  await $`docker start ${nodes.map(({ container }) => container)}`
  living.add(nodes)
  return { nodes, lab, remove: () => Promise.resolve(void living.delete(nodes)) }
}

/** Removes a lab even under LAB=NAME. That of `make up` is not a test's to remove. */
export async function destroyNodes(started: Started): Promise<void> {
  await started.remove()
  if (!isKept(started.lab.run)) return
  await removeRuns((run) => run === started.lab.run)
  // The next lab takes over the name.
  sequence = 0
}

/** The container of a node as testcontainers starts it; its identity comes before its start. */
class NodeContainer extends GenericContainer {
  readonly #lab: Lab
  readonly #node: NodeDescription

  constructor(lab: Lab, node: NodeDescription, shared?: string) {
    super(node.image)
    this.#lab = lab
    this.#node = node
    const { HostConfig, ...options } = node.options
    this.createOpts = { ...this.createOpts, ...options, name: node.container }
    this.hostConfig = { ...this.hostConfig, ...HostConfig }
    if (shared !== undefined) this.hostConfig.Binds = [`${shared}:/mnt/shared`]
    this.networkMode = HostConfig?.NetworkMode ?? 'none'
  }

  protected override async containerCreated(): Promise<void> {
    await giveIdentity(this.#lab, this.#node.name, this.#node.container)
  }
}

function makeNode(description: NodeDescription): TestNode {
  const { container } = description
  const sh = async (script: string): Promise<Ran> => {
    const { exitCode, stdout, stderr } = await $({
      nothrow: true,
    })`docker exec ${container} sh -c ${script}`
    return { exitCode: exitCode ?? -1, stdout, stderr }
  }
  return {
    ...description,
    sh,
    async read(script) {
      const ran = await sh(script)
      if (ran.exitCode === 0) return ran.stdout.replace(/\n$/, '')
      throw new Error(`${description.name}: ${script} ended ${ran.exitCode}: ${ran.stderr}`)
    },
    async kill() {
      await $`docker kill ${container}`
    },
    async start() {
      await $`docker start ${container}`
      await awaitRunning(container)
    },
    async restart() {
      await $`docker restart ${container}`
      await awaitRunning(container)
    },
  }
}

/** Prints the end of each node's journal, and saves all of it, as the nodes will be removed. */
async function printJournals(nodes: readonly TestNode[]): Promise<void> {
  mkdirSync(JOURNALS, { recursive: true })
  for (const { name, container } of nodes) {
    const file = join(JOURNALS, `${container}.log`)
    await $({ nothrow: true })`docker exec ${container} journalctl --no-pager > ${file} 2>&1`
    const { stdout } = await $`tail -n ${JOURNAL_LINES} ${file}`
    const podLogs = 'tail -v -n 300 /var/log/pods/*/*/*.log'
    await $({ nothrow: true })`docker exec ${container} sh -c ${podLogs} >> ${file} 2>/dev/null`
    console.error(`== the end of the journal of ${name}, saved in ${file}\n${stdout.trimEnd()}`)
  }
}
