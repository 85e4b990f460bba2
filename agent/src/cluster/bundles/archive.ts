// The archive format of a bundle: a one-line JSON index followed by the contents of all files,
// gzipped. The same files always give the same bytes. Input is untrusted: limits are checked first,
// and no path can escape the folder.
import { constants, gunzipSync, gzipSync } from 'node:zlib'
import { ClusterError } from '../../shared/errors.ts'
import type { TreeFile } from '../../shared/sys/directory-tree.ts'

/** A role has a few dozen text files. Large files belong in a separate blob or a package. */
const MAX_FILES = 4096
const MAX_UNPACKED_BYTES = 64 * 1024 * 1024
const MAX_PATH = 200
/** Each file's entry has at most its path and 24 characters more. */
const MAX_INDEX_BYTES = MAX_FILES * (MAX_PATH + 24)

/** Only characters that are safe in a shell or a template; no component is `.` or `..`. */
const PATH = /^(?!\.{1,2}(?:\/|$))[\w.@+-]+(?:\/(?!\.{1,2}(?:\/|$))[\w.@+-]+)*$/

/** Packs the files, sorted by path. */
export function packFiles(files: readonly TreeFile[]): Buffer {
  const sorted = files.toSorted((a, b) => (a.path < b.path ? -1 : 1))
  checkPaths(sorted.map(({ path }) => path))
  const index = sorted.map(({ path, isExecutable, content }) => [
    path,
    isExecutable ? 1 : 0,
    content.length,
  ])
  const line = Buffer.from(`${JSON.stringify(index)}\n`)
  const all = Buffer.concat([line, ...sorted.map(({ content }) => content)])
  return gzipSync(all, { level: constants.Z_BEST_COMPRESSION })
}

/** Throws BUNDLE for any input that packFiles could not have produced. */
export function unpackFiles(packed: Uint8Array): TreeFile[] {
  const all = inflated(packed)
  const end = all.subarray(0, MAX_INDEX_BYTES).indexOf(10)
  const index = entriesOf(all.toString('utf8', 0, Math.max(end, 0)))
  checkPaths(index.map(([path]) => path))
  let at = end + 1
  checkBounds(index.length, sum(index.map(([, , bytes]) => bytes)))
  const files = index.map(([path, isExecutable, bytes]) => {
    const content = all.subarray(at, (at += bytes))
    return { path, isExecutable: isExecutable === 1, content }
  })
  if (at !== all.length) throw broken('its files are not as long as its index says')
  return files
}

function inflated(packed: Uint8Array): Buffer {
  try {
    // Stops at the limit, instead of first inflating everything into memory.
    return gunzipSync(packed, { maxOutputLength: MAX_UNPACKED_BYTES + MAX_INDEX_BYTES })
  } catch (cause) {
    if ((cause as { code?: string }).code === 'ERR_BUFFER_TOO_LARGE') throw tooLarge()
    throw broken('it cannot be unpacked', cause)
  }
}

type Entry = readonly [path: string, isExecutable: 0 | 1, bytes: number]

function entriesOf(line: string): readonly Entry[] {
  let index: unknown
  try {
    index = JSON.parse(line)
  } catch (cause) {
    throw broken('it has no index', cause)
  }
  if (Array.isArray(index) && index.every(isEntry)) return index
  throw broken('its index is not a list of files')
}

function isEntry(entry: unknown): entry is Entry {
  if (!Array.isArray(entry) || entry.length !== 3) return false
  const [path, isExecutable, bytes] = entry as unknown[]
  const isFlag = isExecutable === 0 || isExecutable === 1
  return typeof path === 'string' && isFlag && Number.isSafeInteger(bytes) && Number(bytes) >= 0
}

/** Paths must be valid, unique and sorted, and none may be both a file and a folder. */
function checkPaths(paths: readonly string[]): void {
  const folders = new Set<string>()
  for (const [at, path] of paths.entries()) {
    if (!isPath(path)) throw badPath(path)
    if (at > 0 && path <= (paths[at - 1] ?? ''))
      throw broken(`${path} is listed twice, or out of order`)
    const names = path.split('/')
    for (let depth = 1; depth < names.length; depth++) folders.add(names.slice(0, depth).join('/'))
  }
  const both = paths.find((path) => folders.has(path))
  if (both !== undefined) throw broken(`${both} is a file and a folder`)
}

export function isPath(path: string): boolean {
  return path.length <= MAX_PATH && PATH.test(path)
}

/** Throws if a bundle has too many files or bytes. */
export function checkBounds(files: number, bytes: number): void {
  if (files > MAX_FILES || bytes > MAX_UNPACKED_BYTES) throw tooLarge()
}

function tooLarge(): ClusterError {
  const mib = MAX_UNPACKED_BYTES / 2 ** 20
  return new ClusterError('BUNDLE', `a bundle has at most ${MAX_FILES} files and ${mib} MiB`, {
    hint: 'let the role download large files: get_url with a checksum, or a package',
  })
}

function badPath(path: string): ClusterError {
  return new ClusterError('BUNDLE', `a bundle cannot have a file ${JSON.stringify(path)}`, {
    hint: `names have letters, digits and . _ @ + -, paths at most ${MAX_PATH} characters`,
  })
}

export function broken(why: string, cause?: unknown): ClusterError {
  return new ClusterError('BUNDLE', `the bundle is broken: ${why}`, {
    hint: 'copy it again, or rebuild it: cluster-os bundle build FOLDER',
    cause,
  })
}

const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0)
