// What the order of a play needs to know about a single task.
import { isDict } from '../../../shared/value/value.ts'
import { comparePaths, type Task } from '../../playbook/model.ts'
import type { Outcome } from '../../playbook/steps.ts'

export function isSame(a: Task | undefined, b: Task): boolean {
  return a !== undefined && comparePaths(a.path, b.path) === 0
}

export function isFlush(task: Task): boolean {
  return task.action.value === 'meta' && task.args.free?.value === 'flush_handlers'
}

/** `run_once` on an include alone: only the first host runs the tasks that it brings. */
export function isIncludeForOne({ around, args }: Task): boolean {
  const apply = args.named.get('apply')?.value
  return around?.keywords.has('run_once') === false && !(isDict(apply) && apply.has('run_once'))
}

/** The outcome of a `run_once` task for the other hosts, which notify no handlers. */
export function sharedOutcome<R>(task: Task, outcome: Outcome<R>): Outcome<R> {
  return { ...outcome, notify: [], ...(isIncludeForOne(task) ? { included: [] } : {}) }
}
