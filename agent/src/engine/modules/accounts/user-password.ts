// The password of an account and its lock, which share one field of the shadow file: a lock is an
// exclamation mark before the hash.
import { quoteWord, quoteWords } from '../../connection/quote.ts'

interface PasswordParams {
  readonly name: string
  readonly password?: string | undefined
  readonly update_password: 'always' | 'on_create'
  readonly password_lock?: boolean | undefined
}

export interface PasswordPlan {
  /** The field afterwards; undefined where it may not be read. */
  readonly field: string | undefined
  readonly lines: readonly string[]
}

/** What useradd gives a new account: locked, and without a hash. */
export const NO_PASSWORD = '!'

const hashOf = (field: string): string => field.replace(/^!+/, '')
const isLocked = (field: string | undefined): boolean => field?.startsWith('!') === true

/** `now` is the field of an existing account. A lock stays until the hash changes or it is lifted. */
export function planPassword(
  params: PasswordParams,
  now: string | undefined,
  isNew: boolean,
): PasswordPlan {
  const { name, password_lock: lock } = params
  const password = isNew || params.update_password === 'always' ? params.password : undefined
  if (password !== undefined && (isNew || now === undefined || hashOf(now) !== hashOf(password))) {
    // Hash and lock are set in one step, so the new password never works on a locked account.
    const field = withLock(password, lock)
    // printf is the shell's own: the hash stands in no process's arguments.
    return { field, lines: [`printf '%s\\n' ${quoteWord(`${name}:${field}`)} | chpasswd -e`] }
  }
  const wanted = lock ?? (isLocked(password) ? true : undefined)
  const usermod = quoteWords(['usermod', wanted === true ? '-L' : '-U', '--', name])
  if (now === undefined) return { field: now, lines: wanted === true ? [usermod] : [] }
  const field = withLock(now, wanted)
  // Each call adds or removes one mark.
  return { field, lines: Array(Math.abs(field.length - now.length)).fill(usermod) }
}

/** A field without a hash stays locked: an empty one would admit anybody. */
function withLock(field: string, lock: boolean | undefined): string {
  if (lock === true) return isLocked(field) ? field : `!${field}`
  return lock === false && hashOf(field) !== '' ? hashOf(field) : field
}

/** The formats of crypt(5), with their lengths where those are fixed, and marks of no password. */
const HASH =
  /^(?:\**|[./\w]{13}|\$1\$.*\$[./\w]{22}|\$5\$.*\$[./\w]{43}|\$6\$.*\$[./\w]{86}|\$(?![156]\$).*\$[./\w]+)$/

export function passwordWarnings(params: PasswordParams, after: string | undefined): string[] {
  const warnings: string[] = []
  if (params.password !== undefined && !HASH.test(hashOf(params.password))) {
    warnings.push('password does not look like a hash; make one with the filter password_hash')
  }
  if (params.password_lock === false && isLocked(after)) {
    warnings.push(`${params.name} stays locked, because it has no password`)
  }
  return warnings
}
