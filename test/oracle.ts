// The Ansible that tests compare with: test/oracle-requirements.txt, in a virtual environment.
import { mkdirSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { $ } from '../lab/command.ts'
import { ensurePrograms } from '../lab/programs.ts'
import { ROOT } from '../lab/site.ts'

const FOLDER = join(ROOT, '.cache/oracle')

/** Installs it if it is missing or outdated, and puts it first on this process's PATH. */
export async function ensureAnsible(): Promise<void> {
  await ensurePrograms({ '/usr/share/doc/python3-venv': 'python3-venv' })
  mkdirSync(FOLDER, { recursive: true })
  // Several test files may ask at once.
  await $({ cwd: ROOT })`flock ${FOLDER} make ${join(FOLDER, 'installed')}`
  process.env['PATH'] = `${join(FOLDER, 'bin')}${delimiter}${process.env['PATH']}`
}
