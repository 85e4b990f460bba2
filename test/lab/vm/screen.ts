// The output of a virtual machine's console or of a terminal. It stays in a file after the test.
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { appendFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { CACHE } from '../../../tooling/step.ts'
import { until } from '../wait.ts'

const LOGS = join(CACHE, 'consoles')

export class Screen {
  readonly #log: string
  #text = ''
  /** How far `expect` has read. */
  #read = 0
  #hasEnded = false

  constructor(name: string) {
    this.#log = join(LOGS, `${name}.log`)
    mkdirSync(LOGS, { recursive: true })
    appendFileSync(this.#log, `\n== ${new Date().toISOString()}\n`)
  }

  protected show(child: ChildProcessWithoutNullStreams): void {
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => {
        this.#text += chunk.toString('latin1')
        appendFileSync(this.#log, chunk)
      })
    }
    child.on('close', () => (this.#hasEnded = true))
  }

  /** Waits for a match in the output that follows the last one. Returns the text up to its end. */
  async expect(pattern: RegExp): Promise<string> {
    const find = (): RegExpExecArray | null => pattern.exec(this.#text.slice(this.#read))
    const end = async (): Promise<string> => this.#text.slice(-2000)
    await until(`the screen shows ${pattern}`, async () => find() !== null || this.#hasEnded, end)
    const found = find()
    if (found === null) throw new Error(`it has ended before ${pattern}: ${await end()}`)
    const from = this.#read
    this.#read += found.index + found[0].length
    return this.#text.slice(from, this.#read)
  }
}
