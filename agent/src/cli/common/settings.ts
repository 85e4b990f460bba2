// Settings of a person or a project: cluster-os.yml, ansible.cfg and the ANSIBLE_* variables, which
// command-line flags override. settings-table.ts lists them.

import { delimiter, dirname, resolve } from 'node:path'
import type { CommandContext } from '../../engine/api/context.ts'
import type { Flags } from '../../engine/api/run-flags.ts'
import { ClusterError, type Position } from '../../shared/errors.ts'
import { fileKind } from '../../shared/sys/files.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import { findSettings, type Setting, type SettingsFile, unquote } from './settings-files.ts'
import { NOT_READ, type Row, SETTINGS } from './settings-table.ts'

/** The flags with what the settings say where a flag says nothing. */
export function withSettings<T extends Flags>(flags: T, context: CommandContext): T {
  const { ours, ansible } = findSettings(context)
  if (ours !== undefined) refuseUnknown(ours)
  if (ansible !== undefined) warnOf(ansible, context)
  const hash = context.environment('ANSIBLE_HASH_BEHAVIOUR')
  const at = { file: 'ANSIBLE_HASH_BEHAVIOUR', line: 1, column: 1 }
  refuseMerge(hash === undefined ? undefined : { text: hash, at })
  refuseMerge(ansible?.settings.get('defaults.hash_behaviour'))
  const settled: { [name: string]: unknown } = Object.fromEntries(Object.entries(flags))
  const file = ansible ?? ours
  if (file !== undefined) settled['configFile'] = file.path
  for (const row of SETTINGS) {
    const given = settled[row.flag]
    if (given !== undefined && row.isAdded !== true) continue
    const found = lookUp(row, context, ours, ansible)
    const value = found === undefined ? undefined : valueOf(row, found, context)
    if (value === undefined) continue
    settled[row.flag] = given === undefined ? value : withAdded(given, value, row, context)
  }
  return settled as unknown as T
}

/** Passwords of the command line come first; a source that is not there is not needed beside them. */
function withAdded(given: unknown, more: unknown, row: Row, context: CommandContext): string[] {
  const own = (Array.isArray(given) ? given : [given]) as string[]
  if (row.kind === 'list') return [...own, ...(more as string[])]
  const added = (more as string[]).filter((word) => {
    const source = word.replace(/^[^@]*@/, '')
    if (own.includes(word)) return false
    if (source.startsWith('prompt') || fileKind(source) !== undefined) return true
    context.writeError(`warning: ${row.name}: there is no ${source}\n`)
    return false
  })
  return [...own, ...added]
}

/** What the settings say for a flag, and where. */
export function settingOf(
  flag: string,
  context: CommandContext,
): { name: string; value: unknown; origin: string } | undefined {
  const row = SETTINGS.find((each) => each.flag === flag)
  if (row === undefined) return undefined
  // Problems with the files were already reported when the command started.
  const { ours, ansible } = findSettings({ ...context, writeError: () => undefined })
  const found = lookUp(row, context, ours, ansible)
  if (found === undefined) return undefined
  const { file, line, column } = found.setting.at
  const origin = file.startsWith('ANSIBLE_') ? file : `${file}:${line}:${column}`
  return { name: row.name, value: valueOf(row, found, context), origin }
}

interface Found {
  readonly setting: Setting
  /** What relative paths start from. */
  readonly folder: string
}

function lookUp(
  row: Row,
  context: CommandContext,
  ours: SettingsFile | undefined,
  ansible: SettingsFile | undefined,
): Found | undefined {
  for (const prefix of row.isOfSsh === true ? ['ANSIBLE_SSH', 'ANSIBLE'] : ['ANSIBLE']) {
    const env = `${prefix}_${row.name.toUpperCase()}`
    const text = context.environment(env)
    if (text !== undefined && text !== '') {
      return { setting: { text, at: { file: env, line: 1, column: 1 } }, folder: '.' }
    }
  }
  const own = ours?.settings.get(row.name)
  if (ours !== undefined && own !== undefined && own.text !== '')
    return { setting: own, folder: dirname(ours.path) }
  const { section = 'defaults', cfg = row.name } = row
  const ofSsh = row.isOfSsh === true ? ansible?.settings.get(`ssh_connection.${cfg}`) : undefined
  const former = row.formerly === undefined ? undefined : ansible?.settings.get(row.formerly)
  const theirs = ofSsh ?? ansible?.settings.get(`${section}.${cfg}`) ?? former
  if (ansible === undefined || theirs === undefined) return undefined
  return { setting: theirs, folder: dirname(ansible.path) }
}

function valueOf(row: Row, { setting, folder }: Found, context: CommandContext): unknown {
  const { text, at } = setting
  const path = (name: string): string => {
    const expanded = name.replaceAll(
      /\$(?:(\w+)|\{(\w+)\})/g,
      (written, plain?: string, braced?: string) =>
        context.environment(plain ?? braced ?? '') ?? written,
    )
    const bare = expanded.trim().replace(/^~(?=\/|$)/, setting.home ?? '~')
    return resolve(folder, bare.replace('{{CWD}}', resolve('.')))
  }
  const list = (separator: string): string[] =>
    text
      .split(separator)
      .map((part) => unquote(part.trim()))
      .filter((part) => part !== '')
  switch (row.kind) {
    case 'list':
      return list(',')
    case 'yes':
      return yes(row.name, text, at) ? true : undefined
    case 'path':
      return path(text)
    case 'paths':
      return list(delimiter).map(path).join(delimiter)
    case 'files':
      // Hosts with a comma at the end are no files.
      return text.endsWith(',') && fileKind(path(list(',')[0] ?? '')) === undefined
        ? [text]
        : list(',').map(path)
    case 'ids':
      return list(',').map((id) => {
        const [, label = '', source = ''] = /^\s*([^@]*@)?(.*?)\s*$/s.exec(id) ?? []
        return label + (source.startsWith('prompt') ? source : path(source))
      })
    case 'text':
      return row.name === 'transport' && text === 'smart' ? undefined : text
  }
}

function yes(name: string, text: string, where: Position): boolean {
  if (/^(?:true|yes|on|1|t|y)$/i.test(text)) return true
  if (/^(?:false|no|off|0|f|n)$/i.test(text)) return false
  throw new ClusterError('SETTINGS', `${name} must be true or false, not ${JSON.stringify(text)}`, {
    where,
    hint: 'write true or false',
  })
}

function refuseUnknown(file: SettingsFile): void {
  const names = SETTINGS.map(({ name }) => name)
  for (const [name, { at }] of file.settings) {
    if (names.includes(name)) continue
    const close = nearest(name, names)
    throw new ClusterError('SETTINGS', `there is no setting ${name}`, {
      where: at,
      hint: close === undefined ? `there are ${names.join(', ')}` : `did you mean ${close}?`,
    })
  }
}

/** Dicts that merge by themselves would give every variable another meaning. */
function refuseMerge(setting: Setting | undefined): void {
  if (setting === undefined || setting.text !== 'merge') return
  throw new ClusterError('SETTINGS', 'hash_behaviour merge is not supported', {
    where: setting.at,
    hint: 'merge dicts with the filter combine',
  })
}

function warnOf(file: SettingsFile, context: CommandContext): void {
  for (const [name, { at, text }] of file.settings) {
    // These two values keep the names of groups, as happens here.
    if (name === 'defaults.force_valid_group_names' && /^(?:never|ignore)$/.test(text)) continue
    const why = Object.hasOwn(NOT_READ, name) ? NOT_READ[name] : undefined
    if (why === undefined) continue
    context.writeError(`warning: ${at.file}:${at.line}: ${name} is not read: ${why}\n`)
  }
}
