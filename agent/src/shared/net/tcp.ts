// TCP, the only way to it. TCP_NODELAY is on: without it every small exchange over SSH
// waits for a delayed acknowledgement (about 40 ms).
import { connect, createServer, type Server, type Socket } from 'node:net'

export interface TcpTarget {
  readonly address: string
  readonly port: number
  readonly timeoutMs: number
}

/** Resolves with a connected socket; rejects with the system's error or `ETIMEDOUT`. */
export function connectTcp(target: TcpTarget): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: target.address, port: target.port, noDelay: true })
    socket.setTimeout(target.timeoutMs, () => {
      socket.destroy(Object.assign(new Error('connect timed out'), { code: 'ETIMEDOUT' }))
    })
    socket.once('error', reject)
    socket.once('connect', () => {
      socket.setTimeout(0)
      socket.off('error', reject)
      // An error while no listener is attached must not end the process; `close` follows anyway.
      socket.on('error', () => undefined)
      resolve(writingTogether(socket))
    })
  })
}

/**
 * What is written in one go leaves in one segment. ssh2 writes a packet's length, body and tag one
 * by one, and without Nagle's delay each would be sent, and wake the other side, by itself.
 */
function writingTogether(socket: Socket): Socket {
  const write = socket.write.bind(socket) as (...parts: unknown[]) => boolean
  socket.write = (...parts: unknown[]) => {
    if (socket.writableCorked === 0) {
      socket.cork()
      process.nextTick(() => socket.uncork())
    }
    return write(...parts)
  }
  return socket
}

/** Listens on the loopback address. */
export function serveLoopback(port: number, onSocket: (socket: Socket) => void): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer(onSocket).once('error', reject)
    server.listen(port, '127.0.0.1', () => resolve(server))
  })
}
