// Bundles the command line and the agent into dist/, one file each.
import { chmodSync, mkdirSync, readFileSync, renameSync, statSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import { build, type Plugin } from 'esbuild'
import { componentsOf, THIRD_PARTY } from './licences.ts'
import { DIGEST } from './src/cli/common/installed-program.ts'
import { type PROGRAMS, programDigest } from './src/cli/common/program-digest.ts'
import { builtInCommands } from './src/cli/role-commands.ts'
import { defaultServices } from './src/cluster/bundles/builtin.ts'
import { SERVICE_FACTS } from './src/cluster/services/builtin-roles.ts'
import { writeAtomic } from './src/shared/sys/files.ts'

const root = resolve(import.meta.dirname, '..')
const { version } = JSON.parse(readFileSync(resolve(root, 'package.json'), 'utf8')) as {
  readonly version: string
}
/** Each program with the file that it begins at. */
const ENTRIES: Record<(typeof PROGRAMS)[number], string> = {
  'cluster-os.mjs': 'agent/src/bin/cli.ts',
  'cluster-os-agent.mjs': 'agent/src/bin/agent.ts',
}

const IMPORTS: Plugin = {
  name: 'imports',
  setup(bundler) {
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

/** Each file of a service gets only the exports that it names, so a command loads no other module. */
const SERVICE_API: Plugin = {
  name: 'service-api',
  setup(bundler) {
    const resolveDir = resolve(root, 'agent/src/cli')
    const statements = readFileSync(resolve(resolveDir, 'service-api.ts'), 'utf8').split(
      /^(?=export)/m,
    )
    bundler.onResolve({ filter: /\/service-api\.ts$/ }, ({ importer }) => ({
      path: relative(root, importer),
      namespace: 'service-api',
    }))
    bundler.onLoad({ filter: /./, namespace: 'service-api' }, ({ path }) => {
      const clause = /\{([^}]*)\} from '.*service-api/.exec(
        readFileSync(resolve(root, path), 'utf8'),
      )
      const names = new Set(clause?.[1]?.match(/(?<!type )\b\w+(?=\s*(?:,|$| as ))/g))
      const isUsed = (statement: string): boolean =>
        statement
          .split('}')[0]
          ?.match(/\w+/g)
          ?.some((name) => names.has(name)) === true
      return { contents: statements.filter(isUsed).join(''), loader: 'ts', resolveDir }
    })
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

/** Writes atomically, so that a concurrent reader, such as another build, gets a complete file. */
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
    target: 'node26',
    define: {
      CLUSTER_OS_VERSION: JSON.stringify(version),
      CLUSTER_OS_SERVICE_FACTS: JSON.stringify(SERVICE_FACTS),
      CLUSTER_OS_DEFAULT_SERVICES: JSON.stringify(defaultServices()),
      CLUSTER_OS_COMMANDS: JSON.stringify(await builtInCommands()),
    },
    // ssh2 tries both natively and does without when they are missing.
    external: ['cpu-features', '*.node'],
    plugins: [IMPORTS, SERVICE_API],
    banner: {
      // CommonJS packages need require; a plain `createRequire` would collide with zx's own import.
      js: [
        '#!/usr/bin/env node',
        "import { createRequire as __bundleRequire } from 'node:module'",
        'const require = __bundleRequire(import.meta.url)',
        'const __dirname = import.meta.dirname',
        'const __filename = import.meta.filename',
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
