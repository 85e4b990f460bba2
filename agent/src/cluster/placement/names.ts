// Node names. A node is called by its hostname. Where two have the same, the older keeps it and the
// newer gets a suffix from its id, which it then publishes and keeps.
import { LOCAL } from '../node/live-inventory.ts'
import type { MemberView } from '../node/member-view.ts'
import { briefOf } from '../node/published.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { isHostname, MAX_HOSTNAME_BYTES } from '../protocol/encoding/text.ts'

export type Named = Pick<MemberView, 'id' | 'hostname' | 'details'>

/** The first node is accepted only when the second arrives, so close dates say nothing. */
const SAME_AGE_S = 60
const SUFFIX_DIGITS = 6

export const claimOf = ({ hostname, details }: Named): string => details?.cluster?.name ?? hostname

/** `acceptedAt`: when members first accepted a node, in seconds since 1970. */
export function assignNames(
  members: readonly Named[],
  acceptedAt: (id: NodeId) => number,
  isReserved: (name: string) => boolean,
): ReadonlyMap<NodeId, string> {
  const byAge = (a: Named, b: Named): number => {
    const accepted = acceptedAt(a.id) - acceptedAt(b.id)
    const joined =
      (a.details?.cluster?.sinceS ?? Number.NaN) - (b.details?.cluster?.sinceS ?? Number.NaN)
    const isClose = Math.abs(accepted) <= SAME_AGE_S || Math.abs(accepted) > 2 ** 40
    return (isClose && joined) || accepted || (a.id < b.id ? -1 : 1)
  }
  const isUsable = (name: string): boolean =>
    isHostname(name) && name === name.toLowerCase() && !LOCAL.test(name) && !isReserved(name)
  const claims = Map.groupBy(members, claimOf)
  const names = new Map<NodeId, string>()
  for (const [claim, rivals] of claims) {
    const inOrder = rivals.toSorted((a, b) => (a.id < b.id ? -1 : 1)).toSorted(byAge)
    for (const [place, { id }] of inOrder.entries()) {
      const own = place === 0 ? claim : withSuffix(claim, id)
      const isFree = place === 0 || !claims.has(own)
      names.set(id, isUsable(claim) && isFree ? own : `node-${briefOf(id)}`)
    }
  }
  return names
}

function withSuffix(hostname: string, id: NodeId): string {
  const [first = ''] = hostname.split('.')
  const stem = first.slice(0, MAX_HOSTNAME_BYTES - SUFFIX_DIGITS - 1)
  return `${stem}-${briefOf(id).slice(0, SUFFIX_DIGITS)}`
}
