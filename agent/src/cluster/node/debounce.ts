// Publishes a measurement only once it is stable, because every change of a node's health is
// broadcast to the whole cluster.
import { isDeepStrictEqual } from 'node:util'

export class Debounced<T> {
  readonly #times: number
  #published: T | undefined
  /** The last measurement. #count is how many times in a row it occurred. */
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

  /** Records a measurement and returns the value to publish. The first is published at once. */
  take(value: T): T {
    this.#count = isDeepStrictEqual(value, this.#measured) ? this.#count + 1 : 1
    this.#measured = value
    const published =
      this.#published === undefined || this.#count >= this.#times ? value : this.#published
    this.#published = published
    return published
  }
}
