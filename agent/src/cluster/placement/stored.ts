// A small JSON value that the agent keeps across restarts. It can be rebuilt from the cluster, so a
// file that cannot be read or written is no reason to stop.
import { dirname } from 'node:path'
import { writeDurable } from '../../shared/sys/durable-write.ts'
import { makeFolders, readTextIfThere } from '../../shared/sys/files.ts'

export class Stored<T> {
  readonly #file: string
  #value: T
  #written: string

  constructor(file: string, initial: T) {
    this.#file = file
    this.#value = initial
    try {
      this.#value = (JSON.parse(readTextIfThere(file) ?? 'null') as T | null) ?? initial
    } catch {
      // Fall back to the initial value.
    }
    this.#written = JSON.stringify(this.#value ?? null)
  }

  get value(): T {
    return this.#value
  }

  /** False where it could not be written; the next call tries again. */
  set(value: T): boolean {
    this.#value = value
    const text = JSON.stringify(value ?? null)
    if (text === this.#written) return true
    try {
      makeFolders(dirname(this.#file))
      writeDurable(this.#file, Buffer.from(text), 0o600)
      this.#written = text
      return true
    } catch {
      return false
    }
  }
}
