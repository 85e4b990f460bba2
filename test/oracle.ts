// The Ansible that tests compare with: test/NAME-requirements.txt, in a virtual environment in the
// shared cache. `node test/oracle.ts COMMAND...` runs a command with it on the PATH.
import { spawnSync } from 'node:child_process'
import { realpathSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { cached, contentOf } from '../tooling/cache.ts'
import { $ } from '../tooling/command.ts'
import { ROOT } from '../tooling/paths.ts'
import { ensurePrograms } from '../tooling/programs.ts'

const PYTHON = '/usr/bin/python3'
/** Compiling the collections too would take longer than all the rest. */
const NOT_COMPILED = 'ansible_(collections|test)'

/** Installs it unless the cache has it, and returns the folder of its programs. */
export async function installOracle(name: 'oracle' | 'oracle-2.14'): Promise<string> {
  await ensurePrograms({ '/usr/share/doc/python3-venv': 'python3-venv' })
  const requirements = join(ROOT, `test/${name}-requirements.txt`)
  const inputs = [contentOf(requirements), realpathSync(PYTHON), NOT_COMPILED]
  const folder = await cached(name, inputs, async (venv) => {
    await $`${PYTHON} -m venv ${venv}`
    await $`${venv}/bin/pip install --quiet --no-compile -r ${requirements}`
    await $`${venv}/bin/python -m compileall -q -x ${NOT_COMPILED} ${venv}/lib`
  })
  return join(folder, 'bin')
}

/** Puts the current version first on this process's PATH. */
export async function ensureAnsible(): Promise<void> {
  process.env['PATH'] = `${await installOracle('oracle')}${delimiter}${process.env['PATH']}`
}

if (process.argv[1] === import.meta.filename) {
  const [program = 'true', ...words] = process.argv.slice(2)
  await ensureAnsible()
  process.exitCode = spawnSync(program, words, { stdio: 'inherit' }).status ?? 1
}
