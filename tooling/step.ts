// Progress lines and long-running programs of the builds: image, release and packed files.
import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { createReadStream, globSync, lstatSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { pipeline } from 'node:stream/promises'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { ROOT } from './paths.ts'

export const CACHE = join(ROOT, '.cache/image')
export const DIST = join(ROOT, 'dist')
export const VERSION = (
  JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string }
).version

const LINES_KEPT = 30
const started = Date.now()

export function say(text: string): void {
  const seconds = Math.round((Date.now() - started) / 1000)
  const clock = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`
  console.log(`[${clock.padStart(5)}] ${text}`)
}

export interface RunOptions {
  /** Lines of output that are shown as progress. The last lines are shown after a failure. */
  readonly progress?: RegExp
  /** Precedes each line of progress, where several programs run at once. */
  readonly label?: string
  readonly env?: Readonly<Record<string, string>>
  readonly hint?: string
}

export async function run(command: readonly string[], options: RunOptions = {}): Promise<void> {
  const [program = '', ...words] = command
  const env = { ...process.env, ...options.env }
  const child = spawn(program, words, { cwd: ROOT, env, stdio: ['ignore', 'pipe', 'pipe'] })
  const last: string[] = []
  const label = options.label === undefined ? '' : `${options.label}: `
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on('line', (line) => {
      if (options.progress?.test(line) === true) say(`  ${label}${line.trim()}`)
      if (last.push(line) > LINES_KEPT) last.shift()
    })
  }
  const [code] = (await once(child, 'close')) as [number | null]
  if (code === 0) return
  console.error(last.join('\n'))
  throw new ClusterError('LAB', `${program} failed`, {
    hint: options.hint ?? 'its last output is shown above',
  })
}

export const sha256Of = (file: string): Promise<string> => digestOf(file, 'sha256')

export async function digestOf(file: string, algorithm: string): Promise<string> {
  const hash = createHash(algorithm)
  await pipeline(createReadStream(file), hash)
  return hash.digest('hex')
}

/** Relative paths of the files and links below a folder, sorted. */
export function filesIn(folder: string, patterns = ['**']): string[] {
  return globSync(patterns, { cwd: folder })
    .filter((path) => !lstatSync(join(folder, path)).isDirectory())
    .toSorted()
}

export async function writeSums(folder: string): Promise<void> {
  const lines: string[] = []
  for (const name of filesIn(folder).filter((each) => each !== 'SHA256SUMS')) {
    lines.push(`${await sha256Of(join(folder, name))}  ${name}\n`)
  }
  writeFileSync(join(folder, 'SHA256SUMS'), lines.join(''))
}

/** Runs a build script's main function, and prints a ClusterError without a stack. */
export async function main(work: () => Promise<void>): Promise<void> {
  try {
    await work()
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    console.error(`error: ${error.message}\nhint: ${error.hint}`)
    process.exitCode = 1
  }
}
