// Installs the nodes' version of restic from conda-forge, in the shared cache.
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { buildHere } from '../lab/packed.ts'
import { builderDigest } from '../tooling/builder-inputs.ts'
import { cached } from '../tooling/cache.ts'
import { $ } from '../tooling/command.ts'

const ENVIRONMENT = 'dependencies: [restic=0.18]\n'

/** Returns the folder for PATH. */
export async function ensureRestic(): Promise<string> {
  const folder = await cached('restic', [ENVIRONMENT, builderDigest()], async (to) => {
    const packed = await buildHere(to, 'restic', ENVIRONMENT, '0123456789')
    await $`unsquashfs -f -d ${to} ${packed} bin/restic`
    rmSync(packed)
  })
  return join(folder, 'bin')
}

if (import.meta.main) console.log(await ensureRestic())
