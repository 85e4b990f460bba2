// The Ansible that tests compare with: test/NAME-requirements.txt, in a virtual environment.
import { mkdirSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { ROOT } from '../lab/site.ts'
import { $ } from '../tooling/command.ts'
import { ensurePrograms } from '../tooling/programs.ts'

/** Installs it if it is missing or outdated, and returns the folder of its programs. */
export async function installOracle(name: 'oracle' | 'oracle-2.14'): Promise<string> {
  const folder = join(ROOT, '.cache', name)
  await ensurePrograms({ '/usr/share/doc/python3-venv': 'python3-venv' })
  mkdirSync(folder, { recursive: true })
  // Several test files may ask at once.
  await $({ cwd: ROOT })`flock ${folder} make ${join(folder, 'installed')}`
  return join(folder, 'bin')
}

/** Puts the current version first on this process's PATH. */
export async function ensureAnsible(): Promise<void> {
  process.env['PATH'] = `${await installOracle('oracle')}${delimiter}${process.env['PATH']}`
}
