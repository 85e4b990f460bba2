// What a role's coordinator compares to decide on a new round.
import { isPresent, isUpgrading } from '../node/member-view.ts'
import { type PlacedMember, reportOf } from '../placement/placement.ts'
import type { RoleWork } from '../reconciler/assignment.ts'
import { type LocalView, nodeData } from './inputs.ts'

/** Undefined while no round is to begin. */
export function roundInputs(work: RoleWork, view: LocalView): unknown {
  const { role, service } = work
  const { members, leaders } = view.placement
  const seen = members.filter(isPresent).flatMap((each) => reportOf(each, role)?.inputs ?? [])
  // The end of an upgrade starts a round, as members with another package refuse theirs.
  if (isUpgrading(members)) seen.push('upgrading')
  if (service === undefined && view.desired.groups === undefined) return seen
  // A coordinator that is about to hand the role back to its leader begins no round.
  const leader = leaders.get(role)?.member.id ?? view.self.id
  if (leader !== view.self.id) return undefined
  const waiting = members.filter((each) => {
    const { state, version } = reportOf(each, role) ?? {}
    return (
      isPresent(each) && (state === 'waiting' || (state === 'failed' && version === work.version))
    )
  })
  const hasOrder = (service?.after.length ?? 0) > 0
  const isWaiting = (each: PlacedMember): boolean => reportOf(each, role)?.state === 'waiting'
  // Every member would refuse the round.
  if (hasOrder && members.filter(isPresent).every(isWaiting)) return undefined
  const ids = hasOrder ? waiting.map(({ id }) => id) : []
  return [nodeData(work, view), view.secrets.of(role).without, ids, seen]
}
