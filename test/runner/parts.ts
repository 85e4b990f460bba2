// The parts of `make verify`. `make test` and `make test-cluster` run some of them.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { ROOT } from '../../tooling/paths.ts'
import { testFiles } from './files.ts'
import { inLanes, runFile } from './run-file.ts'
import { type Outcome, type Part, timedPart } from './summary.ts'

export const LANES = 2
/** One more than the cores of a small machine, as many unit tests wait for a program. */
const UNIT_LANES = 3
/** These end a file that hangs. A slow machine with other work takes five times as long. */
export const UNIT_LIMIT_SECONDS = 900
export const LAB_LIMIT_SECONDS = 4200
/** It starves any lab beside it, so it runs alone. */
export const ALL_SERVICES = join(ROOT, 'test/lab/all-services.test.ts')
export const UNIT_FOLDERS = ['tasks', 'test']
const SLOWEST_UNITS = ['stored/stored', 'plain/local', 'engine/playbook/oracle']

export async function part(name: string, run: () => Promise<Outcome[]>): Promise<Part> {
  console.log(`== ${name}`)
  return timedPart(name, run)
}

/** Runs a script of this checkout that is no test file. It counts as `passes` tests, or one failure. */
export function runScript(script: string, passes = 0): Promise<Outcome> {
  const started = performance.now()
  return new Promise((resolve) => {
    execFile(process.execPath, [script], { cwd: ROOT }, (error, stdout, stderr) => {
      process.stdout.write(`${stdout}${stderr}`.replace(/^\d+ passed, \d+ failed\n/m, ''))
      const failed = error === null ? [] : [`it ended with ${error.code ?? error.signal}`]
      const ms = performance.now() - started
      const passed = error === null ? passes : 0
      resolve({ file: script, passed, failed, skipped: [], deferred: 0, ms, times: [] })
    })
  })
}

export const prepareLabs = (): Promise<Outcome> => runScript('test/lab/prepare.ts')

/** The labs of test/lab but for that with all services. */
export const smallLabs = (): string[] =>
  testFiles(join(ROOT, 'test/lab')).filter((file) => file !== ALL_SERVICES)

/** The unit tests. The slowest files start first, so that no lane is idle at the end. */
export function unitTests(): Promise<Outcome[]> {
  const first = SLOWEST_UNITS.map((name) => join(ROOT, `test/${name}.test.ts`))
  const files = [
    ...new Set([...first, ...UNIT_FOLDERS.flatMap((each) => testFiles(join(ROOT, each)))]),
  ]
  // `make check` runs that one.
  const others = files.filter((file) => file !== join(ROOT, 'test/tidy.test.ts'))
  return inLanes(others, UNIT_LANES, (file) => runFile(file, { limitSeconds: UNIT_LIMIT_SECONDS }))
}

/** `name` selects tests by words of their title. */
export function runLabs(files: readonly string[], lanes: number, name = ''): Promise<Outcome[]> {
  return inLanes(files, lanes, (file) =>
    runFile(file, { name, limitSeconds: LAB_LIMIT_SECONDS, showsTests: file === ALL_SERVICES }),
  )
}
