// Derives each role's specification from the configuration and the role's files.

import { join } from 'node:path'
import type { InstalledRole } from '../bundles/builtin.ts'
import type { Desired, DesiredRole } from '../config/document.ts'
import type { Role } from '../election/types.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { splitFollowed } from '../role-settings/followed.ts'
import { BUILT_IN, MESH, SHARED_FOLDER } from '../services/builtin-roles.ts'
import type { ServiceSpec } from '../services/service-keys.ts'
import type { Secrecy } from './role-secrets.ts'

/** The token that authorises a coordinator's requests; see cluster/gate/handlers.ts. */
export interface TokenView {
  readonly role: string
  readonly term: number
  readonly coordinator: NodeId
  /** Its quorum certificate, base64. */
  readonly certificate: string
}

/** What to run. It is the same on every node. */
export interface RoleSpec {
  readonly role: string
  /** An absolute path, as are `watch` and the paths in `service`. */
  readonly playbook: string
  /** SHA-256 of the site's bundle; undefined for a built-in role. */
  readonly bundle?: string
  /** A script whose output changes when the node drifts. */
  readonly watch?: string
  readonly scope: 'cluster' | 'node'
  /** Version of the configuration; 0 before the first. */
  readonly config: number
  readonly vars: Readonly<Record<string, unknown>>
  /** The settings that only the controller gets. They are not among `vars`. */
  readonly followed?: Readonly<Record<string, unknown>>
  /** The end of a pause, in milliseconds since 1970. */
  readonly pausedUntilMs?: number
  /** The service keys of role.yml, with the configuration's overrides. */
  readonly service?: ServiceSpec
  /** The role runs only on members of this group. */
  readonly group?: string
  /** Digest of the role's files and configuration, which nodes report once they have applied it. */
  readonly version?: string
}

/** The playbook's view of the cluster. Its variables are data, never templates. */
export interface PlaybookView {
  /** Variables that coordinator and member must agree on. */
  readonly data?: Readonly<Record<string, unknown>>
  /** This node's own variables, including secrets. */
  readonly localData?: Readonly<Record<string, unknown>>
  /** Strings to redact from all output. */
  readonly hidden?: readonly string[]
  /** The secret that the role's nodes share. */
  readonly secrecy?: Secrecy
  /** Digest of the current revocations. A named secret made under another is rotated. */
  readonly without?: string
}

/** What the agent derives from the role's receipt. */
export interface PlayStatus {
  readonly inputs?: Readonly<Record<string, string>>
  /** Why the play has to run here; empty if it need not. */
  readonly reasons?: readonly string[]
  /** Digest of what coordinator and member must agree on. There is none during an upgrade. */
  readonly agreement?: string
  /** The play is not expected to read the members, so the two may differ on those. */
  readonly ignoresMembers?: boolean
}

/** The role's status on this node. Only its coordinator has the fields from `token` on. */
export interface RoleStatus {
  /** The playbook has succeeded here. */
  readonly isHere?: boolean
  /** It has succeeded here in its present version. */
  readonly isApplied?: boolean
  /** Why this node does not apply the role yet. */
  readonly waiting?: string
  /** This node is the role's new leader, and the service waits for this play alone. */
  readonly isTakeover?: boolean
  /** Digest of the package's playbooks when the agent started. */
  readonly program?: string
  readonly token?: TokenView
  /** The round visits only members that are due. */
  readonly isDueOnly?: boolean
  /** Secrets for which the round need ask no other member; '' is the unnamed one. */
  readonly agreedSecrets?: readonly string[]
  /** Inputs have changed during the current round, so another follows. */
  readonly isMoreDue?: boolean
  /** Members that have just joined, and may not have their tunnels and gates yet. */
  readonly newcomers?: readonly NodeId[]
}

/** The answer to the `work` request. The previous release's daemons read it during an upgrade. */
export type Work = RoleSpec & PlaybookView & RoleStatus & PlayStatus

export const hasReceipts = ({ role, service }: RoleSpec): boolean =>
  role === MESH || service?.hasReceipts === true

/** A role inside the agent: its specification, and what elections and rounds depend on. */
export interface RoleWork extends RoleSpec, Pick<PlaybookView, 'data'> {
  readonly isStateful: boolean
  readonly hasSecret?: true
  /** For a removal: the role's `after`. Those roles are removed later. */
  readonly after?: readonly string[]
}

export interface Capabilities {
  /** Undefined until its bundle is fetched and verified, or where the package lacks the service. */
  readonly ready: (role: DesiredRole) => InstalledRole | undefined
  /** The mesh is enabled on this node. */
  readonly isMeshed: boolean
  /** Milliseconds since 1970. */
  readonly nowMs: number
}

/** The roles that are switched on and that this node can run. */
export function roleWorks(
  { desired, version: config }: { readonly desired: Desired; readonly version: number },
  able: Capabilities,
): readonly RoleWork[] {
  return [...desired.roles.values()].flatMap((entry): RoleWork[] => {
    const files = entry.isOff ? undefined : filesOf(entry, able)
    if (files === undefined) return []
    const { name: role, pausedUntilMs = 0 } = entry
    const paused = pausedUntilMs > able.nowMs ? { pausedUntilMs } : {}
    return [{ role, config, ...varsOf(entry, desired, files), ...paused, ...files }]
  })
}

const SPLIT = new WeakMap<DesiredRole, ReturnType<typeof splitFollowed>>()

function varsOf(entry: DesiredRole, desired: Desired, files: Files) {
  const vars = { ...desired.vars, ...entry.vars }
  if (files.service?.follows === undefined) return { vars }
  return SPLIT.getOrInsertComputed(entry, () => splitFollowed(vars, files))
}

/** Includes roles whose bundle is still being fetched, so that they keep their coordinator. */
export function electedRoles({ roles }: Desired, able: Capabilities): readonly Role[] {
  return [...roles.values()].flatMap((entry) => {
    if (entry.isOff) return []
    const files = filesOf(entry, able)
    const isReady = files !== undefined
    return [{ name: entry.name, isStateful: files?.isStateful ?? true, isReady }]
  })
}

/** The removal playbook of a role that is switched off, where it has one. */
export function removalWork(
  entry: DesiredRole,
  desired: Desired,
  able: Capabilities,
): RoleWork | undefined {
  const { watch: _, hasSecret: _secret, service, ...files } = filesOf(entry, able) ?? {}
  if (service?.remove === undefined) return undefined
  const vars = { ...desired.vars, ...entry.vars }
  const own = { playbook: service.remove, scope: 'node', isStateful: false } as const
  return { ...files, ...own, role: entry.name, config: 0, vars, after: service.after }
}

type Files = Pick<
  RoleWork,
  'playbook' | 'bundle' | 'watch' | 'scope' | 'isStateful' | 'hasSecret' | 'service' | 'group'
>

/** Cached, because the agent lists its roles many times for each change. */
const RESOLVED = new WeakMap<InstalledRole, ServiceSpec>()

function withAbsolutePaths(spec: ServiceSpec, folder: string): ServiceSpec {
  const resolved = <T extends object>(of: T, ...keys: (keyof T)[]): T => {
    const paths = keys.filter((key) => key in of).map((key) => [key, join(folder, String(of[key]))])
    return { ...of, ...Object.fromEntries(paths) }
  }
  return {
    ...resolved(spec, 'controller', 'ready', 'publish', 'drain', 'remove'),
    ...(spec.commands && { commands: spec.commands.map((each) => resolved(each, 'program')) }),
    ...(spec.hooks && { hooks: resolved(spec.hooks, ...Object.keys(spec.hooks)) }),
    ...(spec.selftest && { selftest: resolved(spec.selftest, 'program') }),
    ...(spec.leader && { leader: resolved(spec.leader, 'ready') }),
  }
}

function serviceOf(spec: ServiceSpec, installed: InstalledRole, entry: DesiredRole): ServiceSpec {
  const service = RESOLVED.get(installed) ?? withAbsolutePaths(spec, installed.folder)
  RESOLVED.set(installed, service)
  if (service.leader === undefined) return service
  const { leaderGroup: group, failoverAfterMs = service.leader.failoverAfterMs } = entry
  const own = { failoverAfterMs, ...(group === undefined ? {} : { group }) }
  return { ...service, leader: { ...service.leader, ...own } }
}

function filesOf(entry: DesiredRole, { ready, isMeshed }: Capabilities): Files | undefined {
  const { name, bundle, group } = entry
  const found = bundle === undefined && !isMeshed ? undefined : ready(entry)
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
      ...(service === undefined ? {} : { service: serviceOf(service, found, entry) }),
      ...(group === undefined ? {} : { group }),
    }
  }
  const row = BUILT_IN.find((each) => each.name === name)
  if (row === undefined || (name === MESH && !isMeshed)) return undefined
  const { scope, isStateful } = row
  const playbook = join(SHARED_FOLDER, 'playbooks', row.playbook)
  return { playbook, watch: join(SHARED_FOLDER, row.watch), scope, isStateful }
}
