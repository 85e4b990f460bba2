// `make bench SUITE=hub`: the hub's failover beside SLURM's, on three nodes with all services.
//
//   node test/bench/hub/bench.ts ROUNDS ROWS [--write]
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ensurePackage } from '../../../lab/agents.ts'
import { ROOT } from '../../../lab/site.ts'
import { askHub } from '../../lab/hub-login.ts'
import { converge } from '../../lab/kubernetes.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { startRelease } from '../../lab/release-lab.ts'
import { until } from '../../lab/wait.ts'
import { type Pair, runRows, seconds } from '../ratios.ts'
import { failover, inOrder } from '../slurm/failover.ts'
import { PEER, startPeer } from '../slurm/peer.ts'

const shared = mkdtempSync(join(tmpdir(), 'cluster-os-bench-'))
chmodSync(shared, 0o755)
const lab = await startRelease({ folder: ROOT, deb: await ensurePackage() }, { shared })
const { cluster } = lab
let slurmS: number | undefined

async function slurmDeath(): Promise<number> {
  await converge(cluster.first)
  await startPeer(await inOrder(cluster))
  const [ours] = await failover(cluster, 'env', `env ${PEER}`)
  return Number(ours)
}

async function hubDeath(): Promise<Pair> {
  slurmS ??= await slurmDeath()
  await cluster.ready('kubernetes')
  await converge(cluster.first)
  await inOrder(cluster)
  const name = await cluster.first.read(
    'kubectl -n jupyter get endpointslices -o jsonpath={.items[0].endpoints[0].nodeName}',
  )
  const host = cluster.up.find((node) => node.name === name) as TestNode
  await cluster.kill(host)
  const probe = 'timeout 1 busybox wget -qO- http://10.43.0.80:8081/hub/health'
  const logIn = () => cluster.first.read(probe).then(() => askHub(cluster.first))
  const backS = await seconds(() => until('a login', () => logIn().then(Boolean, () => false)))
  await cluster.restart(host)
  return [backS, slurmS]
}

try {
  await runRows("## The hub's failover", [
    {
      id: 'hub',
      title: "the hub's node dies, until a login works",
      peer: "SLURM's failover",
      unit: 's',
      target: 2,
      measure: hubDeath,
    },
  ])
} finally {
  await cluster.started.remove()
  rmSync(shared, { recursive: true, force: true })
}
