// cluster-os netboot: works in the operator's shell on the node that serves, whose part is server/.
import {
  askMembers,
  ClusterError,
  type CommandContext,
  escapeLine,
  memberName,
  memberNamed,
  operatorFolder,
  operatorHand,
  requireUp,
  withMemberShell,
} from '../../../agent/src/cli/service-api.ts'
import { accept, list, refuseInterrupting } from './machines.ts'
import { call, type Flags, type Server } from './server.ts'
import { start } from './start.ts'

async function stop(server: Server): Promise<void> {
  await refuseInterrupting(server)
  await call(server, 'stop')
  server.context.write(
    `${escapeLine(memberName(server.node))} does not serve the installer any more\n`,
  )
}

export async function command(
  [action, ...words]: readonly string[],
  flags: Flags,
  context: CommandContext,
): Promise<number> {
  const isWellFormed = {
    start: words.length <= 1,
    accept: words.length > 0 !== (flags.all === true),
  }[action ?? '']
  if (!(isWellFormed ?? words.length === 0)) {
    const takes = { start: 'at most one image', accept: 'fingerprints, or --all' }[action ?? '']
    throw new ClusterError('USAGE', `netboot ${action} takes ${takes ?? 'no more words'}`, {
      hint: 'see: cluster-os netboot --help',
    })
  }
  const node =
    flags.node === undefined
      ? (await askMembers(flags, context)).find(({ isSelf }) => isSelf)
      : await memberNamed(flags.node, flags, context)
  if (node === undefined) throw new Error('a node is among its own members')
  requireUp(node)
  const folder = operatorFolder(flags, context)
  const hand = await operatorHand(folder, folder.cluster(), flags, context)
  await withMemberShell(node, { secret: hand.secret, flags }, context, (shell) => {
    const server = { node, shell, folder, hand, flags, context }
    if (action === 'start') return start(words[0], server)
    if (action === 'accept') return accept(words, server)
    return action === 'list' ? list(server) : stop(server)
  })
  return 0
}
