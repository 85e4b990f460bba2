// When a converged role's `ready` and `publish` programs run again: once a minute, or with
// `recheck_on` only after a change.
import type { Clock } from '../../shared/sys/clock.ts'
import { entryMark } from '../../shared/sys/files.ts'
import type { RoleSpec } from '../reconciler/assignment.ts'

/** Changes with what the role's programs read. Undefined where that is not known. */
export type Stamp = (work: Pick<RoleSpec, 'service'>) => string | undefined

const POLL_MS = 60_000
const MAX_UNCHANGED_MS = 15 * 60_000

/** systemd keeps this link while a service runs, and replaces it at each start. */
const pathOf = (name: string): string =>
  name.startsWith('/') ? name : `/run/systemd/units/invocation:${name}`

/** `reports`: what this node publishes about all its roles. */
export function stampOf(
  { service }: Pick<RoleSpec, 'service'>,
  reports: string,
): string | undefined {
  try {
    const marks = service?.recheckOn?.map((name) => entryMark(pathOf(name)))
    return marks && JSON.stringify([marks, reports])
  } catch {
    // A folder that the agent may not search.
    return undefined
  }
}

export class Recheck {
  readonly #clock: Clock
  readonly #stamp: () => string | undefined
  #seen: string | undefined
  #dueMs = 0

  constructor(clock: Clock, stamp: () => string | undefined) {
    this.#clock = clock
    this.#stamp = stamp
  }

  /** Call it before the program starts, so that a change during its run counts. */
  begin(): void {
    this.#seen = this.#stamp()
    this.#dueMs = this.#clock.now() + MAX_UNCHANGED_MS
  }

  /** The program has failed, so it is tried again without a change. */
  forget(): void {
    this.#seen = undefined
  }

  /** Returns the function that cancels it. */
  whenDue(run: () => void): () => void {
    const look = (): void => {
      const isSame = this.#seen !== undefined && this.#seen === this.#stamp()
      if (isSame && this.#clock.now() < this.#dueMs) cancel = this.#clock.after(POLL_MS, look)
      else run()
    }
    let cancel = this.#clock.after(POLL_MS, look)
    return () => cancel()
  }
}
