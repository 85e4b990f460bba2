// Rows of the services' benchmarks: ours in turns with a peer, and their table in the manual.
import type { TestNode } from '../lab/nodes.ts'
import { median, readSection, writeTable } from './report.ts'

export type Pair = readonly [ours: number, peer: number, packets?: readonly [number, number]]

export interface Row {
  readonly id: string
  readonly title: string
  readonly peer: string
  readonly unit: 's' | 'MB/s' | 'MiB' | 'ms/s'
  /** Of ours to the peer's: at most this for times and sizes, at least this for rates. */
  readonly target: number
  /** What the pairs count, if not packets. */
  readonly counted?: string
  readonly prepare?: () => Promise<void>
  readonly measure: () => Promise<Pair>
}

export async function seconds(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await work()
  return (performance.now() - startMs) / 1000
}

/** Seconds that a script takes on the node itself. */
export async function timed(node: Pick<TestNode, 'read'>, script: string): Promise<number> {
  const wrapped = `cd /tmp; start=$(date +%s%N); { ${script}; } >/dev/null && echo $(($(date +%s%N) - start))`
  return Number(await node.read(wrapped)) / 1e9
}

function lineOf(row: Row, pairs: readonly Pair[]): string {
  const { id, title, peer, unit, target, counted = 'packets' } = row
  const [ours, theirs] = [
    median(pairs.map(([own]) => own)),
    median(pairs.map(([, other]) => other)),
  ]
  const isMet = unit !== 'MB/s' ? ours / theirs <= target : ours / theirs >= target
  const shown = (value: number, side: 0 | 1): string => {
    const packets = pairs.flatMap((pair) => pair[2]?.[side] ?? [])
    const sent = packets.length > 0 ? `, ${median(packets).toLocaleString('en')} ${counted}` : ''
    return `${Number(value.toPrecision(3))} ${unit}${sent}`
  }
  const goal = `${unit !== 'MB/s' ? 'at most' : 'at least'} ${target.toFixed(2)}: ${isMet ? 'met' : 'missed'}`
  return `| ${[id, title, shown(ours, 0), peer, shown(theirs, 1), (ours / theirs).toFixed(2), goal, pairs.length].join(' | ')} |`
}

/** Rows that were not measured keep their line. */
function write(heading: string, all: readonly Row[], lines: ReadonlyMap<string, string>): void {
  const before = readSection(heading)
  const kept = (id: string) => before.split('\n').find((line) => line.startsWith(`| ${id} |`))
  const rows = all.flatMap(({ id }) => lines.get(id) ?? kept(id) ?? [])
  const head = '| row | what | ours | peer | its figure | ratio | target | runs |'
  writeTable(heading, [head, `${'|---'.repeat(8)}|`, ...rows])
}

export function isChosen(id: string): boolean {
  const chosen = process.argv[3] ?? ''
  return chosen === '' || chosen.split(' ').includes(id)
}

/** The command line is `ROUNDS ROWS [--write]`. */
export async function runRows(heading: string, all: readonly Row[]): Promise<void> {
  const rounds = process.argv[2] ?? '5'
  const lines = new Map<string, string>()
  for (const row of all.filter(({ id }) => isChosen(id))) {
    await row.prepare?.()
    const pairs: Pair[] = []
    for (let round = 0; round < Number(rounds); round++) pairs.push(await row.measure())
    lines.set(row.id, lineOf(row, pairs))
    console.log(lines.get(row.id))
  }
  if (process.argv.includes('--write')) write(heading, all, lines)
}
