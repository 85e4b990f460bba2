// Goal: our programs end, and not by `process.exit`, which hangs now and then. Method: real
// processes that say `ran out` at `beforeExit`, which Node does not emit for `process.exit`.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { suite } from '../harness.ts'

const test = suite('sys/engine')

const SOURCES = join(import.meta.dirname, '../../agent/src')
const WITNESS = "data:text/javascript,process.once('beforeExit', () => console.log('ran out'))"
/** No test's limit ends a process that it waits for in this way. */
const LIMIT_MS = 20_000

function endOf(...words: string[]): { exitCode: number | null; hasRunOut: boolean } {
  const { status, stdout } = spawnSync(process.execPath, ['--import', WITNESS, ...words], {
    encoding: 'utf8',
    timeout: LIMIT_MS,
    killSignal: 'SIGKILL',
  })
  return { exitCode: status, hasRunOut: stdout.endsWith('ran out\n') }
}

test('an agent that cannot start runs out with its exit code', () => {
  const end = endOf(join(SOURCES, 'agentmain.ts'), '--settings', import.meta.filename)
  assert.deepEqual(end, { exitCode: 65, hasRunOut: true })
})

test('the command line runs out with its exit code', () => {
  const end = endOf(join(SOURCES, 'main.ts'), 'agent', '--settings', import.meta.filename)
  assert.deepEqual(end, { exitCode: 65, hasRunOut: true })
})

test('a process that has left something open ends all the same', () => {
  const program = `
    import { endProcess } from ${JSON.stringify(join(SOURCES, 'sys/engine.ts'))}
    setInterval(() => undefined, 1000)
    endProcess(3)`
  const end = endOf('--input-type=module', '--eval', program)
  assert.deepEqual(end, { exitCode: 3, hasRunOut: false })
})

test.run()
