// What two gates say to each other, as bytes: frames of one stream that carries several at once. A
// reader takes any bytes and gives frames or says that they are none. Not here: what streams are
// for (handlers.ts) and how they share the connection (mux.ts).

/** `open` and `head` carry JSON: what is asked, and what the answer begins with. */
export type FrameKind = 'open' | 'head' | 'data' | 'end' | 'reset' | 'credit'

export interface Frame {
  readonly kind: FrameKind
  /** Counts from 1 with each `open`. */
  readonly stream: number
  readonly payload: Buffer
}

/** `kind u8, length u24, stream u32`. */
export const HEADER_BYTES = 8
/** Small enough that no stream holds up another for long: 5 ms at 100 Mbit/s. */
export const PAYLOAD_MOST = 64 * 1024
/** Of `open`, `head` and `reset`. */
export const HEAD_MOST = 16 * 1024

const KINDS: readonly FrameKind[] = ['open', 'head', 'data', 'end', 'reset', 'credit']

/** Of each kind the least and the most bytes that it carries. An empty `data` would cost nothing. */
const BOUNDS: Readonly<Record<FrameKind, readonly [number, number]>> = {
  open: [2, HEAD_MOST],
  head: [2, HEAD_MOST],
  data: [1, PAYLOAD_MOST],
  end: [0, 0],
  reset: [2, HEAD_MOST],
  credit: [4, 4],
}

export function frameHeader(kind: FrameKind, stream: number, length: number): Buffer {
  const [least, most] = BOUNDS[kind]
  if (length < least || length > most) throw new Error(`a frame ${kind} has ${length} bytes`)
  const header = Buffer.allocUnsafe(HEADER_BYTES)
  header.writeUInt32BE(KINDS.indexOf(kind) * 2 ** 24 + length, 0)
  header.writeUInt32BE(stream, 4)
  return header
}

/** Puts frames together from whatever pieces come. It never holds more than one frame. */
export class FrameReader {
  #rest: Buffer[] = []
  #restBytes = 0
  #wanted = HEADER_BYTES

  /** The frames that are whole now; undefined once anything is none, and then for ever. */
  read(chunk: Buffer): Frame[] | undefined {
    this.#rest.push(chunk)
    this.#restBytes += chunk.length
    if (this.#restBytes < this.#wanted) return []
    const bytes = this.#rest.length === 1 ? chunk : Buffer.concat(this.#rest)
    const frames: Frame[] = []
    let at = 0
    for (;;) {
      const left = bytes.length - at
      const length = left < HEADER_BYTES ? 0 : lengthAt(bytes, at)
      if (length === undefined) return undefined
      this.#wanted = HEADER_BYTES + length
      if (left < this.#wanted) break
      const kind = KINDS[bytes[at] ?? 0] ?? 'end'
      const payload = bytes.subarray(at + HEADER_BYTES, at + this.#wanted)
      frames.push({ kind, stream: bytes.readUInt32BE(at + 4), payload })
      at += this.#wanted
    }
    this.#rest = at === bytes.length ? [] : [bytes.subarray(at)]
    this.#restBytes = bytes.length - at
    return frames
  }
}

/** Undefined where no frame can begin so. */
function lengthAt(bytes: Buffer, at: number): number | undefined {
  const kind = KINDS[bytes[at] ?? 0]
  if (kind === undefined || bytes.readUInt32BE(at + 4) === 0) return undefined
  const length = bytes.readUIntBE(at + 1, 3)
  const [least, most] = BOUNDS[kind]
  return length >= least && length <= most ? length : undefined
}

/** The JSON object of a head; undefined for anything else. */
export function parseHead(payload: Buffer): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(payload.toString('utf8'))
    const isObject = typeof value === 'object' && value !== null && !Array.isArray(value)
    return isObject ? (value as Record<string, unknown>) : undefined
  } catch {
    return undefined
  }
}
