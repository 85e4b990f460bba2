// Keywords of a task as values: rendered for a host when they are needed.
import { ClusterError } from '../../shared/errors.ts'
import { truth as isTrue, str } from '../../shared/value/python.ts'
import { OMIT, Unknown, type Value } from '../../shared/value/value.ts'
import type { Placed, Task } from '../playbook/model.ts'
import { render } from '../template/template.ts'
import { truth } from './conditions.ts'
import type { VariableScope } from './scope.ts'

/** A keyword, rendered. `omit` gives the inherited value, or undefined as if it were not written. */
export function keywordValue(placed: Placed | undefined, scope: VariableScope): Value | undefined {
  if (placed === undefined) return undefined
  const value = render(placed.value, scope.context)
  return value === OMIT ? keywordValue(placed.outer, scope) : value
}

/** A keyword that is a text, rendered; undefined if it is not given or has no value. */
export function keywordText(placed: Placed | undefined, scope: VariableScope): string | undefined {
  const value = keywordValue(placed, scope)
  return value === undefined || value === null ? undefined : str(value)
}

/** A keyword that is a number, rendered. */
export function keywordNumber(task: Task, name: string, scope: VariableScope): number | undefined {
  const placed = task.keywords.get(name)
  const text = keywordText(placed, scope)
  if (text === undefined) return undefined
  const value = Number(text)
  if (Number.isFinite(value)) return value
  throw new ClusterError('TEMPLATE_TYPE', `${name} is not a number`, {
    where: placed?.at,
    hint: `give ${name} a number`,
  })
}

/** A boolean keyword of a task, rendered. */
export function keywordTruth(
  task: Task,
  name: string,
  scope: VariableScope,
  otherwise = false,
): boolean {
  const placed = task.keywords.get(name)
  if (placed === undefined) return otherwise
  if (typeof placed.value === 'boolean') return placed.value
  const value = keywordValue(placed, scope)
  if (value === undefined) return otherwise
  if (value instanceof Unknown) return true
  return typeof value === 'string' ? isYes(value) : isTrue(value)
}

/** Whether a text is one of YAML's and Ansible's words for true. */
export function isYes(text: string): boolean {
  return /^(yes|true|on|1|y|t)$/i.test(text.trim())
}

/** Evaluates no_log. If that fails, the output is hidden. */
export function isHidden(task: Task, scope: VariableScope): boolean {
  try {
    return keywordTruth(task, 'no_log', scope)
  } catch {
    return true
  }
}

/** All conditions of the task and of what it stands in. */
export function judge(task: Task, scope: VariableScope): boolean | Unknown {
  let unknown: Unknown | undefined
  for (const { value } of task.whens) {
    const verdict = truth(value, scope, task)
    if (verdict === false) return false
    if (verdict instanceof Unknown) unknown ??= verdict
  }
  return unknown ?? true
}
