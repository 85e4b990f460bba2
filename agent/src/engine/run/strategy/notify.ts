// Checks the names that a task notifies against the existing handlers.

import { ClusterError } from '../../../shared/errors.ts'
import { nearest } from '../../../shared/value/did-you-mean.ts'
import { str } from '../../../shared/value/python.ts'
import { Template, Undefined } from '../../../shared/value/value.ts'
import { warn } from '../../../shared/warnings.ts'
import { prefixed } from '../../playbook/handlers.ts'
import { listOf } from '../../playbook/inherit.ts'
import type { Task } from '../../playbook/model.ts'
import type { HandlerNames } from '../../playbook/steps.ts'
import type { VariableScope } from '../../vars/scope.ts'

/**
 * PLAYBOOK_SHAPE when a name is that of no handler of the play: the change would never be acted
 * upon. Handlers whose names are templates may be any.
 */
export function missingHandler(
  handlers: readonly Task[],
  task: Task,
  names: readonly string[],
  isIgnored = false,
): ClusterError | undefined {
  const known = new Set<string>()
  for (const handler of handlers) {
    for (const keyword of ['name', 'listen']) {
      for (const { value } of listOf(handler.keywords.get(keyword))) {
        if (value instanceof Template) return undefined
        if (typeof value === 'string') for (const each of prefixed(handler, value)) known.add(each)
      }
    }
  }
  const missing = names.find((name) => !known.has(name))
  if (missing === undefined) return undefined
  if (isIgnored) {
    warn(`there is no handler ${missing}`, task.at)
    return undefined
  }
  const close = nearest(missing, known)
  return new ClusterError('PLAYBOOK_SHAPE', `there is no handler ${missing}`, {
    where: task.keywords.get('notify')?.at ?? task.at,
    hint: close === undefined ? 'add it under handlers' : `did you mean ${close}?`,
  })
}

/** What a handler answers to. A name that needs an undefined variable answers to nothing. */
export function namesOfHandler(handler: Task, scope: () => VariableScope): HandlerNames {
  const texts = (keyword: string): string[] =>
    listOf(handler.keywords.get(keyword)).flatMap(({ value }) => {
      const rendered = value instanceof Template ? scope().renderMembers(value) : value
      return rendered instanceof Undefined ? [] : [rendered].flat().map((each) => str(each))
    })
  const withRole = (name: string): string[] => prefixed(handler, name)
  return { names: texts('name').flatMap(withRole), listen: texts('listen').flatMap(withRole) }
}
