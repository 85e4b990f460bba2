// cluster-os remove: takes a node out in order. It finishes its jobs, hands over its roles and its
// vote, and is revoked; then every member is asked whether it has dropped it.

import { currentContact } from '../../cluster/client/contact.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { type OperatingFlags, operatorFolder, operatorHand } from '../common/operator-keys.ts'
import { memberName } from '../node/health.ts'
import { askMembers, memberNamed } from '../node/members.ts'
import { awaitConverged } from '../node/services.ts'
import { MIN_DIGITS, revokeNode, SECRETS_LATER } from '../operator/revoke.ts'
import { explainRevocation } from '../operator/revoke-explain.ts'
import { withMemberShell } from '../remote/member-shell.ts'

export interface RemoveFlags extends OperatingFlags {
  /** False with --no-drain. */
  readonly drain?: boolean
  /** False with --no-wait. */
  readonly wait?: boolean
}

/** Members notice within this that a node has left or died. */
const GONE_WITHIN_MS = 60_000
const POLL_MS = 500
const RETRIES = 2
const RETRY_MS = 5000
const SETTLED_WITHIN = '5m'

export async function removeCommand(
  word: string | undefined,
  flags: RemoveFlags,
  context: CommandContext,
): Promise<number> {
  if (word === undefined) {
    throw new ClusterError('USAGE', 'remove needs a node', { hint: 'list them: cluster-os nodes' })
  }
  const member = await memberNamed(word, flags, context, MIN_DIGITS)
  const name = escapeLine(memberName(member))
  await askAnother(member, flags, context)
  const steps = isPresent(member)
    ? `${flags.drain === false ? '' : 'drain it, '}hand over its roles, and revoke it`
    : `it is ${member.state}, so only revoke it`
  context.write(
    `${name} is ${member.id}\n${flags.check === true ? 'would' : 'will'} remove: ${steps}\n`,
  )
  if (flags.check === true) return 0
  const folder = operatorFolder(flags, context)
  const { secret } = await operatorHand(folder, folder.cluster(), flags, context)
  if (isPresent(member)) await leave(member, secret, flags, context)
  if (context.signal.aborted) return 130
  // A removal that was interrupted may have signed already.
  await revokeNode(member.id, memberName(member), { ...flags, isRepeatable: true }, context)
  if ((await explainRevocation(member.id, flags, context)) !== 0) {
    context.write(`not every member has confirmed it; later: cluster-os revoke ${name} --explain\n`)
  }
  // Secrets that the node knew are replaced now. The removal stands, whatever comes of that.
  if (flags.wait !== false) {
    await awaitConverged({ ...flags, wait: true, timeout: SETTLED_WITHIN }, context)
  }
  if (!isPresent(member)) context.write(`${SECRETS_LATER}\n`)
  const cleaning = isPresent(member)
    ? 'To clean the machine, run there: apt purge cluster-os'
    : "Erase its disk, which holds the cluster's secrets."
  context.write(`${name} is removed. ${cleaning}\n`)
  return 0
}

/** The revocation must go to a member that stays. */
async function askAnother(
  member: MemberView,
  flags: RemoveFlags,
  context: CommandContext,
): Promise<void> {
  const others = (await askMembers(flags, context)).filter(({ id }) => id !== member.id)
  if (!others.some(isPresent)) {
    throw new ClusterError('USAGE', `${memberName(member)} is the only member that is up`, {
      hint: 'to end the cluster, run there: apt purge cluster-os',
    })
  }
  const contact = await currentContact()
  await contact?.choose((id) => id !== member.id)
  if (contact !== undefined || !member.isSelf) return
  throw new ClusterError('USAGE', 'a node cannot remove itself', {
    hint: 'run it on another machine, or name another member: --via HOST',
  })
}

async function leave(
  member: MemberView,
  secret: Uint8Array,
  flags: RemoveFlags,
  context: CommandContext,
): Promise<void> {
  const drain = flags.drain === false ? [] : ['--drain']
  const name = memberName(member)
  const say = (text: string): void => {
    const lines = text.split('\n').filter((line) => line !== '' && !line.includes('to rejoin'))
    for (const line of lines) context.write(`${escapeLine(`${name}: ${line}`)}\n`)
  }
  const attempt = (): Promise<number | Error | undefined> =>
    withMemberShell(member, { secret, flags }, context, (shell) =>
      shell.show(['cluster-os', 'leave', ...drain], { ...context, write: say, writeError: say }),
    ).catch((error: unknown) => error as Error)
  let ending = await attempt()
  // A service that is being reconfigured, as after another removal, may refuse for a moment.
  for (let left = RETRIES; ending === 1 && left > 0 && !context.signal.aborted; left--) {
    say('trying again when the services are ready')
    await pause(systemClock, RETRY_MS)
    await awaitConverged({ ...flags, wait: true, timeout: SETTLED_WITHIN }, context)
    ending = await attempt()
  }
  // The connection ends with the agent, or the node has just died: the cluster knows which.
  const untilMs = systemClock.now() + (ending === 1 ? 0 : GONE_WITHIN_MS)
  while (!context.signal.aborted) {
    const now = (await askMembers(flags, context)).find(({ id }) => id === member.id)
    if (now === undefined || !isPresent(now))
      return say(now?.state === 'dead' ? 'is down' : 'has left')
    if (systemClock.now() > untilMs) {
      const why = ending instanceof Error ? `: ${ending.message}` : ''
      throw new ClusterError('HOST_STATE', `${name} has not left, and is not revoked${why}`, {
        hint: `try again with --no-drain, or without any handover: cluster-os revoke ${name}`,
      })
    }
    await pause(systemClock, POLL_MS)
  }
}
