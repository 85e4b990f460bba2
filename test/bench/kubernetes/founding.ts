// From three members with the programs mounted to three Ready servers: by hand, then by the role.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { overlayOf, put } from '../../lab/agents.ts'
import type { Environments } from '../../lab/environments.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { until, untilThere } from '../../lab/wait.ts'
import { type Pair, seconds } from '../ratios.ts'

const KUBECTL = '/opt/cluster-os/envs/role.kubernetes/*/bin/kubectl'
const AUTHORITIES = 'pki/ca.* pki/sa.* pki/front-proxy-ca.* pki/etcd/ca.*'

async function untilReady(node: TestNode, listing: string): Promise<void> {
  await until('three servers are Ready', async () => {
    await sleep(1000)
    return (await node.sh(listing)).stdout.match(/ Ready /g)?.length === 3
  })
}

async function byHand([first, ...others]: readonly [TestNode, ...TestNode[]]): Promise<void> {
  await first.read('bash /root/by-hand.sh')
  const authorities = await first.read(`cd /srv/peer && tar c ${AUTHORITIES} | base64`)
  for (const node of others) {
    await put(node, Buffer.from(authorities, 'base64'), '/root/pki.tar')
    await node.read('mkdir /srv/peer && tar xf /root/pki.tar -C /srv/peer')
    await node.read(`bash /root/by-hand.sh ${await overlayOf(first)}`)
  }
  await untilReady(first, `${KUBECTL} --kubeconfig /srv/peer/super-admin.conf get nodes`)
}

/** Leaves the role kubernetes on. */
export async function founding(
  nodes: readonly [TestNode, ...TestNode[]],
  operator: Environments,
): Promise<Pair> {
  const script = readFileSync(join(import.meta.dirname, 'by-hand.sh'))
  for (const node of nodes) {
    await untilThere(node, `test -x ${KUBECTL}`)
    await put(node, script, '/root/by-hand.sh')
  }
  const peer = await seconds(() => byHand(nodes))
  const stop = "systemctl kill --signal KILL 'peer-*'; systemctl stop 'peer-*'"
  await Promise.all(nodes.map((node) => node.read(stop)))
  const ours = await seconds(async () => {
    await operator.operate('config set roles.kubernetes.state on --no-wait')
    await untilReady(operator.node, 'kubectl get nodes -l node-role.kubernetes.io/control-plane')
  })
  return [ours, peer]
}
