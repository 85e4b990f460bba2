// Results that are named by a digest of all their inputs, and kept outside the checkout. Any
// number of processes and checkouts may ask for one at once.
import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { SHARED_CACHE } from './paths.ts'

/** The file that marks a folder of the cache as complete. */
export const COMPLETE = '.complete'

/** Twelve hex digits for these inputs, which JSON must represent, on this architecture. */
export function keyOf(inputs: unknown): string {
  const text = JSON.stringify([process.arch, inputs])
  return createHash('sha256').update(text).digest('hex').slice(0, 12)
}

/** The SHA-256 of a file, as an input of a key. */
export const contentOf = (file: string): string =>
  createHash('sha256').update(readFileSync(file)).digest('hex')

/**
 * Returns the folder NAME-KEY, which `make` fills unless an earlier call has completed it. `make`
 * works at the final path, because a virtual environment cannot be moved.
 */
export async function cached(
  name: string,
  inputs: unknown,
  make: (folder: string) => Promise<unknown>,
  cache = SHARED_CACHE,
): Promise<string> {
  const folder = join(cache, `${name}-${keyOf(inputs)}`)
  const mark = join(folder, COMPLETE)
  if (existsSync(mark)) return folder
  await withLock(`${folder}.lock`, async () => {
    if (existsSync(mark)) return
    await rm(folder, { recursive: true, force: true })
    mkdirSync(folder)
    await make(folder)
    writeFileSync(mark, '')
  })
  return folder
}

/** Runs `work` while no other call holds the file's lock. The lock ends with the process. */
export async function withLock<T>(file: string, work: () => Promise<T>): Promise<T> {
  mkdirSync(dirname(file), { recursive: true })
  const descriptor = openSync(file, 'a')
  try {
    // The lock belongs to the open file, so it outlives the program that takes it.
    const locking = spawn('flock', ['3'], { stdio: ['ignore', 'ignore', 'inherit', descriptor] })
    const [code] = (await once(locking, 'close')) as [number | null]
    if (code !== 0) throw new ClusterError('LAB', `${file} could not be locked`)
    return await work()
  } finally {
    closeSync(descriptor)
  }
}
