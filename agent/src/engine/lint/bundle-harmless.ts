// Finds the uses of `run_once` and of local tasks that are safe on members. A member is its own
// controller and the only host of its play, so such a task runs on each member. That is harmless if
// the task changes nothing, and does not choose a value that all hosts must share.
import { dirname, resolve } from 'node:path'
import type { MappingNode, YamlNode } from '../../shared/yaml/node.ts'
import { actionName } from '../playbook/action.ts'
import {
  type ActionView,
  argumentNames,
  argumentText,
  entryOf,
  scalarOf,
  type TaskView,
  tasksOf,
} from './model.ts'

/** The role's YAML files, by path. */
export type Trees = ReadonlyMap<string, YamlNode>

interface Mode {
  readonly isOnce: boolean
  readonly isLocal: boolean
}

const CHECKS = ['assert', 'debug', 'fail', 'include_vars', 'pause', 'validate_argument_spec']
const READERS = ['stat', 'slurp', 'find']
const LOCALHOST = /^(?:localhost|127\.0\.0\.1|::1)$/
const OWN_HOST = /^\{\{\s*inventory_hostname\s*\}\}$/
const IN_BUNDLE = /^["']?\{\{\s*(?:role_path|playbook_dir)\s*\}\}(?!.*\.\.)/
const SWITCHES = ['run_once', 'delegate_facts', 'any_errors_fatal']
/** A file may include itself. */
const MAX_DEPTH = 5

/** Whether a keyword that concerns other hosts is safe in this play, role, block or task. */
export function isHarmless(keyword: string, node: MappingNode, trees: Trees): boolean {
  const value = scalarOf(entryOf(node, keyword)?.value)
  if (SWITCHES.includes(keyword) && value?.value === false) return true
  if (keyword === 'delegate_to' && OWN_HOST.test(value?.text ?? '')) return true
  const mode = modeOf(node, { isOnce: false, isLocal: false })
  const isLocal = mode.isLocal && ['delegate_to', 'local_action'].includes(keyword)
  return (keyword === 'run_once' || isLocal) && allRead(node, mode, trees, 0)
}

function modeOf(node: MappingNode, outer: Mode): Mode {
  const once = entryOf(node, 'run_once')
  const host = scalarOf(entryOf(node, 'delegate_to')?.value)?.text ?? ''
  return {
    isOnce: once === undefined ? outer.isOnce : scalarOf(once.value)?.value !== false,
    isLocal: outer.isLocal || LOCALHOST.test(host) || entryOf(node, 'local_action') !== undefined,
  }
}

/** `list`: one task, or a list of them. */
function allRead(list: YamlNode, outer: Mode, trees: Trees, depth: number): boolean {
  if (depth > MAX_DEPTH) return false
  const items = list.kind === 'sequence' ? list.items : [list]
  return items.every((item) => {
    const [task] = tasksOf(item, false)
    if (task === undefined) return false
    const mode = modeOf(task.node, outer)
    const inner = innerLists(task, trees)
    if (inner !== undefined) return inner.every((each) => allRead(each, mode, trees, depth + 1))
    const action = task.action ?? localAction(task.node)
    return action !== undefined && onlyReads(action, mode)
  })
}

/** The tasks of a block, or of a file that is named literally. */
function innerLists({ node, isBlock, action }: TaskView, trees: Trees): YamlNode[] | undefined {
  if (isBlock)
    return ['block', 'rescue', 'always'].flatMap((key) => entryOf(node, key)?.value ?? [])
  if (action?.name !== 'import_tasks' && action?.name !== 'include_tasks') return undefined
  const name = argumentText(action, 'file') ?? action.free ?? ''
  const tree = trees.get(resolve(dirname(node.at.file), name))
  return tree && [tree]
}

function localAction(node: MappingNode): ActionView | undefined {
  const entry = entryOf(node, 'local_action')
  if (entry === undefined) return undefined
  const { key, value } = entry
  const named = value.kind === 'mapping' ? value.entries : []
  const args = new Map(named.map((each) => [each.key.text, each.value]))
  const [, name = '', free] =
    /^(\S*)\s*(.+)?$/s.exec(scalarOf(args.get('module') ?? value)?.text ?? '') ?? []
  // Without the spaces in a template, each argument is one word.
  const words = free?.replaceAll(/(?<=\{\{)\s+|\s+(?=\}\})/g, '')
  return { key, name: actionName(name), module: undefined, value, args, free: words }
}

function onlyReads(action: ActionView, { isOnce, isLocal }: Mode): boolean {
  const { name } = action
  if (CHECKS.includes(name)) return true
  // With run_once, a template could give each member another value, such as a random password.
  if (name === 'set_fact') return !isOnce || !hasTemplate(action)
  if (!isLocal) return false
  const given = argumentNames(action)
  if (name === 'wait_for') return !given.has('path') && (given.has('host') || !given.has('port'))
  // The bundle is all that a member has of the author's machine.
  const path = ['path', 'paths', 'src'].map((key) => argumentText(action, key)).find(Boolean)
  return READERS.includes(name) && IN_BUNDLE.test(path ?? '')
}

function hasTemplate({ value, args }: ActionView): boolean {
  const within = (node: YamlNode): boolean => {
    if (node.kind === 'scalar') return /\{[{%]/.test(node.text)
    const members = node.kind === 'sequence' ? node.items : node.entries.map((each) => each.value)
    return members.some(within)
  }
  return [value, ...args.values()].some(within)
}
