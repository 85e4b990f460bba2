// The package of a node, as the lab and the image install it.
import { existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { withLock } from './cache.ts'
import { $ } from './command.ts'
import { ROOT } from './paths.ts'
import { say } from './say.ts'
import { DIST, VERSION } from './step.ts'

/** The newest file of these decides whether the package is rebuilt. */
export const SOURCES = ['agent', 'docs', 'examples', 'playbooks', 'tasks']

/** `dist/cluster-os_VERSION_amd64.deb`, built when it is older than its sources. */
export function ensurePackage(): Promise<string> {
  const file = join(DIST, `cluster-os_${VERSION}_amd64.deb`)
  return withLock(join(ROOT, '.cache/package.lock'), async () => {
    const newest = Math.max(...SOURCES.map((folder) => newestIn(join(ROOT, folder))))
    if (existsSync(file) && statSync(file).mtimeMs > newest) return file
    say('building the package of a node')
    await $`${process.execPath} ${join(ROOT, 'agent/package.ts')}`
    return file
  })
}

function newestIn(folder: string): number {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .reduce((newest, { parentPath, name }) => {
      return Math.max(newest, statSync(join(parentPath, name)).mtimeMs)
    }, 0)
}
