// What a role's coordinator and its members are to do, as this node's agent tells its own programs:
// each takes it from its own verified view. Not here: who decides it (desired state, elections),
// and doing it (cluster/reconciler/coordinator/round.ts, cluster/reconciler/member/apply.ts).
import { join } from 'node:path'
import type { ReadyRole } from '../bundles/installed.ts'
import type { Desired, DesiredRole } from '../config/document.ts'
import type { Role } from '../election/types.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { BUILT_IN, MESH, SHARED_FOLDER } from '../services/builtin-roles.ts'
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
  /** Undefined until its bundle is here and good. */
  readonly ready: (role: DesiredRole) => ReadyRole | undefined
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

/** Each that is switched on, also while its bundle is on the way: that is no other coordinator's. */
export function electedRoles({ roles }: Desired, able: Able): readonly Role[] {
  return [...roles.values()].flatMap((said) => {
    if (said.isOff) return []
    const files = filesOf(said, able)
    const isReady = files !== undefined
    return [{ name: said.name, isStateful: files?.isStateful ?? true, isReady }]
  })
}

type Files = Pick<RoleWork, 'playbook' | 'bundle' | 'watch' | 'scope' | 'isStateful' | 'hasSecret'>

function filesOf(said: DesiredRole, { ready, isMeshed }: Able): Files | undefined {
  const { name, bundle } = said
  if (bundle !== undefined) {
    const found = ready(said)
    if (found === undefined) return undefined
    const { folder, role } = found
    const { scope, isStateful } = role
    const watch = role.watch === undefined ? {} : { watch: join(folder, role.watch) }
    const secret = role.hasSecret ? ({ hasSecret: true } as const) : {}
    return { playbook: join(folder, role.playbook), bundle, scope, isStateful, ...watch, ...secret }
  }
  const row = BUILT_IN.find((each) => each.name === name)
  if (row === undefined || (name === MESH && !isMeshed)) return undefined
  const { scope, isStateful } = row
  const playbook = join(SHARED_FOLDER, 'playbooks', row.playbook)
  return { playbook, watch: join(SHARED_FOLDER, row.watch), scope, isStateful }
}
