// The `environment:` of a task, as its programs get it.

import { str } from '../../shared/value/python.ts'
import { isDict } from '../../shared/value/value.ts'
import { listOf } from '../playbook/inherit.ts'
import type { Task } from '../playbook/model.ts'
import { render } from '../template/template.ts'
import type { VariableScope } from './scope.ts'

/** `environment:` from the outside in; later ones win. */
export function environmentOf(task: Task, scope: VariableScope): Record<string, string> {
  const all: Record<string, string> = {}
  for (const { value } of listOf(task.keywords.get('environment'))) {
    const rendered = render(value, scope.context)
    for (const part of Array.isArray(rendered) ? rendered : [rendered]) {
      if (!isDict(part)) continue
      for (const [name, item] of part) if (typeof name === 'string') all[name] = str(item)
    }
  }
  return all
}
