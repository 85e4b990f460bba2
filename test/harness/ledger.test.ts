// The ledger records whole runs only, and a row is due exactly when its inputs differ from those
// that passed. Each test has a small git repository of its own.
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { ROOT } from '../../lab/site.ts'
import { suite } from '../harness.ts'
import { nameOf } from '../ledger/entries.ts'
import { beginRun, readDue, updateLedger } from '../ledger/ledger.ts'
import { parseBudget, rotate } from '../ledger/rotation.ts'
import { type Due, dueRows, LEDGER_FILE, parseRows, type Row } from '../ledger/rows.ts'

const test = suite('harness/ledger')

const FILE = 'test/lab/a.test.ts'
const RUNNER = [
  'run.ts',
  'campaign.ts',
  'harness.ts',
  'seed.ts',
  'tried.ts',
  'ledger',
  'lab/campaign.ts',
]
let root: string

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true })
  writeFileSync(join(root, path), text)
}

const git = (...args: string[]): string =>
  execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], {
    cwd: root,
    encoding: 'utf8',
  }).trim()

function commit(): void {
  git('add', '-A')
  git('commit', '-qm', 'a')
}

const labFile = (body: string): string => `import * as harness from '../harness.ts'
import { step } from './steps.ts'
const test = harness.labSuite('a', { covers: ['tasks/a'] })
test('first', step)
${body}
test.run()`

/** Runs the repository's copy of a script of test/, with no variable of the calling run. */
const run = (args: string[], env: Record<string, string> = {}) =>
  spawnSync(process.execPath, args, {
    cwd: root,
    encoding: 'utf8',
    env: { PATH: process.env['PATH'], ...env },
  })

const ledger = (): string => readFileSync(join(root, LEDGER_FILE), 'utf8')
const lastRun = () => parseRows(ledger()).find(({ file }) => file === FILE)?.last
const reasons = (): string[] => readDue(root).due.map(({ reason }) => reason)
const pass = (): void => beginRun(root, { file: FILE, trial: '' })?.('passed')

test.before.each(() => {
  root = mkdtempSync(join(tmpdir(), 'cluster-os-ledger-'))
  for (const path of [...RUNNER.map((name) => `test/${name}`), 'lab/site.ts', '.gitignore']) {
    cpSync(join(ROOT, path), join(root, path), { recursive: true })
  }
  symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'))
  write('package.json', '{"type": "module"}')
  write(FILE, labFile(''))
  write('test/lab/steps.ts', 'export const step = () => {}')
  write('tasks/a/site.yml', 'a')
  git('init', '-q')
  updateLedger(root)
  commit()
})

test.after.each(() => rmSync(root, { recursive: true }))

test('a new file has never run, and a whole run records its commit and result', () => {
  assert.deepEqual(reasons(), ['never run'])
  assert.equal(run(['test/run.ts', FILE]).status, 0)
  assert.equal(lastRun()?.commit, git('rev-parse', '--short=8', 'HEAD'))
  assert.deepEqual(reasons(), [])
})

for (const [result, body] of [
  ['failed', "test('second', () => { throw new Error('no') })"],
  ['skipped', "test.skip('second', 'no archive')"],
] as const) {
  test(`a run with a ${result} test leaves the file due`, () => {
    write(FILE, labFile(body))
    run(['test/run.ts', FILE])
    assert.deepEqual(reasons(), [result])
  })
}

test('a run by name, on another lab, of another size or with k3s is not recorded', () => {
  assert.equal(run(['test/run.ts', '--name', 'first', FILE]).status, 0)
  for (const env of [{ LAB: 'up' }, { COUNT: '1' }, { KUBERNETES: 'k3s' }]) {
    assert.equal(run(['test/run.ts', FILE], env).status, 0)
  }
  assert.equal(lastRun(), undefined)
})

for (const body of ["test.campaign('second', step)", 'console.log(harness.isCampaign)']) {
  test(`a file with ${body} is recorded only by a campaign`, () => {
    write(FILE, labFile(body))
    assert.equal(run(['test/run.ts', FILE]).status, 0)
    assert.equal(lastRun(), undefined)
    assert.equal(run(['test/campaign.ts'], { SUITE: 'faults' }).status, 0)
    assert.equal(lastRun()?.result, 'passed')
  })
}

const recorded = () =>
  parseRows(ledger())
    .filter(({ last }) => last)
    .map(nameOf)

test('a trial is recorded in its own row, and only at its full size', () => {
  const file = 'test/lab/growth.test.ts'
  write(
    file,
    `import { reportCounts } from '../tried.ts'\n${labFile('reportCounts({ nodes: 5 })')}`,
  )
  const env = { SUITE: 'members', FILE: file }
  assert.equal(run(['test/campaign.ts'], { ...env, COUNT: '2' }).status, 0)
  assert.deepEqual(recorded(), [])
  assert.equal(run(['test/campaign.ts'], env).status, 0)
  assert.deepEqual(recorded(), [`${file} (from one machine to five and back)`])
})

test('a change to the file, to its imports or in a covered folder makes it due', () => {
  pass()
  for (const path of ['tasks/ab/site.yml', 'tasks/a/tests/test_a.py', 'test/lab/other.ts']) {
    write(path, 'unrelated')
  }
  assert.deepEqual(reasons(), [])
  for (const path of ['tasks/a/site.yml', 'tasks/a/new.yml', 'test/lab/steps.ts', FILE]) {
    write(path, 'changed')
    assert.deepEqual(reasons(), ['changed'], path)
    pass()
  }
  // The file now names no folder, so it covers the whole product.
  write('tasks/ab/site.yml', 'changed')
  assert.deepEqual(reasons(), ['changed'])
})

test('a run on uncommitted changes is marked, and holds for them under any history', () => {
  write('tasks/a/site.yml', 'b')
  pass()
  assert.match(lastRun()?.commit ?? '', /^[0-9a-f]{8}\+$/)
  rmSync(join(root, '.git'), { recursive: true })
  git('init', '-q')
  commit()
  assert.deepEqual(reasons(), [])
  write('tasks/a/site.yml', 'a')
  assert.deepEqual(reasons(), ['changed'])
})

test('an edit during a run leaves the file due', () => {
  const record = beginRun(root, { file: FILE, trial: '' })
  write('tasks/a/site.yml', 'b')
  record?.('passed')
  assert.deepEqual(reasons(), ['changed'])
})

test('an update keeps the newer of two merged rows, and drops the row of a deleted file', () => {
  pass()
  const before = ledger()
  const older = `| ${FILE} | | failed | 2020-01-01T00:00:00Z | 01234567 | 5 | 0123456789ab |\n`
  write(LEDGER_FILE, before + older + older.replace('/a.', '/gone.'))
  updateLedger(root)
  assert.equal(ledger(), before)
})

test('tests pass with a warning where the ledger cannot be written, or git is missing', () => {
  rmSync(join(root, LEDGER_FILE))
  mkdirSync(join(root, LEDGER_FILE))
  for (const env of [{}, { PATH: '/nowhere' }]) {
    const { status, stdout, stderr } = run(['test/run.ts', FILE], env)
    assert.equal(status, 0, stderr)
    assert.match(stderr, /warning: cannot use test\/ledger.md/)
    assert.match(stdout, /\n1 passed, 0 failed\n$/)
  }
})

test('FOR= runs what is due and fits, and fails if a file fails', () => {
  write('test/lab/b.test.ts', labFile("test('second', () => { throw new Error('no') })"))
  assert.match(run(['test/campaign.ts'], { FOR: '1m' }).stdout, /none of them fits into 1m/)
  const { status, stdout } = run(['test/campaign.ts'], { FOR: '9h' })
  assert.equal(status, 1)
  assert.match(stdout, /^== run 2, \d+ min left: test\/lab\/b.test.ts: never run/m)
  assert.match(stdout, /1 of 2 rows .*\nFAIL test\/lab\/b.test.ts\n1 passed, 1 failed\n$/)
  assert.doesNotMatch(run(['test/campaign.ts'], { FOR: '9h' }).stdout, /a\.test\.ts/)
})

test('FOR= takes a positive duration with a unit, and no other selection', () => {
  assert.deepEqual(['90s', '60m', '1.5h'].map(parseBudget), [90, 3600, 5400])
  for (const text of ['60', '0m', '-1m', 'm', '1d', '1h30m'])
    assert.equal(parseBudget(text), undefined)
  for (const [env, message] of [
    [{ FOR: '60' }, /FOR=60 is not a duration such as/],
    [{ FOR: '1h', SUITE: 'faults' }, /FOR= chooses whole files itself/],
    [{ SUITE: 'fault' }, /match no test/],
  ] as const) {
    const { status, stderr } = run(['test/campaign.ts'], env)
    assert.equal(status, 2)
    assert.match(stderr, message)
  }
})

const row = (file: string, day: number, seconds: number): Row => ({
  file,
  trial: '',
  last: { result: 'passed', date: `2026-01-0${day}`, commit: '', seconds, digest: 'old' },
})

test('the rotation starts with the most overdue, and skips what exceeds the time really left', () => {
  const rows = [
    row('newest', 4, 100),
    row('late', 3, 300),
    row('long', 1, 2000),
    row('old', 2, 100),
  ]
  const due: Due[] = dueRows([...rows, { file: 'never', trial: '' }], () => 'new')
  let now = 0
  const runFor400 = (): boolean => {
    now += 400
    return true
  }
  const { passed } = rotate(due, 1000, { run: runFor400, nowSeconds: () => now, log: () => {} })
  assert.deepEqual(passed.map(nameOf), ['never', 'old', 'newest'])
})

test.run()
