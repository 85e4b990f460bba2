// Checks in advance whether a machine will accept a change: `validate` of a new file, or the
// package lists of a new repository. A trial works on private copies, with the file system
// read-only where possible, and leaves nothing behind.
import { quoteWord } from '../connection/quote.ts'
import { GUARD } from './read-only.ts'

/** A script for Host.ask. "$d" is its temporary folder, and its output is discarded. */
export function trialScript(lines: readonly string[]): string {
  return `( umask 077; d=$(mktemp -d "\${TMPDIR:-/tmp}/.cluster-os.XXXXXXXX") || exit 1
trap 'rm -rf -- "$d"' EXIT; trap 'exit 143' HUP INT TERM
${lines.join('\n')}
) >/dev/null 2>&1`
}

/** Words of a program, as a line that runs it where it cannot write. */
export function guardedLine(words: string): string {
  return `/bin/sh -c ${quoteWord(GUARD)} sh ${words}`
}
