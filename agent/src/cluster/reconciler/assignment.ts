// What a role's coordinator and its members are to do, as this node's agent tells its own programs:
// each takes it from its own verified view. Not here: who decides it (desired state, elections),
// and doing it (cluster/reconciler/coordinator/round.ts, cluster/reconciler/member/apply.ts).

import { join } from 'node:path'
import type { InstalledRole } from '../bundles/builtin.ts'
import type { Desired, DesiredRole } from '../config/document.ts'
import type { Role } from '../election/types.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { BUILT_IN, MESH, SHARED_FOLDER } from '../services/builtin-roles.ts'
import type { ServiceSpec } from '../services/service-keys.ts'
import type { Secrecy } from './role-secrets.ts'

/** By what a coordinator acts at members' gates; see cluster/gate/handlers.ts. */
export interface TokenView {
  readonly role: string
  readonly term: number
  readonly coordinator: NodeId
  /** The statement of its mandate, base64. */
  readonly certificate: string
}

export interface Work {
  readonly role: string
  /** The whole path of its playbook. */
  readonly playbook: string
  /** SHA-256 of the site's bundle; undefined for what the package brings. */
  readonly bundle?: string
  /** A script that says what must not change on a machine. */
  readonly watch?: string
  readonly scope: 'cluster' | 'node'
  /** Version of the desired state; 0 while nobody has said anything. */
  readonly config: number
  readonly vars: Readonly<Record<string, unknown>>
  /** While nothing is to be done for it: when that ends, in milliseconds since 1970. */
  readonly pausedUntilMs?: number
  /** Of a role whose machines share a secret. */
  readonly secrecy?: Secrecy
  /** The keys of role.yml for a service, with the configuration's overrides and absolute paths. */
  readonly service?: ServiceSpec
  /** It runs only on members of this group. */
  readonly group?: string
  /** Digest of its files and its configuration: what a node reports to have reached. */
  readonly version?: string
  /** Variables that are data, never templates. Coordinator and member must agree on them. */
  readonly data?: Readonly<Record<string, unknown>>
  /** The same from this node's own view, with its secrets. */
  readonly localData?: Readonly<Record<string, unknown>>
  /** Texts of both that no output may show. */
  readonly hidden?: readonly string[]
  /** What is revoked now: a named secret that was made before is replaced. */
  readonly without?: string
  /** Its playbook has succeeded on this node. */
  readonly isHere?: boolean
  /** Why this node does not apply it yet. */
  readonly waiting?: string
  /** Only where this node coordinates the role, as what follows. */
  readonly token?: TokenView
  /** Something has changed since the round under way began: the next one is to begin soon. */
  readonly isMoreDue?: boolean
  /** Members that came a moment ago, and may not have their tunnels and gates yet. */
  readonly newcomers?: readonly NodeId[]
}

type OfCoordinator = 'token' | 'isMoreDue' | 'newcomers'

export type RoleWork = Omit<Work, OfCoordinator | 'secrecy'> & {
  readonly isStateful: boolean
  readonly hasSecret?: true
}

export interface Able {
  /** Undefined until its bundle is here and good, or where the package lacks the service. */
  readonly ready: (role: DesiredRole) => InstalledRole | undefined
  /** This machine is to have tunnels at all. */
  readonly isMeshed: boolean
  /** Milliseconds since 1970. */
  readonly nowMs: number
}

/** Of each role that is switched on, as the desired state has it and this node can run it. */
export function roleWorks(
  { desired, version: config }: { readonly desired: Desired; readonly version: number },
  able: Able,
): readonly RoleWork[] {
  return [...desired.roles.values()].flatMap((said): RoleWork[] => {
    const files = said.isOff ? undefined : filesOf(said, able)
    if (files === undefined) return []
    const { name: role, pausedUntilMs = 0 } = said
    const paused = pausedUntilMs > able.nowMs ? { pausedUntilMs } : {}
    return [{ role, config, vars: { ...desired.vars, ...said.vars }, ...paused, ...files }]
  })
}

/**
 * Each that is switched on, also while its bundle is on the way: that is no other coordinator's.
 */
export function electedRoles({ roles }: Desired, able: Able): readonly Role[] {
  return [...roles.values()].flatMap((said) => {
    if (said.isOff) return []
    const files = filesOf(said, able)
    const isReady = files !== undefined
    return [{ name: said.name, isStateful: files?.isStateful ?? true, isReady }]
  })
}

/** The removal playbook of a role that is switched off, where it has one. */
export function removalWork(said: DesiredRole, desired: Desired, able: Able): RoleWork | undefined {
  const { watch: _, hasSecret: _secret, service, ...files } = filesOf(said, able) ?? {}
  if (service?.remove === undefined) return undefined
  const vars = { ...desired.vars, ...said.vars }
  const own = { playbook: service.remove, scope: 'node', isStateful: false } as const
  return { ...files, ...own, role: said.name, config: 0, vars }
}

type Files = Pick<
  RoleWork,
  'playbook' | 'bundle' | 'watch' | 'scope' | 'isStateful' | 'hasSecret' | 'service' | 'group'
>

function serviceOf(spec: ServiceSpec, folder: string, said: DesiredRole): ServiceSpec {
  const resolved = <T extends object>(of: T, ...keys: (keyof T)[]): T => {
    const paths = keys.filter((key) => key in of).map((key) => [key, join(folder, String(of[key]))])
    return { ...of, ...Object.fromEntries(paths) }
  }
  const service = resolved(spec, 'controller', 'ready', 'publish', 'drain', 'remove')
  if (spec.leader === undefined) return service
  const { leaderGroup: group, failoverAfterMs = spec.leader.failoverAfterMs } = said
  const own = { failoverAfterMs, ...(group === undefined ? {} : { group }) }
  return { ...service, leader: { ...resolved(spec.leader, 'ready'), ...own } }
}

function filesOf(said: DesiredRole, { ready, isMeshed }: Able): Files | undefined {
  const { name, bundle, group } = said
  const found = bundle === undefined && !isMeshed ? undefined : ready(said)
  if (found !== undefined) {
    const { folder, role } = found
    const { scope, service } = role
    return {
      playbook: join(folder, role.playbook),
      ...(bundle === undefined ? {} : { bundle }),
      scope,
      isStateful: role.isStateful || service?.leader !== undefined,
      ...(role.watch === undefined ? {} : { watch: join(folder, role.watch) }),
      ...(role.hasSecret ? { hasSecret: true } : {}),
      ...(service === undefined ? {} : { service: serviceOf(service, folder, said) }),
      ...(group === undefined ? {} : { group }),
    }
  }
  const row = BUILT_IN.find((each) => each.name === name)
  if (row === undefined || (name === MESH && !isMeshed)) return undefined
  const { scope, isStateful } = row
  const playbook = join(SHARED_FOLDER, 'playbooks', row.playbook)
  return { playbook, watch: join(SHARED_FOLDER, row.watch), scope, isStateful }
}
