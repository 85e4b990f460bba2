// What another member answers, as a text: within bounds, as it may say anything. Not here: what is
// asked, and reading the answer.

import { systemClock, withLimit } from '../../shared/sys/clock.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { Peers } from './client.ts'

/** A report of a round is the longest, with 4 MiB at most; all come in moments. */
const SAID_MOST_BYTES = 5 * 1024 * 1024
const SAID_LIMIT_MS = 10_000

/** Nothing of a member that says more than any would; fails for one that takes longer. */
export async function askText(peers: Peers, node: NodeId, question: object): Promise<string> {
  const asked = peers.ask(node, { ...question }).then(async ({ lane }) => {
    lane.end()
    const pieces: Buffer[] = []
    let bytes = 0
    for await (const piece of lane as AsyncIterable<Buffer>) {
      bytes += piece.length
      if (bytes > SAID_MOST_BYTES) return ''
      pieces.push(piece)
    }
    return Buffer.concat(pieces).toString('utf8')
  })
  return withLimit(systemClock, asked, SAID_LIMIT_MS, () => new Error('it takes too long'))
}
