// The host lock: one run holds a host at a time. It is a kernel file lock held by the run's shell
// on the host, so it is released however the shell exits, and needs no cleanup. It is acquired in
// the same round trip as the shell's first request.
import { ClusterError } from '../../shared/errors.ts'
import { quoteWord } from './quote.ts'
import type { ShellAnswer } from './shell.ts'
import { endSession } from './shell-preamble.ts'

/** The shell holds the lock's descriptor; this closes it for child processes. */
export const LEASE_CLOSED = '9>&-'

/**
 * The shell of a run that has just ended goes within this, and a run's second shell on a host sees
 * within it that the first has the lease.
 */
const LEAVE_SECONDS = 2

export interface HostLockRequest {
  /** The run, and the process that runs it. */
  readonly run: string
  readonly process: string
  /**
   * How many processes have run it, with this one. What an earlier one has left is taken over; it
   * may itself still wait for the host, and ends nothing of a later one.
   */
  readonly turn: number
  /** `alice@laptop`, for those who find the host held. */
  readonly who: string
  /** When the run began. */
  readonly since: string
  readonly waitSeconds: number
  /** Where the file lies for root, instead of a folder that only root may write. */
  readonly folder?: string
}

/** How long taking a lease may last, beyond what a question takes. */
export function leaseLimitMs(request: HostLockRequest): number {
  return (LEAVE_SECONDS + request.waitSeconds) * 1000
}

/**
 * A second shell of the run waits behind the first, in the background and for as long as that
 * lives: when the first goes, the lease is the second's at once, before anybody else's.
 */
function follow(holder: string, words: string): string {
  const note = `echo ${holder} $cos_i ${words} >"$cos_lease"`
  return `( ( flock 9 && ${note} ) </dev/null >/dev/null 2>&1 & )`
}

/**
 * Answers `held`, `none` where the host cannot lock, or `busy` and who holds it. /run/lock would
 * not do for root: on many systems anybody may write there, and could hold the host for ever.
 */
export function leaseScript(request: HostLockRequest, isFollowing = true): string {
  const holder = `${request.run}.${request.turn}-${request.process}`
  const folder = quoteWord(request.folder ?? '/run/cluster-os')
  const words = quoteWord(`${request.who} since ${request.since}`)
  const tries = Math.ceil(leaseLimitMs(request) / 100)
  return [
    `cos_lease="$HOME/.cluster-os.lease"`,
    // The owner of both is root, which spares starting `id`.
    `! { [ -O / -a -O /etc/passwd ] || [ "$(id -u)" = 0 ]; } 2>&- || { cos_lease=${folder}/lease`,
    `[ -d ${folder} ] || mkdir -p -m 755 ${folder} 2>/dev/null; }`,
    `if ! command -v flock >/dev/null || ! true 2>/dev/null >>"$cos_lease"; then echo none; else`,
    `exec 9<>"$cos_lease"; read -r cos_l </proc/$$/stat; cos_l=\${cos_l##*) }; set -- $cos_l; cos_i=$4`,
    'cos_n=0; while :; do',
    `if flock -n 9; then echo ${holder} $cos_i ${words} >"$cos_lease"; echo held; break; fi`,
    `cos_h=; read -r cos_h cos_s cos_w <"$cos_lease"; case $cos_h in`,
    `${holder}) ${isFollowing ? follow(holder, words) : ':'}; echo held; break;;`,
    `${request.run}.*) cos_t=\${cos_h##*.}; if [ "\${cos_t%%-*}" -lt ${request.turn} ] 2>&-; then`,
    `case $cos_s in ''|*[!0-9]*) ;; *) ${endSession('$cos_s', 1)};; esac; else cos_n=${tries}; fi;; esac`,
    `if [ $cos_n -ge ${tries} ]; then echo "busy $cos_h $cos_w"; break; fi`,
    'cos_n=$((cos_n+1)); sleep 0.1; done; fi',
  ].join('\n')
}

/** Whether the host is held; LEASE names who holds it instead. */
export function checkHostLock(answer: ShellAnswer): boolean {
  const [word = '', ...holder] = answer.stdout.toString('utf8').trim().split(' ')
  if (word === 'held') return true
  if (word !== 'busy') return false
  const [id = '', ...words] = holder
  const run = id.replace(/\.[^.]*$/, '')
  throw new ClusterError('LEASE', `the host is held by the run ${run} of ${words.join(' ')}`, {
    hint:
      'if it is still running, --wait-lease SECONDS waits for it; if it was killed, ' +
      'cluster-os resume ends its processes and continues it',
  })
}
