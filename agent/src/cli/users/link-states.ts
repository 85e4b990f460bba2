// Whether links were used. Only the nodes know: see their `links_report` and `resets_report`.
import { createHash } from 'node:crypto'
import { hasExpired, type User } from '../../cluster/config/users.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import { parseValues } from '../../cluster/rollout/values.ts'
import { providerOf } from '../../cluster/services/providers.ts'

/** `unknown`: no node that is up reports on the invitations of this configuration. */
export type LinkState = 'used' | 'unused' | 'expired' | 'unknown'

/** The bit fields of each node that reports on this list. */
function reportsOn(
  list: readonly unknown[],
  key: string,
  members: readonly MemberView[],
): bigint[][] {
  const digest = createHash('sha256').update(list.join(' ')).digest('hex').slice(0, 32)
  return members.filter(isPresent).flatMap(({ details }) => {
    const report = parseValues(details?.cluster?.roles?.[providerOf('accounts').role]?.values)?.[
      key
    ]
    if (typeof report !== 'string' || !/^1(?::[\da-f]+)+$/.test(report)) return []
    const [, about, ...fields] = report.split(':')
    return about === digest ? [fields.map((field) => BigInt(`0x${field}`))] : []
  })
}

const hasBit = (field: bigint | undefined, at: number): boolean =>
  (((field ?? 0n) >> BigInt(at)) & 1n) === 1n

/** By name, for the users who have an invitation, a used seat, or a teacher's link. */
export function linkStates(
  users: readonly User[],
  members: readonly MemberView[],
  nowS: number,
): Map<string, LinkState> {
  const sorted = users.toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const invited = sorted.filter((user) => user.invitation)
  const reports = reportsOn(
    invited.map(({ invitation }) => invitation),
    'links',
    members,
  )
  const stateOf = (user: User, at: number): LinkState => {
    if (user.password !== undefined) return 'used'
    if (reports.length === 0) return 'unknown'
    if (reports.some(([used]) => hasBit(used, at))) return 'used'
    const untilS = Number(user.invitation?.split(':')[1])
    return nowS > untilS || hasExpired(user, nowS) ? 'expired' : 'unused'
  }
  const states = new Map(invited.map((user, at) => [user.name, stateOf(user, at)]))
  const names = sorted.map(({ name }) => name)
  for (const [unused, expired, set] of reportsOn(names, 'resets', members)) {
    for (const [at, name] of names.entries()) {
      if (hasBit(set, at) && sorted[at]?.seat) states.set(name, 'used')
      if (hasBit(unused, at)) states.set(name, 'unused')
      if (hasBit(expired, at)) states.set(name, 'expired')
    }
  }
  return states
}
