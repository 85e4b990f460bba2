// The Unix socket behind sshd. A relay's first line names the authenticated member, and requests
// follow. The connection is closed if that node is not, or stops being, a member. The relay
// (agent/package/gate) then ends the SSH session.
import type { Duplex } from 'node:stream'
import { serveBytes, type UnixServer } from '../../shared/net/unix.ts'
import type { Clock } from '../../shared/sys/clock.ts'
import { randomToken } from '../../shared/sys/random.ts'
import { MAX_LEADER_LEASES } from '../protocol/election.ts'
import { type NodeId, parseNodeId } from '../protocol/encoding/node-id.ts'
import type { Call } from './handlers.ts'
import { Mux } from './mux.ts'

export interface ServerPort {
  readonly clock: Clock
  readonly isMember: (id: NodeId) => boolean
  readonly answer: (call: Call) => void
  readonly log: (line: string) => void
}

/**
 * Connections per member. It needs one, plus one per role that it coordinates, since each round is
 * a separate process. The limit is doubled for stale connections and users' commands.
 */
export const MAX_CONNECTIONS = 2 * MAX_LEADER_LEASES
/** The limit on all connections, including those that have not yet identified their member. */
const MAX_TOTAL_CONNECTIONS = 1024
/** The relay writes its line before anything else. */
const GREETING_MS = 5000
const GREETING = /^gate 1 (ed25519:[0-9a-f]{64})\n/
const MAX_GREETING_BYTES = 80

export class GateServer {
  readonly #port: ServerPort
  readonly #wires = new Map<NodeId, Set<Mux>>()
  #count = 0
  #server: UnixServer | undefined

  constructor(port: ServerPort) {
    this.#port = port
  }

  async open(path: string): Promise<void> {
    this.#server = await serveBytes(path, (socket) => this.#greet(socket))
  }

  /** Closes the connections of nodes that are no longer members. */
  dismiss(): void {
    for (const [id, wires] of this.#wires) {
      if (this.#port.isMember(id)) continue
      for (const wire of wires) wire.close()
    }
  }

  async close(): Promise<void> {
    for (const wires of this.#wires.values()) for (const wire of wires) wire.close()
    await this.#server?.close()
  }

  #greet(socket: Duplex): void {
    if (++this.#count > MAX_TOTAL_CONNECTIONS) socket.destroy()
    socket.once('close', () => this.#count--)
    const cancel = this.#port.clock.after(GREETING_MS, () => socket.destroy())
    socket.once('close', cancel)
    let bytes: Buffer = Buffer.alloc(0)
    const take = (chunk: Buffer): void => {
      bytes = Buffer.concat([bytes, chunk])
      const [line, text = ''] = GREETING.exec(bytes.toString('latin1', 0, MAX_GREETING_BYTES)) ?? []
      if (line === undefined && bytes.length < MAX_GREETING_BYTES) return
      cancel()
      socket.off('data', take)
      const id = parseNodeId(text)
      if (line === undefined || id === undefined) return void socket.destroy()
      socket.pause()
      if (bytes.length > line.length) socket.unshift(bytes.subarray(line.length))
      this.#welcome(id, socket)
    }
    socket.on('data', take)
    socket.once('end', () => {
      if (bytes.length < MAX_GREETING_BYTES) socket.destroy()
    })
  }

  #welcome(id: NodeId, socket: Duplex): void {
    const wires = this.#wires.get(id) ?? new Set()
    if (!this.#port.isMember(id) || wires.size >= MAX_CONNECTIONS) return void socket.destroy()
    const nonce = randomToken(16)
    const mux: Mux = new Mux(
      { input: socket, output: socket },
      {
        clock: this.#port.clock,
        onOpen: (ask, lane) => this.#port.answer({ from: id, ask, lane, nonce }),
        onClose: (broken) => {
          wires.delete(mux)
          if (wires.size === 0) this.#wires.delete(id)
          if (broken !== undefined)
            this.#port.log(`gate: connection aborted by=${id} reason=${broken}`)
        },
      },
    )
    wires.add(mux)
    this.#wires.set(id, wires)
  }
}
