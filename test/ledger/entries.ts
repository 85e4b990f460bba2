// The entries of the ledger: the test files and trials that the soak runs. Pure functions over a
// tree of files.
import { posix } from 'node:path'
import { TERM_FILE } from '../bench/trials/rows.ts'
import { TRIALS } from '../lab/campaign.ts'

export interface Tree {
  /** Relative to the repository's root. */
  readonly paths: readonly string[]
  read(path: string): string | Buffer
}

export interface Entry {
  readonly file: string
  /** The name of a long trial of the file, or empty for the file's own tests. */
  readonly trial: string
}

const CAMPAIGN_MARK = /\.campaign\(|campaign: true|\bisCampaign\b/
/** These only define or quote the marks. */
const TOOLING = /^test\/(?:fixtures|harness|tidy)\b/

export const nameOf = ({ file, trial }: Entry): string => (trial ? `${file} (${trial})` : file)

export const isVm = (file: string): boolean => file.startsWith('test/lab/vm/')

/** The file, and all that it imports from test/, directly or not. */
function sourcesOf(tree: Tree, file: string): string[] {
  const found = new Set([file])
  for (const path of found) {
    for (const [, specifier = ''] of String(tree.read(path)).matchAll(/ from '(\.[^']+)'/g)) {
      const target = posix.join(posix.dirname(path), specifier)
      if (target.startsWith('test/') && tree.paths.includes(target)) found.add(target)
    }
  }
  return [...found]
}

const isTestFile = (path: string): boolean =>
  /^test\/.*\.test\.ts$/.test(path) && !TOOLING.test(path)

/** Whether `make campaign` runs more of this file than `make verify` does. */
export function hasCampaignTests(tree: Tree, file: string): boolean {
  return (
    isTestFile(file) &&
    sourcesOf(tree, file).some(
      (path) => !TOOLING.test(path) && CAMPAIGN_MARK.test(String(tree.read(path))),
    )
  )
}

/** Files with campaign tests, VM files and trials. */
export function entriesOf(tree: Tree): Entry[] {
  const files = tree.paths.filter(
    (file) =>
      file !== TERM_FILE && isTestFile(file) && (isVm(file) || hasCampaignTests(tree, file)),
  )
  const trials = TRIALS.filter(({ file }) => tree.paths.includes(file))
  return [
    ...files.map((file) => ({ file, trial: '' })),
    ...trials.map(({ file, name }) => ({ file, trial: name })),
  ]
}
