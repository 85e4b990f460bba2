// Crash-safe writes that leave the event loop free. A busy disk can take seconds to flush, and an
// agent that waits for it loses its leases.
import { close, fchmod, fsync, open, readFile, rename, rm, writeFile } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { promisify } from 'node:util'

interface Job {
  work: () => Promise<void>
  isStarted: boolean
  readonly done: Promise<void>
}

/** The newest unfinished job of each path. */
const jobs = new Map<string, Job>()

/**
 * Runs `work` after the job that is under way for `path`. It replaces a job that is still waiting,
 * whose caller then gets the result of this one.
 */
export function inBackground(path: string, work: Job['work']): Promise<void> {
  const before = jobs.get(path)
  if (before?.isStarted === false) {
    before.work = work
    return before.done
  }
  const run = async (): Promise<void> => {
    await before?.done.catch(() => undefined)
    job.isStarted = true
    try {
      await job.work()
    } finally {
      if (jobs.get(path) === job) jobs.delete(path)
    }
  }
  const job: Job = { work, isStarted: false, done: run() }
  jobs.set(path, job)
  return job.done
}

/**
 * Like `writeDurable`, but skips a file that has these bytes already. Resolves once they, or later
 * ones, will survive a power cut.
 */
export function writeInBackground(path: string, bytes: Uint8Array, mode: number): Promise<void> {
  return inBackground(path, async () => {
    const present = await promisify(readFile)(path).catch(() => undefined)
    if (present?.equals(bytes) === true) return
    const draft = join(dirname(path), `.${basename(path)}.new`)
    await promisify(rm)(draft, { force: true })
    const file = await promisify(open)(draft, 'wx', mode)
    try {
      // The umask takes bits away.
      await promisify(fchmod)(file, mode)
      await promisify(writeFile)(file, bytes)
      await promisify(fsync)(file)
    } finally {
      await promisify(close)(file)
    }
    await renameDurably(draft, path)
  })
}

/** Removes a file after the writes to it that are under way, and resolves once that is durable. */
export function removeInBackground(path: string): Promise<void> {
  return inBackground(path, async () => {
    await promisify(rm)(path)
    await flush(dirname(path))
  })
}

/** Resolves when no background write is left, whether they succeeded or not. */
export async function finishWrites(): Promise<void> {
  while (jobs.size > 0) await Promise.allSettled([...jobs.values()].map(({ done }) => done))
}

/** Renames within a folder, and resolves once the new name will survive a power cut. */
export async function renameDurably(from: string, to: string): Promise<void> {
  await promisify(rename)(from, to)
  await flush(dirname(to))
}

/** Flushes a file or a folder to its disk. */
export async function flush(path: string): Promise<void> {
  const file = await promisify(open)(path, 'r')
  try {
    await promisify(fsync)(file)
  } finally {
    await promisify(close)(file)
  }
}
