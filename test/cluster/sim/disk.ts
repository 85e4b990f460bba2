// A disk that simulates power cuts under the agent's own writeDurable. Writes survive the end of a
// process. After a power cut, an unsynced file may be truncated at any byte, and the folder may
// revert to any state since its last sync.
import type { Prng } from '../../../agent/src/cluster/gossip/state/prng.ts'
import { type Disk, writeDurable } from '../../../agent/src/shared/sys/durable-write.ts'

interface File {
  readonly isSynced: boolean
  bytes: Uint8Array
  syncedBytes: number
}

type Names = ReadonlyMap<string, File>

/** Planted bugs: the disk skips the sync of all files, of the folder, or of one named file. */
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
      // Only one file is open at a time.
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

  /** Writes durably, as the agent does. May throw PowerCut. */
  write(path: string, bytes: Uint8Array): void {
    writeDurable(path, bytes, MODE, this.#disk)
  }

  /** Makes the power fail at a random step of the next write. */
  failWithinWrite(prng: Prng): void {
    this.#callsLeft = prng.below(WRITE_CALLS)
  }

  /** Applies the data loss of a power cut. The machine can then start again. */
  cutPower(prng: Prng): void {
    this.#callsLeft = Number.POSITIVE_INFINITY
    const found = oneOf(prng, this.#folders)
    for (const file of found.values()) {
      const unsyncedBytes = file.bytes.length - file.syncedBytes
      if (unsyncedBytes > 0) file.syncedBytes += prng.below(unsyncedBytes + 1)
      file.bytes = file.bytes.subarray(0, file.syncedBytes)
    }
    this.#folders = [found]
  }
}

/** Uses no randomness for a single item, so a fully synced disk behaves exactly as after a kill. */
function oneOf<T>(prng: Prng, items: readonly T[]): T {
  return items[items.length === 1 ? 0 : prng.below(items.length)] as T
}
