// The entries of the ledger: which test files and trials have a row, and which files each depends
// on. Pure functions over a tree of files.
import { createHash } from 'node:crypto'
import { posix } from 'node:path'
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

/** What a file covers if it has no option `covers`. */
const PRODUCT = ['agent', 'images', 'lab', 'playbooks', 'tasks']
const CAMPAIGN_MARK = /\.campaign\(|campaign: true|\bisCampaign\b/
/** These only define or quote the marks. */
const TOOLING = /^test\/(?:fixtures|harness|tidy)\b/
/** A role's unit tests are no input of a lab. */
const ROLE_TESTS = /^tasks\/[^/]+\/tests\//

export const nameOf = ({ file, trial }: Entry): string => (trial ? `${file} (${trial})` : file)

export const isVm = ({ file }: Entry): boolean => file.startsWith('test/lab/vm/')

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

export function hasRow(tree: Tree, file: string): boolean {
  if (!isTestFile(file) || !tree.paths.includes(file)) return false
  return file.startsWith('test/lab/') || hasCampaignTests(tree, file)
}

export function entriesOf(tree: Tree): Entry[] {
  const files = tree.paths.filter((file) => hasRow(tree, file))
  const trials = TRIALS.filter(({ file }) => tree.paths.includes(file))
  return [
    ...files.map((file) => ({ file, trial: '' })),
    ...trials.map(({ file, name }) => ({ file, trial: name })),
  ]
}

/** The folders in the option `covers` of the file's suite, if it has one. */
export function declaredCovers(tree: Tree, file: string): string[] | undefined {
  const list = /\bcovers: \[([^\]]*)\]/.exec(String(tree.read(file)))?.[1]
  return list?.match(/(?<=')[^',\s]+(?=')/g) ?? undefined
}

export const isWithin = (path: string, folder: string): boolean =>
  path === folder || path.startsWith(`${folder}/`)

/** The files whose change makes a test file due. */
export function inputsOf(tree: Tree, file: string): string[] {
  const folders = declaredCovers(tree, file) ?? PRODUCT
  const covered = tree.paths.filter(
    (path) => !ROLE_TESTS.test(path) && folders.some((folder) => isWithin(path, folder)),
  )
  return [...new Set([...sourcesOf(tree, file), ...covered])].toSorted()
}

/** Of the inputs' names and contents, so it needs no commit and survives a rebase. */
export function digestOf(tree: Tree, file: string): string {
  const hash = createHash('sha256')
  for (const path of inputsOf(tree, file)) {
    const content = tree.read(path)
    hash.update(`${path}\0${Buffer.byteLength(content)}\0`).update(content)
  }
  return hash.digest('hex').slice(0, 12)
}
