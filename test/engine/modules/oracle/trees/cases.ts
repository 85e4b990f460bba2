// Cases of the file modules on real folders. Each has a folder of its own, written `@` in its task.
import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { toPlain } from '../../../../../agent/src/shared/value/plain-json.ts'
import { parseYaml } from '../../../../../agent/src/shared/yaml/parse.ts'
import { toValue } from '../../../../../agent/src/shared/yaml/value.ts'

export type Result = Readonly<Record<string, unknown>>

export interface Case {
  readonly name: string
  /** A script that fills the folder. */
  readonly given?: string
  readonly task: Result
  /** Fields of the result that are compared, as `stat.mtime` or `files.path`. */
  readonly fields?: readonly string[]
  /** Where we differ from ansible-core on purpose: why, and the parts of the answer that we give. */
  readonly ours?: Partial<Answer> & { readonly why: string }
  /** The status of a second run, where a change is not followed by `ok`. */
  readonly again?: string
}

export interface Answer {
  readonly status: string
  readonly values: Result
  /** How the run changed the folder: `+ entry` and `- entry`. */
  readonly changes: readonly string[]
}

export const ANSWERS = join(import.meta.dirname, 'answers.json')

export function readCases(): Case[] {
  const files = readdirSync(import.meta.dirname).filter((name) => name.endsWith('.yml'))
  return files.toSorted().flatMap((file) => {
    const [root] = parseYaml(readFileSync(join(import.meta.dirname, file), 'utf8'), file)
    if (root === undefined) return []
    const cases = toPlain(toValue(root, { templates: false })) as unknown as Case[]
    return cases.map((each) => ({ ...each, name: `${file.slice(0, -4)}: ${each.name}` }))
  })
}

/** The accounts that every system has cannot log in, and sudo may be missing. */
const BY_SU = { become: true, become_method: 'su', become_flags: '-s /bin/sh' }

/** Makes the folders of the cases in a new temporary one, and returns their tasks. */
export function prepare(cases: readonly Case[]) {
  process.umask(0o022)
  const root = mkdtempSync(join(tmpdir(), 'cluster-os-trees-'))
  chmodSync(root, 0o755)
  const folders = cases.map((_, index) => join(root, `case${index}`))
  const tasks = cases.map(({ name, given = ':', task }, index): Result => {
    const cwd = folders[index] as string
    mkdirSync(cwd)
    execFileSync('sh', ['-ec', given], { cwd })
    const placed = JSON.parse(JSON.stringify(task).replaceAll('@', cwd)) as Result
    return { name, ...placed, ...('become_user' in task ? BY_SU : {}), ignore_errors: true }
  })
  return { root, folders, tasks }
}

/** Times before this were set on purpose, and are compared. */
const OLD_MS = Date.UTC(2010, 0)

/** A line for each entry below the folder. Owners are shown unless they are the folder's parent's. */
export function describe(folder: string): string[] {
  const own = lstatSync(join(folder, '..'))
  const lines = (name: string): string[] => {
    const path = join(folder, name)
    const state = lstatSync(path)
    const words = [name.replace(/\.\d+\.[\d-]+@[\d:]+~$/, '.BACKUP')]
    if (state.isSymbolicLink()) words.push('->', readlinkSync(path).replace(folder, '@'))
    else words.push(state.isDirectory() ? 'folder' : 'file', (state.mode & 0o7777).toString(8))
    if (state.uid !== own.uid || state.gid !== own.gid) words.push(`${state.uid}:${state.gid}`)
    if (state.mtimeMs < OLD_MS) words.push(`year=${state.mtime.getUTCFullYear()}`)
    if (state.isFile()) words.push(`links=${state.nlink}`, readFileSync(path, 'latin1').trim())
    const below = state.isDirectory() ? readdirSync(path).toSorted() : []
    const line = words.join(' ').replace(' links=1', '').trim()
    return [line, ...below.flatMap((each) => lines(join(name, each)))]
  }
  return lines('.')
}

export function changesOf(before: readonly string[], after: readonly string[]): string[] {
  return [
    ...before.filter((line) => !after.includes(line)).map((line) => `- ${line}`),
    ...after.filter((line) => !before.includes(line)).map((line) => `+ ${line}`),
  ]
}

/** The fields that the case names. Lists are sorted, and a dict gives its keys. */
export function valuesOf({ fields = [] }: Case, result: Result, folder: string): Result {
  const pick = (value: unknown, names: readonly string[]): unknown => {
    if (Array.isArray(value)) return value.map((item) => String(pick(item, names))).toSorted()
    if (typeof value !== 'object' || value === null) return value ?? null
    const [name, ...rest] = names
    return name === undefined ? Object.keys(value).toSorted() : pick((value as Result)[name], rest)
  }
  const values = Object.fromEntries(fields.map((field) => [field, pick(result, field.split('.'))]))
  return JSON.parse(JSON.stringify(values).replaceAll(folder, '@')) as Result
}
