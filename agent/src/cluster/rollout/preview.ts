// What this node would run under a configuration that is not signed yet. Nothing is stored.
import { isDeepStrictEqual } from 'node:util'
import { randomBuffer } from '../../shared/sys/random.ts'
import { type Desired, makeRole } from '../config/document.ts'
import { isInGroup } from '../placement/groups.ts'
import type { Placement } from '../placement/placement.ts'
import {
  type Capabilities,
  type RoleWork,
  removalWork,
  roleWorks,
  type Work,
} from '../reconciler/assignment.ts'
import { NEVER_ROTATED, secretKey } from '../reconciler/role-secrets.ts'
import { type LocalView, localData, sharedData, unopened, versionOf } from './inputs.ts'

/** A playbook to check, the reason why it would fail, or the reason why it cannot be checked. */
export type PreviewStep = { readonly title: string } & (
  | { readonly work: Work; readonly followed?: readonly string[] }
  | { readonly failure: string }
  | { readonly unchecked: string }
)

export interface Preview extends Pick<Placement, 'members' | 'groups'> {
  readonly roles: readonly { readonly role: string }[]
  readonly steps: readonly PreviewStep[]
  /** The secrets of both configurations, since a diff has both sides. */
  readonly hidden: readonly string[]
}

export interface PreviewPort {
  readonly able: Capabilities
  /** The roles that have run here. */
  readonly applied: readonly string[]
  readonly inputs: {
    readonly artifacts: { has(sha256: string): boolean }
    variables(work: RoleWork, desired: Desired): Record<string, unknown>
  }
}

/** Has a step for each role whose inputs differ between the two views, and for each removal. */
export function previewOf(active: LocalView, next: LocalView, port: PreviewPort): Preview {
  const standIn = randomBuffer(32).toString('hex')
  const [before = [], after = []] = [active, next].map((view) =>
    roleWorks({ desired: view.desired, version: 0 }, port.able).map((work) =>
      withInputs(work, view, port.inputs.variables(work, view.desired), standIn),
    ),
  )
  const unchanged = new Set(before.map((work) => fingerprint(work, active)))
  const {
    desired,
    placement: { members, groups },
  } = next
  const steps = [...new Set([...desired.roles.keys(), ...port.applied])].flatMap(
    (title): PreviewStep[] => {
      const entry = desired.roles.get(title) ?? makeRole(title, { isOff: true })
      if (entry.isOff) {
        const work = port.applied.includes(title) && removalWork(entry, desired, port.able)
        return work ? [{ title: `${title} (removal)`, work }] : []
      }
      if (!isInGroup(next.self, entry.group)) return []
      const work = after.find(({ role }) => role === title)
      if (work === undefined) {
        const unchecked = 'this node does not have the bundle yet; use: cluster-os deploy --check'
        return entry.bundle === undefined ? [] : [{ title, unchecked }]
      }
      if (work.pausedUntilMs !== undefined || unchanged.has(fingerprint(work, next))) return []
      const [sealed] = unopened(work, desired, next.open)
      if (sealed) return [{ title, failure: `${sealed} was not sealed for this cluster` }]
      return Object.values(entry.artifacts ?? {}).every((each) => port.inputs.artifacts.has(each))
        ? [{ title, work, followed: changedFollowed(work, before) }]
        : [{ title, unchecked: "this node does not have the role's artifacts yet" }]
    },
  )
  const hidden = [
    ...[...before, ...after].flatMap(({ hidden = [], secrecy }) => [
      ...hidden,
      ...(secrecy?.earlier ?? []),
      secrecy?.secret?.value ?? '',
    ]),
    // The files of a role that is off may still hold its secrets.
    ...[...active.desired.roles.values()].flatMap(({ secrets = {} }) =>
      Object.values(secrets).flatMap((sealed) => active.open(sealed) ?? []),
    ),
  ]
  return { members, groups, roles: after.map(({ role }) => ({ role })), steps, hidden }
}

/** The names of the followed settings that differ from the active ones. */
function changedFollowed({ role, followed = {} }: Work, active: readonly Work[]): string[] {
  const before = active.find((each) => each.role === role)?.followed ?? followed
  return Object.keys(followed).filter((name) => !isDeepStrictEqual(followed[name], before[name]))
}

const fingerprint = (work: Work, { desired, placement }: LocalView): string =>
  JSON.stringify([work, versionOf(work, desired, ''), placement.members.map(({ roles }) => roles)])

/** `standIn` takes the place of secrets that no coordinator has generated yet. */
function withInputs(
  work: RoleWork,
  view: LocalView,
  variables: Record<string, unknown>,
  standIn: string,
): Work {
  const { role, service, hasSecret } = work
  const of: LocalView['secrets']['of'] = (key) => {
    const held = view.secrets.of(key)
    const isPermanent = Object.entries(service?.secrets ?? {}).some(
      ([name, { rotate }]) => rotate === 'never' && secretKey(role, name) === key,
    )
    return {
      secret: { value: standIn, without: isPermanent ? NEVER_ROTATED : held.without },
      ...held,
    }
  }
  return {
    ...work,
    ...(hasSecret ? { secrecy: of(role) } : {}),
    data: sharedData(work, view.placement),
    ...localData(work, { ...view, secrets: { of } }, variables),
  }
}
