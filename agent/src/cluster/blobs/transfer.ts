// Transfers blobs between members: `get` and `put` by SHA-256. An interrupted transfer resumes, and
// a stalled one times out.
import { type Clock, withLimit } from '../../shared/sys/clock.ts'
import type { Peers } from '../gate/client.ts'
import type { Call, Calls } from '../gate/handlers.ts'
import { GateRefusal, type GateStream, type Head } from '../gate/stream.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { type Blobs, digestIn } from './store.ts'

/** A transfer that stalls for this long is aborted; the other side retries. */
const IDLE_TIMEOUT_MS = 60_000
const PIECE_BYTES = 256 * 1024

/** Registers `get` and `put`, which any member may call. */
export function answerBlobs(calls: Calls, blobs: Blobs, clock: Clock): void {
  calls.add('get', { for: 'members', answer: (call) => answerGet(call, blobs, clock) })
  calls.add('put', { for: 'members', answer: (call) => answerPut(call, blobs, clock) })
}

/** Request: `{ sha256, from }`. The reply's head has the size, its body the bytes after `from`. */
async function answerGet({ ask, lane }: Call, blobs: Blobs, clock: Clock): Promise<void> {
  const from = sizeIn(ask['from'] ?? 0)
  const found = await blobs.open(digestIn(ask['sha256']))
  if (found === undefined) throw new GateRefusal({ refused: 'missing' })
  lane.begin({ bytes: found.bytes })
  await sendFile(found.file, from, lane, clock)
}

/**
 * Request: `{ sha256, bytes }`. The reply's head has the offset to send from; the end of the stream
 * confirms that the blob is stored.
 */
async function answerPut({ from, ask, lane }: Call, blobs: Blobs, clock: Clock): Promise<void> {
  const [digest, bytes] = [digestIn(ask['sha256']), sizeIn(ask['bytes'])]
  if (blobs.has(digest)) return lane.begin({ from: bytes })
  const draft = await blobs.draft(from, digest, bytes)
  lane.begin({ from: draft.from })
  await receive(lane, draft, clock)
}

/** Fetches a member's blob into the local store. Resolves once it is complete and verified. */
export async function fetchBlob(
  { peers, blobs, clock, self }: Ours,
  id: NodeId,
  digest: string,
  maxBytes = Number.POSITIVE_INFINITY,
): Promise<void> {
  if (blobs.has(digest)) return
  const from = blobs.begun(self, digest)
  const { head, lane } = await peers.ask(id, { kind: 'get', sha256: digest, from })
  lane.end()
  try {
    const bytes = sizeIn(head['bytes'])
    if (bytes > maxBytes) throw new GateRefusal({ refused: 'size', message: 'it is too long' })
    const draft = await blobs.draft(self, digest, bytes)
    if (draft.from === from) return await receive(lane, draft, clock)
    await draft.leave()
    throw new GateRefusal({ refused: 'busy', message: 'the partial download has changed' })
  } finally {
    lane.destroy()
  }
}

/**
 * Whether a member has the complete blob. It requests an offset past the end, so no data is sent.
 */
export async function isStoredOn(peers: Peers, id: NodeId, digest: string): Promise<boolean> {
  try {
    const ask = { kind: 'get', sha256: digest, from: Number.MAX_SAFE_INTEGER }
    const { lane } = await peers.ask(id, ask)
    lane.end()
    lane.destroy()
    return true
  } catch (error) {
    if (error instanceof GateRefusal && error.reason === 'missing') return false
    throw error
  }
}

/** Sends a local blob to a member; resolves once the member has stored it. */
export async function sendBlob(
  { peers, blobs, clock }: Pick<Ours, 'peers' | 'clock'> & { blobs: Pick<Blobs, 'open'> },
  id: NodeId,
  digest: string,
): Promise<void> {
  const found = await blobs.open(digest)
  if (found === undefined) throw new GateRefusal({ refused: 'missing' })
  const ask: Head = { kind: 'put', sha256: digest, bytes: found.bytes }
  const asked = await peers.ask(id, ask).catch(async (error: unknown) => {
    await found.file.close()
    throw error
  })
  const { head, lane } = asked
  await sendFile(found.file, sizeIn(head['from']), lane, clock)
  lane.end()
  // The reply has no body: the stream either ends or fails with the refusal.
  await still(lane, clock).next()
}

export interface Ours {
  readonly self: NodeId
  readonly peers: Peers
  readonly blobs: Blobs
  readonly clock: Clock
}

type Found = NonNullable<Awaited<ReturnType<Blobs['open']>>>
type Draft = Awaited<ReturnType<Blobs['draft']>>

async function sendFile(
  file: Found['file'],
  from: number,
  lane: GateStream,
  clock: Clock,
): Promise<void> {
  try {
    for (let at = from; ;) {
      const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(PIECE_BYTES), {
        position: at,
      })
      if (bytesRead === 0) return
      at += bytesRead
      await withLimit(clock, written(lane, buffer.subarray(0, bytesRead)), IDLE_TIMEOUT_MS, isStill)
    }
  } finally {
    await file.close()
  }
}

function written(lane: GateStream, bytes: Buffer): Promise<void> {
  return new Promise((resolve, reject) => {
    lane.write(bytes, (error) => (error ? reject(lane.errored ?? error) : resolve()))
  })
}

async function receive(lane: GateStream, draft: Draft, clock: Clock): Promise<void> {
  try {
    for await (const bytes of still(lane, clock)) await draft.write(bytes)
  } catch (error) {
    if (!draft.isOver) await draft.leave()
    throw error
  }
  await draft.finish()
}

/** Yields the stream's data, and throws if it stalls. */
async function* still(lane: GateStream, clock: Clock): AsyncGenerator<Buffer> {
  const pieces = lane.iterator({ destroyOnReturn: false }) as AsyncIterator<Buffer>
  for (;;) {
    const { done, value } = await withLimit(clock, pieces.next(), IDLE_TIMEOUT_MS, isStill)
    if (done === true) return
    yield value
  }
}

const isStill = (): Error =>
  new GateRefusal({ refused: 'slow', message: 'no data arrived for a minute' })

function sizeIn(value: unknown): number {
  if (Number.isSafeInteger(value) && (value as number) >= 0) return value as number
  throw new GateRefusal({ refused: 'size', message: 'a number of bytes is missing' })
}
