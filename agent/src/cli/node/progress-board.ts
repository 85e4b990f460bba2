// Progress on standard error: lines that are redrawn on a terminal, and elsewhere printed when
// they change. Each begins with the time of its last change.
import type { CommandContext } from '../../engine/api/context.ts'
import { escapeLine } from '../../engine/output/escape.ts'
import type { Clock } from '../../shared/sys/clock.ts'

const CSI = '\u001b['

export function progressBoard(
  { writeError, errorTerminal: terminal }: Pick<CommandContext, 'writeError' | 'errorTerminal'>,
  clock: Clock,
) {
  const startMs = clock.now()
  const stamped = (line: string): string =>
    `${String(Math.round((clock.now() - startMs) / 1000)).padStart(4)} s  ${escapeLine(line)}`
  const say = (line: string): void => writeError(`${stamped(line)}\n`)
  let shown = new Map<string, string>()
  let drawn = { height: 0, bytesWritten: 0 }
  /** `events` are printed once, above the lines. */
  const update = (lines: readonly string[], events: readonly string[] = []): void => {
    const changed = [...events, ...lines.filter((line) => !shown.has(line))]
    if (changed.length === 0 && lines.length === shown.size) return
    shown = new Map(lines.map((line) => [line, shown.get(line) ?? stamped(line)]))
    // The cursor cannot return to lines that have scrolled off the screen.
    if (!terminal || lines.length >= (terminal.rows || 24)) return changed.forEach(say)
    // A warning that was printed since the last drawing must not be erased.
    if (drawn.height > 0 && drawn.bytesWritten === terminal.bytesWritten)
      writeError(`\r${CSI}${drawn.height}A${CSI}J`)
    events.forEach(say)
    const width = (terminal.columns || 80) - 1
    const cut = [...shown.values()].map((line) =>
      line.length > width ? `${line.slice(0, width - 1)}…\n` : `${line}\n`,
    )
    // Wrapping is off meanwhile, as some characters take two columns.
    writeError(`${CSI}?7l${cut.join('')}${CSI}?7h`)
    drawn = { height: cut.length, bytesWritten: terminal.bytesWritten }
  }
  return { say, update }
}
