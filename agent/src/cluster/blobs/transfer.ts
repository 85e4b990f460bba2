// Blobs between members: `get` and `put` by SHA-256, each going on where it was broken off. Who
// stands still is let go. Not here: where blobs lie and what room there is (store.ts).
import { type Clock, withLimit } from '../../shared/sys/clock.ts'
import type { Peers } from '../gate/client.ts'
import type { Call, Calls } from '../gate/handlers.ts'
import { GateRefusal, type GateStream, type Head } from '../gate/stream.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { type Blobs, digestIn } from './store.ts'

/** Without a byte for so long a transfer is over; the other side tries again. */
const STILL_MS = 60_000
const PIECE_BYTES = 256 * 1024

/** Members may do this, and nothing else but say hello. */
export function answerBlobs(calls: Calls, blobs: Blobs, clock: Clock): void {
  calls.add('get', { for: 'members', answer: (call) => answerGet(call, blobs, clock) })
  calls.add('put', { for: 'members', answer: (call) => answerPut(call, blobs, clock) })
}

/** `{ sha256, from }`: the head says how many bytes it has, and the rest is those after `from`. */
async function answerGet({ ask, lane }: Call, blobs: Blobs, clock: Clock): Promise<void> {
  const from = sizeIn(ask['from'] ?? 0)
  const found = await blobs.open(digestIn(ask['sha256']))
  if (found === undefined) throw new GateRefusal({ refused: 'missing' })
  lane.begin({ bytes: found.bytes })
  await sendFile(found.file, from, lane, clock)
}

/** `{ sha256, bytes }`: the head says from where on to send; the end, that it is kept. */
async function answerPut({ from, ask, lane }: Call, blobs: Blobs, clock: Clock): Promise<void> {
  const [digest, bytes] = [digestIn(ask['sha256']), sizeIn(ask['bytes'])]
  if (blobs.has(digest)) return lane.begin({ from: bytes })
  const draft = await blobs.draft(from, digest, bytes)
  lane.begin({ from: draft.from })
  await receive(lane, draft, clock)
}

/**
 * Fetches a blob of a member into our own, of so many bytes at most; resolves once it is whole and
 * right.
 */
export async function fetchBlob(
  { peers, blobs, clock, self }: Ours,
  id: NodeId,
  digest: string,
  mostBytes = Number.POSITIVE_INFINITY,
): Promise<void> {
  if (blobs.has(digest)) return
  const from = blobs.begun(self, digest)
  const { head, lane } = await peers.ask(id, { kind: 'get', sha256: digest, from })
  lane.end()
  try {
    const bytes = sizeIn(head['bytes'])
    if (bytes > mostBytes) throw new GateRefusal({ refused: 'size', message: 'it is too long' })
    const draft = await blobs.draft(self, digest, bytes)
    if (draft.from === from) return await receive(lane, draft, clock)
    await draft.leave()
    throw new GateRefusal({ refused: 'busy', message: 'the partial download has changed' })
  } finally {
    lane.destroy()
  }
}

/** Whether a member has a blob whole: asked for what follows its end it sends nothing of it. */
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

/** Gives a member a blob of ours; resolves once it has it whole. */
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
  // Nothing comes but the end, or why it was not kept.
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
    for (let at = from; ; ) {
      const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(PIECE_BYTES), {
        position: at,
      })
      if (bytesRead === 0) return
      at += bytesRead
      await withLimit(clock, written(lane, buffer.subarray(0, bytesRead)), STILL_MS, isStill)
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

/** What a lane brings, until it stands still. */
async function* still(lane: GateStream, clock: Clock): AsyncGenerator<Buffer> {
  const pieces = lane.iterator({ destroyOnReturn: false }) as AsyncIterator<Buffer>
  for (;;) {
    const { done, value } = await withLimit(clock, pieces.next(), STILL_MS, isStill)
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
