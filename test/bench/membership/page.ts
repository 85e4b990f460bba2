// The figures of membership, kept as data, and their section of docs/development/benchmarks.md. A
// row that is measured again replaces itself only. Not here: measuring.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../../lab/site.ts'
import { PAGE, replaceSection } from '../report.ts'
import { GOALS, ROWS } from './rows.ts'
import type { Figures } from './steps.ts'

const FIGURES = join(ROOT, 'test/bench/membership/figures.json')
export const HEADING = '## Membership beside serf'

export interface Found {
  readonly id: string
  readonly date: string
  readonly machine: string
  readonly versions: string
  /** Trials of each contender. */
  readonly rounds: number
  /** Medians of the trials; the most of all for `joined` of those started together. */
  readonly contenders: Readonly<Record<string, Figures>>
}

/** What is never to happen, so that no median may hide it. */
const NEVER = ['falseDeaths', 'answeredBytes']

/** One figure of several trials; null when any of them never got there. */
export function combine(trials: readonly Figures[], by: (values: readonly number[]) => number) {
  const names = Object.keys(trials[0] ?? {})
  return Object.fromEntries(
    names.map((name) => {
      const values = trials.map((trial) => trial[name] ?? null)
      const isWhole = values.every((value) => value !== null)
      if (!isWhole) return [name, null]
      return [name, NEVER.includes(name) ? Math.max(...values) : by(values)]
    }),
  )
}

export function keep(found: Found): void {
  const kept = JSON.parse(readFileSync(FIGURES, 'utf8')) as readonly Found[]
  const all = [...kept.filter(({ id }) => id !== found.id), found]
  const order = ROWS.map(({ id }) => id)
  all.sort((a, b) => order.indexOf(a.id) - order.indexOf(b.id))
  writeFileSync(FIGURES, `${JSON.stringify(all, null, 2)}\n`)
  writeFileSync(PAGE, replaceSection(readFileSync(PAGE, 'utf8'), HEADING, section(all)))
}

function section(all: readonly Found[]): string {
  const sources = new Map<string, string[]>()
  for (const { id, date, versions, machine, rounds } of all) {
    const times = `${rounds} ${rounds === 1 ? 'trial' : 'trials'}`
    const source = `${date}, ${machine}; ${versions}; ${times} each`
    sources.set(source, [...(sources.get(source) ?? []), id])
  }
  return [
    HEADING,
    '',
    ...[...sources].map(([source, ids]) => `- ${source}: ${ids.join(', ')}`),
    '- Processes with an address each in a network namespace; contenders in turns, the same script.',
    '- Medians of the trials; all bytes count, headers, beacons and TCP too. Loss is of UDP alone.',
    '- A change counts from when the first process says so; a crash from the kill.',
    '- Agents that start together on two cores wait for the processor: until all know all each of ten',
    '  takes 0.2 s of it, most of that for its own start, and each of a hundred 0.5 s.',
    '- A hundred agents take half of a core while nothing happens, and wait for the two that there are when',
    '  something does: news, which are 1,200 datagrams, and answers to probes come later than on machines of',
    '  their own. Simulated, where nobody waits, 300 members know a change after 0.15 s.',
    '- Half of a hundred killed is the slowest of 2,500 findings, and varies: 11.3, 18.4, 11.5 and 18.3 s in four',
    '  runs, each ahead of serf; simulated 8 to 12 s. What holds up the slow ones is not known.',
    '- Idle bytes of ten are at their goal, on either side of it: 224, 229 and 230.2 in three runs.',
    '- Of those that start together the slowest trial is told: all are to be in time. They start as the',
    '  package starts them where an agent has run before: Node has kept what it made of the program, and',
    '  each has its identity and its papers.',
    '  They wait for processors alone: on a machine that others use too some trials take a third longer than most.',
    '- Memory: an empty process of Node has 42 MiB already; serf is written in Go.',
    '- CPU, idle: 0.28 % is what an agent takes that is alone, for elections and to look at its machine;',
    '  serf does neither.',
    '- Strangers: what looks like ours but for its tag, at an agent and an empty handler of Node in turns.',
    '  What both take of a core varies by a third with the speed of the machine; their ratio hardly does.',
    '',
    tell(all).trimEnd(),
    '',
  ].join('\n')
}

export function tell(all: readonly Found[]): string {
  const lines = all.flatMap(({ id, contenders }) => {
    const title = ROWS.find((row) => row.id === id)?.title ?? id
    const { 'cluster-os': ours = {}, serf } = contenders
    return GOALS.filter(({ figure }) => figure in ours).map(
      ({ figure, title: what, unit, most }) => {
        const goal = most[id]
        const own = ours[figure] ?? null
        const verdict =
          goal === undefined ? '' : `${goal}${own !== null && own <= goal ? '' : ', **missed**'}`
        const theirs = serf === undefined ? '' : spell(serf[figure] ?? null, unit)
        return `| ${title} | ${what} | ${spell(own, unit)} | ${theirs} | ${verdict} |`
      },
    )
  })
  return ['| row | | cluster-os | serf | goal |', '|---|---|---|---|---|', ...lines, ''].join('\n')
}

function spell(value: number | null, unit: string): string {
  if (value === null) return 'not within 120 s'
  const digits = Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2
  return `${Number.isInteger(value) ? value : value.toFixed(digits)}${unit === '' ? '' : ` ${unit}`}`
}
