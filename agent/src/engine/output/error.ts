// How an error is shown: what, where with the line and a caret, and what to do. All errors of the
// command line are worded here.

import {
  ClusterError,
  type ErrorCode,
  formatWhere,
  isPosition,
  type Position,
} from '../../shared/errors.ts'
import { fileKind, readText } from '../../shared/sys/files.ts'
import { textLines } from '../../shared/text/encoding.ts'
import { isVault } from '../vault/envelope.ts'
import type { Paint } from './color.ts'
import { escapeText } from './escape.ts'

/** Of files that hold secrets: their lines are not shown. */
const SECRET_FILES: readonly ErrorCode[] = ['SEED', 'ADMISSION']

const SNIPPET_COLUMNS_MAX = 1000

export function formatError(error: unknown, paint: Paint): string {
  if (!(error instanceof ClusterError)) {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error)
    return `${paint('red', 'error:')} this is a bug in cluster-os\n${escapeText(text)}\n`
  }
  const code = paint('dim', `[${error.code}]`)
  const lines = [`${paint('red', 'error:')} ${escapeText(error.message)} ${code}`]
  if (error.where !== undefined) {
    lines.push(`  at ${escapeText(formatWhere(error.where))}`)
    const isShown = isPosition(error.where) && !SECRET_FILES.includes(error.code)
    if (isShown) lines.push(...snippet(error.where))
  }
  if (error.hint !== undefined) lines.push(`${paint('blue', 'hint:')} ${escapeText(error.hint)}`)
  return `${lines.join('\n')}\n`
}

/** The line itself, and a caret below the column. */
function snippet(at: Position): string[] {
  if (fileKind(at.file) !== 'file') return []
  const text = readText(at.file)
  // The place is in what was opened; the file itself has only the cipher to show.
  if (isVault(text)) return []
  const line = textLines(text)[at.line - 1]
  if (line === undefined || line.length > SNIPPET_COLUMNS_MAX) return []
  const number = String(at.line)
  const before = line.slice(0, at.column - 1).replaceAll(/[^\t]/g, ' ')
  const margin = ' '.repeat(number.length)
  return [`  ${number} | ${escapeText(line)}`, `  ${margin} | ${before}^`]
}
