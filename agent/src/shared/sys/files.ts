// Files of the controller.

import {
  appendFileSync,
  closeSync,
  fchmodSync,
  fsyncSync,
  linkSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, isAbsolute, join, relative } from 'node:path'
import { ClusterError, isDiskFull } from '../errors.ts'
import { decodeText } from '../text/encoding.ts'

/** Reads a file; FILE_UNREADABLE names it and says why. */
export function readFile(path: string): Buffer {
  try {
    return readFileSync(path)
  } catch (error) {
    throw new ClusterError('FILE_UNREADABLE', `cannot read ${path}: ${reasonOf(error)}`, {
      hint: 'check the path and its permissions',
      cause: error,
    })
  }
}

/** The text of a file in UTF-8 or UTF-16, without its BOM; see `decodeText` for other bytes. */
export function readText(path: string): string {
  return decodeText(readFile(path), path)
}

/** The text of a file, or undefined when there is none. */
export function readTextIfThere(path: string): string | undefined {
  return fileKind(path) === 'file' ? readText(path) : undefined
}

/**
 * The text of a file; undefined for what is no file or longer than that, and then nothing is read.
 */
export function readShortText(path: string, maxBytes: number): string | undefined {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats !== undefined && (!stats.isFile() || stats.size > maxBytes)) return undefined
  return readText(path)
}

/** What a path is, following links; undefined when nothing is there. */
export function fileKind(path: string): 'file' | 'folder' | 'other' | undefined {
  const stats = statIfThere(path)
  if (stats === undefined) return undefined
  if (stats.isFile()) return 'file'
  return stats.isDirectory() ? 'folder' : 'other'
}

/** Names that cannot lead to a file count as absent: below a file, too long, a loop of links. */
function statIfThere(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false })
  } catch (error) {
    const { code = '' } = error as { code?: string }
    if (['ENOTDIR', 'ENAMETOOLONG', 'ELOOP', 'ERR_INVALID_ARG_VALUE'].includes(code)) {
      return undefined
    }
    throw new ClusterError('FILE_UNREADABLE', `cannot read ${path}: ${reasonOf(error)}`, {
      hint: 'check the path and its permissions',
      cause: error,
    })
  }
}

export function isExecutable(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false })
  return stats?.isFile() === true && (stats.mode & 0o111) !== 0
}

/** Permission bits of a file, or undefined when nothing is there. */
export function fileMode(path: string): number | undefined {
  const stats = statSync(path, { throwIfNoEntry: false })
  return stats === undefined ? undefined : stats.mode & 0o7777
}

/** Whose a file is and when it was last written, or undefined when nothing is there. */
export function fileStamp(path: string): { uid: number; modifiedMs: number } | undefined {
  const stats = statSync(path, { throwIfNoEntry: false })
  return stats === undefined ? undefined : { uid: stats.uid, modifiedMs: stats.mtimeMs }
}

/** Names in a folder, sorted; none when there is no such folder. */
export function listFolder(path: string): string[] {
  if (fileKind(path) !== 'folder') return []
  return readdirSync(path).toSorted()
}

/** Adds to a file that only its owner may read; its folder is made when there is none. */
export function appendPrivate(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  appendFileSync(path, text, { mode: 0o600 })
}

/** Writes a file below a folder, whole; links among the folders between must not lead out of it. */
export function writeBelow(root: string, name: string, content: Buffer): void {
  const { path, temporary, file } = openBelow(root, name)
  try {
    writing(path, () => writeFileSync(file, content))
    writing(path, () => renameSync(temporary, path))
  } finally {
    closeSync(file)
    removeFile(temporary)
  }
}

/** As `writeBelow`, for a content that `fill` delivers in chunks. */
export async function streamBelow(
  root: string,
  name: string,
  fill: (write: (chunk: Buffer) => void) => Promise<void>,
): Promise<void> {
  const { path, temporary, file } = openBelow(root, name)
  try {
    await fill((chunk) => writing(path, () => writeFileSync(file, chunk)))
    writing(path, () => renameSync(temporary, path))
  } finally {
    closeSync(file)
    removeFile(temporary)
  }
}

function writing<T>(path: string, write: () => T): T {
  try {
    return write()
  } catch (cause) {
    if (cause instanceof ClusterError) throw cause
    throw new ClusterError('FILE_UNREADABLE', `cannot write ${path}: ${reasonOf(cause)}`, { cause })
  }
}

/** Opens the temporary file. It has the mode of the file that it replaces, which may be private. */
function openBelow(root: string, name: string): { path: string; temporary: string; file: number } {
  return writing(join(root, name), () => {
    const { path, temporary } = placeBelow(root, name)
    const mode = statIfThere(path)?.mode
    const file = openSync(temporary, 'wx', mode === undefined ? 0o644 : 0o600)
    if (mode !== undefined) fchmodSync(file, mode & 0o777)
    return { path, temporary, file }
  })
}

/** Hosts may write the same file at the same time. */
let temporaries = 0

function placeBelow(root: string, name: string): { path: string; temporary: string } {
  const path = join(root, name)
  const folder = dirname(path)
  mkdirSync(folder, { recursive: true })
  const way = relative(realpathSync(root), realpathSync(folder))
  if (way.startsWith('..') || isAbsolute(way)) {
    throw new ClusterError('FILE_UNREADABLE', `${folder} leads out of ${root}`, {
      hint: 'remove the link that leads out',
    })
  }
  temporaries += 1
  return { path, temporary: `${path}.${process.pid}.${temporaries}.cos` }
}

/**
 * Writes a file whole or not at all: beside it first, then in its place. A file that was there
 * keeps its mode; a new one gets `mode`. A link is followed, and stays.
 */
export function writeAtomic(path: string, content: Buffer, mode: number): void {
  const target = fileKind(path) === undefined ? path : realpathSync(path)
  let folder: string | undefined
  try {
    folder = mkdtempSync(join(dirname(target), '.cluster-os-'))
    const draft = join(folder, 'new')
    const file = openSync(draft, 'wx', 0o600)
    try {
      writeSync(file, content)
      fchmodSync(file, fileMode(target) ?? mode)
      fsyncSync(file)
    } finally {
      closeSync(file)
    }
    renameSync(draft, target)
  } catch (error) {
    throw new ClusterError('FILE_UNREADABLE', `cannot write ${path}: ${reasonOf(error)}`, {
      hint: isDiskFull(error) ? 'free space there' : 'check the folder and its permissions',
      cause: error,
    })
  } finally {
    if (folder !== undefined) removeFolder(folder)
  }
}

/**
 * Writes a file that is not there, whole, for its owner alone; of several who do so at a time one
 * has its way. Answers what stands there then.
 */
export function writeOnce(path: string, content: Buffer): Buffer {
  const folder = mkdtempSync(join(dirname(path), '.cluster-os-'))
  try {
    const draft = join(folder, 'new')
    writeAtomic(draft, content, 0o600)
    // Unlike a rename a link does not replace what has come meanwhile.
    linkSync(draft, path)
    return content
  } catch (error) {
    if ((error as { code?: string }).code === 'EEXIST') return readFile(path)
    throw new ClusterError('FILE_UNREADABLE', `cannot write ${path}: ${reasonOf(error)}`, {
      hint: isDiskFull(error) ? 'free space there' : 'check the folder and its permissions',
      cause: error,
    })
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/**
 * A new folder that only this user may enter, in memory where the machine has such a place; gone
 * with all that is in it once `use` has ended.
 */
export async function withPrivateFolder<T>(
  use: (folder: string) => Promise<T>,
  on: 'memory' | 'disk' = 'memory',
): Promise<T> {
  const memory = '/dev/shm'
  const isInMemory = on === 'memory' && fileKind(memory) === 'folder'
  const folder = mkdtempSync(join(isInMemory ? memory : tmpdir(), 'cluster-os-'))
  try {
    return await use(folder)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Makes a folder and those above it, for the owner alone. */
export function makeFolders(path: string): void {
  mkdirSync(path, { recursive: true, mode: 0o700 })
}

/** The path with every link followed. */
export function realPath(path: string): string {
  return realpathSync(path)
}

function reasonOf(error: unknown): string {
  const code = (error as { code?: string }).code
  if (code === 'ENOENT') return 'no such file'
  if (code === 'EISDIR') return 'it is a folder'
  if (code === 'EACCES') return 'permission denied'
  if (isDiskFull(error)) return 'the disk is full'
  return error instanceof Error ? error.message : String(error)
}

export interface FileSize {
  readonly name: string
  readonly bytes: number
  readonly modifiedMs: number
}

/** The files of a folder with a name's ending, oldest first; none when there is no folder. */
export function filesByAge(folder: string, ending: string): FileSize[] {
  return listFolder(folder)
    .filter((name) => name.endsWith(ending))
    .flatMap((name) => {
      const stats = statSync(join(folder, name), { throwIfNoEntry: false })
      return stats?.isFile() === true
        ? [{ name, bytes: stats.size, modifiedMs: stats.mtimeMs }]
        : []
    })
    .toSorted((a, b) => a.modifiedMs - b.modifiedMs)
}

/** Size and time of a file, by which a change of it is noticed without reading it. */
export function fileMark(path: string): string | undefined {
  const stats = statSync(path, { throwIfNoEntry: false })
  return stats?.isFile() === true ? `${stats.size} ${stats.mtimeMs}` : undefined
}

/** The same for anything in a folder. A link is not followed. */
export function entryMark(path: string): string | undefined {
  const stats = lstatSync(path, { throwIfNoEntry: false })
  return stats && `${stats.ino} ${stats.ctimeMs}`
}

/** When a file was created or last changed. Unlike its mtime, no archive can set this. */
export function changedAtMs(path: string): number | undefined {
  return statSync(path, { throwIfNoEntry: false })?.ctimeMs
}

export function removeFile(path: string): void {
  rmSync(path, { force: true })
}

/** With all that is in it. */
export function removeFolder(path: string): void {
  rmSync(path, { recursive: true, force: true })
}

/** Where relative paths begin. */
export function workFolder(): string {
  return process.cwd()
}

export function enterFolder(path: string): void {
  try {
    process.chdir(path)
  } catch (error) {
    throw new ClusterError('FILE_UNREADABLE', `cannot enter ${path}: ${reasonOf(error)}`, {
      hint: 'the run was started there',
      cause: error,
    })
  }
}

export function isLink(path: string): boolean {
  return (
    fileKind(dirname(path)) === 'folder' &&
    lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true
  )
}

/** Uniquely identifies a file on this machine; links are followed. */
export function fileIdentity(path: string): { device: number; inode: number } | undefined {
  const stats = statIfThere(path)
  return stats && { device: stats.dev, inode: stats.ino }
}
