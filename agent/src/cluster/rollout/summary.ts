// How far the cluster has come with each role, from what its members publish. `status`, `doctor`
// and `config apply --wait` all read this, so they agree.
import { isPresent, type MemberView } from '../node/member-view.ts'
import { briefOf, type RoleReport } from '../node/published.ts'
import { isInGroup } from '../placement/groups.ts'
import { type PlacedMember, type Placement, reportOf } from '../placement/placement.ts'
import type { RoleSpec } from '../reconciler/assignment.ts'

export interface NodeReason {
  readonly node: string
  readonly reason: string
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
  /** Of a role with leader units; null while it has no leader. */
  readonly leader?: string | null
  readonly address?: string
  /** Nodes that hold the service's state. */
  readonly copies?: number
  /** What the role's `publish` program says under `status`, by node. */
  readonly notes?: readonly NodeReason[]
  /** It is switched off, and its removal playbook has not run everywhere. */
  readonly isOff?: true
}

/** In `pending` and `failed`, for what is about no single node. */
export const CLUSTER = 'cluster'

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

/** Members of earlier releases publish nothing, and are not counted. */
const isReporting = (member: MemberView): boolean =>
  isPresent(member) && (member.details === undefined || member.details.cluster !== undefined)

export const OTHER_PACKAGE = 'has another version of Cluster-OS'

type Verdict = readonly [kind: 'ready' | 'pending' | 'failed', reason: string]

/** `hasLeader`: the role has a ready leader, or needs none. Without it no node can be ready. */
function verdictOf(
  report: RoleReport | undefined,
  version: string | undefined,
  hasLeader: boolean,
): Verdict {
  if (report?.state === undefined || report.version !== version)
    return ['pending', 'not applied yet']
  const { state, message } = report
  if (state === 'failed') return ['failed', message ?? 'failed']
  if (state !== 'ok') return ['pending', message ?? state]
  if (report.isReady === true) return ['ready', '']
  const reason = message === undefined ? 'not ready' : `not ready: ${message}`
  return [report.isOverdue === true && hasLeader ? 'failed' : 'pending', reason]
}

function reasonsOf(
  verdicts: readonly (readonly [string, Verdict])[],
  kind: Verdict[0],
): NodeReason[] {
  return verdicts.flatMap(([node, [its, reason]]) => (its === kind ? [{ node, reason }] : []))
}

/** `isStarting`: some node has not applied the role yet, so a missing leader is no fault. */
function leaderVerdict(role: string, placement: Placement, isStarting: boolean): [string, Verdict] {
  const leader = placement.leaders.get(role)
  if (leader === undefined) return [CLUSTER, [isStarting ? 'pending' : 'failed', 'no leader']]
  const { phase, isReady = false, message } = leader.claim
  const { name } = leader.member
  if (phase === 'running' && isReady) return [name, ['ready', '']]
  if (message !== undefined) return [name, ['failed', `leader: ${message}`]]
  return [name, ['pending', `leader is ${phase === 'running' ? 'starting' : phase}`]]
}

export function summarize(work: RoleSpec, placement: Placement): ServiceStatus {
  const { role, version, service } = work
  const { members } = placement
  const isLed = service?.leader !== undefined
  const leader = placement.leaders.get(role)
  const hasLeader = !isLed || leader?.claim.isReady === true
  const targets = members.filter((each) => isReporting(each) && isTarget(each, work, members))
  const program = members.find(({ isSelf }) => isSelf)?.agentDigest
  const own = targets.map((each): [string, Verdict] => {
    const report = reportOf(each, role)
    // Its rounds are refused until all nodes have the same package.
    const isOther = report?.version !== version && ![undefined, each.agentDigest].includes(program)
    return [each.name, isOther ? ['pending', OTHER_PACKAGE] : verdictOf(report, version, hasLeader)]
  })
  const upToDate = targets
    .map((each) => reportOf(each, role))
    .filter((report) => report?.version === version && report?.state === 'ok').length
  const isStarting = upToDate < targets.length
  const verdicts = isLed ? [...own, leaderVerdict(role, placement, isStarting)] : own
  const [pending, failed] = [reasonsOf(verdicts, 'pending'), reasonsOf(verdicts, 'failed')]
  const [address, copies] = [placement.addresses.get(role), leader?.claim.copies]
  const notes = targets.flatMap((each) => {
    const reason = reportOf(each, role)?.status
    return reason === undefined ? [] : [{ node: each.name, reason }]
  })
  return {
    role,
    health: work.pausedUntilMs === undefined ? healthOf(pending, failed) : 'paused',
    nodes: targets.length,
    upToDate,
    ready: reasonsOf(own, 'ready').length,
    pending,
    failed,
    ...(isLed ? { leader: leader?.member.name ?? null } : {}),
    ...(address === undefined ? {} : { address }),
    ...(copies === undefined ? {} : { copies }),
    ...(notes.length === 0 ? {} : { notes }),
  }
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
  const pending = [{ node: self, reason }]
  return { role, health: 'converging', nodes: 0, upToDate: 0, ready: 0, pending, failed: [] }
}

/** A role that is off; undefined once no member reports it any more. */
export function summarizeRemoval(
  role: string,
  members: readonly PlacedMember[],
): ServiceStatus | undefined {
  const verdicts = members.filter(isPresent).flatMap((member) => {
    const { state, version, message = 'failed' } = reportOf(member, role) ?? {}
    const hasFailed = state === 'failed' && version === REMOVAL
    const verdict: Verdict = hasFailed ? ['failed', message] : ['pending', 'removing']
    return state === undefined ? [] : [[member.name, verdict] as const]
  })
  if (verdicts.length === 0) return undefined
  const [pending, failed] = [reasonsOf(verdicts, 'pending'), reasonsOf(verdicts, 'failed')]
  const counts = { nodes: verdicts.length, upToDate: 0, ready: 0 }
  return { role, health: healthOf(pending, failed), ...counts, pending, failed, isOff: true }
}

/** The version under which a removal playbook reports. */
export const REMOVAL = 'removal'
