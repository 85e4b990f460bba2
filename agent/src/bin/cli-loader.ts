// Loads the command line. Node keeps of a program only what is compiled when it is loaded, so for
// commands that walk plays, and call thousands of its functions, it is compiled whole and kept a
// second time under another name: reading that costs less than compiling those, and more than all
// that the other commands do. For bundles only, as agent-loader.ts. Not here: any command.
import { getCompileCacheDir } from 'node:module'

const WALKING = ['run', 'plan', 'apply', 'resume', 'exec', 'executor', 'act', 'coordinate']

const isWhole = WALKING.includes(process.argv[2] ?? '') && getCompileCacheDir() !== undefined
if (isWhole) (await import('../shared/sys/v8.ts')).compileEagerly()
await import(
  `${new URL('cluster-os-commands.mjs', import.meta.url).href}${isWhole ? '?whole' : ''}`
)
