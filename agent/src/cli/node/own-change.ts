// Separates a command's own change from the rest of what --wait waits for.
import type { ConfigView } from '../../cluster/config/active-config.ts'
import { type Desired, parseDesired, withServices } from '../../cluster/config/document.ts'
import type { ServiceStatus } from '../../cluster/rollout/summary.ts'
import { providerOf } from '../../cluster/services/providers.ts'

export interface ChangedRole {
  readonly role: string
  readonly isOff: boolean
}

const differs = (a: unknown, b: unknown): boolean => JSON.stringify(a) !== JSON.stringify(b)

const entry = ({ roles, users = [] }: Desired, role: string): unknown =>
  roles.get(role)?.isOff === false && [
    roles.get(role),
    role === providerOf('accounts').role && users,
  ]

/** The roles that `document` changes. None where the change may concern every role. */
export function changedRoles(
  view: Pick<ConfigView, 'documents' | 'services'>,
  document: string,
): ChangedRole[] {
  const read = (text: string): Desired | undefined => {
    try {
      return withServices(parseDesired(text, 'the configuration'), view.services ?? [])
    } catch {
      // The active document may be from a later release.
      return undefined
    }
  }
  const [before, after] = [read(view.documents.at(-1)?.text ?? ''), read(document)]
  if (before === undefined || after === undefined) return []
  if (differs([before.vars, before.groups], [after.vars, after.groups])) return []
  return [...new Set([...before.roles.keys(), ...after.roles.keys()])]
    .filter((role) => differs(entry(before, role), entry(after, role)))
    .map((role) => ({ role, isOff: after.roles.get(role)?.isOff ?? true }))
}

export const isOpen = ({ health }: ServiceStatus): boolean =>
  health === 'converging' || health === 'failed'

/** Undefined until the change is in effect, and where nothing else is left to wait for. */
export function inEffectLine(
  changed: readonly ChangedRole[],
  services: readonly ServiceStatus[],
): string | undefined {
  const isDone = ({ role, isOff }: ChangedRole): boolean => {
    const service = services.find((each) => each.role === role)
    return isOff ? service === undefined : service?.health === 'ok'
  }
  const open = services.filter(isOpen)
  if (changed.length === 0 || open.length === 0 || !changed.every(isDone)) return undefined
  const [own, others] = [changed, open].map((list) => list.map(({ role }) => role).join(', '))
  return `the change to ${own} is in effect; still waiting for ${others}`
}
