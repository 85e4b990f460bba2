// Asynchronous access to large files, in chunks.
import { createHash } from 'node:crypto'
import {
  closeSync,
  constants,
  createReadStream,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
  utimesSync,
} from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { join } from 'node:path'
import { renameDurably } from './background-write.ts'

export interface FoundFile {
  readonly path: string
  readonly bytes: number
  /** When it was written, or used as `markUsed` says. */
  readonly usedMs: number
}

/** All files below a folder; none where there is no folder. */
export function filesBelow(folder: string): FoundFile[] {
  const stats = statSync(folder, { throwIfNoEntry: false })
  if (stats?.isDirectory() !== true) return []
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true })
  return entries
    .filter((entry) => entry.isFile())
    .flatMap(({ parentPath, name }) => {
      const path = join(parentPath, name)
      const found = statSync(path, { throwIfNoEntry: false })
      return found === undefined ? [] : [{ path, bytes: found.size, usedMs: found.mtimeMs }]
    })
}

/** 0 where there is none. */
export function fileBytes(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0
}

export function openToRead(path: string): Promise<FileHandle> {
  return open(path, 'r')
}

/** What is there stays, and what is written comes after it. */
export function openToAppend(path: string): Promise<FileHandle> {
  return open(path, 'a+', 0o600)
}

/** For reads and writes at any position; created where it is missing. */
export function openToChange(path: string): Promise<FileHandle> {
  return open(path, constants.O_RDWR | constants.O_CREAT, 0o600)
}

/** Gives a file that is whole its name, for good. */
export async function settle(file: FileHandle, from: string, to: string): Promise<void> {
  await file.sync()
  await renameDurably(from, to)
}

export function renameFile(from: string, to: string): void {
  renameSync(from, to)
}

export function removeFile(path: string): void {
  rmSync(path, { force: true })
}

export function markUsed(path: string, ms: number): void {
  utimesSync(path, ms / 1000, ms / 1000)
}

/** Bytes that the disk of a folder still takes. */
export function freeBytes(folder: string): number {
  const { bavail, bsize } = statfsSync(folder)
  return bavail * bsize
}

/** Above this a file is streamed instead of held in memory. */
export const LARGE_FILE_BYTES = 8 * 2 ** 20

const CHUNK_BYTES = 2 ** 20

/** The content of a file in chunks; each is valid until the next one is asked for. */
export function* fileChunks(path: string): Generator<Buffer> {
  const file = openSync(path, 'r')
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES)
  try {
    for (let count = readSync(file, buffer); count > 0; count = readSync(file, buffer)) {
      yield buffer.subarray(0, count)
    }
  } finally {
    closeSync(file)
  }
}

/** Reads asynchronously, so that a signal can stop it. */
export async function fileSha256(path: string, signal: AbortSignal): Promise<string> {
  const hash = createHash('sha256')
  for await (const chunk of createReadStream(path, { highWaterMark: CHUNK_BYTES })) {
    signal.throwIfAborted()
    hash.update(chunk as Buffer)
  }
  return hash.digest('hex')
}

/** A file of this machine that stands for its content. Each digest is computed once, on demand. */
export class LargeFile {
  readonly path: string
  readonly sizeBytes: number
  readonly #digests = new Map<string, string>()

  constructor(path: string) {
    this.path = path
    this.sizeBytes = fileBytes(path)
  }

  digest(algorithm: string): string {
    const known = this.#digests.get(algorithm)
    if (known !== undefined) return known
    const hash = createHash(algorithm)
    for (const chunk of fileChunks(this.path)) hash.update(chunk)
    const digest = hash.digest('hex')
    this.#digests.set(algorithm, digest)
    return digest
  }

  get sha1(): string {
    return this.digest('sha1')
  }

  get md5(): string {
    return this.digest('md5')
  }
}

/** Writes a private file whole or not at all. `check` gets the draft, and refuses it by throwing. */
export async function writeStreamDurable(
  path: string,
  chunks: AsyncIterable<Uint8Array>,
  check: (draft: string) => Promise<void>,
): Promise<void> {
  const draft = `${path}.part`
  removeFile(draft)
  const file = await open(draft, 'wx', 0o600)
  try {
    for await (const chunk of chunks) await file.appendFile(chunk)
    await check(draft)
    await settle(file, draft, path)
  } finally {
    await file.close()
    removeFile(draft)
  }
}
