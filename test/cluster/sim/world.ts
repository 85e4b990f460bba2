// A cluster of simulated machines: the very core of the agent under a network, clocks, disks and
// processes that fail on demand. One queue orders everything; the same seed gives the same run. Not
// here: which faults come when (nemesis.ts), and what must hold (checkers.ts).
import { Prng } from '../../../agent/src/cluster/gossip/state/prng.ts'
import type { Effect, GossipEvent, Input } from '../../../agent/src/cluster/gossip/state/types.ts'
import type { Suite } from '../../../agent/src/cluster/protocol/crypto/suite.ts'
import { type Address, addressKey } from '../../../agent/src/cluster/protocol/encoding/address.ts'
import { type Cluster, type Machine, makeCluster } from './cluster.ts'
import type { Unsynced } from './disk.ts'
import { Network, type NetworkOptions, QUIET } from './network.ts'
import { nodeOf, type SimNode } from './node.ts'
import { Processor, type ProcessorOptions } from './processor.ts'
import { clockOf, Queue } from './queue.ts'
import { simSuite, watched } from './suite.ts'

export interface WorldOptions {
  readonly seed: number
  readonly nodes: number
  readonly network?: NetworkOptions
  readonly suite?: Suite
  /** Salts that a restart does not draw anew: a planted bug. */
  readonly keepsSalts?: boolean
  /** What disks do not sync: a planted bug. */
  readonly unsynced?: Unsynced
  /** Timers before datagrams when a process goes on, as a driver that does not wait one turn. */
  readonly isTimersFirst?: boolean
  /** A network that carries no beacons: everybody has the first node's address as a hint. */
  readonly hasNoBeacons?: boolean
  /** How long the dead are remembered, if not a day. */
  readonly deadRememberedMs?: number
  /** Of a large cluster there are too many to remember all. */
  readonly forgetsNonces?: boolean
  /** Cores that all nodes share; without it nothing takes time. */
  readonly processor?: ProcessorOptions
}

export interface Observed {
  readonly atMs: number
  readonly observer: number
  readonly event: GossipEvent
}

/** UDP and IPv4. */
export const HEADERS_BYTES = 28
/** The default receive buffer of Linux holds about so many small datagrams. */
const INBOX_MOST = 256
export const START_S = 1_800_000_000

export class World {
  readonly nodes: SimNode[]
  readonly network: Network
  readonly dice: Prng
  readonly cluster: Cluster
  readonly observed: Observed[] = []
  nowMs = 0
  /** Faults that go on, and when the last one began or ended. */
  faults = 0
  faultMs = 0
  nonceUsedTwice: string | undefined
  onEvent: (observed: Observed) => void = () => undefined
  readonly #queue = new Queue()
  readonly #options: WorldOptions
  readonly #suite: Suite
  readonly #byAddress = new Map<string, SimNode>()
  readonly #processor: Processor | undefined
  /** Lives whose timer is due and waits for a core. */
  readonly #waking = new Map<SimNode, number>()
  #laterS = 0
  #trace = 0x811c9dc5

  constructor(options: WorldOptions) {
    this.#options = options
    const { processor, unsynced } = options
    const after = (delayMs: number, action: () => void) => this.at(this.nowMs + delayMs, action)
    this.#processor = processor === undefined ? undefined : new Processor(processor, after)
    this.#suite = this.#watched(options.suite ?? simSuite)
    this.dice = new Prng(options.seed)
    this.network = new Network(options.network ?? QUIET, new Prng(options.seed ^ 0x5eed))
    this.cluster = makeCluster(options.nodes, options.seed, this.#suite, START_S, unsynced)
    this.nodes = this.cluster.machines.map((machine, index) => this.#node(machine, index))
  }

  /** A number that two runs of one seed share. */
  get trace(): number {
    return this.#trace >>> 0
  }

  /** Seconds since 1970, as a clock that is right tells them. */
  get dateS(): number {
    return START_S + this.#laterS + Math.floor(this.nowMs / 1000)
  }

  /** By all calendars much time passes, in which nothing else happens. */
  passWeeks(weeks: number): void {
    this.#laterS += weeks * 7 * 86_400
  }

  at(atMs: number, action: () => void): void {
    this.#queue.at(atMs, action)
  }

  /** Lets time pass until `untilMs`. */
  run(untilMs: number): void {
    this.#queue.run(untilMs, this)
  }

  start(node: SimNode): void {
    this.#work(node, this.#options.processor?.startMs, () => this.#begin(node))
  }

  #begin(node: SimNode): void {
    if (node.gossip !== undefined) return
    const { peers } = node.machine.disk
    const hints = this.#options.hasNoBeacons === true ? [this.node(0).address, ...peers] : peers
    node.life++
    node.timerAtMs = Number.POSITIVE_INFINITY
    node.isFrozen = false
    node.clock.goOn(this.nowMs)
    node.inbox = []
    node.upSinceMs = this.nowMs
    const gossip = this.cluster.start(node.machine, {
      suite: this.#suite,
      hints,
      dice: this.dice,
      moment: this.#moment(node),
      keepsSalt: this.#options.keepsSalts === true,
      deadRememberedMs: this.#options.deadRememberedMs,
      clock: clockOf(this, node),
    })
    node.gossip = gossip
    this.#tellLinks(node)
    this.#handle(node, { kind: 'start' })
  }

  /** The process is gone, and what it had not written yet. */
  kill(node: SimNode): void {
    node.gossip = undefined
    node.life++
  }

  /** As it writes what it remembers. What was not synced is lost too. */
  cutPower(node: SimNode): void {
    const { files } = node.machine
    files.failWithinWrite(this.dice)
    if (node.gossip !== undefined) this.cluster.memoryOf(node.machine)?.write()
    this.kill(node)
    files.cutPower(this.dice)
  }

  /** Says good-bye and ends half a second later. */
  leave(node: SimNode): void {
    this.#handle(node, { kind: 'leave' })
    const { life } = node
    this.at(this.nowMs + 500, () => {
      if (node.life !== life) return
      this.cluster.memoryOf(node.machine)?.write()
      this.kill(node)
    })
  }

  freeze(node: SimNode): void {
    node.isFrozen = true
  }

  thaw(node: SimNode): void {
    if (!node.isFrozen) return
    node.isFrozen = false
    if (this.#options.isTimersFirst === true) this.#wake(node, node.life)
    const { inbox } = node
    node.inbox = []
    for (const { from, bytes } of inbox) this.#handle(node, { kind: 'datagram', from, bytes })
    this.#wake(node, node.life)
    this.#tellLinks(node)
  }

  /** A laptop that is closed: its clock stands still, and what comes meanwhile is lost. */
  suspend(node: SimNode): void {
    node.clock.stop(this.nowMs)
  }

  /** Goes on where it was, as if no time had passed but by the calendar. */
  resume(node: SimNode): void {
    if (!node.clock.isStopped) return
    node.clock.goOn(this.nowMs)
    node.timerAtMs = Number.POSITIVE_INFINITY
    this.#setTimer(node)
    this.#tellLinks(node)
  }

  /** The machine has another address from now on, unless that is another's. */
  move(node: SimNode, address: Address): void {
    if (this.#byAddress.has(addressKey(address))) return
    // Who sleeps finds nobody who moves meanwhile but by beacons, nor do two that have both moved
    // while the one is off that all know.
    const isAnyAsleep = this.nodes.some(({ clock }) => clock.isStopped)
    const isAlone = isAnyAsleep || this.node(0).gossip === undefined
    if (this.#options.hasNoBeacons === true && isAlone) return
    this.#byAddress.delete(addressKey(node.address))
    node.address = address
    this.#byAddress.set(addressKey(address), node)
    this.#tellLinks(node)
  }

  #tellLinks(node: SimNode): void {
    this.#handle(node, { kind: 'links', addresses: [node.address], links: [LINK] })
  }

  node(index: number): SimNode {
    return this.nodes[index] as SimNode
  }

  /** Counts a fault that begins (1) or ends (-1). */
  countFault(change: number): void {
    this.faults += change
    this.faultMs = this.nowMs
  }

  /** Another rate from now on, without a jump of the clock that never goes back. */
  setClock(node: SimNode, rate: number, wallOffsetS: number): void {
    node.clock.setRate(rate, this.nowMs)
    node.wallOffsetS = wallOffsetS
    node.timerAtMs = Number.POSITIVE_INFINITY
    this.#setTimer(node)
  }

  input(node: SimNode, input: Input): void {
    if (node.gossip === undefined) return
    this.#handle(node, input)
    // As the agent does before an operator has his answer.
    if (input.kind === 'statements') this.cluster.memoryOf(node.machine)?.write()
  }

  /** Puts a datagram on the wire as if it came from anywhere. */
  inject(from: Address, to: SimNode, bytes: Uint8Array): void {
    this.#arrive(to, to.life, from, bytes)
  }

  /** Sees every datagram that is sent. */
  onSend: (from: SimNode, to: Address, bytes: Uint8Array) => void = () => undefined

  /** Looks at every nonce of every key. */
  #watched(plain: Suite): Suite {
    const suite = this.#processor?.charging(plain) ?? plain
    if (this.#options.forgetsNonces === true) return suite
    return watched(suite, () => {
      this.nonceUsedTwice = `at ${this.nowMs} ms`
    })
  }

  #node(machine: Machine, index: number): SimNode {
    const node = nodeOf(machine, addressOf(index), index, this.dice.below(1_000_000))
    this.#byAddress.set(addressKey(node.address), node)
    return node
  }

  #moment(node: SimNode) {
    return { nowMs: node.clock.at(this.nowMs), dateS: this.dateS + node.wallOffsetS }
  }

  #handle(node: SimNode, input: Input): void {
    const { gossip } = node
    if (gossip === undefined || node.isFrozen || node.clock.isStopped) return
    const effects = gossip.handle(input, this.#moment(node))
    for (const effect of effects) this.#carryOut(node, effect)
    this.#setTimer(node)
  }

  #carryOut(node: SimNode, effect: Effect): void {
    switch (effect.kind) {
      case 'send':
        return this.#send(node, effect.to, effect.bytes)
      case 'beacon':
        if (this.#options.hasNoBeacons === true) return undefined
        for (const other of this.nodes) {
          if (other !== node) this.#send(node, other.address, effect.bytes, effect.to)
        }
        return undefined
      case 'keep-boot':
        node.machine.disk.boot = effect.boot
        return undefined
      case 'keep':
        return this.cluster.memoryOf(node.machine)?.changed()
      // Elections have simulations of their own (test/cluster/election).
      case 'message':
      case 'offered':
        return undefined
      case 'event': {
        const observed = { atMs: this.nowMs, observer: node.index, event: effect.event }
        this.observed.push(observed)
        this.cluster.memoryOf(node.machine)?.changed()
        this.#note(node.index, effect.event.kind.length)
        this.onEvent(observed)
        return undefined
      }
    }
  }

  /** One beacon is one datagram however many hear it. */
  #send(node: SimNode, to: Address, bytes: Uint8Array, group?: Address): void {
    const isCounted = group === undefined || to.host === firstOther(this.nodes, node)
    if (isCounted) {
      node.sentBytes += bytes.length + HEADERS_BYTES
      node.sentDatagrams++
    }
    this.#note(node.index, bytes.length)
    this.onSend(node, to, bytes)
    const target = this.#byAddress.get(addressKey(to))
    if (target === undefined) return
    const { life } = target
    for (const way of this.network.ways(node.index, target.index, bytes)) {
      const from = node.address
      this.at(this.nowMs + way.delayMs, () => this.#arrive(target, life, from, way.bytes))
    }
  }

  /** Now, or when the cores have got to it. */
  #work(node: SimNode, costMs: number | undefined, action: () => void): void {
    if (this.#processor === undefined || costMs === undefined) return action()
    this.#processor.work(node, costMs, action)
  }

  #arrive(node: SimNode, life: number, from: Address, bytes: Uint8Array): void {
    const { datagramMs } = this.#options.processor ?? {}
    if (this.#processor?.isFull(node) === true) return
    this.#work(node, datagramMs, () => this.#read(node, life, from, bytes))
  }

  #read(node: SimNode, life: number, from: Address, bytes: Uint8Array): void {
    if (node.gossip === undefined || node.life !== life) return
    if (node.isFrozen) {
      if (node.inbox.length < INBOX_MOST) node.inbox.push({ from, bytes })
      return
    }
    this.#handle(node, { kind: 'datagram', from, bytes })
  }

  #setTimer(node: SimNode): void {
    const localMs = node.gossip?.wakeAtMs
    if (localMs === undefined) return
    const atMs = Math.max(node.clock.whenAt(localMs), this.nowMs)
    // A timer that is due earlier is there already; it sets the next.
    if (node.timerAtMs <= atMs && node.timerAtMs >= this.nowMs) return
    node.timerAtMs = atMs
    const { life } = node
    // A real timer is never early: rounding must not make it so. One that an earlier one has
    // replaced is none any more.
    this.at(atMs + 0.001, () => {
      if (node.timerAtMs === atMs) this.#wake(node, life)
    })
  }

  #wake(node: SimNode, life: number): void {
    // One timer of a process waits, however often it would be due.
    if (this.#waking.get(node) === life) return
    this.#waking.set(node, life)
    this.#work(node, this.#options.processor?.wakeMs, () => {
      if (this.#waking.get(node) === life) this.#waking.delete(node)
      this.#due(node, life)
    })
  }

  #due(node: SimNode, life: number): void {
    if (node.life !== life || node.isFrozen) return
    node.timerAtMs = Number.POSITIVE_INFINITY
    this.#handle(node, { kind: 'wake' })
  }

  #note(a: number, b: number): void {
    this.#trace = Math.imul(this.#trace ^ a, 0x01000193)
    this.#trace = Math.imul(this.#trace ^ b ^ Math.floor(this.nowMs * 1000), 0x01000193)
  }
}

const BROADCAST: Address = { family: 4, host: '10.0.255.255', port: 4665 }
const LINK = { name: 'eth0', beacons: [BROADCAST] }

export function addressOf(index: number): Address {
  const number = index + 1
  return { family: 4, host: `10.0.${Math.floor(number / 250)}.${number % 250}`, port: 4665 }
}

function firstOther(nodes: readonly SimNode[], node: SimNode): string {
  return (nodes[0] === node ? nodes[1] : nodes[0])?.address.host ?? ''
}
