// The framing of the gate protocol, which multiplexes streams over one connection. The reader
// accepts arbitrary bytes, and returns frames or reports that the input is invalid.

/** `open` carries the request header and `head` the response header, both as JSON. */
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
export const MAX_PAYLOAD = 64 * 1024
/** The payload limit of `open`, `head` and `reset`. */
export const MAX_HEAD = 16 * 1024

const KINDS: readonly FrameKind[] = ['open', 'head', 'data', 'end', 'reset', 'credit']

/** Minimum and maximum payload sizes. An empty `data` frame would escape flow control. */
const BOUNDS: Readonly<Record<FrameKind, readonly [number, number]>> = {
  open: [2, MAX_HEAD],
  head: [2, MAX_HEAD],
  data: [1, MAX_PAYLOAD],
  end: [0, 0],
  reset: [2, MAX_HEAD],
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

/** Reassembles frames from arbitrary chunks. It buffers at most one frame. */
export class FrameReader {
  #rest: Buffer[] = []
  #restBytes = 0
  #wanted = HEADER_BYTES

  /** Returns the completed frames, or undefined for invalid input, which is not recoverable. */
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

/** The payload length, or undefined if the header is invalid. */
function lengthAt(bytes: Buffer, at: number): number | undefined {
  const kind = KINDS[bytes[at] ?? 0]
  if (kind === undefined || bytes.readUInt32BE(at + 4) === 0) return undefined
  const length = bytes.readUIntBE(at + 1, 3)
  const [least, most] = BOUNDS[kind]
  return length >= least && length <= most ? length : undefined
}

/** Returns undefined unless the payload is a JSON object. */
export function parseHead(payload: Buffer): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(payload.toString('utf8'))
    const isObject = typeof value === 'object' && value !== null && !Array.isArray(value)
    return isObject ? (value as Record<string, unknown>) : undefined
  } catch {
    return undefined
  }
}
