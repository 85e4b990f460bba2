// Uploads a bundle to the local agent and to two more members, so that it stays available if this
// machine goes down. The other members fetch it from those.

import { sendBlob } from '../../cluster/blobs/transfer.ts'
import { peersOf } from '../../cluster/client/gate-client.ts'
import type { Peers } from '../../cluster/gate/client.ts'
import type { AgentSettings } from '../../cluster/node/settings.ts'
import type { NodeId } from '../../cluster/protocol/encoding/node-id.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import { fileBytes, openToRead } from '../../shared/sys/large-files.ts'
import { askMembers } from '../node/members.ts'

/** This one and two more. */
const KEEPERS = 3

export interface Pushed {
  readonly file: string
  readonly digest: string
}

/** Exit code 4 when fewer members took it than there are to take it. */
export async function pushBundle(
  pushed: Pushed,
  { gate, socket }: AgentSettings,
  context: CommandContext,
): Promise<number> {
  const members = await askMembers({ socket }, context)
  const self = members.find(({ isSelf }) => isSelf)
  if (self === undefined) throw new Error('the agent is missing from its own member list')
  const others = members.filter(({ isSelf, state }) => !isSelf && state === 'alive')
  const peers = peersOf(self.id, gate)
  let missing = Math.min(KEEPERS, 1 + others.length)
  try {
    for await (const { member, failure } of spread(pushed, peers, [self, ...others], missing)) {
      const name = escapeLine(member.hostname || member.id)
      if (failure === undefined) {
        missing -= 1
        context.write(`stored on ${name}\n`)
      } else {
        context.writeError(`not stored on ${name}: ${escapeLine(failure)}\n`)
      }
    }
  } finally {
    peers.close()
  }
  return missing === 0 ? 0 : 4
}

/** Sends the bundle to one member after another, until `most` have stored it. */
export async function* spread<T extends { readonly id: NodeId }>(
  { file, digest }: Pushed,
  peers: Peers,
  members: readonly T[],
  most: number,
): AsyncGenerator<{ readonly member: T; readonly failure: string | undefined }> {
  const open = async () => ({ file: await openToRead(file), bytes: fileBytes(file) })
  let kept = 0
  for (const member of members) {
    if (kept === most) return
    let failure: string | undefined
    try {
      await sendBlob({ peers, clock: systemClock, blobs: { open } }, member.id, digest)
      kept += 1
    } catch (error) {
      failure = error instanceof Error ? error.message : String(error)
    }
    yield { member, failure }
  }
}
