// Tests the tables of the room's benchmark.
import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import { ownTable, releaseTable, rowsFor, sizeTable } from './figures.ts'

const test = suite("the room's figures")
const rows = rowsFor(900)

test('a stopped import of the release can meet the target, and never misses it', () => {
  const own = { import: [{ value: 50 }] }
  const lineAt = (value: number): string =>
    releaseTable(rows, own, { import: [{ value, isLowerBound: true }] }).at(-1) ?? ''
  assert.match(lineAt(260), /\| 50 s \| over 260 s \| under 0.19 \| at most 1.2: met \|$/)
  assert.match(lineAt(40), /undecided/)
})

test('the manual has only measured rows, and marks a disturbed one', () => {
  assert.deepEqual(ownTable(rows, { user: [{ value: 0.25, isDisturbed: true }] }).slice(2), [
    '| user | one more user: CPU for each member | 0.25 s, with a periodic check | 1 |',
  ])
})

test('the large room is compared with three nodes', () => {
  const large = { node: [{ value: 2 }], leaders: [{ value: 1 }] }
  const text = sizeTable(rows, { node: [{ value: 1 }] }, large, 30).join('\n')
  assert.match(text, /\| 1 s \| 2 s \| 2.00 \| at most 1.5: missed \|/)
  assert.match(text, /none: missed/)
})

test.run()
