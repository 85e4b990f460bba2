// The client for other members' gates: one connection per member, opened on demand and closed when
// idle. It runs the system's ssh as a child process, because ssh2 would load its code into the
// agent and run its ciphers on the agent's event loop (decision 0006).
import { join } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { connectBytes } from '../../shared/net/unix.ts'
import { type Clock, withLimit } from '../../shared/sys/clock.ts'
import { readTextIfThere } from '../../shared/sys/files.ts'
import { streamProgram } from '../../shared/sys/pipe.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { type Endpoint, endpointsOf } from './key-lists.ts'
import { MAX_STREAMS, Mux, type Wire } from './mux.ts'
import { KNOWN_HOSTS, SOCKET, USER_KEY } from './sshd-config.ts'
import { GateRefusal, type GateStream, type Head } from './stream.ts'

export interface PeersOptions {
  readonly clock: Clock
  readonly self: NodeId
  /** Where the agent keeps keys, lists and its socket. */
  readonly folder: string
  readonly account: string
  /** The member whose keys and sockets are used, where that is not this machine. */
  readonly through?: (() => Promise<GateMachine | undefined>) | undefined
}

/** The operations on a member's machine that are needed to connect to gates from it. */
export interface GateMachine {
  readonly self: NodeId
  connect(socket: string): Promise<Wire>
  read(file: string): string | Promise<string>
  start(argv: readonly [string, ...string[]]): Started | Promise<Started>
}

type Started = Wire & { readonly ending: Promise<string> }

function thisMachine(self: NodeId): GateMachine {
  return {
    self,
    connect: (socket) => connectBytes(socket).then((own) => ({ input: own, output: own })),
    read: (file) => readTextIfThere(file) ?? '',
    start: streamProgram,
  }
}

/** Idle timeout. A connection costs two processes on the peer and one here. */
const IDLE_MS = 10 * 60_000
const CONNECT_S = 5
/** Timeout for the start of a response. The peer may have to stop other work first. */
const ANSWER_MS = 90_000
const HELLO_MS = 30_000
/** The time that a request may take to get a response or fail, including connecting. */
export const ASKED_LATEST_MS = HELLO_MS + ANSWER_MS

interface Link {
  readonly mux: Mux
  readonly ending: Promise<string>
  cancelIdle: () => void
}

/** The connection pool, used by the agent and by any program that root runs on a member. */
export class Peers {
  readonly #options: PeersOptions
  readonly #links = new Map<NodeId, Promise<Link>>()
  /** Connections whose hello has not been answered yet. */
  readonly #opening = new Map<NodeId, Mux>()
  #isClosed = false

  constructor(options: PeersOptions) {
    this.#options = options
  }

  /**
   * Sends a request. Resolves with the response header and the stream for both bodies. Throws
   * UNREACHABLE, or a GateRefusal with the member's reason.
   */
  async ask(id: NodeId, ask: Head): Promise<{ readonly head: Head; readonly lane: GateStream }> {
    if (this.#isClosed) throw new GateRefusal({ refused: 'gone' })
    const link = await this.#link(id)
    while (link.mux.size >= MAX_STREAMS) await link.mux.streamClosed()
    link.cancelIdle()
    const lane = link.mux.open(ask)
    lane.once('close', () => this.#rest(id, link))
    return { head: await this.#answer(lane, id, ANSWER_MS), lane }
  }

  /** Needs its own timeout, because SSH stays up when the peer's agent hangs. */
  async #answer(lane: GateStream, id: NodeId, limitMs: number): Promise<Head> {
    const isSilent = (): Error => {
      lane.refuse({ refused: 'slow' })
      return new ClusterError('UNREACHABLE', `${id}: its agent does not answer`, {
        hint: 'systemctl status cluster-os there',
        where: { host: id },
      })
    }
    return withLimit(this.#options.clock, lane.answer, limitMs, isSilent)
  }

  /**
   * Closes the connection to a member, so that its pending requests fail now and callers can try
   * another. SSH would take up to 20 s to notice a dead peer.
   */
  letGo(id: NodeId): void {
    const linking = this.#links.get(id)
    this.#links.delete(id)
    this.#opening.get(id)?.close()
    this.#opening.delete(id)
    linking?.then(({ mux }) => mux.close()).catch(() => undefined)
  }

  close(): void {
    this.#isClosed = true
    for (const id of this.#links.keys()) this.letGo(id)
  }

  #rest(id: NodeId, link: Link): void {
    if (link.mux.size > 0 || link.mux.isClosed) return
    link.cancelIdle()
    link.cancelIdle = this.#options.clock.after(IDLE_MS, () => {
      this.#links.delete(id)
      link.mux.close()
    })
  }

  #link(id: NodeId): Promise<Link> {
    const held = this.#links.get(id)
    if (held !== undefined) return held
    const linking = this.#connect(id)
    this.#links.set(id, linking)
    const forget = (): void => {
      if (this.#links.get(id) === linking) this.#links.delete(id)
    }
    linking.then(({ ending }) => ending.then(forget)).catch(forget)
    return linking
  }

  async #connect(id: NodeId): Promise<Link> {
    const { self, folder, through } = this.#options
    const machine = (await through?.()) ?? thisMachine(self)
    if (id === machine.self) {
      const own = await machine.connect(join(folder, SOCKET))
      own.output.write(`gate 1 ${id}\n`)
      return this.#linkOver(own, Promise.resolve(''))
    }
    const reasons: string[] = []
    // Read on every connect: the agent updates the file, and this may be a different process.
    const known = await machine.read(join(folder, KNOWN_HOSTS))
    for (const place of endpointsOf(known, id)) {
      const { ending, ...wire } = await machine.start(this.#command(id, place))
      const link = this.#linkOver(wire, ending)
      try {
        // `letGo` was called before there was a connection to close.
        if (!this.#links.has(id)) throw new GateRefusal({ refused: 'gone' })
        this.#opening.set(id, link.mux)
        await this.#answer(link.mux.open({ kind: 'hello' }).end(), id, HELLO_MS)
        this.#opening.delete(id)
        return link
      } catch (error) {
        link.mux.close()
        const isSaid = error instanceof GateRefusal && error.reason !== 'gone'
        reasons.push(`${place.address} ${isSaid ? error.message : await ending}`)
        // `letGo` was called meanwhile, so do not try the other addresses.
        if (this.#opening.get(id) !== link.mux) break
        this.#opening.delete(id)
      }
    }
    const reason = reasons.join('; ') || 'it is not a member, or this node has no gate'
    throw new ClusterError('UNREACHABLE', `${id}: cannot connect to its gate (SSH): ${reason}`, {
      hint: 'is it alive (cluster-os members), and does its mesh address answer a ping?',
      where: { host: id },
    })
  }

  #linkOver(wire: Wire, ending: Promise<string>): Link {
    const { clock } = this.#options
    const closed = Promise.withResolvers<string>()
    const onClose = (): void => {
      link.cancelIdle()
      closed.resolve(ending)
    }
    const mux = new Mux(wire, { clock, onClose })
    const link: Link = { mux, ending: closed.promise, cancelIdle: () => undefined }
    return link
  }

  #command(id: NodeId, { address, port }: Endpoint): [string, ...string[]] {
    const { folder, account } = this.#options
    const options = {
      BatchMode: 'yes',
      IdentityAgent: 'none',
      IdentitiesOnly: 'yes',
      PreferredAuthentications: 'publickey',
      UserKnownHostsFile: `${folder}/${KNOWN_HOSTS}`,
      GlobalKnownHostsFile: '/dev/null',
      StrictHostKeyChecking: 'yes',
      HostKeyAlias: id,
      HostKeyAlgorithms: 'ssh-ed25519',
      // WireGuard already relies on this curve, and OpenSSH's default key exchange costs more.
      KexAlgorithms: 'curve25519-sha256',
      Ciphers: 'aes128-gcm@openssh.com,chacha20-poly1305@openssh.com',
      CheckHostIP: 'no',
      UpdateHostKeys: 'no',
      ControlPath: 'none',
      ConnectTimeout: String(CONNECT_S),
      ServerAliveInterval: '5',
      ServerAliveCountMax: '3',
      LogLevel: 'ERROR',
    }
    const words = Object.entries(options).flatMap(([name, value]) => ['-o', `${name}=${value}`])
    // Ignore the system's and root's SSH configuration.
    const own = ['-F', '/dev/null', '-T', '-a', '-x', '-i', `${folder}/${USER_KEY}`]
    return ['ssh', ...own, ...words, '-p', port, '-l', account, address, 'gate']
  }
}
