// find: the files below some folders that fit names, ages, sizes and contents. A real host lists
// them in one question; a predicted one is walked, so that planned files are found too
// (engine/modules/common/walk.ts).
import { posix } from 'node:path'
import * as z from 'zod'
import { decodeAs } from '../../../shared/text/codecs.ts'
import { globPattern } from '../../../shared/value/glob.ts'
import type { Host } from '../../host/host.ts'
import { isMatch } from '../../template/runtime/regex.ts'
import { parseMode } from '../common/file-attributes.ts'
import { defineModule, known, type Outcome } from '../common/module.ts'
import { bool, choice, int, mode, paths, text, words } from '../common/params.ts'
import { linesOf } from '../common/text-edit.ts'
import { type Entry, entriesBelow } from '../common/walk.ts'
import { ifReadable, statFields } from './stat.ts'

const schema = z.object({
  paths: paths().describe('the folders to look in'),
  patterns: words()
    .default([])
    .describe('names to match: globs, or regular expressions with use_regex'),
  excludes: words().default([]).describe('names to exclude'),
  use_regex: bool().default(false).describe('patterns and excludes are regular expressions'),
  contains: text().optional().describe('regular expression that a line of the file begins with'),
  read_whole_file: bool().default(false).describe('contains is searched in the whole content'),
  file_type: choice(['file', 'directory', 'link', 'any'])
    .default('file')
    .describe('the type of file to find'),
  age: text().optional().describe('this old or older, as 2d; with a minus, this young or younger'),
  age_stamp: choice(['atime', 'ctime', 'mtime'])
    .default('mtime')
    .describe('the timestamp that age refers to'),
  size: text().optional().describe('this large or larger, as 10m; with a minus, smaller'),
  recurse: bool().default(false).describe('search subfolders too'),
  depth: int().optional().describe('how many folders deep, with recurse'),
  hidden: bool().default(false).describe('names that begin with a dot too'),
  follow: bool().default(false).describe('follow symlinks to folders'),
  get_checksum: bool().default(false).describe('digest of each file'),
  checksum_algorithm: choice(['md5', 'sha1', 'sha224', 'sha256', 'sha384', 'sha512'])
    .default('sha1')
    .describe('the checksum algorithm'),
  encoding: text().optional().describe('encoding of the files that contains reads; UTF-8 if none'),
  mode: mode().optional().describe('permission bits that the files have'),
  exact_mode: bool().default(true).describe('no other bits than those of mode'),
  limit: int().optional().describe('stop when so many are found'),
})

type Params = z.output<typeof schema>

export const find = defineModule({
  name: 'find',
  summary: 'Find files by name, age, size or content.',
  params: schema,
  aliases: {
    path: 'paths',
    name: 'paths',
    pattern: 'patterns',
    exclude: 'excludes',
    checksum: 'checksum_algorithm',
    checksum_algo: 'checksum_algorithm',
  },
  effect: 'reads',
  returns: {
    files: 'the matching files, each with the fields of stat',
    matched: 'number of matches',
    examined: 'number of files examined',
    skipped_paths: 'folders that could not be read, with the reason',
    msg: 'whether all paths were examined',
  },
  examples: `- find:
    paths: /var/log
    patterns: "*.gz"
    age: 4w
  register: old
- file:
    path: "{{ item.path }}"
    state: absent
  loop: "{{ old.files }}"`,
  probe: async (params, { host }): Promise<Outcome> => {
    const refused = refuse(params)
    if (refused !== undefined) return { failure: refused }
    const now = params.age === undefined ? 0 : await timeOf(host)
    const search: Search = { params, host, now, found: [], skipped: {}, warnings: [], examined: 0 }
    for (const root of params.paths) await searchBelow(search, root)
    const { found, skipped, warnings, examined } = search
    const msg =
      warnings.length === 0
        ? 'All paths examined'
        : 'Not all paths examined, check warnings for details'
    const result = { files: found, matched: found.length, examined, skipped_paths: skipped, msg }
    return { result: warnings.length === 0 ? result : { ...result, warnings } }
  },
})

interface Search {
  readonly params: Params
  readonly host: Host
  readonly now: number
  readonly found: Record<string, unknown>[]
  /** Reasons by path. */
  readonly skipped: Record<string, string>
  readonly warnings: string[]
  examined: number
}

async function searchBelow(search: Search, root: string): Promise<void> {
  const { params, host, found, skipped } = search
  const skip = (why: string): void => {
    skipped[root] = why
    search.warnings.push(`Skipped '${root}': ${why}`)
  }
  const state = known(await host.stat(root, { follow: true }))
  if (state?.type !== 'directory') return skip(`'${root}' is not a directory`)
  const levels = params.recurse ? params.depth || undefined : 1
  const entries = await entriesBelow(host, root, {
    // Examine one level more than is returned, to match ansible-core's count.
    levels: params.recurse && levels !== undefined ? levels + 1 : levels,
    isFollowed: params.follow,
    onUnreadable: (folder) => {
      skipped[folder] = `[Errno 13] Permission denied: '${folder}'`
    },
  })
  search.examined += entries.length
  for (const entry of entries.filter(({ level }) => levels === undefined || level <= levels)) {
    if (params.limit !== undefined && found.length >= params.limit) break
    if (!fits(params, entry, search.now)) continue
    const text = await textOf(params, host, entry)
    // Bytes that the encoding does not have are decoded as lone surrogates.
    if (params.encoding !== undefined && text?.isWellFormed() === false) {
      skip(`${entry.path} is not encoded in ${params.encoding}`)
    } else if (holds(params, text)) found.push(await fieldsOf(params, host, entry))
  }
}

function refuse(params: Params): string | undefined {
  if (params.age !== undefined && secondsOf(params.age) === undefined) {
    return `age cannot be ${params.age}; it is a number with s, m, h, d or w`
  }
  if (params.size !== undefined && bytesOf(params.size) === undefined) {
    return `size cannot be ${params.size}; it is a number with b, k, m, g or t`
  }
  return undefined
}

async function timeOf(host: Host): Promise<number> {
  const answer = await host.ask('date +%s')
  return Number.parseInt(answer.stdout.toString('latin1'), 10)
}

const SECONDS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400, w: 604_800 }

function secondsOf(age: string): number | undefined {
  const [, count, unit = 's'] =
    /^(-?\d+)(?:([smhdw])(?:ec(?:ond)?|in(?:ute)?|(?:ou)?r|ay|eek)?s?)?$/.exec(age.toLowerCase()) ??
    []
  return count === undefined ? undefined : Number(count) * (SECONDS[unit] ?? 1)
}

function bytesOf(size: string): number | undefined {
  const [, count, unit = 'b'] = /^(-?\d+)(?:([bkmgt])(?:i?b)?)?$/.exec(size.toLowerCase()) ?? []
  return count === undefined ? undefined : Number(count) * 1024 ** 'bkmgt'.indexOf(unit)
}

/** A negative limit is a maximum; any other is a minimum. */
function isWithin(value: number, limit: number, isNegative: boolean): boolean {
  return isNegative ? value <= Math.abs(limit) : value >= limit
}

function fits(params: Params, { path, state }: Entry, now: number): boolean {
  const name = posix.basename(path)
  if (name.startsWith('.') && !params.hidden) return false
  const types = { file: 'file', directory: 'directory', link: 'link', any: state.type }
  if (state.type !== types[params.file_type] || !isNamed(params, name)) return false
  if (params.age !== undefined) {
    const stamps = { atime: 'accessTime', ctime: 'changeTime', mtime: 'modifyTime' } as const
    const age = now - Math.floor(known(state[stamps[params.age_stamp]]))
    if (!isWithin(age, secondsOf(params.age) ?? 0, params.age.startsWith('-'))) return false
  }
  if (params.size !== undefined && state.type === 'file') {
    const bytes = known(state.sizeBytes)
    if (!isWithin(bytes, bytesOf(params.size) ?? 0, params.size.startsWith('-'))) return false
  }
  if (params.mode === undefined) return true
  const bits = parseMode(params.mode, 0, false)
  return params.exact_mode ? state.mode === bits : (state.mode & bits) !== 0
}

function isNamed({ patterns, excludes, use_regex: isRegex }: Params, name: string): boolean {
  const matches = (pattern: string): boolean =>
    isRegex ? isMatch(pattern, name, { anchor: 'start' }) : globPattern(pattern).test(name)
  return (patterns.length === 0 || patterns.some(matches)) && !excludes.some(matches)
}

/** The content, if the task searches it; undefined also for a file that may not be read. */
async function textOf(params: Params, host: Host, { path }: Entry): Promise<string | undefined> {
  if (params.contains === undefined || params.file_type !== 'file') return undefined
  const bytes = known(await ifReadable(host.read(path)))
  if (bytes === null) return undefined
  return decodeAs(bytes, params.encoding ?? 'utf-8').replaceAll(/\r\n?/g, '\n')
}

function holds({ contains, ...params }: Params, text: string | undefined): boolean {
  if (contains === undefined || params.file_type !== 'file') return true
  if (text === undefined) return false
  if (params.read_whole_file) return isMatch(contains, text)
  return linesOf(text).some((line) => isMatch(contains, line, { anchor: 'start' }))
}

async function fieldsOf(params: Params, host: Host, { path, state }: Entry) {
  const { exists: _, ...named } = statFields(posix.normalize(path), state)
  const fields = { pw_name: '', gr_name: '', ...named }
  if (!params.get_checksum || state.type !== 'file') return fields
  return { ...fields, checksum: await ifReadable(host.checksum(path, params.checksum_algorithm)) }
}
