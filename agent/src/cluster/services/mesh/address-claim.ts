// The IPv4 address that this node claims in the overlay: the one that it has, or a hash of its id,
// and another where an older member has that one. Not here: whose an address is
// (cluster/gate/members.ts), and IPv6 addresses, which nobody else can have
// (cluster/identity/mesh-address.ts).

import { ipv4Owners, isOlder, type MeshNetwork } from '../../gate/members.ts'
import type { Gossip } from '../../gossip/core.ts'
import { isMeshIpv4, meshIpv4 } from '../../identity/mesh-address.ts'
import type { TrustStore } from '../../identity/trust/trust-store.ts'

/** `own`: what cos0 has, or what was claimed before. */
export function claimIpv4(
  own: string | undefined,
  gossip: Gossip,
  book: TrustStore,
  network: MeshNetwork,
): string {
  const self = gossip.record.body.nodeId
  const owners = ipv4Owners(gossip, book, network)
  const isTaken = (address: string): boolean => {
    const owner = owners.get(address)
    return owner !== undefined && isOlder(owner, self, book)
  }
  if (own !== undefined && isMeshIpv4(network, own) && !isTaken(own)) return own
  for (let place = 0; ; place++) {
    const address = meshIpv4(network, self, place)
    if (!isTaken(address)) return address
  }
}
