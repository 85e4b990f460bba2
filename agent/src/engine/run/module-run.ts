// Runs a module once: renders and parses its arguments, probes the host, and applies the changes.
// Check mode passes in a check-mode host and takes the same path.

import { ClusterError } from '../../shared/errors.ts'
import { str, UnknownUsed } from '../../shared/value/python.ts'
import { authored, type Dict, isDict, OMIT, Unknown, type Value } from '../../shared/value/value.ts'
import { RememberingHost } from '../host/caching-host.ts'
import type { ExecResult, Host } from '../host/host.ts'
import { wordsOf } from '../host/taint.ts'
import { canonicalName, parseArguments, pathParams, wordsIn } from '../modules/common/arguments.ts'
import { AttributeFailure } from '../modules/common/file-attributes.ts'
import {
  type Diff,
  type Module,
  type ModuleContext,
  type Outcome,
  UnknownResult,
} from '../modules/common/module.ts'
import type { Task } from '../playbook/model.ts'
import { defaultsOf, isGiven } from '../playbook/module-defaults.ts'
import type { Status } from '../playbook/steps.ts'
import { render } from '../template/template.ts'
import { asVariables } from '../vars/precedence.ts'
import type { VariableScope } from '../vars/scope.ts'
import type { BackgroundRequest, Jobs } from './async.ts'
import { dictOf } from './events/result.ts'
import { expandPaths } from './expand-paths.ts'
import { notRun } from './forced-check.ts'
import { isUnchanging, type Look } from './read-only-commands.ts'

export type Attempt =
  | {
      readonly kind: 'known'
      readonly status: Status
      readonly fields: Dict
      readonly diffs: readonly Diff[]
      readonly error?: unknown
    }
  | {
      readonly kind: 'unknown'
      readonly unknown: Unknown
      readonly diffs?: readonly Diff[]
    }

/** What a module's run needs besides the task. */
export interface ModuleRun {
  readonly module: Module
  readonly task: Task
  readonly scope: VariableScope
  readonly host: Host
  /** The task has `check_mode: true`. */
  readonly isForcedCheck: boolean
  readonly makeContext: (raw: ReadonlyMap<string, Value>) => ModuleContext
  /** Waits until the task may change something; answers whether what was seen may be stale. */
  readonly release: () => Promise<boolean>
  /** Whether others may have changed the machine since the run began. */
  readonly isStale: () => boolean
  /** Throws once the task's time is up. */
  readonly checkTime: () => void
  readonly keep: (outcome: Outcome) => void
  /** Called before changes are applied; throws to veto them. */
  readonly about: (outcome: Outcome) => void
  /** Runs a read-only command in check mode; undefined if that is not allowed. */
  readonly look: Look | undefined
  /** Set for a task with `async` that is not only predicted. */
  readonly background: BackgroundRequest | undefined
  readonly jobs: Jobs
}

export async function runModule(run: ModuleRun): Promise<Attempt> {
  const { module, task, scope, host } = run
  const { given, raw } = renderArguments(module, task, scope)
  const parsed = parseArguments(module, given)
  if ('mistake' in parsed) {
    const { name, message, hint } = parsed.mistake
    const at = (name === undefined ? undefined : task.args.named.get(name)?.at) ?? task.action.at
    throw new ClusterError('MODULE_ARGUMENT', message, { where: at, hint })
  }
  if ('unknown' in parsed) {
    await taint(run, given, parsed.unknown)
    return { kind: 'unknown', unknown: parsed.unknown }
  }
  const mayWriteInPlace = parsed.params['unsafe_writes'] === true
  const context = { ...run.makeContext(raw), mayWriteInPlace, isForcedCheck: run.isForcedCheck }
  try {
    const params = await expandPaths(module, parsed.params, host, context.environment)
    if (module.effect === 'runs') await run.release()
    const probe = () => probeOnce(module, params, context)
    const outcome = await probed(run, probe)
    // Report diffs only in diff mode, even if the module has computed them.
    const told = context.isDiff ? outcome : { ...outcome, diffs: [] }
    return await carryOut(run, told, given, context.environment)
  } catch (error) {
    if (error instanceof UnknownResult) {
      await taint(run, given, error.unknown)
      return { kind: 'unknown', unknown: error.unknown }
    }
    if (error instanceof AttributeFailure) return failure(error.message, {}, [])
    throw error
  }
}

/** Probes again if another host's task may have changed the shared machine in the meantime. */
async function probed(run: ModuleRun, probe: () => Promise<Outcome>): Promise<Outcome> {
  const seen = await probe().catch((error: unknown) => {
    if (!run.isStale()) throw error
    return undefined
  })
  const isToDo = (seen?.changes?.length ?? 0) > 0
  if (seen !== undefined && !isToDo && !run.isStale()) return seen
  const isStale = await run.release()
  return seen === undefined || isStale ? probe() : seen
}

/** The host's answers are cached only during the probe, and not for modules that wait or poll. */
async function probeOnce(
  module: Module,
  params: Record<string, unknown>,
  context: ModuleContext,
): Promise<Outcome> {
  if (module.effect !== 'changes') return module.probe(params, context)
  const host = new RememberingHost(context.host)
  const outcome = await module.probe(params, { ...context, host })
  host.forget()
  return outcome
}

async function carryOut(
  run: ModuleRun,
  outcome: Outcome,
  given: ReadonlyMap<string, Value>,
  environment: ModuleContext['environment'],
): Promise<Attempt> {
  const { host } = run
  run.about(outcome)
  const fields = outcome.result ?? {}
  const diffs = outcome.diffs ?? []
  if (outcome.failure !== undefined) return failure(outcome.failure, fields, diffs)
  if (outcome.skipReason !== undefined) {
    const skipped = dictOf({ ...fields, skipped: true, msg: outcome.skipReason })
    return { kind: 'known', status: 'skipped', fields: skipped, diffs: [] }
  }
  if (outcome.isChanged instanceof Unknown) {
    await taint(run, given, outcome.isChanged)
    return { kind: 'unknown', unknown: outcome.isChanged }
  }
  if (run.isForcedCheck && (outcome.run ?? outcome.unrun) !== undefined) return notRun(outcome)
  if (run.background !== undefined && isForBackground(outcome)) {
    return leaveToHost(run, run.background, outcome, environment)
  }
  const doubt = await doubtOf(run, outcome)
  const ran: ExecResult[] = []
  for (const change of outcome.changes ?? []) {
    run.checkTime()
    const answer = await host.apply(change, environment)
    if (!(answer instanceof Unknown)) ran.push(answer)
  }
  if (doubt !== undefined) {
    await taint(run, given, doubt)
    return { kind: 'unknown', unknown: doubt, diffs }
  }
  if (outcome.run !== undefined) {
    run.checkTime()
    const answer = (await run.look?.(outcome.run)) ?? (await host.exec(outcome.run))
    if (answer instanceof Unknown) {
      await taintCommand(run, outcome, answer)
      return { kind: 'unknown', unknown: answer }
    }
    ran.push(answer)
  }
  run.keep(outcome)
  const completion =
    host.isOverlay && outcome.run === undefined ? undefined : await outcome.finish?.(ran)
  const all = dictOf({ ...fields, ...completion?.result })
  if (completion?.failure !== undefined) {
    // A command that ran and failed may have changed something: it counts as a change too.
    const changed = outcome.isChanged === true
    return failure(
      completion.failure,
      { ...Object.fromEntries(all as Map<string, Value>), changed },
      diffs,
    )
  }
  const isChanged = completion?.isChanged ?? outcome.isChanged ?? (outcome.changes?.length ?? 0) > 0
  const status = isChanged ? 'changed' : 'ok'
  return { kind: 'known', status, fields: all.set('changed', isChanged), diffs }
}

/** In check mode, tests whether the machine would accept the changes. */
async function doubtOf({ host }: ModuleRun, outcome: Outcome): Promise<Unknown | undefined> {
  if (!host.isOverlay) return undefined
  for (const { trial } of outcome.changes ?? []) {
    if (trial === undefined) continue
    if (trial.script instanceof Unknown) return trial.script
    const answer = await host.ask(trial.script, trial.limitMs)
    if (answer.rc !== 0) return new Unknown(`${trial.doubt} is known in the run only`, host.name)
  }
  return undefined
}

/** Contents that are sent in pieces need the connection; what does nothing needs no job. */
function isForBackground({ changes = [], run }: Outcome): boolean {
  return (
    changes.every(({ upload }) => upload === undefined) && (run !== undefined || changes.length > 0)
  )
}

async function leaveToHost(
  run: ModuleRun,
  request: BackgroundRequest,
  outcome: Outcome,
  environment: ModuleContext['environment'],
): Promise<Attempt> {
  const report = await run.jobs.start(run.host, outcome, environment, request)
  const { result, isChanged } = report
  if (report.failure !== undefined) {
    return failure(report.failure, { ...result, changed: isChanged }, outcome.diffs ?? [])
  }
  if (report.isFinished) run.keep(outcome)
  const fields = dictOf({ ...result, changed: isChanged })
  const status = isChanged ? 'changed' : 'ok'
  return { kind: 'known', status, fields, diffs: outcome.diffs ?? [] }
}

function failure(
  message: string,
  fields: Record<string, unknown>,
  diffs: readonly Diff[],
): Attempt {
  const all = dictOf({ changed: false, ...fields, failed: true, msg: message })
  return { kind: 'known', status: 'failed', fields: all, diffs }
}

/** What an unrun command names is unknown from now on, unless its author says it changes nothing. */
async function taintCommand(run: ModuleRun, outcome: Outcome, reason: Unknown): Promise<void> {
  if (isUnchanging(run.task)) return
  const request = outcome.run
  const text = request?.script ?? request?.argv?.join(' ') ?? ''
  const creates = [...run.task.args.named].flatMap(([name, { value }]) =>
    ['creates', 'removes'].includes(name) ? wordsIn(render(value, run.scope.context)) : [],
  )
  const words = [...wordsOf(text, request?.folder), ...creates]
  await believe(run.host, words, reason)
}

/** Marks everything named by a task with an unknown result as unknown. */
async function taint(
  { module, host }: ModuleRun,
  given: ReadonlyMap<string, Value>,
  reason: Unknown,
): Promise<void> {
  if (module.effect === 'reads') return
  const touched = new Set(['name', ...pathParams(module)])
  const isTouched = (name: string): boolean =>
    // A command may touch all that it names; other modules their paths and what they are about.
    module.effect === 'runs' || touched.has(canonicalName(module, name) ?? name)
  const words = [...given].flatMap(([name, value]) => (isTouched(name) ? wordsIn(value) : []))
  await believe(host, words, reason)
}

async function believe(host: Host, words: readonly string[], reason: Unknown): Promise<void> {
  if (!host.isOverlay) return
  const effects = [{ kind: 'taint', words, reason } as const]
  await host.apply({ summary: 'unknown', script: ':', effects })
}

function renderArguments(module: Module, task: Task, scope: VariableScope) {
  const given = new Map<string, Value>()
  const raw = new Map<string, Value>()
  const take = (name: string, value: Value): void => {
    const known = module.aliases?.[name] ?? name
    if (module.rawParams?.includes(known) === true) {
      raw.set(known, value)
      given.set(name, '')
      return
    }
    const rendered = render(value, scope.context)
    if (rendered !== OMIT) given.set(name, rendered)
  }
  const defaults = defaultsOf(task, module, (value) => render(value, scope.context))
  for (const [name, value] of defaults) if (!isGiven(task, module, name)) take(name, value)
  for (const [name, value] of wholeArguments(task, scope)) {
    if (!isGiven(task, module, name)) take(name, value)
  }
  for (const [name, { value, at }] of task.args.named) {
    // Names of facts may be templates, as authors write them.
    const isTemplate = module.isOpen === true && name.includes('{{')
    take(isTemplate ? str(render(authored(name, at), scope.context)) : name, value)
  }
  if (task.args.free !== undefined && module.freeForm !== undefined) {
    take(module.freeForm, task.args.free.value)
  }
  return { given, raw }
}

/** The arguments of `args: "{{ dict }}"`. */
function wholeArguments(task: Task, scope: VariableScope): ReadonlyMap<string, Value> {
  const { whole } = task.args
  if (whole === undefined) return new Map()
  const rendered = render(whole.value, scope.context)
  if (rendered instanceof Unknown) throw new UnknownUsed(rendered)
  if (rendered === OMIT) return new Map()
  if (isDict(rendered)) return asVariables(rendered)
  throw new ClusterError(
    'MODULE_ARGUMENT',
    `the arguments of ${task.action.value} are not a dict`,
    {
      where: whole.at,
      hint: 'write them as a mapping below the module',
    },
  )
}
