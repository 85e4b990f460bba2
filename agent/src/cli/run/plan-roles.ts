// cluster-os plan without a playbook: shows what the cluster's roles would change now. It asks each
// coordinator, through its gate, for a dry run on the members.

import type { AskFlags } from '../../cluster/client/control-client.ts'
import { peersHere } from '../../cluster/client/gate-client.ts'
import type { Peers } from '../../cluster/gate/client.ts'
import { GateRefusal } from '../../cluster/gate/stream.ts'
import type { RoleView } from '../../cluster/node/role-view.ts'
import { MAX_LINE } from '../../cluster/reconciler/coordinator/request-apply.ts'
import { readLine } from '../../cluster/reconciler/reports/parse.ts'
import type { ReportEvent } from '../../cluster/reconciler/reports/round-report.ts'
import type { CommandContext } from '../../engine/api/context.ts'
import { CHANGES_EXIT_CODE } from '../../engine/api/run.ts'
import { escapeJson, escapeText } from '../../engine/output/escape.ts'
import { ClusterError } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { linesOf } from '../../shared/sys/lines.ts'
import { formatEvent, isTold } from '../history/format-report.ts'
import { rolesRun } from '../node/roles.ts'

export interface PlanRolesFlags extends AskFlags {
  readonly role?: string
  readonly json?: boolean
  readonly detailedExitcode?: boolean
}

export interface HostPlan {
  /** Tasks that would change something, and those of which it cannot be known. */
  changed: number
  unknown: number
  failure?: string
  /** Why it could not be asked. */
  lost?: string
  readonly events: ReportEvent[]
}

interface RolePlan {
  readonly role: string
  readonly coordinator?: string
  /** Why the coordinator's answer is missing or incomplete. */
  readonly failure?: string
  readonly hosts: ReadonlyMap<string, HostPlan>
}

/** Answers 2 where a member would fail, 4 where one could not be asked, 6 for both. */
export async function planRoles(flags: PlanRolesFlags, context: CommandContext): Promise<number> {
  const roles = await rolesRun(flags.role, flags, context)
  const { peers } = await peersHere(flags, context)
  try {
    const plans = await Promise.all(roles.map((role) => planOf(role, peers, context.signal)))
    if (flags.json === true) context.write(jsonOf(plans))
    else for (const plan of plans) context.write(escapeText(textOf(plan)))
    return exitCodeOf(plans, flags.detailedExitcode === true)
  } finally {
    peers.close()
  }
}

/** A coordinator that is at work has a moment to come to its end. */
const BUSY_LIMIT_MS = 15_000
const RETRY_MS = 500

async function planOf(view: RoleView, peers: Peers, signal: AbortSignal): Promise<RolePlan> {
  const { role, coordinator } = view
  const hosts = new Map<string, HostPlan>()
  if (coordinator === undefined) {
    return { role, coordinator: '-', failure: 'it has no coordinator', hosts }
  }
  const plan = { role, coordinator: coordinator.hostname || coordinator.id, hosts }
  const untilMs = systemClock.now() + BUSY_LIMIT_MS
  for (;;) {
    try {
      // Leave the stream open: the dry run stops when its caller disconnects.
      const { lane } = await peers.ask(coordinator.id, { kind: 'plan', role })
      let isWhole = false
      for await (const text of linesOf(lane, MAX_LINE)) {
        const line = readLine(text)
        if (line?.kind === 'event') {
          const { atMs: _, kind: __, host, ...event } = line
          note(hosts, host, event)
        }
        isWhole ||= line?.kind === 'end'
      }
      return isWhole ? plan : { ...plan, failure: 'the dry run ended early' }
    } catch (error) {
      if (!(error instanceof GateRefusal || error instanceof ClusterError)) throw error
      const isBusy = error instanceof GateRefusal && error.reason === 'busy'
      if (!isBusy || signal.aborted || systemClock.now() > untilMs) {
        return { ...plan, failure: error.message }
      }
    }
    hosts.clear()
    await pause(systemClock, RETRY_MS)
  }
}

export function note(hosts: Map<string, HostPlan>, host: string, event: ReportEvent): void {
  const own = hosts.get(host) ?? { changed: 0, unknown: 0, events: [] }
  hosts.set(host, own)
  if (event.event === 'lost') own.lost = event.message
  if (event.event !== 'settled') return void own.events.push(event)
  // One for each play.
  if (event.failure !== undefined) own.failure ??= event.failure
  if (event.did === 'rested') return
  own.changed += event.changed
  own.unknown += event.unknown
}

function jsonOf(plans: readonly RolePlan[]): string {
  const told = plans.map((plan) => ({ ...plan, hosts: Object.fromEntries(plan.hosts) }))
  return `${escapeJson(JSON.stringify(told, null, 2))}\n`
}

export function textOf({ role, coordinator, failure, hosts }: RolePlan): string {
  const all = [...hosts]
  const quiet = all.filter(
    ([, { events, failure }]) => events.length === 0 && failure === undefined,
  )
  const lines = [coordinator === undefined ? `${role}:` : `${role}, planned by ${coordinator}:`]
  if (failure !== undefined) lines.push(`  incomplete: ${failure}`)
  if (quiet.length > 0) lines.push(`  up to date: ${quiet.map(([host]) => host).join(' ')}`)
  for (const [host, own] of all.filter((each) => !quiet.includes(each))) {
    const { changed, unknown, events, failure, lost } = own
    const counts = `${changed} would change, ${unknown} unknown`
    lines.push(`  ${host}: ${lost === undefined ? counts : 'unreachable'}`)
    const told = events.map(formatEvent)
    if (failure !== undefined && !isTold(failure, events)) told.push(`would fail: ${failure}`)
    lines.push(...told.map((text) => `    ${text.replaceAll('\n', '\n    ')}`))
  }
  return `${lines.join('\n')}\n`
}

export function exitCodeOf(plans: readonly RolePlan[], isDetailed: boolean): number {
  const hosts = plans.flatMap((plan) => [...plan.hosts.values()])
  const isFailing = hosts.some(({ failure }) => failure !== undefined)
  const isLost = [...hosts.map(({ lost }) => lost), ...plans.map(({ failure }) => failure)].some(
    (reason) => reason !== undefined,
  )
  const code = (isFailing ? 2 : 0) | (isLost ? 4 : 0)
  const isChanging = hosts.some(({ changed }) => changed > 0)
  return code === 0 && isDetailed && isChanging ? CHANGES_EXIT_CODE : code
}
