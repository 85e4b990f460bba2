// cluster-os apply: executes a plan file, or refuses and lists what has changed since. All hosts
// are checked again before any is changed.

import type { CommandContext } from '../../engine/api/context.ts'
import { leaseOf } from '../../engine/api/host-lock.ts'
import { makeReport } from '../../engine/api/reporter.ts'
import type { Flags } from '../../engine/api/run-flags.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import { Keeper } from '../../engine/plan/enforce.ts'
import { secrecyOf } from '../../engine/plan/redact.ts'
import { NEW_PLAN_HINT, type Plan, readPlan } from '../../engine/plan/schema.ts'
import { type Moved, movedBasis, movedState } from '../../engine/plan/staleness.ts'
import type { RunEvent } from '../../engine/run/events/events.ts'
import { runPlaybook } from '../../engine/run/playbook-run.ts'
import { ClusterError } from '../../shared/errors.ts'
import { type Planning, preparePlan, STORED_FLAGS } from './plan.ts'

export interface ApplyFlags extends Flags {
  readonly allowUnknown?: boolean
}

const MOVED_MAX = 40

export async function applyCommand(
  file: string | undefined,
  flags: ApplyFlags,
  context: CommandContext,
): Promise<number> {
  if (file === undefined) {
    throw new ClusterError('USAGE', 'apply needs a plan file', {
      hint: NEW_PLAN_HINT,
    })
  }
  const plan = readPlan(file)
  refuseFailing(plan)
  if (flags.allowUnknown !== true) refuseUnknown(plan)
  const all = { ...flags, ...keptOf(plan, flags) }
  const planning = await preparePlan(plan.playbooks, all, context)
  refuseMoved(movedBasis(plan, planning.basis()))
  const now = await planning.predict()
  if (context.signal.aborted) return planning.exitCode
  refuseUnreachable(now)
  refuseMoved(movedState(plan, now))
  return carryOut(plan, planning, all, flags, context)
}

async function carryOut(
  plan: Plan,
  planning: Planning,
  all: Flags,
  flags: ApplyFlags,
  context: CommandContext,
): Promise<number> {
  const keeper = new Keeper(
    plan,
    secrecyOf((text) => context.secrets.hide(text)),
  )
  const report = makeReport(all.output, all.verbosity, context)
  const tell = (event: RunEvent): void => {
    report.report(flags.diff === true ? event : withoutDiffs(event))
  }
  try {
    let exitCode = 0
    const { playbooks, options: fresh } = await planning.fresh()
    for (const playbook of playbooks) {
      keeper.beginPlaybook()
      const lease = leaseOf(flags, context, undefined)
      const options = { ...fresh, lease, watch: keeper, report: tell }
      const summary = await runPlaybook(playbook, options)
      exitCode |= summary.exitCode
      if (summary.wasAborted) return summary.exitCode
    }
    // A refusal that was rescued or ignored by the playbook is one all the same.
    return keeper.refusals.size > 0 ? exitCode | 2 : exitCode
  } finally {
    report.stop()
    for (const { message, where } of keeper.refusals.values()) {
      const place = where !== undefined && 'host' in where ? `${where.host}: ${where.task}: ` : ''
      context.writeError(`${escapeLine(`${place}${message}`)}\n`)
    }
  }
}

/** The plan's options where none is given; those that are given are compared like all else. */
function keptOf(plan: Plan, flags: Flags): Partial<Flags> {
  const kept: Record<string, unknown> = {}
  for (const name of STORED_FLAGS) {
    const value = flags[name] ?? plan.options[name]
    if (value !== undefined) kept[name] = value
  }
  return { ...kept, check: false, diff: true }
}

function withoutDiffs(event: RunEvent): RunEvent {
  if (event.kind !== 'result') return event
  const { result } = event
  const items = result.items?.map((item) => ({ ...item, diffs: [] }))
  const bare = { ...result, diffs: [], ...(items === undefined ? {} : { items }) }
  return { ...event, result: bare }
}

function refuseFailing(plan: Plan): void {
  if (plan.exitCode === 0) return
  const failing = Object.entries(plan.hosts).flatMap(([host, steps]) =>
    steps
      .filter((step) => ['failed', 'unreachable'].includes(step.status))
      .filter((step) => !step.isIgnored && !step.isRescued)
      .map((step) => `${host}: ${step.name}: ${step.reason ?? step.status}`),
  )
  throw new ClusterError('PLAN_REFUSED', `the plan fails:${list(failing)}`, {
    hint: 'fix that and make a new plan',
  })
}

function refuseUnknown(plan: Plan): void {
  const open = Object.entries(plan.hosts).flatMap(([host, steps]) =>
    steps
      .filter(({ status, items = [] }) =>
        [status, ...items.map((item) => item.status)].includes('unknown'),
      )
      .map((step) => `${host}: ${step.name}: ${step.reason ?? 'unknown'}`),
  )
  if (open.length === 0) return
  throw new ClusterError('PLAN_REFUSED', `the plan cannot predict these tasks:${list(open)}`, {
    hint: 'run them anyway with --allow-unknown, or plan with --run-probes',
  })
}

function refuseUnreachable(now: Plan): void {
  const lost = Object.entries(now.hosts).flatMap(([host, steps]) =>
    steps
      .filter((step) => step.status === 'unreachable' && !step.isIgnored)
      .map((step) => `${host}: ${step.reason ?? 'unreachable'}`),
  )
  if (lost.length === 0) return
  throw new ClusterError('UNREACHABLE', `nothing was changed; unreachable hosts:${list(lost)}`, {
    hint: 'apply the plan again when they are back',
  })
}

function refuseMoved(moved: readonly Moved[]): void {
  if (moved.length === 0) return
  const told = moved.map(({ where, what, task, before, now }) => {
    const whose = task === undefined || task === '' ? '' : ` (task ${task})`
    return `${where}: ${what}${whose}: was ${before}, is ${now}`
  })
  throw new ClusterError('PLAN_STALE', `nothing was changed; the plan is stale:${list(told)}`, {
    hint: 'review these differences, and make a new plan',
  })
}

function list(lines: readonly string[]): string {
  const more = lines.length - MOVED_MAX
  const shown = lines.slice(0, MOVED_MAX).map((line) => `\n  ${escapeLine(line)}`)
  return `${shown.join('')}${more > 0 ? `\n  and ${more} more` : ''}`
}
