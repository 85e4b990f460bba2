// Sends one request to each of many members, through their gates.
import type { CommandContext } from '../../engine/api/context.ts'
import { systemClock, withLimit } from '../../shared/sys/clock.ts'
import { withEach } from '../../shared/sys/semaphore.ts'
import type { MemberView } from '../node/member-view.ts'
import type { AskFlags } from './control-client.ts'
import { peersHere } from './gate-client.ts'

const ANSWER_MS = 30_000
export const ASKED_AT_ONCE = 10

type Peers = Awaited<ReturnType<typeof peersHere>>['peers']

/** A member that refuses, or does not answer in time, is missing from the result. */
export async function askEach<T>(
  members: readonly MemberView[],
  flags: AskFlags,
  context: CommandContext,
  ask: (peers: Peers, member: MemberView) => Promise<T>,
): Promise<Map<MemberView['id'], T>> {
  const answers = new Map<MemberView['id'], T>()
  if (members.length === 0) return answers
  const { peers } = await peersHere(flags, context)
  const askOne = (member: MemberView): Promise<void> =>
    withLimit(systemClock, ask(peers, member), ANSWER_MS, () => new Error('slow')).then(
      (answer) => void answers.set(member.id, answer),
      () => undefined,
    )
  await withEach(members, ASKED_AT_ONCE, askOne, () => false).finally(() => peers.close())
  return answers
}
