// Runs test files, one process each, and ends with `N passed, N failed`. If TEST_TOTALS names a file,
// it gets the totals as JSON.
//
//   node test/run.ts [--lab] [--name TEXT] [--limit SECONDS] [PATH...]
import { writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { testFiles } from './runner/files.ts'
import {
  ALL_SERVICES,
  LAB_LIMIT_SECONDS,
  LANES,
  part,
  prepareLabs,
  runLabs,
  smallLabs,
  UNIT_FOLDERS,
  UNIT_LIMIT_SECONDS,
} from './runner/parts.ts'
import { inLanes, runFile } from './runner/run-file.ts'
import { type Part, summarize, timedPart } from './runner/summary.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    lab: { type: 'boolean', default: false },
    name: { type: 'string', default: '' },
    limit: { type: 'string' },
  },
})
const totalsFile = process.env['TEST_TOTALS']
// A test may start this runner again.
delete process.env['TEST_TOTALS']

async function runParts(): Promise<Part[]> {
  if (values.lab && positionals.length === 0) {
    const prepared = await part('lab images and environments', async () => [await prepareLabs()])
    return [
      prepared,
      await part('all services', () => runLabs([ALL_SERVICES], 1, values.name)),
      await part('small labs', () => runLabs(smallLabs(), LANES, values.name)),
    ]
  }
  const isLab = values.lab || positionals.some((path) => /(?:^|\/)test\/lab(?:\/|$)/.test(path))
  const paths = positionals.length > 0 ? positionals : UNIT_FOLDERS
  const files = paths.flatMap((path) => testFiles(resolve(path)))
  const limitSeconds = Number(values.limit ?? (isLab ? LAB_LIMIT_SECONDS : UNIT_LIMIT_SECONDS))
  const options = { name: values.name, limitSeconds, showsTests: isLab }
  const run = () => inLanes(files, isLab ? 1 : LANES, (file) => runFile(file, options))
  return [await timedPart(`${files.length} ${files.length === 1 ? 'file' : 'files'}`, run)]
}

const { text, ...totals } = summarize(await runParts())
console.log(text)
if (totalsFile !== undefined) writeFileSync(totalsFile, JSON.stringify(totals))
process.exitCode = totals.failed === 0 ? 0 : 1
