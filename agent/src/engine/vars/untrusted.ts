// Decides whether a value may contain data from a host; such file names are confined to the
// playbook's folders. It follows the variables in templates, transitively.

import { Template, type Value } from '../../shared/value/value.ts'
import type { Placed, Task } from '../playbook/model.ts'
import { climbsIn, type HostInfluence } from '../playbook/sources.ts'
import { freeNames } from '../template/template.ts'
import type { Found } from './precedence.ts'
import type { VariableScope } from './scope.ts'

/** Names that lead to values of every kind, those of hosts among them. */
const DOORS: readonly string[] = ['hostvars', 'ansible_facts', 'vars']

const FROM_HOSTS: readonly string[] = ['facts', 'registered variables']

/** It looks for no item, so that a receipt does not depend on the value. */
export const definitionOf = (name: string, scope: VariableScope): Found | undefined =>
  scope.find(name, '')

/** `task` is where a loop variable comes from. */
export function isMadeByHost(value: Value, scope: VariableScope, task?: Task): boolean {
  const seen = new Set<string>()
  const visit = (part: Value): boolean => {
    if (Array.isArray(part)) return part.some(visit)
    if (part instanceof Map) return [...part.values()].some(visit)
    if (!(part instanceof Template)) return false
    // lookup('vars', ...) takes the name as a text.
    if (/\b(lookup|query|q)\s*\(\s*["'](ansible\.builtin\.)?vars/.test(part.source)) return true
    return [...freeNames(part.source, 'template')].some(named)
  }
  const named = (name: string): boolean => {
    if (seen.has(name)) return false
    seen.add(name)
    if (DOORS.includes(name)) return true
    const found = definitionOf(name, scope)
    if (found === undefined) return false
    if (found.isHostMade === true || FROM_HOSTS.includes(found.layer)) return true
    if (found.layer !== 'loop') return visit(found.value)
    if (task === undefined || task.keywords.get('register')?.value === name) return true
    return visit(task.keywords.get('loop')?.value ?? null)
  }
  return visit(value)
}

/** Undefined where no value of a host goes into the value. */
export function hostInfluence(
  value: Value,
  scope: VariableScope,
  task?: Task,
): HostInfluence | undefined {
  if (!isMadeByHost(value, scope, task)) return undefined
  const seen = new Set<string>()
  const count = (part: Value): number => {
    if (typeof part === 'string') return climbsIn(part)
    if (part instanceof Map) return count([...part.values()])
    if (Array.isArray(part))
      return part.reduce<number>((most, item) => Math.max(most, count(item)), 0)
    if (!(part instanceof Template)) return 0
    const names = [...freeNames(part.source, 'template')]
    return names.reduce((sum, name) => sum + named(name), climbsIn(part.source))
  }
  const named = (name: string): number => {
    if (seen.has(name) || DOORS.includes(name)) return 0
    seen.add(name)
    const found = definitionOf(name, scope)
    if (found === undefined || found.isHostMade === true || FROM_HOSTS.includes(found.layer))
      return 0
    return count(found.layer === 'loop' ? (task?.keywords.get('loop')?.value ?? null) : found.value)
  }
  return { authoredClimbs: count(value) }
}

/** Arguments that name a file of the controller; `dest` does so for fetch and synchronize. */
const FILE_ARGUMENTS = ['src', 'file', 'dir', 'cmd']

const valuesOf = (all: (Placed | undefined)[]): Value[] => all.map((each) => each?.value ?? null)

/** The same for the file names among the arguments of a task. */
export function argumentInfluence(task: Task, scope: VariableScope): HostInfluence | undefined {
  const { named, free, whole } = task.args
  if (!isMadeByHost(valuesOf([...named.values(), free, whole]), scope, task)) return undefined
  const names = ['fetch', 'synchronize'].includes(task.action.value)
    ? ['src', 'dest']
    : FILE_ARGUMENTS
  const files = valuesOf([...names.map((name) => named.get(name)), free, whole])
  // Where only other arguments hold a host's values, every `..` in the name is the author's.
  const isDefaulted = task.keywords.has('module_defaults')
  return hostInfluence(files, scope, task) ?? { authoredClimbs: isDefaulted ? 0 : Infinity }
}
