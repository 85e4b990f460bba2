// Keeps the receipts of built-in services across a boot, one file in each role's folder:
// docs/reference/formats.md. Without a valid file a role plays, so no error here is a fault.
import { join } from 'node:path'
import { removeInBackground, writeInBackground } from '../../../shared/sys/background-write.ts'
import type { Clock } from '../../../shared/sys/clock.ts'
import { disk } from '../../../shared/sys/durable-write.ts'
import { fileKind, readTextIfThere, removeFile } from '../../../shared/sys/files.ts'
import type { LastPlay } from './receipt.ts'

export interface StoredReceiptsPort {
  readonly clock: Clock
  /** Contains a folder for each role. */
  readonly folder: string
  /** See machine-stamp.ts. */
  readonly stamp: () => string
}

const FILE = 'receipt.json'
/**
 * A receipt must not reach the disk before the files that its play has written. Linux writes those
 * back within 35 s (dirty_expire_centisecs and dirty_writeback_centisecs).
 */
const WRITEBACK_MS = 60_000

const ignore = (): undefined => undefined
const isText = (value: unknown): value is string => typeof value === 'string'

/** A play calls it before its first change, so that it cannot count as done after a power cut. */
export function voidStoredReceipt(roleFolder: string): void {
  if (fileKind(join(roleFolder, FILE)) === undefined) return
  removeFile(join(roleFolder, FILE))
  disk.syncFolder(roleFolder)
}

export class StoredReceipts {
  readonly #port: StoredReceiptsPort
  /** By role: the write that waits for WRITEBACK_MS. */
  readonly #pending = new Map<string, { readonly write: () => void; readonly cancel: () => void }>()
  readonly #writing = new Set<string>()

  constructor(port: StoredReceiptsPort) {
    this.#port = port
  }

  /** Undefined if the file is missing or damaged, or is for another package or machine. */
  load(role: string): LastPlay | undefined {
    try {
      const text = readTextIfThere(this.#path(role)) ?? '{}'
      const { version, stamp, inputs, reads } = JSON.parse(text) as Record<string, unknown>
      if (version !== 1 || stamp !== this.#port.stamp()) return undefined
      if (!Array.isArray(reads) || !reads.every(isText)) return undefined
      const entries = Object.entries(inputs as object)
      if (!entries.every(([, digest]) => isText(digest))) return undefined
      return { inputs: Object.fromEntries(entries), reads: new Set(reads) }
    } catch {
      return undefined
    }
  }

  /** A receipt that does not know what its play has read is not stored. */
  save(role: string, { inputs, reads }: LastPlay): void {
    if (reads === undefined) return this.forget(role)
    this.#cancel(role)
    const text = JSON.stringify({
      version: 1,
      stamp: this.#port.stamp(),
      inputs,
      reads: [...reads],
    })
    const write = (): void => {
      this.#cancel(role)
      this.#writing.add(role)
      // Only root may read it: some digests are of secrets.
      void writeInBackground(this.#path(role), Buffer.from(text), 0o600)
        .catch(ignore)
        .then(() => this.#writing.delete(role))
    }
    this.#pending.set(role, { write, cancel: this.#port.clock.after(WRITEBACK_MS, write) })
  }

  /** A play has begun. It removes the file itself, and no write may put that back. */
  hold(role: string): void {
    if (this.#writing.has(role)) this.forget(role)
    else this.#cancel(role)
  }

  forget(role: string): void {
    this.#cancel(role)
    void removeInBackground(this.#path(role)).catch(ignore)
  }

  /** Writes all at once: an orderly shutdown flushes the plays' files too. */
  close(): void {
    for (const { write } of this.#pending.values()) write()
  }

  #cancel(role: string): void {
    this.#pending.get(role)?.cancel()
    this.#pending.delete(role)
  }

  #path(role: string): string {
    return join(this.#port.folder, role, FILE)
  }
}
