// Lets root read files with the rights of another account.
import { accountName } from './env.ts'
import { fileKind } from './files.ts'
import { runNow } from './process.ts'

export interface Account {
  readonly name: string
  readonly uid: number
  /** The primary group is first. */
  readonly groups: readonly number[]
}

const LOOKUP_TIMEOUT_MS = 30_000
const SETPRIV = '/usr/bin/setpriv'

/** Undefined if no account has this uid, or if this system cannot switch to it. */
export function accountOf(uid: number): Account | undefined {
  const { code, stdout } = runNow(['id', '-G', String(uid)], { timeoutMs: LOOKUP_TIMEOUT_MS })
  if (code !== 0 || fileKind(SETPRIV) === undefined) return undefined
  return { name: accountName(uid), uid, groups: stdout.trim().split(' ').map(Number) }
}

/** Use it for every program that `asAccount` may start, which could otherwise become root again. */
export function withCurrentRights(argv: readonly [string, ...string[]]): [string, ...string[]] {
  const [uid, gid] = [process.geteuid?.(), process.getegid?.()]
  if (uid === process.getuid?.()) return [...argv]
  return [SETPRIV, `--reuid=${uid}`, `--regid=${gid}`, '--keep-groups', '--reset-env', ...argv]
}

/** The rights are those of the whole process, so `work` must be synchronous. */
export function asAccount<T>({ uid, groups }: Account, work: () => T): T {
  const [ownGroup = 0, ownGroups = []] = [process.getegid?.(), process.getgroups?.()]
  try {
    process.setgroups?.(groups)
    process.setegid?.(groups[0] ?? uid)
    process.seteuid?.(uid)
    return work()
  } finally {
    process.seteuid?.(0)
    process.setegid?.(ownGroup)
    process.setgroups?.(ownGroups)
  }
}
