// Installs the group `dev` of pyproject.toml for the system's Python, in the shared cache.
import { readFileSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { cached } from '../tooling/cache.ts'
import { $ } from '../tooling/command.ts'
import { ROOT } from '../tooling/paths.ts'
import { ensurePrograms } from '../tooling/programs.ts'

/** Returns the folder for PYTHONPATH. */
export async function ensurePythonTools(): Promise<string> {
  await ensurePrograms({ '/usr/bin/pip3': 'python3-pip' })
  // Debian's pip has no --group.
  const pins = readFileSync(join(ROOT, 'pyproject.toml'), 'utf8').match(/[\w-]+==[\w.]+/g) ?? []
  const options = ['--quiet', '--root-user-action=ignore']
  return cached('python-tools', [pins, realpathSync('/usr/bin/python3')], async (folder) => {
    await $`/usr/bin/pip3 install ${options} --target ${folder} ${pins}`
  })
}
