// The server set of a role with `servers`, and its next change. Pure functions.
import type { ServerSet } from '../node/published.ts'
import type { ServersSpec } from '../services/service-keys.ts'

/** What a node's controller publishes under `server`. */
export interface ServerReport {
  /** The node may be a server. */
  readonly eligible?: boolean
  /** The id of the set that the data on its disk belongs to; empty if it has none. */
  readonly data?: string
  /** `ID/EPOCH` of the set while its server works. */
  readonly serving?: string
  /** Its server has to be restarted. */
  readonly restart?: boolean
  /** The id of the change that it has accepted. */
  readonly done?: string
  /** A set that the agent did not choose: of an earlier release, or after a recovery. */
  readonly adopt?: ServerSet
}

export interface Candidate {
  readonly id: string
  readonly isUp: boolean
  /** Down for longer than `replace_after`. */
  readonly isLost: boolean
  /** Null: it publishes values without a report, so it runs an earlier version of the role. */
  readonly report: ServerReport | null
}

export interface Pool {
  /** Members that are up or down, in the order in which they are chosen. */
  readonly nodes: readonly Candidate[]
  /** Ids of nodes that have left or were revoked. */
  readonly departed: readonly string[]
  readonly spec: ServersSpec
}

export interface Change {
  readonly id: string
  readonly kind: 'join' | 'leave' | 'restart'
  readonly node: string
}

/** A recovery outranks everything before it, and a set with data one without. */
export function newestSet(sets: readonly (ServerSet | undefined)[]): ServerSet | undefined {
  return sets
    .filter((set) => set !== undefined)
    .toSorted(
      (a, b) =>
        b.epoch - a.epoch ||
        Number(b.founded) - Number(a.founded) ||
        b.serial - a.serial ||
        (b.term ?? 0) - (a.term ?? 0) ||
        Number(a.id > b.id) - Number(a.id < b.id),
    )[0]
}

const isEligible = ({ report }: Candidate): boolean => report?.eligible === true

const membersOf = (set: ServerSet, { nodes }: Pool): Candidate[] =>
  set.members.flatMap((id) => nodes.find((node) => node.id === id) ?? [])

/** The members whose server works. The first is the node that acts. */
export const servingIn = (set: ServerSet, pool: Pool): Candidate[] =>
  membersOf(set, pool).filter(
    ({ isUp, report }) => isUp && report?.serving === `${set.id}/${set.epoch}`,
  )

/** The one change that is due. */
export function proposal(set: ServerSet, pool: Pool): Change | undefined {
  const [members, serving] = [membersOf(set, pool), servingIn(set, pool)]
  const isMixed = pool.nodes.some(({ isUp, report }) => isUp && report === null)
  if (!set.founded || serving.length === 0 || isMixed) return undefined
  const change = (kind: Change['kind'], node: string | undefined): Change | undefined =>
    node === undefined
      ? undefined
      : { id: [set.id, set.epoch, set.serial, kind, node].join('/'), kind, node }
  // A former server has to stop before it can join again.
  const spares = pool.nodes.filter(
    (each) => each.isUp && isEligible(each) && !members.includes(each) && !each.report?.serving,
  )
  const lost = spares.length > 0 ? members.find(({ isLost }) => isLost) : undefined
  const gone = set.members.find((id) => pool.departed.includes(id)) ?? lost?.id
  if (gone !== undefined) return change('leave', gone)
  const isStable = serving.length === set.members.length && set.restarting === undefined
  if (isStable && canGrow(members.filter(isEligible).length, spares.length, pool)) {
    return change('join', spares[0]?.id)
  }
  const leaving = members.find(
    (each) => each.report?.eligible === false && serving.some((other) => other !== each),
  )
  const outdated = isStable ? members.find(({ report }) => report?.restart) : undefined
  return change('leave', leaving?.id) ?? change('restart', outdated?.id)
}

/** Only if the next size can be reached: two servers stop when either dies. */
function canGrow(staying: number, spares: number, { nodes, spec }: Pool): boolean {
  const next = spec.sizes.find(({ size }) => size > staying)
  if (next === undefined) return false
  return staying + spares >= next.size && nodes.filter(isEligible).length >= next.minNodes
}

/** What the role's coordinator records next; undefined if the set stays as it is. */
export function nextSet(
  set: ServerSet | undefined,
  pool: Pool,
  newId: () => string,
): ServerSet | undefined {
  if (set === undefined || isVoid(set, pool)) {
    const founder = pool.nodes.find((each) => each.isUp && isEligible(each))
    // A node of an earlier version may hold a set that has to be adopted.
    if (founder === undefined || pool.nodes.some(({ report }) => report === null)) return undefined
    const epoch = set === undefined ? 0 : set.epoch + 1
    return { id: newId(), epoch, serial: 0, founded: false, members: [founder.id] }
  }
  const serving = servingIn(set, pool)
  const { restarting, ...next } = { ...set, serial: set.serial + 1 }
  if (!set.founded) return serving.length > 0 ? { ...next, founded: true } : undefined
  if (serving.some(({ id, report }) => id === restarting && report?.restart !== true)) return next
  const change = proposal(set, pool)
  if (change === undefined || serving[0]?.report?.done !== change.id) return undefined
  if (change.kind === 'restart') return { ...next, restarting: change.node }
  const others = set.members.filter((id) => id !== change.node)
  if (change.kind === 'join') return { ...next, members: [...others, change.node] }
  const isRestarting = restarting !== undefined && restarting !== change.node
  return { ...next, members: others, ...(isRestarting ? { restarting } : {}) }
}

/** It was never founded and cannot be, or each of its servers has departed or lost its data. */
function isVoid(set: ServerSet, pool: Pool): boolean {
  const members = membersOf(set, pool)
  if (members.some(({ report }) => report?.data === set.id)) return false
  if (!set.founded) return members.every((each) => each.isLost || each.report?.eligible === false)
  return members.every(({ isUp, report }) => isUp && report?.data === '')
}
