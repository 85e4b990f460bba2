// The agent's report of each role's coordinator and of the voters.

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
  /** Undefined until the first election. */
  readonly coordinator?: Named
  /** The coordinator is absent, and no successor has been elected yet. */
  readonly isGone?: true
  readonly term?: number
  /** Seconds since 1970. */
  readonly since?: number
  readonly reason?: string
  /** The time left on the lease. Only voters and the coordinator know it. */
  readonly leaseMs?: number
  /** When the role's pause ends, in milliseconds since 1970. */
  readonly pausedUntilMs?: number
}

export interface RolesView {
  readonly roles: readonly RoleView[]
  readonly voters: readonly (Named & { readonly isHere: boolean })[]
  /** The version of the voter set, or 0 if there is none. */
  readonly version: number
  /** Whether a majority of the voters is present, as elections require. */
  readonly areEnough: boolean
  /** Groups of the configuration and of services; left out where there are none. */
  readonly groups?: readonly string[]
}

/**
 * `pauseOf`: until when a role is paused, in milliseconds since 1970. `absent`: the members that
 * gossip has forgotten.
 */
export function rolesView(
  core: Election,
  gossip: Gossip,
  pauseOf: (role: string) => number | undefined,
  absent: readonly Named[] = [],
): RolesView {
  const hostnameOf = (id: NodeId): string =>
    gossip.memberTable.get(id)?.record.body.hostname ??
    absent.find((each) => each.id === id)?.hostname ??
    ''
  const { current } = core.voterSets
  const isThere = (id: NodeId): boolean => {
    const member = gossip.memberTable.get(id)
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

/** A member's display name. */
export const nameOf = ({ id, hostname }: { id: string; hostname: string }): string =>
  hostname || id.slice(0, 20)
