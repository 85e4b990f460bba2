// Asks other members for their time, so that `doctor` can detect a wrong local clock. Gossip does
// not carry the current time.

import { type Clock, withLimit } from '../../../shared/sys/clock.ts'
import type { Peers } from '../../gate/client.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'

/** Two correct clocks outvote a wrong one. */
const MAX_ASKED = 3
/** Short, because a user is waiting. */
const LIMIT_MS = 3000

/** Asks the first few members through their gates. Returns the answers in seconds since 1970. */
export async function peerClockTimes(
  members: readonly NodeId[],
  peers: Pick<Peers, 'ask'>,
  clock: Clock,
): Promise<readonly number[]> {
  const dateAt = async (id: NodeId): Promise<number[]> => {
    const { head, lane } = await peers.ask(id, { kind: 'hello' })
    lane.destroy()
    const { date } = head
    return typeof date === 'number' && Number.isSafeInteger(date) ? [date] : []
  }
  const dates = members
    .slice(0, MAX_ASKED)
    .map((id) =>
      withLimit(clock, dateAt(id), LIMIT_MS, () => new Error('it takes too long')).catch(() => []),
    )
  return (await Promise.all(dates)).flat()
}
