// The description of a member that the control socket, `members --json` and the live inventory
// share. Names and details come from other nodes, and are untrusted.
import { ipv4Owners, type MeshNetwork } from '../gate/members.ts'
import type { Gossip } from '../gossip/core.ts'
import { type Member, twinAddresses } from '../gossip/state/member-table.ts'
import type { MemberState } from '../gossip/state/types.ts'
import { isCompatible } from '../gossip/state/version.ts'
import { meshIpv6 } from '../identity/mesh-address.ts'
import { prefixText } from '../identity/mesh-prefix.ts'
import type { TrustStore } from '../identity/trust/trust-store.ts'
import { addressKey } from '../protocol/encoding/address.ts'
import { type NodeId, shortOf } from '../protocol/encoding/node-id.ts'
import { type Details, readDetails } from './parse-details.ts'

export interface MemberView {
  readonly id: NodeId
  readonly short: string
  readonly isSelf: boolean
  readonly state: MemberState | 'asleep'
  readonly hostname: string
  /** Unique in the cluster: the hostname, with a suffix where an older member has the same. */
  readonly name?: string
  /** The groups of the configuration that it is in, and `ROLE_leader` for each role it leads. */
  readonly groups?: readonly string[]
  /** The addresses of the roles that it leads. */
  readonly serviceAddresses?: readonly string[]
  readonly addresses: readonly string[]
  /** During an identity conflict, the addresses of the other machine. */
  readonly twinAddresses?: readonly string[]
  readonly boot: number
  readonly incarnation: number
  /** The roles in its record that its seed allows. */
  readonly roles: readonly string[]
  readonly mayCoordinate: boolean
  readonly health: readonly string[]
  /** Undefined if another member owns the address that it claims, or it left or is quarantined. */
  readonly overlayIpv4?: string
  readonly overlayIpv6: string
  /** The mesh's IPv4 network, such as `10.77.0.0/16`. */
  readonly overlayNetwork: string
  readonly wireguardKey?: string
  readonly agentDigest?: string
  /** Undefined until it was fetched. */
  readonly details?: Details
}

const HEALTH_WORDS = {
  isLoaded: 'loaded',
  isShortOfMemory: 'short of memory',
  isShortOfDisk: 'short of disk',
  hasFailedUnits: 'failed units',
  isClockOff: 'clock not synchronised',
  isUnhealthy: 'unhealthy',
} as const

function memberView(
  member: Member,
  gossip: Gossip,
  trustStore: TrustStore,
  network: MeshNetwork,
  owners: ReadonlyMap<string, NodeId>,
): MemberView {
  const { body } = member.record
  const health = body.health
  const words = Object.entries(HEALTH_WORDS).filter(
    ([name]) => health?.[name as keyof typeof HEALTH_WORDS] === true,
  )
  const twins = twinAddresses(member)
  const details = readDetails(gossip.latestDetailsOf(member))
  const { overlayIpv4 = '' } = body
  return {
    id: member.id,
    short: member.short,
    isSelf: member.isSelf,
    state: gossip.stateOf(member),
    hostname: body.hostname ?? '',
    addresses: body.addresses.map(addressKey),
    boot: body.boot,
    incarnation: body.incarnation,
    roles: allowedRoles(body.roles, member.id, trustStore),
    mayCoordinate: trustStore.mayCoordinate(member.id),
    ...(twins.length === 0 ? {} : { twinAddresses: twins.map(addressKey) }),
    health: [
      ...words.map(([, word]) => word),
      ...(details?.maintenance === true ? ['in maintenance'] : []),
      ...(details?.cluster?.sleep?.isWaking === true ? ['catching up'] : []),
      ...(isCompatible(body) ? [] : ['other protocol version']),
    ],
    ...(owners.get(overlayIpv4) === member.id ? { overlayIpv4 } : {}),
    overlayIpv6: meshIpv6(network.clusterId, member.id),
    overlayNetwork: prefixText(network.ipv4),
    ...(body.wireguardKey === undefined ? {} : { wireguardKey: base64(body.wireguardKey) }),
    ...(body.agentDigest === undefined ? {} : { agentDigest: hex(body.agentDigest) }),
    ...(details === undefined ? {} : { details }),
  }
}

/** A member of which only the name is left. */
export function absentView(
  { id, name }: { readonly id: NodeId; readonly name: string },
  trustStore: TrustStore,
  network: MeshNetwork,
): MemberView {
  return {
    id,
    short: shortOf(id),
    isSelf: false,
    state: 'dead',
    hostname: name,
    name,
    addresses: [],
    boot: 0,
    incarnation: 0,
    roles: [],
    mayCoordinate: trustStore.mayCoordinate(id),
    health: [],
    overlayIpv6: meshIpv6(network.clusterId, id),
    overlayNetwork: prefixText(network.ipv4),
  }
}

/** Filters the roles that a node requests by those that its seed allows. */
function allowedRoles(
  roles: readonly string[],
  id: NodeId,
  trustStore: TrustStore,
): readonly string[] {
  const allowed = trustStore.rolesOf(id)
  return allowed === undefined ? roles : roles.filter((role) => allowed.includes(role))
}

/** All members, by hostname and then by id. */
export function memberViews(
  gossip: Gossip,
  trustStore: TrustStore,
  network: MeshNetwork,
): MemberView[] {
  const owners = ipv4Owners(gossip, trustStore, network)
  return [...gossip.memberTable.all()]
    .map((member) => memberView(member, gossip, trustStore, network, owners))
    .toSorted((a, b) => compare(a.hostname, b.hostname) || compare(a.id, b.id))
}

export const isPresent = ({ state }: Pick<MemberView, 'state'>): boolean =>
  state === 'alive' || state === 'suspect'

/** The other members that are alive and not suspect. An isolated node soon has none. */
export function aliveMembers(gossip: Gossip): NodeId[] {
  const heard = gossip.memberTable.living().filter((member) => gossip.stateOf(member) === 'alive')
  return heard.map(({ id }) => id)
}

/** Whether some other members are suspect or dead, and none is alive. */
export function isCutOff(gossip: Gossip): boolean {
  const states = new Set([...gossip.memberTable.all()].map((member) => gossip.stateOf(member)))
  return (states.has('suspect') || states.has('dead')) && aliveMembers(gossip).length === 0
}

function compare(a: string, b: string): number {
  if (a === b) return 0
  return a < b ? -1 : 1
}

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64')
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')

/** The members that are up do not all have the same package. */
export const isUpgrading = (members: readonly MemberView[]): boolean =>
  new Set(members.filter(isPresent).map(({ agentDigest }) => agentDigest)).size > 1
