// Draws the cases of a seed. A larger count adds cases, and leaves the earlier ones as they are.
import * as fc from 'fast-check'
import { authorizedKey, group, knownHosts, user } from './accounts.ts'
import { CASES_FOLDER, type Case } from './case.ts'
import { blockinfile, copy, file, lineinfile } from './files.ts'

const MODULES = [user, group, file, copy, lineinfile, blockinfile, knownHosts, authorizedKey]
/** Those with many arguments come more often. */
const GENERATORS = [...MODULES, user, user, file, copy]
const FIRST_ID = 70_000

export async function drawCases(seed: number, count: number): Promise<Case[]> {
  const all = Array.from({ length: count }, (_, index) => {
    const name = `case${index}`
    const scope = { name, folder: `${CASES_FOLDER}/${name}`, id: FIRST_ID + 10 * index }
    const generate = GENERATORS[index % GENERATORS.length] ?? user
    return generate(scope).map((drawn): Case => ({ name, ...drawn }))
  })
  return (await fc.sample(fc.noBias(fc.tuple(...all)), { seed, numRuns: 1 })).flat()
}
