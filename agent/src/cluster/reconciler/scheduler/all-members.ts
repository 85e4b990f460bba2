// The policy without receipts: a round over all members whenever anything has changed that the role
// could read, or a member has drifted.
import type { SchedulerView } from './view.ts'

export class AllMembers {
  readonly #role: string
  readonly #view: Pick<SchedulerView, 'digest'>
  #drifts = 0
  #hasDeferredDrift = false

  constructor(role: string, view: Pick<SchedulerView, 'digest'>) {
    this.#role = role
    this.#view = view
  }

  /** Changes when a round is needed; undefined while none should start. */
  get key(): string | undefined {
    const digest = this.#view.digest(this.#role)
    return digest && `${digest} ${this.#drifts}`
  }

  /** A deferred report changes the key only when the running round has ended. */
  drifted(isDeferred: boolean): void {
    if (isDeferred) this.#hasDeferredDrift = true
    else this.#drifts += 1
  }

  roundEnded(): void {
    if (this.#hasDeferredDrift) this.#drifts += 1
    this.#hasDeferredDrift = false
  }
}
