// When a node may sleep, and when one that has woken has caught up: docs/operate/power.md.
import { isPresent, isUpgrading } from '../node/member-view.ts'
import { briefOf, type Card } from '../node/published.ts'
import { isInGroup } from '../placement/groups.ts'
import { type PlacedMember, reportOf } from '../placement/placement.ts'
import type { RoleSpec } from '../reconciler/assignment.ts'
import { type NodeReason, REMOVAL, type ServiceStatus } from '../rollout/summary.ts'

export interface Situation {
  readonly self: PlacedMember
  readonly members: readonly PlacedMember[]
  readonly works: readonly RoleSpec[]
  readonly services: readonly ServiceStatus[]
  readonly voters: readonly string[]
  /** The roles that this node coordinates. */
  readonly coordinated: readonly string[]
  /** The other members that are up in the subnet of this local address. */
  readonly neighbours: (ipv4: string) => readonly PlacedMember[]
}

const rolesWhere = (
  { services, self }: Situation,
  reasons: (service: ServiceStatus) => readonly NodeReason[],
): string[] =>
  services
    .filter((each) => each.health !== 'paused')
    .filter((each) => reasons(each).some(({ node }) => node === self.name))
    .map(({ role }) => role)

/** In a network without a voter, the member with the lowest id stays to wake the others. */
function hasWaker({ self, voters, neighbours }: Situation, cards: readonly Card[]): boolean {
  const near = cards.flatMap(({ ipv4 }) => neighbours(ipv4))
  return near.some(({ id }) => voters.includes(id) || id < self.id)
}

/** Empty if the node may sleep. */
export function reasonsToStay(now: Situation, cards: readonly Card[]): string[] {
  const { self, members, works, voters, coordinated } = now
  const { choices, artifacts = [], sleep } = self.details?.cluster ?? {}
  const fetched = members.filter(isPresent).flatMap((each) => each.details?.cluster?.fetching ?? [])
  const serving = works.filter(({ role, service }) => {
    const report = reportOf(self, role)
    const isReplica = service?.isSerialStrict === true && report?.state !== undefined
    return isReplica || report?.servers?.members.includes(self.id)
  })
  const groups = Object.entries(choices?.groups ?? {})
    .filter(([, chosen]) => chosen.includes(briefOf(self.id)))
    .map(([name]) => name)
  const unready = rolesWhere(now, ({ pending, failed }) => [...pending, ...failed])
  const rules: [applies: boolean, reason: string][] = [
    [voters.includes(self.id), 'it is a voter'],
    [coordinated.length > 0, `it coordinates ${coordinated.join(', ')}`],
    [serving.length > 0, `it is a server of ${serving.map(({ role }) => role).join(', ')}`],
    [groups.length > 0, `it was chosen for the group ${groups.join(', ')}`],
    [self.details?.maintenance === true, 'it is in maintenance'],
    [sleep?.isWaking === true, 'it is catching up'],
    [unready.length > 0, `it is not ready: ${unready.join(', ')}`],
    [isUpgrading(members), 'the nodes have different packages'],
    [fetched.some((each) => artifacts.includes(each)), 'another node is fetching a file from it'],
    [cards.length === 0, 'it has no wired network card that can wake it'],
    [cards.length > 0 && !hasWaker(now, cards), 'no other node in its network stays up to wake it'],
  ]
  return rules.flatMap(([applies, reason]) => (applies ? [reason] : []))
}

/** Right after a boot, a node's own configuration may be the old one: the others' reports decide. */
export function isCaughtUp(now: Situation, ignoresFailures: boolean): boolean {
  const { self, members, works } = now
  const others = members.filter(
    (each) => isPresent(each) && !each.isSelf && !each.details?.cluster?.sleep?.isWaking,
  )
  const reports = others
    .flatMap(({ details }) => Object.entries(details?.cluster?.roles ?? {}))
    .filter(([, { version }]) => version !== undefined && version !== REMOVAL)
  const isKnown = (role: string): boolean => {
    const work = works.find((each) => each.role === role)
    if (work === undefined || reportOf(self, role) === undefined) return false
    const isSame = reports.some(([name, { version }]) => name === role && version === work.version)
    return isSame || work.pausedUntilMs !== undefined
  }
  const open = rolesWhere(now, ({ pending, failed }) => [
    ...pending,
    ...(ignoresFailures ? [] : failed),
  ])
  // A round that began before this node was back may list it as none of the role's hosts.
  const isBehind = works.some(({ role, version, group, pausedUntilMs }) => {
    const own = reportOf(self, role)
    const isDue = own?.state !== undefined && pausedUntilMs === undefined && isInGroup(self, group)
    return isDue && (own.version !== version || own.isReady !== true)
  })
  if (open.length > 0 || (isBehind && !ignoresFailures)) return false
  return reports.length > 0 && reports.every(([role]) => isKnown(role))
}
