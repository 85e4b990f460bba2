// Runs one test file in a process of its own. A file is red when a test failed, when it ended with
// a code, without its report's last line or beyond its limit, and when it executed nothing.
import { spawn } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { constants, tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { ROOT } from '../../tooling/paths.ts'
import type { Report } from '../harness.ts'
import { isPython } from './files.ts'
import { duration, type Outcome, type TestTime } from './summary.ts'

/** Halves the start time of a test file and of each program that it runs from source. */
const COMPILE_CACHE = join(ROOT, '.cache/compile')
/** Fewer garbage collections save a fifth of a simulation's time. */
const YOUNG_HEAP = '--max-semi-space-size=64'
const FOLLOW_MS = 1000

export interface RunOptions {
  /** Only ends a file that hangs. */
  readonly limitSeconds: number
  /** Selects the tests whose title has these words. */
  readonly name?: string
  readonly env?: Readonly<Record<string, string>>
  /** Prints a line for each test as it ends, for files that take minutes. */
  readonly showsTests?: boolean
}

/** The process groups of the running files. Ctrl-C does not reach them by itself. */
const groups = new Set<number | undefined>()
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.on(signal, () => {
    groups.forEach(endGroup)
    process.exit(128 + constants.signals[signal])
  })
}

/** Prints the file's result, and its output if it has failed. */
export async function runFile(path: string, options: RunOptions): Promise<Outcome> {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-test-'))
  const report = join(folder, 'report')
  const env = { ...options.env, HARNESS_REPORT: report, HARNESS_NAME: options.name ?? '' }
  const started = performance.now()
  const stopShowing = options.showsTests === true ? showTests(report) : undefined
  const end = await runProcess(path, options.limitSeconds, env)
  stopShowing?.()
  const ms = performance.now() - started
  const outcome = { ...judge(readReport(report), end), file: relative(ROOT, path), ms }
  rmSync(folder, { recursive: true })
  const { file, passed, failed } = outcome
  const ran = passed + failed.length
  if (ran > 0) console.log(`${mark(failed.length === 0)} ${file} ${passed}/${ran} ${duration(ms)}`)
  if (failed.length > 0) console.log(end.output)
  return outcome
}

/** Starts the files in their order, `lanes` at a time. */
export async function inLanes(
  files: readonly string[],
  lanes: number,
  run: (file: string) => Promise<Outcome>,
): Promise<Outcome[]> {
  const waiting = [...files]
  const outcomes: Outcome[] = []
  const lane = async (): Promise<void> => {
    for (let file = waiting.shift(); file !== undefined; file = waiting.shift()) {
      outcomes.push(await run(file))
    }
  }
  await Promise.all(Array.from({ length: lanes }, lane))
  return outcomes
}

const mark = (hasPassed: boolean): string => (hasPassed ? 'ok  ' : 'FAIL')

/** Without a last line that is still being written. */
function readReport(report: string): Report[] {
  const lines = existsSync(report) ? readFileSync(report, 'utf8').split('\n').slice(0, -1) : []
  return lines.map((line) => JSON.parse(line) as Report)
}

/** Returns the function that ends it. */
function showTests(report: string): () => void {
  let shown = 0
  const show = (): void => {
    const ends = readReport(report).filter((each) => each.event === 'end')
    for (const { name, ms, error } of ends.slice(shown)) {
      console.log(`  ${mark(error === undefined)} ${duration(ms).padStart(8)}  ${name}`)
    }
    shown = ends.length
  }
  const timer = setInterval(show, FOLLOW_MS)
  return () => {
    clearInterval(timer)
    show()
  }
}

interface ProcessEnd {
  code: number | null
  signal: string | null
  overLimit: boolean
  output: string
}

/** Evaluates one file's report and the way its process ended. */
function judge(events: Report[], end: ProcessEnd): Omit<Outcome, 'file' | 'ms'> {
  let passed = 0
  let filtered = 0
  const deferred = events.filter(({ event }) => event === 'campaign').length
  const failed: string[] = []
  const skipped: string[] = []
  const times: TestTime[] = []
  let open: string | undefined
  for (const event of events) {
    if (event.event === 'start') open = event.name
    if (event.event === 'filtered') filtered += event.count
    if (event.event === 'skip') skipped.push(`${event.suite}: ${event.name} (${event.reason})`)
    if (event.event === 'skip' || event.event === 'end') open = undefined
    if (event.event !== 'end') continue
    times.push({ name: event.name, ms: event.ms })
    if (event.error === undefined) passed++
    else failed.push(`${event.name}\n${event.error}`)
  }
  const how = end.overLimit ? 'ran beyond its limit' : `ended with ${end.code ?? end.signal}`
  if (open !== undefined) failed.push(`${open}\nthe file ${how} during this test`)
  const clean = end.code === 0 && events.some((event) => event.event === 'done')
  if (!clean && failed.length === 0) failed.push(`(file)\nthe file ${how} outside its tests`)
  if (clean && passed + filtered + deferred + skipped.length === 0)
    failed.push('(file)\nno test was executed')
  return { passed, failed, skipped, deferred, times }
}

function runProcess(
  file: string,
  limitSeconds: number,
  env: Record<string, string>,
): Promise<ProcessEnd> {
  const { promise, resolve: settle } = Promise.withResolvers<ProcessEnd>()
  // A group of its own, so that what a test started ends with it.
  const child = spawn(process.execPath, [isPython(file) ? 'test/pytest.ts' : YOUNG_HEAP, file], {
    cwd: ROOT,
    env: { ...process.env, FORCE_COLOR: '0', NODE_COMPILE_CACHE: COMPILE_CACHE, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  })
  const chunks: Buffer[] = []
  groups.add(child.pid)
  child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk))
  child.stderr.on('data', (chunk: Buffer) => chunks.push(chunk))
  let overLimit = false
  const timer = setTimeout(() => {
    overLimit = true
    endGroup(child.pid)
  }, limitSeconds * 1000)
  child.on('exit', (code, signal) => {
    clearTimeout(timer)
    groups.delete(child.pid)
    endGroup(child.pid)
    const output = Buffer.concat(chunks).toString('utf8')
    settle({ code, signal, overLimit, output })
  })
  return promise
}

function endGroup(pid: number | undefined): void {
  if (pid === undefined) return
  try {
    process.kill(-pid, 'SIGKILL')
  } catch {
    // The group is gone, which is what is wanted.
  }
}
