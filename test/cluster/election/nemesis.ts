// Plans a different mix of faults for each seed. All faults are then repaired, so that liveness can
// be checked.
import { Prng } from '../../../agent/src/cluster/gossip/state/prng.ts'
import {
  makeStatement,
  type ResetStatement,
} from '../../../agent/src/cluster/protocol/statement.ts'
import type { NetworkOptions } from '../sim/network.ts'
import { derivePublicKey, simSuite } from '../sim/suite.ts'
import { CLUSTER, type ElectionWorld, ROLES, type SimVoter, START_S } from './world.ts'

export interface Fault {
  readonly name: string
  readonly atMs: number
  readonly lastsMs: number
  begin(world: ElectionWorld): void
  end(world: ElectionWorld): void
}

export interface Plan {
  readonly nodes: number
  readonly expected: number
  readonly network: NetworkOptions
  readonly faults: readonly Fault[]
  /** When the last fault has ended. */
  readonly calmMs: number
  readonly endMs: number
}

/** Recovery time: the first voter set waits 30 s for members, and later sets take seconds. */
export const CALM_MS = 60_000

const HOUR_MS = 3_600_000
/** The length of a run in which a coordinator is suspended for an hour, among other faults. */
export const HOUR_TICKS = (HOUR_MS + 2 * CALM_MS) / 100

const LOSSES = [0, 0, 0.01, 0.05, 0.1, 0.25]
const DELAYS_MS = [0.2, 1, 5, 20, 60]

export function planOf(seed: number, ticks: number): Plan {
  const prng = new Prng(seed ^ 0xfa17)
  const nodes = 1 + prng.below(8)
  const endMs = ticks * 100
  const calmMs = endMs - CALM_MS
  const network: NetworkOptions = {
    loss: oneOf(prng, LOSSES),
    minDelayMs: 0.1,
    delayMeanMs: oneOf(prng, DELAYS_MS),
    duplicates: prng.fraction() < 0.3 ? 0.2 : 0,
    corruption: 0,
  }
  const kinds = prng.pick(KINDS, 2 + prng.below(4))
  const faults: Fault[] = []
  for (
    let atMs = 1000 + prng.below(20_000);
    atMs < calmMs - 5000;
    atMs += 1000 + prng.below(30_000)
  ) {
    const lastsMs = Math.min(200 + prng.below(prng.fraction() < 0.3 ? 60_000 : 8000), calmMs - atMs)
    faults.push({ atMs, lastsMs, ...oneOf(prng, kinds)(prng, nodes) })
  }
  if (ticks >= HOUR_TICKS) {
    const atMs = calmMs - HOUR_MS
    faults.push({ atMs, lastsMs: HOUR_MS, ...coordinator('sleep')(prng, nodes) })
  }
  const expected = prng.fraction() < 0.5 ? 1 : nodes
  for (let count = prng.fraction() < 0.3 ? 1 + prng.below(4) : 0; count > 0; count--) {
    const lastsMs = 1000 + prng.below(30_000)
    faults.push({ atMs: prng.below(calmMs - lastsMs), lastsMs, ...outage(prng, nodes) })
  }
  for (let count = prng.fraction() < 0.3 ? 1 + prng.below(nodes) : 0; count > 0; count--) {
    faults.push({ atMs: prng.below(calmMs), lastsMs: endMs, ...unable(prng, nodes) })
  }
  return { nodes, expected, network, faults, calmMs, endMs }
}

type Doing = Pick<Fault, 'name' | 'begin' | 'end'>
type Kind = (prng: Prng, nodes: number) => Doing

const restart: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  return {
    name: `restart of ${index}`,
    begin: (world) => world.kill(world.node(index)),
    end: (world) => world.start(world.node(index)),
  }
}

/** A power cut during the next vote log write, if any. Half of them hit the voters' coordinator. */
const outage: Kind = (prng, nodes) => {
  let index = prng.below(nodes)
  const isOfCoordinator = prng.fraction() < 0.5
  return {
    name: `power cut of ${isOfCoordinator ? 'the coordinator' : index} as it promises`,
    begin: (world) => {
      const holder = world.nodes.find((node) => world.holds(node, 'voters'))
      if (isOfCoordinator && holder !== undefined) index = holder.index
      world.node(index).disk.failWithinWrite(world.prng)
    },
    end: (world) => {
      world.cutPower(world.node(index))
      world.start(world.node(index))
    },
  }
}

/** A restart that is too fast for the peers to notice. */
const blink: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  return {
    name: `quick restart of ${index}`,
    begin: (world) => {
      world.kill(world.node(index))
      world.start(world.node(index))
    },
    end: () => undefined,
  }
}

/** A node leaves, or starts to, and is restarted. */
const leave: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  return {
    name: `leave of ${index}`,
    begin: (world) => {
      const node = world.node(index)
      if (!node.isFrozen) world.input(node, { kind: 'leave' })
    },
    end: (world) => {
      world.kill(world.node(index))
      world.start(world.node(index))
    },
  }
}

const freeze: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  return {
    name: `sleep of ${index}`,
    begin: (world) => world.freeze(world.node(index)),
    end: (world) => world.thaw(world.node(index)),
  }
}

/** A fault that targets a current coordinator. */
const coordinator = (what: 'sleep' | 'cut'): Kind => {
  return (prng) => {
    const pick = prng.fraction()
    let index = 0
    return {
      name: `${what} of a coordinator`,
      begin: (world) => {
        const holders = world.nodes.filter((node) =>
          world.roles.some(({ name }) => world.holds(node, name)),
        )
        index = holders[Math.floor(pick * holders.length)]?.index ?? 0
        if (what === 'sleep') world.freeze(world.node(index))
        else
          world.network.split(
            [index],
            indices(world.nodes.length).filter((one) => one !== index),
          )
      },
      end: (world) => {
        if (what === 'sleep') world.thaw(world.node(index))
        else world.network.heal()
      },
    }
  }
}

const split: Kind = (prng, nodes) => {
  const order = prng.shuffled(indices(nodes))
  const at = prng.below(nodes)
  return {
    name: `split of ${order.slice(0, at).join(' ')}`,
    begin: (world) => world.network.split(order.slice(0, at), order.slice(at)),
    end: (world) => world.network.heal(),
  }
}

const oneWay: Kind = (prng, nodes) => {
  const [from = 0, to = 0] = prng.pick(indices(nodes), 2)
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

const clocks: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  const rate = 0.9 + 0.2 * prng.fraction()
  return {
    name: `clock of ${index} at ${rate.toFixed(2)}`,
    begin: (world) => world.setRate(world.node(index), rate),
    end: (world) => world.setRate(world.node(index), 1),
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

/** An operator moves a role to another node. */
const move: Kind = (prng, nodes) => {
  const to = prng.below(nodes)
  const role = oneOf(prng, ROLES).name
  return {
    name: `${role} is to move to ${to}`,
    begin: (world) => {
      const holder = world.nodes.find((node) => world.holds(node, role))
      if (holder !== undefined && !holder.isFrozen) {
        world.input(holder, { kind: 'move', role, to: world.node(to).id })
      }
    },
    end: () => undefined,
  }
}

/** A node permanently cannot run the role, as with a full disk or an old agent. One always can. */
const unable: Kind = (prng, nodes) => {
  const index = prng.below(nodes)
  const { name } = oneOf(prng, ROLES)
  return {
    name: `${index} cannot do ${name}`,
    begin: (world) => {
      const node = world.node(index)
      if (!world.nodes.some((other) => other !== node && isReady(other, name))) return
      node.roles = node.roles.map((role) =>
        role.name === name ? { ...role, isReady: false } : role,
      )
      if (!node.isFrozen) world.input(node, { kind: 'roles', roles: node.roles })
    },
    end: () => undefined,
  }
}

export function isReady({ roles }: SimVoter, role: string): boolean {
  return roles.every(({ name, isReady: isAble }) => name !== role || isAble)
}

/** No node has it. */
const OPERATOR_SECRET = simSuite.digest(new Uint8Array([255]))

/** What an operator signs when voters are lost. */
export function resetTo(world: ElectionWorld, voters: readonly number[]): ResetStatement {
  const sign = (message: Uint8Array) => simSuite.sign(OPERATOR_SECRET, message)
  const body = {
    voters: voters.map((index) => world.node(index).id).toSorted(),
    date: START_S + Math.floor(world.nowMs / 1000),
    signer: derivePublicKey(OPERATOR_SECRET),
  }
  return makeStatement('reset', body, { clusterId: CLUSTER, sign }, simSuite)
}

/** An operator resets the voters through a running node. */
const reset: Kind = (prng, nodes) => {
  const order = prng.shuffled(indices(nodes))
  const count = nodes < 3 ? 1 : 3
  return {
    name: `voters are ${order.slice(0, count).join(' ')}`,
    begin: (world) => {
      const statement = resetTo(world, order.slice(0, count))
      const to = world.nodes.find(({ election, isFrozen }) => election !== undefined && !isFrozen)
      if (to !== undefined) world.input(to, { kind: 'offered', statement, from: undefined })
    },
    end: () => undefined,
  }
}

const KINDS: readonly Kind[] = [
  move,
  reset,
  restart,
  blink,
  freeze,
  coordinator('sleep'),
  coordinator('cut'),
  split,
  oneWay,
  deaf,
  bridge,
  clocks,
  power,
  leave,
]

/** Repairs all faults. */
export function mend(world: ElectionWorld, plan: Plan): void {
  world.network.heal()
  world.network.options = { ...plan.network, loss: Math.min(plan.network.loss, 0.05) }
  for (const node of world.nodes) {
    world.setRate(node, 1)
    world.thaw(node)
    world.start(node)
    // A suspended node has missed this input.
    world.input(node, { kind: 'roles', roles: node.roles })
  }
}

function indices(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index)
}

function oneOf<T>(prng: Prng, items: readonly T[]): T {
  return items[prng.below(items.length)] as T
}
