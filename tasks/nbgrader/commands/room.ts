// Whether a class fits into its nodes, by the figures that the hub's controller publishes.
import { type MemberView, parseValues } from '../../../agent/src/cli/service-api.ts'

/** `capacities_by_group` of tasks/jupyterhub/controller/gate_pool.py. */
interface Capacities {
  readonly at: number
  readonly size: string
  readonly groups: Readonly<Record<string, number>>
}

/** Each node on which the hub has run has its own. */
function newest(members: readonly MemberView[]): Capacities | undefined {
  return members
    .map(({ details }) => parseValues(details?.cluster?.roles?.['jupyterhub']?.values))
    .flatMap((values) => (values?.['notebooks'] ? [values['notebooks'] as Capacities] : []))
    .toSorted((one, other) => other.at - one.at)[0]
}

/** `groups`: of the nodes of each lesson. */
export function roomLine(
  members: readonly MemberView[],
  people: number,
  groups: readonly string[],
): string {
  const found = newest(members)
  if (found === undefined) return 'not known, as the hub is not running'
  const room = (name: string): number => found.groups[name] ?? 0
  const group = groups.toSorted((one, other) => room(one) - room(other))[0] ?? 'all'
  const nodes = group === 'all' ? 'the cluster' : `the group ${group}`
  const holds = `${nodes} holds ${room(group)} notebooks of the size ${found.size}`
  if (people > room(group)) {
    const wider = room('all') >= people ? 'use --nodes all' : 'add nodes'
    return `too small for ${people} people: ${holds}; ${wider}, or put a smaller size first in jupyterhub_sizes`
  }
  const advice = groups.length === 0 ? ' while no job runs; --hours keeps it free for lessons' : ''
  return `enough for ${people} people: ${holds}${advice}`
}
