// Runs the hooks of this node's roles.
import type { Status } from '../../cluster/agent/control/server.ts'
import { type AskFlags, askOnce } from '../../cluster/client/control-client.ts'
import type { Work } from '../../cluster/reconciler/assignment.ts'
import type { ServiceSpec } from '../../cluster/services/service-keys.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { runOnTerminal } from '../../shared/sys/process.ts'

async function servicesHere(flags: AskFlags, context: CommandContext) {
  const { services = [] } = await askOnce<Status>({ ask: 'status' }, flags, context)
  const found = new Map<string, ServiceSpec>()
  for (const { role } of services.filter(({ isOff, nodes }) => isOff !== true && nodes > 0)) {
    const { service, isHere } = await askOnce<Work>({ ask: 'work', role }, flags, context)
    if (service !== undefined && isHere === true) found.set(role, service)
  }
  return found
}

/** Each role that has the hook here, with its program. */
export async function hooksHere(
  name: string,
  flags: AskFlags,
  context: CommandContext,
): Promise<[role: string, program: string][]> {
  return [...(await servicesHere(flags, context))].flatMap(([role, { hooks = {} }]) => {
    const program = Object.hasOwn(hooks, name) ? hooks[name] : undefined
    return program === undefined ? [] : [[role, program] as [string, string]]
  })
}

/** Runs the hook of each role, also after one has failed. Returns the exit code. */
export async function hookCommand(
  [name = '', ...words]: readonly string[],
  flags: AskFlags & { readonly verbosity: number },
  context: CommandContext,
): Promise<number> {
  let code = 0
  for (const [role, program] of await hooksHere(name, flags, context)) {
    if ((await runOnTerminal(['env', `CLUSTER_OS_ROLE=${role}`, program, ...words])) !== 0) code = 2
  }
  return code
}

/** The step `leave` of the maintenance hook, unless the role has the older key `drain`. */
export function drainCommand(
  role: string,
  { drain, hooks }: Pick<ServiceSpec, 'drain' | 'hooks'>,
): [string, ...string[]] | undefined {
  if (drain !== undefined) return [drain]
  const hook = hooks?.['maintenance']
  return hook === undefined ? undefined : ['env', `CLUSTER_OS_ROLE=${role}`, hook, 'leave', 'node']
}

export async function drainHere(flags: AskFlags, context: CommandContext): Promise<void> {
  for (const [role, service] of await servicesHere(flags, context)) {
    const argv = drainCommand(role, service)
    if (argv === undefined) continue
    context.write(`draining ${role}\n`)
    if ((await runOnTerminal(argv)) === 0 && !context.signal.aborted) continue
    throw new ClusterError('AGENT', `${role} was not drained, so this node has not left`, {
      hint: 'try again, or leave at once without --drain',
    })
  }
}
