// SLURM jobs in a lab, as the user demo.
import assert from 'node:assert/strict'
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { type Cluster } from './cluster.ts'
import type { TestNode } from './nodes.ts'
import { untilThere } from './wait.ts'

export const asDemo = (node: TestNode, script: string): Promise<string> =>
  node.read(`cd /tmp && runuser -u demo -- sh -c ${quoteWord(script)}`)

/** Each start of the job adds its id to /tmp/starts on its node. Gives the id. */
export function submit(node: TestNode, script: string, options = ''): Promise<string> {
  const wrapped = quoteWord(`echo $SLURM_JOB_ID >> /tmp/starts; ${script}`)
  return asDemo(node, `sbatch --parsable --output /tmp/job-%j.out ${options} --wrap ${wrapped}`)
}

/** A script that runs until `release` is called with the same name. */
export const heldBy = (name: string): string => `until test -e /tmp/${name}; do sleep 0.5; done`

export async function release(nodes: readonly TestNode[], name: string): Promise<void> {
  for (const node of nodes) await node.read(`touch /tmp/${name}`)
}

export async function untilState(node: TestNode, id: string, state: string): Promise<void> {
  const shown = `squeue --noheader --states all --jobs ${id} --format %T 2>&1`
  try {
    await untilThere(node, `test "$(${shown})" = ${state}`)
  } catch (cause) {
    const { stdout } = await node.sh(`squeue -h -t all -j ${id} -o '%T (%r)' 2>&1`)
    throw new Error(`job ${id} is not ${state}, but ${stdout}`, { cause })
  }
}

/**
 * Submits a job, cancels one and holds one, and runs `then` on that node as the last reply arrives.
 * Gives the check that all three stand.
 */
export async function changeQueue(node: TestNode, then = '') {
  const later = '--begin now+1hour'
  const [cancelled, held] = [await submit(node, 'true', later), await submit(node, 'true', later)]
  const added = await node.read(`set -e; cd /tmp
    runuser -u demo -- sbatch --parsable --hold --wrap ': added'
    scancel ${cancelled}; scontrol hold ${held}; ${then}`)
  return async (asked: TestNode): Promise<void> => {
    const shown = `squeue -h -t all -j ${cancelled},${held},${added} -S i -o '%T %r'`
    await untilThere(asked, shown)
    assert.match(
      await asked.read(shown),
      /^CANCELLED .*\nPENDING JobHeldAdmin\nPENDING JobHeldUser$/,
    )
    assert.match(await asked.read(`scontrol write batch_script ${added} -`), /: added/)
    await asked.read(`scancel ${held} ${added}`)
  }
}

/** Each of the jobs has started exactly once on these nodes. */
export async function assertStartedOnce(
  nodes: readonly TestNode[],
  ids: readonly string[],
): Promise<void> {
  const read = await Promise.all(nodes.map((node) => node.sh('cat /tmp/starts')))
  const starts = read.flatMap(({ stdout }) => stdout.split('\n')).filter((id) => ids.includes(id))
  assert.deepEqual(starts.toSorted(), ids.toSorted())
}

/**
 * One job that runs away from the leader and four that wait for it.
 * `name` releases the first.
 */
export async function fillQueue(
  cluster: Cluster,
  leader: TestNode,
  name: string,
): Promise<[string, ...string[]]> {
  const worker = cluster.up.find((node) => node !== leader) ?? leader
  const running = await submit(worker, `${heldBy(name)}; srun true`, `--nodelist ${worker.name}`)
  const queued = []
  for (let count = 0; count < 4; count++)
    queued.push(await submit(worker, 'true', `--dependency afterok:${running}`))
  await untilState(worker, running, 'RUNNING')
  return [running, ...queued]
}

/** Releases the first, and waits until all have completed, each started once. */
export async function finishQueue(
  cluster: Cluster,
  ids: readonly string[],
  name: string,
): Promise<void> {
  await release(cluster.up, name)
  for (const id of ids) await untilState(cluster.first, id, 'COMPLETED')
  await assertStartedOnce(cluster.up, ids)
}
