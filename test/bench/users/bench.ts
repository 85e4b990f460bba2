// `make bench SUITE=users`: class lists on three nodes with /shared, SLURM and accounting.
//
//   node test/bench/users/bench.ts ROUNDS ROWS [--write]
import assert from 'node:assert/strict'
import { put } from '../../lab/agents.ts'
import { Cluster } from '../../lab/cluster.ts'
import { Environments } from '../../lab/environments.ts'
import { untilThere } from '../../lab/wait.ts'
import { runRows, seconds } from '../ratios.ts'

const LIMIT_MS = 3_600_000

const cluster = await Cluster.start(3, 'users,shared,slurm,accounting')
let operator: Environments
let classes = 0

/** Until every node has all the accounts, and all homes exist. */
async function imported(count: number): Promise<number> {
  const prefix = `class${++classes}x`
  const names = Array.from({ length: count }, (_, at) => `${prefix}${at}`)
  await put(cluster.first, Buffer.from(`Username\n${names.join('\n')}\n`), '/root/class.csv')
  const all = (listing: string): string => `test "$(${listing} | grep -c ^${prefix})" = ${count}`
  const time = await seconds(async () => {
    const { exitCode, stderr } = await operator.operate('user import /root/class.csv --no-invite')
    assert.equal(exitCode, 0, stderr)
    for (const node of cluster.up) {
      await untilThere(
        node,
        `{ ${all('getent passwd')} && ${all('ls /shared/home')}; } || ! sleep 1`,
        LIMIT_MS,
      )
    }
  })
  await cluster.first.read('cluster-os status --wait')
  return time
}

try {
  await cluster.join(...cluster.started.nodes)
  operator = await Environments.on(cluster.first, cluster)
  await cluster.ready('accounting')
  await cluster.ready('shared')
  await runRows('## Class lists', [
    {
      id: 'import',
      title: '300 users are imported, until all can log in',
      peer: 'the same for 30',
      unit: 's',
      target: 3,
      measure: async () => {
        const few = await imported(30)
        return [await imported(300), few]
      },
    },
  ])
} finally {
  await cluster.started.remove()
}
