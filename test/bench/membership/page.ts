// Stores the membership results as data, and generates their section of the benchmark pages.
// Measuring a row again replaces only that row.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../../lab/site.ts'
import { writeSection } from '../report.ts'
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
  writeSection(HEADING, section(all))
}

function section(all: readonly Found[]): string {
  const setups = new Set(all.map(({ machine, versions }) => `${machine}; ${versions}`))
  const trials = [...Map.groupBy(all, ({ rounds }) => rounds)].map(
    ([rounds, rows]) => `${rounds} for ${rows.map(({ id }) => id).join(', ')}`,
  )
  return [
    HEADING,
    '',
    `\`make bench SUITE=membership\`, on ${[...setups].join(' and on ')}.`,
    '',
    '- Each process has its own address in a network namespace. Both tools run the same script in turn.',
    `- Figures are medians. Number of trials: ${trials.join('; ')}.`,
    '- Bytes include headers, beacons and TCP. Loss applies to UDP only.',
    '- A change is timed from when the first process reports it, and a crash from the kill.',
    '- All processes share the cores. Joining costs each agent 0.2 s of CPU among 10 and 0.5 s among 100,',
    '  and 100 idle agents use half a core, so the large rows are slower than separate machines would be.',
    '- "Half killed" with 100 processes is the slowest of 2,500 detections. It varies from 11 to 18 s',
    '  (8 to 12 s simulated); the cause of the slow cases is not known.',
    '- Idle traffic with 10 processes varies around its goal, from 224 to just over 230 bytes a second.',
    '- "Started together" is the slowest trial, with a warm compile cache and existing identities.',
    '- An empty Node process uses 42 MiB; serf is written in Go.',
    '- A lone agent uses 0.28 % of a core for elections and health checks, which serf does not have.',
    "- Strangers' datagrams are well-formed but have a wrong authentication tag. Their CPU cost varies by",
    '  a third with the speed of the machine; the ratio to an empty handler hardly does.',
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
