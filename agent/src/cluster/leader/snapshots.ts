// The snapshots of one service's state that this node holds. A file's name says what it is:
// TERM-SEQUENCE-MAKER-SHA256.tar.gz. It gets that name only once it is whole and on disk.
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { makePrivateFolder } from '../../shared/sys/durable-write.ts'
import { fileKind, listFolder, removeFile } from '../../shared/sys/files.ts'
import {
  fileBytes,
  openToAppend,
  openToRead,
  renameFile,
  settle,
} from '../../shared/sys/large-files.ts'
import { randomToken } from '../../shared/sys/random.ts'

export interface Position {
  readonly term: number
  readonly sequence: number
}

export interface Snapshot extends Position {
  /** Brief id of the leader that took it. */
  readonly maker: string
  readonly sha256: string
}

/** State is copied whole at each change, so it is meant to be small. */
export const MAX_SNAPSHOT_BYTES = 256 * 2 ** 20
export const TOO_LARGE = 'its state has over 256 MiB, so it is not copied and cannot fail over'
const NAME = /^(\d{1,15})-(\d{1,15})-([0-9a-f]{12})-([0-9a-f]{64})\.tar\.gz$/

export const nameOf = ({ term, sequence, maker, sha256 }: Snapshot): string =>
  `${term}-${sequence}-${maker}-${sha256}.tar.gz`

/** Undefined unless `name` is a valid snapshot name. */
export function snapshotNamed(name: unknown): Snapshot | undefined {
  const [, term, sequence, maker = '', sha256] =
    NAME.exec(typeof name === 'string' ? name : '') ?? []
  if (sha256 === undefined) return undefined
  return { term: Number(term), sequence: Number(sequence), maker, sha256 }
}

/** Negative when `a` is older. */
export const compare = (a: Position, b: Position): number =>
  a.term - b.term || a.sequence - b.sequence

export class Snapshots {
  readonly folder: string
  #newest: Snapshot | undefined

  constructor(folder: string) {
    this.folder = folder
    for (const name of listFolder(folder))
      if (name.endsWith('.part')) removeFile(join(folder, name))
    this.#newest = this.#all()[0]
  }

  get newest(): Snapshot | undefined {
    return this.#newest
  }

  get newestBytes(): number {
    return this.#newest === undefined ? 0 : this.bytesOf(this.#newest)
  }

  bytesOf(snapshot: Snapshot): number {
    return fileBytes(this.pathOf(snapshot))
  }

  pathOf(snapshot: Snapshot): string {
    return join(this.folder, nameOf(snapshot))
  }

  /** `end` is the last byte. */
  async read(
    snapshot: Snapshot,
    part: { start?: number; end?: number } = {},
  ): Promise<AsyncIterable<Buffer>> {
    return (await openToRead(this.pathOf(snapshot))).createReadStream(part)
  }

  /** Verifies the checksum, and sets a corrupt file aside. */
  async isIntact(snapshot: Snapshot): Promise<boolean> {
    if ((await digestOf(await this.read(snapshot))) === snapshot.sha256) return true
    renameFile(this.pathOf(snapshot), join(this.folder, 'damaged.tar.gz'))
    this.#newest = this.#all()[0]
    return false
  }

  /** Names the snapshot that the guard has taken, if it has taken one since the last call. */
  async adopt(term: number, maker: string): Promise<void> {
    const [taken, part] = [join(this.folder, 'taken'), this.#partName()]
    if (fileKind(taken) === undefined) return
    renameFile(taken, part)
    const file = await openToRead(part)
    try {
      const sha256 = await digestOf(file.createReadStream({ autoClose: false }))
      const newest = this.#newest
      if (newest?.sha256 === sha256 && newest.maker === maker) return
      // A cluster that has merged with another may hold a higher term than its own elections know.
      const position = {
        term: Math.max(term, newest?.term ?? 0),
        sequence: (newest?.sequence ?? 0) + 1,
      }
      await settle(file, part, this.pathOf({ ...position, maker, sha256 }))
      this.#prune()
    } catch (error) {
      // Put the snapshot back: the guard takes no new one until the state changes.
      if (fileKind(taken) === undefined && fileKind(part) !== undefined) renameFile(part, taken)
      throw error
    } finally {
      await file.close()
      removeFile(part)
    }
  }

  /** Stores a snapshot from another node; throws unless it is exactly that one. */
  async receive(snapshot: Snapshot, ...parts: AsyncIterable<Buffer>[]): Promise<void> {
    makePrivateFolder(this.folder)
    const part = this.#partName()
    const file = await openToAppend(part)
    try {
      const hash = createHash('sha256')
      let bytes = 0
      for (const content of parts) {
        for await (const piece of content) {
          bytes += piece.length
          if (bytes > MAX_SNAPSHOT_BYTES) throw new Error('the snapshot is larger than 256 MiB')
          hash.update(piece)
          await file.appendFile(piece)
        }
      }
      if (hash.digest('hex') !== snapshot.sha256)
        throw new Error('the snapshot has a wrong checksum')
      await settle(file, part, this.pathOf(snapshot))
      this.#prune()
    } finally {
      await file.close()
      removeFile(part)
    }
  }

  #partName(): string {
    return join(this.folder, `${randomToken(8)}.part`)
  }

  /** The one before the newest stays, in case the newest is damaged. */
  #prune(): void {
    const all = this.#all()
    for (const old of all.slice(2)) removeFile(this.pathOf(old))
    this.#newest = all[0]
  }

  #all(): Snapshot[] {
    const found = listFolder(this.folder).flatMap((name) => snapshotNamed(name) ?? [])
    return found.toSorted((a, b) => compare(b, a))
  }
}

async function digestOf(content: AsyncIterable<Buffer>): Promise<string> {
  const hash = createHash('sha256')
  for await (const piece of content) hash.update(piece)
  return hash.digest('hex')
}
