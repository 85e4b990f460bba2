// Goal: a failed play is retried with a growing backoff, and at once if its inputs change. Method:
// a member's run history, with explicit timestamps.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  activeBackoff,
  afterRun,
  type RunHistory,
  readRunHistory,
  writeRunHistory,
} from '../../../agent/src/cluster/reconciler/backoff.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/reconciler/backoff')

const NEW: RunHistory = { good: {}, failing: {} }
const ends = (basis: string, atMs: number, failure?: string) => ({
  basis,
  ownBasis: `own ${basis}`,
  atMs,
  ...(failure === undefined ? {} : { failure }),
})

/** A failure while others come and go. */
const among = (others: string, atMs: number) => ({ ...ends(others, atMs, 'no'), ownBasis: 'own' })

test('each failure on one basis doubles the rest, up to ten minutes', () => {
  let tried = NEW
  const rests: number[] = []
  for (let count = 0; count < 12; count++) {
    tried = afterRun(tried, '0', ends('a', 1000, 'no'))
    rests.push(((tried.failing['0']?.untilMs ?? 0) - 1000) / 1000)
  }
  assert.deepEqual(rests, [10, 20, 40, 80, 160, 320, 600, 600, 600, 600, 600, 600])
  assert.equal(tried.failing['0']?.count, 12)
})

test('it rests until its moment, on its basis, and in its play', () => {
  const tried = afterRun(NEW, '0', ends('a', 0, 'no'))
  assert.equal(activeBackoff(tried, '0', 'a', 9999)?.reason, 'no')
  assert.equal(activeBackoff(tried, '0', 'a', 10_000), undefined)
  assert.equal(activeBackoff(tried, '0', 'b', 0), undefined)
  assert.equal(activeBackoff(tried, '1', 'a', 0), undefined)
  const other = afterRun(tried, '0', ends('b', 0, 'no'))
  assert.equal(other.failing['0']?.count, 1)
})

test('failures are counted on while other members come and go', () => {
  const first = afterRun(NEW, '0', among('a', 0))
  const early = afterRun(first, '0', among('b', 5000))
  assert.equal(activeBackoff(early, '0', 'c', 5000), undefined)
  assert.equal(early.failing['0']?.count, 1)
  assert.equal(afterRun(early, '0', among('c', 15_000)).failing['0']?.count, 2)
})

test('a run that goes well forgets failures, and remembers what it rested on', () => {
  const failed = afterRun(afterRun(NEW, '0', ends('a', 0, 'no')), '1', ends('a', 0, 'no'))
  const tried = afterRun(failed, '0', ends('a', 0))
  assert.deepEqual(tried.good, { '0': 'own a' })
  assert.deepEqual(Object.keys(tried.failing), ['1'])
})

test('it lies on the disk for its owner alone, and what does not read is nothing', () => {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-os-tried-'))
  try {
    assert.deepEqual(readRunHistory(folder), NEW)
    const tried = afterRun(NEW, '0', ends('a', 0))
    writeRunHistory(join(folder, 'web'), tried)
    assert.deepEqual(readRunHistory(join(folder, 'web')), tried)
    assert.equal(statSync(join(folder, 'web', 'tried.json')).mode & 0o777, 0o600)
    for (const text of ['', '{"good"', 'null']) {
      writeFileSync(join(folder, 'tried.json'), text)
      assert.deepEqual(readRunHistory(folder), NEW)
    }
  } finally {
    rmSync(folder, { recursive: true })
  }
})

test.run()
