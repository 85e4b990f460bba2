// Reads the files of a local pip requirement. They travel in the recipe, because the builder is
// another machine: tasks/environments/controller/local_files.py writes them there.

import { createHash } from 'node:crypto'
import { basename, dirname, join, relative } from 'node:path'
import {
  ClusterError,
  entriesBelow,
  fileBytes,
  fileKind,
  listFolder,
  type Position,
  readFile,
  realPath,
  runNow,
  sizeText,
  type TreeEntry,
  withCurrentRights,
} from '../../../agent/src/cli/service-api.ts'
import { bad } from './reading.ts'

export type LocalFile =
  | { readonly path: string; readonly base64: string; readonly executable: boolean }
  | { readonly path: string; readonly link: string }

/** A project's folder, a wheel or an archive, or a folder of those for `--find-links`. */
export type LocalKind = 'folder' | 'file' | 'links'

export interface LocalFiles {
  /** Of a single file its own hash; else the hash of all names and contents. */
  readonly sha256: string
  readonly files: readonly LocalFile[]
  /** In a git checkout the nearest tag, or empty: many projects take their version from it. */
  readonly tag?: string
}

/** How much one recipe holds so far. */
export interface Used {
  files: number
  bytes: number
}

/** Every member stores the recipe, and the builder holds it in memory. */
const MAX_BYTES = 64 * 2 ** 20
const MAX_FILES = 20_000
export const ARCHIVE = /\.(?:whl|zip|tgz|tar(?:\.(?:gz|bz2|xz))?)$/i
/** `.env` holds secrets, and `NAME.env` is what `env build` writes. */
const NEVER_SENT =
  /(?:^|\/)(?:\.(?:git|hg|svn|tox|nox|ipynb_checkpoints|\w+_cache)|__pycache__|[^/]*\.(?:env|egg-info))$/
const GIT_TIMEOUT_MS = 60_000

const sha256Of = (bytes: Buffer | string): string =>
  createHash('sha256').update(bytes).digest('hex')

/** Undefined outside a checkout, and without git. */
function git(folder: string, ...words: string[]): string | undefined {
  try {
    const argv = withCurrentRights(['git', '-c', 'core.fsmonitor=false', ...words])
    const { code, stdout } = runNow(argv, { folder, timeoutMs: GIT_TIMEOUT_MS })
    return code === 0 ? stdout : undefined
  } catch (error) {
    if (error instanceof ClusterError && error.code === 'FILE_UNREADABLE') return undefined
    throw error
  }
}

/** What git ignores below a folder. Undefined unless git tracks files there. */
function ignoredBelow(folder: string): Set<string> | undefined {
  const tracked = git(folder, 'ls-files', '--', 'pyproject.toml', 'setup.py')
  if (tracked === undefined || (tracked === '' && fileKind(join(folder, '.git')) === undefined)) {
    return undefined
  }
  const words = ['ls-files', '-z', '--others', '--ignored', '--exclude-standard', '--directory']
  const paths = (git(folder, ...words) ?? '').split('\0')
  return new Set(paths.map((path) => path.replace(/\/$/, '')))
}

function projectEntries(folder: string, ignored: ReadonlySet<string>): Iterable<TreeEntry> {
  const isEnvironment = (path: string): boolean =>
    ['pyvenv.cfg', 'conda-meta'].some((name) => fileKind(join(folder, path, name)) !== undefined)
  return entriesBelow(
    folder,
    (path) => !NEVER_SENT.test(path) && !ignored.has(path) && !isEnvironment(path),
  )
}

function archiveEntries(folder: string, names: readonly string[]): TreeEntry[] {
  return names
    .filter((name) => ARCHIVE.test(name) && fileKind(join(folder, name)) === 'file')
    .map((path) => ({
      path,
      kind: 'file',
      isExecutable: false,
      bytes: fileBytes(join(folder, path)),
    }))
}

/** Stops at the limit, before any content is read. */
function withinLimits(entries: Iterable<TreeEntry>, used: Used, at: Position): TreeEntry[] {
  const taken: TreeEntry[] = []
  let { files, bytes } = used
  for (const entry of entries) {
    taken.push(entry)
    files += 1
    bytes += entry.bytes
    if (files <= MAX_FILES && bytes <= MAX_BYTES) continue
    const largest = taken.reduce((a, b) => (b.bytes > a.bytes ? b : a))
    const cause =
      files > MAX_FILES
        ? `${MAX_FILES} files (reached in ${dirname(entry.path)})`
        : `${MAX_BYTES / 2 ** 20} MiB (${largest.path} has ${sizeText(largest.bytes)})`
    throw bad(
      at,
      `pip's local files exceed the limit of ${cause}`,
      'move data out of the folder or have git ignore it; give a large wheel by its https address',
    )
  }
  Object.assign(used, { files, bytes })
  return taken.toSorted((a, b) => (a.path < b.path ? -1 : 1))
}

/** A link is kept if it stays inside the folder. */
function linkOf(folder: string, path: string): string | undefined {
  const kind = fileKind(join(folder, path))
  if (kind !== 'file' && kind !== 'folder') return undefined
  const [root, target] = [realPath(folder), realPath(join(folder, path))]
  if (!target.startsWith(`${root}/`)) return undefined
  return relative(dirname(join(root, path)), target) || '.'
}

export function readLocalFiles(
  path: string,
  kind: LocalKind,
  { used, at, note }: { used: Used; at: Position; note: (line: string) => void },
): LocalFiles {
  const folder = kind === 'file' ? dirname(path) : path
  const ignored = kind === 'folder' ? ignoredBelow(folder) : undefined
  const entries =
    kind === 'folder'
      ? projectEntries(folder, ignored ?? new Set(['build', 'dist']))
      : archiveEntries(folder, kind === 'file' ? [basename(path)] : listFolder(folder))
  const files: LocalFile[] = []
  const listing: (string | boolean)[][] = []
  let bytes = 0
  for (const entry of withinLimits(entries, used, at)) {
    if (entry.kind === 'file') {
      const content = readFile(join(folder, entry.path))
      const executable = entry.isExecutable
      files.push({ path: entry.path, base64: content.toString('base64'), executable })
      listing.push([entry.path, sha256Of(content), executable])
      bytes += content.length
      continue
    }
    const link = linkOf(folder, entry.path)
    if (link === undefined) {
      note(
        `${join(folder, entry.path)} is left out: it is not a regular file, or links outside the folder`,
      )
      continue
    }
    files.push({ path: entry.path, link })
    listing.push([entry.path, link])
  }
  const count = files.length === 1 ? '1 file' : `${files.length} files`
  note(`${path} is copied as it is now: ${count}, ${sizeText(bytes)}`)
  const sha256 = kind === 'file' ? String(listing[0]?.[1]) : sha256Of(JSON.stringify(listing))
  if (ignored === undefined) return { sha256, files }
  return { sha256, files, tag: (git(folder, 'describe', '--tags', '--abbrev=0') ?? '').trim() }
}
