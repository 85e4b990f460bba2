// Evaluates conditions: `when`, `until`, `changed_when`, `failed_when` and those of assert. In
// `"{{ rule }}"` the variable may hold the text of a condition. That is evaluated only if an author
// wrote it, so text from a host never becomes code.

import { ClusterError, type Position } from '../../shared/errors.ts'
import { truth as isTrue, repr } from '../../shared/value/python.ts'
import { Template, Unknown, type Value } from '../../shared/value/value.ts'
import type { Task } from '../playbook/model.ts'
import { evaluate, isWrapped, truth3 } from '../template/template.ts'
import type { VariableScope } from './scope.ts'
import { isMadeByHost } from './untrusted.ts'

type Truth = boolean | Unknown

/** These need no evaluation, so they may come from anywhere. */
const TRUE_TEXT = /^\s*(true|yes)\s*$/i
const FALSE_TEXT = /^\s*(false|no|)\s*$/i

/** A condition's truth; a list is true when all its members are. */
export function truth(condition: Value, scope: VariableScope, task: Task): Truth {
  return evaluated(condition, scope, task, false)
}

/** The same for `that` of assert, where a variable may also hold a list of conditions. */
export function asserted(condition: Value, scope: VariableScope, task: Task): Truth {
  return evaluated(condition, scope, task, true)
}

function evaluated(condition: Value, scope: VariableScope, task: Task, takesList: boolean): Truth {
  if (Array.isArray(condition)) {
    return allTrue(condition, (each) => evaluated(each, scope, task, takesList))
  }
  if (typeof condition === 'string') return ofText(condition, condition, task.at, scope, task)
  if (!(condition instanceof Template)) return ofValue(condition)
  const { source, origin } = condition
  if (!isWrapped(source)) return truth3(source, origin, scope.context)
  const value = evaluate(source, origin, scope.context)
  return allTrue(takesList && Array.isArray(value) ? value : [value], (each) =>
    typeof each === 'string' ? ofText(each, condition, origin, scope, task) : ofValue(each),
  )
}

const ofValue = (value: Value): Truth => (value instanceof Unknown ? value : isTrue(value))

/**
 * Whether a text may be evaluated. `from` is the template that gave it, or the text itself for an
 * argument that was not written as a template, or that `module: "{{ dict }}"` gave.
 */
export function isTrusted(text: string, from: Value, scope: VariableScope, task: Task): boolean {
  const source = from instanceof Template ? from : (task.args.whole?.value ?? null)
  return !isMadeByHost(source, scope, task) && scope.isAuthored(text)
}

function ofText(text: string, from: Value, at: Position, scope: VariableScope, task: Task): Truth {
  if (TRUE_TEXT.test(text)) return true
  if (FALSE_TEXT.test(text)) return false
  if (isTrusted(text, from, scope, task)) return truth3(text, at, scope.context)
  const what = from instanceof Template ? repr(from.source.trim()) : 'the condition'
  throw new ClusterError('TEMPLATE_REFUSED', `${what} gives text that no author wrote as such`, {
    where: at,
    hint: 'write the condition without braces; text from hosts and lookups is never evaluated',
  })
}

function allTrue(conditions: readonly Value[], test: (condition: Value) => Truth): Truth {
  let unknown: Unknown | undefined
  for (const condition of conditions) {
    const value = test(condition)
    if (value === false) return false
    if (value !== true) unknown ??= value
  }
  return unknown ?? true
}
