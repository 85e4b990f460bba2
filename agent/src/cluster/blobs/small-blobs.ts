// Small blobs of ours as bytes in memory. Not here: how they travel (transfer.ts).

import type { Peers } from '../gate/client.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { Blobs } from './store.ts'

/** Undefined when it is not here. */
export async function readBlob(blobs: Blobs, digest: string): Promise<Buffer | undefined> {
  const found = await blobs.open(digest)
  if (found === undefined) return undefined
  try {
    return await found.file.readFile()
  } finally {
    await found.file.close()
  }
}

/** Counts for `owner`. GateRefusal where there is no room, or the digest is another. */
export async function keepBlob(
  blobs: Blobs,
  owner: NodeId,
  digest: string,
  bytes: Buffer,
): Promise<void> {
  if (blobs.has(digest)) return
  const draft = await blobs.draft(owner, digest, bytes.length)
  await draft.write(bytes.subarray(draft.from))
  await draft.finish()
}

/** Gives a member a blob; resolves once it is kept there. GateRefusal with the member's reason. */
export async function giveBlob(
  peers: Peers,
  id: NodeId,
  digest: string,
  bytes: Buffer,
): Promise<void> {
  const { head, lane } = await peers.ask(id, { kind: 'put', sha256: digest, bytes: bytes.length })
  lane.end(bytes.subarray(Number(head['from'])))
  // Nothing comes but the end, or why it was not kept.
  await lane.toArray()
}
