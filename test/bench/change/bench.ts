// `make bench SUITE=change`: `user add` with all services, beside the last release. The labs run one
// after the other, as two would starve each other.
import { ServicesLab } from '../../lab/acceptance/lab.ts'
import { untilCalm } from '../../lab/costs.ts'
import { LAST_RELEASE, type Release, releasedCheckout } from '../../lab/released.ts'
import { addUser } from '../../lab/term/measures.ts'
import { median, writeTable } from '../report.ts'

const TARGET = 0.4
const rounds = Number(process.argv[2] ?? 5)

/** The median, in seconds. */
async function measure(release?: Release): Promise<number> {
  const [lab, times] = [new ServicesLab(), [] as number[]]
  try {
    await (release === undefined ? lab.start() : lab.create('all', undefined, release))
    while (times.length < rounds) {
      await untilCalm(lab.node)
      times.push(await addUser(lab))
    }
  } finally {
    await lab.cluster?.started.remove()
  }
  console.log(`${release === undefined ? 'ours' : LAST_RELEASE}: ${times.join(' ')}`)
  return median(times)
}

const ours = await measure()
const row = `| \`user add\`, until a login and a job | ${ours.toPrecision(3)} s | ${rounds} |`
if (process.argv.includes('--write'))
  writeTable('## One more user', ['| what | figure | runs |', '|---|---|---|', row])
if (process.env['PEERS'] !== 'ours') {
  const ratio = ours / (await measure(await releasedCheckout(LAST_RELEASE)))
  const result = `at most ${TARGET}: ${ratio <= TARGET ? 'met' : 'missed'}`
  console.log(`${row}\n${ratio.toFixed(2)} times ${LAST_RELEASE}; ${result}`)
}
