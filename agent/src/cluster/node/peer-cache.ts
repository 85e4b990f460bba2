// Persists credentials and peer addresses across restarts. Writes are delayed and batched, because
// changes come in bursts and a lost one can be fetched from a member. An operator's statements are
// written at once, because no other member may have them.

import { join } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { writeInBackground } from '../../shared/sys/background-write.ts'
import type { Clock } from '../../shared/sys/clock.ts'
import {
  entryAt,
  makePrivateFolder,
  readIfThere,
  readOnlyHint,
  writeDurable,
} from '../../shared/sys/durable-write.ts'
import { type Address, addressKey, parseAddress } from '../protocol/encoding/address.ts'

const DELAY_MS = 500
/** The minimum interval between delayed writes. */
const MIN_INTERVAL_MS = 5000
/** Enough addresses to find the cluster again, even if some have changed. */
const MAX_REMEMBERED = 64

/** Writes all the state, and throws on failure. */
type Keep = () => Promise<void> | void

export class PeerCache {
  readonly #clock: Pick<Clock, 'now' | 'after'>
  readonly #keep: Keep
  readonly #log: (line: string) => void
  #cancel: (() => void) | undefined
  #writtenMs = Number.NEGATIVE_INFINITY
  #failure: string | undefined
  #isClosed = false

  constructor(clock: Pick<Clock, 'now' | 'after'>, keep: Keep, log: (line: string) => void) {
    this.#clock = clock
    this.#keep = keep
    this.#log = log
  }

  /** Schedules a write. */
  changed(): void {
    if (this.#isClosed) return
    const delayMs = Math.max(DELAY_MS, this.#writtenMs + MIN_INTERVAL_MS - this.#clock.now())
    this.#cancel ??= this.#clock.after(delayMs, () => void this.write())
  }

  /** The error message of the last write, if it failed. */
  failure(): string | undefined {
    return this.#failure
  }

  /**
   * Writes now, and resolves to the error message on failure. A full disk must not stop a working
   * agent, so this does not throw, and retries later.
   */
  async write(): Promise<string | undefined> {
    this.#cancel?.()
    this.#cancel = undefined
    this.#writtenMs = this.#clock.now()
    try {
      await this.#keep()
      this.#failure = undefined
    } catch (error) {
      if (this.#failure === undefined) this.#log(`state: write failed error=${String(error)}`)
      this.#failure = error instanceof Error ? error.message : String(error)
      this.changed()
    }
    return this.#failure
  }

  /** Writes for the last time. */
  async close(): Promise<void> {
    this.#isClosed = true
    await this.write()
  }
}

/** The two address files: the seed's hints, and the members' last known addresses. */
type Places = 'hints' | 'peers'

/** An empty list leaves the file unchanged. Throws FILE_UNREADABLE. */
export function storeHints(folder: string, places: readonly Address[]): void {
  if (places.length === 0) return
  const path = join(folder, 'hints')
  tryTo('write', path, () => {
    makePrivateFolder(folder)
    writeDurable(path, encodePeerAddresses(places), 0o600)
  })
}

/** Like `storeHints`, for the members' addresses and in the background. */
export async function storePeers(folder: string, places: readonly Address[]): Promise<void> {
  if (places.length === 0) return
  const path = join(folder, 'peers')
  const bytes = encodePeerAddresses(places)
  try {
    makePrivateFolder(folder)
    await writeInBackground(path, bytes, 0o600)
  } catch (cause) {
    throw failureTo('write', path, cause)
  }
}

/** Throws FILE_UNREADABLE. */
export function storedPeerAddresses(folder: string, kind: Places): Address[] {
  const path = join(folder, kind)
  const bytes = tryTo('read', path, () =>
    entryAt(path)?.kind === 'file' ? readIfThere(path) : undefined,
  )
  return decodePeerAddresses(bytes)
}

export function encodePeerAddresses(places: readonly Address[]): Buffer {
  const lines = [...new Set(places.map(addressKey))].slice(0, MAX_REMEMBERED)
  return Buffer.from(`${lines.join('\n')}\n`)
}

export function decodePeerAddresses(bytes: Uint8Array = new Uint8Array()): Address[] {
  const lines = Buffer.from(bytes).toString('utf8').split('\n').slice(0, MAX_REMEMBERED)
  return lines.flatMap((line) => parseAddress(line) ?? [])
}

const HINTS = {
  read: 'look at the folder and at its disk: dmesg',
  write: 'free space on its disk, or name a folder with free space',
} as const

/** Runs `act`, and wraps any error in FILE_UNREADABLE. */
export function tryTo<T>(what: keyof typeof HINTS, path: string, act: () => T): T {
  try {
    return act()
  } catch (cause) {
    throw failureTo(what, path, cause)
  }
}

function failureTo(what: keyof typeof HINTS, path: string, cause: unknown): ClusterError {
  const reason = cause instanceof Error ? cause.message : String(cause)
  return new ClusterError('FILE_UNREADABLE', `cannot ${what} ${path} (setting state): ${reason}`, {
    hint: readOnlyHint(path, cause) ?? HINTS[what],
    cause,
  })
}
