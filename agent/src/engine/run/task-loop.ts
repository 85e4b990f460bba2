// The keywords that repeat or evaluate a task: loop, when, until, changed_when and failed_when.
import { asLimitError, ClusterError, isPosition, withWhere } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { str, UnknownUsed } from '../../shared/value/python.ts'
import { isDict, Template, Unknown, type Value } from '../../shared/value/value.ts'
import { warn } from '../../shared/warnings.ts'
import { type Task, taskTitle } from '../playbook/model.ts'
import { render } from '../template/template.ts'
import { truth } from '../vars/conditions.ts'
import { type LoopControl, loopControl, loopItems, loopVariables } from '../vars/loop-items.ts'
import { isHidden, judge, keywordNumber, keywordTruth } from '../vars/render-keyword.ts'
import type { VariableScope } from '../vars/scope.ts'
import {
  combineItems,
  dictOf,
  type TaskResult,
  unknownResult,
  withDiff,
  withFlags,
} from './events/result.ts'
import type { LoopRecord } from './journal-loop.ts'
import type { Attempt } from './module-run.ts'
import { TaskTimeout } from './task-timeout.ts'

/** What a task needs from the run around it. */
export interface TaskEnvironment {
  readonly task: Task
  readonly host: string
  readonly isCheck: boolean
  /** A scope with loop variables on top. */
  scope(special: ReadonlyMap<string, Value>): VariableScope
  /** The same for the items of a loop, which do not see how the host is reached. */
  bareScope(special: ReadonlyMap<string, Value>): VariableScope
  /** The loop's journal: it restores finished items and records new ones. */
  readonly loop: LoopRecord
  /** Called for each finished item and each retry, for the live view. */
  progress(note: { kind: 'item' | 'retry'; result: TaskResult; left: number }): void
  /** Runs the module, or the play's own action, once. */
  attempt(scope: VariableScope, special: ReadonlyMap<string, Value>): Promise<Attempt>
  /** Repeats what stopped for facts or for other hosts, once those are there. */
  settle<T>(step: () => T | Promise<T>): Promise<T>
}

const RETRIES_DEFAULT = 3
const DELAY_DEFAULT_SECONDS = 5

export async function runTaskLoop(environment: TaskEnvironment): Promise<TaskResult> {
  const { task } = environment
  if (!task.keywords.has('loop')) return runOnce(environment, new Map())
  const { loop } = environment
  const items =
    loop.items() ??
    (await environment.settle(() => loopItems(task, (special) => environment.bareScope(special))))
  const scope = environment.scope(new Map())
  if (items instanceof Unknown) return unknownResult(items, keywordTruth(task, 'no_log', scope))
  if (items === undefined) return runOnce(environment, new Map())
  const control = loopControl(task, scope)
  loop.begin(items)
  const results: TaskResult[] = []
  for (const [index, item] of items.entries()) {
    const done = loop.done(index)
    if (done !== undefined) {
      results.push(done)
      if (done.status === 'unreachable' || (await isBreak(environment, control, items, results)))
        break
      continue
    }
    const variables = loopVariables(control, items, index)
    const special = withLast(task, variables, results)
    if (index > 0 && control.pauseSeconds > 0) {
      await pause(systemClock, control.pauseSeconds * 1000)
    }
    const result = await runItem(environment, special)
    const label =
      control.label === undefined ? item : labelOf(control.label, environment.scope(special))
    const named = { ...result, item: { label }, value: withLoop(result.value, variables) }
    results.push(named)
    loop.finish(index, named)
    environment.progress({ kind: 'item', result: named, left: items.length - index - 1 })
    // A host that has gone is not waited for again with each item.
    if (result.status === 'unreachable' || (await isBreak(environment, control, items, results)))
      break
  }
  const combined = combineItems(results)
  return results.length > 0
    ? combined
    : { ...combined, isNoLog: keywordTruth(task, 'no_log', scope) }
}

/** Whether `break_when` ends the loop after the last of the results. */
async function isBreak(
  environment: TaskEnvironment,
  control: LoopControl,
  items: readonly Value[],
  results: readonly TaskResult[],
): Promise<boolean> {
  const { breakWhen } = control
  const last = results.at(-1)
  if (breakWhen === undefined || last === undefined) return false
  const own = loopVariables(control, items, results.length - 1)
  const special = withRegister(environment.task, own, last)
  const test = () => truth(breakWhen, environment.scope(special), environment.task)
  return (await environment.settle(test)) === true
}

/** The mistake of one item is that item's failure; the others are still done. */
async function runItem(
  environment: TaskEnvironment,
  special: ReadonlyMap<string, Value>,
): Promise<TaskResult> {
  const { task, host } = environment
  try {
    return await runOnce(environment, special)
  } catch (error) {
    return errorResult(error, task, host, isHidden(task, environment.scope(special)))
  }
}

function labelOf(label: Value, scope: VariableScope): Value {
  return render(label, scope.context)
}

/** The result of an item holds the item, its index and the other variables of the loop. */
function withLoop(value: Value, variables: ReadonlyMap<string, Value>): Value {
  if (!isDict(value)) return value
  // `ansible_loop` may list all items, which every result would repeat.
  return new Map([...value, ...[...variables].filter(([name]) => name !== 'ansible_loop')])
}

/** One run: conditions, then the module, as often as until wants it. */
async function runOnce(
  environment: TaskEnvironment,
  special: ReadonlyMap<string, Value>,
): Promise<TaskResult> {
  const { task } = environment
  const verdict = await environment.settle(() => judge(task, environment.scope(special)))
  const scope = environment.scope(special)
  const isNoLog = keywordTruth(task, 'no_log', scope)
  if (verdict instanceof Unknown) return unknownResult(verdict, isNoLog)
  if (!verdict) return skipped(task, scope, isNoLog)
  const until = task.keywords.get('until')
  const tries = 1 + retries(task, scope)
  if (tries === 1) return attemptOnce(environment, special, isNoLog, undefined)
  for (let attempt = 1; ; attempt += 1) {
    const result = await attemptOnce(environment, special, isNoLog, attempt)
    if (result.status === 'unknown' || result.status === 'unreachable') return result
    const after = withRegister(task, special, result)
    const isDone =
      until === undefined
        ? result.status !== 'failed'
        : await environment.settle(() => truth(until.value, environment.scope(after), task))
    if (isDone instanceof Unknown) return unknownResult(isDone, isNoLog)
    if (isDone) return result
    if (attempt === tries) return givenUp(result, attempt - 1)
    environment.progress({ kind: 'retry', result, left: tries - attempt })
    const delay = keywordNumber(task, 'delay', scope) ?? DELAY_DEFAULT_SECONDS
    if (delay > 0 && !environment.isCheck) await pause(systemClock, delay * 1000)
  }
}

/** Ansible counts the first try apart when all have failed: attempts is the number of retries. */
function givenUp(result: TaskResult, attempts: number): TaskResult {
  const value = isDict(result.value)
    ? new Map(result.value).set('failed', true).set('attempts', attempts)
    : result.value
  // failed_when has the last word on what becomes of the task.
  const isSaidFine = isDict(result.value) && result.value.get('failed_when_result') === false
  return { ...result, status: isSaidFine ? result.status : 'failed', attempts, value }
}

function withAttempts(value: Value, attempts: number): Value {
  return isDict(value) ? new Map(value).set('attempts', attempts) : value
}

function retries(task: Task, scope: VariableScope): number {
  const otherwise = task.keywords.has('until') ? RETRIES_DEFAULT : 0
  return Math.max(0, Math.trunc(keywordNumber(task, 'retries', scope) ?? otherwise))
}

function skipped(task: Task, scope: VariableScope, isNoLog: boolean): TaskResult {
  const condition = task.whens.find(({ value }) => truth(value, scope, task) === false)?.value
  const shown = condition instanceof Template ? condition.source : false
  const value = dictOf({
    changed: false,
    skipped: true,
    skip_reason: 'Conditional result was False',
    false_condition: shown,
  })
  return { status: 'skipped', isIgnored: false, value, diffs: [], isNoLog }
}

async function attemptOnce(
  environment: TaskEnvironment,
  special: ReadonlyMap<string, Value>,
  isNoLog: boolean,
  attempts: number | undefined,
): Promise<TaskResult> {
  const bare = await bareAttempt(environment, special, isNoLog)
  // changed_when and failed_when see the count too.
  const base =
    attempts === undefined ? bare : { ...bare, attempts, value: withAttempts(bare.value, attempts) }
  if (['unknown', 'unreachable', 'skipped'].includes(base.status)) return base
  return environment.settle(() => applyResultConditions(environment, special, base))
}

/** What went wrong on the host while the module ran is its result, which `until` may try again. */
const HOST_FAULTS: readonly string[] = ['TASK_FAILED', 'HOST_STATE', 'TIMEOUT', 'BECOME']

async function bareAttempt(
  environment: TaskEnvironment,
  special: ReadonlyMap<string, Value>,
  isNoLog: boolean,
): Promise<TaskResult> {
  const { task, host } = environment
  try {
    const attempt = await environment.settle(() =>
      environment.attempt(environment.scope(special), special),
    )
    if (attempt.kind === 'unknown') {
      return { ...unknownResult(attempt.unknown, isNoLog), diffs: attempt.diffs ?? [] }
    }
    const { status, fields, diffs, error } = attempt
    const value = withDiff(withFlags(fields, status), diffs)
    const warnings = fields.get('warnings')
    if (Array.isArray(warnings) && !isNoLog) for (const each of warnings) warn(str(each), task.at)
    const told = error === undefined ? {} : { error }
    return { status, isIgnored: false, value, diffs, isNoLog, ...told }
  } catch (error) {
    if (!(error instanceof ClusterError) || !HOST_FAULTS.includes(error.code)) throw error
    return errorResult(error, task, host, isNoLog)
  }
}

/** changed_when and failed_when see the result under the register's name. */
function applyResultConditions(
  environment: TaskEnvironment,
  special: ReadonlyMap<string, Value>,
  base: TaskResult,
): TaskResult {
  const { task } = environment
  const changedWhen = task.keywords.get('changed_when')
  const failedWhen = task.keywords.get('failed_when')
  let result = base
  if (changedWhen !== undefined) {
    const scope = environment.scope(withRegister(task, special, result))
    const isChanged = truth(changedWhen.value, scope, task)
    result = setFlag(result, 'changed', isChanged)
  }
  if (failedWhen !== undefined) {
    const scope = environment.scope(withRegister(task, special, result))
    const isFailed = truth(failedWhen.value, scope, task)
    result = setFlag(result, 'failed', isFailed)
  }
  return result
}

function setFlag(
  result: TaskResult,
  flag: 'changed' | 'failed',
  value: boolean | Unknown,
): TaskResult {
  if (value instanceof Unknown)
    return { ...unknownResult(value, result.isNoLog), diffs: result.diffs }
  const dict = isDict(result.value) ? new Map(result.value).set(flag, value) : result.value
  if (flag === 'failed' && isDict(dict)) dict.set('failed_when_result', value)
  const changed = isDict(dict) && dict.get('changed') === true
  const failed = isDict(dict) && dict.get('failed') === true
  const status = failed ? 'failed' : changed ? 'changed' : 'ok'
  return { ...result, status, value: dict }
}

function withRegister(task: Task, special: ReadonlyMap<string, Value>, result: TaskResult) {
  const extended = new Map(special)
  const name = task.keywords.get('register')?.value
  if (typeof name === 'string') extended.set(name, result.value)
  return extended
}

/** An item sees what the last one before it that was not skipped has left in the register. */
function withLast(
  task: Task,
  special: ReadonlyMap<string, Value>,
  results: readonly TaskResult[],
): ReadonlyMap<string, Value> {
  const last = results.findLast(({ status }) => status !== 'skipped')
  // What an include brings sees the variables of its loop, and those alone.
  return last === undefined || task.around !== undefined
    ? special
    : withRegister(task, special, last)
}

/** Nothing can be done on the host, by any task. */
const LOST: ReadonlySet<string> = new Set(['UNREACHABLE', 'HOST_KEY', 'LEASE'])

/** Errors that got a place on their way have the first one behind them. */
function unknownBehind(error: unknown): Unknown | undefined {
  for (let each = error; each instanceof Error; each = each.cause) {
    if (each instanceof UnknownUsed) return each.unknown
  }
  return undefined
}

/** Converts a task's error to a result, with the error's location or else the task's. */
export function errorResult(
  error: unknown,
  task: Task,
  host: string,
  isNoLog: boolean,
): TaskResult {
  const unknown = unknownBehind(error)
  if (unknown !== undefined) return unknownResult(unknown, isNoLog)
  const placed = withWhere(asLimitError(error), { host, task: taskTitle(task) })
  if (!(placed instanceof ClusterError)) throw error
  const isLost = LOST.has(placed.code)
  const where = placed.where !== undefined && isPosition(placed.where) ? placed.where : undefined
  const fields: Record<string, unknown> = { msg: placed.message, changed: false }
  if (isLost) fields['unreachable'] = true
  else fields['failed'] = true
  if (error instanceof TaskTimeout) fields['timedout'] = { period: error.seconds }
  if (placed.hint !== undefined) fields['hint'] = placed.hint
  if (where !== undefined) fields['where'] = `${where.file}:${where.line}:${where.column}`
  return {
    status: isLost ? 'unreachable' : 'failed',
    isIgnored: false,
    value: dictOf(fields),
    diffs: [],
    isNoLog,
    error: placed,
  }
}
