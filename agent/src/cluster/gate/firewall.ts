// The overlay's addresses are good as a sender's only on the overlay's own interface: a table of
// nftables of our own says so, which the service of the gate makes and removes. Not here: any other
// rule of the machine.
import { meshNetwork } from '../identity/mesh-address.ts'
import { prefixText } from '../identity/mesh-prefix.ts'
import type { MeshNetwork } from './members.ts'

/** Also in agent/package/cluster-os-gate.service, which removes it. */
export const FENCE_TABLE = 'cluster_os_gate'

/** For `nft -f`: in the place of the one that is there, in one step. */
export function fenceRules({ clusterId, ipv4 }: MeshNetwork, interfaceName: string): string {
  return `# Written by the agent of Cluster-OS; see docs/reference/gate.md.
table inet ${FENCE_TABLE}
delete table inet ${FENCE_TABLE}
table inet ${FENCE_TABLE} {
  chain senders {
    type filter hook prerouting priority raw; policy accept;
    iifname { "lo", "${interfaceName}" } accept
    ip6 saddr ${meshNetwork(clusterId)} drop
    ip saddr ${prefixText(ipv4)} counter drop
  }
}
`
}
