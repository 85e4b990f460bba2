// cluster-os key wireguard: the secret key of this node's tunnel, for the task that sets the tunnel
// up. It goes to a pipe or a file and never to a terminal.

import { deriveKey } from '../../cluster/identity/derive.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { type IdentityFlags, storeHere } from './id.ts'

export function keyCommand(
  purpose: string | undefined,
  flags: IdentityFlags,
  context: CommandContext,
): number {
  if (purpose !== 'wireguard') {
    throw new ClusterError('USAGE', `there is no key ${purpose ?? 'without a name'}`, {
      hint: 'cluster-os key wireguard > FILE',
    })
  }
  if (context.isTerminal) {
    throw new ClusterError('USAGE', 'a secret key is not shown on a terminal', {
      hint: 'umask 077; cluster-os key wireguard > FILE',
    })
  }
  const { secret } = deriveKey(storeHere(flags).seed(), 'wireguard')
  context.write(`${Buffer.from(secret).toString('base64')}\n`)
  return 0
}
