// A small converged cluster and a spare node for the attacker. Tests inject datagrams, and count
// the bytes that are sent back.
import type { TrustStore } from '../../../agent/src/cluster/identity/trust/trust-store.ts'
import type { Address } from '../../../agent/src/cluster/protocol/encoding/address.ts'
import { addressKey } from '../../../agent/src/cluster/protocol/encoding/address.ts'
import type { HandshakeMessage } from '../../../agent/src/cluster/protocol/hello.ts'
import {
  makeStatement,
  type RecordStatement,
  type Statement,
} from '../../../agent/src/cluster/protocol/statement.ts'
import type { SimNode } from '../sim/node.ts'
import { simSuite } from '../sim/suite.ts'
import { addressOf, World, type WorldOptions } from '../sim/world.ts'
import { Mouth, recordOf, signerOf } from './forge.ts'

export interface Captured {
  readonly from: SimNode
  readonly to: Address
  readonly bytes: Uint8Array
}

/** An address that no member has. */
export const STRANGER: Address = addressOf(9999)

/** Too small for any statement. */
const MAX_PROBE_BYTES = 100
/** Too small for a hello with a record. */
const BEACON_LESS_BYTES = 200

export class Stage {
  readonly world: World
  readonly captured: Captured[] = []
  readonly #count: number
  readonly #mouths = new Map<string, Mouth>()
  #answeredBytes = 0
  /** The address whose incoming bytes are counted. */
  #watched = ''

  /** Starts `members` nodes and lets them converge. The rest are left for the attacker. */
  constructor(members = 3, options: Partial<WorldOptions> = {}) {
    this.#count = members
    this.world = new World({ seed: 11, nodes: members + 1, ...options })
    this.world.onSend = (from, to, bytes) => {
      this.captured.push({ from, to, bytes })
      // Beacons are broadcast, so they are not replies.
      const isBeacon = bytes[9] === 2 && bytes.length < BEACON_LESS_BYTES
      if (isBeacon && this.#watched !== addressKey(STRANGER)) return
      if (addressKey(to) === this.#watched) this.#answeredBytes += bytes.length
    }
    for (const node of this.world.nodes.slice(0, members)) this.world.start(node)
    this.pass(20_000)
  }

  node(index: number): SimNode {
    return this.world.node(index)
  }

  trustStoreOf(index: number): TrustStore {
    const trustStore = this.world.cluster.trustStoreOf(this.node(index).machine)
    if (trustStore === undefined) throw new Error(`node ${index} was never started`)
    return trustStore
  }

  pass(ms: number): void {
    this.world.run(this.world.nowMs + ms)
  }

  /** Delivers a datagram to the first node. */
  injects(bytes: Uint8Array, from = STRANGER): void {
    this.world.inject(from, this.node(0), bytes)
  }

  /** Delivers datagrams, and returns the bytes sent back to `from` within ten seconds. */
  answerTo(datagrams: readonly Uint8Array[], to = this.node(0), from = STRANGER): number {
    this.#answeredBytes = 0
    this.#watched = addressKey(from)
    for (const bytes of datagrams) this.world.inject(from, to, bytes)
    this.pass(10_000)
    return this.#answeredBytes
  }

  /** The bytes sent back since the last call of `answerTo` began. */
  get answeredBytes(): number {
    return this.#answeredBytes
  }

  /** How many live members a node lists, including itself. */
  listed(index: number): number {
    return (this.node(index).gossip?.memberTable.living().length ?? -1) + 1
  }

  /** One node's signed accusation of another, dated now. */
  accusation(
    by: number,
    of: number,
    version: { boot: number; incarnation: number },
    since = this.world.dateS,
  ) {
    const { id, machine } = this.node(by)
    const { boot, incarnation } = version
    const body = { accuser: id, subject: this.node(of).id, boot, incarnation, since }
    return makeStatement('accusation', body, signerOf(this.world, machine.seed), simSuite)
  }

  /** Lets only the node's pings and acks through, so that it cannot refute. */
  silence(index: number): void {
    const { network } = this.world
    const ways = network.ways.bind(network)
    network.ways = (from, to, bytes) =>
      from === index && bytes.length > MAX_PROBE_BYTES ? [] : ways(from, to, bytes)
  }

  /** Submits statements locally on the first node. */
  brings(...statements: readonly Statement[]): void {
    this.world.input(this.node(0), { kind: 'statements', statements })
  }

  /**
   * Sends forged hellos with these credentials from the spare node to every member, twice because
   * statements depend on each other. Returns how many members then list it.
   */
  offers(credentials: readonly Statement[], record?: RecordStatement): number {
    const attacker = this.#beside()
    const own = record ?? recordOf(this.world, attacker)
    const mouth = this.#mouthOf(own.body.salt)
    for (const node of [...this.#members(), ...this.#members()]) {
      const statements = [own, ...credentials]
      const bytes = mouth.hello({ sentTo: node.address, statements })
      this.world.inject(attacker.address, node, bytes)
      this.pass(20)
    }
    this.pass(2000)
    return this.#holding(attacker)
  }

  /** Sends the first node a hello with these statements and salt. Returns the reply's size. */
  saysHello(
    statements: readonly Statement[],
    salt: Uint8Array,
    message: Partial<HandshakeMessage> = {},
    from = this.#beside().address,
  ): number {
    const to = this.node(0)
    const mouth = this.#mouthOf(salt)
    const bytes = mouth.hello({ sentTo: to.address, statements, ...message })
    return this.answerTo([bytes], to, from)
  }

  /** Starts the real agent code on the spare node. Returns how many members then list it. */
  starts(credentials: Statement[], ms = 10_000): number {
    const attacker = this.#beside()
    attacker.machine.disk.statements = credentials as typeof attacker.machine.disk.statements
    this.world.start(attacker)
    this.pass(ms)
    return this.#holding(attacker)
  }

  /** One sender per salt, or counters would repeat. */
  #mouthOf(salt: Uint8Array): Mouth {
    const name = Buffer.from(salt).toString('hex')
    const mouth = this.#mouths.get(name) ?? new Mouth(this.world, salt)
    this.#mouths.set(name, mouth)
    return mouth
  }

  #beside(): SimNode {
    return this.node(this.#count)
  }

  #members(): SimNode[] {
    return this.world.nodes.slice(0, this.#count)
  }

  #holding({ id }: SimNode): number {
    return this.#members().filter(({ gossip }) => gossip?.memberTable.get(id) !== undefined).length
  }

  ignored(index: number, reason: string): number {
    const ignored = this.node(index).gossip?.traffic.ignored as
      | ReadonlyMap<string, number>
      | undefined
    return ignored?.get(reason) ?? 0
  }
}
