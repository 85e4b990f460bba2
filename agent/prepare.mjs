// npm's `prepare`: builds the bundle for `npm pack` and for an installation from git.
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, realpathSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { runtime } from './runtime.mjs'

// `npx cluster-os` in a checkout runs the sources.
if (process.env.npm_command === 'exec') process.exit(0)

/** Standard output is left to npm, which prints the tarball's name there. */
function run(node, script, ...words) {
  const file = fileURLToPath(new URL(script, import.meta.url))
  const { status } = spawnSync(node, [file, ...words], { stdio: ['ignore', 2, 2] })
  if (status !== 0) process.exit(status ?? 1)
}

const root = realpathSync(fileURLToPath(new URL('..', import.meta.url)))

/**
 * For `npm install -g git+...`, npm runs `npm install` in a temporary clone, and that inherits -g.
 * It replaces the folder that is being installed by a link to the clone, which is deleted a moment
 * later. Returns that folder, restored, or undefined where this has not happened.
 */
function restoreGlobalFolder() {
  const { _PACOTE_NO_PREPARE_: isInClone, npm_config_global_prefix: prefix } = process.env
  const folder = join(prefix ?? '', 'lib/node_modules/cluster-os')
  if (!isInClone || !existsSync(folder) || realpathSync(folder) !== root) return undefined
  rmSync(folder)
  mkdirSync(folder, { recursive: true })
  return folder
}

const restored = restoreGlobalFolder()
run(process.execPath, 'setup.mjs')
const node = runtime()
run(node, 'build.ts', '--npm')
// The pinned Node was being unpacked into the folder when the link replaced it.
if (restored !== undefined && node.startsWith(root)) {
  const pinned = join(node, '../..')
  cpSync(pinned, join(restored, relative(root, pinned)), { recursive: true })
}
