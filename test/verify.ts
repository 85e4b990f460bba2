// `make verify`: the checks, the unit tests, a few small labs, and one cluster with all services.
// All parts run, whatever fails. The last line is the total, `N passed, N failed`.
import {
  ALL_SERVICES,
  part,
  prepareLabs,
  runLabs,
  runScript,
  unitTests,
  VERIFY_LABS,
} from './runner/parts.ts'
import { summarize } from './runner/summary.ts'

// Without caches this takes minutes, and part of them it waits for downloads.
const preparing = prepareLabs()
const { text, failed } = summarize([
  await part('checks', async () => [await runScript('test/check.ts', [], 1)]),
  await part('lab images, environments and the package', async () => [await preparing]),
  // These labs mostly wait, and use the time in which unit tests wait too.
  await part('unit tests, and small labs beside them', async () =>
    (await Promise.all([unitTests(), runLabs(VERIFY_LABS, 1)])).flat(),
  ),
  await part('all services', () => runLabs([ALL_SERVICES], 1)),
])
console.log(text)
process.exitCode = failed === 0 ? 0 : 1
