// Anti-spoofing rules that drop packets with a mesh source address unless they arrive on the mesh
// interface or loopback. The gate's service creates and removes this nftables table.
import { meshNetwork } from '../identity/mesh-address.ts'
import { prefixText } from '../identity/mesh-prefix.ts'
import type { MeshNetwork } from './members.ts'

/** Also in agent/package/cluster-os-gate.service, which removes it. */
export const FIREWALL_TABLE = 'cluster_os_gate'

/** A script for `nft -f` that replaces the table atomically. */
export function firewallRules({ clusterId, ipv4 }: MeshNetwork, interfaceName: string): string {
  return `# Written by the agent of Cluster-OS; see docs/reference/gate.md.
table inet ${FIREWALL_TABLE}
delete table inet ${FIREWALL_TABLE}
table inet ${FIREWALL_TABLE} {
  chain senders {
    type filter hook prerouting priority raw; policy accept;
    iifname { "lo", "${interfaceName}" } accept
    ip6 saddr ${meshNetwork(clusterId)} drop
    ip saddr ${prefixText(ipv4)} counter drop
  }
}
`
}
