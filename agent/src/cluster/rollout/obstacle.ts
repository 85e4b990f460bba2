// Why this node does not apply a role yet.
import type { RoleReport } from '../node/published.ts'
import type { RoleSpec } from '../reconciler/assignment.ts'
import { type LocalView, unopened } from './inputs.ts'
import type { NodeProgress } from './progress.ts'
import { isTarget } from './summary.ts'

export type Obstacle = Required<Pick<RoleReport, 'state' | 'message'>> & Pick<RoleReport, 'code'>

/** A sealed value that cannot be opened, or a role under `after` that has not been applied. */
export function obstacleOf(
  work: RoleSpec,
  works: readonly RoleSpec[],
  { self, desired, open, placement }: LocalView,
  progress: NodeProgress,
  hasFollowed: (work: RoleSpec) => boolean,
): Obstacle | undefined {
  const [sealed] = unopened(work, desired, open)
  if (sealed !== undefined) {
    return { state: 'failed', message: `${sealed} was not sealed for this cluster` }
  }
  for (const name of work.service?.after ?? []) {
    if (desired.roles.get(name)?.isOff !== false) continue
    const before = works.find(({ role }) => role === name)
    const isFor = before === undefined || isTarget(self, before, placement.members)
    if (!isFor || (before && progress.allowsNext(before) && hasFollowed(before))) continue
    const { state, hasSucceeded } = progress.of(name) ?? {}
    return state === 'failed' && hasSucceeded !== true
      ? { state: 'failed', message: `needs the role ${name}, which has failed here` }
      : { state: 'waiting', code: 'waiting-for-role', message: `waiting for the role ${name}` }
  }
  return undefined
}
