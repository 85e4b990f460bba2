// `make bench SUITE=loss`, `sizes`, `splits`, `coordinators` or `term`: runs test files at the
// sizes whose figures the manual publishes. The ledger does not record these runs.
import { runFile, runTrial } from '../../ledger/runs.ts'
import { seed } from '../../seed.ts'
import { MEASUREMENTS, TERM_FILE } from './rows.ts'

function main(): number {
  const [suite = '', wanted = '', ...flags] = process.argv.slice(2)
  const ids = wanted.split(/\s+/).filter(Boolean)
  const rows = MEASUREMENTS.filter(({ bench }) => bench === suite)
  const known = rows.map(({ id }) => id)
  const unknown = ids.find((id) => !known.includes(id))
  if (unknown !== undefined) {
    console.error(
      `bench: SUITE=${suite} has no row ${unknown}; rows: ${known.join(', ') || 'none'}`,
    )
    return 2
  }
  if (suite === 'term') return runFile(TERM_FILE, seed) === 'passed' ? 0 : 1
  const options = {
    seed,
    count: process.env['COUNT'] || 'all',
    isWriting: flags.includes('--write'),
  }
  const failed = rows
    .filter(({ id }) => ids.length === 0 || ids.includes(id))
    .filter((row) => runTrial(row, options) !== 'passed')
  for (const { name, id } of failed) {
    console.log(`FAIL ${name}: make bench SUITE=${suite} ROWS=${id} SEED=${seed}`)
  }
  return failed.length === 0 ? 0 : 1
}

process.exitCode = main()
