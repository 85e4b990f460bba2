// One of the streams that share a connection: a Duplex of Node with a window in each direction, so
// that who reads slowly holds up nobody else and nothing piles up. Not here: the frames of all of
// them on their one wire (mux.ts).
import { Duplex } from 'node:stream'
import { PAYLOAD_MOST } from './frames.ts'

/** What may be on its way to a reader that does not read: 20 ms at 100 Mbit/s. */
export const WINDOW_BYTES = 256 * 1024
/** Credit is given back in pieces that are worth a frame. */
const CREDIT_LEAST = WINDOW_BYTES / 4

export type Head = Readonly<Record<string, unknown>>

/** Why something was not done, in a word for programs and, where there is more to say, for people. */
export interface Refusal {
  readonly refused: string
  readonly message?: string
}

export class GateRefusal extends Error {
  readonly reason: string

  constructor({ refused, message }: Refusal) {
    super(message ?? (refused === 'gone' ? 'the connection has ended' : refused))
    this.name = 'GateRefusal'
    this.reason = refused
  }
}

/** The reason of who does not wait for the end: what was asked for is to come to it all the same. */
export const LATER: Refusal = { refused: 'later' }

/** Whether its other side has left it so. */
export function isLeft({ errored }: Pick<Duplex, 'errored'>): boolean {
  return errored instanceof GateRefusal && errored.reason === LATER.refused
}

/** What a lane asks of its connection. */
export interface GateStreamPort {
  head(head: Head): void
  /** False when the wire has more than it can take; `whenFree` tells when it takes again. */
  data(bytes: Buffer): boolean
  whenFree(callback: () => void): void
  end(): void
  reset(refusal: Refusal): void
  credit(bytes: number): void
}

interface Pending {
  readonly bytes: Buffer
  readonly done: (error?: Error | null) => void
}

export class GateStream extends Duplex {
  /** What the other side's answer begins with; rejects with a GateRefusal where there is none. */
  readonly answer: Promise<Head>
  readonly #port: GateStreamPort
  #settle: { resolve(head: Head): void; reject(error: Error): void }
  #pending: Pending | undefined
  #canSend = WINDOW_BYTES
  /** What the other side may still send. */
  #canReceive = WINDOW_BYTES
  /** Received, and not given back as credit. */
  #taken = 0
  #isFull = false
  #isBlocked = false
  #hasSentEnd = false
  #hasReceivedEnd = false

  constructor(port: GateStreamPort) {
    super({ readableHighWaterMark: PAYLOAD_MOST, writableHighWaterMark: PAYLOAD_MOST })
    this.#port = port
    const { promise, resolve, reject } = Promise.withResolvers<Head>()
    this.answer = promise
    this.#settle = { resolve, reject }
    // Whoever waits for it hears of it; where nobody does it is no failure of the process.
    promise.catch(() => undefined)
    this.on('error', () => undefined)
  }

  /** Begins the answer. */
  begin(head: Head): void {
    if (!this.destroyed) this.#port.head(head)
  }

  /** Ends it with the reason why not. */
  refuse(refusal: Refusal): void {
    this.destroy(new GateRefusal(refusal))
  }

  /** Resolves when it takes more after a write, or is over. */
  drained(): Promise<void> {
    return new Promise((resolve) => {
      this.once('drain', resolve)
      this.once('close', resolve)
    })
  }

  /** Bytes that the other side may still send after this lane has ended. */
  get leftOver(): number {
    return this.#hasReceivedEnd ? 0 : this.#canReceive
  }

  /** Nothing more comes over the wire: what was not asked to its end never will be. */
  cutOff(): void {
    if (!this.#hasReceivedEnd) this.refuse({ refused: 'gone' })
  }

  receivedHead(head: Head): void {
    this.#settle.resolve(head)
  }

  /** False for more than was allowed, or after the end. */
  received(bytes: Buffer): boolean {
    if (this.#hasReceivedEnd || bytes.length > this.#canReceive) return false
    this.#canReceive -= bytes.length
    if (this.destroyed) return true
    this.#taken += bytes.length
    this.#isFull = !this.push(bytes)
    if (!this.#isFull) this.#giveCredit()
    return true
  }

  receivedEnd(): boolean {
    if (this.#hasReceivedEnd) return false
    this.#hasReceivedEnd = true
    this.push(null)
    return true
  }

  receivedReset(refusal: Refusal): void {
    const isOver = this.#hasReceivedEnd
    this.#hasReceivedEnd = true
    this.#hasSentEnd = true
    // Whoever has given all of its answer may not want the rest of the question.
    if (!isOver) this.destroy(new GateRefusal(refusal))
    else this.#drop()
  }

  /** False for more than there can be. */
  receivedCredit(bytes: number): boolean {
    this.#canSend += bytes
    this.#pump()
    return bytes > 0 && this.#canSend <= WINDOW_BYTES
  }

  override _read(): void {
    this.#isFull = false
    this.#giveCredit()
  }

  override _write(
    bytes: Buffer,
    _encoding: BufferEncoding,
    done: (error?: Error | null) => void,
  ): void {
    if (this.#hasSentEnd || bytes.length === 0) return done()
    this.#pending = { bytes, done }
    this.#pump()
  }

  override _final(done: (error?: Error | null) => void): void {
    if (!this.#hasSentEnd) this.#port.end()
    this.#hasSentEnd = true
    done()
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    if (!this.#hasSentEnd || !this.#hasReceivedEnd) {
      const isRefusal = error instanceof GateRefusal
      const refused = isRefusal ? error.reason : 'ended'
      const isMore = isRefusal && error.message !== refused
      this.#port.reset(isMore ? { refused, message: error.message } : { refused })
    }
    this.#hasSentEnd = true
    this.#settle.reject(error ?? new GateRefusal({ refused: 'ended' }))
    this.#drop(error)
    done(error)
  }

  #drop(error?: Error | null): void {
    const { done } = this.#pending ?? {}
    this.#pending = undefined
    done?.(error)
  }

  #giveCredit(): void {
    if (this.#taken < CREDIT_LEAST || this.#hasReceivedEnd || this.destroyed) return
    this.#canReceive += this.#taken
    this.#port.credit(this.#taken)
    this.#taken = 0
  }

  /** As much as the other side's window and the wire take. */
  #pump(): void {
    while (this.#pending !== undefined && this.#canSend > 0 && !this.#isBlocked) {
      const { bytes, done } = this.#pending
      const piece = bytes.subarray(0, Math.min(this.#canSend, PAYLOAD_MOST))
      this.#canSend -= piece.length
      const rest = bytes.subarray(piece.length)
      this.#isBlocked = !this.#port.data(piece)
      if (this.#isBlocked) this.#port.whenFree(() => this.#freed())
      this.#pending = rest.length > 0 ? { bytes: rest, done } : undefined
      if (rest.length === 0) done()
    }
  }

  #freed(): void {
    this.#isBlocked = false
    this.#pump()
  }
}
