// All Unix socket access goes through here. A connection carries one request and its answers as
// lines of JSON, or raw bytes both ways. Only the socket's owner and an optional group may connect.
import { chmodSync, existsSync, rmSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { dirname } from 'node:path'
import { createInterface } from 'node:readline'
import { ClusterError } from '../errors.ts'
import { readOnlyHint } from '../sys/durable-write.ts'

export interface Answer {
  /** One line; false when the other side has gone. */
  write(value: unknown): boolean
  end(): void
  onGone(callback: () => void): void
}

export interface UnixServer {
  close(): Promise<void>
}

/** The longest request holds a configuration of 256 KiB, escaped as JSON. */
const REQUEST_BYTES = 1024 * 1024
/** A client that falls this far behind is disconnected. */
const BEHIND_BYTES = 4 * 1024 * 1024

/** Lines of JSON. PORT when there cannot be a socket. */
export function serveUnix(
  path: string,
  onRequest: (line: string, answer: Answer) => void,
): Promise<UnixServer> {
  return serveBytes(path, (socket) => readLine(socket, (line) => onRequest(line, answerOn(socket))))
}

/**
 * Takes the place of a socket that an ended process has left; mode 0600 from the first moment. Both
 * directions of a connection end by themselves. PORT when there cannot be a socket.
 */
export async function serveBytes(
  path: string,
  onSocket: (socket: Socket) => void,
): Promise<UnixServer> {
  makeRoom(path)
  const sockets = new Set<Socket>()
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket)
    socket.on('close', () => sockets.delete(socket))
    socket.on('error', () => socket.destroy())
    onSocket(socket)
  })
  return new Promise((resolve, reject) => {
    server.once('error', (error) => reject(cannotListen(path, error)))
    // Node makes the socket within the call: no file that is written meanwhile gets this mask.
    const mask = process.umask(0o177)
    server.listen(path, () => {
      chmodSync(path, 0o600)
      resolve({
        close: () =>
          new Promise((done) => {
            for (const socket of sockets) socket.destroy()
            server.close(() => done())
          }),
      })
    })
    process.umask(mask)
  })
}

/** The first descriptor that systemd hands to a service with a socket. */
const FIRST_INHERITED = 3

/** Takes connections of a socket that systemd listens on; it says who gets in. */
export function serveInherited(onSocket: (socket: Socket) => void): { close(): void } {
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy())
    onSocket(socket)
  })
  server.listen({ fd: FIRST_INHERITED })
  return { close: () => void server.close() }
}

function makeRoom(path: string): void {
  try {
    rmSync(path, { force: true })
  } catch (error) {
    throw cannotListen(path, error)
  }
}

function cannotListen(path: string, cause: unknown): ClusterError {
  const isBare = !existsSync(dirname(path))
  const reason = isBare ? 'its folder does not exist' : (cause as Error).message
  return new ClusterError('PORT', `cannot listen on the socket ${path}: ${reason}`, {
    hint: isBare
      ? 'make its folder'
      : (readOnlyHint(path, cause) ?? 'check its folder, and any file at that path'),
    cause,
  })
}

function readLine(socket: Socket, onLine: (line: string) => void): void {
  socket.on('end', () => socket.end())
  let text = ''
  const take = (chunk: string): void => {
    text += chunk
    const end = text.indexOf('\n')
    if (end < 0) {
      if (text.length > REQUEST_BYTES) socket.destroy()
      return
    }
    socket.off('data', take)
    socket.resume()
    onLine(text.slice(0, end))
  }
  socket.setEncoding('utf8').on('data', take)
}

function answerOn(socket: Socket): Answer {
  return {
    write(value) {
      if (socket.destroyed || socket.writableLength > BEHIND_BYTES) {
        socket.destroy()
        return false
      }
      // Coalesce the writes of one tick.
      socket.cork()
      socket.write(`${JSON.stringify(value)}\n`)
      process.nextTick(() => socket.uncork())
      return true
    },
    end: () => socket.end(),
    onGone: (callback) => socket.on('close', callback),
  }
}

/** Rejects with the system's error when nobody listens. */
export function connectBytes(path: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const opened = connect({ path, allowHalfOpen: true })
    opened.once('error', reject)
    opened.once('connect', () => {
      opened.off('error', reject)
      // An error while no listener is attached must not end the process; `close` follows anyway.
      opened.on('error', () => undefined)
      resolve(opened)
    })
  })
}

/** A server that normally answers at once, such as the agent, counts as hung after this long. */
export const SILENCE_MS = 30_000

export interface AskOptions {
  /** Ends it early. */
  readonly signal?: AbortSignal
  /** How long the other side may say nothing, milliseconds; 0: for ever. */
  readonly silenceMs?: number
}

/**
 * Sends one line and gives each line of the answer until the other side ends. Rejects with the
 * system's error when nobody listens, and with ETIMEDOUT when who listens says nothing.
 */
export async function* askUnix(
  path: string,
  line: string,
  { signal, silenceMs = 0 }: AskOptions = {},
): AsyncGenerator<string> {
  const socket = await new Promise<Socket>((resolve, reject) => {
    const opened = connect(path)
    opened.once('error', reject)
    opened.once('connect', () => resolve(opened))
  })
  socket.on('error', () => socket.destroy())
  const end = (): void => void socket.destroy()
  signal?.addEventListener('abort', end)
  let isSilent = false
  socket.setTimeout(silenceMs, () => {
    isSilent = true
    end()
  })
  socket.write(`${line}\n`)
  try {
    const lines = createInterface({ input: socket })
    // Of a socket that is destroyed the end never comes.
    socket.once('close', () => lines.close())
    yield* lines
    if (isSilent) throw Object.assign(new Error('no answer'), { code: 'ETIMEDOUT' })
  } finally {
    signal?.removeEventListener('abort', end)
    socket.destroy()
  }
}
