// Reads the user's environment.yml, requirements.txt or explicit lock into a recipe, which the
// builder takes (tasks/environments/controller). Mistakes are found here, before anything reaches
// the cluster.
import { dirname, resolve } from 'node:path'
import { readText } from '../../../agent/src/cli/service-api.ts'
import { readChannels, readSpec } from './conda-specs.ts'
import { type EnvironmentYml, readEnvironmentYml } from './environment-yml.ts'
import { readPip } from './pip-lines.ts'
import {
  bad,
  type Line,
  linesOf,
  type Reading,
  type RecipeOptions,
  readEach,
  throwMistakes,
} from './reading.ts'

/**
 * The hash of its JSON decides whether a file is a new version. So the order of the keys is fixed,
 * and the optional keys are left out where a file does not need them.
 */
export interface Recipe extends EnvironmentYml {
  /** `URL#HASH` for each package; where it has lines, nothing is solved. */
  readonly explicit: readonly string[]
  /** The CUDA version that the nodes' drivers have; empty for none. */
  readonly cuda: string
  /** The x86-64 level to solve for, in place of the lowest among the nodes. */
  readonly cpu_level?: number
}

const BUILD_LIST = /^\s*(?:-\s*)?(?:imported_envs|feedstock)\s*:/m
const LOCK_LINE = /^\S+\/[^/\s]+\.(?:conda|tar\.bz2)(?:#(?:sha256:)?([0-9a-f]{32}|[0-9a-f]{64}))?$/
const YAML_KEY = /(?:^|[{,])\s*["']?(?:name|channels|dependencies)["']?\s*:/m
/** `conda list --export` writes this comment. */
const CONDA_LIST = /^# \$ conda create --name <env> --file/m
/** A requirements.txt names no Python, and the newest one lacks wheels of many pinned packages. */
const PYTHON = 'python=3.12'

export function readRecipe(file: string, options: RecipeOptions): Recipe {
  const text = readText(file).replace(/^\uFEFF/, '')
  const listed = BUILD_LIST.exec(text)
  if (listed !== null) {
    const line = text.slice(0, listed.index + listed[0].length).split('\n').length
    throw bad(
      { file, line, column: 1 },
      'this is a list of what Open-CE builds, not an environment',
      'run "open-ce build env" on it, and add the opence-conda-env-*.yaml that it writes',
    )
  }
  const reading: Reading = { ...options, folders: [resolve(dirname(file))], mistakes: [] }
  const recipe = recipeIn(text, file, reading)
  throwMistakes(reading)
  return recipe
}

/** It is complete only if `reading` has no mistakes afterwards. */
export function recipeIn(text: string, file: string, reading: Reading): Recipe {
  const nothing = { channels: [], specs: [], explicit: [], pip: [], variables: {} }
  const [read] = readEach([text], reading, () => [readerOf(text, file)(text, file, reading)])
  return { ...nothing, ...read, cuda: reading.cuda }
}

function readerOf(text: string, file: string): typeof readLock {
  if (/^@EXPLICIT\s*$/m.test(text)) return readLock
  if (/\.ya?ml$/i.test(file) || YAML_KEY.test(text.replaceAll(/#.*/g, ''))) {
    return readEnvironmentYml
  }
  return CONDA_LIST.test(text) ? readCondaList : readRequirements
}

function readLock(text: string, file: string, reading: Reading): Partial<Recipe> {
  const explicit: string[] = []
  const pip: Line[] = []
  for (const [index, raw] of text.split('\n').entries()) {
    const [line, at] = [raw.trim(), { file, line: index + 1, column: 1 }]
    // As conda-lock writes them, or `env show --lock`.
    if (line.startsWith('# pip ')) {
      pip.push({ text: line.slice(6).replace(/#sha256=/, ' --hash=sha256:'), at })
    }
    if (line === '' || line.startsWith('#') || line === '@EXPLICIT') continue
    const [whole, hash] = LOCK_LINE.exec(line) ?? []
    if (whole === undefined) throw bad(at, 'this line is not a package URL', 'write URL#SHA256')
    if (hash === undefined) {
      throw bad(at, 'this package has no hash', 'export with: conda list --explicit --sha256')
    }
    const [from = '', to = ''] =
      reading.replacements.find(([start]) => line.startsWith(start)) ?? []
    const tail = line.split('/').slice(-2).join('/')
    explicit.push(from === '' ? line : `${to.replace(/\/$/, '')}/${tail}`)
  }
  if (explicit.length > 0) return { explicit, ...readPip(pip, reading) }
  throw bad({ file, line: 1, column: 1 }, 'the lock has no packages', 'export it again')
}

function readRequirements(text: string, file: string, reading: Reading): Partial<Recipe> {
  const lines = linesOf(text, file)
  if (lines.length === 0) {
    throw bad({ file, line: 1, column: 1 }, 'the file has no packages', 'write one on each line')
  }
  reading.note(
    `${PYTHON} is used; for another, give an environment.yml with: dependencies: [python=3.11, {pip: [-r ${file}]}]`,
  )
  // For `pip install -r requirements/dev.txt`, "." is the current folder.
  const pip = readPip(lines, { ...reading, folders: [reading.folders[0], resolve()] })
  return { ...readChannels([], reading), specs: [PYTHON], ...pip }
}

function readCondaList(text: string, file: string, reading: Reading): Partial<Recipe> {
  const lines = linesOf(text, file)
  const ofPip = /^([^=]+)=([^=]+)=pypi_0$/
  const conda = lines.filter((line) => !ofPip.test(line.text))
  const pip = lines
    .filter((line) => ofPip.test(line.text))
    .map((line) => ({ ...line, text: line.text.replace(ofPip, '$1==$2') }))
  if (conda.length === 0) {
    throw bad({ file, line: 1, column: 1 }, 'the list has no conda packages', 'export it again')
  }
  const specs = readEach(conda, reading, (line) => [readSpec(line, reading)])
  return { ...readChannels([], reading), specs, ...readPip(pip, reading) }
}

/** A recipe goes to every member, so it must hold no password or token. */
export function hasCredentials({ channels, specs, explicit, pip }: Recipe): boolean {
  const lines = [...channels, ...specs, ...explicit, ...pip]
  return lines.some((line) => /:\/\/[^/@\s]+@|:\/\/[^/\s]+\/t\/[^/\s]+\//.test(line))
}
