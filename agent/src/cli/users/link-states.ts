// Whether invitations were used. Only the nodes know: see `links_report` in their controller.
import { createHash } from 'node:crypto'
import { hasExpired, type User } from '../../cluster/config/users.ts'
import { isPresent, type MemberView } from '../../cluster/node/member-view.ts'
import { parseValues } from '../../cluster/rollout/values.ts'
import { RELEASED } from '../../cluster/services/released.ts'

/** `unknown`: no node that is up reports on the invitations of this configuration. */
export type LinkState = 'used' | 'unused' | 'expired' | 'unknown'

/** By name, for the users who have an invitation. */
export function linkStates(
  users: readonly User[],
  members: readonly MemberView[],
  nowS: number,
): Map<string, LinkState> {
  const invited = users
    .filter((user) => user.invitation)
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const listed = invited.map(({ invitation }) => invitation).join(' ')
  const digest = createHash('sha256').update(listed).digest('hex').slice(0, 32)
  const reports = members.filter(isPresent).flatMap(({ details }) => {
    const report = parseValues(details?.cluster?.roles?.[RELEASED.accountsRole]?.values)?.['links']
    const found = typeof report === 'string' ? /^1:(\w+):([\da-f]+)$/.exec(report) : null
    return found?.[1] === digest ? [BigInt(`0x${found[2]}`)] : []
  })
  const used = reports.reduce((all, bits) => all | bits, 0n)
  const stateOf = (user: User, at: number): LinkState => {
    if (reports.length === 0) return 'unknown'
    if (((used >> BigInt(at)) & 1n) === 1n) return 'used'
    const untilS = Number(user.invitation?.split(':')[1])
    return nowS > untilS || hasExpired(user, nowS) ? 'expired' : 'unused'
  }
  return new Map(invited.map((user, at) => [user.name, stateOf(user, at)]))
}
