// The agent: one process per node. It loads the node's identity, joins the cluster and serves until
// it is stopped. This file wires the parts together and tracks the lifecycle stage.

import type { InterfaceAddress } from '../../shared/net/interfaces.ts'
import { openUdp, type UdpAddress, type UdpPort } from '../../shared/net/udp.ts'
import { serveUnix, type UnixServer } from '../../shared/net/unix.ts'
import { finishWrites } from '../../shared/sys/background-write.ts'
import { type Clock, pause, systemClock } from '../../shared/sys/clock.ts'
import { afterReading } from '../../shared/sys/event-loop.ts'
import type { DesiredState } from '../config/active-config.ts'
import { Elections } from '../election/driver/driver.ts'
import type { Gate } from '../gate/gate.ts'
import { Gossip } from '../gossip/core.ts'
import { addressesOfMembers } from '../gossip/join/reconnect.ts'
import type { GossipEvent } from '../gossip/state/types.ts'
import { type Membership, Store } from '../identity/files/node-store.ts'
import { isStrictKey, publicKeyOf } from '../identity/keys.ts'
import { TrustStore } from '../identity/trust/trust-store.ts'
import { HealthMonitor } from '../node/health.ts'
import { linksBy } from '../node/interfaces.ts'
import { aliveMembers } from '../node/member-view.ts'
import { PeerCache, storePeers } from '../node/peer-cache.ts'
import { type AgentSettings, bySetting, waiting } from '../node/settings.ts'
import { suite } from '../protocol/crypto/suite.ts'
import { type Address, addressKey } from '../protocol/encoding/address.ts'
import { type NodeId, nodeIdOf } from '../protocol/encoding/node-id.ts'
import type { RoundScheduler } from '../reconciler/scheduler/rounds.ts'
import { logLine, timedEvent } from './control/events.ts'
import { MetricsServer } from './control/metrics-server.ts'
import { answerTraces } from './control/revocation-audit.ts'
import { answerRequest, type ControlPort, type TimedEvent } from './control/server.ts'
import { Overview } from './control/status.ts'
import { Submissions } from './control/submissions.ts'
import { makeGate, meshAddresses, type Network, withMesh } from './gate-setup.ts'
import { Driver } from './gossip-driver.ts'
import { makeGossip, peerAddressesOf } from './gossip-setup.ts'
import { LinkWatch } from './interface-watch.ts'
import { Reconciler } from './reconciler-setup.ts'
import type { Services } from './services-setup.ts'

/** In this order, and back to `reconfigure` after a reload. */
export type Stage = 'init' | 'join' | 'converge' | 'serve' | 'reconfigure' | 'left'

export interface AgentPort {
  readonly log: (line: string) => void
  /** Aborting it stops the agent. */
  readonly signal: AbortSignal
  /** Reads the current settings. */
  readonly settings: () => AgentSettings
  /**
   * On first boot, obtains this node's credentials, or throws an error that names what is missing.
   */
  readonly join: (store: Store) => Membership
  /** SHA-256 of the program. */
  readonly digest: Uint8Array
}

/** Health is measured on every fifth poll of the interfaces, which are polled once a second. */
const VITALS_EVERY_LOOKS = 5
/** Membership counts as converged once it has not changed for this long. */
const CONVERGED_MS = 2000
/** Time to send the leave announcement before the process exits. */
const GOODBYE_MS = 300
/** Time for members to learn that a service has stopped here, so that its successor does not wait. */
const RELEASE_MS = 1000
const MAX_LISTENERS = 256

/** Runs until the signal aborts or the node leaves the cluster. */
export async function runAgent(port: AgentPort): Promise<'stopped' | 'left'> {
  const agent = new Agent(port.settings(), port)
  try {
    await agent.start()
  } catch (error) {
    await agent.close()
    throw error
  }
  await agent.ended
  return agent.hasLeft ? 'left' : 'stopped'
}

class Agent implements ControlPort {
  readonly ended: Promise<void>
  #settings: AgentSettings
  readonly #port: AgentPort
  readonly #clock: Clock = systemClock
  readonly #store: Store
  readonly #membership: Membership
  readonly #id: NodeId
  readonly #trustStore: TrustStore
  readonly #gossip: Gossip
  readonly #places: readonly Address[]
  readonly #memory: PeerCache
  readonly #health: HealthMonitor
  readonly overview: Overview
  readonly #network: Network
  readonly #gate: Gate
  readonly #desired: DesiredState
  readonly #submissions: Submissions
  readonly #figures = new MetricsServer()
  readonly #reconciler: Reconciler
  readonly #listeners = new Set<(event: TimedEvent) => void>()
  readonly #links = new LinkWatch({
    clock: this.#clock,
    choice: () => [this.#settings.interfaces, this.#settings.advertise],
    changed: (found, overlay) => this.#setLinks(found, overlay),
    looked: (found) => this.#lookAtVitals(found),
  })
  #stage: Stage = 'init'
  #driver: Driver | undefined
  #elections: Elections | undefined
  #udp: UdpPort | undefined
  #control: UnixServer | undefined
  #end: () => void = () => undefined
  #looks = 0
  #changedMs = 0
  #isClosing = false

  constructor(settings: AgentSettings, port: AgentPort) {
    this.#settings = settings
    this.#port = port
    this.#store = new Store(settings.identity)
    this.#membership = port.join(this.#store)
    const [seed, folder] = [this.#store.seed(), settings.gate]
    this.#id = nodeIdOf(publicKeyOf(seed))
    this.#trustStore = new TrustStore({
      clusterId: this.#membership.clusterId,
      self: this.#id,
      suite,
      held: this.#store.statements(),
      isKey: isStrictKey,
    })
    this.#health = new HealthMonitor(this.#clock, settings.labels)
    this.#places = peerAddressesOf(settings)
    this.#gossip = makeGossip(seed, {
      store: this.#store,
      trustStore: this.#trustStore,
      membership: this.#membership,
      settings,
      places: this.#places,
      digest: port.digest,
      clock: this.#clock,
    })
    this.#network = {
      gossip: this.#gossip,
      trustStore: this.#trustStore,
      network: this.#membership,
    }
    const made = makeGate(settings, seed, this.#network, port.log, () => this.#elections)
    this.#gate = made.gate
    this.#desired = made.desired
    this.#reconciler = new Reconciler({
      clock: this.#clock,
      settings,
      network: this.#network,
      blobSource: made.blobSource,
      desired: this.#desired,
      gate: this.#gate,
      elections: () => this.#elections,
      publish: (published) => this.#publish(this.#health.publish(published)),
      canElect: () => this.overview.roles().areEnough,
      log: port.log,
    })
    this.#memory = new PeerCache(this.#clock, () => this.#remember(), port.log)
    this.overview = new Overview({
      clock: this.#clock,
      store: this.#store,
      trustStore: this.#trustStore,
      gossip: this.#gossip,
      memory: this.#memory,
      membership: this.#membership,
      gate: this.#gate,
      settings: () => this.#settings,
      stage: () => this.#stageNow(),
      sent: () => this.#sent(),
      figuresFailure: () => this.#figures.failure,
      elections: () => this.#elections?.core,
      desired: this.#desired,
      bundles: this.#reconciler.bundles,
      services: this.#reconciler.services,
    })
    this.#submissions = this.#makeSubmissions()
    answerTraces(this.#gate.calls, { clock: this.#clock, folder, overview: this.overview })
    this.ended = new Promise((resolve) => {
      this.#end = resolve
    })
  }

  #makeSubmissions(): Submissions {
    return new Submissions({
      clock: this.#clock,
      self: this.#id,
      gate: this.#gate,
      trustStore: this.#trustStore,
      desired: this.#desired,
      hasMesh: () => this.#settings.mesh,
      roles: () => this.overview.roles(),
      alive: () => aliveMembers(this.#gossip),
      take: (statement) =>
        this.#driver?.input({ kind: 'statements', statements: [statement] }) ?? false,
      write: () => this.#memory.write(),
    })
  }

  /** If the signal aborts during startup, the agent closes without announcing itself. */
  async start(): Promise<void> {
    const { signal } = this.#port
    if (!signal.aborted) await this.#openUdp()
    if (!signal.aborted) await this.#openControl()
    if (!signal.aborted) await this.#gate.open()
    const { metricsPort } = this.#settings
    if (!signal.aborted && metricsPort !== undefined) {
      await this.#figures.open(metricsPort, () => this.overview.metrics(), this.#port.log)
    }
    if (signal.aborted) return this.close()
    signal.addEventListener('abort', () => void this.close())
    this.#enter('join')
    this.#links.look()
    this.#driver?.input({ kind: 'start' })
    this.#reconciler.start()
    this.#elections?.start()
  }

  async #openUdp(): Promise<void> {
    const { port, address } = this.#settings
    const options = {
      port,
      ...(address === undefined ? {} : { address }),
      onDatagram: (from: UdpAddress, bytes: Uint8Array) => this.#driver?.received(from, bytes),
    }
    this.#udp = await bySetting('port', () => openUdp(options))
    this.#driver = new Driver(this.#gossip, this.#udp, this.#clock, {
      afterReading: (wake) => {
        afterReading(wake)
        this.#links.pollIfDue()
      },
      keepBoot: (boot) => this.#store.keepBoot(boot),
      keep: (statements) => {
        this.#memory.changed()
        this.#gate.membersChanged()
        this.#elections?.membersChanged()
        this.#reconciler.trustStoreChanged(statements)
      },
      event: (event) => this.#event(event),
      elections: (input) => this.#elections?.input(input),
    })
    this.#elections = this.#makeElections()
  }

  async #openControl(): Promise<void> {
    this.#control = await bySetting('socket', () =>
      serveUnix(this.#settings.socket, (line, answer) => answerRequest(line, answer, this)),
    )
  }

  #sent() {
    const { sentBytes: bytes = 0, sentDatagrams: datagrams = 0 } = this.#driver ?? {}
    return { bytes, datagrams, failures: this.#udp?.failures ?? new Map<string, number>() }
  }

  get hasLeft(): boolean {
    return this.#stage === 'left'
  }

  log(line: string): void {
    this.#port.log(line)
  }

  drifted(role: string): Promise<boolean> {
    return this.#reconciler.drifted(role)
  }

  get coordinating(): RoundScheduler {
    return this.#reconciler.coordinating
  }

  move(role: string, to: string): string | undefined {
    return this.#elections && this.services.move(role, to, this.#elections)
  }

  readonly preview: ControlPort['preview'] = (document) => this.#reconciler.preview(document)

  get services(): Services {
    return this.#reconciler.services
  }

  #publish(details: Uint8Array): void {
    this.#driver?.input({ kind: 'publish', localFields: this.#gossip.localFields, details })
  }

  /**
   * Applies roles, labels, interfaces and advertised addresses. Returns the changed settings that
   * need a restart.
   */
  reload(): readonly string[] {
    this.#gate.shareAgain()
    const settings = this.#port.settings()
    const { roles, labels, interfaces, advertise } = settings
    this.#settings = { ...this.#settings, roles, labels, interfaces, advertise }
    const details = this.#health.relabel(labels)
    const localFields = { ...this.#gossip.localFields, roles: [...roles].toSorted() }
    this.#driver?.input({ kind: 'publish', localFields, details })
    this.#reconciler.membersChanged()
    this.#enter('reconfigure')
    this.#clock.after(CONVERGED_MS, () => {
      if (this.#stage === 'reconfigure') this.#stage = 'join'
    })
    const later = waiting(this.#settings, settings)
    this.#port.log(`settings: reloaded${later.length > 0 ? ` waiting=${later.join()}` : ''}`)
    return later
  }

  async leave(): Promise<void> {
    await this.services.close()
    await this.#elections?.leave()
    this.#elections?.close()
    this.#driver?.input({ kind: 'leave' })
    this.#stage = 'left'
    await pause(this.#clock, GOODBYE_MS)
    // Deferred, so that the caller gets its reply first.
    this.#clock.after(0, () => void this.close())
  }

  add(statements: readonly string[]): Promise<readonly string[]> {
    return this.#submissions.add(statements)
  }

  onEvent(listener: (event: TimedEvent) => void): (() => void) | undefined {
    if (this.#listeners.size >= MAX_LISTENERS) return undefined
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  #makeElections(): Elections {
    const seed = this.#store.seed()
    return new Elections({
      clock: this.#clock,
      trustStore: this.#trustStore,
      gossip: this.#gossip,
      isInvited: this.#places.length > 0,
      folder: this.#settings.state,
      clusterId: this.#membership.clusterId,
      log: (line) => this.#port.log(line),
      event: (event) => this.#reconciler.event(event),
      tell: (input) => void this.#driver?.input(input),
      beat: () => {
        this.#driver?.input({ kind: 'beat' })
        this.#links.pollIfDue()
      },
      sign: (message) => suite.sign(seed, message),
      afterReading,
    })
  }

  #setLinks(found: readonly InterfaceAddress[], overlay: number): void {
    this.#gate.setAddresses(meshAddresses(found), overlay)
    const before = this.#gossip.record.body.addresses.map(addressKey).join()
    this.#driver?.input({ kind: 'links', ...linksBy(this.#settings, found) })
    const now = this.#gossip.record.body.addresses.map(addressKey).join()
    if (before === now) return
    this.#changedMs = this.#clock.now()
    this.#port.log(`links: addresses are now ${now === '' ? 'none' : now}`)
  }

  #lookAtVitals(found: readonly InterfaceAddress[]): void {
    if (this.#looks++ % VITALS_EVERY_LOOKS !== 0) return
    this.overview.note()
    const claimed = this.#gossip.localFields.overlayIpv4
    const localFields = withMesh(this.#network, found)
    const { health, details } = this.#health.measure(this.#gossip.isTilted)
    this.#driver?.input({ kind: 'publish', localFields: { ...localFields, health }, details })
    if (localFields.overlayIpv4 !== claimed) this.#reconciler.membersChanged()
  }

  #event(event: GossipEvent): void {
    this.#changedMs = this.#clock.now()
    this.#memory.changed()
    this.#elections?.membersChanged()
    this.#gate.membersChanged()
    const id = 'id' in event ? event.id : undefined
    const member = id === undefined ? undefined : this.#gossip.memberTable.get(id)
    if (member !== undefined && this.#gossip.stateOf(member) === 'dead') {
      this.#gate.peers.letGo(member.id)
    }
    this.#reconciler.membersChanged(id)
    const line = logLine(event)
    if (line !== undefined) this.#port.log(line)
    const at = new Date(this.#clock.wall()).toISOString()
    const timed = timedEvent(event, this.#gossip.record.body, at, member?.record.body)
    for (const listener of this.#listeners) listener(timed)
  }

  #enter(stage: Stage): void {
    this.#stage = stage
    this.#changedMs = this.#clock.now()
  }

  #stageNow(): Stage {
    if (this.#stage !== 'join') return this.#stage
    const isQuiet = this.#clock.now() - this.#changedMs > CONVERGED_MS
    if (this.#gossip.memberTable.size === 1 && !isQuiet) return 'join'
    return isQuiet ? 'serve' : 'converge'
  }

  async #remember(): Promise<void> {
    await this.#store.keepStatementsInBackground(this.#trustStore.statements())
    await storePeers(this.#settings.state, addressesOfMembers(this.#gossip.memberTable))
  }

  /** Idempotent: a signal may arrive while the agent closes after a leave or a failed start. */
  async close(): Promise<void> {
    if (this.#isClosing) return
    this.#isClosing = true
    this.#links.close()
    // A leader needs its lease until its service has stopped.
    const stopping = this.#reconciler.close()
    if (stopping !== undefined) await stopping.then(() => pause(this.#clock, RELEASE_MS))
    this.#elections?.close()
    this.#driver?.close()
    await Promise.all([
      this.#memory.close(),
      this.#control?.close(),
      this.#gate.close(),
      this.#udp?.close(),
      this.#figures.close(),
    ])
    await finishWrites()
    this.#end()
  }
}
