// The rule that test/ledger.md and the test files agree.
import { declaredCovers, entriesOf, isWithin, nameOf, type Tree } from '../ledger/entries.ts'
import { LEDGER_FILE, parseRows } from '../ledger/rows.ts'
import type { Finding, SourceFile } from './source.ts'

/** Every lab, VM and campaign file has one row, every row a file, and covered folders exist. */
export function ledgerRows(files: readonly SourceFile[]): Finding[] {
  const texts = new Map(files.map(({ path, text }) => [path, text]))
  const tree: Tree = { paths: [...texts.keys()], read: (path) => texts.get(path) ?? '' }
  const entries = entriesOf(tree)
  const names = entries.map(nameOf)
  const rows = parseRows(texts.get(LEDGER_FILE) ?? '').map(nameOf)
  const problems = [
    ...names.filter((name) => !rows.includes(name)).map((name) => `has no row for ${name}`),
    ...rows.filter((row) => !names.includes(row)).map((row) => `has a row for no test: ${row}`),
    ...rows.filter((row, at) => rows.indexOf(row) < at).map((row) => `has two rows for ${row}`),
  ]
  const missingFolders = [...new Set(entries.map(({ file }) => file))].flatMap((file) =>
    (declaredCovers(tree, file) ?? [])
      .filter((folder) => !tree.paths.some((path) => isWithin(path, folder)))
      .map((folder) => ({
        path: file,
        line: 1,
        message: `covers ${folder}, which does not exist`,
      })),
  )
  return [
    ...problems.map((text) => ({
      path: LEDGER_FILE,
      line: 1,
      message: `${text}; run make ledger`,
    })),
    ...missingFolders,
  ]
}
