#!/usr/bin/env node
// The command of a checkout, which runs the sources as they are, and of an installation by npm,
// which has only the bundle.
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { runtime } from './runtime.mjs'

const [sources, bundle] = ['src/bin/cli.ts', '../dist/cluster-os.mjs'].map((path) =>
  fileURLToPath(new URL(path, import.meta.url)),
)
const main = existsSync(sources) ? sources : bundle
if (!existsSync(main)) {
  process.stderr.write(
    'error: this installation of cluster-os was not built\n' +
      'hint: install it again without --ignore-scripts, or from the tarball of a release\n',
  )
  process.exit(1)
}
const child = spawn(runtime(), [main, ...process.argv.slice(2)], {
  stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
})
// As a message, so that the child can tell it from the same signal sent to the whole group.
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.on(signal, () => child.send(signal, () => undefined))
}
child.on('error', (error) => {
  process.stderr.write(`error: cannot start Node: ${error.message}\nhint: install it again\n`)
  process.exit(1)
})
child.on('exit', (code, signal) => process.exit(code ?? (signal === 'SIGINT' ? 130 : 143)))
