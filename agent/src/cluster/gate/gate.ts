// The gate is the RPC endpoint between members, over SSH on the mesh. This file keeps sshd's files
// in sync with the members and addresses, and connects the parts: sshd, a relay per connection, the
// agent's socket, the handlers and the client. A member's key starts only the relay, never a shell.
import { join } from 'node:path'
import type { Clock } from '../../shared/sys/clock.ts'
import {
  makePrivateFolder,
  passing,
  shareWithGroup,
  writeDurable,
} from '../../shared/sys/durable-write.ts'
import { deriveKey } from '../identity/derive.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { Peers } from './client.ts'
import { Calls, type CallsPort } from './handlers.ts'
import { authorizedKeys, type GateMember, knownHosts } from './key-lists.ts'
import { addressesOf } from './name-lookup.ts'
import { privateKeyFile } from './openssh-keys.ts'
import { GateServer } from './server.ts'
import {
  AUTHORIZED_KEYS,
  FENCE,
  HOST_KEY,
  KNOWN_HOSTS,
  SOCKET,
  SSHD_CONFIG,
  type SshdOptions,
  sshdConfig,
  USER_KEY,
} from './sshd-config.ts'

/** The service that runs sshd with the configuration in the folder. */
export interface SshdService {
  /** Restarts sshd if it is already running. */
  start(): Promise<void>
  /** Applies new listen addresses without closing connections. */
  reload(): Promise<void>
  stop(): Promise<void>
  /** Whether this sshd knows the option PerSourcePenalties. */
  hasPenalties(): Promise<boolean>
}

export interface GateOptions extends CallsPort, Omit<SshdOptions, 'addresses'> {
  readonly clock: Clock
  readonly self: NodeId
  readonly seed: Uint8Array
  /** The program that is every key's forced command. */
  readonly relay: string
  readonly service: SshdService
  /** The nftables rules to install with the service. */
  readonly fence: string
  /** The current members, excluding this node. */
  readonly members: () => readonly GateMember[]
}

/** The version of the gate protocol. Newer gates must still support it. */
const PROTOCOL = 1
/**
 * Batches updates of the key lists, whose cost grows with the number of members. With a hundred
 * members, a change takes effect within 1.5 s.
 */
const DELAY_MS = 50
const MIN_INTERVAL_MS = 300
const APART_EACH_MS = 10
/** The delay before a failed operation on sshd is repeated. systemd times out under load. */
const RETRY_MS = 5000

/** The parts that can fail independently. */
type Part = 'folder' | 'lists' | 'sshd'

export class Gate {
  readonly calls: Calls
  readonly peers: Peers
  readonly #options: GateOptions
  readonly #server: GateServer
  #members: ReadonlyMap<NodeId, GateMember> = new Map()
  #addresses: readonly string[] = []
  #link = 0
  #lists = ''
  #listedMs = Number.NEGATIVE_INFINITY
  #cancel: (() => void) | undefined
  #cancelRetry: (() => void) | undefined
  /** Serialises operations on sshd. */
  #telling: Promise<void> = Promise.resolve()
  readonly #failures = new Map<Part, string>()
  #isOpen = false

  constructor(options: GateOptions) {
    const { clock, self } = options
    this.#options = options
    this.calls = new Calls(options)
    this.calls.add('name-lookup', {
      for: 'members',
      answer: async ({ ask, lane }) => lane.begin({ addresses: await addressesOf(ask['name']) }),
    })
    this.calls.add('hello', {
      for: 'members',
      answer: async ({ lane, nonce }) =>
        lane.begin({ protocol: PROTOCOL, nonce, date: Math.floor(clock.wall() / 1000) }),
    })
    this.#server = new GateServer({
      clock,
      isMember: (id) => id === self || this.#members.has(id),
      answer: (call) => this.calls.answer(call),
      log: (line) => options.log(line),
    })
    this.peers = new Peers(options)
  }

  /** Why peers cannot connect. Undefined if the gate works, or there is no mesh yet. */
  get failure(): string | undefined {
    return [...this.#failures.values()][0]
  }

  /** Never throws: a node whose gate cannot open stays a member and reports the failure. */
  async open(): Promise<void> {
    try {
      await this.#open()
      this.#isOpen = true
    } catch (error) {
      this.#fail('lists', 'cannot be opened', error)
    }
  }

  async #open(): Promise<void> {
    const { folder, seed } = this.#options
    makePrivateFolder(folder)
    this.#write(HOST_KEY, privateKeyFile(deriveKey(seed, 'ssh-host')), 0o600)
    this.#write(USER_KEY, privateKeyFile(deriveKey(seed, 'ssh-user')), 0o600)
    this.#list()
    await this.#server.open(join(folder, SOCKET))
    this.#share()
  }

  /** sshd's account reads the lists and uses the socket. */
  #share(): void {
    const { folder, account } = this.#options
    shareWithGroup(folder, account, 0o750)
    shareWithGroup(join(folder, SOCKET), account, 0o660)
  }

  /**
   * Restores group access to the folder, which systemd resets to root when it reloads the agent.
   */
  shareAgain(): void {
    if (!this.#isOpen) return
    try {
      this.#share()
      this.#failures.delete('folder')
    } catch (error) {
      this.#fail('folder', 'cannot be shared with sshd until the agent is reloaded', error)
    }
  }

  /** Schedules an update of the key lists. */
  membersChanged(): void {
    if (!this.#isOpen) return
    const { clock } = this.#options
    const apartMs = MIN_INTERVAL_MS + APART_EACH_MS * this.#members.size
    const delayMs = Math.max(DELAY_MS, this.#listedMs + apartMs - clock.now())
    this.#cancel ??= clock.after(delayMs, () => {
      this.#cancel = undefined
      try {
        this.#list()
        this.#failures.delete('lists')
      } catch (error) {
        this.#fail('lists', 'cannot write the authorised keys', error)
        this.membersChanged()
      }
    })
  }

  /**
   * Sets this node's mesh addresses. Idempotent. `link` is the interface's index: sshd must be
   * reloaded when the interface is recreated, or it receives nothing.
   */
  setAddresses(addresses: readonly string[], link = 0): void {
    const isSame = addresses.join() === this.#addresses.join() && link === this.#link
    if (!this.#isOpen || isSame) return
    const before = this.#addresses.length
    this.#addresses = addresses
    this.#link = link
    const { service } = this.#options
    if (addresses.length === 0) return this.#tell(() => service.stop())
    this.#tell(async () => {
      this.#list()
      this.#write(FENCE, Buffer.from(this.#options.fence), 0o600)
      const config = sshdConfig({ ...this.#options, addresses }, await service.hasPenalties())
      this.#write(SSHD_CONFIG, Buffer.from(config), 0o600)
      await (before === 0 ? service.start() : service.reload())
    })
  }

  async close(): Promise<void> {
    this.#cancel?.()
    this.peers.close()
    await this.#server.close()
    await this.#telling
    this.#cancelRetry?.()
  }

  #tell(act: () => Promise<void>): void {
    this.#telling = this.#telling.then(async () => {
      this.#cancelRetry?.()
      try {
        await act()
        this.#failures.delete('sshd')
      } catch (error) {
        this.#fail('sshd', 'cannot notify sshd', error)
        this.#cancelRetry = this.#options.clock.after(RETRY_MS, () => this.#tell(act))
      }
    })
  }

  #fail(part: Part, what: string, error: unknown): void {
    const failure = `${what}: ${error instanceof Error ? error.message : String(error)}`
    if (this.#failures.get(part) !== failure) this.#options.log(`gate: ${failure}`)
    this.#failures.set(part, failure)
  }

  #list(): void {
    const { members, relay, port, clock } = this.#options
    this.#listedMs = clock.now()
    // Without a mesh there are no connections in either direction.
    if (this.#addresses.length === 0) return
    const now = members()
    // Cut off former members at the socket first, in case writing the files fails.
    this.#members = new Map(now.map((member) => [member.id, member]))
    this.#server.dismiss()
    const [keys, hosts] = [authorizedKeys(now, relay), knownHosts(now, port)]
    if (keys + hosts !== this.#lists || this.#lists === '') {
      this.#write(AUTHORIZED_KEYS, Buffer.from(keys), 0o644)
      this.#write(KNOWN_HOSTS, Buffer.from(hosts), 0o644)
      this.#lists = keys + hosts
    }
  }

  #write(name: string, bytes: Buffer, mode: number): void {
    writeDurable(join(this.#options.folder, name), bytes, mode, passing)
  }
}
