// The parts of `make verify`. `make test` and `make test-cluster` run some of them.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { ROOT } from '../../tooling/paths.ts'
import { testFiles } from './files.ts'
import { inLanes, runFile } from './run-file.ts'
import { type Outcome, type Part, timedPart } from './summary.ts'

export const LANES = 2
/** These end a file that hangs. A slow machine with other work takes five times as long. */
export const UNIT_LIMIT_SECONDS = 900
export const LAB_LIMIT_SECONDS = 4200
/** It starves any lab beside it, so it runs alone. */
const ALL_SERVICES = join(ROOT, 'test/lab/all-services.test.ts')

export async function part(name: string, run: () => Promise<Outcome[]>): Promise<Part> {
  console.log(`== ${name}`)
  return timedPart(name, run)
}

/** Runs a script of this checkout that is no test file. It counts as `passes` tests, or one failure. */
export function runScript(script: string, args: readonly string[], passes = 0): Promise<Outcome> {
  const started = performance.now()
  return new Promise((resolve) => {
    execFile(process.execPath, [script, ...args], { cwd: ROOT }, (error, stdout, stderr) => {
      process.stdout.write(`${stdout}${stderr}`.replace(/^\d+ passed, \d+ failed\n/m, ''))
      const failed = error === null ? [] : [`it ended with ${error.code ?? error.signal}`]
      const ms = performance.now() - started
      const passed = error === null ? passes : 0
      resolve({ file: script, passed, failed, skipped: [], deferred: 0, ms, times: [] })
    })
  })
}

export const prepareLabs = (...args: string[]): Promise<Outcome> =>
  runScript('test/lab/prepare.ts', args)

const runUnit = (file: string): Promise<Outcome> =>
  runFile(file, { limitSeconds: UNIT_LIMIT_SECONDS })

export function unitTests(): Promise<Part> {
  return part('unit tests', () => inLanes(testFiles(join(ROOT, 'test')), LANES, runUnit))
}

/** `name` selects tests by words of their title. */
export async function labTests(name = ''): Promise<Part[]> {
  const options = { name, limitSeconds: LAB_LIMIT_SECONDS }
  const small = testFiles(join(ROOT, 'test/lab')).filter((file) => file !== ALL_SERVICES)
  return [
    await part('all services', async () => [
      await runFile(ALL_SERVICES, { ...options, showsTests: true }),
    ]),
    await part('small labs', () => inLanes(small, LANES, (file) => runFile(file, options))),
  ]
}
