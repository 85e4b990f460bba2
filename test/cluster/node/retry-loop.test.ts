// Goal: a task runs again when its inputs change, and never concurrently with itself. Method: a
// manual clock, and runs that the test completes.
import assert from 'node:assert/strict'
import { RetryLoop } from '../../../agent/src/cluster/node/retry-loop.ts'
import { suite } from '../../harness.ts'
import { handClock } from '../manual-clock.ts'

const test = suite('cluster/node/retry-loop')

const DEBOUNCE_MS = 10
const RETRY_MS = 100
const MAX_RETRY_MS = 400

function bench(answer: () => boolean | Promise<boolean> = () => true) {
  const clock = handClock()
  const runs: [atMs: number, wanted: string | undefined][] = []
  const failures: number[] = []
  const said = { wanted: 'a' as string | undefined }
  const repeating = new RetryLoop({
    clock,
    wanted: () => said.wanted,
    run: async () => {
      runs.push([clock.now(), said.wanted])
      return answer()
    },
    onFailure: () => void failures.push(clock.now()),
    togetherMs: DEBOUNCE_MS,
    retryMs: RETRY_MS,
    maxRetryMs: MAX_RETRY_MS,
  })
  const want = (wanted: string | undefined): void => {
    said.wanted = wanted
    repeating.look()
  }
  return { want, said, repeating, runs, failures, pass: (ms: number) => clock.pass(ms) }
}

test('a batch of changes causes one run, and unchanged inputs cause none', async () => {
  const { want, runs, pass } = bench()
  for (const word of ['a', 'b', 'c']) want(word)
  await pass(1000)
  want('c')
  await pass(1000)
  assert.deepEqual(runs, [[10, 'c']])
  want(undefined)
  await pass(1000)
  assert.equal(runs.length, 1)
})

test('further changes postpone a run, but only up to a limit', async () => {
  const { want, runs, pass } = bench()
  for (let count = 0; count < 100; count++) {
    want(`${count}`)
    await pass(9)
  }
  assert.ok((runs[0]?.[0] ?? 0) > 3 * DEBOUNCE_MS, String(runs[0]))
  assert.ok((runs[0]?.[0] ?? 0) < 6 * DEBOUNCE_MS, String(runs[0]))
})

test('a change during a run causes another run afterwards, never in parallel', async () => {
  const running = Promise.withResolvers<boolean>()
  const { want, runs, pass, repeating } = bench(() => running.promise)
  want('a')
  await pass(50)
  want('b')
  await pass(1000)
  assert.deepEqual([runs.length, repeating.isRunning], [1, true])
  running.resolve(true)
  await new Promise(setImmediate)
  await pass(50)
  assert.deepEqual(runs.at(-1), [1060, 'b'])
})

test('each failure doubles the backoff up to its cap, and the first is reported', async () => {
  const { want, runs, failures, pass } = bench(() => false)
  want('a')
  await pass(1600)
  assert.deepEqual(
    runs.map(([atMs]) => atMs),
    [10, 110, 310, 710, 1110, 1510],
  )
  assert.deepEqual(failures, [10])
})

test('a failed task that was not needed for a while runs when needed again', async () => {
  const { want, said, runs, pass } = bench(() => false)
  want('a')
  await pass(20)
  // Change the inputs without calling `look`.
  said.wanted = undefined
  await pass(1000)
  want('a')
  await pass(20)
  assert.equal(runs.length, 2)
})

test('a run that throws counts as failed', async () => {
  const { want, runs, pass } = bench(() => Promise.reject(new Error('no')))
  want('a')
  await pass(150)
  assert.equal(runs.length, 2)
})

test('only a real change cuts the backoff short', async () => {
  const { want, runs, pass } = bench(() => false)
  want('a')
  await pass(20)
  want('a')
  await pass(30)
  assert.equal(runs.length, 1)
  want('b')
  await pass(20)
  assert.deepEqual(runs.at(-1), [60, 'b'])
})

test('a forced run starts at once, even with unchanged inputs', async () => {
  const { want, runs, pass, repeating } = bench()
  want('a')
  await pass(1000)
  repeating.again()
  await pass(1)
  assert.deepEqual(runs.at(-1), [1000, 'a'])
})

test('the debounce delay grows under constant change, and resets when idle', async () => {
  const { want, runs, pass } = bench()
  const runsIn = async (changes: number): Promise<number> => {
    const before = runs.length
    for (let count = 0; count < changes; count++) {
      want(`${runs.length}.${count}`)
      await pass(100)
    }
    return runs.length - before
  }
  assert.equal(await runsIn(8), 8)
  assert.ok((await runsIn(1000)) < 300)
  await pass(1_000_000)
  assert.equal(await runsIn(8), 8)
})

test('no run starts after the loop is closed', async () => {
  const { want, runs, pass, repeating } = bench()
  want('a')
  repeating.close()
  want('b')
  repeating.again()
  await pass(1000)
  assert.deepEqual(runs, [])
})

test.run()
