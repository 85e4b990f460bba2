// Blobs on this node: files named by their SHA-256, each in the folder of the member that brought
// it, which it counts for. What is not whole and right yet has another name. When there is no room
// the one that was used least recently goes, unless something still needs it. Not here: how blobs
// travel (transfer.ts).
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
  /** Of all members together, and of what one of them brings. */
  readonly mostBytes: number
  readonly mostBytesEach: number
  /** Something on this node still needs it. */
  readonly isNeeded: (digest: string) => boolean
}

interface Held {
  readonly path: string
  readonly owner: string
  /** Of one that is on its way: all that it will have. */
  readonly bytes: number
  readonly isWhole: boolean
  usedMs: number
}

/** One that is being written. */
export interface Draft {
  /** What is there already, of a try that was broken off. */
  readonly from: number
  /** Kept, or given up. */
  readonly isOver: boolean
  write(bytes: Buffer): Promise<void>
  /** Looks at the digest, and keeps it or throws a GateRefusal. */
  finish(): Promise<void>
  /** What was written stays for the next try. */
  leave(): Promise<void>
}

type FileHandle = Awaited<ReturnType<typeof openToRead>>

const PART = '.part'
const DIGEST = /^[0-9a-f]{64}$/
/** The rest of the machine needs some of the disk too. */
const FREE_LEAST_BYTES = 256 * 1024 * 1024
const PIECE_BYTES = 256 * 1024

/** The digest in a question: also the name of a file, and so nothing else than digits. */
export function digestIn(value: unknown): string {
  if (typeof value === 'string' && DIGEST.test(value)) return value
  throw new GateRefusal({ refused: 'digest', message: 'a blob is named by its SHA-256' })
}

export class Blobs {
  readonly #options: BlobsOptions
  /** By digest; of one that is on its way, by its path. */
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

  /** A blob to read; undefined when it is not here. */
  async open(digest: string): Promise<{ file: FileHandle; bytes: number } | undefined> {
    const held = this.#held.get(digest)
    if (held === undefined) return undefined
    if (fileBytes(held.path) !== held.bytes) {
      // Somebody has cleared the folder.
      this.#held.delete(digest)
      return undefined
    }
    held.usedMs = this.#options.clock.wall()
    markUsed(held.path, held.usedMs)
    return { file: await openToRead(held.path), bytes: held.bytes }
  }

  /** Bytes that are there of a blob that is not whole. */
  begun(owner: NodeId, digest: string): number {
    return fileBytes(join(this.#options.folder, shortOf(owner), digest + PART))
  }

  /** Makes room for a blob that a member brings. GateRefusal where there is none. */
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
    // What another try has left may have gone to make room: then it begins anew.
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
          // What is there of it takes the last of the disk.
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
        // Another has brought the same meanwhile.
        if (before !== undefined && before.path !== path) removeFile(before.path)
        this.#held.set(digest, { ...held, path, isWhole: true })
      },
      leave: close,
    }
  }

  /** What the member brought goes first for its own quota, then of all for that of all. */
  #makeRoom(owner: string, bytes: number): void {
    const { mostBytes, mostBytesEach, folder } = this.#options
    const isOwn = (held: Held): boolean => held.owner === owner
    const fits =
      this.#shrink(isOwn, this.#sum(isOwn) + bytes - mostBytesEach) &&
      this.#shrink(isAny, this.#sum(isAny) + bytes - mostBytes)
    if (!fits) throw new GateRefusal({ refused: 'quota', message: 'there is no room for it' })
    if (!this.#shrink(isAny, bytes + FREE_LEAST_BYTES - freeBytes(folder))) {
      throw new GateRefusal({ refused: 'full', message: 'the disk is full' })
    }
  }

  /** Removes the least recently used of these, so many bytes; nothing where that cannot be. */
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

/** Gives how much is there of a blob; what is more than all of it is of another try. */
async function readThrough(file: FileHandle, hash: Hash, most: number): Promise<number> {
  const { size } = await file.stat()
  if (size > most) {
    await file.truncate(0)
    return 0
  }
  const piece = Buffer.allocUnsafe(PIECE_BYTES)
  for (let at = 0; at < size; ) {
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
