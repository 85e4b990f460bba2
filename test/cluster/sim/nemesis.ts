// Plans a different mix of faults for each seed, because faults in isolation prove little. All
// faults are then repaired, so that convergence can be checked.
import { Prng } from '../../../agent/src/cluster/gossip/state/prng.ts'
import type { NetworkOptions } from './network.ts'
import { addressOf, type World } from './world.ts'

export interface Fault {
  readonly name: string
  readonly atMs: number
  readonly lastsMs: number
  begin(world: World): void
  end(world: World): void
}

export interface Plan {
  readonly nodes: number
  readonly network: NetworkOptions
  readonly faults: readonly Fault[]
  readonly isTimersFirst: boolean
  readonly hasNoBeacons: boolean
  /** When the date jumps to weeks after the join seeds' expiry. No faults occur before it. */
  readonly overMs: number | undefined
  /** When the last fault has ended. */
  readonly calmMs: number
  readonly endMs: number
  /** The nodes that stay down at the end. */
  readonly gone: Set<number>
}

/** Time for views to agree after the last fault: deaths, contacts with the dead, probation. */
export const CALM_MS = 60_000

const HOUR_MS = 3_600_000
/** The length of a run in which a machine is suspended for an hour, among other faults. */
export const HOUR_TICKS = (HOUR_MS + 2 * CALM_MS) / 100
const MAX_SLEEP_MS = 300_000

/**
 * The time for all nodes to get receipts. A node without one is locked out when its seed expires.
 */
const ACCEPTED_MS = 45_000

const LOSSES = [0, 0, 0.01, 0.05, 0.1, 0.25]
const DELAYS_MS = [0.2, 1, 5, 20]

export function planOf(seed: number, ticks: number): Plan {
  const prng = new Prng(seed ^ 0xfa17)
  const nodes = 3 + prng.below(6)
  const endMs = ticks * 100
  const calmMs = endMs - CALM_MS
  const network: NetworkOptions = {
    loss: oneOf(prng, LOSSES),
    minDelayMs: 0.1,
    delayMeanMs: oneOf(prng, DELAYS_MS),
    duplicates: prng.fraction() < 0.3 ? 0.2 : 0,
    corruption: prng.fraction() < 0.3 ? 0.02 : 0,
  }
  const gone = new Set<number>()
  const kinds = prng.pick(KINDS, 2 + prng.below(4))
  const faults: Fault[] = []
  const overMs = prng.fraction() < 0.3 ? ACCEPTED_MS : undefined
  for (
    let atMs = (overMs ?? 8000) + prng.below(10_000);
    atMs < calmMs - 5000;
    atMs += 3000 + prng.below(40_000)
  ) {
    const lastsMs = Math.min(500 + prng.below(prng.fraction() < 0.3 ? 60_000 : 8000), calmMs - atMs)
    faults.push({ atMs, lastsMs, ...oneOf(prng, kinds)(prng, nodes, gone) })
  }
  const isTimersFirst = prng.fraction() < 0.5
  const hasNoBeacons = prng.fraction() < 0.3
  for (let count = prng.fraction() < 0.4 ? 1 + prng.below(3) : 0; count > 0; count--) {
    const atMs = (overMs ?? 8000) + prng.below(calmMs - (overMs ?? 8000) - 5000)
    const lastsMs = Math.min(5000 + prng.below(MAX_SLEEP_MS), calmMs - atMs)
    faults.push({ atMs, lastsMs, ...suspend(prng, nodes, gone) })
  }
  if (ticks >= HOUR_TICKS) {
    faults.push({ atMs: calmMs - HOUR_MS, lastsMs: HOUR_MS, ...suspend(prng, nodes, gone) })
  }
  return { nodes, network, isTimersFirst, hasNoBeacons, overMs, faults, calmMs, endMs, gone }
}

type Doing = Pick<Fault, 'name' | 'begin' | 'end'>
type Kind = (prng: Prng, nodes: number, gone: Set<number>) => Doing

/** The lid of a laptop is closed. */
const suspend: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  return {
    name: `sleep of ${index}`,
    begin: (world) => world.suspend(world.node(index)),
    end: (world) => world.resume(world.node(index)),
  }
}

const nothing = (): void => undefined

const restart: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  const isPower = prng.fraction() < 0.5
  return {
    name: `${isPower ? 'power cut' : 'restart'} of ${index}`,
    begin: (world) => (isPower ? world.cutPower(world.node(index)) : world.kill(world.node(index))),
    end: (world) => world.start(world.node(index)),
  }
}

const crash: Kind = (prng, nodes, gone) => {
  const index = prng.below(nodes)
  // At least half the nodes must survive, or convergence would mean little.
  if (gone.size + 1 > nodes / 2) return restart(prng, nodes, gone)
  gone.add(index)
  return {
    name: `crash of ${index}`,
    begin: (world) => world.kill(world.node(index)),
    end: nothing,
  }
}

const leave: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  return {
    name: `leave of ${index}`,
    begin: (world) => world.leave(world.node(index)),
    end: (world) => {
      world.kill(world.node(index))
      world.start(world.node(index))
    },
  }
}

const freeze: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  return {
    name: `freeze of ${index}`,
    begin: (world) => world.freeze(world.node(index)),
    end: (world) => world.thaw(world.node(index)),
  }
}

const split: Kind = (prng, nodes) => {
  const order = prng.shuffled(indices(nodes))
  const at = 1 + prng.below(nodes - 1)
  return {
    name: `split of ${order.slice(0, at).join(' ')}`,
    begin: (world) => world.network.split(order.slice(0, at), order.slice(at)),
    end: (world) => world.network.heal(),
  }
}

const oneWay: Kind = (prng, nodes) => {
  const [from = 0, to = 1] = prng.pick(indices(nodes), 2)
  return {
    name: `one way from ${from} to ${to}`,
    begin: (world) => world.network.cut(from, to),
    end: (world) => world.network.heal(),
  }
}

const deaf: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  const share = oneOf(prng, [0.5, 0.8, 1])
  const isDeaf = prng.fraction() < 0.5
  return {
    name: `${isDeaf ? 'deaf' : 'mute'} ${index} by ${share}`,
    begin: ({ network }) => (isDeaf ? network.deaf : network.mute).set(index, share),
    end: (world) => world.network.heal(),
  }
}

const bridge: Kind = (prng, nodes) => {
  const [middle = 0, ...others] = prng.shuffled(indices(nodes))
  const half = Math.ceil(others.length / 2)
  return {
    name: `bridge over ${middle}`,
    begin: (world) => world.network.split(others.slice(0, half), others.slice(half)),
    end: (world) => world.network.heal(),
  }
}

const move: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  const to = addressOf(1000 + prng.below(10_000))
  return {
    name: `new address of ${index}`,
    begin: (world) => world.move(world.node(index), to),
    end: nothing,
  }
}

const clocks: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  const rate = 0.9 + 0.2 * prng.fraction()
  const wallOffsetS = Math.round((prng.fraction() - 0.5) * 20 * 365 * 86_400)
  return {
    name: `clock of ${index} at ${rate.toFixed(2)}`,
    begin: (world) => world.setClock(world.node(index), rate, wallOffsetS),
    end: (world) => world.setClock(world.node(index), 1, 0),
  }
}

const power: Kind = (_, nodes) => ({
  name: 'power cut',
  begin: (world) => {
    for (const index of indices(nodes)) world.cutPower(world.node(index))
  },
  end: (world) => {
    for (const index of indices(nodes)) world.start(world.node(index))
  },
})

const rollback: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  return {
    name: `disk of ${index} rolled back`,
    begin: (world) => world.kill(world.node(index)),
    end: (world) => {
      const node = world.node(index)
      // Another fault may have restarted the node, and a disk is only restored while it is off.
      world.kill(node)
      const { disk } = node.machine
      disk.boot = Math.max(0, disk.boot - 2)
      disk.rollbacks = (disk.rollbacks ?? 0) + 1
      world.start(node)
    },
  }
}

const KINDS: readonly Kind[] = [
  restart,
  crash,
  leave,
  freeze,
  split,
  oneWay,
  deaf,
  bridge,
  move,
  clocks,
  power,
  rollback,
]

/** Repairs all faults, except for the nodes that stay down. */
export function mend(world: World, plan: Plan): void {
  world.network.heal()
  world.network.options = { ...plan.network, loss: Math.min(plan.network.loss, 0.05) }
  for (const node of world.nodes) {
    world.setClock(node, 1, 0)
    world.thaw(node)
    world.resume(node)
    if (plan.gone.has(node.index)) world.kill(node)
    else world.start(node)
  }
}

function indices(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index)
}

function oneOf<T>(prng: Prng, items: readonly T[]): T {
  return items[prng.below(items.length)] as T
}
