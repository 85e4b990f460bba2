// Formats rows as a text table.
import widthOf from 'fast-string-width'
import { escapeLine } from '../../engine/output/escape.ts'

/** Columns as wide as their widest; what others wrote steers no terminal. */
export function table(rows: readonly (readonly string[])[]): string {
  const shown = rows.map((row) => row.map((cell) => escapeLine(cell)))
  const widths = (shown[0] ?? []).map((_, column) =>
    shown.reduce((widest, row) => Math.max(widest, widthOf(row[column] ?? '')), 0),
  )
  return shown
    .map((row) =>
      row
        .map(
          (cell, column) => cell + ' '.repeat(Math.max((widths[column] ?? 0) - widthOf(cell), 0)),
        )
        .join('  ')
        .trimEnd(),
    )
    .join('\n')
}
