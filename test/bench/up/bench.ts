// `make bench SUITE=up`: `make up` after `make down`, in turns with that of an earlier release.
//
//   node test/bench/up/bench.ts ROUNDS ROWS [--write]
import assert from 'node:assert/strict'
import { packedForLab } from '../../../lab/packed.ts'
import { servicesOf } from '../../../lab/services.ts'
import { makeLab, ROOT, RUN_UP } from '../../../lab/site.ts'
import { $ } from '../../../tooling/command.ts'
import { releasedCheckout } from '../../lab/released.ts'
import { runRows, seconds } from '../ratios.ts'

const RELEASE = '6eadeac7'
// The variables of the calling make must not reach these.
const { MAKEFLAGS: _flags, MAKELEVEL: _level, ...env } = process.env

async function upAndDown(cwd: string): Promise<number> {
  try {
    return await seconds(() => $({ cwd, env })`make up`)
  } finally {
    await $({ cwd, env })`make down`
  }
}

// What `make down` keeps: the image and the package, and here also the packed environments.
const { folder } = await releasedCheckout(RELEASE)
for (const cwd of [ROOT, folder]) await $({ cwd })`${process.execPath} test/lab/prepare.ts`
await packedForLab(servicesOf('all'))

const running = await $`docker ps -aq --filter ${`name=^${makeLab(RUN_UP, 0).name}-node`}`
assert.equal(running.stdout, '', 'this benchmark would remove your lab; run make down first')

await runRows('## make up', [
  {
    id: 'up',
    title: '`make up` after `make down`',
    peer: RELEASE,
    unit: 's',
    target: 0.5,
    measure: async () => [await upAndDown(ROOT), await upAndDown(folder)],
  },
])
