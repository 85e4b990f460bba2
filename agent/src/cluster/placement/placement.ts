// Where everything is: each member's name and groups, and each service's leader and address. A pure
// function of the configuration and of what members have signed, so all members get the same
// result.
import { createHash } from 'node:crypto'
import type { Groups } from '../config/groups.ts'
import { groupName } from '../node/live-inventory.ts'
import { isPresent, type MemberView } from '../node/member-view.ts'
import type { Choices, LeaderClaim, RoleReport } from '../node/published.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { RoleSpec } from '../reconciler/assignment.ts'
import { groupsOf, isInGroup, type Selectable } from './groups.ts'
import { assignNames } from './names.ts'

export type PlacedMember = MemberView & { readonly name: string }

export interface Leader {
  readonly member: PlacedMember
  readonly claim: LeaderClaim
}

export interface Placement {
  readonly members: readonly PlacedMember[]
  /** The groups of the configuration and of services, whether they have members or not. */
  readonly groups: readonly string[]
  /** By role; only leaders that are up. */
  readonly leaders: ReadonlyMap<string, Leader>
  /** By role. */
  readonly addresses: ReadonlyMap<string, string>
}

export interface PlacementInput {
  readonly members: readonly MemberView[]
  readonly works: readonly RoleSpec[]
  readonly groups: Groups
  readonly choices: Choices | undefined
  readonly acceptedAt: (id: NodeId) => number
  /** The newest election of a role. */
  readonly mandateOf: (role: string) => { term: number; coordinator: NodeId } | undefined
}

export const reportOf = ({ details }: MemberView, role: string): RoleReport | undefined =>
  details?.cluster?.roles?.[role]

export function selfIn({ members }: Placement): PlacedMember {
  const self = members.find(({ isSelf }) => isSelf)
  if (self === undefined) throw new Error('a node is among its own members')
  return self
}

export const selectable = ({ id, name, details }: PlacedMember): Selectable => ({
  id,
  name,
  labels: details?.labels ?? {},
})

/** The name by which members reach a role's address. */
export const serviceName = (role: string): string => `${role}.service.internal`

const leaderGroup = (role: string): string => `${groupName(role)}_leader`

export function place(input: PlacementInput): Placement {
  const { works, choices } = input
  const led = works.filter(({ service }) => service?.leader !== undefined)
  const nodeRoles = works.flatMap(({ service }) => [
    service?.nodeRole,
    service?.leader?.nodeRole,
    ...(service?.publishedRoles ?? []),
  ])
  const groups = [
    ...Object.keys(input.groups),
    ...led.map(({ role }) => leaderGroup(role)),
    ...nodeRoles.filter((name) => name !== undefined).map(groupName),
  ]
  const roles = [...works.map(({ role }) => role), ...input.members.flatMap((each) => each.roles)]
  const reserved = new Set(['all', 'ungrouped', 'gpu', ...groups, ...roles.map(groupName)])
  const names = assignNames(input.members, input.acceptedAt, (name) => reserved.has(name))
  const named = input.members.map((member): PlacedMember => {
    const own = { ...member, name: names.get(member.id) ?? member.hostname }
    return { ...own, groups: groupsOf(selectable(own), input.groups, choices) }
  })
  const addresses = addressesOf(led, named)
  const newest = new Map(led.map(({ role }) => [role, newestClaim(role, named, input)]))
  const members = named.map((member): PlacedMember => {
    const leads = led.filter(({ role }) => newest.get(role)?.member.id === member.id)
    const more = [
      ...works
        .filter(({ group }) => isInGroup(member, group))
        .map((work) => work.service?.nodeRole),
      ...works.flatMap(({ role, service }) =>
        service?.publishedRoles?.filter((name) =>
          reportOf(member, role)?.nodeRoles?.includes(name),
        ),
      ),
      ...(isPresent(member) ? leads.map(({ service }) => service?.leader?.nodeRole) : []),
    ].filter((name) => name !== undefined)
    // A leader that is considered dead keeps the address until another claims it: it may only be
    // slow.
    const serviceAddresses = leads.flatMap(({ role }) => addresses.get(role) ?? [])
    return {
      ...member,
      roles: [...new Set([...member.roles, ...more])],
      groups: [...(member.groups ?? []), ...leads.map(({ role }) => leaderGroup(role))],
      ...(serviceAddresses.length === 0 ? {} : { serviceAddresses }),
    }
  })
  const leaders = [...newest].flatMap(([role, leader]) =>
    leader !== undefined && isPresent(leader.member) ? [[role, leader] as const] : [],
  )
  return { members, groups, leaders: new Map(leaders), addresses }
}

/** The claim of the highest term. Nobody can claim a term that no election has reached. */
function newestClaim(
  role: string,
  members: readonly PlacedMember[],
  { mandateOf }: PlacementInput,
): Leader | undefined {
  const { term = 0, coordinator } = mandateOf(role) ?? {}
  const claims = members.flatMap((member) => {
    const claim = reportOf(member, role)?.lead
    if (claim === undefined || !member.mayCoordinate || member.state === 'left') return []
    const isProven = claim.term < term || (claim.term === term && member.id === coordinator)
    // An election may reach a member after the claim does: a running leader stays one meanwhile.
    if (isProven) return [{ member, claim }]
    return member.id === coordinator ? [{ member, claim: { ...claim, term } }] : []
  })
  const [newest] = claims.toSorted(
    (a, b) => b.claim.term - a.claim.term || (a.member.id < b.member.id ? -1 : 1),
  )
  return newest?.claim.phase === 'released' ? undefined : newest
}

/** Each address is a hash of the role's name, rehashed if the address is taken. */
function addressesOf(
  led: readonly RoleSpec[],
  members: readonly MemberView[],
): Map<string, string> {
  const prefix = members[0]?.overlayNetwork.split('.').slice(0, 2).join('.')
  const taken = new Set(members.map(({ overlayIpv4 }) => overlayIpv4))
  const roles = led.filter(({ service }) => service?.leader?.hasAddress).map(({ role }) => role)
  const addresses = new Map<string, string>()
  for (const role of roles.toSorted()) {
    for (let place = 0; !addresses.has(role); place++) {
      const digest = createHash('sha256').update(`cluster-os/1 service ${place} ${role}`).digest()
      const host = 1 + (digest.readUInt32BE() % 65_534)
      const address = `${prefix}.${host >>> 8}.${host & 255}`
      if (!taken.has(address)) addresses.set(role, address)
      taken.add(address)
    }
  }
  return addresses
}
