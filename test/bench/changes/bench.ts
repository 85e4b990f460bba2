// `make bench SUITE=changes`: what a new user and a death cost, on three nodes with all services.
//
//   node test/bench/changes/bench.ts ROUNDS ROWS [--write]
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ensurePackage } from '../../../lab/agents.ts'
import { ROOT } from '../../../lab/site.ts'
import { $ } from '../../../tooling/command.ts'
import { askHub } from '../../lab/hub-login.ts'
import { converge } from '../../lab/kubernetes.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { type ReleaseLab, startRelease } from '../../lab/release-lab.ts'
import { releasedCheckout } from '../../lab/released.ts'
import { until } from '../../lab/wait.ts'
import { isChosen, type Pair, type Row, runRows, seconds } from '../ratios.ts'
import { median } from '../report.ts'
import { usageOf } from '../room/usage.ts'
import { failover, inOrder } from '../slurm/failover.ts'
import { PEER, startPeer } from '../slurm/peer.ts'

const RELEASE = '6eadeac7'
const IDLE_S = 15
const QUIET_S = 5
const rounds = isChosen('user') || isChosen('cpu') ? Number(process.argv[2]) : 0

async function untilNoRound(nodes: readonly TestNode[]): Promise<void> {
  for (let quietS = 0; quietS < QUIET_S; await sleep(1000)) {
    const lists = await Promise.all(nodes.map((node) => $`docker top ${node.container}`))
    quietS = lists.some(({ stdout }) => stdout.includes(' coordinate ')) ? 0 : quietS + 1
  }
}

/** For each user: the time of `user add --wait`, and the CPU above idle until all rounds are over. */
async function addUsers({ cluster: { up }, home }: ReleaseLab, checkout: string) {
  const used = async (work: () => Promise<unknown>): Promise<[cpuS: number, totalS: number]> => {
    const before = await usageOf(up)
    const totalS = await seconds(work)
    return [(await usageOf(up)).cpuS - before.cpuS, totalS]
  }
  const found = { user: [] as number[], cpu: [] as number[] }
  await untilNoRound(up)
  for (let round = 0; round < rounds; round++) {
    const [idleCpuS, idleS] = await used(() => sleep(1000 * IDLE_S))
    const [cpuS, totalS] = await used(async () => {
      found.user.push(
        await seconds(() => home.signed(checkout, 'user', 'add', `u${round}`, '--wait')),
      )
      await untilNoRound(up)
    })
    found.cpu.push(cpuS - (totalS * idleCpuS) / idleS)
  }
  return found
}

/** One lab after the other, as two would starve each other. */
async function usersOfRelease(): ReturnType<typeof addUsers> {
  const release = await releasedCheckout(RELEASE)
  const old = await startRelease(release)
  try {
    return await addUsers(old, release.folder)
  } finally {
    await old.cluster.started.remove()
  }
}

const theirs = rounds === 0 ? undefined : await usersOfRelease()
const shared = mkdtempSync(join(tmpdir(), 'cluster-os-bench-'))
chmodSync(shared, 0o755)
const lab = await startRelease({ folder: ROOT, deb: await ensurePackage() }, { shared })
const { cluster } = lab
const failovers: number[] = []

async function slurmDeath(): Promise<Pair> {
  await converge(cluster.first)
  await startPeer(await inOrder(cluster))
  const pair = (await failover(cluster, 'env', `env ${PEER}`)) as [number, number]
  failovers.push(pair[0])
  return pair
}

async function hubDeath(): Promise<Pair> {
  if (failovers.length === 0) await slurmDeath()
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
  return [backS, median(failovers)]
}

try {
  const ours = await addUsers(lab, ROOT)
  const userRow = (id: 'user' | 'cpu', title: string): Row => {
    const measure = async (): Promise<Pair> => [Number(ours[id].pop()), Number(theirs?.[id].pop())]
    return { id, title, peer: RELEASE, unit: 's', target: 0.2, measure }
  }
  await runRows('## Changes and deaths', [
    userRow('user', '`user add --wait`'),
    userRow('cpu', 'its CPU above idle, on all nodes'),
    {
      id: 'failover',
      title: "SLURM's leader dies, until a new job has run",
      peer: 'backup controller, `SlurmctldTimeout=10`',
      unit: 's',
      target: 0.7,
      measure: slurmDeath,
    },
    {
      id: 'hub',
      title: "the hub's node dies, until a login works",
      peer: 'our `failover`',
      unit: 's',
      target: 2,
      measure: hubDeath,
    },
  ])
} finally {
  await cluster.started.remove()
  rmSync(shared, { recursive: true, force: true })
}
