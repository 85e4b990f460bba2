// How apt-get is run when it changes packages. Killing dpkg leaves a machine that refuses every
// later installation, so it is shielded from the end of the run, and such a machine is repaired.
import { quoteWord } from '../../connection/quote.ts'

const REPAIR =
  'DEBIAN_FRONTEND=noninteractive dpkg --force-confdef --force-confold --configure -a; ' +
  'DEBIAN_FRONTEND=noninteractive apt-get -y -q --no-remove --fix-broken install'

/** With `--no-remove`, apt-get's error does not name the packages. Its output does. */
const NAME_REMOVALS =
  `! grep -q 'remove is disabled' "$d/err" || echo 'refused, as apt would remove' ` +
  `$(sed -n '/will be REMOVED/,/^[^ ]/s/^ //p' "$d/out") >&2`

/**
 * The command in a session of its own, with its output in files: it goes on to its end when the run
 * is stopped, and the next apt-get waits for its lock. apt-get reports an interrupted dpkg only
 * once it has that lock, so the repair never runs beside another installation.
 */
export function uninterrupted(command: string): string {
  const inner = [
    `run() { ${command} </dev/null >"$0/out" 2>"$0/err"; }`,
    'run && exit; code=$?',
    `grep -q -e 'dpkg was interrupted' -e 'fix-broken install' "$0/err" "$0/out" || exit $code`,
    `{ ${REPAIR}; } </dev/null >/dev/null 2>&1; run`,
  ].join('\n')
  return [
    '( d=$(mktemp -d) || exit',
    `$(command -v setsid >/dev/null && echo setsid -w) sh -c ${quoteWord(inner)} "$d" >/dev/null 2>&1`,
    `code=$?; ${NAME_REMOVALS}`,
    'cat "$d/out"; cat "$d/err" >&2; rm -rf "$d"; exit $code )',
  ].join('\n')
}
