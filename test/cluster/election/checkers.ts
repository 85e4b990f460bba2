// The safety and liveness checks of the election simulator. Each is tested with planted bugs
// (planted.ts).
import type { ElectionEvent } from '../../../agent/src/cluster/election/types.ts'
import { isReady, type Plan } from './nemesis.ts'
import type { Acted, ElectionWorld, SimVoter } from './world.ts'

export interface Violation {
  readonly checker: string
  readonly atMs: number
  readonly what: string
}

export interface Checker {
  readonly name: string
  tick?(world: ElectionWorld): string | undefined
  event?(world: ElectionWorld, node: SimVoter, event: ElectionEvent): string | undefined
  acted?(world: ElectionWorld, acted: Acted): string | undefined
  end?(world: ElectionWorld, plan: Plan): string | undefined
}

const historyOf = ({ election }: SimVoter): string => election?.voterSets.current?.history ?? ''

/** At no moment do two nodes of one history hold a valid lease for a role. */
const leases = (): Checker => ({ name: 'leases', tick: doublyHeld, event: doublyHeld })

function doublyHeld(world: ElectionWorld): string | undefined {
  for (const { name } of [{ name: 'voters' }, ...world.roles]) {
    const holders = world.nodes.filter((node) => world.holds(node, name))
    const histories = new Set(holders.map(historyOf))
    if (histories.size === holders.length) continue
    return `${holders.map(({ index }) => index).join(' and ')} both hold ${name}`
  }
  return undefined
}

/** A term of a role has one coordinator. */
function terms(): Checker {
  const elected = new Map<string, string>()
  return {
    name: 'terms',
    event(_, _node, event) {
      if (event.kind !== 'elected') return undefined
      const { genesis, role, term, coordinator } = event.mandate.body
      const name = `${genesis} ${role} ${term}`
      const before = elected.get(name)
      elected.set(name, coordinator)
      if (before === undefined || before === coordinator) return undefined
      return `term ${term} of ${role} has two coordinators`
    },
  }
}

/** No member accepts a lower term after a higher one, whatever faults occur in between. */
function fences(): Checker {
  const obeyed = new Map<string, number>()
  return {
    name: 'fences',
    acted(_, { on, mandate, verdict }) {
      if (verdict.kind !== 'accepted') return undefined
      const { role, term } = mandate.body
      const name = `${on} ${role}`
      const before = obeyed.get(name) ?? 0
      obeyed.set(name, Math.max(before, term))
      return term < before ? `node ${on} obeyed term ${term} of ${role} after ${before}` : undefined
    },
  }
}

/** Each voter set has only one successor. */
function successions(): Checker {
  const sets = new Map<string, string>()
  return {
    name: 'successions',
    event(_, node, event) {
      const { current } = node.election?.voterSets ?? {}
      if (event.kind !== 'voters' || current === undefined) return undefined
      const name = `${current.history} ${current.version}`
      const before = sets.get(name)
      sets.set(name, current.digest)
      if (before === undefined || before === current.digest) return undefined
      return `there are two sets of voters of version ${current.version}`
    },
  }
}

/** After this long without faults, no coordinator may lose its role. */
const SETTLED_MS = 45_000

const isWell = ({ nowMs, wellSinceMs }: ElectionWorld): boolean => wellSinceMs + SETTLED_MS <= nowMs

/** A healthy coordinator keeps its role, and all members accept its actions. */
function stability(): Checker {
  /** Each role's newest term that began before the cluster was stable. */
  const before = new Map<string, number>()
  return {
    name: 'stability',
    acted(world, { by, on, mandate, verdict }) {
      const { role, term } = mandate.body
      // An action may be delayed by 30 s, and is rightly refused if its term has ended.
      const isOver = term < (before.get(role) ?? 0)
      if (verdict.kind === 'accepted' || !isWell(world) || isOver) return undefined
      return `node ${on} does not obey node ${by} for ${role}: ${verdict.kind}`
    },
    event(world, node, event) {
      if (event.kind === 'elected' && !isWell(world)) {
        const { term } = event.mandate.body
        before.set(event.role, Math.max(term, before.get(event.role) ?? 0))
      }
      if (event.kind !== 'ended' || event.reason === 'moved' || !isWell(world)) return undefined
      return `node ${node.index} lost ${event.role} while all was well`
    },
  }
}

/** Eventually each role has one able coordinator, which all members know. */
function liveness(): Checker {
  return {
    name: 'liveness',
    end(world) {
      const histories = new Set(world.nodes.map(historyOf))
      if (histories.size > 1) return `${histories.size} histories: ${tables(world)}`
      for (const { name } of [{ name: 'voters' }, ...world.roles]) {
        const holders = world.nodes.filter((node) => world.holds(node, name))
        if (holders.length !== 1) return `${holders.length} hold ${name}: ${tables(world)}`
        if (!holders.every((node) => isReady(node, name))) {
          return `node ${holders[0]?.index} has ${name} and cannot do it: ${tables(world)}`
        }
        const known = new Set(
          world.nodes.map((node) => node.election?.mandates.of(name)?.body.coordinator),
        )
        if (known.size !== 1 || !known.has(holders[0]?.id)) {
          return `not all know who holds ${name}: ${tables(world)}`
        }
      }
      return undefined
    },
  }
}

/** Eventually all members store the same statements, or their views would never converge. */
function views(): Checker {
  return {
    name: 'views',
    end(world) {
      const held = world.nodes.map((node) => [...node.held.keys()].toSorted().join())
      if (new Set(held).size === 1) return undefined
      const kinds = world.nodes.map((node) => {
        const all = [...node.held.values()].map(
          ({ kind, digest }) => `${kind} ${digest.slice(0, 4)}`,
        )
        return `${node.index}: ${all.toSorted().join(', ')}`
      })
      return `members hold different statements: ${kinds.join('; ')}`
    },
  }
}

/** The limit on a node's messages per second over the last ten seconds of a stable cluster. */
const MAX_CALM = 60

function bounds(): Checker {
  let before = new Map<SimVoter, number>()
  let sinceMs = 0
  return {
    name: 'bounds',
    tick(world) {
      if (world.nowMs - sinceMs < 10_000) return undefined
      const isCalm = sinceMs - world.wellSinceMs > SETTLED_MS
      const rates = world.nodes.map((node) => (node.told - (before.get(node) ?? 0)) / 10)
      before = new Map(world.nodes.map((node) => [node, node.told]))
      sinceMs = world.nowMs
      const most = Math.max(...rates)
      return isCalm && most > MAX_CALM ? `${most} messages a second` : undefined
    },
  }
}

/**
 * Candidates that cannot win do not use up terms. All roles are counted together, because a voter
 * change raises the terms of all. Faults may waste ten terms, or one in ten in a long run. The term
 * that other roles skip after a voter proposal is not counted, because nobody requested it (see the
 * rule for `highest` in PROTOCOL.md).
 */
function thrift(): Checker {
  let [count, passedOver] = [0, 0]
  let highest = 0
  return {
    name: 'thrift',
    event(world, _node, event) {
      if (event.kind !== 'elected') return undefined
      count += 1
      const { term } = event.mandate.body
      const isLeap = event.role !== 'voters' && term === highest + 2
      if (isLeap && wasAgreedIn(world, highest)) passedOver += 1
      highest = Math.max(highest, term)
      return term - passedOver > count + Math.max(10, count / 10)
        ? `term ${term} of ${event.role} after ${count} elections`
        : undefined
    },
  }
}

/** Whether somebody has agreed to a set of voters that was proposed in this term. */
function wasAgreedIn(world: ElectionWorld, term: number): boolean {
  return world.nodes
    .flatMap(({ held, election }) => [...held.values(), ...(election?.voterSets.agreed ?? [])])
    .some((statement) => statement.kind === 'voters' && statement.body.term === term)
}

export const CHECKERS: readonly (() => Checker)[] = [
  thrift,
  leases,
  terms,
  fences,
  successions,
  stability,
  liveness,
  views,
  bounds,
]

/** Each node's state, for failure reports. */
function tables(world: ElectionWorld): string {
  const who = (id: string | undefined): string =>
    String(world.nodes.find((node) => node.id === id)?.index ?? '-')
  return world.nodes
    .map(({ index, election }) => {
      const { current } = election?.voterSets ?? {}
      const set = current?.voters.map(who).join('') ?? 'none'
      const roles = ['voters', ...world.roles.map(({ name }) => name)].map((role) => {
        const body = election?.mandates.of(role)?.body
        return `${role} ${who(body?.coordinator)}.${body?.term}`
      })
      return `${index}: ${current?.history.slice(0, 4)} v${current?.version} ${set}, ${roles.join(', ')}`
    })
    .join('; ')
}
