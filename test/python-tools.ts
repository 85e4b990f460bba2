// Installs a group of pyproject.toml for the Python of .python-version, in the shared cache.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { cached } from '../tooling/cache.ts'
import { $ } from '../tooling/command.ts'
import { ROOT } from '../tooling/paths.ts'

export const PYTHON = `python${readFileSync(join(ROOT, '.python-version'), 'utf8').trim()}`

/** Returns the folder for PYTHONPATH. */
export function ensurePythonTools(group = 'dev'): Promise<string> {
  const project = join(ROOT, 'pyproject.toml')
  const pins = readFileSync(project, 'utf8').match(/[\w-]+==[\w.]+/g)
  const options = ['--quiet', '--root-user-action=ignore', '--group', `${project}:${group}`]
  return cached('python-tools', [pins, group, PYTHON], async (folder) => {
    // After pip, pyenv's launcher takes a lock, and fails if another run holds it for a minute.
    const python = (await $`${PYTHON} -c 'import sys; print(sys.executable)'`).stdout.trim()
    await $`${python} -m pip install ${options} --target ${folder}`
  })
}
