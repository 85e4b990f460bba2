// Downloads the ansible-core that the oracle pins, and prepares its targets in the shared cache.
// They are GPL, so they never enter the repository.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { cached, contentOf } from '../../../tooling/cache.ts'
import { $ } from '../../../tooling/command.ts'
import { ROOT } from '../../../tooling/paths.ts'
import { installOracle } from '../../oracle.ts'
import { TARGETS } from './targets.ts'

/** That of the lab's base. */
const PYTHON_VERSION = '3.13'
const PREPARE = join(import.meta.dirname, 'prepare.py')

export interface Source {
  /** Has `site`, which is ansible-core for the container's Python, and `source`. */
  readonly ansible: string
  /** Has a folder for each target, and for the roles that they depend on. */
  readonly targets: string
}

export async function ensureSource(): Promise<Source> {
  const bin = await installOracle('oracle')
  const pins = readFileSync(join(ROOT, 'test/oracle-requirements.txt'), 'utf8')
    .split('\n')
    .filter((line) => line.includes('==') && !line.startsWith('ansible=='))
  const core = pins.filter((pin) => pin.startsWith('ansible-core=='))
  const ansible = await cached('ansible-source', [pins, PYTHON_VERSION], async (folder) => {
    const run = $({ cwd: folder })
    await run`${bin}/pip download -q --no-deps --no-binary ansible-core ${core}`
    await run`mkdir source && tar -C source --strip-components 1 -xf ansible_core-*.tar.gz`
    const foreign = ['--python-version', PYTHON_VERSION, '--only-binary', ':all:', '--no-compile']
    await run`${bin}/pip install -q --target site ${foreign} ${pins}`
  })
  const targets = await cached(
    'ansible-targets',
    [ansible, TARGETS, contentOf(PREPARE)],
    async (folder) => {
      const from = join(ansible, 'source/test/integration/targets')
      const names = [
        ...TARGETS,
        ...readdirSync(from).filter((name) => /^(setup|prepare)_/.test(name)),
      ]
      await $({ cwd: from })`cp -a ${names} ${folder}`
      await $`${bin}/python ${PREPARE} ${folder} ${names}`
    },
  )
  return { ansible, targets }
}
