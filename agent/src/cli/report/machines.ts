// Lists the machines of a report, each with the ways to get a root shell on it.
import { currentContact } from '../../cluster/client/contact.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import { SHARED_FOLDER } from '../../cluster/services/builtin-roles.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { ownUid } from '../../shared/sys/durable-write.ts'
import { hostName } from '../../shared/sys/env.ts'
import { fileKind } from '../../shared/sys/files.ts'
import { runProgram } from '../../shared/sys/process.ts'
import {
  clusterNames,
  clustersFolder,
  type OperatingFlags,
  operatorFolder,
  operatorHand,
} from '../common/operator-keys.ts'
import { memberName } from '../node/health.ts'
import { type Login, loginsFor, parseLogin, readLogins } from '../remote/logins.ts'
import { withMemberShell } from '../remote/member-shell.ts'
import { openShell } from '../remote/open-shell.ts'
import type { RootShell } from '../remote/root-shell.ts'
import type { Read } from './sources.ts'

/** Above the limit of each command, so it ends only one that cannot be killed. */
const READ_MS = 60_000

export type Access = (use: (read: Read) => Promise<void>) => Promise<void>

export interface Machine {
  readonly name: string
  /** As a member. */
  readonly state?: string
  readonly direct: readonly Access[]
  /** The second choice, because it needs the operator's password. */
  readonly byGate?: Access | undefined
  /** Its login may ask for a password. */
  readonly isInteractive?: boolean
}

const readBy =
  (shell: RootShell): Read =>
  (script) =>
    shell.read(script, READ_MS)

const bySsh =
  (login: Login, context: CommandContext): Access =>
  async (use) => {
    const shell = await openShell(login, context)
    await use(readBy(shell)).finally(() => shell.close())
  }

const locally: Access = async (use) => {
  if (ownUid() !== 0) {
    throw new ClusterError('USAGE', 'only root can read its logs', { hint: 'run it with sudo' })
  }
  await use(async (script) => {
    return (await runProgram(['/bin/sh', '-c', script], { timeoutMs: READ_MS })).stdout
  })
}

/** `members` is empty if no agent answers; then the remembered machines take their place. */
export async function listMachines(
  members: readonly MemberView[],
  hosts: readonly string[],
  flags: OperatingFlags & { readonly via?: string; readonly viaOptions?: string },
  context: CommandContext,
): Promise<Machine[]> {
  const hasKeys = clusterNames(context).length > 0
  const logins = readLogins(hasKeys ? operatorFolder(flags, context).path : clustersFolder(context))
  const isLocal = (await currentContact()) === undefined
  const interactive = (login: Login, tried: readonly Login[]): Machine => ({
    name: login.host,
    isInteractive: true,
    direct: tried.map((each) => bySsh(each, context)),
  })
  const words = members.length === 0 && flags.via !== undefined ? [flags.via, ...hosts] : hosts
  const named = [...new Set(words)]
    .map((word) => parseLogin(word, flags.viaOptions))
    .map((login) => interactive(login, loginsFor(login, logins)))
  if (members.length === 0) {
    const isNode = isLocal && fileKind(SHARED_FOLDER) === 'folder'
    const others = logins.filter(({ host }) => !named.some(({ name }) => name === host))
    const own = isNode ? [{ name: hostName(), direct: [locally] }] : []
    return [...own, ...named, ...others.map((login) => interactive(login, [login]))]
  }
  let opening: Promise<{ secret: Uint8Array }> | undefined
  const byGate =
    (member: MemberView): Access =>
    async (use) => {
      const keys = operatorFolder(flags, context)
      opening ??= operatorHand(keys, keys.cluster(), flags, context)
      const { secret } = await opening
      await withMemberShell(member, { secret, flags }, context, (shell) => use(readBy(shell)))
    }
  const silent = { ...context, isInputTerminal: false }
  const machineOf = (member: MemberView): Machine => ({
    name: memberName(member),
    state: member.state,
    direct:
      isLocal && member.isSelf
        ? [locally]
        : logins.filter(({ id }) => id === member.id).map((login) => bySsh(login, silent)),
    byGate: isPresent(member) ? byGate(member) : undefined,
  })
  return [...named, ...members.filter(({ state }) => state !== 'left').map(machineOf)]
}
