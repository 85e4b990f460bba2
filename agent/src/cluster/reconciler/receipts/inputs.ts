// The inputs of a role's play on this node, each with a name and a digest. A receipt holds those
// that the play has read (receipt.ts). `runs` shows the names.
import { hash } from 'node:crypto'
import { groupName, tunnelHosts } from '../../node/live-inventory.ts'
import { isPresent, type MemberView } from '../../node/member-view.ts'
import { MESH } from '../../services/builtin-roles.ts'
import type { PlaybookView, PlayStatus, RoleSpec } from '../assignment.ts'

/** Digests by name. */
export type Inputs = Readonly<Record<string, string>>

export interface ClusterInputs {
  readonly self: MemberView
  readonly members: readonly MemberView[]
  /** The groups of the configuration and of services. */
  readonly groups: readonly string[]
  readonly works: readonly RoleSpec[]
}

const known = new WeakMap<object, string>()

/** Several roles share a long list, such as that of the users. */
function digestOf(value: unknown): string {
  const make = (): string => hash('sha256', JSON.stringify(value ?? null)).slice(0, 16)
  if (typeof value !== 'object' || value === null) return make()
  const digest = known.get(value) ?? make()
  known.set(value, digest)
  return digest
}

const digestsOf = (values: object): Inputs =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, digestOf(value)]))

const hasGpu = ({ details }: MemberView): boolean => (details?.gpus?.length ?? 0) > 0

// The next three functions cover what node/live-inventory.ts takes from a member.
const tunnelOf = (member: MemberView): unknown => [
  member.id,
  member.wireguardKey,
  member.overlayIpv4,
  tunnelHosts(member.addresses),
]
const hostOf = (member: MemberView): unknown => [
  tunnelOf(member),
  member.name,
  member.details?.labels ?? {},
  hasGpu(member),
]
const groupsOf = ({ roles, groups }: MemberView): unknown => [roles, groups]

/** The inputs that come from the inventory. They are the same for all roles. */
export function inventoryInputs({ self, members, groups }: ClusterInputs): Inputs {
  const sorted = members.toSorted((a, b) => (a.id < b.id ? -1 : 1))
  const peers = sorted.filter((each) => isPresent(each) || ['dead', 'asleep'].includes(each.state))
  const own = [...(self.roles ?? []).map(groupName), ...(self.groups ?? [])]
  return digestsOf({
    'this node': hostOf(self),
    group_names: groupsOf(self),
    ...Object.fromEntries(own.map((name) => [`group ${name}`, true])),
    groups,
    members: sorted.filter(isPresent).map((each) => [hostOf(each), groupsOf(each)]),
    cluster_os_peers: peers.map(tunnelOf),
    cluster_os_service_addresses: sorted.flatMap(({ id, serviceAddresses: own }) =>
      own ? [[id, own]] : [],
    ),
  })
}

export const isBuiltInService = ({ role, bundle }: RoleSpec): boolean =>
  bundle === undefined && role !== MESH

/** Built-in services work over the mesh. A new LAN address concerns only a play that reads it. */
const addressApart = (self: MemberView): object => ({
  'this node': hostOf({ ...self, addresses: [] }),
  ansible_host: tunnelHosts(self.addresses)[0],
})

export function roleInputs(work: RoleSpec & PlaybookView, { self, works }: ClusterInputs): Inputs {
  const { cluster_os_secrets: secrets, ...local }: Record<string, unknown> = work.localData ?? {}
  if (work.service?.isRerunOnPublish === false) delete local['cluster_os_published']
  if (work.service?.followsUsers) delete local['cluster_os_users']
  const earlier = (work.service?.after ?? []).map((name) => {
    const { bundle, vars, group } = works.find(({ role }) => role === name) ?? {}
    return [`role ${name}`, [bundle, vars, group]]
  })
  const on = (local['cluster_os_roles'] ?? []) as readonly string[]
  return digestsOf({
    ...work.data,
    ...local,
    ...Object.fromEntries(on.map((name) => [`cluster_os_roles:${name}`, true])),
    ...Object.fromEntries(earlier),
    ...(isBuiltInService(work) && addressApart(self)),
    files: [work.bundle, local['cluster_os_artifacts']],
    vars: work.vars,
    // Only a visit brings them, and controllers need them too.
    secrets: [secrets, work.secrecy?.secret, work.secrecy?.without],
    leadership: work.data?.['cluster_os_leader'] === self.name,
  })
}

/** What a coordinator and a member compare before a play: `ALL.ROLE`, with and without members. */
export function agreementOf(work: RoleSpec & PlaybookView, inventory: Inputs): string {
  const role = digestOf([work.version, work.data])
  return `${digestOf([role, inventory['members'], inventory['cluster_os_peers']])}.${role}`
}

/** Whether a member accepts the coordinator's agreement. */
export function isAgreed({ agreement, ignoresMembers }: PlayStatus, offered: unknown): boolean {
  if (agreement === undefined || typeof offered !== 'string') return false
  return agreement === offered || (ignoresMembers === true && roleOf(agreement) === roleOf(offered))
}

const roleOf = (agreement: string): string => agreement.slice(agreement.indexOf('.') + 1)

/** The inputs that depend on which members this node knows. */
export const MEMBER_INPUTS = [
  'members',
  'groups',
  'group_names',
  'cluster_os_peers',
  'cluster_os_service_addresses',
  'cluster_os_hosts',
  'cluster_os_groups',
  'cluster_os_departed',
  'cluster_os_published',
]

const VARIABLE = /^(?:cluster_os_|group |(?:group_names|groups|members|ansible_host)$)/

/** An input that no variable stands for counts as read by every play. */
export const isAlwaysRead = (input: string): boolean => !VARIABLE.test(input)

/** The inputs behind the variables that a play has looked up, whether they were defined or not. */
export function inputsRead(variables: Iterable<string>): string[] {
  const names = [...variables].flatMap((name) => {
    if (name.endsWith(':')) return []
    if (name === 'groups' || name === 'hostvars') return ['members', 'groups']
    if (name.startsWith('group_names:')) return [name.replace('group_names:', 'group ')]
    return /^(?:cluster_os_|group_names$|ansible_host$)/.test(name) ? [name] : []
  })
  return [...new Set(names)]
}
