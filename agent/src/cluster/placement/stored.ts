// Small JSON values that the agent keeps across restarts. They can be rebuilt from the cluster, so
// a file that cannot be read or written is no reason to stop.
import { dirname } from 'node:path'
import { writeInBackground } from '../../shared/sys/background-write.ts'
import { writeDurable } from '../../shared/sys/durable-write.ts'
import { makeFolders, readTextIfThere } from '../../shared/sys/files.ts'

function read<T>(file: string, initial: T): T {
  try {
    return (JSON.parse(readTextIfThere(file) ?? 'null') as T | null) ?? initial
  } catch {
    return initial
  }
}

/** A value that must be on disk before it is announced. `set` blocks the agent until it is. */
export class Stored<T> {
  readonly #file: string
  #value: T
  #written: string

  constructor(file: string, initial: T) {
    this.#file = file
    this.#value = read(file, initial)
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

/** A value that is written in the background, so a crash may lose its last changes. */
export class Cached<T> {
  readonly #file: string
  #value: T
  /** The text that is on disk or on its way there. Undefined after a failure. */
  #written: string | undefined

  constructor(file: string, initial: T) {
    this.#file = file
    this.#value = read(file, initial)
    this.#written = JSON.stringify(this.#value ?? null)
  }

  get value(): T {
    return this.#value
  }

  /** If the write fails, the next call tries again. */
  set(value: T): void {
    this.#value = value
    const text = JSON.stringify(value ?? null)
    if (text !== this.#written) void this.#write(text)
  }

  async #write(text: string): Promise<void> {
    this.#written = text
    try {
      makeFolders(dirname(this.#file))
      await writeInBackground(this.#file, Buffer.from(text), 0o600)
    } catch {
      this.#written = undefined
    }
  }
}
