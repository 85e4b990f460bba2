// `make verify`: the checks, the unit tests, and the tests on real nodes. All parts run, whatever
// fails. The last line is the total, `N passed, N failed`.
import { labTests, part, prepareLabs, runScript, unitTests } from './runner/parts.ts'
import { summarize } from './runner/summary.ts'

// Without caches this takes minutes, much of them waiting for downloads. Tests write to dist/ too,
// so the package is built after them.
const downloads = prepareLabs('--without-package')
const { text, failed } = summarize([
  await part('checks', async () => [await runScript('test/check.ts', [], 1)]),
  await unitTests(),
  await part('lab images and environments', async () => [await downloads, await prepareLabs()]),
  ...(await labTests()),
])
console.log(text)
process.exitCode = failed === 0 ? 0 : 1
