// What the agent remembers from one start to the next: papers, and where members were. Written a
// moment after it changes, in one piece, as many changes come together; losing the last moment
// costs a question to a member. What an operator hands over is written at once, as no member may be
// left to ask. Not here: the identity itself (cluster/identity/files/node-store.ts).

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
/** While much changes the disk is not kept busy with it. */
const APART_MS = 5000
/** Enough to find the cluster again, whoever of it has moved. */
const REMEMBERED_MOST = 64

export class PeerCache {
  readonly #clock: Pick<Clock, 'now' | 'after'>
  readonly #keep: () => void
  readonly #log: (line: string) => void
  #cancel: (() => void) | undefined
  #writtenMs = Number.NEGATIVE_INFINITY
  #failure: string | undefined

  /** `keep` writes all that is to be remembered, and throws where it cannot. */
  constructor(clock: Pick<Clock, 'now' | 'after'>, keep: () => void, log: (line: string) => void) {
    this.#clock = clock
    this.#keep = keep
    this.#log = log
  }

  /** Something to remember has changed. */
  changed(): void {
    const delayMs = Math.max(DELAY_MS, this.#writtenMs + APART_MS - this.#clock.now())
    this.#cancel ??= this.#clock.after(delayMs, () => {
      this.#cancel = undefined
      this.write()
    })
  }

  /** Why nothing can be written; undefined where it can. Tries again what failed last. */
  failure(): string | undefined {
    return this.#failure === undefined ? undefined : this.write()
  }

  /**
   * Gives why it could not be. A disk that is full must not end an agent that works; the next
   * change tries again.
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
      this.#log(`state: cannot be written error=${String(error)}`)
    }
    return this.#failure
  }
}

/** Where the seed says that members are, and where they were last: one file for each. */
type Places = 'hints' | 'peers'

/** With no address, what was known before stays. FILE_UNREADABLE. */
export function storePeerAddresses(folder: string, kind: Places, places: readonly Address[]): void {
  if (places.length === 0) return
  const path = join(folder, kind)
  const bytes = encodePeerAddresses(places)
  tryTo('write', path, () => {
    makePrivateFolder(folder)
    if (!bytes.equals(readIfThere(path) ?? new Uint8Array())) writeDurable(path, bytes, 0o600)
  })
}

/** FILE_UNREADABLE. */
export function storedPeerAddresses(folder: string, kind: Places): Address[] {
  const path = join(folder, kind)
  const bytes = tryTo('read', path, () =>
    entryAt(path)?.kind === 'file' ? readIfThere(path) : undefined,
  )
  return decodePeerAddresses(bytes)
}

export function encodePeerAddresses(places: readonly Address[]): Buffer {
  const lines = [...new Set(places.map(addressKey))].slice(0, REMEMBERED_MOST)
  return Buffer.from(`${lines.join('\n')}\n`)
}

export function decodePeerAddresses(bytes: Uint8Array = new Uint8Array()): Address[] {
  const lines = Buffer.from(bytes).toString('utf8').split('\n').slice(0, REMEMBERED_MOST)
  return lines.flatMap((line) => parseAddress(line) ?? [])
}

const HINTS = {
  read: 'look at the folder and at its disk: dmesg',
  write: 'free space on its disk, or name a folder with free space',
} as const

/** FILE_UNREADABLE. */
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
