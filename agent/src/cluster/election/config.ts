// Tuning constants of elections, with their formulas and trade-offs.

/**
 * After renewing a lease, a voter votes for nobody else for this long, by its own clock. A shorter
 * lease gives faster failover and costs more datagrams.
 */
export const LEASE_MS = 3000
/**
 * While members answer slowly, a voter extends LEASE_MS by up to this factor. That is always safe,
 * because the holder's own HOLD_MS stays the same.
 */
export const MAX_LEASE_SLOWNESS = 4
/**
 * How long the holder relies on its lease, counted from sending the request. It tolerates clock
 * rates that are off by 10 % each way: 2,400 / 0.9 is still less than 3,000 / 1.1.
 */
export const HOLD_MS = 0.8 * LEASE_MS
/** Two renewals fail before a lease is lost. */
export const RENEW_MS = 1000
/** Delays between retries to a silent voter. At 25 % loss, one in 12 misses all three attempts. */
export const AGAIN_AFTER_MS: readonly number[] = [150, 200]
/** A round that has no majority after this time has failed. */
export const ROUND_MS = 600

/** The delay between candidates, which stand in order of rank. */
export const STAND_STEP_MS = 150
/** The cap on the random backoff after a failed round, which breaks repeated split votes. */
export const MAX_BACKOFF_MS = 2000
/** How often a vacant role is checked. */
export const VACANCY_CHECK_MS = 1000
/** By then every candidate was prompted twice, so probably no node has the role's files. */
export const hopelessAfterChecks = (candidates: number): number => 10 + 2 * candidates
/** After that, only one check in this many sends prompts, which cost a message from every voter. */
export const HOPELESS_CHECKS = 16
/** A node whose lease expired is skipped for this long, unless it is the only candidate. */
export const LOSER_BACKOFF_MS = 10_000

/** Uptime counts towards rank in these steps, so that a restart lowers it but jitter does not. */
export const UPTIME_STEPS_MS: readonly number[] = [60_000, 600_000]

/** A candidate must outrank the coordinator for this long before the role is handed to it. */
export const BETTER_FOR_MS = 60_000
/** A coordinator holds its role for at least this long before it yields to a better candidate. */
export const MIN_LEADERSHIP_MS = 600_000
/** A coordinator hands over a role that it cannot run for this long. New bundles arrive sooner. */
export const MAX_UNABLE_MS = 10_000
/** How long voters reserve a role for the successor that its coordinator named. */
export const SUCCESSOR_MS = 1000

/** A voter that is absent for this long is replaced. */
export const REPLACE_AFTER_MS = 10_000
/**
 * The joint phase, from the majorities' consent to a new voter set until it replaces the old. Any
 * lease still valid by then was renewed by both sets, because this exceeds LEASE_MS even on a clock
 * that is 10 % fast.
 */
export const JOINT_PHASE_MS = 3400
/**
 * How long a leaving voter waits to be replaced. That normally takes about 6 s, but a coordinator
 * that loses its lease meanwhile may have to back off and be elected again.
 */
export const LEAVE_LATEST_MS = 30_000
/**
 * Voters are chosen once membership has been stable for this long, multiplied by the slowness.
 * Otherwise a hundred nodes starting on a few processors would each form a cluster, and the load of
 * all those elections would keep them from merging.
 */
export const QUIET_MS = 3000
export const MAX_QUIET_SLOWNESS = 10
/** How long the first voter set waits for the number of members that the seed expects. */
export const GENESIS_LATEST_MS = 30_000
/** After consenting to a first voter set, a node consents to no other for this long. */
export const GENESIS_PATIENCE_MS = 5000

/**
 * Limits term jumps. A voter accepts twice this much above the highest term it knows, plus this
 * much per second since its last vote. Even under attack, 2^48 terms last a hundred years.
 */
export const MAX_TERM_LEAP = 2 ** 16
/** After a vote, the candidate has this long to take its lease before another can get a vote. */
export const TAKE_MS = 300
/** A candidate that got a vote but took no lease gets no vote in another term for this long. */
export const VOTE_AGAIN_MS = 2000
/** The minimum interval between term increases that peers can force on a coordinator. */
export const RAISE_AGAIN_MS = 10_000

/**
 * Absent voters keep their seats rather than the set falling below this size. A room that is
 * switched off one machine at a time would otherwise end with one voter, and need it to start.
 */
export const MIN_VOTERS_KEPT = 3

/** The size of the voter set. One voter tolerates no failure, and five tolerate any two. */
export function votersFor(candidates: number): number {
  if (candidates < 3) return 1
  if (candidates < 5) return 3
  if (candidates < 20) return 5
  return candidates < 100 ? 7 : 9
}
