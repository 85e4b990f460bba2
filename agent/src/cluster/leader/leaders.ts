// All roles with a leader, as this node takes part in them: one Leadership and one Standby for
// each.
import { join } from 'node:path'
import { type Clock, sinceBoot } from '../../shared/sys/clock.ts'
import type { Elections } from '../election/driver/driver.ts'
import type { Gate } from '../gate/gate.ts'
import { isPresent, isUpgrading } from '../node/member-view.ts'
import { briefOf, type RoleReport } from '../node/published.ts'
import { isInGroup } from '../placement/groups.ts'
import { type PlacedMember, type Placement, reportOf } from '../placement/placement.ts'
import { tiersOf } from '../placement/tiers.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { RoleSpec, TokenView } from '../reconciler/assignment.ts'
import type { NodeProgress } from '../rollout/progress.ts'
import { isTarget } from '../rollout/summary.ts'
import { snapshotFailure, systemdGuard } from './guard.ts'
import { Leadership, type LeaderView, type Lease } from './leadership.ts'
import { Replication } from './replication.ts'
import { answerState, Standby } from './standby.ts'

export interface LeadersPort {
  readonly clock: Clock
  readonly self: NodeId
  readonly gate: Pick<Gate, 'calls' | 'peers'>
  /** Each role gets a folder in both: for its snapshots, and for its guard's files. */
  readonly folders: { readonly state: string; readonly run: string }
  readonly log: (line: string) => void
  readonly elections: () => Pick<Elections, 'core' | 'input'> | undefined
  readonly token: (role: string) => TokenView | undefined
  readonly placement: () => Placement
  readonly isOn: (role: string) => boolean
  readonly isOnProbation: (role: string) => boolean
  readonly progress: Pick<NodeProgress, 'of'>
  /** Time since this node last received a message from that one. */
  readonly silenceMs: (id: NodeId) => number
  readonly isRevoked: (id: NodeId) => boolean
  readonly onChange: () => void
}

interface Entry {
  readonly leadership: Leadership
  readonly standby: Standby
  readonly replication: Replication
  /** The last known specification: a service keeps running while its next bundle is fetched. */
  work: RoleSpec | undefined
}

export class Leaders {
  readonly #port: LeadersPort
  readonly #entries = new Map<string, Entry>()

  constructor(port: LeadersPort) {
    this.#port = port
    const standbyOf = (role: string): Standby | undefined => {
      const { work, standby } = this.#entries.get(role) ?? {}
      return work === undefined ? undefined : standby
    }
    const held = new Set<Standby>()
    answerState(port.gate.calls, standbyOf, () => {
      const before = held.size
      for (const { standby } of this.#entries.values())
        if (standby.snapshots.newest) held.add(standby)
      if (held.size > before) port.onChange()
    })
  }

  /** Call it whenever the roles, the members or this node's progress have changed. */
  look(works: readonly RoleSpec[]): void {
    for (const { role, service } of works) {
      if (service?.leader !== undefined && !this.#entries.has(role))
        this.#entries.set(role, this.#make(role))
    }
    for (const [role, entry] of this.#entries) {
      const work =
        works.find((each) => each.role === role) ?? (this.#port.isOn(role) ? entry.work : undefined)
      entry.work = work?.service?.leader === undefined ? undefined : work
      entry.leadership.look()
    }
  }

  /** Undefined for a role without a leader. */
  of(role: string): Leadership | undefined {
    const entry = this.#entries.get(role)
    return entry?.work === undefined && entry?.leadership.isRunning !== true
      ? undefined
      : entry?.leadership
  }

  report(role: string): Pick<RoleReport, 'lead' | 'hasState' | 'snapshots'> {
    const entry = this.#entries.get(role)
    if (entry?.work === undefined) return {}
    const lead = entry.leadership.claim
    const hasState = entry.standby.snapshots.newest !== undefined
    return {
      ...(lead === undefined ? {} : { lead }),
      ...(hasState ? { hasState } : {}),
      ...(entry.leadership.isRunning ? { snapshots: entry.replication.protection } : {}),
    }
  }

  /** The members that may lead: the one that does, then those with the state, then the others. */
  candidates(work: RoleSpec): NodeId[] {
    const { members } = this.#port.placement()
    const { role, version, service } = work
    const eligible = members
      .filter((each) => isPresent(each) && each.mayCoordinate)
      .filter((each) => isInGroup(each, service?.leader?.group) && isTarget(each, work, members))
    const isRunning = (member: PlacedMember): boolean =>
      reportOf(member, role)?.lead?.phase === 'running'
    const hasFailed = (member: PlacedMember): boolean => {
      const report = reportOf(member, role)
      return report?.state === 'failed' && report.version === version && !isRunning(member)
    }
    const rank = (member: PlacedMember): number =>
      isRunning(member) ? 0 : reportOf(member, role)?.hasState === true ? 1 : 2
    const working = eligible.filter((each) => !hasFailed(each))
    const inService = working.filter(({ details }) => details?.maintenance !== true)
    const best = [inService, working].find((each) => each.length > 0) ?? eligible
    // Rotate equally ranked nodes for each stateful role, so that one failure stops few services.
    const stateful = [...this.#entries].filter(
      ([, each]) => each.work?.service?.leader?.state.length,
    )
    const turn = stateful.filter(([name]) => name > role).length
    const tier = tiersOf(members)
    return [0, 1, 2].flatMap((wanted) => {
      const ids = best.flatMap((each) => (rank(each) === wanted ? [each.id] : [])).toSorted()
      return [...Map.groupBy(ids, tier)]
        .toSorted(([a], [b]) => a - b)
        .flatMap(([, alike]) => [...alike.splice(turn % alike.length), ...alike])
    })
  }

  get isLeading(): boolean {
    return [...this.#entries.values()].some(({ leadership }) => leadership.isRunning)
  }

  async close(): Promise<void> {
    await Promise.all([...this.#entries.values()].map(({ leadership }) => leadership.close()))
  }

  #make(role: string): Entry {
    const { clock, self, gate, folders, elections, placement, isRevoked, onChange } = this.#port
    const log = (line: string): void => this.#port.log(`${role}: ${line}`)
    const standby = new Standby(join(folders.state, role))
    const workOf = (): RoleSpec | undefined => this.#entries.get(role)?.work
    const replication = new Replication({
      clock,
      self,
      standby,
      log,
      isRevoked,
      onChange,
      guardFailure: () => snapshotFailure(join(folders.run, role)),
      peers: gate.peers,
      token: () => this.#port.token(role),
      present: () =>
        placement()
          .members.filter(isPresent)
          .map(({ id }) => id),
      candidates: () => this.#viewOf(workOf())?.candidates ?? [],
      voters: () => elections()?.core.voterSets.current?.voters ?? [],
      nameOf: (id) => placement().members.find((each) => each.id === id)?.name ?? id.slice(0, 20),
    })
    const hasState = (): boolean => (workOf()?.service?.leader?.state.length ?? 0) > 0
    const leadership = new Leadership({
      clock,
      self,
      log,
      onChange,
      now: sinceBoot,
      lease: () => this.#leaseOf(role),
      view: () => this.#viewOf(workOf()),
      move: (to) => {
        // A leader does not wait for the round under way.
        elections()?.input({ kind: 'busy', role, isBusy: false })
        elections()?.input({ kind: 'move', role, to })
      },
      guard: systemdGuard(
        role,
        { run: join(folders.run, role), spool: standby.snapshots.folder, maker: briefOf(self) },
        () => workOf()?.service?.leader?.ready,
        () => replication.commit(),
      ),
      state: {
        prepare: async () => (hasState() ? replication.prepare() : undefined),
        replicate: async () => (hasState() ? replication.replicate() : undefined),
        keepLast: (term) => replication.keepLast(term),
        get copies() {
          return replication.copies
        },
      },
    })
    return { leadership, standby, replication, work: undefined }
  }

  #leaseOf(role: string): Lease | undefined {
    const core = this.#port.elections()?.core
    const [untilMs, mandate] = [core?.leaseUntilMs(role), core?.mandates.of(role)?.body]
    if (
      untilMs === undefined ||
      untilMs <= sinceBoot() ||
      mandate?.coordinator !== this.#port.self
    ) {
      return undefined
    }
    const isOnProbation = this.#port.isOnProbation(role)
    return { term: mandate.term, untilMs, wasMoved: mandate.reason === 'moved', isOnProbation }
  }

  #viewOf(work: RoleSpec | undefined): LeaderView | undefined {
    const leader = work?.service?.leader
    if (work === undefined || leader === undefined) return undefined
    const { members, addresses } = this.#port.placement()
    const { units, state, failoverAfterMs, startTimeoutMs } = leader
    const claims = members.flatMap((member) => {
      const claim =
        member.isSelf || !member.mayCoordinate ? undefined : reportOf(member, work.role)?.lead
      if (claim === undefined) return []
      const { id, state } = member
      const signs = { silenceMs: this.#port.silenceMs(id), isSuspect: state === 'suspect' }
      return [{ ...claim, id, isPresent: isPresent(member), ...signs }]
    })
    return {
      spec: { units, state, address: addresses.get(work.role) },
      failoverAfterMs,
      startTimeoutMs,
      candidates: this.candidates(work),
      claims,
      isApplied: this.#isApplied(work),
    }
  }

  #isApplied({ role, version, bundle, pausedUntilMs }: RoleSpec): boolean {
    const entry = this.#port.progress.of(role)
    // While a role has no rounds, it fails over with what the node has. So does one that has
    // failed: such a node is a candidate only if all others have failed too.
    const isStuck = isUpgrading(this.#port.placement().members) || entry?.state === 'failed'
    const isFrozen = pausedUntilMs !== undefined || (bundle === undefined && isStuck)
    if (isFrozen) return entry?.hasSucceeded === true
    return entry?.state === 'ok' && entry.version === version && entry.isLeader === true
  }
}
