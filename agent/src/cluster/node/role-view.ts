// Who coordinates what, and who votes, as this agent tells it when it is asked. Not here: elections
// (cluster/election/driver/driver.ts).

import { sinceBoot } from '../../shared/sys/clock.ts'
import type { Election } from '../election/core.ts'
import { hasMajority } from '../election/quorum.ts'
import type { Gossip } from '../gossip/core.ts'
import { isHere } from '../gossip/state/member-table.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'

interface Named {
  readonly id: NodeId
  readonly hostname: string
}

export interface RoleView {
  readonly role: string
  /** Undefined while nobody was ever elected. */
  readonly coordinator?: Named
  /** That one is not here, and no other was elected yet. */
  readonly isGone?: true
  readonly term?: number
  /** Seconds since 1970. */
  readonly since?: number
  readonly reason?: string
  /** What is left of the lease; only voters and the coordinator know it. */
  readonly leaseMs?: number
  /** Nothing is done for it before, in milliseconds since 1970. */
  readonly pausedUntilMs?: number
}

export interface RolesView {
  readonly roles: readonly RoleView[]
  readonly voters: readonly (Named & { readonly isHere: boolean })[]
  /** Of the set of voters; 0 while there is none. */
  readonly version: number
  /** False: nobody can be elected. */
  readonly areEnough: boolean
  /** Groups of the configuration and of services; left out where there are none. */
  readonly groups?: readonly string[]
}

/** `pauseOf`: until when a role is paused, in milliseconds since 1970. */
export function rolesView(
  core: Election,
  gossip: Gossip,
  pauseOf: (role: string) => number | undefined,
): RolesView {
  const hostnameOf = (id: NodeId): string => gossip.roster.get(id)?.record.body.hostname ?? ''
  const { current } = core.electorate
  const isThere = (id: NodeId): boolean => {
    const member = gossip.roster.get(id)
    return member !== undefined && isHere(member)
  }
  const voters = (current?.voters ?? []).map((id) => ({
    id,
    hostname: hostnameOf(id),
    isHere: isThere(id),
  }))
  const there = new Set(voters.flatMap((voter) => (voter.isHere ? [voter.id] : [])))
  const roles = core.roles.map(({ name }): RoleView => {
    const body = core.mandates.of(name)?.body
    const pausedUntilMs = pauseOf(name)
    const own = { role: name, ...(pausedUntilMs === undefined ? {} : { pausedUntilMs }) }
    if (body === undefined) return own
    const { coordinator, term, since, reason } = body
    const lease = core.lease(name)
    const untilMs = core.leaseUntilMs(name) ?? (lease?.term === term ? lease.untilMs : undefined)
    return {
      ...own,
      coordinator: { id: coordinator, hostname: hostnameOf(coordinator) },
      ...(isThere(coordinator) ? {} : { isGone: true }),
      term,
      since,
      reason,
      ...(untilMs === undefined ? {} : { leaseMs: Math.round(untilMs - sinceBoot()) }),
    }
  })
  const areEnough = current !== undefined && hasMajority(current.voters, there)
  return { roles, voters, version: current?.version ?? 0, areEnough }
}

/** How people are told of a member. */
export const nameOf = ({ id, hostname }: { id: string; hostname: string }): string =>
  hostname || id.slice(0, 20)

/** What keeps roles without a coordinator; undefined when nothing does. */
export function votersWarning({ voters, version, areEnough }: RolesView): string | undefined {
  if (version === 0 || areEnough) return undefined
  const gone = voters.filter((voter) => !voter.isHere)
  const names = gone.map(nameOf).join(', ')
  // Who was taken out is not told so by anybody.
  const isAlone = voters.length > 2 && gone.length >= voters.length - 1
  const first = isAlone ? 'first check whether this machine is cut off or revoked; ' : ''
  return (
    `${gone.length} of ${voters.length} voters are gone (${names}), so nobody can be elected: ` +
    `${first}bring them back, or name others with cluster-os voters reset --to NODE`
  )
}
