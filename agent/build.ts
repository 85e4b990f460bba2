// Bundles the command line, dist/cluster-os.mjs, and the agent, each into a loader and its body, so
// that they start fast. Not here: packaging them as a .deb.
import { chmodSync, mkdirSync, readFileSync, renameSync, statSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import { build, type Plugin } from 'esbuild'
import { componentsOf, THIRD_PARTY } from './licences.ts'
import { DIGEST } from './src/cli/common/installed-program.ts'
import { type PROGRAMS, programDigest } from './src/cli/common/program-digest.ts'
import { writeAtomic } from './src/shared/sys/files.ts'

const root = resolve(import.meta.dirname, '..')
const { version } = JSON.parse(readFileSync(resolve(root, 'package.json'), 'utf8')) as {
  readonly version: string
}
const COMMANDS = 'cluster-os-commands.mjs'
const DAEMON = 'cluster-os-daemon.mjs'
/** Each program with the file that it begins at. */
const ENTRIES: Record<(typeof PROGRAMS)[number], string> = {
  'cluster-os.mjs': 'agent/src/bin/cli-loader.ts',
  [COMMANDS]: 'agent/src/bin/cli.ts',
  'cluster-os-agent.mjs': 'agent/src/bin/agent-loader.ts',
  [DAEMON]: 'agent/src/bin/agent.ts',
}

/** Before the body's first `require`: under the loader's flag Node compiles its library anew. */
const LAZY_AGAIN = "require('node:v8').setFlagsFromString('--lazy')"

const SSH_CIPHERS = resolve(root, 'agent/src/shared/sys/ssh-cipher-cache.ts')

const IMPORTS: Plugin = {
  name: 'imports',
  setup(bundler) {
    // Only a file of its own is compiled after the loader has set its flag.
    bundler.onResolve({ filter: /^\.\/agent\.ts$/ }, ({ kind }) =>
      kind === 'dynamic-import' ? { path: `./${DAEMON}`, external: true } : undefined,
    )
    bundler.onResolve({ filter: /^crypto$/ }, ({ importer }) =>
      importer.endsWith('/ssh2/lib/protocol/crypto.js') ? { path: SSH_CIPHERS } : undefined,
    )
    // Nobody here asks for ssh2's server, or for its agents of HTTP, which load all of TLS.
    bundler.onLoad({ filter: /\/ssh2\/lib\/(http-agents|server)\.js$/ }, () => ({ contents: '' }))
    // Unasked, ssh2 has sshd sign with each of its host keys after a login. We have no use for that
    // proof, and there is no option: a request of an unknown name is passed over.
    bundler.onLoad(
      { filter: /\/ssh2\/lib\/(client|protocol\/handlers\.misc)\.js$/ },
      ({ path }) => ({
        contents: readFileSync(path, 'utf8').replace("case 'hostkeys-00@openssh.com':", "case '':"),
      }),
    )
    // To import a module of Node's is to load all that it would load on demand, such as WebCrypto.
    // The bare names are those that node-ssh imports and that have such parts.
    bundler.onResolve({ filter: /^(node:.*|assert|crypto|fs)$/ }, ({ kind, path }) =>
      kind === 'import-statement' ? { path, namespace: 'builtin' } : undefined,
    )
    bundler.onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = require('${path}')`,
    }))
  },
}

mkdirSync(resolve(root, 'dist'), { recursive: true })
const inputs: string[] = []
for (const [name, entry] of Object.entries(ENTRIES))
  await bundle(entry, resolve(root, 'dist', name))
// With it an installation by npm builds the package of a node, for `join` and `upgrade`.
if (process.argv[2] === '--npm') {
  await bundle('agent/package.ts', resolve(root, 'dist/cluster-os-package.mjs'))
}
// By it a controller knows whether a host has the very same program.
const digest = programDigest(resolve(root, 'dist/cluster-os.mjs')) ?? ''
writeAtomic(resolve(root, 'dist', DIGEST), Buffer.from(`${digest}\n`), 0o644)
const components = JSON.stringify(componentsOf(root, inputs), null, 2)
writeAtomic(resolve(root, 'dist', THIRD_PARTY), Buffer.from(`${components}\n`), 0o644)

/** Whoever reads the file meanwhile, as another build does, has all of it. */
async function bundle(entry: string, target: string): Promise<void> {
  const outfile = `${target}.${process.pid}.part`
  const { metafile } = await build({
    metafile: true,
    absWorkingDir: root,
    entryPoints: [entry],
    outfile,
    bundle: true,
    minify: true,
    platform: 'node',
    format: 'esm',
    target: 'node24',
    define: { CLUSTER_OS_VERSION: JSON.stringify(version) },
    // ssh2 tries both natively and does without when they are missing.
    external: ['cpu-features', '*.node'],
    plugins: [IMPORTS],
    banner: {
      // CommonJS packages need require; a plain `createRequire` would collide with zx's own import.
      js: [
        '#!/usr/bin/env node',
        "import { createRequire as __bundleRequire } from 'node:module'",
        'const require = __bundleRequire(import.meta.url)',
        'const __dirname = import.meta.dirname',
        'const __filename = import.meta.filename',
        ...(entry === ENTRIES[DAEMON] ? [LAZY_AGAIN] : []),
        ...(entry === ENTRIES[COMMANDS]
          ? [`if (import.meta.url.endsWith('?whole')) ${LAZY_AGAIN}`]
          : []),
      ].join('\n'),
    },
    legalComments: 'none',
    logLevel: 'warning',
  })
  inputs.push(...Object.keys(metafile.inputs))
  chmodSync(outfile, 0o755)
  renameSync(outfile, target)
  console.log(`build: ${relative(root, target)} ${Math.round(statSync(target).size / 1024)} KiB`)
}
