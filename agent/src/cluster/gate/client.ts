// The way to other members' gates: one connection each, opened when something is asked and kept
// while it is of use. It is the system's ssh, as a child: ssh2 would put its code and ciphers into
// the agent's process, and this one leaves the agent's event loop alone (decision 0006).
// Not here: what is asked, and answering (server.ts).
import { join } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { connectBytes } from '../../shared/net/unix.ts'
import { type Clock, withLimit } from '../../shared/sys/clock.ts'
import { readTextIfThere } from '../../shared/sys/files.ts'
import { streamProgram } from '../../shared/sys/pipe.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { type Endpoint, endpointsOf } from './key-lists.ts'
import { Mux, STREAMS_MOST, type Wire } from './mux.ts'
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

/** What reaching gates takes of a member's machine. */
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

/** A connection without a question is closed after this: two processes there, one here. */
const IDLE_MS = 10 * 60_000
const CONNECT_S = 5
/** A member that was asked begins its answer by then; it may have to stop something first. */
const ANSWER_MS = 90_000
const HELLO_MS = 30_000
/** Who asks one member has an answer by then, or knows that there is none. */
export const ASKED_LATEST_MS = HELLO_MS + ANSWER_MS

interface Link {
  readonly mux: Mux
  readonly ending: Promise<string>
  cancelIdle: () => void
}

/** Of the agent itself, and of any program that root runs on a member. */
export class Peers {
  readonly #options: PeersOptions
  readonly #links = new Map<NodeId, Promise<Link>>()
  /** Where nobody has answered yet. */
  readonly #opening = new Map<NodeId, Mux>()
  #isClosed = false

  constructor(options: PeersOptions) {
    this.#options = options
  }

  /**
   * Asks a member; resolves once its answer has begun, with the lane that has the rest of it and
   * takes the rest of the question. UNREACHABLE, or a GateRefusal with the member's reason.
   */
  async ask(id: NodeId, ask: Head): Promise<{ readonly head: Head; readonly lane: GateStream }> {
    if (this.#isClosed) throw new GateRefusal({ refused: 'gone' })
    const link = await this.#link(id)
    while (link.mux.size >= STREAMS_MOST) await link.mux.lessLanes()
    link.cancelIdle()
    const lane = link.mux.open(ask)
    lane.once('close', () => this.#rest(id, link))
    return { head: await this.#answer(lane, id, ANSWER_MS), lane }
  }

  /** An agent that hangs answers nothing, though its machine does. */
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
   * Ends the connection to a member: what it was asked fails now, so that others are asked. Of one
   * that is gone it would stand for up to 20 s before it is found to be broken.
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
    // Read each time: the agent keeps it, and this may be another program of root's.
    const known = await machine.read(join(folder, KNOWN_HOSTS))
    for (const place of endpointsOf(known, id)) {
      const { ending, ...wire } = await machine.start(this.#command(id, place))
      const link = this.#linkOver(wire, ending)
      try {
        // It was let go before there was anything to close.
        if (!this.#links.has(id)) throw new GateRefusal({ refused: 'gone' })
        this.#opening.set(id, link.mux)
        await this.#answer(link.mux.open({ kind: 'hello' }).end(), id, HELLO_MS)
        this.#opening.delete(id)
        return link
      } catch (error) {
        link.mux.close()
        const isSaid = error instanceof GateRefusal && error.reason !== 'gone'
        reasons.push(`${place.address} ${isSaid ? error.message : await ending}`)
        // It was let go meanwhile: its other addresses are no better.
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
      // WireGuard has made a secret by the same curve; what OpenSSH prefers costs more.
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
    // No file of the machine or of its root has a say.
    const own = ['-F', '/dev/null', '-T', '-a', '-x', '-i', `${folder}/${USER_KEY}`]
    return ['ssh', ...own, ...words, '-p', port, '-l', account, address, 'gate']
  }
}
