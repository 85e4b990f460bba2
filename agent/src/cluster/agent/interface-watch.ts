// Notices when this machine's addresses or its overlay interface have changed. Node cannot be told
// of that by the kernel, so it looks. Not here: which addresses members may use
// (cluster/node/interfaces.ts).

import { type InterfaceAddress, interfaceAddresses } from '../../shared/net/interfaces.ts'
import type { Clock } from '../../shared/sys/clock.ts'
import { Alarm } from '../../shared/sys/timer.ts'
import { meshInterfaceIndex } from './gate-setup.ts'

/** A new address is known to all a second or two after it is there. */
const INTERVAL_MS = 1000
/** Gossip wakes once a second too: a look may be so early or so late to share that waking. */
const SLACK_MS = 150

export interface LinkWatchPort {
  readonly clock: Clock
  /** What else decides which addresses are used: its change counts as theirs. */
  readonly choice: () => unknown
  /** At the first look too; `overlay` is the number of that interface. */
  readonly changed: (found: readonly InterfaceAddress[], overlay: number) => void
  /** At each look, after `changed`: for what is to share its waking. */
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

  /** Now, and from now on. */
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

  /** For whoever is awake anyway. */
  lookIfDue(): void {
    if (this.#port.clock.now() >= this.#dueMs - SLACK_MS) this.look()
  }

  close(): void {
    this.#dueMs = Number.POSITIVE_INFINITY
    this.#alarm.cancel()
  }
}
