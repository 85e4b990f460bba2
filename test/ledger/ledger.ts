// The ledger of a checkout: reads test/ledger.md, and records runs in it.
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Entry, entriesOf, nameOf, type Tree } from './entries.ts'
import { formatRows, LEDGER_FILE, parseRows, type Result, type Row, rowsFor } from './rows.ts'

/** These change the size of a test, or make it use a lab or an image of unknown age. */
const OVERRIDES = ['COUNT', 'SECONDS', 'TICKS', 'RESTARTS', 'NODES', 'LOSS', 'SHARE', 'LAB', 'KEEP']

/** Whether the environment leaves the tests as they are written. Only such runs are recorded. */
export function isStandard(env: NodeJS.ProcessEnv): boolean {
  return OVERRIDES.every((name) => !env[name]) && (env['KUBERNETES'] || 'upstream') === 'upstream'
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

/** A row for each entry of the working tree, oldest first. `more` are newer than the stored. */
export function readRows(root: string, ...more: Row[]): Row[] {
  const path = join(root, LEDGER_FILE)
  const stored = parseRows(existsSync(path) ? readFileSync(path, 'utf8') : '')
  return rowsFor(entriesOf(readTree(root)), [...stored, ...more])
}

/** Also drops the rows of deleted files. Writes nothing if the row belongs to no entry. */
function storeRow(root: string, row: Row): void {
  const rows = readRows(root, row)
  if (!rows.some((each) => nameOf(each) === nameOf(row))) return
  const path = join(root, LEDGER_FILE)
  const temporary = `${path}.${process.pid}`
  writeFileSync(temporary, formatRows(rows))
  renameSync(temporary, path)
}

/** No test result depends on the ledger: a checkout may be read-only, or have no git. */
function orWarn<T>(work: () => T): T | undefined {
  try {
    return work()
  } catch (error) {
    console.error(`warning: cannot use ${LEDGER_FILE}: ${(error as Error).message.trim()}`)
    return undefined
  }
}

/** Ends in `+` if there are uncommitted changes, other than to the pages that runs write. */
function commitOf(root: string): string {
  const written = [`:!${LEDGER_FILE}`, ':!docs/development/benchmarks']
  const isDirty = git(root, 'status', '--porcelain', '--', ...written) !== ''
  return git(root, 'rev-parse', '--short=8', 'HEAD').trim() + (isDirty ? '+' : '')
}

/** Notes the commit and the time before a run. Returns the function that records its result. */
export function beginRun(root: string, entry: Entry, seed: number): (result: Result) => void {
  const commit = orWarn(() => commitOf(root))
  const started = performance.now()
  return (result) => {
    if (commit === undefined) return
    const seconds = Math.ceil((performance.now() - started) / 1000)
    const date = new Date().toISOString().replace(/\.\d+/, '')
    orWarn(() => storeRow(root, { ...entry, last: { result, date, commit, seconds, seed } }))
  }
}
