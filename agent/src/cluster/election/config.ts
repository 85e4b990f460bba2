// What elections are tuned by. Each constant tells its formula and what it trades. Not here: bounds
// of the wire format (wire/).

/**
 * A voter that has renewed a lease votes for nobody else for so long, by its own clock. A shorter
 * one finds a new coordinator sooner and costs more datagrams.
 */
export const LEASE_MS = 3000
/**
 * While members answer slowly, a voter reserves the role for its holder up to so many times longer.
 * That is always safe, as the holder's own HOLD_MS stays the same.
 */
export const LEASE_SLOWNESS_MOST = 4
/**
 * So long the holder believes its lease, from when it asked. With clocks whose rates differ by a
 * tenth each way, 2,400 / 0.9 is still less than 3,000 / 1.1.
 */
export const HOLD_MS = 0.8 * LEASE_MS
/** Two renewals fail before a lease is lost. */
export const RENEW_MS = 1000
/** Who has not answered is asked again after each of these: at 25 % loss one in 12 stays silent. */
export const AGAIN_AFTER_MS: readonly number[] = [150, 200]
/** A round that has no majority after this time has failed. */
export const ROUND_MS = 600

/** The best candidate stands first, the next so much later. */
export const STAND_STEP_MS = 150
/**
 * Who has failed waits up to so much longer each time, so that two do not fail each other for ever.
 */
export const BACK_OFF_MOST_MS = 2000
/** While a role has nobody this is how often it is looked at. */
export const VACANCY_CHECK_MS = 1000
/** Once every candidate was called upon twice nobody can do the role, as its files are nowhere: */
export const hopelessAfterChecks = (candidates: number): number => 10 + 2 * candidates
/** then only one look in so many tells others, as each costs a message of every voter. */
export const HOPELESS_CHECKS = 16
/** Whose lease has run out is no candidate for so long, unless there is no other. */
export const LOSER_BACKOFF_MS = 10_000

/** Time in office of a member as it counts for its rank: restarts cost a place, jitter does not. */
export const UPTIME_STEPS_MS: readonly number[] = [60_000, 600_000]

/** A better candidate gets the role when it was the better one so long, */
export const BETTER_FOR_MS = 60_000
/** and not sooner than this after the coordinator began. */
export const LEADERSHIP_LEAST_MS = 600_000
/** A coordinator that cannot do its role for so long gives it away; a new bundle is here sooner. */
export const UNABLE_MOST_MS = 10_000
/** The successor that a coordinator names has so long before others stand. */
export const SUCCESSOR_MS = 1000

/** A voter that is gone so long loses its voice to another. */
export const REPLACE_AFTER_MS = 10_000
/**
 * From the agreement of a majority to a new set until it counts alone. All leases that are good
 * then were renewed since, and so by both sets: more than LEASE_MS by a clock that is a tenth too
 * fast.
 */
export const SETTLE_MS = 3400
/**
 * Who leaves waits so long at most for voters without it, which takes some 6 s: a coordinator that
 * loses its lease meanwhile may rest first, and is then elected again.
 */
export const LEAVE_LATEST_MS = 30_000
/**
 * Voters are chosen when the members were the same for so long, and for so many times longer as
 * members take to answer: a hundred that start on few processors would each begin alone, and the
 * elections of all these clusters keep them from meeting.
 */
export const QUIET_MS = 3000
export const QUIET_SLOWNESS_MOST = 10
/** Fewer members than the seed expects wait so long for the others. */
export const GENESIS_LATEST_MS = 30_000
/** Who has agreed to a first set agrees to another only after this. */
export const GENESIS_PATIENCE_MS = 5000

/**
 * A voter votes for terms up to so much above what it knows, and as much again for each second
 * since its last vote: 2^48 terms last for a hundred years, whoever wants to use them up.
 */
export const TERM_LEAP_MOST = 2 ** 16
/** So long a candidate that was voted for has to take its lease before another gets the vote, */
export const TAKE_MS = 300
/** and so long after that it gets no vote in another term. */
export const VOTE_AGAIN_MS = 2000
/** A coordinator goes to a higher term at once when it must, but not sooner than this again. */
export const RAISE_AGAIN_MS = 10_000

/** A set of one voter cannot outlive it; of five, any two may be gone at a time. */
export function votersFor(candidates: number): number {
  if (candidates < 3) return 1
  if (candidates < 5) return 3
  if (candidates < 20) return 5
  return candidates < 100 ? 7 : 9
}
