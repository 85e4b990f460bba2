// Finds the Node that runs Cluster-OS. Plain JavaScript, as it runs on the machine's own Node.
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'

const LEAST_MAJOR = 26

function pinned() {
  try {
    const manifest = `node-${process.platform}-${process.arch}/package.json`
    const node = join(dirname(createRequire(import.meta.url).resolve(manifest)), 'bin/node')
    return existsSync(node) ? node : undefined
  } catch {
    return undefined
  }
}

/** The pinned Node where npm has one for this platform, else this Node. Exits if that is too old. */
export function runtime() {
  const node = pinned()
  if (node !== undefined) return node
  if (Number.parseInt(process.versions.node, 10) >= LEAST_MAJOR) return process.execPath
  process.stderr.write(
    `error: cluster-os needs Node ${LEAST_MAJOR} or newer, and this is ${process.version}\n` +
      'hint: upgrade Node; on Linux, an installation with optional dependencies brings its own ' +
      '(in a checkout: make setup)\n',
  )
  process.exit(1)
}
