// Measures false deaths and traffic on a lossy network over hours of simulated time.
import { QUIET } from './network.ts'
import { World, type WorldOptions } from './world.ts'

export interface LossTrial {
  readonly seed: number
  readonly nodes: number
  /** The share of datagrams lost in each direction. */
  readonly loss: number
  /** Summed over all nodes. */
  readonly nodeHours: number
  readonly options?: Partial<WorldOptions>
}

export interface Losses {
  /** Live members declared dead, counted once per observer. */
  readonly falseDeaths: number
  /** Bytes that a node sends in a second, headers included. */
  readonly bytesPerSecond: number
}

const START_WITHIN_MS = 3000
/** The time for the cluster to converge and for its first broadcasts to end. */
const SETTLED_MS = 60_000
const SLICE_MS = 60_000

export function runLoss({ seed, nodes, loss, nodeHours, options }: LossTrial): Losses {
  const world = new World({ seed, nodes, ...options })
  for (const node of world.nodes) {
    world.at(world.prng.below(START_WITHIN_MS), () => world.start(node))
  }
  world.run(SETTLED_MS)
  world.network.options = { ...QUIET, loss }
  const before = sentBytes(world)
  const seconds = (nodeHours * 3600) / nodes
  let falseDeaths = 0
  for (const endMs = SETTLED_MS + seconds * 1000; world.nowMs < endMs;) {
    world.observed.length = 0
    world.run(Math.min(world.nowMs + SLICE_MS, endMs))
    falseDeaths += deathsIn(world)
  }
  return { falseDeaths, bytesPerSecond: (sentBytes(world) - before) / nodes / seconds }
}

/** The deaths reported by all observers since `observed` was last cleared. */
export function deathsIn({ observed }: World): number {
  return observed.filter(({ event }) => event.kind === 'member' && event.state === 'dead').length
}

/** The total over all nodes since the simulation began. */
export function sentBytes({ nodes }: World): number {
  return nodes.reduce((sum, node) => sum + node.sentBytes, 0)
}
