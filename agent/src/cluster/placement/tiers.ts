// How well each member suits a leader, a server or a voter. A vacancy goes to the lowest tier.
import type { MemberView } from '../node/member-view.ts'
import type { Details } from '../node/parse-details.ts'

const WIFI = 20
/** A laptop may be closed or carried away. */
const BATTERY = 10
/**
 * A machine gets one point for each of these sizes that it is below. They lie between the usual
 * sizes, so that equal machines have one tier. No service gains from more memory.
 */
const MEMORY_BYTES = [2.5 * 2 ** 30, 6.5 * 2 ** 30]

type Machine = Pick<MemberView, 'id'> & { readonly details?: Details | undefined }

/** Returns the tier by node id. */
export function tiersOf(members: readonly Machine[]): (id: string) => number {
  const tiers = new Map<string, number>(members.map((member) => [member.id, tierOf(member)]))
  return (id) => tiers.get(id) ?? 0
}

function tierOf({ details: { wifi, battery, memory } = {} }: Machine): number {
  const small = MEMORY_BYTES.filter((bytes) => (memory?.bytes ?? bytes) < bytes).length
  return (wifi ? WIFI : 0) + (battery ? BATTERY : 0) + small
}
