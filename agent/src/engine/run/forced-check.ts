// A task with `check_mode: true` is only predicted, also in a real run. It changes neither the host
// nor a dry run's picture of it, and in a real run its result is never unknown.

import { type Dict, findUnknown, isDict, Unknown, type Value } from '../../shared/value/value.ts'
import type { Module, Outcome } from '../modules/common/module.ts'
import type { Task } from '../playbook/model.ts'
import { keywordTruth } from '../vars/render-keyword.ts'
import type { VariableScope } from '../vars/scope.ts'
import { dictOf } from './events/result.ts'
import type { Attempt } from './module-run.ts'

const REAL_RUN: ReadonlyMap<string, Value> = new Map([['ansible_check_mode', false]])

/** Whether the task is in check mode even in a real run. */
export function isForcedCheck(task: Task, scope: VariableScope): boolean {
  return task.keywords.has('check_mode') && keywordTruth(task, 'check_mode', scope.with(REAL_RUN))
}

/** The result of a command that is not run. */
export function notRun({ result, unrun }: Outcome): Attempt {
  const changed = unrun?.isChanged === true
  const msg = 'Command would have run if not in check mode'
  const fields = dictOf({ ...result, ...unrun?.result, changed, msg })
  return { kind: 'known', status: changed ? 'changed' : 'skipped', fields, diffs: [] }
}

/** As in Ansible, a change that is in doubt counts as one, and other doubts skip the task. */
export function withoutUnknowns(attempt: Attempt, module: Module): Attempt {
  const diffs = (attempt.diffs ?? []).filter(
    ({ before, after }) => !(before instanceof Unknown || after instanceof Unknown),
  )
  if (attempt.kind === 'known') return { ...attempt, fields: knownPart(attempt.fields), diffs }
  const changed = module.effect === 'changes'
  const fields = dictOf({ changed, msg: attempt.unknown.reason })
  return { kind: 'known', status: changed ? 'changed' : 'skipped', fields, diffs }
}

function knownPart(fields: Dict): Dict {
  const kept: Dict = new Map()
  for (const [name, value] of fields) {
    if (findUnknown(value) === undefined) kept.set(name, value)
    else if (isDict(value)) kept.set(name, knownPart(value))
  }
  return kept
}
