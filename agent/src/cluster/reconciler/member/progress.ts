// Reports from a run to this node's agent, which publishes them for `status` on every member.
import type { CommandContext } from '../../../engine/api/context.ts'
import { type AskFlags, askOnce } from '../../client/control-client.ts'
import type { Progress } from '../../client/requests.ts'
import type { RoleSpec } from '../assignment.ts'

/** A run does not fail because its agent is restarting: the next run reports again. */
const ignore = (): undefined => undefined

export async function publishProgress(
  { role, version }: RoleSpec,
  progress: Omit<Progress, 'version'>,
  flags: AskFlags,
  context: CommandContext,
): Promise<void> {
  if (version === undefined) return
  const request = { ask: 'progress', role, progress: { version, ...progress } } as const
  await askOnce(request, flags, context).catch(ignore)
}

/** `nodes`: the members that the role's playbook is for. */
export async function publishTargets(
  { role, version }: RoleSpec,
  nodes: readonly string[],
  flags: AskFlags,
  context: CommandContext,
): Promise<void> {
  if (version === undefined) return
  await askOnce({ ask: 'targets', role, version, nodes }, flags, context).catch(ignore)
}
