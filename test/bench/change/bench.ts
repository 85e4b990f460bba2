// `make bench SUITE=change`: `user add` with all services, beside the last release.
import type { ServicesLab } from '../../lab/acceptance/lab.ts'
import { untilCalm } from '../../lab/costs.ts'
import { addUser } from '../../lab/term/measures.ts'
import { median, writeTable } from '../report.ts'
import { hasPeer, inLab, printRatio } from '../services-lab.ts'

const TITLE = '`user add`, until a login and a job'
const rounds = Number(process.argv[2] ?? 5)

/** The median, in seconds. */
async function measure(lab: ServicesLab): Promise<number> {
  const times: number[] = []
  while (times.length < rounds) {
    await untilCalm(lab.node)
    times.push(await addUser(lab))
  }
  console.log(times.map((time) => `${time.toFixed(1)} s`).join(', '))
  return median(times)
}

const ours = await inLab('ours', measure)
const row = `| ${TITLE} | ${ours.toPrecision(3)} s | ${rounds} |`
if (process.argv.includes('--write'))
  writeTable('## One more user', ['| what | figure | runs |', '|---|---|---|', row])
if (hasPeer) printRatio(TITLE, ours, await inLab('release', measure), 0.4)
