// `make verify`: the checks, the unit tests, and one cluster with all services.
// All parts run, whatever fails. The last line is the total, `N passed, N failed`.
import { ALL_SERVICES, part, prepareLabs, runLabs, runScript, unitTests } from './runner/parts.ts'
import { summarize } from './runner/summary.ts'

// Without caches this takes minutes, and part of them it waits for downloads.
const preparing = prepareLabs()
const { text, failed } = summarize([
  await part('checks', async () => [await runScript('test/check.ts', 1)]),
  await part('lab images, environments and the package', async () => [await preparing]),
  await part('unit tests', unitTests),
  await part('all services', () => runLabs([ALL_SERVICES], 1)),
])
console.log(text)
process.exitCode = failed === 0 ? 0 : 1
