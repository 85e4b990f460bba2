import assert from 'node:assert/strict'
import { table } from '../../agent/src/cli/common/table.ts'
import { suite } from '../harness.ts'

const test = suite('cli/table')

test('a table has more rows than a call takes arguments', () => {
  const lines = table(Array.from({ length: 200_000 }, (_, row) => [`${row}`, 'x'])).split('\n')
  assert.deepEqual([lines[0], lines.at(-1)], ['0       x', '199999  x'])
})

test.run()
