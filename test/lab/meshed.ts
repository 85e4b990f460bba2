// What the labs of the mesh's list check on a node, in a cluster with the site role `counter`.
import { isPresent } from '../../agent/src/cluster/node/member-view.ts'
import { membersOn } from './agents.ts'
import type { Cluster } from './cluster.ts'
import type { TestNode } from './nodes.ts'
import { until, untilThere } from './wait.ts'

const SETS = 'nft list set inet cluster_os members_ip; nft list set inet cluster_os members_ip6'

export async function selfOf(node: TestNode): Promise<{ id: string; key: string }> {
  const { id = '', wireguardKey = '' } = (await membersOn(node)).find(({ isSelf }) => isSelf) ?? {}
  return { id, key: wireguardKey }
}

/** Until each node reaches `member` by its name, and has its LAN address in the firewall. */
export async function untilKnown(nodes: readonly TestNode[], member: TestNode): Promise<void> {
  const isNamed = `grep -q '^10\\..* ${member.name}$' /etc/hosts && ping -c1 -W1 ${member.name}`
  for (const node of nodes)
    await untilThere(node, `${isNamed} && (${SETS}) | grep -wF ${member.ipv4}`)
}

/** Until no node has the tunnel, the name or the LAN address of `member`. */
export async function untilGone(nodes: readonly TestNode[], member: TestNode, key: string) {
  const all = `wg show cos0 peers; cat /etc/cluster-os/wireguard/cos0.conf /etc/hosts; ${SETS}`
  const traces = `-e '${key}' -e ${member.name} -e ${member.ipv4}`
  for (const node of nodes) await untilThere(node, `! (${all}) | grep -wF ${traces}`)
}

export async function untilCounterAnswers(nodes: readonly TestNode[]): Promise<void> {
  for (const node of nodes)
    await untilThere(node, "timeout 2 bash -c '</dev/tcp/counter.service.internal/8080'")
}

export async function untilPresent({ first, up }: Cluster): Promise<void> {
  const count = async (): Promise<number> => (await membersOn(first)).filter(isPresent).length
  await until(`${up.length} members are up`, async () => (await count()) === up.length)
}
