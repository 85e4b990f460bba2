// Options of the host lock: how this run identifies itself, and how long it waits for a host that
// another run holds.

import { systemClock } from '../../shared/sys/clock.ts'
import { hostName, userName } from '../../shared/sys/env.ts'
import { randomToken } from '../../shared/sys/random.ts'
import type { HostLockRequest } from '../connection/host-lock.ts'
import type { Journal } from '../journal/journal.ts'
import type { CommandContext } from './context.ts'
import { type Flags, wholeNumber } from './run-flags.ts'

/** `journal`: that of the run, where it has one. */
export function leaseOf(
  flags: Flags,
  context: CommandContext,
  journal: Pick<Journal, 'run' | 'stamps'> | undefined,
): HostLockRequest | undefined {
  if (context.stateFolder === undefined || flags.lease === false) return undefined
  return {
    run: journal?.run ?? `${systemClock.wall()}`,
    process: randomToken(4),
    turn: journal?.stamps.length ?? 1,
    who: `${userName()}@${hostName()}`.replaceAll(/[^\w.@-]/g, '_'),
    since: new Date(systemClock.wall()).toISOString(),
    waitSeconds: wholeNumber('--wait-lease', flags.waitLease) ?? 0,
    ...(flags.leaseFolder === undefined ? {} : { folder: flags.leaseFolder }),
  }
}
