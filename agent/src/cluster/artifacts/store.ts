// The artifacts of this node: large files named by their SHA-256. Beside each lies its chunk list,
// the SHA-256 of every chunk, by which other nodes check what they fetch from here.

import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { writeInBackground } from '../../shared/sys/background-write.ts'
import type { Clock } from '../../shared/sys/clock.ts'
import { makePrivateFolder, readIfThere } from '../../shared/sys/durable-write.ts'
import * as files from '../../shared/sys/large-files.ts'
import { sizeText } from '../../shared/text/size.ts'
import { hashPaced, type Pacer } from './pacer.ts'

export const SHA256 = /^[0-9a-f]{64}$/
export const CHUNK_BYTES = 4 * 2 ** 20
/** Its chunk map must fit into the head of an answer. */
export const MAX_ARTIFACT_BYTES = 128 * 2 ** 30
export const DIGEST_BYTES = 32
/** Left free for the agent's state and the journal. */
const RESERVE_BYTES = 256 * 2 ** 20
/**
 * A file is flushed after this much. The agent's own flushes, which block it, may have to wait for
 * all that is pending on the disk.
 */
const FLUSH_BYTES = 16 * 2 ** 20
/** How long an unused artifact is retained: normally, and when the disk is full. */
const UNUSED_MS = 24 * 3_600_000
const UNUSED_WHEN_FULL_MS = 10 * 60_000

export const chunkCount = (bytes: number): number => Math.ceil(bytes / CHUNK_BYTES)
export const chunkLength = (bytes: number, index: number): number =>
  Math.min(CHUNK_BYTES, bytes - index * CHUNK_BYTES)

/** A fault of this node's disk, which no other holder can help with. */
export class DiskError extends Error {}

export type OpenFile = Awaited<ReturnType<typeof files.openToRead>>

/** Reads one chunk into `buffer`; shorter where the file ends early. */
export async function readChunk(file: OpenFile, index: number, buffer: Buffer): Promise<Buffer> {
  const { bytesRead } = await file.read(buffer, 0, CHUNK_BYTES, index * CHUNK_BYTES)
  return buffer.subarray(0, bytesRead)
}

export interface StoreOptions {
  readonly folder: string
  readonly clock: Clock
  readonly pacer: Pick<Pacer, 'rest'>
  readonly isWanted: (sha256: string) => boolean
  readonly freeBytes?: (folder: string) => number
}

export class ArtifactStore {
  readonly #options: StoreOptions
  readonly #unflushedBytes = new WeakMap<OpenFile, number>()

  constructor(options: StoreOptions) {
    this.#options = options
  }

  path(sha256: string): string {
    return join(this.#options.folder, sha256)
  }

  partPath(sha256: string): string {
    return `${this.path(sha256)}.part`
  }

  /** The chunk list is written last, so an artifact that has one is whole. */
  chunkList(sha256: string): Buffer | undefined {
    const list = readIfThere(`${this.path(sha256)}.chunks`)
    return list && Buffer.from(list)
  }

  /** The size of each artifact that is whole, the newest first. */
  sizes(): Map<string, number> {
    const all = files.filesBelow(this.#options.folder).toSorted((a, b) => b.usedMs - a.usedMs)
    const found = new Map(all.map((f) => [f.path, f.bytes]))
    const whole = [...found].filter(([path]) => found.has(`${path}.chunks`))
    return new Map(whole.map(([path, bytes]) => [path.slice(-64), bytes]))
  }

  freeBytes(): number {
    const { folder, freeBytes = files.freeBytes } = this.#options
    makePrivateFolder(folder)
    return freeBytes(folder)
  }

  openPart(sha256: string): Promise<OpenFile> {
    makePrivateFolder(this.#options.folder)
    return files.openToChange(this.partPath(sha256))
  }

  /** Writes into a partial file. Throws DiskError. */
  async write(part: OpenFile, bytes: Buffer, position: number): Promise<void> {
    try {
      for (let at = 0; at < bytes.length;) {
        at += (await part.write(bytes, at, bytes.length - at, position + at)).bytesWritten
      }
      const unflushed = (this.#unflushedBytes.get(part) ?? 0) + bytes.length
      this.#unflushedBytes.set(part, unflushed % FLUSH_BYTES)
      if (unflushed >= FLUSH_BYTES) await part.datasync()
    } catch (cause) {
      const { code, message } = cause as NodeJS.ErrnoException
      throw new DiskError(code === 'ENOSPC' ? 'the disk is full' : message, { cause })
    }
  }

  /** Throws DiskError unless `bytes` more bytes fit. */
  makeRoom(bytes: number): void {
    const needed = bytes + Math.min(bytes, RESERVE_BYTES)
    if (this.freeBytes() < needed) this.collect(UNUSED_WHEN_FULL_MS)
    const free = this.freeBytes()
    if (free >= needed) return
    throw new DiskError(`the disk is full: ${sizeText(needed)} needed, ${sizeText(free)} free`)
  }

  /** Renames the partial file to its final name if its SHA-256 matches; otherwise removes it. */
  async finish(sha256: string, part: OpenFile, bytes: number): Promise<boolean> {
    await part.truncate(bytes)
    const [whole, buffer] = [createHash('sha256'), Buffer.allocUnsafe(CHUNK_BYTES)]
    const digests: Buffer[] = []
    for (let index = 0; index < chunkCount(bytes); index++) {
      const own = createHash('sha256')
      await hashPaced(this.#options.pacer, await readChunk(part, index, buffer), whole, own)
      digests.push(own.digest())
    }
    if (whole.digest('hex') !== sha256) {
      files.removeFile(this.partPath(sha256))
      return false
    }
    await files.settle(part, this.partPath(sha256), this.path(sha256))
    await writeInBackground(`${this.path(sha256)}.chunks`, Buffer.concat(digests), 0o600)
    return true
  }

  /** Removes artifacts unwanted for `unusedMs`. File times record when each was last wanted. */
  collect(unusedMs = UNUSED_MS): void {
    const { folder, clock, isWanted } = this.#options
    const nowMs = clock.wall()
    const nameOf = ({ path }: files.FoundFile): string => path.slice(folder.length + 1).slice(0, 64)
    for (const [sha256, own] of Map.groupBy(files.filesBelow(folder), nameOf)) {
      const usedMs = Math.max(...own.map((file) => file.usedMs))
      for (const { path } of own) {
        // The artifact's own time stays, as playbooks may watch it.
        if (isWanted(sha256) && path.endsWith('.chunks')) files.markUsed(path, nowMs)
        else if (!isWanted(sha256) && nowMs - usedMs > unusedMs) files.removeFile(path)
      }
    }
  }
}
