// Tuning constants of the gossip protocol, with their formulas and trade-offs.

/** One probe (2 packets) per interval. A shorter one detects crashes sooner, with more traffic. */
export const PROBE_INTERVAL_MS = 1000
/**
 * If something else wakes the process once a second (a beat), probes slip by up to this much to
 * align with it. A wakeup with cold caches costs more than the work done in it (decision 0012).
 */
export const BEAT_LATE_MS = 100
/** How early a beat may run a timer. It exceeds the slip, so that the next beat is in range. */
export const BEAT_EARLY_MS = 2 * BEAT_LATE_MS
/**
 * When a probe's direct pings are sent. At 25 % loss all five fail once in 62 probes (0.4375^5).
 * With three indirect pings, each failing with probability 1 - 0.75^4, that is once in 190. A
 * second probe must then fail too.
 */
export const TRY_AT_MS: readonly number[] = [0, 110, 220, 330, 440]
/** When ping-reqs are sent. On a LAN most acks arrive long before. */
export const INDIRECT_AT_MS = 300
export const ASKED_TO_PING = 3
/**
 * Allows an indirect ack one round trip more than the last direct ping. It is scaled up when
 * measured round trips are slow.
 */
export const PROBE_TIMEOUT_MS = 700
/** An ack up to this late still shows that the member is alive. */
export const LATE_ANSWER_MS = 30_000
/** How long the receiver of a ping-req waits for the target before it sends a nack. */
export const HELP_TIMEOUT_MS = 350

/** The accusers needed to declare a member dead. A single one may itself be cut off. */
export const MIN_SUSPECTERS = 2
/** The expected number of members, cluster-wide, that probe a suspect to confirm an accusation. */
export const CONFIRMING_PROBERS = 6
/**
 * The minimum time from the first accusation to death. The accusation and its refutation must each
 * cross the cluster. With the two probes before it, that is 2.7 s of silence. A machine out of
 * memory stalls for 2 s, until Linux reclaims the killed process's memory (OOM_REAPER_DELAY).
 */
export const MIN_SUSPICION_MS = 1300
/**
 * The share of the suspicion timeout that a suspect still gets after the second accusation, since
 * the first may have been made across a partition. It is below `1 - PROBE_TIMEOUT_MS /
 * MIN_SUSPICION_MS`, so it does not delay a promptly confirmed crash.
 */
export const SECONDED_SHARE = 1 / 3
/** After this long with no peer to confirm, an accuser declares the suspect dead locally. */
export const LONE_SUSPICION_MS = 10_000
/** Another member's accusation is dropped if nobody confirms it within this time. */
export const SUSPICION_FORGOTTEN_MS = 15_000

/** Targets per broadcast round. With 4, two hops reach a cluster of 10. */
export const FANOUT = 4
/**
 * The first broadcast rounds after a statement arrives. Later ones are SPREAD_INTERVAL_MS apart.
 */
export const SPREAD_AT_MS: readonly number[] = [10, 40, 100]
export const SPREAD_INTERVAL_MS = 200
/** Transmissions per statement: memberlist's formula with a RetransmitMult of 4. */
export function spreadLimit(members: number): number {
  return 4 * Math.ceil(Math.log10(members + 1))
}
/**
 * The number of updates within BURST_MS that starts a burst. In a burst only a statement's
 * originator sends it, once, to BURST_FANOUT members, in batches that fill datagrams. Anti-entropy
 * delivers it to the rest.
 */
export function burstFrom(members: number): number {
  return 8 + Math.ceil(members / 25)
}
export const BURST_MS = 5000
/** For this long, a quarter of the threshold sustains a burst. */
export const BURST_GOES_ON_MS = 30_000
export const AFTER_BURST_MS = 20_000
/** How long a newcomer relies on a peer's report of a burst. By then it can detect one itself. */
export const REPORTED_BURST_MS = 10_000
/** The factor applied to the probe and reconnect intervals in a burst. */
export const BURST_PERIODS = 3
/**
 * The factor applied to probe timeouts in a burst. When all new nodes contact the same few
 * machines, replies take seconds, and retries would slow them further.
 */
export const BURST_SLOWNESS = 20
/** Up to this many nodes that start together can cause a burst, but still reply at normal speed. */
export const MAX_BURST_FAST = 12
export const BURST_FANOUT = 3
/**
 * A cluster of up to this size relays statements even in a burst, as any cluster does receipts. A
 * member stops relaying one when KNOWN_FROM others have sent it.
 */
export const BURST_FEW = 8
export const KNOWN_FROM = 3
/** The batching interval for broadcasts that may wait. */
export const STEP_MS = 250
/**
 * The limit on queued broadcasts. With one slot per subject and kind, cluster size bounds it too.
 */
export const MAX_SPREAD = 4096

/** Our view counts as stable after this long without a change. */
export const SYNC_AFTER_MS = 2000
/**
 * How long a node with a stable view waits before it syncs with a peer whose view differs. By then
 * the broadcast that explains the difference has arrived, unless it was lost.
 */
export const SYNC_DIFFERS_MS = 400
/**
 * The sync interval while updates keep arriving. Syncing sooner would duplicate broadcasts in
 * transit, which take longer in a larger cluster.
 */
export function syncLatestMs(members: number): number {
  return Math.max(3000, 30 * members)
}
/**
 * In a burst most updates arrive by anti-entropy. The sync interval is then this multiple of the
 * last response time, because all members may be overloaded.
 */
export const SYNC_BURST_ANSWERS = 30
/** The minimum sync interval in a burst. */
export function minSyncBurstMs(members: number): number {
  return Math.max(300, 10 * members)
}
/**
 * The maximum sync interval in a burst. It is short in a small cluster, which has little to send.
 */
export function maxSyncBurstMs(members: number): number {
  return members > MAX_BURST_FAST ? syncLatestMs(members) : 100 * members
}
/**
 * Caps the factor by which slow peers stretch the sync interval in a burst, since waiting delays
 * convergence. Without the cap, one of 100 nodes started on two cores lacked a member after 30 s.
 */
export const SYNC_BURST_SLOWNESS = 2
/**
 * In a burst, a node syncs after this long without updates. Its peers may have finished, and it
 * would otherwise notice only seconds later.
 */
export const SYNC_QUIET_MS = 1000
export const SYNC_INTERVAL_MS = 1000
/** The initial delay between sync rounds that keep finding differences. */
export const SYNC_AGAIN_MS = 100
/** The timeout for requested statements. */
export const SYNC_PATIENCE_MS = 2000
/** The limit on datagrams per reply: half the default receive buffer of Linux (208 KiB). */
export const MAX_ANSWER_DATAGRAMS = 64
/**
 * A member's reply budget in datagrams, given the number of stored statements. It covers the four
 * pulls that follow one id list (IDS_AT_ONCE), plus about three copies of all state, at three or
 * more statements per datagram. A newcomer with a single peer and heavy loss therefore never waits,
 * while a flood of requests costs `(256 + held) / 60` datagrams a second.
 */
export function maxAnswers(held: number): number {
  return 4 * MAX_ANSWER_DATAGRAMS + held
}
/** The time in which an empty reply budget refills. */
export const ANSWERS_REFILL_MS = 60_000

/** The interval between rounds of reconnecting to dead members, hints and cached peers. */
export const HEAL_INTERVAL_MS = 1000
/** Reconnect attempts per second, cluster-wide: enough to heal a partition in a second or two. */
export const HEAL_CONTACTS = 3
/** For this many rounds, a node without peers backs off: it tries only in rounds 1, 2, 4, 8 ... */
export const NEWCOMER_ROUNDS = 32
/**
 * How long a dead member stays in the table. After that, a returning node must make contact itself.
 * Gossip about it is ignored for as long again, because peers may have been suspended.
 */
export const DEAD_REMEMBERED_MS = 24 * 3600 * 1000
/**
 * Beyond this limit the oldest tombstone is dropped, and gossip about its node is accepted again.
 */
export const MAX_TOMBSTONES = 4096
/** The minimum interval between hellos to a forgotten node that a peer still lists. */
export const ASK_FORGOTTEN_MS = 10_000

/** A timer that fires later than this means that the process stalled. */
export const GAP_MS = 2000
/** After a stall, this node accuses nobody for this long. */
export const STALL_GRACE_MS = 2 * PROBE_INTERVAL_MS

/** A node that died alone and returns within this time goes on probation: its link is unstable. */
export const FLAP_DEAD_MS = 30_000
/**
 * How long a flapping node must stay up to be reported alive. Covers a gray failure of 20 s on and
 * 20 s off, plus the time to detect the next outage.
 */
export const PROBATION_MS = 30_000

/** Beacons after the start or on a new interface, then every BEACON_INTERVAL_MS. */
export const BEACON_AT_MS: readonly number[] = [0, 1000, 3000, 7000]
export const BEACON_INTERVAL_MS = 30_000
/** A node skips its beacon if this many other nodes have sent one during the interval. */
export const BEACONS_ENOUGH = 3

/** Nodes that are not admitted yet and may send statements. */
export const MAX_PENDING = 512
/** The limit on receipts that wait for other statements. It is more than one reply can carry. */
export const MAX_EARLY = 1024
export const MAX_MEMBERS = 16_384
/** An epoch of a pair key ends after this time, or 2^32 - 1 datagrams. */
export const EPOCH_MS = 24 * 3600 * 1000
/** How long the previous epoch is accepted after the next has begun. */
export const EPOCH_GRACE_MS = 60_000
