// The safety and liveness checks of the gossip simulator. A violation is described with its time
// and nodes. Each checker is tested with a planted bug (planted.ts).
import { MAX_SPREAD } from '../../../agent/src/cluster/gossip/state/config.ts'
import {
  compareRecords,
  isHere,
  type Member,
} from '../../../agent/src/cluster/gossip/state/member-table.ts'
import type { RecordStatement } from '../../../agent/src/cluster/protocol/statement.ts'
import type { Plan } from './nemesis.ts'
import type { SimNode } from './node.ts'
import type { Observed, World } from './world.ts'

export interface Violation {
  readonly checker: string
  readonly atMs: number
  readonly what: string
}

export interface Checker {
  readonly name: string
  /** After every tick of 100 ms. */
  tick?(world: World): string | undefined
  event?(world: World, observed: Observed): string | undefined
  /** Once all faults are over and time has passed. */
  end?(world: World, plan: Plan): string | undefined
}

/**
 * A table never replaces a record with an older one, or revives a dead record. The exception is a
 * member that was forgotten in between because a clock was wrong by years.
 */
function monotonic(): Checker {
  const seen = new WeakMap<Member, { record: RecordStatement; wasDead: boolean }>()
  return {
    name: 'monotonic',
    tick(world) {
      for (const node of world.nodes) {
        for (const member of node.gossip?.memberTable.all() ?? []) {
          const before = seen.get(member)
          const { record } = member
          const isDead = member.agreed === 'dead'
          if (before?.record === record && before.wasDead === isDead) continue
          if (before !== undefined && compareRecords(record, before.record) < 0) {
            return `node ${node.index} took an older record of ${who(world, member.id)}`
          }
          const isSame = before?.record.digest === record.digest
          if (isSame && before.wasDead && isHere(member)) {
            return `node ${node.index} took back the death of ${who(world, member.id)}`
          }
          seen.set(member, { record, wasDead: isDead || (isSame && before.wasDead) })
        }
      }
      return undefined
    },
  }
}

/** Time without faults after which nobody has a reason to be accused. */
const WELL_MS = 6000

/** No healthy node declares another healthy node dead. */
function accuracy(): Checker {
  return {
    name: 'accuracy',
    event(world, { observer, event }) {
      if (event.kind !== 'member' || event.state !== 'dead') return undefined
      const subject = world.nodes.find(({ id }) => id === event.id)
      const by = world.node(observer)
      if (subject === undefined || subject.gossip === undefined) return undefined
      if (!isWell(world, subject) || !isWell(world, by)) return undefined
      return `node ${observer} holds ${subject.index} dead, and both are well`
    },
  }
}

function isWell(world: World, node: SimNode, sinceMs = WELL_MS): boolean {
  if (node.gossip === undefined || world.faults > 0) return false
  return world.nowMs - Math.max(node.upSinceMs, world.faultMs) > sinceMs
}

/** The time for a wrongly accused node to find out, and for its refutation to reach all members. */
const REFUTED_MS = 20_000

/** No healthy node stays dead in the view of another healthy node. */
function refutation(): Checker {
  return {
    name: 'refutation',
    tick(world) {
      const well = world.nodes.filter((node) => isWell(world, node, REFUTED_MS))
      for (const node of well) {
        const wrong = well.find(({ id }) => {
          const member = node.gossip?.memberTable.get(id)
          return member !== undefined && !isHere(member)
        })
        if (wrong !== undefined) return `node ${node.index} still holds ${wrong.index} dead`
      }
      return undefined
    },
  }
}

/** Eventually all running nodes have the same view. */
function convergence(): Checker {
  return {
    name: 'convergence',
    end(world, plan) {
      const up = world.nodes.filter(({ gossip }) => gossip !== undefined)
      const views = new Set(up.map(({ gossip }) => gossip?.view))
      if (views.size > 1) return `${views.size} views among ${up.length} nodes: ${tables(world)}`
      for (const node of up) {
        const living = [...(node.gossip?.memberTable.living() ?? [])].length + 1
        const wanted = world.nodes.length - plan.gone.size
        if (living !== wanted)
          return `node ${node.index} has ${living} of ${wanted}: ${tables(world)}`
      }
      return undefined
    },
  }
}

/** Eventually all members list exactly the stopped nodes as dead. */
function completeness(): Checker {
  return {
    name: 'completeness',
    end(world, plan) {
      for (const node of world.nodes) {
        for (const other of world.nodes) {
          const member = node.gossip?.memberTable.get(other.id)
          if (member === undefined || other === node) continue
          if (plan.gone.has(other.index) === isHere(member)) {
            return `node ${node.index} has ${other.index} wrong: ${tables(world)}`
          }
        }
      }
      return undefined
    },
  }
}

/** The limit on a node's bytes per second over WINDOW_MS, after SETTLED_MS without faults. */
const MAX_CALM_BYTES = 1000
/** The limit at any time, even during joins, repairs and partitions bridged by one member. */
const MAX_BYTES = 12_000
const WINDOW_MS = 10_000
const SETTLED_MS = 30_000

/** Queues and traffic stay within their bounds. */
function bounds(): Checker {
  let sinceMs = 0
  const before = new Map<SimNode, number>()
  return {
    name: 'bounds',
    tick(world) {
      for (const node of world.nodes) {
        const waiting = node.gossip?.held.broadcasts ?? 0
        if (waiting > Math.min(MAX_SPREAD, 40 * world.nodes.length)) {
          return `node ${node.index} has ${waiting} news waiting`
        }
      }
      if (world.nowMs - sinceMs < WINDOW_MS) return undefined
      const lastMs = Math.max(world.faultMs, ...world.nodes.map(({ upSinceMs }) => upSinceMs))
      const isCalm = world.faults === 0 && sinceMs - lastMs > SETTLED_MS
      const most = isCalm ? MAX_CALM_BYTES : MAX_BYTES
      for (const node of world.nodes) {
        const rate = (node.sentBytes - (before.get(node) ?? 0)) / (WINDOW_MS / 1000)
        before.set(node, node.sentBytes)
        if (rate > most) return `node ${node.index} sent ${Math.round(rate)} bytes a second`
      }
      sinceMs = world.nowMs
      return undefined
    },
  }
}

/** No nonce is used twice with one key. */
function nonces(): Checker {
  return {
    name: 'nonces',
    tick: (world) =>
      world.nonceUsedTwice === undefined
        ? undefined
        : `a nonce came twice: ${world.nonceUsedTwice}`,
  }
}

/** No two processes of a machine use the same boot counter, unless its disk was rolled back. */
function boots(): Checker {
  const spoken = new Map<SimNode, { boot: number; life: number; rollbacks: number | undefined }>()
  return {
    name: 'boots',
    tick(world) {
      for (const node of world.nodes) {
        if (node.gossip === undefined) continue
        const { life, machine } = node
        const { boot } = node.gossip.record.body
        const { rollbacks } = machine.disk
        const before = spoken.get(node)
        spoken.set(node, { boot, life, rollbacks })
        if (before === undefined || before.rollbacks !== rollbacks) continue
        if (boot < before.boot || (boot === before.boot && life !== before.life)) {
          return `node ${node.index} speaks by boot ${boot} after ${before.boot}`
        }
      }
      return undefined
    },
  }
}

export const CHECKERS: readonly (() => Checker)[] = [
  monotonic,
  accuracy,
  refutation,
  convergence,
  completeness,
  bounds,
  nonces,
  boots,
]

function who(world: World, id: string): string {
  return String(world.nodes.find((node) => node.id === id)?.index ?? id)
}

/** Each node's member table, for failure reports. */
function tables(world: World): string {
  return world.nodes
    .filter(({ gossip }) => gossip !== undefined)
    .map(({ index, gossip }) => {
      const members = [...(gossip?.memberTable.all() ?? [])].map((member) => {
        const { boot, incarnation } = member.record.body
        const state = isHere(member) ? '' : ` ${member.agreed}`
        return `${who(world, member.id)} ${boot}.${incarnation}${state}`
      })
      return `${index}: ${members.toSorted().join(', ')}`
    })
    .join('; ')
}
