// Wires up what roles need to run services: placement, leaders, this node's progress and removals.
// It gives the reconciler each role's inputs.

import { dirname, join } from 'node:path'
import { isOverloaded } from '../../shared/sys/machine.ts'
import type { Desired } from '../config/document.ts'
import { Controllers } from '../controllers/controllers.ts'
import { SYSTEMD } from '../controllers/unit.ts'
import type { Elections } from '../election/driver/driver.ts'
import type { ElectionEvent, Role } from '../election/types.ts'
import { Leaders } from '../leader/leaders.ts'
import { isUpgrading } from '../node/member-view.ts'
import { MIN_DEBOUNCE_MS, Overload } from '../node/overload.ts'
import { rolesView } from '../node/role-view.ts'
import { roleHistoryFolder } from '../node/settings.ts'
import { selfIn } from '../placement/placement.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import {
  type Capabilities,
  type RoleSpec,
  type RoleWork,
  type Work,
} from '../reconciler/assignment.ts'
import { Counters } from '../reconciler/counters.ts'
import { builtInDigest } from '../reconciler/input-digest.ts'
import { machineStamp } from '../reconciler/receipts/machine-stamp.ts'
import { StoredReceipts } from '../reconciler/receipts/stored-receipts.ts'
import * as inputs from '../rollout/inputs.ts'
import { type Preview, previewOf } from '../rollout/preview.ts'
import { NodeProgress } from '../rollout/progress.ts'
import { probeByUnit, type Readiness } from '../rollout/readiness.ts'
import { type Stamp, stampOf } from '../rollout/recheck.ts'
import { Removals, removeByUnit } from '../rollout/removal.ts'
import { roundInputs } from '../rollout/round-inputs.ts'
import * as summary from '../rollout/summary.ts'
import type { MeshInputs } from '../services/mesh/mesh.ts'
import { Sleep } from '../sleep/sleep.ts'
import { ClusterView } from './cluster-view.ts'
import { LocalWork } from './local-work.ts'
import { meshInputs, withList } from './mesh-inputs.ts'
import { Publisher } from './publisher.ts'
import { RoleInputs } from './role-inputs.ts'
import type { ServicesPort } from './services-port.ts'

/** How often to recheck groups with a `count` while one of their nodes is down. */
const CHOICES_AGAIN_MS = 2000

export class Services {
  readonly cluster: ClusterView
  readonly publisher: Publisher
  readonly progress: NodeProgress
  readonly sleep: Sleep
  readonly work: LocalWork
  readonly overload: Overload
  readonly counters = new Counters()
  readonly #port: ServicesPort
  readonly #self: NodeId
  readonly #leaders: Leaders
  readonly #controllers: Controllers
  readonly #removals: Removals
  readonly #inputs: RoleInputs
  #togetherMs = MIN_DEBOUNCE_MS
  #cancel: (() => void) | undefined
  #cancelChoices: () => void = () => undefined
  #isClosed = false

  constructor(port: ServicesPort) {
    const { clock, settings, network, log } = port
    this.#port = port
    this.#self = network.gossip.record.body.nodeId
    const isRevoked = (id: NodeId): boolean => network.trustStore.standing(id) === 'revoked'
    const onChange = (): void => this.changed()
    this.overload = new Overload(clock, () => network.gossip.slowness)
    this.sleep = this.#makeSleep(isRevoked)
    this.cluster = new ClusterView(port, this.sleep.sleepers, isRevoked)
    const file = join(settings.state, 'progress.json')
    const onRun = (role: string): void => {
      this.#inputs.values.refresh(role)
      this.#controllers.refresh(role)
    }
    const stamp: Stamp = (work) => stampOf(work, this.publisher.text)
    this.progress = new NodeProgress({ clock, file, probe: probeByUnit, stamp, onChange, onRun })
    this.#inputs = new RoleInputs({
      ...port,
      self: this.#self,
      folder: settings.state,
      progress: this.progress,
      stamp,
      members: () => this.cluster.placement.members,
      nodes: () => this.cluster.directory.nodes(this.cluster.placement.members),
      onChange,
    })
    this.#leaders = new Leaders({
      ...port,
      self: this.#self,
      folders: {
        state: join(settings.state, 'services'),
        run: join(dirname(settings.socket), 'leaders'),
      },
      placement: () => this.cluster.placement,
      isOnProbation: (role) => this.overload.isOnProbation(role),
      silenceMs: (id) => clock.now() - (network.gossip.memberTable.get(id)?.heardMs ?? 0),
      isOn: (role) => this.#isOn(role),
      progress: this.progress,
      isRevoked,
      onChange,
    })
    this.work = this.#makeWork()
    this.#controllers = this.#makeControllers(isRevoked)
    const due = (role: string): string | undefined => {
      const isDue = this.progress.of(role) !== undefined && this.#leaders.of(role) === undefined
      return isDue && !this.#controllers.isRunning(role) ? this.removal(role)?.playbook : undefined
    }
    const after = (role: string): readonly string[] => this.removal(role)?.after ?? []
    this.#removals = new Removals({ clock, log, due, after, run: removeByUnit })
    this.publisher = this.#makePublisher()
  }

  #makePublisher(): Publisher {
    const { cluster, progress, work, sleep } = this
    const parts = { inputs: this.#inputs, leaders: this.#leaders, controllers: this.#controllers }
    const onChange = (): void => this.changed()
    return new Publisher({ ...this.#port, ...parts, cluster, progress, work, sleep, onChange })
  }

  #makeWork(): LocalWork {
    const { clock, settings } = this.#port
    const stamp = machineStamp(import.meta.filename)
    return new LocalWork({
      ...this.#port,
      stored: new StoredReceipts({ clock, folder: roleHistoryFolder(settings), stamp }),
      counters: this.counters,
      isOverloaded,
      progress: this.progress,
      inputs: this.#inputs,
      works: () => this.works(),
      view: () => this.cluster.local(),
      readiness: (work) => this.#readiness(work),
      hasFollowed: (work) => this.#controllers.hasFollowed(work),
      cluster: () => ({
        ...this.cluster.placement,
        self: selfIn(this.cluster.placement),
        works: this.#port.works(),
      }),
      onChange: () => this.changed(),
    })
  }

  #makeControllers(isRevoked: (id: NodeId) => boolean): Controllers {
    const { state, socket } = this.#port.settings
    return new Controllers({
      ...this.#port,
      folders: { state: join(state, 'controllers'), run: join(dirname(socket), 'controllers') },
      units: SYSTEMD,
      isRevoked,
      progress: this.progress,
      values: this.#inputs.values,
      view: () => this.cluster.local(),
      isOn: (role) => this.#isOn(role),
      onChange: () => this.changed(),
    })
  }

  #makeSleep(isRevoked: (id: NodeId) => boolean): Sleep {
    const { settings, elections, network, token } = this.#port
    return new Sleep({
      ...this.#port,
      folder: settings.state,
      isRevoked,
      members: () => this.cluster.placement.members,
      situation: () => {
        const [works, core] = [this.works(), elections()?.core]
        const { voters = [] } = core ? rolesView(core, network.gossip, () => undefined) : {}
        const coordinated = works.map(({ role }) => role).filter((role) => token(role))
        return {
          works,
          coordinated,
          services: this.summaries(),
          voters: voters.map(({ id }) => id),
        }
      },
      onChange: () => this.changed(),
      onCaughtUp: () => {
        for (const role of this.progress.roles()) this.progress.refresh(role)
        this.changed()
      },
    })
  }

  /** Members, roles or elections may have changed. */
  changed(): void {
    this.cluster.invalidate()
    if (this.#isClosed) return
    this.#cancel ??= this.#port.clock.after(this.#togetherMs, () => this.#look())
  }

  event(event: ElectionEvent): void {
    if (event.kind === 'ended') this.#leaders.of(event.role)?.leaseEnded()
    this.changed()
  }

  /** The roles that this node can run, each with its version and its shared data. */
  works(): RoleWork[] {
    return this.#port.works().map((work) => {
      const version = inputs.cachedVersionOf(work, this.#port.desired(), builtInDigest())
      const data = work.service?.leader && inputs.sharedData(work, this.cluster.placement)
      return { ...work, version, ...(data === undefined ? {} : { data }) }
    })
  }

  /** A role with a leader prefers its eligible nodes as coordinator, the current leader first. */
  withPreference(role: Role): Role {
    const work = this.works().find((each) => each.role === role.name)
    return work?.service?.leader ? { ...role, preferred: this.#leaders.candidates(work) } : role
  }

  local(role: RoleWork): Work {
    return { ...this.work.of(role), program: builtInDigest() }
  }

  preview(desired: Desired, works: readonly RoleWork[], able: Capabilities): Preview {
    const port = { able, applied: this.progress.roles(), inputs: this.#inputs }
    const view = this.cluster.predicted(desired, works)
    return withList(previewOf(this.cluster.local(), view, port), this.meshInputs(view))
  }

  /** Whether the role is ready on this node. */
  isReady(work: RoleSpec): boolean {
    return this.#readiness(work).isReady === true
  }

  #readiness(work: RoleSpec): Readiness {
    return this.#controllers.report(work.role, this.progress.report(work.role, work))
  }

  roundInputs(work: RoleWork): unknown {
    return this.overload.isOnProbation(work.role)
      ? undefined
      : roundInputs(work, this.cluster.local())
  }

  meshInputs(view = this.cluster.local()): MeshInputs {
    return meshInputs(view, this.sleep.sleepers.forgotten(view.placement.members))
  }

  removal(role: string): RoleWork | undefined {
    const work = this.#isOn(role) ? undefined : this.#port.removalOf(role)
    return work ? { ...work, version: summary.REMOVAL } : undefined
  }

  /** Hands a role over; a leader stops its service first. Returns the reason if it cannot. */
  move(role: string, to: NodeId, elections: Pick<Elections, 'move'>): string | undefined {
    const leadership = this.#leaders.of(role)
    const work = this.works().find((each) => each.role === role)
    if (leadership === undefined || work === undefined) return elections.move(role, to)
    const isEligible = this.#leaders.candidates(work).includes(to)
    const refusal = elections.move(role, to, () => isEligible && void leadership.stepDown(to))
    if (refusal !== undefined || isEligible) return refusal
    return `that node cannot lead ${role}: it is outside the role's groups, or the role has failed there`
  }

  summaries(): summary.ServiceStatus[] {
    this.cluster.invalidate()
    const coordinatorOf = (role: string): NodeId | undefined =>
      this.#port.elections()?.core.mandates.of(role)?.body.coordinator
    return summary.summarizeAll(
      this.works(),
      this.#port.desired(),
      this.cluster.placement,
      coordinatorOf,
    )
  }

  /** Resolves once this node runs no service as a leader; undefined where it runs none. */
  close(): Promise<void> | undefined {
    const { isLeading } = this.#leaders
    const stopped = this.#leaders
      .close()
      .then(() => (isLeading ? this.publisher.publish(this.works()) : undefined))
      .finally(() => this.publisher.close())
    this.#isClosed = true
    this.#cancel?.()
    this.#cancelChoices()
    this.#removals.close()
    this.sleep.close()
    this.#controllers.close()
    this.progress.close()
    this.work.receipts.close()
    this.#inputs.close()
    return isLeading ? stopped : undefined
  }

  #isOn(role: string): boolean {
    return this.#port.desired().roles.get(role)?.isOff === false
  }

  #look(): void {
    this.#cancel = undefined
    const { clock, removalOf, onChange } = this.#port
    const startMs = clock.now()
    this.#cancelChoices()
    if (this.cluster.updateChoices()) {
      this.#cancelChoices = clock.after(CHOICES_AGAIN_MS, () => this.changed())
    }
    const works = this.works()
    this.cluster.directory.remember(this.cluster.placement.members)
    for (const role of this.progress.roles()) {
      if (!this.#isOn(role) && removalOf(role) === undefined) this.progress.forget(role)
    }
    if (isUpgrading(this.cluster.placement.members)) this.progress.dropInterruptedRuns(works)
    this.work.update(works)
    this.progress.watch(works)
    this.#inputs.look(works)
    this.#leaders.look(works)
    this.#controllers.update(works, builtInDigest())
    this.#removals.look(this.progress.roles())
    this.publisher.publish(works)
    this.sleep.look()
    onChange()
    const { length } = this.cluster.placement.members
    this.#togetherMs = this.overload.delayAfterPass(clock.now() - startMs, length)
  }
}
