// Detects changes to this machine's addresses and its mesh interface. It polls, because Node cannot
// subscribe to the kernel's notifications.

import { type InterfaceAddress, interfaceAddresses } from '../../shared/net/interfaces.ts'
import type { Clock } from '../../shared/sys/clock.ts'
import { Alarm } from '../../shared/sys/timer.ts'
import { meshInterfaceIndex } from './gate-setup.ts'

/** All members learn of a new address within a second or two. */
const INTERVAL_MS = 1000
/** A poll may be this much early or late, to share gossip's wake-up, also once a second. */
const SLACK_MS = 150

export interface LinkWatchPort {
  readonly clock: Clock
  /** The settings that select addresses. A change to them also triggers `changed`. */
  readonly choice: () => unknown
  /** Also called on the first poll. `overlay` is the index of the mesh interface. */
  readonly changed: (found: readonly InterfaceAddress[], overlay: number) => void
  /** Called on every poll, after `changed`, for work that shares this wake-up. */
  readonly looked: (found: readonly InterfaceAddress[]) => void
}

export class LinkWatch {
  readonly #port: LinkWatchPort
  readonly #alarm: Alarm
  #seen = ''
  #dueMs = Number.POSITIVE_INFINITY

  constructor(port: LinkWatchPort) {
    this.#port = port
    this.#alarm = new Alarm(port.clock, () => this.look())
  }

  /** Polls now, and schedules the next poll. */
  look(): void {
    const found = interfaceAddresses()
    const overlay = meshInterfaceIndex()
    const seen = JSON.stringify([found, overlay, this.#port.choice()])
    if (seen !== this.#seen) this.#port.changed(found, overlay)
    this.#seen = seen
    this.#dueMs = this.#port.clock.now() + INTERVAL_MS
    this.#alarm.set(this.#dueMs + SLACK_MS)
    this.#port.looked(found)
  }

  /** Call this when the process is awake anyway, to save a wake-up. */
  pollIfDue(): void {
    if (this.#port.clock.now() >= this.#dueMs - SLACK_MS) this.look()
  }

  close(): void {
    this.#dueMs = Number.POSITIVE_INFINITY
    this.#alarm.cancel()
  }
}
