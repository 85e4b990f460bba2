// What the acceptance tests ask of SLURM and of a role's variables.
import { withSetting } from '../../../agent/src/cli/config/config-edit.ts'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

/** Submits a command from the user's home. Gives the job's id. */
export const sbatch = (lab: ServicesLab, user: string, command: string, options = '') =>
  lab.as(user, `sbatch --parsable ${options} --wrap ${quoteWord(command)}`)

/** A line for each job, as demo sees it. */
export const sacct = (lab: ServicesLab, ids: string, fields: string, node = lab.node) =>
  lab.as('demo', `sacct --allusers -nPX --jobs ${ids} --format ${fields}`, node)

/** Waits until the history has the job, with all its tasks and steps ended, in this state. */
export function untilRecorded(lab: ServicesLab, id: string, state: string, node = lab.node) {
  const states = `$(sacct -nPX --jobs ${id} --format State | sort -u)`
  const isOver = `! sacct -nP --jobs ${id} --format State | grep -q RUNNING`
  return untilThere(node, `sleep 0.3; test "${states}" = "${state}" && ${isOver}`)
}

/** Sets variables of a role while `body` runs, and removes them afterwards. */
export async function withVariables<T>(
  lab: ServicesLab,
  role: string,
  variables: object,
  body: () => Promise<T>,
): Promise<T> {
  const set = async (values: object): Promise<void> => {
    const active = await lab.node.read('cluster-os config show')
    const text = withSetting(`${active}\n`, ['roles', role, 'vars'], JSON.stringify(values))
    await lab.operator.operated(`config apply ${await lab.operator.write(text)}`)
  }
  await set(variables)
  try {
    return await body()
  } finally {
    await set({})
  }
}
