import assert from 'node:assert/strict'
import { suite } from '../harness.ts'
import { summarize } from '../runner/summary.ts'

const test = suite('runner/summary')

const outcome = (file: string, seconds: number[]) => ({
  file,
  passed: seconds.length,
  failed: [],
  skipped: [],
  deferred: 0,
  ms: 0,
  times: seconds.map((each) => ({ name: `test ${each}`, ms: 1000 * each })),
})

test('it prints the 20 slowest tests of all parts, and the time of each part', () => {
  const quick = Array.from({ length: 30 }, (_, at) => at + 1)
  const { text } = summarize([
    { name: 'unit tests', ms: 60_000, outcomes: [outcome('a.test.ts', quick)] },
    { name: 'small labs', ms: 180_000, outcomes: [outcome('b.test.ts', [150])] },
  ])
  const listed = text.match(/\w\.test\.ts: test \d+/g)
  assert.equal(listed?.length, 20)
  assert.deepEqual(listed.slice(0, 2), ['b.test.ts: test 150', 'a.test.ts: test 30'])
  assert.equal(listed.at(-1), 'a.test.ts: test 12')
  assert.match(text, /60\.0 s {2}unit tests\n +3\.0 min {2}small labs\n +4\.0 min {2}in all\n/)
  assert.match(text, /\n31 passed, 0 failed$/)
})

test.run()
