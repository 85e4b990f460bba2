// Keeps the server sets and the down timers. Every node stores and publishes the newest set that it
// has seen, and computes the same proposal. Only the role's coordinator records a change.

import type { Clock } from '../../shared/sys/clock.ts'
import { randomToken } from '../../shared/sys/random.ts'
import { durationMs } from '../../shared/text/duration.ts'
import { isPresent } from '../node/member-view.ts'
import { readServerSet } from '../node/parse-details.ts'
import type { ServerSet } from '../node/published.ts'
import type { KnownNode } from '../placement/directory.ts'
import { type PlacedMember, reportOf } from '../placement/placement.ts'
import { Stored } from '../placement/stored.ts'
import { tiersOf } from '../placement/tiers.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { RoleWork } from '../reconciler/assignment.ts'
import { isTarget } from '../rollout/summary.ts'
import type { Values } from '../rollout/values.ts'
import { type ServersSpec } from '../services/service-keys.ts'
import * as sets from './server-set.ts'

export interface ServersPort {
  readonly clock: Clock
  readonly file: string
  /** Undefined unless this node holds the role's lease. */
  readonly token: (role: string) => { readonly term: number } | undefined
  readonly isRevoked: (id: NodeId) => boolean
  readonly log: (line: string) => void
  readonly onChange: () => void
}

export interface Observed {
  readonly members: readonly PlacedMember[]
  /** In the order of their names. */
  readonly nodes: readonly KnownNode[]
  /** The role's published values, by node id. */
  readonly values: Readonly<Record<string, Values>>
}

/** `servers` of the controller's view. */
export interface ServersView extends Omit<ServerSet, 'term' | 'restarting'> {
  readonly serving: readonly string[]
  readonly actor: string | null
  readonly restarting: string | null
  readonly change: sets.Change | null
}

export class Servers {
  readonly #port: ServersPort
  readonly #stored: Stored<{ readonly version: 1; readonly set?: ServerSet }>
  #downSinceMs = new Map<string, number>()
  #cancel: () => void = () => undefined

  constructor(port: ServersPort) {
    this.#port = port
    this.#stored = new Stored(port.file, { version: 1 })
  }

  get current(): ServerSet | undefined {
    return this.#stored.value.set
  }

  /** Null while there is no set. */
  update(work: RoleWork, spec: ServersSpec, seen: Observed): ServersView | null {
    const { role, pausedUntilMs } = work
    const known = sets.newestSet([
      this.current,
      ...seen.members.filter(isPresent).map((member) => reportOf(member, role)?.servers),
      ...Object.values(seen.values).map((values) => serverReport(values)?.adopt),
    ])
    const pool = this.#pool(known, { ...spec, replaceAfterMs: replaceAfterMs(work, spec) }, seen)
    const term = pausedUntilMs === undefined ? this.#port.token(role)?.term : undefined
    // A member whose details have not arrived yet may know a newer set.
    const hasAll = seen.members.every((each) => !isPresent(each) || each.details !== undefined)
    const mayDecide =
      term !== undefined && hasAll && (known !== undefined || !isStarting(work, seen))
    const next = mayDecide && sets.nextSet(known, pool, () => randomToken(8))
    const set = next ? { ...next, term: term ?? 0 } : known
    if (set === undefined) return null
    const { id, epoch, serial, founded, members, restarting = null } = set
    if (members.join() !== this.current?.members.join()) {
      const names = members.map((each) => seen.nodes.find((node) => node.id === each)?.name ?? '?')
      this.#port.log(`${role}: the servers are ${names.join(', ')}`)
    }
    this.#stored.set({ version: 1, set })
    const serving = sets.servingIn(set, pool).map((node) => node.id)
    const change = (pausedUntilMs === undefined && sets.proposal(set, pool)) || null
    const actor = serving[0] ?? null
    return { id, epoch, serial, founded, members, serving, actor, restarting, change }
  }

  close(): void {
    this.#cancel()
  }

  #pool(
    set: ServerSet | undefined,
    spec: ServersSpec,
    { members, nodes, values }: Observed,
  ): sets.Pool {
    const { clock, isRevoked, onChange } = this.#port
    const states = new Map<string, KnownNode['state']>(nodes.map(({ id, state }) => [id, state]))
    // A server that this node has never seen counts as down, not as departed.
    for (const id of set?.members ?? []) {
      if (!states.has(id)) states.set(id, isRevoked(id) ? 'revoked' : 'down')
    }
    const having = (...wanted: KnownNode['state'][]): string[] =>
      [...states].flatMap(([id, state]) => (wanted.includes(state) ? [id] : []))
    const nowMs = clock.now()
    this.#downSinceMs = new Map(
      having('down').map((id) => [id, this.#downSinceMs.get(id) ?? nowMs]),
    )
    const leftMs = (id: string): number =>
      (this.#downSinceMs.get(id) ?? Number.POSITIVE_INFINITY) + spec.replaceAfterMs - nowMs
    const dueMs = Math.min(...(set?.members ?? []).map(leftMs).filter((ms) => ms > 0))
    this.#cancel()
    if (Number.isFinite(dueMs)) this.#cancel = clock.after(Math.min(dueMs, 3_600_000), onChange)
    const candidates = having('up', 'down').map((id) => ({
      id,
      isUp: states.get(id) === 'up',
      isLost: leftMs(id) <= 0,
      report: serverReport(values[id]),
    }))
    const tier = tiersOf(members)
    candidates.sort((a, b) => tier(a.id) - tier(b.id))
    return { nodes: candidates, departed: having('left', 'revoked'), spec }
  }
}

/** Some controller has yet to report, and may bring a set to adopt. */
function isStarting(work: RoleWork, { members, values }: Observed): boolean {
  return members.filter(isPresent).some((member) => {
    const { state, isOverdue } = reportOf(member, work.role) ?? {}
    const hasFailed = state === 'failed' || isOverdue === true
    return values[member.id] === undefined && !hasFailed && isTarget(member, work, members)
  })
}

/** Only `adopt` is validated. Other fields are just compared, so a wrong type counts as absent. */
function serverReport(values: Values | undefined): sets.ServerReport | null {
  if (values === undefined) return {}
  if (typeof values['server'] !== 'object' || values['server'] === null) return null
  const { adopt: given, ...report } = values['server'] as sets.ServerReport
  const adopt = readServerSet(given)
  return adopt === undefined ? report : { ...report, adopt }
}

/** The variable ROLE_replace_after, in seconds or as a duration, overrides role.yml. */
function replaceAfterMs({ role, vars }: RoleWork, spec: ServersSpec): number {
  const given = vars[`${role.replaceAll('-', '_')}_replace_after`]
  if (typeof given !== 'string' && typeof given !== 'number') return spec.replaceAfterMs
  const ms = /^\d+$/.test(`${given}`) ? 1000 * Number(given) : durationMs(`${given}`)
  return ms !== undefined && ms >= 10_000 ? ms : spec.replaceAfterMs
}
