// The ledger of a checkout: records runs in test/ledger.md, and finds the rows that are due.
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { digestOf, type Entry, entriesOf, hasRow, inputsOf, type Tree } from './entries.ts'
import {
  type Due,
  dueRows,
  formatRows,
  LEDGER_FILE,
  parseRows,
  type Result,
  type Row,
  rowsFor,
} from './rows.ts'

/** These change the size of a test, or make it use a lab or an image of unknown age. */
const OVERRIDES = ['COUNT', 'SECONDS', 'TICKS', 'RESTARTS', 'NODES', 'LOSS', 'SHARE', 'LAB', 'KEEP']

/** Whether the environment leaves the tests as they are written. Only such runs are recorded. */
export function isStandard(env: NodeJS.ProcessEnv): boolean {
  return OVERRIDES.every((name) => !env[name]) && (env['KUBERNETES'] || 'upstream') === 'upstream'
}

/** Undefined for a run that left tests to `make campaign`, as it is not a whole run. */
export function resultOf(outcome: {
  failed: readonly string[]
  skipped: readonly string[]
  deferred: number
}): Result | undefined {
  if (outcome.deferred > 0) return undefined
  if (outcome.failed.length > 0) return 'failed'
  return outcome.skipped.length > 0 ? 'skipped' : 'passed'
}

const git = (root: string, ...args: string[]): string =>
  execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] })

/** The working tree as it is now, with new files and without ignored ones. */
export function readTree(root: string): Tree {
  const listed = git(root, 'ls-files', '-co', '--exclude-standard', '-z').split('\0')
  const isFile = (path: string) => statSync(join(root, path), { throwIfNoEntry: false })?.isFile()
  const contents = new Map<string, Buffer>()
  return {
    paths: [...new Set(listed)].filter(isFile).toSorted(),
    read(path) {
      const content = contents.get(path) ?? readFileSync(join(root, path))
      contents.set(path, content)
      return content
    },
  }
}

function readRows(root: string, tree: Tree, ...more: Row[]): Row[] {
  const path = join(root, LEDGER_FILE)
  const stored = parseRows(existsSync(path) ? readFileSync(path, 'utf8') : '')
  return rowsFor(entriesOf(tree), [...stored, ...more])
}

/** Stores these rows, adds a row for each new file, and drops those of deleted files. */
export function updateLedger(root: string, ...more: Row[]): void {
  const path = join(root, LEDGER_FILE)
  const temporary = `${path}.${process.pid}`
  writeFileSync(temporary, formatRows(readRows(root, readTree(root), ...more)))
  renameSync(temporary, path)
}

export function readDue(root: string): { due: Due[]; summary: string } {
  const tree = readTree(root)
  const rows = readRows(root, tree)
  const due = dueRows(rows, (file) => digestOf(tree, file))
  return { due, summary: `${due.length} of ${rows.length} rows of the ledger are due` }
}

/** No test result depends on the ledger: a checkout may be read-only, or have no git. */
export function orWarn<T>(work: () => T): T | undefined {
  try {
    return work()
  } catch (error) {
    console.error(`warning: cannot use ${LEDGER_FILE}: ${(error as Error).message.trim()}`)
    return undefined
  }
}

/**
 * Call it before a run, so that an edit during the run leaves the row due. Returns the function
 * that records the result, or undefined for a file that has no row.
 */
export function beginRun(root: string, entry: Entry): ((result: Result) => void) | undefined {
  return orWarn(() => {
    const tree = readTree(root)
    if (entry.trial === '' && !hasRow(tree, entry.file)) return undefined
    const digest = digestOf(tree, entry.file)
    const isDirty = git(root, 'status', '--porcelain', '--', ...inputsOf(tree, entry.file)) !== ''
    const commit = git(root, 'rev-parse', '--short=8', 'HEAD').trim() + (isDirty ? '+' : '')
    const started = performance.now()
    return (result: Result) => {
      const seconds = Math.ceil((performance.now() - started) / 1000)
      const date = new Date().toISOString().replace(/\.\d+/, '')
      orWarn(() =>
        updateLedger(root, { ...entry, last: { result, date, commit, seconds, digest } }),
      )
    }
  })
}
