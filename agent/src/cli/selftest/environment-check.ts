// The check of the environments: each is on all nodes, and one that has Python runs it in a job.
import { askOnce } from '../../cluster/client/control-client.ts'
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { environmentsIn, isInstalled, ROLE, versionStates } from '../environments/state.ts'
import { readNodes } from '../environments/view.ts'
import {
  type Check,
  counted,
  failed,
  isOn,
  ok,
  type Subject,
  skipped,
  type Verdict,
} from './check.ts'
import { NODES_MOST, output, srun, withSlurm } from './job-checks.ts'

/** Prints the prefix that the module has set, as the environment's own Python sees it. */
const SCRIPT = `. /opt/cluster-os/modules.sh; module load "$0" || exit
if test -x "$CONDA_PREFIX/bin/python"; then python -c 'import sys; print(sys.prefix)'
else test -d "$CONDA_PREFIX/conda-meta" && echo "$CONDA_PREFIX"; fi`

/** So many are loaded; of the others it is only checked that all nodes have them. */
const LOADED_MOST = 12

async function environments(subject: Subject): Promise<Verdict> {
  const { members, flags, context } = subject
  if (!isOn(subject, ROLE)) return skipped(`the role ${ROLE} is off`)
  const { documents } = await askOnce<ConfigView>({ ask: 'config' }, flags, context)
  const nodes = await readNodes(members, flags, context)
  const seen: string[] = []
  let more = 0
  for (const [name, entries] of environmentsIn(documents.at(-1)?.text ?? '')) {
    // A role's own environment is not offered as a module.
    if (name.startsWith('role.')) continue
    const used = versionStates(name, entries, nodes).find(({ state }) => state === 'in use')
    const without = used?.nodes.filter((node) => !isInstalled(node)).map(({ node }) => node)
    if (used === undefined || without?.length !== 0) {
      return failed(`${name} is missing on ${without?.join(', ') ?? 'all nodes'}`)
    }
    if (seen.length >= LOADED_MOST) {
      more++
      continue
    }
    const program = ['bash', '-c', SCRIPT, name] as const
    const judged = (printed: string, count: number, how: string): Verdict =>
      printed === Array.from({ length: count }, () => used.prefix).join('\n')
        ? ok(`${name} is installed on ${counted(used.nodes.length, 'node')}, and loads ${how}`)
        : failed(`module load ${name} should give ${used.prefix}, and gave: ${printed}`)
    let verdict = await withSlurm(async (slurm) => {
      const free = slurm.idle.filter((cpus) => cpus > 0).length
      const count = Math.min(Math.max(free, 1), used.nodes.length, NODES_MOST)
      const options = [`--nodes=${count}`, '--ntasks-per-node=1', `--constraint=env_${name}`]
      return judged(
        await srun(slurm, options, program),
        count,
        `in a job on ${counted(count, 'node')}`,
      )
    })(subject)
    if (verdict.result === 'skipped') {
      verdict = judged(await output(['runuser', '-u', 'nobody', '--', ...program]), 1, 'here')
    }
    if (verdict.result === 'failed') return verdict
    seen.push(verdict.saw)
  }
  if (more > 0) seen.push(`${more} more are installed`)
  return seen.length === 0 ? skipped('there is no environment') : ok(seen.join('; '))
}

export const ENVIRONMENT_CHECK: Check = { name: 'environments', run: environments }
