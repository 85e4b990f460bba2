// Stores this machine's journals, finds the unfinished ones, and limits their number.
import { join } from 'node:path'
import { ClusterError } from '../../shared/errors.ts'
import { fileKind, filesByAge, removeFile } from '../../shared/sys/files.ts'
import { isAlive } from '../../shared/sys/process.ts'
import { randomToken } from '../../shared/sys/random.ts'
import { type Seal, sealOf } from './encryption.ts'
import type { BeginEntry } from './entry.ts'
import { Journal } from './journal.ts'

/** 30 days, and 100 MB of all journals together. */
const AGE_MAX_MS = 30 * 24 * 3600 * 1000
const BYTES_MAX = 100 * 1000 * 1000

const ENDING = '.jsonl'

export class Runs {
  /** cluster-os's folder of this user for what it has to remember. */
  readonly folder: string
  #seal: Seal | undefined

  constructor(folder: string) {
    this.folder = folder
  }

  get #runs(): string {
    return join(this.folder, 'runs')
  }

  get #key(): Seal {
    this.#seal ??= sealOf(this.folder)
    return this.#seal
  }

  /** A new journal; what is too old or too much is removed first. */
  create(begin: Omit<BeginEntry, 'kind' | 'version' | 'run'>): Journal {
    this.prune(begin.atMs)
    const day = new Date(begin.atMs).toISOString().slice(0, 19).replaceAll(/[-:]/g, '')
    const run = `${day.replace('T', '-')}-${randomToken(3)}`
    const entry: BeginEntry = { kind: 'begin', version: 1, run, ...begin }
    return Journal.create(this.#path(run), entry, this.#key)
  }

  /** The journal of a run; JOURNAL when there is none. */
  read(run: string): Journal {
    const path = this.#path(run)
    if (/^[\w-]+$/.test(run) && fileKind(path) === 'file') return Journal.read(path, this.#key)
    throw unknownRun(run)
  }

  /**
   * Interrupted runs, the latest last. `onDamaged` is called for unreadable journals: a full disk
   * or a power cut may have left one without its first entry.
   */
  unfinished(onDamaged: (run: string) => void = () => undefined): Journal[] {
    return this.#names().flatMap((run) => {
      const journal = this.#readable(run)
      if (journal === undefined) onDamaged(run)
      const isLeft = journal?.exitCode === undefined && journal?.stamps.some(isAlive) === false
      return isLeft ? [journal] : []
    })
  }

  #readable(run: string): Journal | undefined {
    try {
      return this.read(run)
    } catch (error) {
      if (error instanceof ClusterError && error.code === 'JOURNAL') return undefined
      throw error
    }
  }

  /** The run that has come to its end since and had all to do that this one had, if any. */
  supersededBy(stopped: Journal): string | undefined {
    const later = this.#names().filter((run) => run > stopped.run)
    return later.find((run) => {
      const journal = this.#readable(run)
      // A run that was refused before its first task has done nothing.
      if (journal?.exitCode === undefined || !journal.hasTasks) return false
      return covers(journal.begin, stopped.begin)
    })
  }

  /** Also one that cannot be read. */
  forget(run: string): void {
    if (!this.#names().includes(run)) throw unknownRun(run)
    removeFile(this.#path(run))
  }

  /** Removes the oldest journals until none is too old and all are small enough together. */
  prune(nowMs: number): void {
    const files = filesByAge(this.#runs, ENDING)
    let total = files.reduce((sum, { bytes }) => sum + bytes, 0)
    for (const { name, bytes, modifiedMs } of files) {
      if (nowMs - modifiedMs <= AGE_MAX_MS && total <= BYTES_MAX) break
      removeFile(join(this.#runs, name))
      total -= bytes
    }
  }

  /** Names begin with their time. */
  #names(): string[] {
    const files = filesByAge(this.#runs, ENDING)
    return files.map(({ name }) => name.slice(0, -ENDING.length)).toSorted()
  }

  #path(run: string): string {
    return join(this.#runs, `${run}${ENDING}`)
  }
}

function unknownRun(run: string): ClusterError {
  return new ClusterError('JOURNAL', `there is no journal of a run ${run}`, {
    hint: 'see: cluster-os resume --list',
  })
}

/** Flags that leave a part of the work out. */
const NARROWING = ['limit', 'tags', 'skipTags', 'startAtTask', 'retry', 'step']

function covers(later: BeginEntry, before: BeginEntry): boolean {
  return (
    later.folder === before.folder &&
    isSame(later.playbooks, before.playbooks) &&
    isSame(later.flags['inventory'], before.flags['inventory']) &&
    isSame(later.extraVars, before.extraVars) &&
    NARROWING.every((flag) => {
      const narrowed = later.flags[flag]
      return narrowed === undefined || (isSame(narrowed, before.flags[flag]) && isFixed(narrowed))
    })
  )
}

/** Not the hosts of a run before, nor of a file: the same words are other hosts another time. */
function isFixed(narrowed: unknown): boolean {
  return narrowed !== true && !JSON.stringify(narrowed).includes('@')
}

function isSame(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other)
}
