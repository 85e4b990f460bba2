// Wires up what roles need to run services: placement, leaders, this node's progress and removals.
// It publishes this node's state, and gives the reconciler each role's inputs.
import { dirname, join } from 'node:path'
import { fileStamp } from '../../shared/sys/files.ts'
import type { Desired } from '../config/document.ts'
import { Controllers } from '../controllers/controllers.ts'
import { SYSTEMD } from '../controllers/unit.ts'
import type { Elections } from '../election/driver/driver.ts'
import { VOTERS } from '../election/reconfiguration.ts'
import type { ElectionEvent, Role } from '../election/types.ts'
import { acceptedAt } from '../gate/members.ts'
import { Leaders } from '../leader/leaders.ts'
import { absentView, isUpgrading, type MemberView, memberViews } from '../node/member-view.ts'
import { MIN_DEBOUNCE_MS, Overload } from '../node/overload.ts'
import type { RoleReport, Targets } from '../node/published.ts'
import { rolesView } from '../node/role-view.ts'
import { roleHistoryFolder } from '../node/settings.ts'
import { Directory } from '../placement/directory.ts'
import { type Placement, place, selfIn } from '../placement/placement.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import {
  type Capabilities,
  type RoleSpec,
  type RoleWork,
  type Work,
} from '../reconciler/assignment.ts'
import { Counters } from '../reconciler/counters.ts'
import { folderDigest } from '../reconciler/input-digest.ts'
import { machineStamp } from '../reconciler/receipts/machine-stamp.ts'
import { StoredReceipts } from '../reconciler/receipts/stored-receipts.ts'
import * as inputs from '../rollout/inputs.ts'
import { type Preview, previewOf } from '../rollout/preview.ts'
import { NodeProgress } from '../rollout/progress.ts'
import { probeByUnit } from '../rollout/readiness.ts'
import { type Stamp, stampOf } from '../rollout/recheck.ts'
import { Removals, removeByUnit } from '../rollout/removal.ts'
import { roundInputs } from '../rollout/round-inputs.ts'
import * as summary from '../rollout/summary.ts'
import { SHARED_FOLDER } from '../services/builtin-roles.ts'
import { isLive } from '../services/first-choices.ts'
import type { MeshInputs } from '../services/mesh/mesh.ts'
import { Sleep } from '../sleep/sleep.ts'
import { LocalWork } from './local-work.ts'
import { meshInputs, withList } from './mesh-inputs.ts'
import { RoleInputs } from './role-inputs.ts'
import type { ServicesPort } from './services-port.ts'

/** How often to recheck groups with a `count` while one of their nodes is down. */
const CHOICES_AGAIN_MS = 2000

export class Services {
  readonly progress: NodeProgress
  readonly sleep: Sleep
  readonly work: LocalWork
  readonly overload: Overload
  readonly counters = new Counters()
  readonly #port: ServicesPort
  readonly #self: NodeId
  readonly #directory: Directory
  readonly #leaders: Leaders
  readonly #controllers: Controllers
  readonly #removals: Removals
  readonly #inputs: RoleInputs
  readonly #targets = new Map<string, Targets>()
  readonly #versions = new Map<string, string>()
  #program: string | undefined
  #placement: Placement | undefined
  #published = ''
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
    const sinceS = Math.floor(
      (fileStamp(join(settings.identity, 'cluster'))?.modifiedMs ?? 0) / 1000,
    )
    this.overload = new Overload(clock, () => network.gossip.slowness)
    this.sleep = this.#makeSleep(isRevoked)
    const isAsleep = (id: NodeId): boolean => this.sleep.sleepers.isAsleep(id)
    const known = { sinceS, isRevoked, isAsleep, isLive: isLive(network.network.services) }
    this.#directory = new Directory({ clock, folder: settings.state, ...known })
    const file = join(settings.state, 'progress.json')
    const onRun = (role: string): void => {
      this.#inputs.values.refresh(role)
      this.#controllers.refresh(role)
    }
    const stamp: Stamp = (work) => stampOf(work, this.#published)
    this.progress = new NodeProgress({ clock, file, probe: probeByUnit, stamp, onChange, onRun })
    this.#inputs = new RoleInputs({
      ...port,
      self: this.#self,
      folder: settings.state,
      progress: this.progress,
      stamp,
      members: () => this.placement.members,
      nodes: () => this.#directory.nodes(this.placement.members),
      onChange,
    })
    this.#leaders = new Leaders({
      ...port,
      self: this.#self,
      folders: {
        state: join(settings.state, 'services'),
        run: join(dirname(settings.socket), 'leaders'),
      },
      placement: () => this.placement,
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
  }

  #makeWork(): LocalWork {
    const { clock, settings } = this.#port
    const stamp = machineStamp(import.meta.filename)
    return new LocalWork({
      ...this.#port,
      stored: new StoredReceipts({ clock, folder: roleHistoryFolder(settings), stamp }),
      counters: this.counters,
      progress: this.progress,
      inputs: this.#inputs,
      works: () => this.works(),
      view: () => this.#view(),
      isReady: (work) => this.isReady(work),
      hasFollowed: (work) => this.#controllers.hasFollowed(work),
      cluster: () => ({
        ...this.placement,
        self: selfIn(this.placement),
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
      view: () => this.#view(),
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
      members: () => this.placement.members,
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
    this.#placement = undefined
    if (this.#isClosed) return
    this.#cancel ??= this.#port.clock.after(this.#togetherMs, () => this.#look())
  }

  event(event: ElectionEvent): void {
    if (event.kind === 'ended') this.#leaders.of(event.role)?.leaseEnded()
    this.changed()
  }

  get placement(): Placement {
    this.#placement ??= this.#place()
    return this.#placement
  }

  /** Always recomputed, because not every change to a record raises an event. */
  members(): MemberView[] {
    this.#placement = undefined
    const { members } = this.placement
    return [...members, ...this.sleep.sleepers.forgotten(members)]
  }

  /** The members that are down, and that gossip has forgotten. */
  absent(): MemberView[] {
    const { trustStore, network } = this.#port.network
    return this.#directory
      .absent(this.placement.members)
      .map((node) => absentView(node, trustStore, network))
  }

  #place({ desired, works, choices } = this.#active()): Placement {
    const { gossip, trustStore, network } = this.#port.network
    return place({
      members: this.sleep.sleepers.mark(memberViews(gossip, trustStore, network)),
      works,
      groups: desired.groups ?? {},
      choices,
      acceptedAt: (id) => acceptedAt(id, trustStore),
      mandateOf: (role) => this.#port.elections()?.core.mandates.of(role)?.body,
    })
  }

  /** The roles that this node can run, each with its version and its shared data. */
  works(): RoleWork[] {
    return this.#port.works().map((work) => {
      const key = `${work.role} ${work.config} ${work.bundle}`
      this.#program ??= folderDigest(SHARED_FOLDER)
      const version =
        this.#versions.get(key) ?? inputs.versionOf(work, this.#port.desired(), this.#program)
      this.#versions.set(key, version)
      const data = work.service?.leader && inputs.sharedData(work, this.placement)
      return { ...work, version, ...(data === undefined ? {} : { data }) }
    })
  }

  /** A role with a leader prefers its eligible nodes as coordinator, the current leader first. */
  withPreference(role: Role): Role {
    const work = this.works().find((each) => each.role === role.name)
    return work?.service?.leader ? { ...role, preferred: this.#leaders.candidates(work) } : role
  }

  local(role: RoleWork): Work {
    return { ...this.work.of(role), program: this.#program ?? '' }
  }

  preview(desired: Desired, works: readonly RoleWork[], able: Capabilities): Preview {
    const choices = this.#directory.predictChoices(this.placement.members, desired.groups)
    const next = { desired, works, choices }
    const port = { able, applied: this.progress.roles(), inputs: this.#inputs }
    const view = this.#view(next, this.#place(next))
    return withList(previewOf(this.#view(), view, port), this.meshInputs(view))
  }

  /** Whether the role is ready on this node. */
  isReady(work: RoleSpec): boolean {
    const { role } = work
    return this.#controllers.report(role, this.progress.report(role, work)).isReady === true
  }

  roundInputs(work: RoleWork): unknown {
    return this.overload.isOnProbation(work.role) ? undefined : roundInputs(work, this.#view())
  }

  meshInputs(view = this.#view()): MeshInputs {
    return meshInputs(view, this.sleep.sleepers.forgotten(view.placement.members))
  }

  removal(role: string): RoleWork | undefined {
    const work = this.#isOn(role) ? undefined : this.#port.removalOf(role)
    return work ? { ...work, version: summary.REMOVAL } : undefined
  }

  /** From a round: the members that the role's playbook is for. */
  setTargets(role: string, version: string, nodes: readonly string[]): void {
    const targets = summary.targetsOf(version, nodes, this.placement.members)
    if (targets === undefined) this.#targets.delete(role)
    else this.#targets.set(role, targets)
    this.changed()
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
    this.#placement = undefined
    const coordinatorOf = (role: string): NodeId | undefined =>
      this.#port.elections()?.core.mandates.of(role)?.body.coordinator
    return summary.summarizeAll(this.works(), this.#port.desired(), this.placement, coordinatorOf)
  }

  /** Resolves once this node runs no service as a leader; undefined where it runs none. */
  close(): Promise<void> | undefined {
    const { isLeading } = this.#leaders
    const stopped = this.#leaders
      .close()
      .then(() => (isLeading ? this.#publish(this.works()) : undefined))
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

  #active() {
    const { desired, works } = this.#port
    return { desired: desired(), works: works(), choices: this.#directory.choices }
  }

  #view(
    { desired, works, choices } = this.#active(),
    placement = this.placement,
  ): inputs.LocalView {
    const { members } = placement
    return {
      self: selfIn(placement),
      placement,
      desired,
      nodes: this.#directory.nodes(members),
      groups: this.#directory.groups(members, desired.groups ?? {}, choices),
      works,
      secrets: this.#port.secrets,
      open: inputs.opener(desired, this.#port.network.network.discoverySecret),
    }
  }

  #look(): void {
    this.#cancel = undefined
    const { clock, desired, elections, token, removalOf, onChange } = this.#port
    const [{ groups }, startMs] = [desired(), clock.now()]
    const mandate = elections()?.core.mandates.of(VOTERS)?.body
    const chooser = mandate && { ...mandate, hasLease: token(VOTERS) !== undefined }
    this.#cancelChoices()
    const { members } = this.placement
    const isChoosing = groups && this.#directory.updateChoices(members, groups, chooser)
    // Gossip raises no event when it forgets a node, which then counts as having left.
    const isForgetting =
      isLive(this.#port.network.network.services) && members.some(({ state }) => state === 'dead')
    if (isChoosing || isForgetting) {
      this.#cancelChoices = clock.after(CHOICES_AGAIN_MS, () => this.changed())
    }
    this.#placement = undefined
    const works = this.works()
    this.#directory.remember(this.placement.members)
    for (const role of this.progress.roles()) {
      if (!this.#isOn(role) && removalOf(role) === undefined) this.progress.forget(role)
    }
    if (isUpgrading(this.placement.members)) this.progress.dropInterruptedRuns(works)
    this.work.update(works)
    this.progress.watch(works)
    this.#inputs.look(works)
    this.#leaders.look(works)
    this.#controllers.update(works, this.#program ?? '')
    this.#removals.look(this.progress.roles())
    this.#publish(works)
    this.sleep.look()
    onChange()
    const { length } = this.placement.members
    this.#togetherMs = this.overload.delayAfterPass(clock.now() - startMs, length)
  }

  #publish(works: readonly RoleWork[]): void {
    const view = this.#view()
    const names = new Set([...works.map(({ role }) => role), ...this.progress.roles()])
    const roles = [...names].toSorted().map((role): [string, RoleReport] => {
      const work = works.find((each) => each.role === role)
      const targets = this.#port.token(role) && this.#targets.get(role)
      const obstacle = work && this.work.obstacle(work, works, view)
      const applied = this.#controllers.report(role, this.progress.report(role, work))
      // What is already applied may be ready while the next version waits: `upgrade` reads that.
      const own = obstacle ? { ...applied, version: work.version ?? '', ...obstacle } : applied
      const full = work ? this.#inputs.report(work, own, works) : own
      const more = { ...this.work.report(role), ...this.#leaders.report(role) }
      return [role, { ...full, ...more, ...(targets ? { targets } : {}) }]
    })
    const all = {
      ...this.#directory.published(this.placement.members),
      ...this.#inputs.artifacts.published(),
      ...(this.sleep.own.report && { sleep: this.sleep.own.report }),
      ...(roles.length === 0 ? {} : { roles: Object.fromEntries(roles) }),
    }
    const text = JSON.stringify(all)
    if (text === (this.#published || '{}')) return
    this.#published = text
    this.#port.publish(Object.keys(all).length === 0 ? undefined : all)
    this.changed()
  }
}
