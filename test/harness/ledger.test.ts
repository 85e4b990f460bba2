// `make campaign` records whole runs in the ledger, and its soak runs the oldest rows with a new
// seed. Each test has a small git repository of its own, with a copy of the runner.
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import {
  existsSync,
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
import { beginRun, readRows } from '../ledger/ledger.ts'
import { LEDGER_FILE, parseRows, type Result, type Row, rowsFor } from '../ledger/rows.ts'
import { parseBudget, seedFor, soak } from '../ledger/soak.ts'

const test = suite('harness/ledger')

const FILE = 'test/lab/a.test.ts'
const OTHER = 'test/lab/b.test.ts'
const PAGE = 'docs/development/benchmarks/campaigns.md'
/** The scripts that the tests run. They are copied with all that they import. */
const SCRIPTS = ['run', 'campaign', 'harness', 'tried', 'ledger/list', 'bench/trials/bench']
const FAILS = "test('second', () => { throw new Error('no') })"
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

function copyScripts(): void {
  const paths = new Set(SCRIPTS.map((name) => `test/${name}.ts`))
  for (const path of paths) {
    const text = readFileSync(join(ROOT, path), 'utf8')
    write(path, text)
    for (const [, to = ''] of text.matchAll(/ from '(\.[^']+)'/g))
      paths.add(join(dirname(path), to))
  }
}

const testFile = (body: string, first = "test.campaign('first', () => {})"): string =>
  `import { suite } from '${join(root, 'test/harness.ts')}'
import { reportCounts } from '${join(root, 'test/tried.ts')}'
const test = suite('a')
${first}
${body}
test.run()`

const trialFile = (body: string): string => testFile(body, "test('first', () => {})")

/** Runs the repository's copy of a script of test/, with no variable of the calling run. */
const run = (args: string[], env: Record<string, string> = {}) =>
  spawnSync(process.execPath, args, {
    cwd: root,
    encoding: 'utf8',
    env: { PATH: process.env['PATH'], ...env },
  })

const campaign = (env: Record<string, string>) => run(['test/campaign.ts'], env)
const read = (path: string): string => readFileSync(join(root, path), 'utf8')
const stored = (): Row[] =>
  existsSync(join(root, LEDGER_FILE)) ? parseRows(read(LEDGER_FILE)) : []
const lastRun = (path = FILE) => stored().find(({ file }) => file === path)?.last
const seedOf = (stdout: string): number => Number(/^seed (\d+)\n/.exec(stdout)?.[1])
const line = (file: string, result: Result, year: number, seed = '7'): string =>
  `| ${file} |  | ${result} | ${year}-01-01T00:00:00Z | 01234567 | 5 | ${seed} |\n`

test.before.each(() => {
  root = mkdtempSync(join(tmpdir(), 'cluster-os-ledger-'))
  copyScripts()
  symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'))
  write('.gitignore', '.cache\nnode_modules\n')
  write('package.json', '{"type": "module"}')
  write(FILE, testFile(''))
  git('init', '-q')
  git('add', '-A')
  git('commit', '-qm', 'a')
})

test.after.each(() => rmSync(root, { recursive: true }))

test('files with campaign tests, VM files and trials have rows; measurements have none', () => {
  write('test/lab/steps.ts', 'console.log(isCampaign)')
  write('test/lab/release/use.test.ts', "import { a } from '../steps.ts'")
  write('test/lab/term.test.ts', testFile(''))
  for (const name of ['lab/vm/a', 'lab/growth', 'lab/short', 'cluster/sim/loss']) {
    write(`test/${name}.test.ts`, '')
  }
  assert.deepEqual(readRows(root).map(nameOf), [
    FILE,
    'test/lab/release/use.test.ts',
    'test/lab/vm/a.test.ts',
    'test/lab/growth.test.ts (from one machine to five and back)',
  ])
})

test('the runner and make ledger leave the tree clean', () => {
  assert.equal(run(['test/run.ts', FILE], { CAMPAIGN: '1' }).status, 0)
  assert.match(run(['test/ledger/list.ts']).stdout, /^test\/lab\/a.test.ts: never run/)
  assert.equal(git('status', '--porcelain'), '')
})

test('make ledger lists the last runs, oldest first', () => {
  write(OTHER, testFile(''))
  write(LEDGER_FILE, line(FILE, 'failed', 2021, '12') + line(OTHER, 'passed', 2020))
  assert.equal(
    run(['test/ledger/list.ts']).stdout,
    `${OTHER}: passed on 2020-01-01 at 01234567 in 5 s, seed 7\n` +
      `${FILE}: failed on 2021-01-01 at 01234567 in 5 s, seed 12\n`,
  )
})

test('a whole run records its commit and seed 7, and marks uncommitted changes', () => {
  const head = git('rev-parse', '--short=8', 'HEAD')
  write(LEDGER_FILE, '')
  assert.equal(campaign({ FILE: `./${FILE}` }).status, 0)
  assert.deepEqual([lastRun()?.result, lastRun()?.commit, lastRun()?.seed], ['passed', head, 7])
  write('tasks/a.yml', '')
  beginRun(root, { file: FILE, trial: '' }, 7)('passed')
  assert.equal(lastRun()?.commit, `${head}+`)
})

test('a suite records each of its files with its own result', () => {
  write(OTHER, testFile(FAILS))
  write('test/lab/c.test.ts', testFile("test.skip('second', 'no archive')"))
  assert.equal(campaign({ SUITE: 'faults' }).status, 1)
  assert.deepEqual(
    stored().map(({ last }) => last?.result),
    ['passed', 'failed', 'skipped'],
  )
})

test('a run by name, on another lab, of another size or with k3s is not recorded', () => {
  for (const env of [{ NAME: 'first' }, { LAB: 'up' }, { COUNT: '1' }, { KUBERNETES: 'k3s' }]) {
    assert.equal(campaign({ FILE, ...env }).status, 0)
  }
  assert.deepEqual(stored(), [])
})

test('a trial is recorded in its own row, and only at its full size', () => {
  const file = 'test/lab/growth.test.ts'
  write(file, trialFile('reportCounts({ nodes: 5 })'))
  const env = { SUITE: 'members', FILE: file }
  assert.equal(campaign({ ...env, COUNT: '2' }).status, 0)
  assert.deepEqual(stored(), [])
  assert.equal(campaign(env).status, 0)
  assert.deepEqual(stored().map(nameOf), [`${file} (from one machine to five and back)`])
  write(file, trialFile(''))
  assert.match(campaign(env).stdout, /again: make campaign NAME='from one .* back' SEED=7\n/)
})

test('a VM file runs through make test-vm, and is recorded', () => {
  const file = 'test/lab/vm/a.test.ts'
  write(file, '')
  write('Makefile', 'test-vm:\n\t@echo built for $(FILE) with $$SEED\n')
  assert.match(campaign({ FILE: file, SEED: '9' }).stdout, /built for test\/lab\/vm\/a.* with 9/)
  assert.equal(lastRun(file)?.result, 'passed')
})

test('a write keeps the newer of two merged rows, and drops damaged rows and deleted files', () => {
  write(OTHER, testFile(''))
  const kept = line(OTHER, 'passed', 2021)
  const dropped = [
    line(OTHER, 'failed', 2020),
    line(OTHER, 'failed', 2022, '0ced64c7a012'),
    line('test/lab/gone.test.ts', 'passed', 2020),
  ]
  write(LEDGER_FILE, kept + dropped.join(''))
  beginRun(root, { file: FILE, trial: '' }, 7)('passed')
  assert.deepEqual(stored().map(nameOf), [FILE, OTHER])
  assert.ok(read(LEDGER_FILE).endsWith(kept))
})

test('tests pass with a warning where the ledger cannot be written, or git is missing', () => {
  mkdirSync(join(root, LEDGER_FILE))
  for (const env of [{}, { PATH: '/nowhere' }]) {
    const { status, stderr } = campaign({ FILE, ...env })
    assert.equal(status, 0, stderr)
    assert.match(stderr, /warning: cannot use test\/ledger.md/)
  }
})

test('a soak prints its seed, and repeats a failure first and with the seed that found it', () => {
  write(OTHER, testFile("test('second', () => { throw new Error('at ' + process.env.SEED) })"))
  assert.match(campaign({ FOR: '1m' }).stdout, /no row fits into 1m/)
  const first = campaign({ FOR: '9h' })
  const seed = seedOf(first.stdout)
  assert.equal(first.status, 1)
  assert.ok(first.stdout.includes(`Error: at ${seed}\n`))
  const again = `again: make campaign FILE=${OTHER} SEED=${seed}`
  assert.ok(first.stdout.endsWith(`FAIL ${OTHER}\n  ${again}\n1 passed, 1 failed\n`))
  const { stdout } = campaign({ FOR: '9h' })
  assert.match(stdout, /^== run 1, \d+ min left: test\/lab\/b.test.ts: failed/m)
  assert.deepEqual([lastRun(OTHER)?.seed, lastRun()?.seed], [seed, seedOf(stdout)])
})

test('each soak has a new seed, unless SEED= is given', () => {
  const seeds = [1, 2, 3].map(() => seedOf(campaign({ FOR: '1s' }).stdout))
  assert.ok(new Set(seeds).size > 1)
  write(LEDGER_FILE, line(FILE, 'failed', 2020))
  assert.equal(seedOf(campaign({ FOR: '1h', SEED: '12' }).stdout), 12)
  assert.equal(lastRun()?.seed, 12)
})

test('a file that cannot run here leaves the soak green, and loses its first place', () => {
  write(OTHER, testFile("test.skip('all', 'no archive')", '// isCampaign'))
  write(LEDGER_FILE, line(FILE, 'passed', 2020))
  assert.equal(campaign({ FILE: OTHER }).status, 0)
  const { status, stdout } = campaign({ FOR: '1h' })
  assert.equal(status, 0)
  assert.match(stdout, /^== run 2, .*b.test.ts: skipped/m)
  assert.match(stdout, /\n1 passed, 0 failed, 1 skipped\n$/)
})

test('FOR= takes a positive duration with a unit, and no other selection', () => {
  assert.deepEqual(['90s', '60m', '1.5h'].map(parseBudget), [90, 3600, 5400])
  for (const text of ['60', '0m', '-1m', 'm', '1d', '1h30m'])
    assert.equal(parseBudget(text), undefined)
  for (const [env, message] of [
    [{ FOR: '60' }, /FOR=60 is not a duration such as/],
    [{ FOR: '1h', SUITE: 'faults' }, /FOR= chooses whole files itself/],
    [{ FOR: '1h', SEED: 'new' }, /SEED=new is not a number/],
    [{ SUITE: 'fault' }, /match no test/],
  ] as const) {
    const { status, stderr } = campaign(env)
    assert.equal(status, 2)
    assert.match(stderr, message)
  }
})

const row = (file: string, day: number, seconds: number, result: Result = 'passed'): Row => ({
  file,
  trial: '',
  last: { result, date: `2026-01-0${day}`, commit: '', seconds, seed: 7 },
})

test('the soak runs failed rows, then the oldest, and passes over what exceeds the time left', () => {
  const rows = [
    row('red', 5, 100, 'failed'),
    row('newest', 4, 100),
    row('late', 3, 300),
    row('long', 1, 2000),
    row('old', 2, 100),
  ]
  const ran: string[] = []
  soak(rowsFor([...rows, { file: 'never', trial: '' }], rows), 1400, {
    run: ({ file }) => void ran.push(file),
    nowSeconds: () => ran.length * 400,
    log: () => {},
  })
  assert.deepEqual(ran, ['red', 'never', 'old', 'newest'])
})

test('the random plays keep the seed that their limit was set for', () => {
  assert.equal(seedFor({ file: 'test/lab/random.test.ts', trial: '' }, 99), 7)
})

const bench = (...args: string[]) => run(['test/bench/trials/bench.ts', 'sizes', ...args])

test('a measurement replaces its row of the page, and is not recorded', () => {
  const file = 'test/cluster/sim/shared.test.ts'
  write(file, trialFile('reportCounts({ nodes: Number(process.env.NODES) })'))
  write(PAGE, '| a thousand members | old |\n| other | old |\n\nText.\n')
  assert.equal(bench('1000 10000', '--write').status, 0)
  assert.match(
    read(PAGE),
    /^\| a thousand members \| 1000 .* 0 \| 7 \|\n\| other .*\n\| ten thousand .*\n\nText.\n$/,
  )
  assert.match(bench('12').stderr, /has no row 12; rows: 300, 1000, 10000/)
  assert.equal(campaign({ SUITE: 'sim', FILE: file }).status, 2)
  assert.equal(campaign({ SUITE: 'sim', NAME: 'a thousand' }).status, 0)
  assert.deepEqual(stored(), [])
})

test.run()
