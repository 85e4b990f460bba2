// Simulates a cluster that runs the real gossip state machine. The network, clocks, disks and
// processes fail on demand. One queue orders all events, so the same seed gives the same run.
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
  /** A planted bug: a restarted process reuses its salt. */
  readonly keepsSalts?: boolean
  /** A planted bug: disks skip these syncs. */
  readonly unsynced?: Unsynced
  /** After a stall, run timers before reading datagrams, as a naive driver would. */
  readonly isTimersFirst?: boolean
  /** A network that carries no beacons: everybody has the first node's address as a hint. */
  readonly hasNoBeacons?: boolean
  /** How long dead members are remembered. The default is one day. */
  readonly deadRememberedMs?: number
  /** Disables the check for nonce reuse, which takes too much memory in a large cluster. */
  readonly forgetsNonces?: boolean
  /** Cores that all nodes share. Without this option, processing takes no time. */
  readonly processor?: ProcessorOptions
}

export interface Observed {
  readonly atMs: number
  readonly observer: number
  readonly event: GossipEvent
}

/** UDP and IPv4. */
export const HEADERS_BYTES = 28
/** About as many small datagrams as the default receive buffer of Linux holds. */
const MAX_INBOX = 256
export const START_S = 1_800_000_000

export class World {
  readonly nodes: SimNode[]
  readonly network: Network
  readonly prng: Prng
  readonly cluster: Cluster
  readonly observed: Observed[] = []
  nowMs = 0
  /** The number of active faults, and when one last began or ended. */
  faults = 0
  faultMs = 0
  nonceUsedTwice: string | undefined
  onEvent: (observed: Observed) => void = () => undefined
  readonly #queue = new Queue()
  readonly #options: WorldOptions
  readonly #suite: Suite
  readonly #byAddress = new Map<string, SimNode>()
  readonly #processor: Processor | undefined
  /** The nodes whose due timer waits for a core, each with the `life` of its process. */
  readonly #waking = new Map<SimNode, number>()
  #laterS = 0
  #trace = 0x811c9dc5

  constructor(options: WorldOptions) {
    this.#options = options
    const { processor, unsynced } = options
    const after = (delayMs: number, action: () => void) => this.at(this.nowMs + delayMs, action)
    this.#processor = processor === undefined ? undefined : new Processor(processor, after)
    this.#suite = this.#watched(options.suite ?? simSuite)
    this.prng = new Prng(options.seed)
    this.network = new Network(options.network ?? QUIET, new Prng(options.seed ^ 0x5eed))
    this.cluster = makeCluster(options.nodes, options.seed, this.#suite, START_S, unsynced)
    this.nodes = this.cluster.machines.map((machine, index) => this.#node(machine, index))
  }

  /** A hash of the run, equal for two runs of one seed. */
  get trace(): number {
    return this.#trace >>> 0
  }

  /** The true time, in seconds since 1970. */
  get dateS(): number {
    return START_S + this.#laterS + Math.floor(this.nowMs / 1000)
  }

  /** Advances all wall clocks without running any events. */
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
      prng: this.prng,
      moment: this.#moment(node),
      keepsSalt: this.#options.keepsSalts === true,
      deadRememberedMs: this.#options.deadRememberedMs,
      clock: clockOf(this, node),
    })
    node.gossip = gossip
    this.#tellLinks(node)
    this.#handle(node, { kind: 'start' })
  }

  /** Kills the process, losing any state that it has not written. */
  kill(node: SimNode): void {
    node.gossip = undefined
    node.life++
  }

  /** Cuts the power while the node writes its state. Unsynced data is lost. */
  cutPower(node: SimNode): void {
    const { files } = node.machine
    files.failWithinWrite(this.prng)
    if (node.gossip !== undefined) void this.cluster.memoryOf(node.machine)?.write()
    this.kill(node)
    files.cutPower(this.prng)
  }

  /** The node announces that it is leaving, and exits half a second later. */
  leave(node: SimNode): void {
    this.#handle(node, { kind: 'leave' })
    const { life } = node
    this.at(this.nowMs + 500, () => {
      if (node.life !== life) return
      void this.cluster.memoryOf(node.machine)?.write()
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

  /** Suspends the machine: its monotonic clock stops, and incoming datagrams are lost. */
  suspend(node: SimNode): void {
    node.clock.stop(this.nowMs)
  }

  /** Resumes the machine. Only its wall clock shows that time has passed. */
  resume(node: SimNode): void {
    if (!node.clock.isStopped) return
    node.clock.goOn(this.nowMs)
    node.timerAtMs = Number.POSITIVE_INFINITY
    this.#setTimer(node)
    this.#tellLinks(node)
  }

  /** Changes the machine's address, unless the new one is in use. */
  move(node: SimNode, address: Address): void {
    if (this.#byAddress.has(addressKey(address))) return
    // Without beacons, skip moves that could split the cluster for good: while a node is suspended,
    // or while the shared hint is down.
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

  /** Sets the clock's rate and the wall clock's offset. The monotonic clock does not jump. */
  setClock(node: SimNode, rate: number, wallOffsetS: number): void {
    node.clock.setRate(rate, this.nowMs)
    node.wallOffsetS = wallOffsetS
    node.timerAtMs = Number.POSITIVE_INFINITY
    this.#setTimer(node)
  }

  input(node: SimNode, input: Input): void {
    if (node.gossip === undefined) return
    this.#handle(node, input)
    // The agent also persists an operator's statements before it replies.
    if (input.kind === 'statements') void this.cluster.memoryOf(node.machine)?.write()
  }

  /** Delivers a datagram with an arbitrary source address. */
  inject(from: Address, to: SimNode, bytes: Uint8Array): void {
    this.#arrive(to, to.life, from, bytes)
  }

  /** Called for every datagram that is sent. */
  onSend: (from: SimNode, to: Address, bytes: Uint8Array) => void = () => undefined

  /** Adds the check for nonce reuse. */
  #watched(plain: Suite): Suite {
    const suite = this.#processor?.charging(plain) ?? plain
    if (this.#options.forgetsNonces === true) return suite
    return watched(suite, () => {
      this.nonceUsedTwice = `at ${this.nowMs} ms`
    })
  }

  #node(machine: Machine, index: number): SimNode {
    const node = nodeOf(machine, addressOf(index), index, this.prng.below(1_000_000))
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

  /** A beacon counts as one datagram, however many nodes receive it. */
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

  /** Runs the action now, or queues it if CPU time is simulated. */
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
      if (node.inbox.length < MAX_INBOX) node.inbox.push({ from, bytes })
      return
    }
    this.#handle(node, { kind: 'datagram', from, bytes })
  }

  #setTimer(node: SimNode): void {
    const localMs = node.gossip?.wakeAtMs
    if (localMs === undefined) return
    const atMs = Math.max(node.clock.whenAt(localMs), this.nowMs)
    // An earlier timer is already set, and will schedule the next.
    if (node.timerAtMs <= atMs && node.timerAtMs >= this.nowMs) return
    node.timerAtMs = atMs
    const { life } = node
    // The margin keeps rounding from firing the timer early, which a real one never does. A timer
    // that an earlier one has replaced does nothing.
    this.at(atMs + 0.001, () => {
      if (node.timerAtMs === atMs) this.#wake(node, life)
    })
  }

  #wake(node: SimNode, life: number): void {
    // Queue at most one wakeup per process.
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
