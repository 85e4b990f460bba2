// The files that decide what a packed environment or a download holds, for the keys of the cache.
import { readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { contentOf, keyOf } from './cache.ts'
import { ROOT } from './paths.ts'
import { filesIn } from './step.ts'

const TASKS = join(ROOT, 'tasks')

/** The builder's files that no Python module imports. */
const BUILDER_FILES = [
  'lib/launch',
  'environments/cluster-os-env',
  'environments/controller/__main__.py',
  'environments/requirements.txt',
  'environments/pip-requirements.txt',
]

/** Of the builder of environments, the architecture, and the mirror that its locks would name. */
export function builderDigest(tasks = TASKS): string {
  const modules = ['build', 'packed'].map((name) => `environments/controller/${name}.py`)
  const files = [...BUILDER_FILES.map((name) => join(tasks, name)), ...imported(modules, tasks)]
  return keyOf([contentsOf(files, tasks), process.env['CONDA_CHANNEL_ALIAS'] ?? ''])
}

/** Of a role's program, the files beside it, and the modules of the role that it runs. */
export function programDigest(role: string, program: string, tasks = TASKS): string {
  const path = join(tasks, role, program)
  const beside = filesIn(dirname(path)).map((name) => join(dirname(path), name))
  const names = readFileSync(path, 'utf8').match(/(?<=\/controller\/)\w+(?=\.py)/g) ?? []
  const modules = names.map((name) => `${role}/controller/${name}.py`)
  return keyOf(contentsOf([...beside, ...imported(modules, tasks)], tasks))
}

const contentsOf = (files: readonly string[], tasks: string): string[][] =>
  files.map((file) => [relative(tasks, file), contentOf(file)])

/** These Python modules and all that they import from their own package or from cluster_os. */
function imported(modules: readonly string[], tasks: string): string[] {
  const files = new Set(modules.map((name) => join(tasks, name)))
  for (const file of files) {
    files.add(join(dirname(file), '__init__.py'))
    const imports = readFileSync(file, 'utf8').matchAll(
      /^ *from (\.|cluster_os\.?)(\w*) import (.*)/gm,
    )
    for (const [, from, module = '', names = ''] of imports) {
      const folder = from === '.' ? dirname(file) : join(tasks, 'lib/cluster_os')
      for (const name of (module || names).split(', ')) files.add(join(folder, `${name}.py`))
    }
  }
  return [...files]
}
