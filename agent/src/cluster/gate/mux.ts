// Multiplexes numbered streams over one connection. Everything that the peer can make us buffer is
// bounded, and a protocol violation closes the connection.
import type { Readable, Writable } from 'node:stream'
import type { Clock } from '../../shared/sys/clock.ts'
import {
  type Frame,
  type FrameKind,
  FrameReader,
  frameHeader,
  HEADER_BYTES,
  parseHead,
} from './frames.ts'
import {
  GateRefusal,
  GateStream,
  type GateStreamPort,
  type Head,
  type Refusal,
  WINDOW_BYTES,
} from './stream.ts'

/** Concurrent streams per connection. */
export const MAX_STREAMS = 16
/** The limit on data that may still be in transit for closed streams. */
const MAX_STRAY_BYTES = 2 * MAX_STREAMS * WINDOW_BYTES
/** Beyond this request rate, reading from the peer pauses. */
const OPENS_A_SECOND = 200

/** A connection: one socket as both fields, or a child process's stdout and stdin. */
export interface Wire {
  readonly input: Readable
  readonly output: Writable
}

export interface MuxOptions {
  readonly clock: Clock
  /** Handles the peer's requests. Without it, only this side may open streams. */
  readonly onOpen?: (ask: Head, lane: GateStream) => void
  /** Called once, when the connection closes. `broken` names the peer's protocol violation. */
  readonly onClose: (broken?: string) => void
}

export class Mux {
  readonly #wire: Wire
  readonly #options: MuxOptions
  readonly #reader = new FrameReader()
  readonly #lanes = new Map<number, GateStream>()
  readonly #waiting: (() => void)[] = []
  readonly #streamClosed: (() => void)[] = []
  #last = 0
  /** The bytes that the peer may still send on streams that we have closed. */
  #strayBytes = 0
  #opens = 0
  #cancelPause: (() => void) | undefined
  #isClosed = false

  constructor(wire: Wire, options: MuxOptions) {
    this.#wire = wire
    this.#options = options
    const { input, output } = wire
    input.on('data', (chunk: Buffer) => this.#take(chunk))
    input.on('end', () => this.#ended())
    output.on('drain', () => this.#free())
    for (const one of [input, output]) one.on('error', () => this.close())
    output.on('close', () => this.close())
    // The server pauses the socket after reading its first line.
    input.resume()
  }

  get size(): number {
    return this.#lanes.size
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Sends a request. The stream's `answer` resolves with the response header. */
  open(ask: Head): GateStream {
    const lane = this.#lane(++this.#last)
    if (this.#isClosed) lane.destroy(new GateRefusal({ refused: 'gone' }))
    else this.#send('open', this.#last, Buffer.from(JSON.stringify(ask)))
    return lane
  }

  /** Resolves when a stream or the connection closes. */
  streamClosed(): Promise<void> {
    return new Promise((resolve) => this.#streamClosed.push(resolve))
  }

  /** Closes all streams and the connection. */
  close(broken?: string): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#cancelPause?.()
    for (const lane of this.#lanes.values()) lane.destroy(new GateRefusal({ refused: 'gone' }))
    this.#wire.input.destroy()
    this.#wire.output.destroy()
    this.#free()
    this.#options.onClose(broken)
  }

  /** Handles the peer's half-close. Complete requests are still answered. */
  #ended(): void {
    if (this.#options.onOpen === undefined) return this.close()
    if (this.#lanes.size === 0) this.#wire.output.end()
    for (const lane of this.#lanes.values()) lane.cutOff()
  }

  #take(chunk: Buffer): void {
    if (this.#isClosed) return
    const frames = this.#reader.read(chunk)
    if (frames === undefined) return this.close('frame')
    for (const frame of frames) {
      const broken = this.#frame(frame)
      if (broken !== undefined) return this.close(broken)
    }
  }

  /** Handles a frame. Returns the name of the protocol violation, if any. */
  #frame({ kind, stream, payload }: Frame): string | undefined {
    if (kind === 'open') return this.#opened(stream, payload)
    const lane = this.#lanes.get(stream)
    if (lane === undefined) {
      if (stream > this.#last) return 'unopened'
      this.#strayBytes -= HEADER_BYTES + payload.length
      return this.#strayBytes < 0 ? 'stray' : undefined
    }
    switch (kind) {
      case 'head': {
        const head = parseHead(payload)
        if (head === undefined || this.#options.onOpen !== undefined) return 'head'
        lane.receivedHead(head)
        return undefined
      }
      case 'data':
        return lane.received(payload) ? undefined : 'window'
      case 'end':
        return lane.receivedEnd() ? undefined : 'end'
      case 'reset':
        lane.receivedReset(refusalOf(payload))
        return undefined
      case 'credit':
        return lane.receivedCredit(payload.readUInt32BE(0)) ? undefined : 'credit'
    }
  }

  #opened(stream: number, payload: Buffer): string | undefined {
    const ask = parseHead(payload)
    if (this.#options.onOpen === undefined || stream <= this.#last || ask === undefined) {
      return 'open'
    }
    this.#last = stream
    this.#slowDown()
    const lane = this.#lane(stream)
    // A stream that was just destroyed stays in the map until its `close` event.
    const living = [...this.#lanes.values()].filter(({ destroyed }) => !destroyed)
    if (living.length > MAX_STREAMS) lane.refuse({ refused: 'busy' })
    else this.#options.onOpen(ask, lane)
    return undefined
  }

  /** Applies backpressure, so that a flood of requests fills the peer's buffers instead of ours. */
  #slowDown(): void {
    this.#opens++
    this.#cancelPause ??= this.#options.clock.after(1000, () => {
      this.#opens = 0
      this.#cancelPause = undefined
      this.#wire.input.resume()
    })
    if (this.#opens >= OPENS_A_SECOND) this.#wire.input.pause()
  }

  #lane(stream: number): GateStream {
    const lane = new GateStream(this.#portOf(stream))
    this.#lanes.set(stream, lane)
    lane.once('close', () => {
      this.#lanes.delete(stream)
      this.#streamClosed.shift()?.()
      const strayBytes = this.#strayBytes + lane.leftOver + WINDOW_BYTES
      this.#strayBytes = Math.min(strayBytes, MAX_STRAY_BYTES)
      if (this.#wire.input.readableEnded && this.#lanes.size === 0) this.#wire.output.end()
    })
    return lane
  }

  #portOf(stream: number): GateStreamPort {
    return {
      head: (head) => void this.#send('head', stream, json(head)),
      data: (bytes) => this.#send('data', stream, bytes),
      whenFree: (callback) => void this.#waiting.push(callback),
      end: () => void this.#send('end', stream, NOTHING),
      reset: (refusal) => void this.#send('reset', stream, json(refusal)),
      credit: (bytes) => void this.#send('credit', stream, credit(bytes)),
    }
  }

  #send(kind: FrameKind, stream: number, payload: Buffer): boolean {
    const { output } = this.#wire
    if (this.#isClosed || !output.writable) return true
    output.cork()
    output.write(frameHeader(kind, stream, payload.length))
    if (payload.length > 0) output.write(payload)
    output.uncork()
    return !output.writableNeedDrain
  }

  #free(): void {
    for (const callback of this.#waiting.splice(0)) callback()
  }
}

const NOTHING = Buffer.alloc(0)

const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value))

function credit(bytes: number): Buffer {
  const payload = Buffer.allocUnsafe(4)
  payload.writeUInt32BE(bytes)
  return payload
}

function refusalOf(payload: Buffer): Refusal {
  const { refused, message } = parseHead(payload) ?? {}
  return {
    refused: typeof refused === 'string' ? refused : 'ended',
    ...(typeof message === 'string' ? { message } : {}),
  }
}
