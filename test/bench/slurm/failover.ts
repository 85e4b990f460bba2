// The death of SLURM's leader, for the suites that time it.
import { type Cluster } from '../../lab/cluster.ts'
import type { TestNode } from '../../lab/nodes.ts'
import { untilThere } from '../../lab/wait.ts'
import { timed } from '../ratios.ts'

/** The leader first. */
export async function inOrder(cluster: Cluster): Promise<[TestNode, TestNode, TestNode]> {
  await cluster.ready('slurm', ({ copies }) => copies === 3)
  const leader = await cluster.leaderOf('slurm')
  return [leader, ...cluster.up.filter((node) => node !== leader)] as [TestNode, TestNode, TestNode]
}

/** Seconds until a new job has run, for each of `slurms`: the words before its commands. */
export async function failover(cluster: Cluster, ...slurms: readonly string[]): Promise<number[]> {
  const [leader, , survivor] = await inOrder(cluster)
  // A controller that has run no job has saved no nodes, and its successor would wait for them.
  for (const slurm of slurms) await survivor.read(`cd /tmp; ${slurm} srun -N3 true`)
  const waiting = 'sbatch --begin now+1hour --job-name waiting --output /dev/null --wrap true'
  for (const slurm of slurms) await survivor.read(`cd /tmp; ${slurm} ${waiting}`)
  await survivor.read('sleep 10')
  await cluster.kill(leader)
  // New attempts each half second, so that no client's own back-off is measured.
  const job = (slurm: string, done: string): string =>
    `rm -f ${done}; until test -e ${done}; do { ${slurm} timeout 5 srun -w ${survivor.name} --overlap touch ${done} & } 2>/dev/null; sleep 0.5; done`
  const times = await Promise.all(
    slurms.map((slurm, at) => timed(survivor, job(slurm, `ran${at}`))),
  )
  for (const slurm of slurms) await survivor.read(`${slurm} scancel --name waiting`)
  await cluster.restart(leader)
  await untilThere(survivor, 'test "$(sinfo -h -t idle -o %D)" = 3')
  return times
}
