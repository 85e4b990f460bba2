// Stores the results as data, and generates their section of the engine's benchmark page. Measuring
// a row again replaces only that row.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { cpus, totalmem } from 'node:os'
import { join } from 'node:path'
import { ClusterError } from '../../agent/src/shared/errors.ts'
import { ROOT } from '../../lab/site.ts'
import { ROWS } from './rows.ts'

const FIGURES = join(ROOT, 'test/bench/figures.json')

export const HEADING = '## Runs beside peers'

export interface Cost {
  readonly wall: number
  /** Seconds from the first packet to the last result, where a relay has seen them. */
  readonly line?: number
  readonly cpu: number
  readonly peakMib: number
  readonly rc: number
  readonly output: string
}

interface Summary {
  readonly runs: number
  /** Seconds: median, least, most. */
  readonly wall: readonly [number, number, number]
  readonly line?: number
  readonly cpu: number
  readonly peakMib: number
}

export interface Figures {
  readonly id: string
  readonly title: string
  readonly date: string
  readonly machine: string
  readonly versions: string
  readonly peers: Readonly<Record<string, Summary>>
}

export const machine = (): string =>
  `${cpus().length} cores, ${Math.round(totalmem() / 2 ** 30)} GiB`

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  const middle = sorted.length / 2
  const [low, high] = [sorted[Math.ceil(middle) - 1], sorted[Math.floor(middle)]]
  return ((low ?? Number.NaN) + (high ?? Number.NaN)) / 2
}

const cents = (value: number): number => Math.round(value * 100) / 100

export function summarize(costs: ReadonlyMap<string, readonly Cost[]>): Figures['peers'] {
  return Object.fromEntries(
    [...costs].map(([name, list]): [string, Summary] => {
      const walls = list.map(({ wall }) => wall)
      const wall = [median(walls), Math.min(...walls), Math.max(...walls)].map(cents)
      const lines = list.flatMap(({ line }) => line ?? [])
      return [
        name,
        {
          runs: list.length,
          wall: wall as [number, number, number],
          ...(lines.length === 0 ? {} : { line: cents(median(lines)) }),
          cpu: cents(median(list.map(({ cpu }) => cpu))),
          peakMib: Math.round(median(list.map(({ peakMib }) => peakMib))),
        },
      ]
    }),
  )
}

/** Stores a row's results and regenerates the section of the page. */
export function keepFigures(figures: Figures): void {
  const kept = JSON.parse(readFileSync(FIGURES, 'utf8')) as readonly Figures[]
  const all = [...kept.filter(({ id }) => id !== figures.id), figures]
  const order = ROWS.map(({ id }) => id)
  const place = ({ id }: Figures): number => (order.includes(id) ? order.indexOf(id) : order.length)
  all.sort((a, b) => place(a) - place(b))
  writeFileSync(FIGURES, `${JSON.stringify(all, null, 2)}\n`)
  writeSection(HEADING, section(all))
}

/** The path of the benchmark page that has this heading. */
export function pageWith(heading: string): string {
  const folder = join(ROOT, 'docs/development/benchmarks')
  const page = readdirSync(folder)
    .map((name) => join(folder, name))
    .find((path) => readFileSync(path, 'utf8').includes(`\n${heading}\n`))
  if (page === undefined) throw new ClusterError('LAB', `${folder} has no heading ${heading}`)
  return page
}

/** Replaces a section, on whichever benchmark page has it. */
export function writeSection(heading: string, text: string): void {
  const page = pageWith(heading)
  writeFileSync(page, replaceSection(readFileSync(page, 'utf8'), heading, text))
}

/** A section's text, from whichever benchmark page has it. */
export function readSection(heading: string): string {
  const page = readFileSync(pageWith(heading), 'utf8')
  return page.slice(page.indexOf(heading)).split('\n## ')[0] ?? ''
}

/** Replaces a section's table, and the date and the machine above it. */
export function writeTable(heading: string, lines: readonly string[]): void {
  const table = `${new Date().toISOString().slice(0, 10)}, ${machine()}\n\n${lines.join('\n')}\n`
  const dated = /^\d{4}-\d\d-\d\d, .*\n\n(?:\|.*\n)*/m
  const before = readSection(heading)
  writeSection(
    heading,
    dated.test(before) ? before.replace(dated, () => table) : `${before}\n${table}`,
  )
}

/** The page with the text from a heading to the next one replaced; the rest is of others. */
export function replaceSection(page: string, heading: string, text: string): string {
  const start = page.indexOf(`${heading}\n`)
  if (start === -1) {
    throw new ClusterError('LAB', `the page has no heading ${heading}`)
  }
  const next = page.indexOf('\n## ', start)
  return page.slice(0, start) + text + (next === -1 ? '' : page.slice(next))
}

function section(all: readonly Figures[]): string {
  const measured = new Set(all.map(({ id }) => id))
  const remarks = ROWS.flatMap(({ id, remark }) =>
    remark !== undefined && measured.has(id) ? [`- Row ${id}: ${remark}.`] : [],
  )
  const setups = new Set(all.map(({ machine: where, versions }) => `${where}; ${versions}`))
  return [
    HEADING,
    '',
    `\`make bench\`, on ${[...setups].join(' and on ')}.`,
    '',
    '- The workloads A, B and E are `a.yml`, `b.yml` and `e.yml` in `test/bench`.',
    '- The tools take turns on the same hosts. Times are medians, for the whole process.',
    '- Hosts are Debian 12 containers with one sshd each; 50 forks, host keys checked, as root.',
    '- A run counts only if every host ends in the same state.',
    '- CPU covers all controller processes. Memory is the largest one; Ansible has one for each host.',
    ...remarks,
    '',
    tell(all).trimEnd(),
    '',
  ].join('\n')
}

export function tell(all: readonly Figures[]): string {
  return [
    '| row | | contender | runs | wall s (min, max) | CPU s | peak MiB | ours is faster by | goal |',
    '|---|---|---|---|---|---|---|---|---|',
    ...all.flatMap(tellRow),
    '',
  ].join('\n')
}

function tellRow({ id, title, peers }: Figures): string[] {
  const [ours] = Object.values(peers)
  const { goal, goalSeconds } = ROWS.find((row) => row.id === id) ?? {}
  return Object.entries(peers).map(([name, summary], position) => {
    const { runs, wall, cpu, peakMib } = summary
    const [middle, least, most] = wall
    const ratio = middle / (ours?.wall[0] ?? Number.NaN)
    const times = position === 0 ? '' : `${ratio.toFixed(1)}x`
    const beside = name === 'mitogen' && goal !== undefined ? judge(`${goal}x`, ratio >= goal) : ''
    const verdict = position === 0 ? judgeSeconds(summary, goalSeconds) : beside
    const span = `${middle.toFixed(2)} (${least.toFixed(2)}, ${most.toFixed(2)})`
    const cells = [id, title, name, runs, span, cpu.toFixed(2), peakMib, times, verdict]
    return `| ${cells.join(' | ')} |`
  })
}

function judgeSeconds({ wall, line }: Summary, goal: number | undefined): string {
  if (goal === undefined) return ''
  if (line === undefined) return judge(`${goal} s`, wall[0] <= goal)
  return `${judge(`${goal} s from first packet to last result`, line <= goal)}, ${line} s`
}

function judge(goal: string, isMet: boolean): string {
  return `${goal}: ${isMet ? 'met' : '**missed**'}`
}
