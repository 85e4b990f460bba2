// Finds the settings files that apply, and reads their names and values with locations.

import { join, resolve } from 'node:path'
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError, type Position } from '../../shared/errors.ts'
import { fileKind, fileMode, readText } from '../../shared/sys/files.ts'
import { parseConfig } from '../../shared/text/config-parser.ts'
import { warn } from '../../shared/warnings.ts'
import type { YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'

export interface Setting {
  readonly text: string
  readonly at: Position
  /** What `~` stands for. */
  readonly home?: string | undefined
}

export interface SettingsFile {
  readonly path: string
  /** By name in cluster-os.yml, by `section.name` in ansible.cfg. */
  readonly settings: ReadonlyMap<string, Setting>
}

const OURS = 'cluster-os.yml'
const ANSIBLE = 'ansible.cfg'
const WRITABLE_BY_ALL = 0o002

/** At most one file of each kind counts. */
export function findSettings(context: CommandContext): {
  ours: SettingsFile | undefined
  ansible: SettingsFile | undefined
} {
  const home = context.environment('HOME')
  const named = context.environment('CLUSTER_OS_CONFIG')
  if (named !== undefined && fileKind(named) !== 'file') {
    throw new ClusterError('FILE_UNREADABLE', `CLUSTER_OS_CONFIG names no file: ${named}`, {
      hint: 'correct the variable or unset it',
    })
  }
  const own = named ?? (fileKind(OURS) === 'file' ? OURS : undefined)
  const theirs = ansiblePath(context, home)
  return {
    ours: own === undefined ? undefined : readOurs(resolve(own), home),
    ansible: theirs === undefined ? undefined : readAnsible(resolve(theirs), home),
  }
}

/** The first that is there: Ansible reads one file only. */
function ansiblePath(context: CommandContext, home: string | undefined): string | undefined {
  const named = context.environment('ANSIBLE_CONFIG')
  const inNamed = named === undefined || fileKind(named) !== 'folder' ? named : join(named, ANSIBLE)
  if (inNamed !== undefined && fileKind(inNamed) === 'file') return inNamed
  if (fileKind(ANSIBLE) === 'file') {
    // Anybody could have put it there, with programs to start in it.
    if (((fileMode('.') ?? 0) & WRITABLE_BY_ALL) === 0) return ANSIBLE
    const why = 'this folder is world-writable'
    context.writeError(`warning: ${resolve(ANSIBLE)} is not read: ${why}\n`)
  }
  const places = [
    ...(home === undefined ? [] : [join(home, '.ansible.cfg')]),
    '/etc/ansible/ansible.cfg',
  ]
  return places.find((path) => fileKind(path) === 'file')
}

function readOurs(path: string, home: string | undefined): SettingsFile {
  const settings = new Map<string, Setting>()
  const [root] = parseYaml(readText(path), path)
  if (root === undefined || isNull(root)) return { path, settings }
  if (root.kind !== 'mapping') throw badShape(root.at)
  for (const { key, value } of root.entries) {
    const isEmpty = value.kind === 'sequence' ? value.items.length === 0 : isNull(value)
    const items = value.kind === 'sequence' ? value.items : [value]
    const texts = items.map((item) => {
      if (item.kind === 'scalar') return item.text
      throw badShape(item.at)
    })
    // Several places of roles have a colon between, several of anything else a comma.
    const text = texts.join(key.text === 'roles_path' ? ':' : ',')
    settings.set(key.text, { text: isEmpty ? '' : text, at: key.at, home })
  }
  return { path, settings }
}

function isNull(node: YamlNode): boolean {
  return node.kind === 'scalar' && node.value === null
}

function badShape(where: Position): ClusterError {
  return new ClusterError('SETTINGS', 'settings are names with a value or a list of values', {
    where,
    hint: 'write for instance "forks: 10"',
  })
}

function readAnsible(path: string, home: string | undefined): SettingsFile {
  const settings = new Map<string, Setting>()
  const dialect = { firstSection: 'defaults', hasInlineComments: true }
  for (const [section, entries] of parseConfig(readText(path), path, dialect)) {
    for (const [name, { value, at }] of entries) {
      if (value === null) warn('this line has no "=" and is ignored', at)
      else if (value !== '') settings.set(`${section}.${name}`, { text: unquote(value), at, home })
      if (value !== null && /\n\w+\s*=/.test(value)) {
        warn(`the indented setting below is read as part of the value of ${name}`, at)
      }
    }
  }
  return { path, settings }
}

/** Ansible takes one pair of quotes off a value, and off each item of a list. */
export function unquote(text: string): string {
  return /^(["'])((?:(?!\1).)*)\1$/s.exec(text)?.[2] ?? text
}
