// A measure that is published only once it has stayed the same for a while, as each word of a
// node's health goes to the whole cluster. Not here: measuring (health.ts).
import { isDeepStrictEqual } from 'node:util'

export class Debounced<T> {
  readonly #times: number
  #published: T | undefined
  /** As it was measured last, and how often so in a row. */
  #measured: T | undefined
  #count = 0

  /** `times`: how often in a row a new value must be measured before it is published. */
  constructor(times: number) {
    this.#times = times
  }

  /** The last value that was measured, published or not. */
  get measured(): T | undefined {
    return this.#measured
  }

  /** Takes a measure and gives what is published; the first is so at once. */
  take(value: T): T {
    this.#count = isDeepStrictEqual(value, this.#measured) ? this.#count + 1 : 1
    this.#measured = value
    const published =
      this.#published === undefined || this.#count >= this.#times ? value : this.#published
    this.#published = published
    return published
  }
}
