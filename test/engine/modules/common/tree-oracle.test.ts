// Goal: the file modules leave the tree that ansible-core leaves, check mode predicts the run, and
// a second run alters nothing. Method: the cases of oracle/trees run on real folders three times.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { suite } from '../../../harness.ts'
import type { Row } from '../../../lab/trial.ts'
import { runTasks } from '../../playbook/by-hand.ts'
import {
  ANSWERS,
  type Answer,
  type Case,
  changesOf,
  describe,
  prepare,
  readCases,
  valuesOf,
} from '../oracle/trees/cases.ts'

const test = suite('engine/modules/common/tree-oracle', { timeoutMs: 120_000 })

const answers = JSON.parse(readFileSync(ANSWERS, 'utf8')) as Record<string, Answer>

const needsRoot = (each: Case): boolean => /daemon|chown/.test(JSON.stringify(each))
const all = readCases()
const cases = all.filter((each) => process.getuid?.() === 0 || !needsRoot(each))
const { root, folders, tasks } = prepare(cases)

interface Run {
  readonly rows: readonly Row[]
  /** How the run changed the folder of each case. */
  readonly changes: readonly string[][]
}

async function run(args: string[]): Promise<Run> {
  const before = folders.map(describe)
  const { rows, exitCode, stderr } = await runTasks(tasks, { args })
  assert.equal(exitCode, 0, stderr)
  const changes = folders.map((folder, index) => changesOf(before[index] ?? [], describe(folder)))
  return { rows, changes }
}

let check: Run
let first: Run
let second: Run

test.before(async () => {
  check = await run(['--check'])
  first = await run([])
  second = await run([])
})

test.after(() => {
  // Only root can empty a folder that is not writable.
  execFileSync('chmod', ['-R', 'u+rwX', root])
  rmSync(root, { recursive: true })
})

for (const [index, each] of cases.entries()) {
  test(each.name, () => {
    const { why: _, ...ours } = each.ours ?? {}
    const { status, result, msg } = first.rows[index] as Row
    const expected = { ...answers[each.name], ...ours }
    assert.equal(status, expected.status, `${status}: ${msg}`)
    assert.deepEqual(valuesOf(each, result, folders[index] ?? ''), expected.values)
    assert.deepEqual(first.changes[index], expected.changes)
    const of = ({ rows, changes }: Run) => [rows[index]?.status, changes[index]]
    assert.deepEqual(
      { check: of(check), second: of(second) },
      { check: [status, []], second: [each.again ?? (status === 'changed' ? 'ok' : status), []] },
    )
  })
}

for (const { name } of all.filter((each) => !cases.includes(each))) {
  test.skip(name, 'only root can act for other users')
}

test.run()
