// Simulates a cluster that runs the real election state machine. The network, clocks, processes and
// disks fail on demand, and membership information is late and sometimes wrong.
import { Election } from '../../../agent/src/cluster/election/core.ts'
import type {
  Effect,
  ElectionEvent,
  Input,
  Judgement,
  Peer,
  Role,
} from '../../../agent/src/cluster/election/types.ts'
import { Prng } from '../../../agent/src/cluster/gossip/state/prng.ts'
import { type NodeId, nodeIdOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type {
  ElectionStatement,
  QuorumCertificateStatement,
} from '../../../agent/src/cluster/protocol/statement.ts'
import type { Unsynced } from '../sim/disk.ts'
import { Network, type NetworkOptions, QUIET } from '../sim/network.ts'
import { Queue } from '../sim/queue.ts'
import { derivePublicKey, simSuite } from '../sim/suite.ts'
import { type Forgets, VoterDisk } from './disk.ts'

export interface WorldOptions {
  readonly seed: number
  readonly nodes: number
  readonly network?: NetworkOptions
  readonly roles?: readonly Role[]
  readonly expected?: number
  /**
   * Planted bugs in the environment: votes that are not persisted, writes that are not synced, and
   * a clock that stops during suspend.
   */
  readonly forgets?: Forgets
  readonly unsynced?: Unsynced
  readonly isClockStoppedInSleep?: boolean
}

export interface SimVoter {
  readonly index: number
  readonly id: NodeId
  readonly secret: Uint8Array
  election: Election | undefined
  isFrozen: boolean
  /** It has announced that it is leaving, which gossip spreads quickly. */
  hasLeft: boolean
  roles: readonly Role[]
  /** The clock since the machine started: `offset + rate * time`. */
  offsetMs: number
  rate: number
  frozenMs: number
  readonly disk: VoterDisk
  /** The statements that gossip stores on this node, by digest. */
  readonly held: Map<string, ElectionStatement>
  /** For each peer: when it was last reachable, and since when it has been present or absent. */
  readonly heard: Map<NodeId, { atMs: number; isHere: boolean; sinceMs: number }>
  waiting: (() => void)[]
  timerAtMs: number
  /** Counts starts, so that timers of ended processes do nothing. */
  life: number
  told: number
}

export interface Acted {
  readonly atMs: number
  readonly by: number
  readonly on: number
  readonly mandate: QuorumCertificateStatement
  readonly verdict: Judgement
}

export const START_S = 1_800_000_000
export const CLUSTER = new Uint8Array(32).fill(7)
/** A peer counts as dead after this much silence, which is gossip's mean detection time. */
const DEAD_AFTER_MS = 4000
const PEERS_EVERY_MS = 500
const ACT_EVERY_MS = 700
const WELL = { mayCoordinate: true, isHealthy: true, roles: [] }
const LATE_SHARE = 0.4
const MAX_LATE_MS = 30_000
/** A placeholder datagram. Only its delivery matters. */
const BYTES = new Uint8Array(8)

export const ROLES: readonly Role[] = [
  { name: 'mesh', isStateful: false, isReady: true },
  { name: 'slurm', isStateful: true, isReady: true },
]

export class ElectionWorld {
  readonly nodes: SimVoter[]
  readonly network: Network
  readonly prng: Prng
  readonly roles: readonly Role[]
  nowMs = 0
  /** How many times longer than usual members take to answer. */
  slowness = 1
  /** From when on there are no faults. */
  wellSinceMs = Number.POSITIVE_INFINITY
  onEvent: (node: SimVoter, event: ElectionEvent) => void = () => undefined
  onAct: (acted: Acted) => void = () => undefined
  readonly #options: WorldOptions
  readonly #queue = new Queue()
  #trace = 0x811c9dc5

  constructor(options: WorldOptions) {
    this.#options = options
    this.roles = options.roles ?? ROLES
    this.prng = new Prng(options.seed)
    this.network = new Network(options.network ?? QUIET, new Prng(options.seed ^ 0x5eed))
    this.nodes = Array.from({ length: options.nodes }, (_, index) => this.#node(index))
  }

  /** A hash of the run, equal for two runs of one seed. */
  get trace(): number {
    return this.#trace >>> 0
  }

  node(index: number): SimVoter {
    return this.nodes[index] as SimVoter
  }

  at(atMs: number, action: () => void): void {
    this.#queue.at(atMs, action)
  }

  run(untilMs: number): void {
    this.#queue.run(untilMs, this)
  }

  start(node: SimVoter): void {
    if (node.election !== undefined) return
    const life = ++node.life
    node.hasLeft = false
    node.waiting = []
    node.timerAtMs = Number.POSITIVE_INFINITY
    node.heard.clear()
    node.held.clear()
    node.election = new Election(
      {
        suite: simSuite,
        clusterId: CLUSTER,
        nodeId: node.id,
        seed: this.prng.next(),
        promises: node.disk.promises,
        expected: this.#options.expected ?? 1,
        sign: (message) => simSuite.sign(node.secret, message),
      },
      this.momentOf(node),
    )
    this.input(node, { kind: 'roles', roles: node.roles })
    this.#look(node, life)
    this.input(node, { kind: 'start' })
    this.#act(node, life)
    this.#compare(node, life)
  }

  kill(node: SimVoter): void {
    node.election = undefined
    node.isFrozen = false
    node.life++
  }

  /** Kills the node and discards its unsynced writes. */
  cutPower(node: SimVoter): void {
    this.kill(node)
    node.disk.cutPower(this.prng)
  }

  freeze(node: SimVoter): void {
    if (node.election === undefined || node.isFrozen) return
    node.isFrozen = true
    node.frozenMs = this.nowMs
  }

  thaw(node: SimVoter): void {
    if (!node.isFrozen) return
    node.isFrozen = false
    if (this.#options.isClockStoppedInSleep === true) {
      node.offsetMs -= node.rate * (this.nowMs - node.frozenMs)
    }
    for (const action of node.waiting.splice(0)) action()
    this.#wake(node, node.life)
  }

  setRate(node: SimVoter, rate: number): void {
    node.offsetMs += (node.rate - rate) * this.nowMs
    node.rate = rate
    this.#setTimer(node)
  }

  localMs(node: SimVoter): number {
    const stoppedMs =
      node.isFrozen && this.#options.isClockStoppedInSleep === true ? node.frozenMs : this.nowMs
    return node.offsetMs + node.rate * stoppedMs
  }

  /** Whether a node believes that it may act, its process running or not. */
  holds(node: SimVoter, role: string): boolean {
    const untilMs = node.election?.leaseUntilMs(role)
    return untilMs !== undefined && untilMs > this.localMs(node)
  }

  /** Returns the fencing result of an `act` input, once the vote log is on disk. */
  input(node: SimVoter, input: Input): Judgement | undefined {
    const { election, life } = node
    if (election === undefined) return undefined
    let verdict: Judgement | undefined
    for (const effect of election.handle(input, this.momentOf(node))) {
      if (effect.kind === 'judged') verdict = effect.verdict
      else this.#carryOut(node, effect)
      if (node.life !== life) return undefined
    }
    if (node.disk.isKept()) this.#setTimer(node)
    else this.cutPower(node)
    return node.life === life ? verdict : undefined
  }

  #node(index: number): SimVoter {
    const secret = simSuite.digest(new Uint8Array([index, this.#options.seed & 0xff]))
    return {
      index,
      secret,
      id: nodeIdOf(derivePublicKey(secret)),
      election: undefined,
      isFrozen: false,
      hasLeft: false,
      roles: this.roles,
      offsetMs: this.prng.below(1_000_000),
      rate: 1,
      frozenMs: 0,
      disk: new VoterDisk(this.#options.unsynced),
      held: new Map(),
      heard: new Map(),
      waiting: [],
      timerAtMs: Number.POSITIVE_INFINITY,
      life: 0,
      told: 0,
    }
  }

  momentOf(node: SimVoter) {
    const dateS = START_S + Math.floor(this.nowMs / 1000)
    return { nowMs: this.localMs(node), dateS, slowness: this.slowness }
  }

  #carryOut(node: SimVoter, effect: Exclude<Effect, { kind: 'judged' }>): void {
    // Flush the vote log before anything leaves the node.
    const isTold = effect.kind !== 'keep' && effect.kind !== 'event'
    if (isTold && !node.disk.isKept()) return this.cutPower(node)
    switch (effect.kind) {
      case 'keep':
        return node.disk.promise(effect.promises, this.#options.forgets)
      case 'tell':
        node.told++
        this.#note(node.index, effect.message.type.length)
        return this.#send(node, effect.to, (to) => {
          for (const message of [effect.message, ...(effect.more ?? [])]) {
            this.input(to, { kind: 'message', from: node.id, message })
          }
        })
      case 'give':
        return this.#send(node, effect.to, (to) => this.#offer(node, to, effect.statement))
      case 'hold': {
        for (const old of effect.instead) node.held.delete(old.digest)
        node.held.set(effect.statement.digest, effect.statement)
        for (const { id } of this.nodes) {
          this.#send(node, id, (to) => this.#offer(node, to, effect.statement))
        }
        return
      }
      case 'event':
        this.#note(node.index, effect.event.kind.length)
        return this.onEvent(node, effect.event)
      case 'released':
        node.hasLeft = true
        return this.kill(node)
    }
  }

  /** Like gossip, offers only statements that the receiver does not store yet. */
  #offer(from: SimVoter, to: SimVoter, statement: ElectionStatement): void {
    if (!to.held.has(statement.digest))
      this.input(to, { kind: 'offered', statement, from: from.id })
  }

  #send(node: SimVoter, id: NodeId, arrive: (to: SimVoter) => void): void {
    const target = this.nodes.find((one) => one.id === id)
    if (target === undefined || target === node) return
    const { life } = target
    for (const { delayMs } of this.network.ways(node.index, target.index, BYTES)) {
      this.at(this.nowMs + delayMs, () => this.#arrive(target, life, () => arrive(target)))
    }
  }

  #arrive(node: SimVoter, life: number, action: () => void): void {
    if (node.life !== life) return
    if (node.isFrozen) node.waiting.push(action)
    else action()
  }

  /** Samples reachability through the faulty network, so membership lags and can be wrong. */
  #look(node: SimVoter, life: number): void {
    if (node.life !== life) return
    this.at(this.nowMs + PEERS_EVERY_MS, () => this.#look(node, life))
    if (node.isFrozen) return
    const localMs = this.localMs(node)
    let isNew = node.heard.size === 0
    for (const other of this.nodes) {
      const isHeard =
        other === node ||
        (other.election !== undefined &&
          !other.isFrozen &&
          this.network.ways(node.index, other.index, BYTES).length > 0 &&
          this.network.ways(other.index, node.index, BYTES).length > 0)
      const before = node.heard.get(other.id)
      if (before === undefined) {
        if (!isHeard) continue
        node.heard.set(other.id, { atMs: localMs, isHere: true, sinceMs: localMs })
        isNew = true
        continue
      }
      if (isHeard) before.atMs = localMs
      const isHere = !other.hasLeft && localMs - before.atMs < DEAD_AFTER_MS
      if (isHere === before.isHere) continue
      Object.assign(before, { isHere, sinceMs: localMs })
      isNew = true
    }
    if (isNew) this.input(node, { kind: 'peers', peers: this.#peers(node) })
  }

  #peers(node: SimVoter): Peer[] {
    const heard = [...node.heard].map(([id, { isHere, sinceMs }]) => ({ id, isHere, sinceMs }))
    // As the driver does for voters that gossip has forgotten.
    const forgotten = (node.election?.voterSets.current?.voters ?? [])
      .filter((id) => !node.heard.has(id))
      .map((id) => ({ id, isHere: false, sinceMs: Number.NEGATIVE_INFINITY }))
    const left = new Set(this.nodes.filter(({ hasLeft }) => hasLeft).map(({ id }) => id))
    return [...heard, ...forgotten].map((peer) => ({
      ...peer,
      ...WELL,
      hasLeft: !peer.isHere && left.has(peer.id),
    }))
  }

  /** Makes a coordinator act on every member periodically. */
  #act(node: SimVoter, life: number): void {
    if (node.life !== life) return
    this.at(this.nowMs + ACT_EVERY_MS, () => this.#act(node, life))
    if (node.isFrozen) return
    for (const { name } of node.election?.roles ?? []) {
      const mandate = node.election?.mandates.of(name)
      if (mandate?.body.coordinator !== node.id || !this.holds(node, name)) continue
      for (const { id } of this.nodes) {
        // Some actions are delayed until long after another coordinator has taken over.
        const lateMs = this.prng.fraction() < LATE_SHARE ? this.prng.below(MAX_LATE_MS) : 0
        const act = (to: SimVoter): void => this.#actOn(node, to, mandate)
        this.#send(node, id, (to) => (lateMs === 0 ? act(to) : this.#later(to, lateMs, act)))
      }
      this.#actOn(node, node, mandate)
    }
  }

  /** Delivers a delayed action, even if the member has restarted in the meantime. */
  #later(to: SimVoter, lateMs: number, act: (to: SimVoter) => void): void {
    this.at(this.nowMs + lateMs, () => {
      if (!to.isFrozen) act(to)
    })
  }

  #actOn(by: SimVoter, on: SimVoter, mandate: QuorumCertificateStatement): void {
    const verdict = this.input(on, { kind: 'act', mandate, from: by.id })
    if (verdict === undefined) return
    this.onAct({ atMs: this.nowMs, by: by.index, on: on.index, mandate, verdict })
  }

  /** Simulates anti-entropy: periodically sends a peer the statements that it lacks. */
  #compare(node: SimVoter, life: number): void {
    if (node.life !== life) return
    this.at(this.nowMs + 1000, () => this.#compare(node, life))
    if (node.isFrozen) return
    const others = this.nodes.filter((one) => one !== node && one.election && !one.isFrozen)
    const [other] = this.prng.pick(others, 1)
    if (other === undefined) return
    for (const statement of node.held.values()) {
      this.#send(node, other.id, (to) => this.#offer(node, to, statement))
    }
    for (const statement of other.held.values()) {
      this.#send(other, node.id, (to) => this.#offer(other, to, statement))
    }
  }

  #setTimer(node: SimVoter): void {
    const localMs = node.election?.wakeAtMs
    if (localMs === undefined) return
    const atMs = Math.max((localMs - node.offsetMs) / node.rate, this.nowMs)
    if (node.timerAtMs <= atMs && node.timerAtMs >= this.nowMs) return
    node.timerAtMs = atMs
    const { life } = node
    this.at(atMs + 0.001, () => this.#wake(node, life))
  }

  #wake(node: SimVoter, life: number): void {
    if (node.life !== life || node.isFrozen) return
    node.timerAtMs = Number.POSITIVE_INFINITY
    this.input(node, { kind: 'wake' })
  }

  #note(a: number, b: number): void {
    this.#trace = Math.imul(this.#trace ^ a, 0x01000193)
    this.#trace = Math.imul(this.#trace ^ b ^ Math.floor(this.nowMs * 1000), 0x01000193)
  }
}
