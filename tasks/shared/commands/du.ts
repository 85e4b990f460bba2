// cluster-os du: the size of a folder and of its largest entries; for root, that of every home.
// It needs no agent, so an ordinary user can run it.

import { basename } from 'node:path'
import {
  accountHome,
  ClusterError,
  type CommandContext,
  decodeUtf8,
  diskSpace,
  escapeJson,
  escapeLine,
  fileKind,
  homeFolder,
  hooksHere,
  listFolder,
  realPath,
  runProgram,
  sizeText,
  table,
  userName,
} from '../../../agent/src/cli/service-api.ts'

export interface DuFlags {
  readonly json?: boolean
}

export interface Usage {
  readonly path: string
  readonly bytes: number
  /** What is directly in the folder, the largest first. */
  readonly entries: readonly { readonly name: string; readonly bytes: number }[]
  /** Why the sizes are too small. */
  readonly errors: readonly string[]
}

const SHARED = '/shared'
const SHARED_HOMES = `${SHARED}/home`
const MAX_ENTRIES = 10
const MAX_ERRORS = 3
const TIMEOUT_MS = 6 * 3_600_000
const HOOK_TIMEOUT_MS = 120_000

/** `row` has one character for each byte. */
const entryOf = (row: string): Usage['entries'][number] => ({
  name: decodeUtf8(Buffer.from(basename(row.slice(row.indexOf('\t') + 1)), 'latin1')),
  bytes: Number.parseInt(row, 10),
})

/** Counts the space that files take. It follows no link below the folder, and stays on its disk. */
export async function measure(
  path: string,
  signal: AbortSignal,
  maxEntries = Infinity,
): Promise<Usage> {
  const options = ['--null', '--all', '--one-file-system', '--max-depth=1', '--block-size=1']
  let rows: Usage['entries'][number][] = []
  let rest = ''
  const largest = (some: typeof rows): typeof rows =>
    some.toSorted((one, other) => other.bytes - one.bytes).slice(0, maxEntries)
  const onStdout = (chunk: Buffer): void => {
    const lines = (rest + chunk.toString('latin1')).split('\0')
    rest = lines.pop() ?? ''
    rows.push(...lines.map(entryOf))
    // The last row may be the sum.
    rows = [...largest(rows.slice(0, -1)), ...rows.slice(-1)]
  }
  const { stderr } = await runProgram(['du', ...options, '--', `${path}/`], {
    timeoutMs: TIMEOUT_MS,
    env: { LC_ALL: 'C' },
    signal,
    onStdout,
  })
  const total = rows.pop()
  const errors = stderr.split('\n').filter((line) => line !== '')
  if (rows.length === 0 && errors.length > 0) {
    throw new ClusterError('FILE_UNREADABLE', `cannot read ${path}: ${errors[0]}`, {
      hint: 'only its owner and root can read a home; if it is yours, check that /shared is mounted',
    })
  }
  return { path, bytes: total?.bytes ?? 0, entries: rows, errors }
}

const allHomes = (): string => (listFolder(SHARED_HOMES).length > 0 ? SHARED_HOMES : '/home')

/** A user's name comes first; ./NAME is always a folder. */
function pathOf(user: string): string {
  const home = accountHome(user)
  if (home !== undefined) return home
  // A removed user's home stays.
  if (listFolder(SHARED_HOMES).includes(user)) return `${SHARED_HOMES}/${user}`
  if (fileKind(user) === 'folder') return realPath(user)
  throw new ClusterError('USAGE', `there is no user or folder ${JSON.stringify(user)} here`, {
    hint: 'run it on a node, or with --via; without a name, root sees all homes',
  })
}

/** The same folder on this server's disk, if that has all files. The mount is far slower to count. */
async function localCopy(path: string, context: CommandContext): Promise<string | undefined> {
  const hooks = await hooksHere('backup', {}, context).catch(() => [])
  const program = new Map(hooks).get('shared')
  if (program === undefined) return undefined
  const options = { timeoutMs: HOOK_TIMEOUT_MS, signal: context.signal }
  const { stdout } = await runProgram([program, 'source', SHARED], options)
  const { source } = JSON.parse(stdout || '{}') as { source?: string }
  return source === undefined ? undefined : source + path.slice(SHARED.length)
}

/** Exit code 1: something could not be read, so the sizes are too small. */
export async function command(
  [user]: readonly string[],
  flags: DuFlags,
  context: CommandContext,
): Promise<number> {
  const isAll = user === undefined && userName() === 'root'
  const path = user === undefined ? (isAll ? allHomes() : homeFolder()) : pathOf(user)
  if (context.isTerminal) context.writeError(`counting the files in ${escapeLine(path)}\n`)
  const isRootInShared = userName() === 'root' && path.startsWith(`${SHARED}/`)
  const copy = isRootInShared ? await localCopy(path, context) : undefined
  const maxEntries = isAll ? Infinity : MAX_ENTRIES
  const { bytes, entries, errors } = await measure(copy ?? path, context.signal, maxEntries)
  if (context.signal.aborted) return 130
  const disk = diskSpace(path)
  if (flags.json === true) {
    const report = { path, bytes, entries, disk, complete: errors.length === 0 }
    context.write(`${escapeJson(JSON.stringify(report, null, 2))}\n`)
  } else {
    const free = `${sizeText(disk.freeBytes)} of ${sizeText(disk.totalBytes)}`
    context.write(`${escapeLine(path)} holds ${sizeText(bytes)}; its disk has ${free} free\n`)
    const rows = entries.map((entry) => [sizeText(entry.bytes).padStart(10), entry.name])
    const head = ['SIZE'.padStart(10), isAll ? 'HOME' : 'LARGEST']
    if (rows.length > 0) context.write(`\n${table([head, ...rows])}\n`)
  }
  for (const line of errors.slice(0, MAX_ERRORS)) {
    context.writeError(`not counted: ${escapeLine(line)}\n`)
  }
  return errors.length === 0 ? 0 : 1
}
