// Chooses this node's IPv4 address in the mesh: its current one, or else one hashed from its id. If
// an older member owns that address, the node takes the next candidate.

import { ipv4Owners, isOlder, type MeshNetwork } from '../../gate/members.ts'
import type { Gossip } from '../../gossip/core.ts'
import { isMeshIpv4, meshIpv4 } from '../../identity/mesh-address.ts'
import type { TrustStore } from '../../identity/trust/trust-store.ts'

/** `own` is the address of cos0, or else the previous claim. */
export function claimIpv4(
  own: string | undefined,
  gossip: Gossip,
  trustStore: TrustStore,
  network: MeshNetwork,
): string {
  const self = gossip.record.body.nodeId
  const owners = ipv4Owners(gossip, trustStore, network)
  const isTaken = (address: string): boolean => {
    const owner = owners.get(address)
    return owner !== undefined && isOlder(owner, self, trustStore)
  }
  if (own !== undefined && isMeshIpv4(network, own) && !isTaken(own)) return own
  for (let place = 0; ; place++) {
    const address = meshIpv4(network, self, place)
    if (!isTaken(address)) return address
  }
}
