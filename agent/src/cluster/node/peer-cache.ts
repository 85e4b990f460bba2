// Persists credentials and peer addresses across restarts. Writes are delayed and batched, because
// changes come in bursts and a lost one can be fetched from a member. An operator's statements are
// written at once, because no other member may have them.

import { join } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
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

export class PeerCache {
  readonly #clock: Pick<Clock, 'now' | 'after'>
  readonly #keep: () => void
  readonly #log: (line: string) => void
  #cancel: (() => void) | undefined
  #writtenMs = Number.NEGATIVE_INFINITY
  #failure: string | undefined

  /** `keep` writes all the state, and throws on failure. */
  constructor(clock: Pick<Clock, 'now' | 'after'>, keep: () => void, log: (line: string) => void) {
    this.#clock = clock
    this.#keep = keep
    this.#log = log
  }

  /** Schedules a write. */
  changed(): void {
    const delayMs = Math.max(DELAY_MS, this.#writtenMs + MIN_INTERVAL_MS - this.#clock.now())
    this.#cancel ??= this.#clock.after(delayMs, () => {
      this.#cancel = undefined
      this.write()
    })
  }

  /** Retries the last write if it failed, and returns the error message if it still fails. */
  failure(): string | undefined {
    return this.#failure === undefined ? undefined : this.write()
  }

  /**
   * Writes now, and returns the error message on failure. A full disk must not stop a working
   * agent, so this does not throw. The next change retries.
   */
  write(): string | undefined {
    this.#cancel?.()
    this.#cancel = undefined
    this.#writtenMs = this.#clock.now()
    try {
      this.#keep()
      this.#failure = undefined
    } catch (error) {
      this.#failure = error instanceof Error ? error.message : String(error)
      this.#log(`state: write failed error=${String(error)}`)
    }
    return this.#failure
  }
}

/** The two address files: the seed's hints, and the members' last known addresses. */
type Places = 'hints' | 'peers'

/** An empty list leaves the file unchanged. Throws FILE_UNREADABLE. */
export function storePeerAddresses(folder: string, kind: Places, places: readonly Address[]): void {
  if (places.length === 0) return
  const path = join(folder, kind)
  const bytes = encodePeerAddresses(places)
  tryTo('write', path, () => {
    makePrivateFolder(folder)
    if (!bytes.equals(readIfThere(path) ?? new Uint8Array())) writeDurable(path, bytes, 0o600)
  })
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
    const reason = cause instanceof Error ? cause.message : String(cause)
    throw new ClusterError('FILE_UNREADABLE', `cannot ${what} ${path} (setting state): ${reason}`, {
      hint: readOnlyHint(path, cause) ?? HINTS[what],
      cause,
    })
  }
}
