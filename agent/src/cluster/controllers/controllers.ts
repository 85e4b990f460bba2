// The controllers of this node's roles, and the view that each gets: docs/extend/services.md.
import { dirname, join } from 'node:path'
import type { Desired } from '../config/document.ts'
import { tunnelHosts } from '../node/live-inventory.ts'
import type { RoleReport } from '../node/published.ts'
import { tiersOf } from '../placement/tiers.ts'
import type { RoleSpec, RoleWork } from '../reconciler/assignment.ts'
import { builtInSettings, viewVars } from '../role-settings/view-vars.ts'
import { type LocalView, secretsOf, usersOf } from '../rollout/inputs.ts'
import type { NodeProgress } from '../rollout/progress.ts'
import type { PublishedValues } from '../rollout/values.ts'
import { providerOf } from '../services/providers.ts'
import type { Lists } from './channel.ts'
import { Controller } from './controller.ts'
import { type Observed, Servers, type ServersPort, type ServersView } from './servers.ts'
import { Turns } from './turns.ts'
import type { Units } from './unit.ts'

export interface ControllersPort extends Omit<ServersPort, 'file'> {
  readonly folders: { readonly state: string; readonly run: string }
  readonly units: Units
  readonly progress: Pick<NodeProgress, 'of'>
  readonly values: Pick<PublishedValues, 'take' | 'byId' | 'local'>
  readonly view: () => LocalView
  readonly isOn: (role: string) => boolean
}

/** The record is a comment, so a document that was edited by hand may have such a user again. */
function removedUids({ removedUsers, users }: Desired): number[] {
  const present = new Set(users?.map(({ uid }) => uid))
  return [...(removedUsers?.keys() ?? [])].filter((uid) => !present.has(uid))
}

function listsOf(work: RoleWork, cluster: LocalView): Lists {
  const lists = declaredLists(work, cluster)
  if (work.role !== providerOf('jobs').role) return lists
  return { ...lists, removed_uids: removedUids(cluster.desired) }
}

function declaredLists({ service, followed }: RoleWork, cluster: LocalView): Lists {
  if (service?.hasUsers !== true) return { followed }
  if (service.followsUsers) return { followed, users: usersOf(cluster) }
  const users = usersOf(cluster).map((user) => {
    const { name, uid, former_uids, groups, email, student_number, expires } = user
    return { name, uid, former_uids, groups, email, student_number, expires }
  })
  return { followed, users }
}

export class Controllers {
  readonly #port: ControllersPort
  readonly #running = new Map<string, Controller>()
  /** By role: those of the version that was last applied here, so `after` and pauses hold. */
  readonly #lists = new Map<string, { readonly of: Desired; readonly lists: Lists }>()
  readonly #stopping = new Set<string>()
  readonly #servers = new Map<string, Servers>()
  readonly #turns = new Map<string, Turns>()

  constructor(port: ControllersPort) {
    this.#port = port
  }

  /** Call it whenever roles, members or values have changed. `builtIn`: the digest of their files. */
  update(works: readonly RoleWork[], builtIn: string): void {
    for (const [role, controller] of this.#running) {
      const work = works.find((each) => each.role === role)
      // It keeps running while the role's next bundle is on the way.
      if (!(work ? work.service?.controller : this.#port.isOn(role))) this.#stop(role, controller)
    }
    const hooks = Object.fromEntries(
      works.flatMap(({ role, service }) => (service?.hooks ? [[role, service.hooks]] : [])),
    )
    let cluster: LocalView | undefined
    for (const work of works) {
      const { role, bundle, service: { controller: program, controllerUnit } = {} } = work
      if (program === undefined || this.#stopping.has(role)) continue
      cluster ??= this.#port.view()
      const settings = bundle === undefined ? builtInSettings(dirname(program)) : {}
      const vars = { ...viewVars(work.vars, settings), ...work.followed }
      const view = { ...this.#viewOf({ ...work, vars }, cluster), hooks }
      const { hasSucceeded, state, version } = this.#port.progress.of(role) ?? {}
      if (hasSucceeded !== true) continue
      const applied = state === 'ok' ? version : undefined
      const name = controllerUnit ?? `cluster-os-controller-${role}.service`
      const controller = this.#running.get(role) ?? this.#add(role)
      controller.run({ role, name, program, files: bundle ?? builtIn }, applied === work.version)
      controller.send(view, applied, this.#listsOf(work, applied, cluster))
    }
  }

  refresh(role: string): void {
    this.#running.get(role)?.refresh()
    if (this.#running.has(role)) this.#port.onChange()
  }

  /** Whether the role's controller has applied the users of its version, where that is its job. */
  hasFollowed({ role, service, version, pausedUntilMs }: RoleSpec): boolean {
    if (service?.followsUsers !== true || pausedUntilMs !== undefined) return true
    // After a failed play, the controller does not get that version.
    const hasFailed = this.#port.progress.of(role)?.state === 'failed'
    return hasFailed || this.#running.get(role)?.hasAnswered(version) === true
  }

  isRunning(role: string): boolean {
    return this.#running.has(role) || this.#stopping.has(role)
  }

  /** Adds the controller's readiness, the server set and the turn to this node's report. */
  report(role: string, own: RoleReport): RoleReport {
    const readiness = own.state === 'ok' ? this.#running.get(role)?.readiness : undefined
    const servers = this.#servers.get(role)?.current
    const turn = this.#turns.get(role)?.current
    return { ...own, ...readiness, ...(servers && { servers }), ...(turn && { turn }) }
  }

  close(): void {
    for (const controller of this.#running.values()) void controller.close()
    for (const servers of this.#servers.values()) servers.close()
  }

  #viewOf(work: RoleWork, cluster: LocalView): object {
    const { role, service, vars, pausedUntilMs } = work
    const { values, isOn } = this.#port
    const nodes = cluster.nodes.toSorted((a, b) => (a.name < b.name ? -1 : 1))
    const roles = [role, ...(service?.after ?? []).filter(isOn)]
    const groups = Object.entries(cluster.groups)
    const { members } = cluster.placement
    const lan = new Map(members.map(({ id, addresses }) => [id, tunnelHosts(addresses)[0]]))
    const published = Object.fromEntries(roles.map((each) => [each, values.byId(each)]))
    const tier = tiersOf(members)
    const inMaintenance = members.filter(({ details }) => details?.maintenance)
    return {
      role,
      node: cluster.self.id,
      paused: pausedUntilMs !== undefined,
      vars,
      secrets: secretsOf(work, cluster).values,
      nodes: nodes.map(({ id, name, ipv4 = '', state, asleep, cpu }) => ({
        id,
        name,
        ipv4,
        state,
        asleep,
        lan_address: lan.get(id),
        architecture: cpu?.architecture,
        cpu_level: cpu?.level,
        tier: tier(id),
      })),
      maintenance: inMaintenance.map(({ id }) => id),
      groups: Object.fromEntries(
        groups.map(([name, inside]) => [name, inside.map(({ id }) => id).toSorted()]),
      ),
      published,
      local: Object.fromEntries(roles.map((each) => [each, values.local(each)])),
      servers: this.#serversOf(work, { ...cluster, nodes }),
      turn: this.#turnOf(work, { ...cluster, nodes }, published[role] ?? {}),
    }
  }

  #listsOf(work: RoleWork, applied: string | undefined, cluster: LocalView): Lists | undefined {
    const { role, version } = work
    if (applied === version && this.#lists.get(role)?.of !== cluster.desired)
      this.#lists.set(role, { of: cluster.desired, lists: listsOf(work, cluster) })
    return this.#lists.get(role)?.lists
  }

  /** Also on a node that does not run the role: it may be the coordinator. */
  #serversOf(work: RoleWork, { placement: { members }, nodes }: LocalView): ServersView | null {
    const { role, service: { servers: spec } = {} } = work
    if (spec === undefined) return null
    const file = join(this.#port.folders.state, role, 'servers.json')
    const servers = this.#servers.get(role) ?? new Servers({ ...this.#port, file })
    this.#servers.set(role, servers)
    return servers.update(work, spec, { members, nodes, values: this.#port.values.byId(role) })
  }

  /** This node's request if it is granted, or else empty. */
  #turnOf(work: RoleWork, cluster: LocalView, values: Observed['values']): string {
    const file = join(this.#port.folders.state, work.role, 'turn.json')
    const turns = this.#turns.get(work.role) ?? new Turns({ ...this.#port, file })
    this.#turns.set(work.role, turns)
    const { self, placement, nodes } = cluster
    const turn = turns.update(work, { members: placement.members, nodes, values })
    return turn?.node === self.id ? (turn.request ?? '') : ''
  }

  #add(role: string): Controller {
    const { folders, values } = this.#port
    const controller = new Controller({
      ...this.#port,
      path: join(folders.run, `${role}.sock`),
      file: join(folders.state, role, 'unit.json'),
      onValues: (json) => values.take(role, json),
    })
    this.#running.set(role, controller)
    return controller
  }

  #stop(role: string, controller: Controller): void {
    this.#running.delete(role)
    this.#stopping.add(role)
    void controller
      .stop()
      .catch((error: unknown) =>
        this.#port.log(`${role}: cannot stop the controller: ${String(error)}`),
      )
      .then(() => {
        this.#stopping.delete(role)
        this.#port.onChange()
      })
  }
}
