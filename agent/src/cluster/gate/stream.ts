// One multiplexed stream: a Node Duplex with credit-based flow control in each direction, so that a
// slow reader neither blocks other streams nor causes unbounded buffering.
import { Duplex } from 'node:stream'
import { MAX_PAYLOAD } from './frames.ts'

/** The flow-control window: 20 ms of data at 100 Mbit/s. */
export const WINDOW_BYTES = 256 * 1024
/** Credit is returned in batches, to save frames. */
const MIN_CREDIT = WINDOW_BYTES / 4

export type Head = Readonly<Record<string, unknown>>

/** Why a request failed: a code for programs, and optionally a message for people. */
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

/** Sent by a caller that detaches: it stops waiting, but the work should run to completion. */
export const LATER: Refusal = { refused: 'later' }

/** Whether the peer detached from the stream with LATER. */
export function isLeft({ errored }: Pick<Duplex, 'errored'>): boolean {
  return errored instanceof GateRefusal && errored.reason === LATER.refused
}

/** The operations that a stream needs from its connection. */
export interface GateStreamPort {
  head(head: Head): void
  /**
   * Returns false if the connection's buffer is full. `whenFree` calls back when it has drained.
   */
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
  /** The peer's response header. Rejects with a GateRefusal if the stream closes without one. */
  readonly answer: Promise<Head>
  readonly #port: GateStreamPort
  #settle: { resolve(head: Head): void; reject(error: Error): void }
  #pending: Pending | undefined
  #canSend = WINDOW_BYTES
  /** The bytes that the peer may still send. */
  #canReceive = WINDOW_BYTES
  /** Bytes received and not yet returned as credit. */
  #taken = 0
  #isFull = false
  #isBlocked = false
  #hasSentEnd = false
  #hasReceivedEnd = false

  constructor(port: GateStreamPort) {
    super({ readableHighWaterMark: MAX_PAYLOAD, writableHighWaterMark: MAX_PAYLOAD })
    this.#port = port
    const { promise, resolve, reject } = Promise.withResolvers<Head>()
    this.answer = promise
    this.#settle = { resolve, reject }
    // Callers that wait still see the error. If none does, it must not crash the process.
    promise.catch(() => undefined)
    this.on('error', () => undefined)
  }

  /** Sends the response header. */
  begin(head: Head): void {
    if (!this.destroyed) this.#port.head(head)
  }

  /** Resets the stream with a reason. */
  refuse(refusal: Refusal): void {
    this.destroy(new GateRefusal(refusal))
  }

  /** Resolves when the stream can be written to again, or has closed. */
  drained(): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        this.off('drain', end).off('close', end)
        resolve()
      }
      this.on('drain', end).on('close', end)
    })
  }

  /** The bytes that the peer may still send after this stream has closed. */
  get leftOver(): number {
    return this.#hasReceivedEnd ? 0 : this.#canReceive
  }

  /** Call when the connection's input ends. Fails the stream if its request is incomplete. */
  cutOff(): void {
    if (!this.#hasReceivedEnd) this.refuse({ refused: 'gone' })
  }

  receivedHead(head: Head): void {
    this.#settle.resolve(head)
  }

  /** Returns false if the data exceeds the window or follows the end of the stream. */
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
    // A reset after a complete response is no error: the peer just needs no more of the request.
    if (!isOver) this.destroy(new GateRefusal(refusal))
    else this.#drop()
  }

  /** Returns false if the credit is zero or overflows the window. */
  receivedCredit(bytes: number): boolean {
    this.#canSend += bytes
    this.#pump()
    return bytes > 0 && this.#canSend <= WINDOW_BYTES
  }

  /** Node's own also destroys a stream that was read to its end, so that no answer could follow. */
  override async *[Symbol.asyncIterator](): AsyncGenerator<Buffer, undefined> {
    try {
      yield* this.iterator({ destroyOnReturn: false })
    } finally {
      if (!this.readableEnded) this.destroy()
    }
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
    if (this.#taken < MIN_CREDIT || this.#hasReceivedEnd || this.destroyed) return
    this.#canReceive += this.#taken
    this.#port.credit(this.#taken)
    this.#taken = 0
  }

  /** Sends as much pending data as the peer's window and the connection allow. */
  #pump(): void {
    while (this.#pending !== undefined && this.#canSend > 0 && !this.#isBlocked) {
      const { bytes, done } = this.#pending
      const piece = bytes.subarray(0, Math.min(this.#canSend, MAX_PAYLOAD))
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
