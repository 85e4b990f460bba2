// Simulates updates and deaths in clusters too large for a member table per node. All nodes share
// one table, and each has a private view of just one member. Broadcasts, probes and suspicions use
// the real code, though a node may pick itself as a target. There are no joins, anti-entropy or
// credentials.

import { Prober } from '../../../agent/src/cluster/gossip/failure/probe.ts'
import { Suspicions } from '../../../agent/src/cluster/gossip/failure/suspicion.ts'
import { Tombstones } from '../../../agent/src/cluster/gossip/failure/tombstones.ts'
import { type MergerParts, StatementMerger } from '../../../agent/src/cluster/gossip/merge.ts'
import { Broadcasts } from '../../../agent/src/cluster/gossip/spread/broadcast.ts'
import { BurstMode } from '../../../agent/src/cluster/gossip/state/burst-mode.ts'
import { LocalHealth } from '../../../agent/src/cluster/gossip/state/local-health.ts'
import { LocalRecord } from '../../../agent/src/cluster/gossip/state/local-record.ts'
import {
  compareRecords,
  isHere,
  type Member,
  MemberTable,
} from '../../../agent/src/cluster/gossip/state/member-table.ts'
import { Prng } from '../../../agent/src/cluster/gossip/state/prng.ts'
import type { Runtime } from '../../../agent/src/cluster/gossip/state/runtime.ts'
import { Timers } from '../../../agent/src/cluster/gossip/state/timers.ts'
import {
  DATAGRAM_MAX_BYTES,
  PLAIN_MAX_BYTES,
} from '../../../agent/src/cluster/protocol/datagram.ts'
import type { NodeId, ShortId } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import { encodeMessages, type Message } from '../../../agent/src/cluster/protocol/message.ts'
import type { RecordStatement } from '../../../agent/src/cluster/protocol/statement.ts'
import { quantile } from '../../quantile.ts'
import { type Machine, makeCluster } from './cluster.ts'
import type { Large, LargeTrial } from './large.ts'
import { Network, QUIET } from './network.ts'
import { Queue } from './queue.ts'
import { simSuite } from './suite.ts'
import { HEADERS_BYTES, START_S } from './world.ts'

export type Shared = Omit<Large, 'joinedMs' | 'halfKilledMs'>

/** The time for all nodes to measure round trips. */
const SETTLING_MS = 20_000
const IDLE_MS = 20_000
const STEP_MS = 10
const LIMIT_MS = 60_000
const SEALING_BYTES = DATAGRAM_MAX_BYTES - PLAIN_MAX_BYTES.pair + HEADERS_BYTES

/** The shared table, with this node's private copy of one member. */
class View extends MemberTable {
  readonly #table: MemberTable
  readonly #self: NodeId
  #own: Member | undefined

  constructor(self: NodeId, table: MemberTable) {
    super(self, simSuite)
    this.#self = self
    this.#table = table
  }

  /** Makes a private copy of this member, so that other nodes' changes do not affect it. */
  watch({ id }: Member): void {
    const held = this.#table.get(id) as Member
    this.#own = { ...held, isSelf: id === this.#self }
  }

  override get(id: NodeId): Member | undefined {
    return this.#own?.id === id ? this.#own : this.#table.get(id)
  }

  override byShort(short: ShortId): Member | undefined {
    return this.#own?.short === short ? this.#own : this.#table.byShort(short)
  }

  override living(): readonly Member[] {
    return this.#table.living()
  }

  override count(): number {
    return this.#table.count()
  }

  override setAgreed(member: Member, agreed: Member['agreed']): void {
    member.agreed = agreed
  }

  override setLoneDead(member: Member, isDead: boolean): void {
    member.isLocallyDead = isDead
  }
}

interface Peer {
  readonly self: LocalRecord
  readonly view: View
  readonly timers: Timers
  readonly localHealth: LocalHealth
  readonly broadcasts: Broadcasts
  readonly prober: Prober
  readonly suspicions: Suspicions
  readonly merger: StatementMerger
  wakeMs: number
  isGone: boolean
}

/** Takes the measurements of `runLarge` for any number of nodes. */
export function runShared({ seed, nodes, changes, crashes }: LargeTrial): Shared {
  const table = new SharedTable(nodes, seed)
  table.run(SETTLING_MS)
  const before = table.sentBytes
  table.run(IDLE_MS)
  const bytesPerSecond = (table.sentBytes - before) / nodes / (IDLE_MS / 1000)
  const changeMs = Array.from({ length: changes }, (_, at) => {
    const tookMs = table.change(`r${at}`)
    table.run(1000)
    return tookMs
  })
  const crashMs = Array.from({ length: crashes }, () => {
    const tookMs = table.crash()
    table.run(2000)
    return tookMs
  })
  return {
    changeP99Ms: quantile(changeMs, 0.99),
    crashP50Ms: quantile(crashMs, 0.5),
    bytesPerSecond,
    falseDeaths: table.falseDeaths,
  }
}

class SharedTable {
  sentBytes = 0
  /** Counts accusations of live members, which cannot refute in this simulation. */
  falseDeaths = 0
  readonly #prng: Prng
  readonly #queue = new Queue()
  readonly #network: Network
  readonly #moment = { nowMs: 0, dateS: START_S }
  readonly #table: MemberTable
  readonly #peers: readonly Peer[]
  readonly #byId: ReadonlyMap<NodeId, Peer>
  readonly #clusterId: Uint8Array

  constructor(nodes: number, seed: number) {
    this.#prng = new Prng(seed)
    this.#network = new Network(QUIET, new Prng(this.#prng.next()))
    const cluster = makeCluster(nodes, seed, simSuite, START_S)
    this.#clusterId = cluster.clusterId
    // An empty id, so that no member is the table's own node.
    this.#table = new MemberTable('', simSuite)
    this.#peers = cluster.machines.map((machine) => this.#peer(machine))
    this.#byId = new Map(this.#peers.map((peer) => [peer.self.id, peer]))
    for (const peer of this.#peers) this.#do(peer, () => peer.prober.start())
  }

  run(ms: number): void {
    this.#queue.run(this.#moment.nowMs + ms, this.#moment)
  }

  /** Updates one node's record. Returns the milliseconds until all nodes have it. */
  change(role: string): number {
    const { subject, others } = this.#draw()
    subject.self.setParticulars({ ...subject.self.localFields, roles: [role] })
    const { record } = subject.self
    this.#do(subject, () => subject.broadcasts.add(record))
    const knows = ({ view }: Peer): boolean => view.get(subject.self.id)?.record === record
    const tookMs = this.#passUntil(() => others.every(knows))
    this.#table.merge(record)
    return tookMs
  }

  /** Kills one node. Returns the milliseconds until all nodes list it as dead. */
  crash(): number {
    const { subject, others } = this.#draw()
    subject.isGone = true
    const isKnown = ({ view }: Peer): boolean => !isHere(view.get(subject.self.id) as Member)
    const tookMs = this.#passUntil(() => others.every(isKnown))
    this.#table.setAgreed(this.#table.get(subject.self.id) as Member, 'dead')
    return tookMs
  }

  /** Picks a random subject, and gives every other node a private view of it. */
  #draw(): { readonly subject: Peer; readonly others: readonly Peer[] } {
    const living = this.#peers.filter(({ isGone }) => !isGone)
    const [subject] = this.#prng.pick(living, 1)
    if (subject === undefined) throw new Error('nobody is left')
    const member = this.#table.get(subject.self.id) as Member
    for (const { view } of living) view.watch(member)
    return { subject, others: living.filter((peer) => peer !== subject) }
  }

  #passUntil(isDone: () => boolean): number {
    const startMs = this.#moment.nowMs
    while (!isDone()) {
      // Without anti-entropy, a node that misses a broadcast never catches up.
      if (this.#moment.nowMs - startMs > LIMIT_MS) return Number.POSITIVE_INFINITY
      this.run(STEP_MS)
    }
    return this.#moment.nowMs - startMs
  }

  #peer(machine: Machine): Peer {
    const signer = {
      clusterId: this.#clusterId,
      sign: (message: Uint8Array) => simSuite.sign(machine.seed, message),
    }
    const { id: nodeId, gossipKey } = machine
    const salt = machine.seed.slice(0, 16)
    const options = { ...signer, nodeId, gossipKey, salt, boot: 1, localFields: { roles: [] } }
    const self = new LocalRecord(options, simSuite)
    this.#table.merge(self.record)
    const timers = new Timers()
    const view = new View(nodeId, this.#table)
    const runtime: Runtime = {
      suite: simSuite,
      prng: new Prng(this.#prng.next()),
      timers,
      moment: this.#moment,
      emit: ignored,
      ignore: ignored,
      tell: (member, messages) => this.#send(peer, member, messages),
    }
    const localHealth = new LocalHealth()
    const burst = new BurstMode(runtime, view)
    const broadcasts = new Broadcasts(runtime, view, burst)
    const suspicions = new Suspicions(runtime, view, localHealth, burst, nodeId, {
      dateS: () => START_S,
      confirm: (member) => prober.confirm(member),
      died: ignored,
      changed: ignored,
    })
    const prober = new Prober(runtime, view, localHealth, burst, {
      hello: ignored,
      accuse: (member) => {
        if (this.#byId.get(member.id)?.isGone !== true) this.falseDeaths++
        else merger.accuse(member)
      },
      view: () => 0n,
    })
    const admission = { dateS: START_S, isMember: () => true }
    const tombstones = new Tombstones(runtime, suspicions, options, () => START_S)
    const parts = {
      runtime,
      signer,
      self,
      memberTable: view,
      admission,
      broadcasts,
      suspicions,
      tombstones,
    }
    // These parts are enough for accusations of dead nodes, which are never refuted.
    const merger = new StatementMerger(parts as unknown as MergerParts)
    const peer: Peer = {
      self,
      view,
      timers,
      localHealth,
      broadcasts,
      prober,
      suspicions,
      merger,
      wakeMs: Number.POSITIVE_INFINITY,
      isGone: false,
    }
    return peer
  }

  /** Runs an action on a node, and then schedules its next wakeup. */
  #do(peer: Peer, action: () => void): void {
    if (peer.isGone) return
    const { nowMs } = this.#moment
    peer.localHealth.passed(nowMs, peer.timers.nextMs())
    action()
    const atMs = Math.max(peer.timers.nextMs() ?? Number.POSITIVE_INFINITY, nowMs)
    if (atMs >= peer.wakeMs) return
    peer.wakeMs = atMs
    this.#queue.at(atMs, () => {
      if (peer.wakeMs !== atMs) return
      peer.wakeMs = Number.POSITIVE_INFINITY
      this.#do(peer, () => peer.timers.runDue(atMs))
    })
  }

  #send(from: Peer, to: Member, messages: readonly Message[]): void {
    this.sentBytes += encodeMessages(messages).length + SEALING_BYTES
    const target = this.#byId.get(to.id)
    if (target === undefined) return
    for (const { delayMs } of this.#network.ways(0, 0, NONE)) {
      this.#queue.at(this.#moment.nowMs + delayMs, () =>
        this.#do(target, () => {
          for (const message of messages) this.#take(target, from.self.id, message)
        }),
      )
    }
  }

  #take(peer: Peer, from: NodeId, message: Message): void {
    const { view, prober, suspicions } = peer
    const member = view.get(from) as Member
    const tell = (answer: Message): void => this.#send(peer, member, [answer])
    if (message.type === 'ping') {
      tell({ type: 'ack', sequence: message.sequence, view: 0n })
      const statements = suspicions.against(member)
      if (statements.length > 0) tell({ type: 'statements', statements })
    } else if (message.type === 'ack') prober.answered(member, message.sequence)
    else if (message.type === 'ping-req') prober.help(member, message.sequence, message.target)
    else if (message.type === 'relayed-ack') prober.relayed(member, message.sequence)
    else if (message.type === 'statements') {
      for (const statement of message.statements) {
        peer.broadcasts.heard(statement, from)
        if (statement.kind === 'record') learn(view, peer.broadcasts, statement, from)
        else peer.merger.take(statement, member.record)
      }
    }
  }
}

/** Merges and rebroadcasts a newer record, as a full node does. */
function learn(view: View, broadcasts: Broadcasts, record: RecordStatement, from: NodeId): void {
  const held = view.get(record.body.nodeId)
  if (held === undefined || compareRecords(record, held.record) <= 0) return
  held.record = record
  broadcasts.add(record, from)
}

function ignored(): void {
  // Intentionally empty.
}

const NONE = new Uint8Array(0)
