// Installs the pinned packages when they are missing or differ from package-lock.json. It runs on
// the machine's own Node, before the pinned one is there.
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { resolve } from 'node:path'
import { runtime } from './runtime.mjs'

const root = resolve(import.meta.dirname, '..')

function versions(lockFile) {
  const { packages } = JSON.parse(readFileSync(resolve(root, lockFile), 'utf8'))
  return new Map(Object.entries(packages).filter(([path]) => path !== ''))
}

/** Whether npm's own record of what is installed holds every package of the lock file. */
function isInstalled() {
  try {
    const installed = versions('node_modules/.package-lock.json')
    for (const [path, wanted] of versions('package-lock.json')) {
      if (wanted.optional || wanted.devOptional) continue
      if (installed.get(path)?.version !== wanted.version) return false
    }
    return true
  } catch {
    return false
  }
}

if (!isInstalled()) {
  console.log('setup: installing the packages of package-lock.json')
  const args = ['ci', '--ignore-scripts', '--no-fund', '--no-audit', '--loglevel=error']
  // Under `npm install -g` of a git URL, that command's settings are in the environment.
  const here = [
    '--global=false',
    '--location=project',
    `--prefix=${root}`,
    '--include=dev',
    '--force=false',
  ]
  const stdio = ['ignore', 'inherit', 'inherit']
  const { status } = spawnSync('npm', [...args, ...here], { cwd: root, stdio })
  if (status !== 0) process.exit(status ?? 1)
}

// npm has no pinned Node for macOS: there the makefiles get the machine's own.
const link = resolve(root, 'node_modules/.bin/node')
if (!existsSync(link)) {
  rmSync(link, { force: true })
  symlinkSync(runtime(), link)
}
