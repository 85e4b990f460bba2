// Reads, stores and sends blobs that are small enough to hold in memory.

import type { Peers } from '../gate/client.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { Blobs } from './store.ts'

/** Undefined if this node does not have the blob. */
export async function readBlob(blobs: Blobs, digest: string): Promise<Buffer | undefined> {
  const found = await blobs.open(digest)
  if (found === undefined) return undefined
  try {
    return await found.file.readFile()
  } finally {
    await found.file.close()
  }
}

/** Stores a blob under `owner`'s quota. Throws GateRefusal for lack of space or a wrong digest. */
export async function storeBlob(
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

/** Resolves once the member has stored the blob, or throws GateRefusal with its reason. */
export async function giveBlob(
  peers: Peers,
  id: NodeId,
  digest: string,
  bytes: Buffer,
): Promise<void> {
  const { head, lane } = await peers.ask(id, { kind: 'put', sha256: digest, bytes: bytes.length })
  lane.end(bytes.subarray(Number(head['from'])))
  // The reply has no body: the stream either ends or fails with the refusal.
  await lane.toArray()
}
