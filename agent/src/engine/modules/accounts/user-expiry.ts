// The expiry of an account and its password: fields of the shadow file.

import { quoteWords } from '../../connection/quote.ts'
import type { Change } from '../../host/change.ts'
import type { Aging, UserState } from '../../host/host.ts'

interface AgingParams {
  readonly name: string
  readonly expires?: number | undefined
  readonly password_expire_max?: number | undefined
  readonly password_expire_min?: number | undefined
  readonly password_expire_warn?: number | undefined
  readonly password_expire_account_disable?: number | undefined
}

const DAY_SECONDS = 86_400
/** The end of the year 9999. */
export const MAX_EXPIRES_SECONDS = 253_402_300_799

/** What has to be set once the account is there. */
export function planAging(
  params: AgingParams,
  before: UserState | null,
  account: UserState,
): Change[] {
  const now: Aging = before?.aging ?? {}
  const words: string[] = []
  // A new account's fields are the host's defaults, and an old one may have no shadow entry yet.
  const isRead = before?.password !== undefined
  const set = (flag: string, desired: number | undefined, field: number | undefined): void => {
    if (desired === undefined || (isRead && desired === (field ?? -1))) return
    words.push(flag, String(desired))
  }
  if (params.expires !== undefined && (!isRead || expiryDay(params.expires) !== now.expires)) {
    words.push('-E', params.expires < 0 ? '-1' : dayText(params.expires))
  }
  set('-m', params.password_expire_min, now.min)
  set('-M', params.password_expire_max, now.max)
  set('-W', params.password_expire_warn, now.warn)
  set('-I', params.password_expire_account_disable, now.inactive)
  if (words.length === 0) return []
  const state = { ...account, aging: agingAfter(params, now) }
  return [
    {
      summary: `set when the account ${params.name} ends`,
      script: quoteWords(['chage', ...words, '--', params.name]),
      effects: [{ kind: 'user', name: params.name, state }],
    },
  ]
}

function agingAfter(params: AgingParams, now: Aging): Aging {
  return {
    expires: params.expires === undefined ? now.expires : expiryDay(params.expires),
    min: params.password_expire_min ?? now.min,
    max: params.password_expire_max ?? now.max,
    warn: params.password_expire_warn ?? now.warn,
    inactive: params.password_expire_account_disable ?? now.inactive,
  }
}

/** Days since 1970; undefined is never. */
function expiryDay(seconds: number): number | undefined {
  return seconds < 0 ? undefined : Math.floor(seconds / DAY_SECONDS)
}

function dayText(seconds: number): string {
  return new Date(seconds * 1000).toISOString().slice(0, 10)
}
