// `leave --drain`: runs each role's `drain` program, which returns when this node has no more work.
import type { Status } from '../../cluster/agent/control/server.ts'
import { type AskFlags, askOnce } from '../../cluster/client/control-client.ts'
import type { Work } from '../../cluster/reconciler/assignment.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { runOnTerminal } from '../../shared/sys/process.ts'

export async function drainHere(flags: AskFlags, context: CommandContext): Promise<void> {
  const { services = [] } = await askOnce<Status>({ ask: 'status' }, flags, context)
  for (const { role } of services.filter(({ isOff, nodes }) => isOff !== true && nodes > 0)) {
    const { service, isHere } = await askOnce<Work>({ ask: 'work', role }, flags, context)
    if (service?.drain === undefined || isHere !== true) continue
    context.write(`draining ${role}\n`)
    if ((await runOnTerminal([service.drain])) === 0 && !context.signal.aborted) continue
    throw new ClusterError('AGENT', `${role} was not drained, so this node has not left`, {
      hint: 'try again, or leave at once without --drain',
    })
  }
}
