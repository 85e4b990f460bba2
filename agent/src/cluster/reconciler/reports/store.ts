// Stores round reports as files, each in the folder of the member that sent it, within quotas. The
// index is cached in memory, because members may request it at any rate.
import { join } from 'node:path'
import type { Clock } from '../../../shared/sys/clock.ts'
import { makePrivateFolder } from '../../../shared/sys/durable-write.ts'
import { filesBelow, openToAppend, removeFile } from '../../../shared/sys/large-files.ts'
import { GateRefusal } from '../../gate/stream.ts'
import { type NodeId, shortOf } from '../../protocol/encoding/node-id.ts'
import { isRunName } from './run-id.ts'

const ENDING = '.jsonl'
/** Size limits for one report, and for all reports from one member. */
const MAX_BYTES = 4 * 1024 * 1024
const MAX_BYTES_EACH = 50 * 1000 * 1000
/** The size limit for all members together. */
const MAX_TOTAL_BYTES = 10 * MAX_BYTES_EACH
/** Each file counts as at least this size. */
const FILE_BYTES = 100 * 1000
const MAX_AGE_MS = 30 * 24 * 3_600_000

export interface StoredReport {
  readonly run: string
  readonly path: string
  /** Short id of the member that sent it. */
  readonly owner: string
  bytes: number
  usedMs: number
}

const sizeOf = ({ bytes }: StoredReport): number => Math.max(bytes, FILE_BYTES)

export interface ReportDraft {
  /** The number of bytes already stored. */
  readonly from: number
  /** Throws GateRefusal if the report exceeds its size limit. */
  add(bytes: Buffer): Promise<void>
  /** Flushes the report to disk. */
  finish(): Promise<void>
  close(): Promise<void>
}

export class ReportFiles {
  readonly #folder: string
  readonly #clock: Clock
  /** By path. */
  #files: Map<string, StoredReport> | undefined
  #list: string | undefined

  constructor(folder: string, clock: Clock) {
    this.#folder = folder
    this.#clock = clock
  }

  /** Names and sizes, a line of JSON each. */
  get list(): string {
    const lines = (): string[] =>
      [...this.#all().values()].map(({ run, bytes }) => `${JSON.stringify({ run, bytes })}\n`)
    this.#list ??= lines().join('')
    return this.#list
  }

  /** The longest copy of the run's report. */
  find(run: string): StoredReport | undefined {
    const copies = [...this.#all().values()].filter((each) => each.run === run)
    return copies.toSorted((a, b) => b.bytes - a.bytes)[0]
  }

  /** Opens `owner`'s report of a run for appending. */
  async draft(owner: NodeId, run: string): Promise<ReportDraft> {
    const own = join(this.#folder, shortOf(owner))
    makePrivateFolder(own)
    this.#makeRoom(MAX_BYTES_EACH, ({ owner: name }) => name === shortOf(owner))
    this.#makeRoom(MAX_TOTAL_BYTES, () => true)
    const path = join(own, run + ENDING)
    const file = await openToAppend(path)
    const kept = this.#all().get(path) ?? { run, path, owner: shortOf(owner), bytes: 0, usedMs: 0 }
    const note = (bytes: number): void => {
      kept.bytes += bytes
      kept.usedMs = this.#clock.wall()
      this.#all().set(path, kept)
      this.#list = undefined
    }
    note(0)
    return {
      from: kept.bytes,
      add: async (bytes) => {
        if (kept.bytes + bytes.length > MAX_BYTES) {
          throw new GateRefusal({ refused: 'size', message: 'it is too long' })
        }
        await file.appendFile(bytes)
        note(bytes.length)
      },
      finish: () => file.sync(),
      close: () => file.close(),
    }
  }

  #all(): Map<string, StoredReport> {
    this.#files ??= new Map(
      filesBelow(this.#folder).flatMap(({ path, bytes, usedMs }) => {
        const [owner = '', name = ''] = path.slice(this.#folder.length + 1).split('/')
        const run = name.slice(0, -ENDING.length)
        return isRunName(run) ? [[path, { run, path, owner, bytes, usedMs }]] : []
      }),
    )
    return this.#files
  }

  /** Removes expired reports, then the oldest ones until a new report fits. */
  #makeRoom(maxBytes: number, isCounted: (one: StoredReport) => boolean): void {
    const counted = [...this.#all().values()].filter(isCounted)
    const oldestMs = this.#clock.wall() - MAX_AGE_MS
    let total = counted.reduce((sum, one) => sum + sizeOf(one), MAX_BYTES)
    if (total <= maxBytes && counted.every(({ usedMs }) => usedMs >= oldestMs)) return
    for (const one of counted.toSorted((a, b) => a.usedMs - b.usedMs)) {
      if (one.usedMs >= oldestMs && total <= maxBytes) return
      removeFile(one.path)
      this.#all().delete(one.path)
      this.#list = undefined
      total -= sizeOf(one)
    }
  }
}
