// A disk as a power cut leaves it. What a process writes is there for the next one; what was not
// synced when the power went is there in part: a file up to any byte, names as they were after any
// change. The agent's own writeDurable writes to it. Not here: what is written, and when.
import type { Prng } from '../../../agent/src/cluster/gossip/state/prng.ts'
import { type Disk, writeDurable } from '../../../agent/src/shared/sys/durable-write.ts'

interface File {
  readonly isSynced: boolean
  bytes: Uint8Array
  syncedBytes: number
}

type Names = ReadonlyMap<string, File>

/** What a disk forgets to sync, or of which file: planted bugs. */
export type Unsynced = 'file' | 'folder' | { readonly name: string }

/** The power went in the middle of a write. */
export class PowerCut extends Error {}

const MODE = 0o600
/** Calls of one write: open, write, sync, close, rename, sync of the folder. */
const WRITE_CALLS = 6

export class SimDisk {
  /** The folder as it was synced last, and after each change since. */
  #folders: Names[] = [new Map()]
  #open: File = { isSynced: true, bytes: new Uint8Array(), syncedBytes: 0 }
  #callsLeft = Number.POSITIVE_INFINITY
  readonly #disk: Disk

  constructor(unsynced?: Unsynced) {
    const step =
      <A extends readonly unknown[], R>(act: (...words: A) => R) =>
      (...words: A): R => {
        if (this.#callsLeft <= 0) throw new PowerCut()
        this.#callsLeft -= 1
        return act(...words)
      }
    this.#disk = {
      // One is open at a time.
      open: step((path) => {
        const isForgotten = typeof unsynced === 'object' && path.includes(unsynced.name)
        const isSynced = unsynced !== 'file' && !isForgotten
        this.#open = { isSynced, bytes: new Uint8Array(), syncedBytes: 0 }
        this.#folders.push(new Map(this.#names).set(path, this.#open))
        return 0
      }),
      write: step((_, bytes) => {
        this.#open.bytes = bytes.slice()
      }),
      sync: step(() => {
        if (this.#open.isSynced) this.#open.syncedBytes = this.#open.bytes.length
      }),
      close: step(() => undefined),
      rename: step((from, to) => {
        const names = new Map(this.#names)
        names.set(to, names.get(from) as File)
        names.delete(from)
        this.#folders.push(names)
      }),
      syncFolder: step(() => {
        if (unsynced !== 'folder') this.#folders = [this.#names]
      }),
    }
  }

  get #names(): Names {
    return this.#folders.at(-1) as Names
  }

  read(path: string): Uint8Array | undefined {
    return this.#names.get(path)?.bytes
  }

  /** As the agent writes all that must outlive it. PowerCut. */
  write(path: string, bytes: Uint8Array): void {
    writeDurable(path, bytes, MODE, this.#disk)
  }

  /** The power will go within the next write, at a step that is drawn. */
  failWithinWrite(dice: Prng): void {
    this.#callsLeft = dice.below(WRITE_CALLS)
  }

  /** The power has gone, and the machine may start again. */
  cutPower(dice: Prng): void {
    this.#callsLeft = Number.POSITIVE_INFINITY
    const found = oneOf(dice, this.#folders)
    for (const file of found.values()) {
      const unsyncedBytes = file.bytes.length - file.syncedBytes
      if (unsyncedBytes > 0) file.syncedBytes += dice.below(unsyncedBytes + 1)
      file.bytes = file.bytes.subarray(0, file.syncedBytes)
    }
    this.#folders = [found]
  }
}

/** Where there is no choice nothing is drawn: what has synced all goes on as after a kill. */
function oneOf<T>(dice: Prng, items: readonly T[]): T {
  return items[items.length === 1 ? 0 : dice.below(items.length)] as T
}
