// What the date is on other members, for who doubts the clock of this machine: nothing that gossip
// carries has the date of today on it. Not here: what follows from it (doctor.ts).

import { type Clock, withLimit } from '../../../shared/sys/clock.ts'
import type { Peers } from '../../gate/client.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'

/** Two that are right outvote one that is not. */
const ASKED_MOST = 3
/** Who does not answer at once is of no use to a person who waits. */
const LIMIT_MS = 3000

/** Seconds since 1970, of the first few that answer by the gate. */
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
    .slice(0, ASKED_MOST)
    .map((id) =>
      withLimit(clock, dateAt(id), LIMIT_MS, () => new Error('it takes too long')).catch(() => []),
    )
  return (await Promise.all(dates)).flat()
}
