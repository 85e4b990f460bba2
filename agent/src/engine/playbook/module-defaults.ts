// module_defaults: default arguments for the tasks that use a module.

import { ClusterError } from '../../shared/errors.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import { keyText } from '../../shared/value/plain-json.ts'
import { isDict, Template, type Value } from '../../shared/value/value.ts'
import type { YamlNode } from '../../shared/yaml/node.ts'
import { canonicalName, checkNames } from '../modules/common/arguments.ts'
import type { Module } from '../modules/common/module.ts'
import { findModule, MODULES } from '../modules/index.ts'
import type { Placed, Task } from './model.ts'
import { isLikelyTypo } from './unsupported/gaps.ts'

/** Groups are of modules that are in other collections: there is nothing that they could reach. */
const GROUP = /^group\//

/** Refuses modules and arguments that there are none of, at their places. */
export function checkDefaults(node: YamlNode): void {
  if (node.kind === 'sequence') for (const item of node.items) checkDefaults(item)
  if (node.kind !== 'mapping') return
  for (const { key, value } of node.entries) {
    if (GROUP.test(key.text)) continue
    const module = findModule(key.text)
    if (module === undefined) {
      // A task with that module is reported by itself.
      if (!isLikelyTypo(key.text, MODULES.keys())) continue
      const close = nearest(key.text, MODULES.keys())
      throw new ClusterError('MODULE_UNKNOWN', `there is no module ${key.text}`, {
        where: key.at,
        hint: close === undefined ? 'see: cluster-os doc' : `did you mean ${close}?`,
      })
    }
    for (const argument of value.kind === 'mapping' ? value.entries : []) {
      const mistake = checkNames(module, [argument.key.text]).find(({ name }) => name !== undefined)
      if (mistake === undefined) continue
      const { message, hint } = mistake
      throw new ClusterError('MODULE_ARGUMENT', message, { where: argument.key.at, hint })
    }
  }
}

/** For a module that leaves its work to another, a template that names that one. */
const WORKERS: ReadonlyMap<string, string> = new Map([
  ['service', 'systemd'],
  ['package', "{{ ansible_pkg_mgr | default('apt') }}"],
])

/** The defaults of a task's module, above those of the module that does its work. */
export function defaultsOf(
  task: Task,
  module: Module,
  render: (value: Value) => Value,
): ReadonlyMap<string, Value> {
  const own = writtenDefaults(task, module, render)
  const source = task.keywords.has('module_defaults') ? WORKERS.get(module.name) : undefined
  const worker = source && findModule(keyText(render(new Template(source, task.at))))
  if (!worker) return own
  const names = new Set([...own.keys()].map((name) => canonicalName(module, name))).add(undefined)
  const more = [...writtenDefaults(task, worker, render)]
  return new Map([...more.filter(([name]) => !names.has(canonicalName(module, name))), ...own])
}

/** Defaults that are nearer to the task replace all outer ones for that module, as in Ansible. */
function writtenDefaults(
  task: Task,
  module: Module,
  render: (value: Value) => Value,
): ReadonlyMap<string, Value> {
  const given = task.keywords.get('module_defaults')?.value ?? null
  let found: ReadonlyMap<Value, Value> = new Map()
  for (const entry of Array.isArray(given) ? given : [given]) {
    const dict = entry instanceof Template ? render(entry) : entry
    if (!isDict(dict)) continue
    for (const [name, values] of dict) {
      if (findModule(keyText(name)) !== module) continue
      const rendered = values instanceof Template ? render(values) : values
      if (isDict(rendered)) found = rendered
    }
  }
  return new Map([...found].map(([name, value]) => [keyText(name), value]))
}

/** Arguments that are missing and that no default may give; an `unknown` one is the likely cause. */
export function checkMissing(task: Task, unknown?: ClusterError): void {
  const { module, args, action } = task
  if (module === undefined || args.whole !== undefined) return
  const names = [...args.named.keys()]
  if (args.free !== undefined && module.freeForm !== undefined) names.push(module.freeForm)
  const mistake = checkNames(module, names).find(({ name }) => name === undefined)
  if (mistake === undefined || mayHaveDefaults(task.keywords.get('module_defaults'), module)) return
  const { message, hint } = mistake
  throw unknown ?? new ClusterError('MODULE_ARGUMENT', message, { where: action.at, hint })
}

function mayHaveDefaults(placed: Placed | undefined, module: Module): boolean {
  if (placed !== undefined && WORKERS.has(module.name)) return true
  const value = placed?.value ?? null
  return (Array.isArray(value) ? value : [value]).some(
    (entry) =>
      entry instanceof Template ||
      (isDict(entry) && [...entry.keys()].some((name) => findModule(keyText(name)) === module)),
  )
}

/** Whether a task gives an argument, under whichever of its names. */
export function isGiven(task: Task, module: Module, name: string): boolean {
  const known = canonicalName(module, name)
  if (task.args.free !== undefined && module.freeForm === known) return true
  return [...task.args.named.keys()].some((each) => canonicalName(module, each) === known)
}
