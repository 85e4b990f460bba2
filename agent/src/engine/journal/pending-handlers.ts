// Pending handlers: notified, but not yet run. They are stored between runs of a playbook, or of a
// role's play, so that the next run executes them. Each line is the state of one host in one play;
// the last one wins.
import { join } from 'node:path'
import type { ClusterError } from '../../shared/errors.ts'
import { openRecord, type RecordFile, recordLines } from '../../shared/sys/append-log.ts'
import { removeFile, writeAtomic } from '../../shared/sys/files.ts'
import { digestOf } from './journal.ts'

interface Line {
  readonly play: string
  readonly host: string
  readonly handlers: readonly string[]
}

export class PendingHandlers {
  readonly #path: string
  readonly #isOfPlay: boolean
  readonly #lines = new Map<string, Line>()
  /** What this run has noted: it stands above what others have written meanwhile. */
  readonly #noted = new Map<string, Line>()
  #file: RecordFile | undefined
  readonly #onFailure: ((error: ClusterError) => void) | undefined

  /**
   * `of`: the full path of a playbook; or the place of a play of the role whose folder it is, as
   * its files lie elsewhere in each version, and the play may have another name there.
   */
  constructor(folder: string, of: string | number, onFailure?: (error: ClusterError) => void) {
    this.#onFailure = onFailure
    this.#isOfPlay = typeof of === 'number'
    this.#path = join(folder, 'owed', `${digestOf(String(of)).slice(0, 32)}.jsonl`)
    this.readAgain()
  }

  /** A concurrent run may have run or added pending handlers in the meantime. */
  readAgain(): void {
    this.#lines.clear()
    for (const line of recordLines(this.#path)) this.#take(JSON.parse(line) as Line)
    for (const line of this.#noted.values()) this.#take(line)
  }

  /** The play's pending handlers for each of the hosts. */
  of(play: string, hosts: readonly string[]): Map<string, readonly string[]> {
    const owed = new Map<string, readonly string[]>()
    for (const host of hosts) {
      const line = this.#lines.get(this.#key(play, host))
      if (line !== undefined) owed.set(host, line.handlers)
    }
    return owed
  }

  get isEmpty(): boolean {
    return this.#lines.size === 0
  }

  /** Clears all pending handlers. */
  forget(): void {
    for (const { play, host } of this.#lines.values()) this.note(play, host, [])
  }

  /** Replaces the host's pending handlers for the play. */
  note(play: string, host: string, handlers: readonly string[]): void {
    const before = this.#lines.get(this.#key(play, host))?.handlers ?? []
    if (JSON.stringify(before) === JSON.stringify(handlers)) return
    const line = { play, host, handlers }
    this.#noted.set(this.#key(play, host), line)
    this.#take(line)
    this.#file ??= openRecord(this.#path, this.#onFailure)
    this.#file.append(`${JSON.stringify(line)}\n`)
  }

  /** Compacts the file to one line per host with pending handlers, or removes it if none has. */
  async close(): Promise<void> {
    if (this.#file === undefined) return
    await this.#file.settled()
    this.#file.close()
    this.#file = undefined
    this.readAgain()
    const lines = [...this.#lines.values()].map((line) => `${JSON.stringify(line)}\n`)
    if (lines.length === 0) removeFile(this.#path)
    else writeAtomic(this.#path, Buffer.from(lines.join('')), 0o600)
  }

  #take(line: Line): void {
    const key = this.#key(line.play, line.host)
    if (line.handlers.length === 0) this.#lines.delete(key)
    else this.#lines.set(key, line)
  }

  #key(play: string, host: string): string {
    return JSON.stringify([this.#isOfPlay ? '' : play, host])
  }
}
