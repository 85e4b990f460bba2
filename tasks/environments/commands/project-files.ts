// Decides what the argument of `env add` is: a file that is read here, or a project to export.
import { basename, dirname, join } from 'node:path'
import { ClusterError, fileKind, readText } from '../../../agent/src/cli/service-api.ts'

const EXPORTED = ['pyproject.toml', 'uv.lock', 'pixi.toml', 'pixi.lock', 'setup.py']
/** The first that a folder has is used. */
const OF_FOLDER = [
  'pixi.toml',
  'pixi.lock',
  'uv.lock',
  'environment.yml',
  'environment.yaml',
  'pyproject.toml',
  'requirements.txt',
  'setup.py',
]
/** Many a pyproject.toml holds only the settings of a linter. */
const NAMES_PACKAGES =
  /^\s*\[?\s*(?:project|build-system|dependency-groups|tool\.(?:pixi|uv))\s*[.\]]/m
/** The files of other tools, and the command that makes a requirements.txt of each. */
const OTHER_TOOLS: readonly (readonly [RegExp, string])[] = [
  [/^poetry\.lock$/, 'poetry export -o requirements.txt'],
  [/^pdm\.lock$/, 'pdm export -o requirements.txt'],
  [/^Pipfile(?:\.lock)?$/, 'pipenv requirements >requirements.txt'],
  [/^pylock\.(?:.+\.)?toml$/, 'pip freeze >requirements.txt, where it is installed'],
]
const TOML_TABLE = /^\s*\[\[?[a-z][\w.-]*\]\]?\s*$/m

const isInstalled = (folder: string): boolean =>
  ['pyvenv.cfg', 'conda-meta'].some((name) => fileKind(join(folder, name)) !== undefined)

/** Of a result of `sourceOf`. */
export const needsExport = (source: string): boolean =>
  fileKind(source) === 'folder' || EXPORTED.includes(basename(source))

/** The file to use, or the folder of a venv or a conda environment. */
export function sourceOf(path: string, note: (line: string) => void): string {
  if (basename(path) === 'pyvenv.cfg') return dirname(path)
  if (fileKind(path) === 'folder') return isInstalled(path) ? path : fileIn(path, note)
  if (!needsExport(path)) refuseOtherFormats(path)
  return path
}

function fileIn(folder: string, note: (line: string) => void): string {
  const [file, ...others] = OF_FOLDER.map((name) => join(folder, name))
    .filter((each) => fileKind(each) === 'file')
    .filter((each) => basename(each) !== 'pyproject.toml' || NAMES_PACKAGES.test(readText(each)))
  if (file === undefined) {
    throw new ClusterError('USAGE', `${folder} is not a project, a venv or a conda environment`, {
      hint: 'it needs a pyproject.toml, pixi.toml, environment.yml or requirements.txt',
    })
  }
  note(`${file} is used${others.length > 0 ? '; to use another file, name it' : ''}`)
  return file
}

function refuseOtherFormats(file: string): void {
  const [, command] = OTHER_TOOLS.find(([name]) => name.test(basename(file))) ?? []
  if (command !== undefined) {
    throw new ClusterError('ENVIRONMENT', `${file} is not a supported format`, {
      hint: `add the file that this writes: ${command}`,
    })
  }
  if (/\.ya?ml$/i.test(file) || !(/\.toml$/i.test(file) || TOML_TABLE.test(readText(file)))) return
  throw new ClusterError('ENVIRONMENT', `${file} is TOML, which uv and pixi find only by name`, {
    hint: 'rename it to pyproject.toml, pixi.toml or uv.lock',
  })
}
