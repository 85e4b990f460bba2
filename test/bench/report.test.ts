// Tests how results are reported, and that the rest of the page stays unchanged.
import assert from 'node:assert/strict'
import { suite } from '../harness.ts'
import { HEADING, median, pageWith, replaceSection, summarize, tell } from './report.ts'
import { ROWS } from './rows.ts'

const test = suite('benchmark report')

test('only the section of the benchmark is replaced', () => {
  const page = `# Page\n\n${HEADING}\n\nold\n\n## Campaigns\n\nkept\n`
  const made = replaceSection(page, HEADING, `${HEADING}\n\nnew\n`)
  assert.deepEqual(made, `# Page\n\n${HEADING}\n\nnew\n\n## Campaigns\n\nkept\n`)
  assert.deepEqual(replaceSection(made, HEADING, `${HEADING}\n\nnew\n`), made)
})

test('a section is written to the page that has its heading', () => {
  assert.match(pageWith(HEADING), /benchmarks\/engine\.md$/)
  assert.match(pageWith('## SLURM and MPI'), /benchmarks\/services\.md$/)
  assert.throws(() => pageWith('## SLURM'), /no heading/)
})

test('a page without the heading is refused', () => {
  assert.throws(() => replaceSection('# Page\n', HEADING, 'x'), /no heading/)
})

test('the median of an even number of runs is the middle of two', () => {
  assert.deepEqual([median([3, 1, 2]), median([4, 1, 2, 3])], [2, 2.5])
})

const cost = (wall: number) => [{ wall, cpu: 1, peakMib: 60, rc: 0, output: '' }]

test('a row that misses its goal says so', () => {
  const facts = { id: 'a', title: 'A', date: '', machine: '', versions: '' }
  const told = (mitogen: number): string => {
    const costs = new Map([
      ['cluster-os', cost(1)],
      ['mitogen', cost(mitogen)],
    ])
    return tell([{ ...facts, peers: summarize(costs) }])
  }
  assert.deepEqual(told(2.9).includes('2.9x | 3x: **missed**'), true)
  assert.deepEqual(told(3).includes('3.0x | 3x: met'), true)
})

const toldOfOurs = (id: string, wall: number, more = {}): string => {
  const costs = new Map([['cluster-os', cost(wall).map((each) => ({ ...each, ...more }))]])
  return tell([{ id, title: 'A', date: '', machine: '', versions: '', peers: summarize(costs) }])
}

test('a goal in seconds is of the whole process, or of the line to a far host', () => {
  assert.match(toldOfOurs('a50-agent', 3), /3 s: met/)
  assert.match(toldOfOurs('a50-agent', 3.01), /3 s: \*\*missed/)
  assert.match(toldOfOurs('a-50ms-agent', 1, { line: 0.8 }), /last result: met, 0.8 s/)
  assert.match(toldOfOurs('a-50ms-agent', 1, { line: 0.81 }), /last result: \*\*missed/)
})

test('every row has an id and a title of its own', () => {
  assert.deepEqual(new Set(ROWS.map(({ id }) => id)).size, ROWS.length)
  assert.deepEqual(new Set(ROWS.map(({ title }) => title)).size, ROWS.length)
})

test.run()
