// What an agent tells about members to people and programs: one shape, used by the control socket,
// `members --json` and the live inventory. Names and details are of others: shown, never believed.
// Not here: how it is shown (commands/).
import { ipv4Owners, type MeshNetwork } from '../gate/members.ts'
import type { Gossip } from '../gossip/core.ts'
import { type Member, twinAddresses } from '../gossip/state/member-table.ts'
import type { MemberState } from '../gossip/state/types.ts'
import { isUnderstood } from '../gossip/state/version.ts'
import { meshIpv6 } from '../identity/mesh-address.ts'
import { prefixText } from '../identity/mesh-prefix.ts'
import type { TrustStore } from '../identity/trust/trust-store.ts'
import { addressKey } from '../protocol/encoding/address.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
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
  /** Of the other machine, while two use its identity. */
  readonly twinAddresses?: readonly string[]
  readonly boot: number
  readonly incarnation: number
  /** Those that its seed allows. */
  readonly roles: readonly string[]
  readonly mayCoordinate: boolean
  readonly health: readonly string[]
  /** Undefined while another has the one that it claims, or it is out. */
  readonly overlayIpv4?: string
  readonly overlayIpv6: string
  /** `10.77.0.0/16`: where IPv4 addresses of the overlay are. */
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
  book: TrustStore,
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
    roles: allowedRoles(body.roles, member.id, book),
    mayCoordinate: book.mayCoordinate(member.id),
    ...(twins.length === 0 ? {} : { twinAddresses: twins.map(addressKey) }),
    health: [
      ...words.map(([, word]) => word),
      ...(details?.maintenance === true ? ['in maintenance'] : []),
      ...(details?.cluster?.sleep?.isWaking === true ? ['catching up'] : []),
      ...(isUnderstood(body) ? [] : ['other protocol version']),
    ],
    ...(owners.get(overlayIpv4) === member.id ? { overlayIpv4 } : {}),
    overlayIpv6: meshIpv6(network.clusterId, member.id),
    overlayNetwork: prefixText(network.ipv4),
    ...(body.wireguardKey === undefined ? {} : { wireguardKey: base64(body.wireguardKey) }),
    ...(body.agentDigest === undefined ? {} : { agentDigest: hex(body.agentDigest) }),
    ...(details === undefined ? {} : { details }),
  }
}

/** A record says what its node wants to be, and its seed what it may be. */
function allowedRoles(roles: readonly string[], id: NodeId, book: TrustStore): readonly string[] {
  const allowed = book.rolesOf(id)
  return allowed === undefined ? roles : roles.filter((role) => allowed.includes(role))
}

/** All members, by hostname and then by id. */
export function memberViews(gossip: Gossip, book: TrustStore, network: MeshNetwork): MemberView[] {
  const owners = ipv4Owners(gossip, book, network)
  return [...gossip.roster.all()]
    .map((member) => memberView(member, gossip, book, network, owners))
    .toSorted((a, b) => compare(a.hostname, b.hostname) || compare(a.id, b.id))
}

/** Alive or suspect: it can be worked on. */
export const isPresent = ({ state }: Pick<MemberView, 'state'>): boolean =>
  state === 'alive' || state === 'suspect'

/** Without this node. Who hears nobody any more suspects all others, and then holds them dead. */
export function heardMembers(gossip: Gossip): NodeId[] {
  const heard = gossip.roster.living().filter((member) => gossip.stateOf(member) === 'alive')
  return heard.map(({ id }) => id)
}

/** There are others, who have not left, and none is heard. */
export function isCutOff(gossip: Gossip): boolean {
  const states = new Set([...gossip.roster.all()].map((member) => gossip.stateOf(member)))
  return (states.has('suspect') || states.has('dead')) && heardMembers(gossip).length === 0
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
