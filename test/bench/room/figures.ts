// The rows of the room's benchmark, and their tables.
import { LAST_RELEASE } from '../../lab/released.ts'
import { median } from '../report.ts'

/** The largest ratio of a row to the last release's. */
export const TARGET = 1.2
/** The large room's CPU figures may be this many times those of three nodes. */
const MAX_GROWTH = { node: 1.5, user: 1.3 }

export interface Sample {
  readonly value: number
  /** The measurement was stopped at this value. */
  readonly isLowerBound?: boolean
  /** A periodic check fell into it. */
  readonly isDisturbed?: boolean
  /** How many were imported. */
  readonly users?: number
}

/** One lab's samples, by row. */
export type Figures = Record<string, Sample[]>

export const rowsFor = (users: number) =>
  [
    { id: 'node', title: 'one more node: CPU for each old member' },
    { id: 'user', title: 'one more user: CPU for each member' },
    { id: 'newcomer', title: 'a newcomer with its packages, until its first job' },
    { id: 'morning', title: 'all nodes switched on, until jobs and logins work' },
    { id: 'import', title: `${users} users are imported` },
  ] as const

type Rows = ReturnType<typeof rowsFor>

export const valueOf = (samples: readonly Sample[] = []): number =>
  median(samples.map(({ value }) => value))

const isLowerBound = (samples: readonly Sample[] = []): boolean =>
  samples.some((each) => each.isLowerBound)

function shown(samples: readonly Sample[] | undefined, unit = 's'): string {
  if (samples === undefined) return 'not measured'
  const figure = `${Number(valueOf(samples).toPrecision(3))} ${unit}`.trim()
  const note = samples.some((each) => each.isDisturbed) ? ', with a periodic check' : ''
  return `${isLowerBound(samples) ? 'over ' : ''}${figure}${note}`
}

/** The cells of the ratio and of the target. */
function compared(own: Sample[] | undefined, peer: Sample[] | undefined, target: number): string[] {
  if (own === undefined || peer === undefined) return ['', `at most ${target}`]
  const [ratio, isBound] = [valueOf(own) / valueOf(peer), isLowerBound(peer)]
  const result = ratio <= target ? 'met' : isBound ? 'undecided' : 'missed'
  return [`${isBound ? 'under ' : ''}${ratio.toFixed(2)}`, `at most ${target}: ${result}`]
}

const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`

function table(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  return [line(head), `${'|---'.repeat(head.length)}|`, ...rows.map(line)]
}

/** For the manual. Rows without a figure are left out. */
export function ownTable(rows: Rows, own: Figures): string[] {
  const cells = rows.flatMap(({ id, title }) =>
    own[id] === undefined ? [] : [[id, title, shown(own[id]), String(own[id].length)]],
  )
  return table(['row', 'what', 'figure', 'runs'], cells)
}

export function releaseTable(rows: Rows, own: Figures, release: Figures): string[] {
  const cells = rows.map(({ id, title }) => [
    id,
    title,
    shown(own[id]),
    shown(release[id]),
    ...compared(own[id], release[id], TARGET),
  ])
  return table(['row', 'what', 'ours', LAST_RELEASE, 'ratio', 'target'], cells)
}

export function sizeTable(rows: Rows, small: Figures, large: Figures, size: number): string[] {
  const both = (id: string, unit?: string) => [shown(small[id], unit), shown(large[id], unit)]
  const changes = valueOf(large['leaders']) === 0 ? 'met' : 'missed'
  return table(
    ['what', '3 nodes', `${size} nodes`, 'ratio', 'target'],
    [
      ...[rows[0], rows[1]].map(({ id, title }) => [
        title,
        ...both(id),
        ...compared(large[id], small[id], MAX_GROWTH[id]),
      ]),
      ['leader changes during both', ...both('leaders', ''), '', `none: ${changes}`],
      [rows[2].title, ...both('newcomer'), '', ''],
      ['idle CPU of a member', ...both('idle', 'ms/s'), '', ''],
      ['idle traffic of a member', ...both('traffic', 'kB/s'), '', ''],
      ['memory of a member', ...both('memory', 'MiB'), '', ''],
    ],
  )
}
