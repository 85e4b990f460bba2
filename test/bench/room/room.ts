// A lab with users, /shared, SLURM and accounting, created and operated with one release's commands.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { installAgent, putSeed } from '../../../lab/agents.ts'
import { SERVICES_BASE } from '../../../lab/image.ts'
import { $ } from '../../../tooling/command.ts'
import { statusOn } from '../../lab/cluster.ts'
import { type Started, startNodes, type TestNode } from '../../lab/nodes.ts'
import { OperatorHome, type Release } from '../../lab/released.ts'
import { until } from '../../lab/wait.ts'

const SERVICES = ['users', 'shared', 'slurm', 'accounting']
/** Only these vote and lead. */
const VOTERS = 3
const POLL_MS = 2500
const CALM_MS = 10_000
export const STALL_MS = 900_000
/** Docker's default, and the weight of a voter while all workers install their roles at once. */
const CPU_SHARES = { equal: 1024, favored: 16_384 }

export class Room {
  readonly started: Started
  readonly home: OperatorHome
  /** The members that are on. */
  up: TestNode[] = []
  readonly #release: Release
  #joined = 0

  constructor(started: Started, release: Release) {
    this.started = started
    this.home = new OperatorHome(started.lab)
    this.#release = release
  }

  get voters(): TestNode[] {
    return this.started.nodes.slice(0, VOTERS)
  }

  get first(): TestNode {
    return this.started.nodes[0] as TestNode
  }

  /** How many machines have the package, and have not joined. */
  get spares(): number {
    return this.started.nodes.length - this.#joined
  }

  /** Runs a signed command on the operator's machine. */
  operate(...words: readonly string[]): Promise<string> {
    return this.home.signed(this.#release.folder, ...words)
  }

  /** Creates a cluster of `size` members, with the user demo. */
  async found(size: number): Promise<void> {
    const { folder, deb } = this.#release
    const { nodes, lab } = this.started
    await Promise.all(nodes.map(({ container }) => installAgent(container, deb, undefined, true)))
    await this.operate('cluster', 'init', '--services', SERVICES.join(','))
    await this.operate('seed', 'create', 'voters', '-o', 'voters.yml')
    await this.operate('seed', 'create', 'workers', '-o', 'workers.yml', '--no-coordinate')
    await this.join(VOTERS)
    await this.untilCalm(0)
    await this.home.contact(folder, this.first)
    await this.operate('user', 'add', 'demo', '--ssh-key', `${lab.privateKey}.pub`)
    if (size > VOTERS) await this.#grow(size - VOTERS)
    await this.untilCalm()
  }

  /** Gives the next machines their seed. */
  async join(count: number): Promise<TestNode[]> {
    const file = this.#joined < VOTERS ? 'voters.yml' : 'workers.yml'
    const seed = readFileSync(join(this.home.folder, file), 'utf8')
    const joining = this.started.nodes.slice(this.#joined, this.#joined + count)
    this.#joined += count
    await Promise.all(joining.map(({ container }) => putSeed(container, seed)))
    this.up.push(...joining)
    return joining
  }

  /** Waits until all roles have been ready on all members, with no round, for `calmMs`. */
  async untilCalm(calmMs = CALM_MS): Promise<void> {
    let sinceMs: number | undefined
    const isCalm = async (): Promise<boolean> => {
      await sleep(POLL_MS)
      sinceMs = (await this.#isReady()) ? (sinceMs ?? performance.now()) : undefined
      return sinceMs !== undefined && performance.now() - sinceMs >= calmMs
    }
    await until('all roles', isCalm, () => this.first.read('cluster-os status'), STALL_MS)
  }

  async #isReady(): Promise<boolean> {
    // Docker is asked, so that no process starts on a node.
    const lists = await Promise.all(this.voters.map((node) => $`docker top ${node.container}`))
    if (lists.some(({ stdout }) => stdout.includes(' coordinate '))) return false
    const { services = [] } = (await statusOn(this.first)) ?? {}
    return (
      SERVICES.every((name) => services.some(({ role }) => role === name)) &&
      services.every(({ health, ready }) => health === 'ok' && ready === this.up.length)
    )
  }

  /** Starved voters would lose their leases, and repeat their rounds. */
  async #grow(count: number): Promise<void> {
    const voters = this.voters.map(({ container }) => container)
    await $`docker update --cpu-shares ${CPU_SHARES.favored} ${voters}`
    await this.join(count)
    await this.untilCalm(0)
    await $`docker update --cpu-shares ${CPU_SHARES.equal} ${voters}`
  }
}

/** Runs `work` in a new room of `size` members and `spares` more machines, and removes the room. */
export async function inRoom(
  release: Release,
  { size, spares }: { readonly size: number; readonly spares: number },
  work: (room: Room) => Promise<void>,
): Promise<void> {
  const started = await startNodes(size + spares, { base: SERVICES_BASE })
  try {
    const room = new Room(started, release)
    await room.found(size)
    await work(room)
  } finally {
    await started.remove()
  }
}
