// A task's action: which module, and its arguments as they were written. Names and values that
// need no host are checked here.

import { ClusterError, type Position } from '../../shared/errors.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import { keyText } from '../../shared/value/plain-json.ts'
import { authored, isDict, Template, type Value } from '../../shared/value/value.ts'
import type { MappingEntry, ScalarNode, YamlNode } from '../../shared/yaml/node.ts'
import { toValue } from '../../shared/yaml/value.ts'
import {
  type ArgumentMistake,
  checkNames,
  checkValue,
  isRawArgument,
} from '../modules/common/arguments.ts'
import type { Module } from '../modules/common/module.ts'
import { findModule, MODULES } from '../modules/index.ts'
import { META_WORDS, PLAY_ACTIONS } from './builtin-actions.ts'
import { parseKeyValues } from './key-value-args.ts'
import { type Level, namesAt } from './keywords.ts'
import type { Arguments, Placed, TaskNode } from './model.ts'
import { type Gap, isLikelyTypo } from './unsupported/gaps.ts'

/** Actions that Ansible has and that are refused by name. */
const UNSUPPORTED_ACTIONS: ReadonlyMap<string, string> = new Map([
  ['include', 'use include_tasks or import_tasks'],
])

/** Actions of the play itself that take a text without a name. */
const FREE_ACTIONS = ['meta', 'include_tasks', 'import_tasks']

interface ActionSource {
  readonly at: Position
  readonly actions: readonly { key: ScalarNode; value: YamlNode }[]
  readonly args: Placed | undefined
  readonly level: Level
}

/** Ansible's built-in modules that are not implemented, listed to distinguish them from typos. */
const MISSING_MODULES = new Set('debconf dnf5 expect mount_facts subversion sysvinit'.split(' '))

/** The short name of an action: fully qualified names of Ansible's own collection are cut. */
export function actionName(name: string): string {
  return name.replace(/^ansible\.(builtin|legacy)\./, '')
}

/** A name of a collection that is not Ansible's own: no slip, but perhaps nothing that is here. */
export function isOfCollection(name: string): boolean {
  return /^[a-z_]\w*(\.[a-z_]\w*){2,}$/.test(name) && name === actionName(name)
}

/** lint puts something in where this is missing, and reads on. */
export const NO_ACTION = 'this task has no action'

export function parseAction(
  source: ActionSource,
): Pick<TaskNode, 'action' | 'spelling' | 'args' | 'gaps'> {
  const [first, second] = source.actions
  if (first === undefined) {
    throw new ClusterError('PLAYBOOK_SHAPE', NO_ACTION, {
      where: source.at,
      hint: 'add a module, for instance "ping:"',
    })
  }
  if (second !== undefined) throw twoActions(source, first.key, second.key)
  const { key, value, name } =
    first.key.text === 'action' || first.key.text === 'local_action'
      ? oldSpelling(first)
      : { ...first, name: first.key.text }
  const action = { value: actionName(name), at: key.at }
  const module = findModule(name)
  const isMissing = module === undefined && !PLAY_ACTIONS.has(action.value)
  if (isMissing) {
    const error = unknownAction(key, name, source.level)
    const isTypo =
      isLikelyTypo(name, knownWords(source.level)) || UNSUPPORTED_ACTIONS.has(action.value)
    const gaps = [{ kind: 'module', name, error, isLikelyTypo: isTypo } as const]
    return { action, spelling: name, args: { named: new Map(), free: undefined }, gaps }
  }
  const args = withArgs(readArguments(module, action, value), source.args)
  if (module === undefined) {
    checkPlayAction(action, args)
    return { action, spelling: name, args, gaps: [] }
  }
  const gaps = checkArguments(module, action, args)
  return { action: { ...action, value: module.name }, spelling: name, args, gaps }
}

function knownWords(level: Level): string[] {
  return [...namesAt(level), ...MODULES.keys(), ...PLAY_ACTIONS.keys()]
}

/** `action: copy src=a dest=b`, or a mapping with the module among its arguments. */
function oldSpelling(entry: MappingEntry): MappingEntry & { readonly name: string } {
  const { key, value } = entry
  if (value.kind === 'mapping') {
    const named = value.entries.find((argument) => argument.key.text === 'module')
    const entries = value.entries
      .filter((argument) => argument !== named)
      .flatMap((each) =>
        each.key.text === 'args' && each.value.kind === 'mapping' ? each.value.entries : [each],
      )
    const name = named?.value.kind === 'scalar' ? named.value.text : ''
    if (named !== undefined && entries.length === 0) return oldSpelling({ key, value: named.value })
    return {
      key: { ...key, at: named?.value.at ?? key.at },
      name: moduleOf(name),
      value: { ...value, entries },
    }
  }
  const text = value.kind === 'scalar' ? value.text : ''
  const [, name = '', space = '', rest = ''] =
    /^((?:\{\{.*?\}\}|\S)+)(\s*)([\s\S]*)$/.exec(text) ?? []
  if (value.kind !== 'scalar' || name === '') {
    throw new ClusterError('PLAYBOOK_SHAPE', `${key.text} names no module`, {
      where: value.at,
      hint: `write the module first: "${key.text}: command ls"`,
    })
  }
  const at = { ...value.at, column: value.at.column + name.length + space.length }
  return {
    key: { ...key, at: value.at },
    name: moduleOf(name),
    value: { ...value, text: rest, value: rest, at },
  }
}

/** The fact that names the host's package manager: older roles write it for `package`. */
const PKG_MGR_FACT = /^\{\{\s*ansible_(?:pkg_mgr|facts(?:\.pkg_mgr|\[["']pkg_mgr["']\]))\s*\}\}$/

function moduleOf(name: string): string {
  return PKG_MGR_FACT.test(name) ? 'package' : name
}

function twoActions(source: ActionSource, first: ScalarNode, second: ScalarNode): ClusterError {
  // One of the two may be a mistyped keyword or module, a short name rather than a full one.
  const unknown = [first, second].filter(
    (key) => findModule(key.text) === undefined && !PLAY_ACTIONS.has(actionName(key.text)),
  )
  const odd = unknown.find((key) => !isOfCollection(key.text)) ?? unknown[0]
  if (odd !== undefined) return unknownAction(odd, odd.text, source.level)
  return new ClusterError(
    'PLAYBOOK_SHAPE',
    `a task does one thing: ${first.text} or ${second.text}`,
    {
      where: second.at,
      hint: 'make two tasks of it',
    },
  )
}

function unknownAction(key: ScalarNode, name: string, level: Level): ClusterError {
  const refused = UNSUPPORTED_ACTIONS.get(actionName(name))
  if (refused !== undefined) {
    return new ClusterError('KEYWORD_UNSUPPORTED', `${name} is not supported`, {
      where: key.at,
      hint: refused,
    })
  }
  if (name.includes('{{')) {
    return new ClusterError('KEYWORD_UNSUPPORTED', `a template cannot name the module: ${name}`, {
      where: key.at,
      hint: 'write one task for each module, with `when`',
    })
  }
  if (MISSING_MODULES.has(name.split('.').at(-1) ?? name)) {
    return new ClusterError('KEYWORD_UNSUPPORTED', `the module ${name} is not supported yet`, {
      where: key.at,
      hint: 'see: cluster-os doc; use command or shell instead',
    })
  }
  const close = nearest(name, knownWords(level))
  return new ClusterError('MODULE_UNKNOWN', `there is no module or keyword ${name}`, {
    where: key.at,
    hint: close === undefined ? 'see: cluster-os doc' : `did you mean ${close}?`,
  })
}

function readArguments(
  module: Module | undefined,
  action: Placed<string>,
  node: YamlNode,
): Arguments {
  if (node.kind === 'mapping') {
    const named = new Map<string, Placed>()
    for (const { key, value } of node.entries) {
      if (key.text === 'mode') refuseDecimalMode(value)
      const isRaw = module !== undefined && isRawArgument(module, key.text)
      named.set(key.text, {
        value: isRaw ? rawValue(value) : toValue(value, { templates: true }),
        at: placeOf(value, key),
        nameAt: key.at,
      })
    }
    return { named, free: undefined }
  }
  if (node.kind === 'sequence') {
    throw new ClusterError('MODULE_ARGUMENT', `${action.value} takes a mapping of arguments`, {
      where: node.at,
      hint: `see: cluster-os doc ${action.value}`,
    })
  }
  if (node.value === null || node.text === '') return { named: new Map(), free: undefined }
  const at = node.textAt ?? node.at
  const isFree =
    module === undefined ? FREE_ACTIONS.includes(action.value) : module.freeForm !== undefined
  if (!isFree && module !== undefined && /^\s*\{\{(?:(?!\}\}).)*\}\}\s*$/s.test(node.text)) {
    return { named: new Map(), free: undefined, whole: { value: authored(node.text, at), at } }
  }
  if (!isFree) return { named: parseKeyValues(node.text, at).named, free: undefined }
  const names = module === undefined ? ['file'] : Object.keys(module.params.shape)
  const { named, free } = parseKeyValues(node.text, at, names)
  const value = authored(module === undefined ? free.trim() : free, at)
  return { named, free: free === '' ? undefined : { value, at } }
}

function placeOf(node: YamlNode, key: ScalarNode): Position {
  return node.kind === 'scalar' && node.text !== '' ? node.at : key.at
}

/** Texts that the module reads as expressions keep their places. */
function rawValue(node: YamlNode): Value {
  if (node.kind === 'sequence') return node.items.map(rawValue)
  if (node.kind === 'mapping' || typeof node.value !== 'string') {
    return toValue(node, { templates: true })
  }
  return new Template(node.text, node.textAt ?? node.at)
}

/** `mode: 755` is the decimal number 755, which is 01363: refused where it is written. */
function refuseDecimalMode(node: YamlNode): void {
  if (node.kind !== 'scalar' || node.style !== 'plain' || typeof node.value !== 'number') return
  if (node.text.startsWith('0')) return
  throw new ClusterError('MODULE_ARGUMENT', `mode ${node.text} is a decimal number`, {
    where: node.at,
    hint: `quote it and lead with a zero: "0${node.text}"`,
  })
}

function withArgs(own: Arguments, args: Placed | undefined): Arguments {
  if (args === undefined || args.value === null) return own
  if (args.value instanceof Template) return { ...own, whole: args }
  if (!isDict(args.value)) {
    throw new ClusterError('PLAYBOOK_SHAPE', 'args is a mapping of arguments', {
      where: args.at,
      hint: 'write them below args, one a line',
    })
  }
  const all = new Map(own.named)
  for (const [name, value] of args.value) {
    if (!all.has(keyText(name))) all.set(keyText(name), { value, at: args.at })
  }
  return { ...own, named: all }
}

/** Returns the arguments and choices that the module lacks, and throws for other mistakes. */
function checkArguments(module: Module, action: Placed<string>, args: Arguments): Gap[] {
  const names = [...args.named.keys()]
  if (args.free !== undefined && module.freeForm !== undefined) names.push(module.freeForm)
  const known = [...Object.keys(module.params.shape), ...Object.keys(module.aliases ?? {})]
  const gaps: Gap[] = []
  const note = (mistake: ArgumentMistake, where: Position, isTypo: boolean): void => {
    const error = new ClusterError('MODULE_ARGUMENT', mistake.message, {
      where,
      hint: mistake.hint,
    })
    if (mistake.isGap !== true) throw error
    gaps.push({ kind: 'argument', name: mistake.name ?? '', error, isLikelyTypo: isTypo })
  }
  for (const mistake of checkNames(module, names)) {
    // What is missing may be given by module_defaults (module-defaults.ts).
    if (mistake.name === undefined) continue
    const { nameAt, at } = args.named.get(mistake.name) ?? action
    note(mistake, nameAt ?? at, isLikelyTypo(mistake.name, known))
  }
  for (const [name, { value, at }] of args.named) {
    const wrong = hasTemplate(value) || value === null ? undefined : checkValue(module, name, value)
    if (wrong !== undefined) note(wrong, at, false)
  }
  return gaps
}

/** Whether something in the value is still to be rendered. */
function hasTemplate(value: Value): boolean {
  if (value instanceof Template) return true
  if (Array.isArray(value)) return value.some(hasTemplate)
  return isDict(value) && [...value.values()].some(hasTemplate)
}

function hintOf(name: string, params: readonly string[]): string {
  const close = nearest(name, params)
  return close === undefined ? `it takes ${params.join(', ')}` : `did you mean ${close}?`
}

function checkPlayAction(action: Placed<string>, args: Arguments): void {
  if (action.value === 'meta') {
    const word = args.free?.value
    const known = Object.keys(META_WORDS)
    if (typeof word === 'string' && known.includes(word)) return
    const close = typeof word === 'string' ? nearest(word, known) : undefined
    throw new ClusterError('MODULE_ARGUMENT', `meta does not know ${JSON.stringify(word ?? '')}`, {
      where: args.free?.at ?? action.at,
      hint: close === undefined ? `one of ${known.join(', ')}` : `did you mean ${close}?`,
    })
  }
  const known = PLAY_ACTIONS.get(action.value)
  for (const [name, { at, nameAt }] of args.named) {
    const params = Object.keys(known?.params ?? {})
    if (params.includes(name) || known?.isOpen === true) continue
    throw new ClusterError('MODULE_ARGUMENT', `${action.value} has no argument ${name}`, {
      where: nameAt ?? at,
      hint: hintOf(name, params),
    })
  }
  for (const names of known?.required ?? []) {
    if (names.some((name) => args.named.has(name))) continue
    throw new ClusterError('MODULE_ARGUMENT', `${action.value} needs the argument ${names[0]}`, {
      where: action.at,
      hint: `see: cluster-os doc ${action.value}`,
    })
  }
  if (!action.value.endsWith('_tasks')) return
  if (args.free === undefined && !args.named.has('file')) {
    throw new ClusterError('MODULE_ARGUMENT', `${action.value} names no file`, {
      where: action.at,
      hint: `write "${action.value}: name.yml"`,
    })
  }
}
