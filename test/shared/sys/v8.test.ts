// Goal: our programs end. Method: real processes. Without the guard about one in eight hangs, of
// agents that start from sources three at a time and are refused their settings.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { suite } from '../../harness.ts'

const test = suite('shared/sys/v8', { timeoutMs: 600_000 })

// The hang needs code that is still being compiled.
delete process.env['NODE_COMPILE_CACHE']

const SOURCES = join(import.meta.dirname, '../../../agent/src')
const BAD_SETTINGS = ['--settings', import.meta.filename]
/** Of three starts each: 0.88^36, so a hang goes unseen once in a hundred runs. */
const ROUNDS = 12
/** A hung process reacts only to SIGKILL. */
const LIMIT = { timeout: 120_000, killSignal: 'SIGKILL' } as const

const start = (...words: string[]) =>
  spawn(process.execPath, words, { ...LIMIT, stdio: ['ignore', 'pipe', 'ignore'] })

const end = () => once(start(join(SOURCES, 'bin/agent.ts'), ...BAD_SETTINGS), 'exit')

test.campaign('agents that exit while the engine still compiles all end', async () => {
  for (let round = 0; round < ROUNDS; round++) {
    const ends = await Promise.all([end(), end(), end()])
    for (const ended of ends) assert.deepEqual(ended, [65, null])
  }
})

test('the command line, which hangs too seldom to try, waits for the engine as well', async () => {
  const witness = "data:text/javascript,Atomics.wait = () => console.log('waits')"
  const { stdout } = start('--import', witness, join(SOURCES, 'bin/cli.ts'), '--version')
  assert.match(await text(stdout), /waits\n$/)
})

test.run()
