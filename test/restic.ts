// Installs the nodes' version of restic from conda-forge, below .cache.
import { existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { buildHere } from '../lab/packed.ts'
import { ROOT } from '../lab/site.ts'
import { $ } from '../tooling/command.ts'

const VERSION = '0.18'
const FOLDER = join(ROOT, `.cache/restic-${VERSION}`)

/** Returns the folder for PATH. */
export async function ensureRestic(): Promise<string> {
  if (!existsSync(join(FOLDER, 'bin/restic'))) {
    mkdirSync(FOLDER, { recursive: true })
    const text = `dependencies: [restic=${VERSION}]\n`
    const packed = await buildHere(FOLDER, 'restic', text, '0123456789')
    await $`unsquashfs -f -d ${FOLDER} ${packed} bin/restic`
  }
  return join(FOLDER, 'bin')
}
