// Reads a member's response as text, with size and time limits because the peer is untrusted.

import { systemClock, withLimit } from '../../shared/sys/clock.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { Peers } from './client.ts'

/** The largest response is a round's report, of at most 4 MiB. All normally arrive quickly. */
const MAX_REPLY_BYTES = 5 * 1024 * 1024
const REPLY_LIMIT_MS = 10_000

/** Returns an empty string if the response is too large, and rejects on timeout. */
export async function askText(peers: Peers, node: NodeId, question: object): Promise<string> {
  const asked = peers.ask(node, { ...question }).then(async ({ lane }) => {
    lane.end()
    const pieces: Buffer[] = []
    let bytes = 0
    for await (const piece of lane as AsyncIterable<Buffer>) {
      bytes += piece.length
      if (bytes > MAX_REPLY_BYTES) return ''
      pieces.push(piece)
    }
    return Buffer.concat(pieces).toString('utf8')
  })
  return withLimit(systemClock, asked, REPLY_LIMIT_MS, () => new Error('it takes too long'))
}
