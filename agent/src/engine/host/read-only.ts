// Runs a supposedly read-only command in a mount namespace where everything is mounted read-only.
// This is a safeguard, not a sandbox: root can remount. If the host does not allow it, the command
// runs unguarded.

import { quoteWord } from '../connection/quote.ts'
import type { ExecRequest } from './host.ts'

/**
 * /proc/self/mounts writes spaces as octal escapes, for which dash's %b needs a leading zero. A
 * mount that cannot be remounted is left as it is.
 */
const REMOUNT = String.raw`mount --make-rprivate / 2>/dev/null
while read -r _ m _; do
  m=$(printf '%s' "$m" | sed 's/\\/\\0/g')
  mount -o remount,bind,ro -- "$(printf '%b' "$m")" 2>/dev/null
done </proc/self/mounts
exec "$@"`

/** For `sh -c`, with the words of the program after it. */
export const GUARD = `if [ "$(id -u)" = 0 ] && unshare -m true 2>/dev/null
then exec unshare -m /bin/sh -c ${quoteWord(REMOUNT)} sh "$@"
else exec "$@"; fi`

/** The same request, guarded. */
export function readOnly(request: ExecRequest): ExecRequest {
  const { script, shell = '/bin/sh', argv, ...rest } = request
  const words = argv ?? [shell, '-c', script ?? '']
  return { ...rest, argv: ['/bin/sh', '-c', GUARD, 'sh', ...words] }
}
