// How far the cluster has come with each role, from what its members publish. `status`, `doctor`
// and `config apply --wait` all read this, so they agree.
import type { Desired } from '../config/document.ts'
import { isPresent, type MemberView } from '../node/member-view.ts'
import { briefOf, type RoleReport, type Targets } from '../node/published.ts'
import { isInGroup } from '../placement/groups.ts'
import { type PlacedMember, type Placement, reportOf } from '../placement/placement.ts'
import type { RoleSpec } from '../reconciler/assignment.ts'

export type ReasonCode =
  | NonNullable<RoleReport['code']>
  | Exclude<RoleReport['state'], 'ok' | undefined>
  | 'not-applied'
  | 'not-ready'
  | 'other-package'
  | 'disk-full'
  | 'no-leader'
  | 'leader-starting'
  | 'leader-stopping'

export interface NodeReason {
  readonly node: string
  readonly reason: string
  /** Programs decide by this, never by `reason`. Notes have none. */
  readonly code?: ReasonCode
}

export interface ServiceStatus {
  readonly role: string
  readonly health: 'ok' | 'converging' | 'failed' | 'paused'
  /** Members that are up and that the role is for. */
  readonly nodes: number
  readonly upToDate: number
  readonly ready: number
  readonly pending: readonly NodeReason[]
  readonly failed: readonly NodeReason[]
  /** The service's leader, or the node that chooses its `servers`; null while there is none. */
  readonly leader?: string | null
  readonly address?: string
  /** Nodes that hold the service's state. */
  readonly copies?: number
  /** What the role's `publish` program says under `status`, by node. */
  readonly notes?: readonly NodeReason[]
  /** It is switched off, and its removal playbook has not run everywhere. */
  readonly isOff?: true
}

/** The node name in `pending` and `failed` for a problem of the whole cluster. */
export const CLUSTER = 'cluster'

/** What a coordinator publishes for a playbook that is for `nodes`; undefined if those are all. */
export function targetsOf(
  version: string,
  nodes: readonly string[],
  members: readonly MemberView[],
): Targets | undefined {
  const outside = members.filter((each) => isPresent(each) && !nodes.includes(each.id))
  if (outside.length === 0) return undefined
  const isInside = nodes.length < outside.length
  return { version, isInside, nodes: (isInside ? nodes : outside.map(({ id }) => id)).map(briefOf) }
}

/** Whether the role's playbook is for a member, as far as its coordinator has published. */
export function isTarget(
  member: MemberView,
  work: RoleSpec,
  members: readonly MemberView[],
): boolean {
  const targets = members
    .filter(isPresent)
    .map((each) => reportOf(each, work.role)?.targets)
    .find((each) => each !== undefined && each.version === work.version)
  const isListed = targets?.nodes.includes(briefOf(member.id))
  return isInGroup(member, work.group) && isListed === targets?.isInside
}

/** A member that runs no role publishes nothing, and is not counted. */
const isReporting = (member: MemberView): boolean =>
  isPresent(member) && (member.details === undefined || member.details.cluster !== undefined)

type Outcome = readonly ['ready'] | readonly ['pending' | 'failed', ReasonCode, reason: string]

const OTHER_PACKAGE: Outcome = ['pending', 'other-package', 'has another version of Cluster-OS']
/** The programs that a role runs report ENOSPC only as text. */
const ENOSPC = /disk is full|no space (?:is )?left/i

const failure = (reason: string, code: ReasonCode = 'failed'): Outcome => [
  'failed',
  ENOSPC.test(reason) ? 'disk-full' : code,
  reason,
]

/** `hasLeader`: the role has a ready leader, or needs none. Without it no node can be ready. */
function outcomeOf(
  report: RoleReport | undefined,
  version: string | undefined,
  hasLeader: boolean,
): Outcome {
  if (report?.state === undefined || report.version !== version)
    return ['pending', 'not-applied', 'not applied yet']
  const { state, message } = report
  if (state === 'failed') return failure(message ?? 'failed', report.code)
  if (state !== 'ok') return ['pending', report.code ?? state, message ?? state]
  if (report.isReady === true) return ['ready']
  const reason = message === undefined ? 'not ready' : `not ready: ${message}`
  return report.isOverdue === true && hasLeader ? failure(reason) : ['pending', 'not-ready', reason]
}

function reasonsOf(
  outcomes: readonly (readonly [string, Outcome])[],
  kind: 'pending' | 'failed',
): NodeReason[] {
  return outcomes.flatMap(([node, own]) =>
    own[0] === kind ? [{ node, reason: own[2], code: own[1] }] : [],
  )
}

/** `isStarting`: some node has not applied the role yet, so a missing leader is no fault. */
function leaderOutcome(role: string, placement: Placement, isStarting: boolean): [string, Outcome] {
  const leader = placement.leaders.get(role)
  if (leader === undefined)
    return [CLUSTER, [isStarting ? 'pending' : 'failed', 'no-leader', 'no leader']]
  const { phase, isReady = false, message } = leader.claim
  const { name } = leader.member
  if (phase === 'running' && isReady) return [name, ['ready']]
  if (message !== undefined) return [name, failure(`leader: ${message}`)]
  const doing = phase === 'stopping' ? phase : 'starting'
  return [name, ['pending', `leader-${doing}`, `leader is ${doing}`]]
}

export function summarize(
  work: RoleSpec,
  placement: Placement,
  coordinator?: string,
): ServiceStatus {
  const { role, version, service } = work
  const { members } = placement
  const isLed = service?.leader !== undefined
  const leader = placement.leaders.get(role)
  const hasLeader = !isLed || leader?.claim.isReady === true
  const targets = members.filter((each) => isReporting(each) && isTarget(each, work, members))
  const program = members.find(({ isSelf }) => isSelf)?.agentDigest
  const own = targets.map((each): [string, Outcome] => {
    const report = reportOf(each, role)
    // Its rounds are refused until all nodes have the same package.
    const isOther = report?.version !== version && ![undefined, each.agentDigest].includes(program)
    return [each.name, isOther ? OTHER_PACKAGE : outcomeOf(report, version, hasLeader)]
  })
  const upToDate = targets
    .map((each) => reportOf(each, role))
    .filter((report) => report?.version === version && report?.state === 'ok').length
  const isStarting = upToDate < targets.length
  const outcomes = isLed ? [...own, leaderOutcome(role, placement, isStarting)] : own
  const [pending, failed] = [reasonsOf(outcomes, 'pending'), reasonsOf(outcomes, 'failed')]
  const [address, copies] = [placement.addresses.get(role), leader?.claim.copies]
  const chooser = members.find((each) => each.id === coordinator && isPresent(each))
  const notes = targets.flatMap((each) => {
    const reason = reportOf(each, role)?.status
    return reason === undefined ? [] : [{ node: each.name, reason }]
  })
  return {
    role,
    health: work.pausedUntilMs === undefined ? healthOf(pending, failed) : 'paused',
    nodes: targets.length,
    upToDate,
    ready: own.filter(([, [kind]]) => kind === 'ready').length,
    pending,
    failed,
    ...(service?.servers && { leader: chooser?.name ?? null }),
    ...(isLed ? { leader: leader?.member.name ?? null } : {}),
    ...(address === undefined ? {} : { address }),
    ...(copies === undefined ? {} : { copies }),
    ...(notes.length === 0 ? {} : { notes }),
  }
}

/** Summarises every role that the configuration names, or that a member reports. */
export function summarizeAll(
  works: readonly RoleSpec[],
  { roles }: Desired,
  placement: Placement,
  coordinatorOf: (role: string) => string | undefined,
): ServiceStatus[] {
  const { members } = placement
  const reported = members.flatMap(({ details }) => Object.keys(details?.cluster?.roles ?? {}))
  return [...new Set([...roles.keys(), ...reported])].flatMap((role) => {
    const work = works.find((each) => each.role === role)
    if (work !== undefined) return summarize(work, placement, coordinatorOf(role))
    const { isOff = true, bundle } = roles.get(role) ?? {}
    if (isOff) return summarizeRemoval(role, members) ?? []
    const { name = '' } = members.find(({ isSelf }) => isSelf) ?? {}
    return bundle === undefined ? [] : summarizeMissing(role, name, "waiting for the role's files")
  })
}

function healthOf(
  pending: readonly unknown[],
  failed: readonly unknown[],
): ServiceStatus['health'] {
  if (failed.length > 0) return 'failed'
  return pending.length > 0 ? 'converging' : 'ok'
}

/** A role that is on, and that this node cannot run: its bundle is missing, for instance. */
export function summarizeMissing(role: string, self: string, reason: string): ServiceStatus {
  const pending = [{ node: self, reason, code: 'waiting' } as const]
  return { role, health: 'converging', nodes: 0, upToDate: 0, ready: 0, pending, failed: [] }
}

/** A role that is off; undefined once no member reports it any more. */
export function summarizeRemoval(
  role: string,
  members: readonly PlacedMember[],
): ServiceStatus | undefined {
  const outcomes = members.filter(isPresent).flatMap((member) => {
    const { state, version, message = 'failed' } = reportOf(member, role) ?? {}
    const hasFailed = state === 'failed' && version === REMOVAL
    const outcome: Outcome = hasFailed ? failure(message) : ['pending', 'removing', 'removing']
    return state === undefined ? [] : [[member.name, outcome] as const]
  })
  if (outcomes.length === 0) return undefined
  const [pending, failed] = [reasonsOf(outcomes, 'pending'), reasonsOf(outcomes, 'failed')]
  const counts = { nodes: outcomes.length, upToDate: 0, ready: 0 }
  return { role, health: healthOf(pending, failed), ...counts, pending, failed, isOff: true }
}

/** The version under which a removal playbook reports. */
export const REMOVAL = 'removal'
