// Lists the members that the gate admits, with their SSH keys and mesh addresses. A record's IPv4
// address is signed but still only a claim, so this file also resolves conflicting claims.
import type { Gossip } from '../gossip/core.ts'
import type { Member } from '../gossip/state/member-table.ts'
import { isMeshIpv4, meshIpv6 } from '../identity/mesh-address.ts'
import type { TrustStore } from '../identity/trust/trust-store.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { GateMember } from './key-lists.ts'

export interface MeshNetwork {
  readonly clusterId: Uint8Array
  /** The A of 10.A.0.0/16. */
  readonly ipv4: number
}

/** Sorted by id, without this node. Includes dead members, since failure detection can be wrong. */
export function gateMembers(
  gossip: Gossip,
  trustStore: TrustStore,
  network: MeshNetwork,
): GateMember[] {
  const owners = ipv4Owners(gossip, trustStore, network)
  return [...gossip.memberTable.all()]
    .filter((member) => !member.isSelf && isAuthorised(member, trustStore))
    .flatMap(({ id, record }) => {
      const { sshUserKey: userKey, sshHostKey: hostKey, overlayIpv4: ipv4 = '' } = record.body
      if (userKey === undefined || hostKey === undefined) return []
      const own = owners.get(ipv4) === id ? [ipv4] : []
      return [{ id, userKey, hostKey, addresses: [meshIpv6(network.clusterId, id), ...own] }]
    })
    .toSorted((a, b) => (a.id < b.id ? -1 : 1))
}

/**
 * Assigns each mesh IPv4 address to the oldest member that claims it, ignoring members that left or
 * are quarantined. The result follows from replicated state, so it needs no arbiter, and a newer
 * node cannot take an address by refusing to yield.
 */
export function ipv4Owners(
  { memberTable }: Pick<Gossip, 'memberTable'>,
  trustStore: TrustStore,
  network: MeshNetwork,
): ReadonlyMap<string, NodeId> {
  const owners = new Map<string, NodeId>()
  for (const member of memberTable.all()) {
    const { overlayIpv4: ipv4 = '' } = member.record.body
    if (!isMeshIpv4(network, ipv4) || !isAuthorised(member, trustStore)) continue
    const other = owners.get(ipv4)
    if (other === undefined || isOlder(member.id, other, trustStore)) owners.set(ipv4, member.id)
  }
  return owners
}

/** Compares the dates of first acceptance. The lower id breaks ties. */
export function isOlder(one: NodeId, other: NodeId, trustStore: TrustStore): boolean {
  const [age, otherAge] = [acceptedAt(one, trustStore), acceptedAt(other, trustStore)]
  return age < otherAge || (age === otherAge && one < other)
}

/** Seconds since 1970. A node without a receipt counts as the newest. */
export function acceptedAt(id: NodeId, trustStore: TrustStore): number {
  const dates = trustStore
    .statementsOf(id)
    .flatMap((statement) => (statement.kind === 'receipt' ? statement.body.date : []))
  return Math.min(...dates, Number.MAX_SAFE_INTEGER)
}

function isAuthorised({ id, agreed, record }: Member, trustStore: TrustStore): boolean {
  return (
    agreed !== 'quarantined' &&
    record.body.status === 'here' &&
    trustStore.standing(id) === 'admitted'
  )
}
