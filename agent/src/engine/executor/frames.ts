// Messages on a stream of bytes: a length, then JSON, deflated where the sender thinks it worth
// while.
import type { Readable, Writable } from 'node:stream'
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib'
import { afterReading } from '../../shared/sys/event-loop.ts'

/** A play with its files; what is longer is a fault. */
const FRAME_BYTES_MAX = 64 * 1024 * 1024

/** Shorter ones fit into a packet as they are. */
const DEFLATE_FROM_BYTES = 1200

const HEAD_BYTES = 5

/** What the byte after the length says; the last is the relay's, see agent/package/relay. */
const PLAIN = 0
const DEFLATED = 1
const SESSION = 2

/** The frame of a message; one that goes to several hosts is made once. */
export function toFrame(message: unknown): Buffer {
  const plain = Buffer.from(JSON.stringify(message))
  const isDeflated = plain.length >= DEFLATE_FROM_BYTES
  const body = isDeflated ? deflateRawSync(plain, { level: constants.Z_BEST_SPEED }) : plain
  const frame = Buffer.allocUnsafe(HEAD_BYTES + body.length)
  frame.writeUInt32BE(body.length)
  frame.writeUInt8(isDeflated ? DEFLATED : PLAIN, 4)
  body.copy(frame, HEAD_BYTES)
  return frame
}

export function send(stream: Writable, message: unknown): void {
  stream.write(toFrame(message))
}

/**
 * As `send`, in one write with all else of this turn of the loop: each write is a packet that the
 * relay, sshd and the controller wake for, which costs them more than most tasks cost the host.
 */
export function sendTogether(stream: Writable, message: unknown): void {
  if (stream.writableCorked === 0) {
    stream.cork()
    afterReading(() => stream.uncork())
  }
  send(stream, message)
}

/** Calls back for each message; `onFault` once for what is none, and then nothing more. */
export function receive(
  stream: Readable,
  onMessage: (message: unknown) => void,
  onFault: (reason: string) => void,
): void {
  let chunks: Buffer[] = []
  let size = 0
  let wanted = HEAD_BYTES
  let isOver = false
  const take = (): void => {
    while (size >= wanted) {
      const all = chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks)
      const length = all.readUInt32BE(0)
      if (length > FRAME_BYTES_MAX) throw new Error('a message is too long')
      wanted = HEAD_BYTES + length
      chunks = [all]
      if (size < wanted) return
      const body = all.subarray(HEAD_BYTES, wanted)
      const kind = all.readUInt8(4)
      const rest = all.subarray(wanted)
      chunks = rest.length === 0 ? [] : [rest]
      size = rest.length
      wanted = HEAD_BYTES
      onMessage(kind === SESSION ? { session: body.toString() } : parse(body, kind === DEFLATED))
    }
  }
  stream.on('data', (chunk: Buffer) => {
    if (isOver) return
    chunks.push(chunk)
    size += chunk.length
    try {
      take()
    } catch (error) {
      isOver = true
      onFault(error instanceof Error ? error.message : String(error))
    }
  })
}

function parse(body: Buffer, isDeflated: boolean): unknown {
  const plain = isDeflated ? inflateRawSync(body, { maxOutputLength: FRAME_BYTES_MAX }) : body
  return JSON.parse(plain.toString('utf8'))
}
