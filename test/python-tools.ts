// Installs ruff, mypy and pytest for the system's Python, in the shared cache.
import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import { cached, contentOf } from '../tooling/cache.ts'
import { $ } from '../tooling/command.ts'
import { ROOT } from '../tooling/paths.ts'
import { ensurePrograms } from '../tooling/programs.ts'

const REQUIREMENTS = join(ROOT, 'test/python-requirements.txt')

/** Returns the folder for PYTHONPATH. */
export async function ensurePythonTools(): Promise<string> {
  await ensurePrograms({ '/usr/bin/pip3': 'python3-pip' })
  const options = ['--quiet', '--root-user-action=ignore']
  const inputs = [contentOf(REQUIREMENTS), realpathSync('/usr/bin/python3')]
  return cached('python-tools', inputs, async (folder) => {
    await $`/usr/bin/pip3 install ${options} --target ${folder} -r ${REQUIREMENTS}`
  })
}
