// This node's blob store. Each file is named by its SHA-256 and lies in the folder of the member
// that sent it, against whose quota it counts. Until verified, it has the suffix `.part`. When
// space runs out, the least recently used blob that is not needed is evicted.
import { createHash, type Hash } from 'node:crypto'
import { join } from 'node:path'
import type { Clock } from '../../shared/sys/clock.ts'
import { makePrivateFolder } from '../../shared/sys/durable-write.ts'
import {
  fileBytes,
  filesBelow,
  freeBytes,
  markUsed,
  openToAppend,
  openToRead,
  removeFile,
  settle,
} from '../../shared/sys/large-files.ts'
import { GateRefusal } from '../gate/stream.ts'
import { type NodeId, shortOf } from '../protocol/encoding/node-id.ts'

export interface BlobsOptions {
  readonly folder: string
  readonly clock: Clock
  /** The total quota, and the quota for each member. */
  readonly maxBytes: number
  readonly maxBytesEach: number
  /** Whether the blob is in use, and so must not be evicted. */
  readonly isNeeded: (digest: string) => boolean
}

interface Held {
  readonly path: string
  readonly owner: string
  /** For a transfer in progress, the final size. */
  readonly bytes: number
  readonly isWhole: boolean
  usedMs: number
}

/** A blob that is being written. */
export interface Draft {
  /** The number of bytes left by an interrupted attempt. */
  readonly from: number
  /** The draft was finished or abandoned. */
  readonly isOver: boolean
  write(bytes: Buffer): Promise<void>
  /** Verifies the digest and stores the blob, or throws GateRefusal. */
  finish(): Promise<void>
  /** Closes the draft. The next attempt resumes after what was written. */
  leave(): Promise<void>
}

type FileHandle = Awaited<ReturnType<typeof openToRead>>

const PART = '.part'
const DIGEST = /^[0-9a-f]{64}$/
/** Disk space left free for the rest of the machine. */
const MIN_FREE_BYTES = 256 * 1024 * 1024
const PIECE_BYTES = 256 * 1024

/** Validates the digest in a request. It becomes a file name, so only hex digits are allowed. */
export function digestIn(value: unknown): string {
  if (typeof value === 'string' && DIGEST.test(value)) return value
  throw new GateRefusal({ refused: 'digest', message: 'a blob is named by its SHA-256' })
}

export class Blobs {
  readonly #options: BlobsOptions
  /** Complete blobs by digest, partial ones by path. */
  readonly #held = new Map<string, Held>()
  readonly #writing = new Set<string>()

  constructor(options: BlobsOptions) {
    this.#options = options
    for (const { path, bytes, usedMs } of filesBelow(options.folder)) {
      const [owner = '', name = ''] = path.slice(options.folder.length + 1).split('/')
      const isWhole = DIGEST.test(name)
      this.#held.set(isWhole ? name : path, { path, owner, bytes, isWhole, usedMs })
    }
  }

  get bytes(): number {
    return this.#sum(() => true)
  }

  has(digest: string): boolean {
    return this.#held.has(digest)
  }

  /** Opens a blob for reading; undefined if it is missing. */
  async open(digest: string): Promise<{ file: FileHandle; bytes: number } | undefined> {
    const held = this.#held.get(digest)
    if (held === undefined) return undefined
    if (fileBytes(held.path) !== held.bytes) {
      // The file was deleted or changed outside the agent.
      this.#held.delete(digest)
      return undefined
    }
    held.usedMs = this.#options.clock.wall()
    markUsed(held.path, held.usedMs)
    return { file: await openToRead(held.path), bytes: held.bytes }
  }

  /** The number of bytes already received of a partial blob. */
  begun(owner: NodeId, digest: string): number {
    return fileBytes(join(this.#options.folder, shortOf(owner), digest + PART))
  }

  /** Makes room for an incoming blob and opens it. Throws GateRefusal if it does not fit. */
  async draft(owner: NodeId, digest: string, bytes: number): Promise<Draft> {
    const folder = join(this.#options.folder, shortOf(owner))
    const path = join(folder, digest)
    const part = path + PART
    if (this.#writing.has(part)) throw new GateRefusal({ refused: 'busy' })
    makePrivateFolder(folder)
    this.#makeRoom(shortOf(owner), bytes - (this.#held.get(part)?.bytes ?? 0))
    const usedMs = this.#options.clock.wall()
    const held = { path: part, owner: shortOf(owner), bytes, isWhole: false, usedMs }
    this.#held.set(part, held)
    this.#writing.add(part)
    // Making room may have evicted an earlier partial file; the transfer then starts over.
    try {
      const file = await openToAppend(part)
      const hash = createHash('sha256')
      const from = await readThrough(file, hash, bytes)
      return this.#draftOn({ file, hash, from, held, digest, path })
    } catch (error) {
      this.#writing.delete(part)
      throw error
    }
  }

  #draftOn(draft: {
    file: FileHandle
    hash: Hash
    from: number
    held: Held
    digest: string
    path: string
  }): Draft {
    const { file, hash, from, held, digest, path } = draft
    let written = from
    let isOver = false
    const close = async (): Promise<void> => {
      isOver = true
      this.#writing.delete(held.path)
      await file.close()
    }
    const drop = async (): Promise<void> => {
      await close()
      removeFile(held.path)
      this.#held.delete(held.path)
    }
    return {
      from,
      get isOver() {
        return isOver
      },
      write: async (bytes) => {
        written += bytes.length
        if (written > held.bytes) {
          await drop()
          throw new GateRefusal({ refused: 'size', message: 'it is longer than announced' })
        }
        try {
          await file.appendFile(bytes)
        } catch (error) {
          // Remove the partial file, which may be using the last free space.
          await drop()
          throw isFull(error) ? new GateRefusal({ refused: 'full' }) : error
        }
        hash.update(bytes)
      },
      finish: async () => {
        if (written < held.bytes) {
          await close()
          throw new GateRefusal({ refused: 'size', message: 'it is shorter than announced' })
        }
        if (hash.digest('hex') !== digest) {
          await drop()
          throw new GateRefusal({ refused: 'digest', message: 'its SHA-256 does not match' })
        }
        await settle(file, held.path, path)
        await close()
        this.#held.delete(held.path)
        const before = this.#held.get(digest)
        // Another member has sent the same blob in the meantime.
        if (before !== undefined && before.path !== path) removeFile(before.path)
        this.#held.set(digest, { ...held, path, isWhole: true })
      },
      leave: close,
    }
  }

  /** Evicts the owner's blobs to meet its quota, then anyone's to meet the total quota. */
  #makeRoom(owner: string, bytes: number): void {
    const { maxBytes, maxBytesEach, folder } = this.#options
    const isOwn = (held: Held): boolean => held.owner === owner
    const fits =
      this.#shrink(isOwn, this.#sum(isOwn) + bytes - maxBytesEach) &&
      this.#shrink(isAny, this.#sum(isAny) + bytes - maxBytes)
    if (!fits) throw new GateRefusal({ refused: 'quota', message: 'there is no room for it' })
    if (!this.#shrink(isAny, bytes + MIN_FREE_BYTES - freeBytes(folder))) {
      throw new GateRefusal({ refused: 'full', message: 'the disk is full' })
    }
  }

  /** Frees `bytes` from matching blobs, least recently used first. If it cannot, evicts none. */
  #shrink(isMeant: (held: Held) => boolean, bytes: number): boolean {
    if (bytes <= 0) return true
    const { isNeeded } = this.#options
    const spare = [...this.#held]
      .filter(([name, held]) => isMeant(held) && !this.#writing.has(held.path) && !isNeeded(name))
      .toSorted(([, a], [, b]) => a.usedMs - b.usedMs)
    if (spare.reduce((sum, [, held]) => sum + held.bytes, 0) < bytes) return false
    let left = bytes
    for (const [name, held] of spare) {
      if (left <= 0) break
      removeFile(held.path)
      this.#held.delete(name)
      left -= held.bytes
    }
    return true
  }

  #sum(isMeant: (held: Held) => boolean): number {
    let sum = 0
    for (const held of this.#held.values()) if (isMeant(held)) sum += held.bytes
    return sum
  }
}

const isAny = (): boolean => true

/**
 * Hashes a partial file and returns its size. One longer than the blob is stale, and is emptied.
 */
async function readThrough(file: FileHandle, hash: Hash, most: number): Promise<number> {
  const { size } = await file.stat()
  if (size > most) {
    await file.truncate(0)
    return 0
  }
  const piece = Buffer.allocUnsafe(PIECE_BYTES)
  for (let at = 0; at < size;) {
    const { bytesRead } = await file.read(piece, 0, PIECE_BYTES, at)
    if (bytesRead === 0) break
    hash.update(piece.subarray(0, bytesRead))
    at += bytesRead
  }
  return size
}

function isFull(error: unknown): boolean {
  return ['ENOSPC', 'EDQUOT', 'EFBIG'].includes((error as { code?: string }).code ?? '')
}
