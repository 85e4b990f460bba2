// A lower bound on the current time, from signed dates, so that setting a clock back does not
// revive an expired seed. Each signer's influence is capped, so that one wrong clock cannot make
// all seeds appear expired.
import type { Chains } from './chains.ts'
import type { Revocations } from './revocations.ts'
import type { SeedQuota } from './seed-quota.ts'

/**
 * How far the root may advance the bound beyond other signers' dates. The root key is rarely used
 * and cannot be revoked. With this cap, a wrong year only costs each seed one day.
 */
const MAX_ROOT_S = 86_400

/**
 * In seconds since 1970, the latest of:
 * - the second newest date signed by members, so that no single member can advance it;
 * - each operator's dates, capped at the expiry of its certificate;
 * - the root's dates, capped at a day after those or after the start of the newest seed.
 */
export function newestDate(chains: Chains, revocations: Revocations, counting: SeedQuota): number {
  const signers = [...revocations.newestDates()].map(([name, date]) => {
    const key = new Uint8Array(Buffer.from(name, 'hex'))
    return { date, isRoot: chains.isRoot(key), end: chains.operatorEnd(key) }
  })
  const ofOperators = signers
    .filter(({ isRoot }) => !isRoot)
    .map(({ date, end }) => Math.min(date, end))
  const others = Math.max(counting.newestDate(), ...ofOperators)
  const most = Math.max(others, chains.latestNotBefore) + MAX_ROOT_S
  const ofRoot = signers.filter(({ isRoot }) => isRoot).map(({ date }) => Math.min(date, most))
  return Math.max(others, ...ofRoot)
}
