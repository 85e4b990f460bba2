// Runs some targets, or all, and prints what differs from ansible-core without a known reason.
// It ends with the counts for docs/development/benchmarks/compatibility.md.
//
//   node test/engine/targets/try.ts [TARGET...]
import { ensureDaemon } from '../../../lab/daemon.ts'
import { compare, problemsOf } from './compare.ts'
import { runByAnsible, runByUs } from './run.ts'
import { ensureSource } from './source.ts'
import { TARGETS } from './targets.ts'

const named = process.argv.slice(2)
const unknown = named.find((name) => !TARGETS.includes(name))
if (unknown !== undefined) throw new Error(`no target ${unknown}; see targets.ts`)
await ensureDaemon()
const source = await ensureSource()
const rows: string[] = []
for (const target of named.length > 0 ? named : TARGETS) {
  const [theirs, ours] = await Promise.all([runByAnsible(source, target), runByUs(source, target)])
  const comparison = compare(target, theirs, ours)
  console.log(`== ${target}: ${comparison.passed} of ${comparison.asserts} asserts`)
  rows.push(`| ${target} | ${comparison.passed} | ${comparison.asserts} |`)
  console.log([`ansible: ${theirs}`, `ours: ${ours}`, ...problemsOf(comparison)].join('\n'))
}
console.log(['| target | passed | asserts |', '|---|---|---|', ...rows].join('\n'))
