// Rules for what a role cannot use, because each member runs it alone: other hosts, prompts, and
// files outside the bundle.
import { dirname, relative, resolve } from 'node:path'
import type { Position } from '../../shared/errors.ts'
import type { MappingNode, ScalarNode, YamlNode } from '../../shared/yaml/node.ts'
import { isHarmless, type Trees } from './bundle-harmless.ts'
import {
  type ActionView,
  entryOf,
  isPlaybook,
  itemsOf,
  playsOf,
  scalarOf,
  type TaskView,
  tasksOf,
  tasksOfPlays,
} from './model.ts'

export interface Problem {
  readonly at: Position
  readonly message: string
  readonly hint: string
}

const ONE_HOST = "choose the host by a condition: when: inventory_hostname == groups['all'] | first"
const OTHER_HOST = 'give that host a play of its own, or let it work out what to do'
const ONE_BY_ONE = 'serial: 1 on the play stops a failure from reaching the next machine'

/** Keywords of plays, roles, blocks and tasks, with what to do instead. */
const KEYWORDS: Readonly<Record<string, string>> = {
  delegate_to: OTHER_HOST,
  delegate_facts: OTHER_HOST,
  local_action: OTHER_HOST,
  run_once: ONE_HOST,
  any_errors_fatal: ONE_BY_ONE,
  max_fail_percentage: ONE_BY_ONE,
  throttle: 'serial on the play sets how many machines run it at once',
  vars_prompt: 'set it in the configuration of the cluster, in the vars of the role',
}

const GROUPS = 'groups are those of the cluster: cluster-os inventory -i cluster --graph'

const ACTIONS: Readonly<Record<string, string>> = {
  add_host: GROUPS,
  group_by: GROUPS,
  fetch: 'there is no controller to fetch to; slurp reads a file into a variable',
}

/** Arguments that name files of the author. */
const FILES: Readonly<Record<string, readonly string[]>> = {
  assemble: ['src'],
  copy: ['src'],
  synchronize: ['src'],
  template: ['src'],
  unarchive: ['src'],
  uri: ['src'],
  script: ['cmd'],
  include_vars: ['file', 'dir'],
  import_tasks: ['file'],
  include_tasks: ['file'],
}

/** `home`: the folder of the role. */
export function taskProblems(root: YamlNode, home: string, trees: Trees): Problem[] {
  const isPlays = isPlaybook(root)
  const tasks = isPlays ? tasksOfPlays(root) : root.kind === 'sequence' ? tasksOf(root, false) : []
  const plays = isPlays ? playsOf(root) : []
  const roles = plays.flatMap((play) => itemsOf(entryOf(play, 'roles')?.value)).filter(isMapping)
  const nodes = [...plays, ...roles, ...tasks.map(({ node }) => node)]
  const names = plays.flatMap((play) => [
    ...itemsOf(entryOf(play, 'vars_files')?.value).flatMap(itemsOf),
    ...play.entries
      .filter(({ key }) => key.text.endsWith('import_playbook'))
      .map(({ value }) => value),
  ])
  return [
    ...nodes.flatMap((node) => keywordProblems(node, trees)),
    ...tasks.flatMap(actionProblems),
    ...[...names, ...tasks.flatMap(fileNames)].flatMap((node) => outsideProblem(node, home)),
  ]
}

function isMapping(node: YamlNode): node is MappingNode {
  return node.kind === 'mapping'
}

function keywordProblems(node: MappingNode, trees: Trees): Problem[] {
  return node.entries.flatMap(({ key: { text, at } }) => {
    const hint = Object.hasOwn(KEYWORDS, text) ? KEYWORDS[text] : undefined
    if (hint === undefined || isHarmless(text, node, trees)) return []
    return [{ at, hint, message: `${text} is not allowed: each member runs only its own tasks` }]
  })
}

function actionProblems({ action }: TaskView): Problem[] {
  if (action === undefined) return []
  const { name, key, args, free = '' } = action
  const { at } = key
  const isTimed = ['seconds', 'minutes'].some((word) => args.has(word) || free.includes(`${word}=`))
  if (name === 'pause' && !isTimed) {
    return [{ at, message: 'pause would wait for a person', hint: 'say how long: seconds: 10' }]
  }
  const hint = Object.hasOwn(ACTIONS, name) ? ACTIONS[name] : undefined
  if (hint === undefined) return []
  return [{ at, hint, message: `${name} is not allowed: each member runs only its own tasks` }]
}

function fileNames({ action }: TaskView): YamlNode[] {
  if (action === undefined || !Object.hasOwn(FILES, action.name) || isRemote(action)) return []
  const named = (FILES[action.name] ?? []).map((name) => action.args.get(name))
  const isFree = action.free !== undefined && !/^\w+=/.test(action.free)
  return [...named, isFree ? action.value : undefined].filter((node) => node !== undefined)
}

/** Of the machine itself, or perhaps so. */
function isRemote({ args }: ActionView): boolean {
  const said = args.get('remote_src')
  return said !== undefined && scalarOf(said)?.value !== false
}

function outsideProblem(node: YamlNode, home: string): Problem[] {
  const name = scalarOf(node)
  if (name === undefined || !leadsOut(name, home)) return []
  const hint = 'put it into the folder and name it from there: members have nothing else'
  return [{ at: name.textAt ?? name.at, message: `${name.text} is outside of the folder`, hint }]
}

/** A name with a template in it is known only when a member comes to it. */
function leadsOut({ text, at }: ScalarNode, home: string): boolean {
  if (text.includes('{{')) return false
  return text.startsWith('/') || relative(home, resolve(dirname(at.file), text)).startsWith('..')
}
