// Measures how fast changes and deaths spread in a simulated cluster, as the comparison with Serf
// does for fewer, real processes. For thousands of members, see shared.ts.
import { quantile } from '../../quantile.ts'
import { reportCounts } from '../../tried.ts'
import { deathsIn, sentBytes } from './loss.ts'
import type { SimNode } from './node.ts'
import { World } from './world.ts'

export interface LargeTrial {
  readonly seed: number
  readonly nodes: number
  readonly changes: number
  readonly crashes: number
}

/** Milliseconds of simulated time, and bytes with headers. */
export interface Large {
  readonly joinedMs: number
  readonly changeP99Ms: number
  readonly crashP50Ms: number
  readonly halfKilledMs: number
  readonly bytesPerSecond: number
  /** During the idle minute, counted once per observer. */
  readonly falseDeaths: number
}

const ALWAYS = { bytesPerSecond: 230, falseDeaths: 0 }
/** The goals for clusters of up to `members` nodes. */
const GOALS: readonly (readonly [members: number, most: Partial<Large>])[] = [
  [10, { ...ALWAYS, changeP99Ms: 100, crashP50Ms: 4000, halfKilledMs: 8000 }],
  [100, { ...ALWAYS, changeP99Ms: 250, crashP50Ms: 5500, halfKilledMs: 14_000 }],
  [1000, { ...ALWAYS, changeP99Ms: 500, crashP50Ms: 7000, halfKilledMs: 20_000 }],
  [10_000, { ...ALWAYS, changeP99Ms: 800, crashP50Ms: 10_000, bytesPerSecond: 250 }],
]

/** Reports the measurements to the campaign, and returns the goals that were missed. */
export function judge(nodes: number, found: Partial<Large>): string[] {
  const most: Partial<Large> = GOALS.find(([members]) => members >= nodes)?.[1] ?? ALWAYS
  const figures = Object.entries(found)
  const missed = figures.filter(
    ([name, value]) => !(value <= (most[name as keyof Large] ?? Number.POSITIVE_INFINITY)),
  )
  const rounded = figures.map(([name, value]) => [name, Math.round(value)])
  reportCounts({ nodes, failures: missed.length, ...Object.fromEntries(rounded) })
  return missed.map(([name, value]) => `${name} ${value}`)
}

const STARTS_EVERY_MS = 20
const IDLE_MS = 60_000
const STEP_MS = 10
const LIMIT_MS = 600_000

export function runLarge({ seed, nodes, changes, crashes }: LargeTrial): Large {
  const world = new World({ seed, nodes, forgetsNonces: true })
  for (const node of world.nodes) {
    world.at(node.index * STARTS_EVERY_MS, () => world.start(node))
  }
  const joinedMs = passUntil(world, () => world.nodes.every((one) => known(one) === nodes - 1))
  // The cluster is idle once each node has its two receipts, which are signed long after the joins.
  const isSigned = ({ id, machine }: SimNode): boolean =>
    (world.cluster.trustStoreOf(machine)?.receipts(id) ?? 0) >= 2
  passUntil(world, () => world.nodes.every(isSigned))
  world.run(world.nowMs + IDLE_MS)
  const idle = passIdle(world)
  const changeMs = Array.from({ length: changes }, (_, at) => change(world, at))
  const crashMs = Array.from({ length: crashes }, () => kill(world, 1))
  const halfKilledMs = kill(world, Math.floor(living(world).length / 2))
  return {
    joinedMs,
    changeP99Ms: quantile(changeMs, 0.99),
    crashP50Ms: quantile(crashMs, 0.5),
    halfKilledMs,
    ...idle,
  }
}

const living = ({ nodes }: World): SimNode[] => nodes.filter(({ gossip }) => gossip !== undefined)

const known = ({ gossip }: SimNode): number => gossip?.memberTable.living().length ?? 0

function passIdle(world: World): Pick<Large, 'bytesPerSecond' | 'falseDeaths'> {
  const before = sentBytes(world)
  world.observed.length = 0
  world.run(world.nowMs + IDLE_MS)
  const falseDeaths = deathsIn(world)
  const bytesPerSecond = (sentBytes(world) - before) / world.nodes.length / (IDLE_MS / 1000)
  return { bytesPerSecond, falseDeaths }
}

/** The time until all other nodes have one node's new record. */
function change(world: World, at: number): number {
  const [subject] = world.prng.pick(living(world), 1)
  if (subject === undefined) return Number.NaN
  const roles = [`r${at}`]
  world.input(subject, { kind: 'publish', localFields: { roles } })
  const knows = ({ gossip }: SimNode): boolean =>
    gossip?.memberTable.get(subject.id)?.record.body.roles[0] === roles[0]
  const tookMs = passUntil(world, () => living(world).every(knows))
  world.run(world.nowMs + 1000)
  return tookMs
}

/** Kills `count` nodes, and returns the time until all survivors list them as dead. */
function kill(world: World, count: number): number {
  for (const node of world.prng.pick(living(world), count)) world.kill(node)
  const left = living(world)
  const tookMs = passUntil(world, () => left.every((one) => known(one) === left.length - 1))
  world.run(world.nowMs + 2000)
  return tookMs
}

/** Returns the simulated milliseconds that passed. */
function passUntil(world: World, isDone: () => boolean): number {
  const startMs = world.nowMs
  while (!isDone()) {
    if (world.nowMs - startMs > LIMIT_MS) return Number.POSITIVE_INFINITY
    world.run(world.nowMs + STEP_MS)
  }
  return world.nowMs - startMs
}
