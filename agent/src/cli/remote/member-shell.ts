// A root shell on any member, through its gate and with the operator's key. It needs no account and
// no SSH service there, and ends when that member's agent stops.

import type { AskFlags } from '../../cluster/client/control-client.ts'
import { peersHere } from '../../cluster/client/gate-client.ts'
import type { MemberView } from '../../cluster/node/member-view.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { optionsBy } from '../../engine/connection/ssh-options.ts'
import { gateWays } from '../common/operator-login.ts'
import { memberName } from '../node/health.ts'
import { RootShell } from './root-shell.ts'

const CONNECT_MS = 30_000

/** `secret`: of the operator. */
export async function withMemberShell<T>(
  member: MemberView,
  { secret, flags }: { readonly secret: Uint8Array; readonly flags: AskFlags },
  context: CommandContext,
  use: (shell: RootShell) => Promise<T>,
): Promise<T> {
  const { peers } = await peersHere(flags, context)
  const name = memberName(member)
  const way = gateWays(peers, secret)(member.id, name)
  const shell = new RootShell(optionsBy(way, name, { connectLimitMs: CONNECT_MS }))
  try {
    return await use(shell)
  } finally {
    shell.close()
    peers.close()
  }
}
