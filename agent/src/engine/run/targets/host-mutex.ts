// A mutex for each machine. Tasks of several hosts may work on the same files of one machine,
// through delegation or aliases, so their changes are serialised. A task probes without the lock,
// and probes again if another has held it in the meantime.

import { Slots } from '../../../shared/sys/semaphore.ts'
import type { Reach } from './connection-pool.ts'

class Line {
  readonly slots = new Slots(1)
  isTaken = false
  /** How many turns there have been. */
  count = 0
}

export class Turns {
  readonly #lines = new Map<string, Line>()

  /** Call when a task begins to probe a machine. */
  visit(machine: string): Visit {
    const line = this.#lines.get(machine) ?? new Line()
    this.#lines.set(machine, line)
    return new Visit(line)
  }
}

export class Visit {
  readonly #line: Line
  /** The number of finished turns when the probe began; undefined if another task held the lock. */
  readonly #seen: number | undefined
  #isMine = false

  constructor(line: Line) {
    this.#line = line
    this.#seen = line.isTaken ? undefined : line.count
  }

  /** Whether other tasks may have changed the machine during this task's probe. */
  get isStale(): boolean {
    return this.#seen !== this.#line.count
  }

  /** Waits for the turn; answers whether what was seen before may be stale. */
  async take(): Promise<boolean> {
    await this.#line.slots.take()
    this.#isMine = true
    const { isStale } = this
    this.#line.isTaken = true
    this.#line.count += 1
    return isStale
  }

  /** Gives the turn back, if it was taken. */
  end(): void {
    if (!this.#isMine) return
    this.#isMine = false
    this.#line.isTaken = false
    this.#line.slots.give()
  }
}

/** One name for one machine: all that is local is the controller, whatever it is called. */
export function machineOf({ connection, ssh, host }: Reach): string {
  if (connection === 'local') return 'local'
  return JSON.stringify([ssh.address ?? host, ssh.port ?? null])
}
