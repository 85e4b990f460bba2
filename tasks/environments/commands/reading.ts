// What the readers of an environment's files share: their options, and the mistakes found so far.
// Mistakes are collected, so that one message lists everything that the user has to change.
import { ClusterError, formatWhere, type Position } from '../../../agent/src/cli/service-api.ts'

export interface RecipeOptions {
  /** Channels that begin with the first text are replaced by the second. */
  readonly replacements: readonly (readonly [string, string])[]
  readonly cuda: string
  readonly note: (line: string) => void
}

export interface Reading extends RecipeOptions {
  /** The folders that pip's relative paths start from, in the order in which they are tried. */
  readonly folders: readonly [string, ...string[]]
  readonly mistakes: ClusterError[]
}

/** One entry of a list, or one line of a text file. */
export interface Line {
  readonly text: string
  readonly at: Position
}

const MAX_LISTED = 50

export const bad = (where: Position, message: string, hint: string): ClusterError =>
  new ClusterError('ENVIRONMENT', message, { where, hint })

/** Like flatMap, but an item with a mistake is recorded and skipped. */
export function readEach<T, R>(
  items: readonly T[],
  { mistakes }: Reading,
  read: (item: T) => readonly R[],
): R[] {
  return items.flatMap((item) => {
    try {
      return read(item)
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'ENVIRONMENT') throw error
      mistakes.push(error)
      return []
    }
  })
}

export function throwMistakes({ mistakes }: Reading): void {
  const [first, second] = mistakes
  if (first === undefined) return
  if (second === undefined) throw first
  const lines = mistakes.slice(0, MAX_LISTED).map(({ where, message, hint = '' }) => {
    return `  ${where === undefined ? '' : `${formatWhere(where)}: `}${message}\n    ${hint}`
  })
  if (mistakes.length > MAX_LISTED) lines.push(`  and ${mistakes.length - MAX_LISTED} more`)
  const message = [`${mistakes.length} entries cannot be used:`, ...lines].join('\n')
  throw new ClusterError('ENVIRONMENT', message, { hint: 'change them, and run the command again' })
}

/** The lines of a requirements file, without comments, and with continued lines joined. */
export function linesOf(text: string, file: string): Line[] {
  const lines: Line[] = []
  let [begun, line] = ['', 1]
  for (const [index, raw] of `${text}\n`.split(/\r\n?|\n/).entries()) {
    if (raw.endsWith('\\') && !/^\s*#/.test(raw)) {
      begun += `${raw.slice(0, -1)} `
      continue
    }
    const own = `${begun}${raw}`.replace(/(?:^|\s)#.*/s, '').trim()
    if (own !== '') lines.push({ text: own, at: { file, line, column: 1 } })
    begun = ''
    line = index + 2
  }
  return lines
}
