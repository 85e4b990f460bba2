// The agent's answers about itself and its cluster, computed from its components on each request.

import type { Clock } from '../../../shared/sys/clock.ts'
import { interfaceNames } from '../../../shared/sys/machine.ts'
import type { RoleBundles } from '../../bundles/installed.ts'
import type { ConfigView, DesiredState } from '../../config/active-config.ts'
import type { Election } from '../../election/core.ts'
import { VOTERS } from '../../election/reconfiguration.ts'
import type { Gate } from '../../gate/gate.ts'
import type { Gossip } from '../../gossip/core.ts'
import type { Membership, Store } from '../../identity/files/node-store.ts'
import type { TrustStore } from '../../identity/trust/trust-store.ts'
import { seedFailure } from '../../node/join.ts'
import { aliveMembers, isCutOff, type MemberView } from '../../node/member-view.ts'
import type { PeerCache } from '../../node/peer-cache.ts'
import { nameOf, type RolesView, rolesView } from '../../node/role-view.ts'
import { type AgentSettings, roleHistoryFolder } from '../../node/settings.ts'
import { addressKey } from '../../protocol/encoding/address.ts'
import { nodeIdOf } from '../../protocol/encoding/node-id.ts'
import type { Counters } from '../../reconciler/counters.ts'
import type { ServiceStatus } from '../../rollout/summary.ts'
import { sleptSeconds } from '../../sleep/sleepers.ts'
import { certificateSymptoms, type Diagnosis, diagnose } from './doctor.ts'
import { memoryPartsOf } from './memory-parts.ts'
import { metricsText } from './metrics.ts'
import { peerClockTimes } from './peer-clocks.ts'
import { keyRisks, lastGoodOf, lowSpace, memberRisks, type Risk } from './protection.ts'
import { RecentCounts } from './recent-counts.ts'
import type { Status } from './server.ts'
import { maintenanceNotes, serviceDiagnoses } from './service-diagnoses.ts'
import { tooFewRisks } from './too-few.ts'
import { failuresOf, versionWarnings, warningsOf } from './warnings.ts'

export interface StatusSources {
  readonly clock: Clock
  readonly store: Store
  readonly trustStore: TrustStore
  readonly gossip: Gossip
  readonly memory: PeerCache
  readonly membership: Membership
  readonly gate: Pick<Gate, 'failure' | 'peers'>
  readonly settings: () => AgentSettings
  readonly stage: () => string
  /** Totals since the agent started; failures are counted by error. */
  readonly sent: () => {
    readonly bytes: number
    readonly datagrams: number
    readonly failures: ReadonlyMap<string, number>
  }
  /** Undefined until the agent is ready. */
  readonly elections: () => Election | undefined
  /** Why metrics are not served. */
  readonly figuresFailure: () => string | undefined
  readonly desired: DesiredState
  readonly bundles: Pick<RoleBundles, 'floors' | 'warnings'>
  readonly services: {
    readonly counters: Counters
    readonly cluster: {
      readonly placement: { readonly groups: readonly string[] }
      members(): MemberView[]
      absent(): MemberView[]
    }
    summaries(): ServiceStatus[]
  }
}

const countsOf = (members: readonly MemberView[]): Record<string, number> =>
  Object.fromEntries(
    [...Map.groupBy(members, ({ state }) => state)].map(([state, own]) => [state, own.length]),
  )

const asDiagnosis = ({ what, fix }: Risk): Diagnosis => ({ what, mend: fix })

export class Overview {
  readonly #parts: StatusSources
  readonly #startedMs: number
  readonly #ignored: RecentCounts
  readonly #sendFailures: RecentCounts

  constructor(parts: StatusSources) {
    const { clock, gossip } = parts
    this.#parts = parts
    this.#startedMs = clock.now()
    this.#ignored = new RecentCounts(clock, () => gossip.traffic.ignored)
    this.#sendFailures = new RecentCounts(clock, () => parts.sent().failures)
  }

  /** Samples the failure counters. Call it periodically. */
  note(): void {
    this.#ignored.note()
    this.#sendFailures.note()
  }

  status(): Status {
    const { clock, gossip, membership, settings, stage, store } = this.#parts
    const { nodeId, addresses } = gossip.record.body
    const members = this.members(true)
    const sleptS = sleptSeconds(members, Math.floor(clock.wall() / 1000))
    return {
      id: nodeId,
      cluster: nodeIdOf(membership.clusterId),
      stage: stage(),
      sinceMs: Math.round(clock.wall() - this.#uptimeMs()),
      members: countsOf(members),
      view: gossip.view.toString(16).padStart(16, '0'),
      port: settings().port,
      addresses: addresses.map(addressKey),
      roles: this.roles().roles,
      services: this.#parts.services.summaries(),
      config: this.#parts.desired.current?.version ?? 0,
      rootKeyPlaces: store.rootKeyPlaces(),
      warnings: this.#warnings(),
      risks: [...tooFewRisks(this.roles(), members), ...this.#risks(members)],
      lastGood: lastGoodOf(members),
      memoryMb: memoryPartsOf(members),
      ...(sleptS > 0 && { sleptS }),
    }
  }

  /** `withAbsent`: also those that gossip has forgotten, as dead members. */
  members(withAbsent = false): MemberView[] {
    const { services } = this.#parts
    const members = services.cluster.members()
    const others = withAbsent ? services.cluster.absent() : []
    return [...members, ...others.filter(({ id }) => !members.some((each) => each.id === id))]
  }

  roles(): RolesView {
    const { clock, desired, gossip } = this.#parts
    const core = this.#parts.elections()
    if (core === undefined) return { roles: [], voters: [], version: 0, areEnough: false }
    const pauseOf = (role: string): number | undefined => {
      const { pausedUntilMs = 0 } = desired.current?.desired.roles.get(role) ?? {}
      return pausedUntilMs > clock.wall() ? pausedUntilMs : undefined
    }
    const view = rolesView(core, gossip, pauseOf, this.#parts.services.cluster.absent())
    const { groups } = this.#parts.services.cluster.placement
    return groups.length === 0 ? view : { ...view, groups }
  }

  config(): ConfigView {
    const { bundles, desired } = this.#parts
    return { ...desired.view(), floors: bundles.floors, olderNodes: [] }
  }

  metrics(): string {
    const { gossip, sent } = this.#parts
    const { bytes, datagrams, failures } = sent()
    const members = this.members()
    return metricsText({
      risks: [...this.#risks(members), ...lowSpace(members)],
      lastGood: lastGoodOf(members),
      nowS: Math.floor(this.#parts.clock.wall() / 1000),
      members: countsOf(members),
      ignored: gossip.traffic.ignored,
      failures,
      messages: gossip.traffic.sentMessages,
      statements: gossip.traffic.sentStatements,
      sentBytes: bytes,
      sentDatagrams: datagrams,
      broadcasts: gossip.held.broadcasts,
      uptimeMs: this.#uptimeMs(),
      counters: this.#parts.services.counters,
    })
  }

  async doctor(): Promise<Diagnosis[]> {
    const { trustStore, clock, gate, gossip, memory, settings, store } = this.#parts
    const others = aliveMembers(gossip)
    const datesElsewhereS = await peerClockTimes(others, gate.peers, clock)
    const { nodeId, addresses, status, roles, hostname } = gossip.record.body
    const run = this.roles().roles.flatMap(({ role }) => (role === VOTERS ? [] : [role]))
    const members = this.members(true)
    const found = diagnose({
      settings: settings(),
      addresses: addresses.map(addressKey),
      interfaces: interfaceNames(),
      others: others.length,
      dead: members.filter(({ state }) => state === 'dead').map(nameOf),
      isConflict: status === 'conflict',
      ...certificateSymptoms(trustStore, nodeId),
      hostname,
      roles,
      rolesOfAll: [...run, ...members.flatMap((member) => member.roles)],
      dateS: Math.floor(clock.wall() / 1000),
      datesElsewhereS,
      ignored: this.#ignored.counts(),
      sendFailures: this.#sendFailures.counts(),
      stateFailure: memory.failure(),
      seedFailure: seedFailure(store, settings().seed),
      uptimeMs: this.#uptimeMs(),
    })
    return [
      ...tooFewRisks(this.roles(), members).map(asDiagnosis),
      ...found,
      ...maintenanceNotes(members),
      ...serviceDiagnoses(this.#parts.services.summaries()),
      ...[...this.#risks(members), ...lowSpace(members)].map(asDiagnosis),
    ]
  }

  #risks(members: readonly MemberView[]): Risk[] {
    const { trustStore, clock } = this.#parts
    const operators = [...trustStore.statements()]
      .flatMap((each) => (each.kind === 'operator' ? [each.body] : []))
      .filter(({ operatorKey }) => !trustStore.orders.isRevoked(operatorKey))
    return [...memberRisks(members), ...keyRisks(operators, clock.wall() / 1000)]
  }

  /** Uses the monotonic clock: on a machine without a hardware clock, the date jumps after boot. */
  #uptimeMs(): number {
    return this.#parts.clock.now() - this.#startedMs
  }

  #warnings(): string[] {
    const { gossip, store, settings, figuresFailure, gate, desired, bundles } = this.#parts
    const own = settings()
    const names = this.roles().roles.map(({ role }) => role)
    return warningsOf({
      record: gossip.record.body,
      isCutOff: isCutOff(gossip),
      seed: own.seed,
      seedFailure: seedFailure(store, own.seed),
      figuresFailure: figuresFailure(),
      gateFailure: gate.failure,
      configWarning: desired.warning,
      versionWarnings: versionWarnings(gossip.memberTable.all()),
      roleWarnings: [...bundles.warnings, ...failuresOf(roleHistoryFolder(own), names)],
    })
  }
}
