// Changes the voter set by joint consensus. The coordinator of the `voters` role proposes the next
// set, and majorities of the old and new sets consent. After a joint phase, in which leases need
// both, the new set takes over. The best candidate proposes the first set once membership is
// stable.
import type { ConsentMessage } from '../protocol/election.ts'
import { keyOf, type NodeId } from '../protocol/encoding/node-id.ts'
import { consentBytes, NONE, type VoterSet } from '../protocol/mandate.ts'
import { makeStatement, type VotersStatement } from '../protocol/statement.ts'
import {
  GENESIS_LATEST_MS,
  GENESIS_PATIENCE_MS,
  JOINT_PHASE_MS,
  MAX_QUIET_SLOWNESS,
  MIN_VOTERS_KEPT,
  QUIET_MS,
  REPLACE_AFTER_MS,
  VACANCY_CHECK_MS,
  votersFor,
} from './config.ts'
import { hasMajority, type KnownSet, known, voterIndexOf } from './quorum.ts'
import type { Runtime } from './runtime.ts'
import type { VoterSets } from './voter-set.ts'

/** The role whose coordinator proposes voter sets. */
export const VOTERS = 'voters'

export interface ReconfigurationPort {
  readonly voterSets: VoterSets
  /** The number of members that the seed expects. */
  readonly expected: number
  /** The term of the `voters` role, if this node holds it. */
  term(): number | undefined
  propose(to: NodeId, proposal: VotersStatement): void
  /** The highest term that this node has voted in, over all roles. */
  highest(): number
  /** Seeks re-election in a term higher than `above`. */
  raise(above: number): void
}

interface Proposal {
  readonly statement: VotersStatement
  readonly set: KnownSet
  readonly before: KnownSet | undefined
  readonly consents: Map<NodeId, Uint8Array>
  readonly beganMs: number
  /** When both majorities had consented. */
  agreedMs: number | undefined
}

export class Reconfiguration {
  readonly #runtime: Runtime
  readonly #port: ReconfigurationPort
  readonly #startMs: number
  #changedMs: number
  /** Voters that are about to leave, and until when they are excluded from proposals. */
  readonly #leaving = new Map<NodeId, number>()
  #proposal: Proposal | undefined

  constructor(runtime: Runtime, port: ReconfigurationPort) {
    this.#runtime = runtime
    this.#port = port
    this.#startMs = runtime.moment.nowMs
    this.#changedMs = this.#startMs
  }

  /** Call when the candidates or their health have changed. */
  membersChanged(): void {
    this.#changedMs = this.#runtime.moment.nowMs
    this.look()
  }

  /** Notes that a voter wants to leave. It repeats the request until it has been replaced. */
  resigned(voter: NodeId): void {
    if (this.#port.term() === undefined) return
    this.#leaving.set(voter, this.#runtime.moment.nowMs + REPLACE_AFTER_MS)
  }

  /** Checks periodically while there is no voter set or this node coordinates the voters. */
  look(): void {
    const { timers, moment } = this.#runtime
    const { current } = this.#port.voterSets
    const isOurs = current === undefined || this.#port.term() !== undefined
    if (!isOurs) return timers.cancel('reform')
    timers.set('reform', moment.nowMs + VACANCY_CHECK_MS, () => this.look())
    if (current === undefined) this.#lookAtFirst()
    else this.#lookAtNext(current)
  }

  /** Proposes the first voter set, even in a cluster of one node. */
  #lookAtFirst(): void {
    const { peers, moment, self } = this.#runtime
    const { nowMs } = moment
    if (this.#isUnderWay(0)) return
    const candidates = peers.candidates(VOTERS, nowMs)
    const place = candidates.indexOf(self)
    const isQuiet = this.#isQuiet(place * GENESIS_PATIENCE_MS)
    const areThere = [...peers.all()].filter(({ isHere }) => isHere).length >= this.#port.expected
    if (place < 0 || !isQuiet) return
    if (!areThere && nowMs - this.#startMs < GENESIS_LATEST_MS) return
    const voters = candidates.slice(0, votersFor(candidates.length)).toSorted()
    this.#propose({ genesis: NONE, version: 1, previous: NONE, voters }, undefined, 0)
  }

  #lookAtNext(current: KnownSet): void {
    const term = this.#port.term()
    const { successor } = this.#port.voterSets
    if (term === undefined || this.#isUnderWay(term)) return
    // A proposal from an earlier term may already have a majority, so it must be completed.
    const isBegun = successor?.version === current.version + 1
    const voters = isBegun ? successor.voters : this.#next(current.voters)
    if (voters === undefined) return
    // The proposal's term must cover all terms used so far, which the new voters may not know.
    const highest = this.#port.highest()
    if (term < highest) return this.#port.raise(highest)
    const { history: genesis, digest: previous } = current
    this.#propose({ genesis, version: current.version + 1, previous, voters }, current, term)
  }

  /** Keeps present voters, replaces absent ones by rank, and resizes. Undefined: no change now. */
  #next(voters: readonly NodeId[]): readonly NodeId[] | undefined {
    const { peers, moment } = this.#runtime
    const { nowMs } = moment
    for (const [id, untilMs] of this.#leaving) if (untilMs <= nowMs) this.#leaving.delete(id)
    const candidates = peers.candidates(VOTERS, nowMs).filter((id) => !this.#leaving.has(id))
    const staying = voters.filter(
      (id) => peers.isEligible(id) && peers.get(id)?.hasLeft !== true && !this.#leaving.has(id),
    )
    // A lone candidate becomes the only voter when others leave, but never when they are absent.
    if (candidates.length < 2 && staying.length === voters.length) return undefined
    const absent = staying.filter((id) => !candidates.includes(id))
    const isRecent = (id: NodeId): boolean =>
      nowMs - (peers.get(id)?.sinceMs ?? 0) < REPLACE_AFTER_MS
    // When the set shrinks, the better-ranked voters stay.
    const order = [
      ...candidates.filter((id) => staying.includes(id)),
      ...absent.filter(isRecent),
      ...candidates.filter((id) => !staying.includes(id)),
      ...absent.filter((id) => !isRecent(id)),
    ]
    const canKeep = candidates.length >= 2 && order.length >= MIN_VOTERS_KEPT
    const wanted = Math.max(votersFor(candidates.length), canKeep ? MIN_VOTERS_KEPT : 1)
    const chosen = order.slice(0, wanted)
    if (chosen.length < wanted || !hasMajority(chosen, new Set(candidates))) return undefined
    const isSame = chosen.length === voters.length && chosen.every((id) => voters.includes(id))
    // Wait for stable membership, so that many joins and departures cause a single change.
    return isSame || !this.#isQuiet() ? undefined : chosen.toSorted()
  }

  /** Whether membership has been stable for the quiet period plus `longerMs`. */
  #isQuiet(longerMs = 0): boolean {
    const { nowMs, slowness } = this.#runtime.moment
    const minMs = QUIET_MS * Math.min(slowness, MAX_QUIET_SLOWNESS)
    return nowMs - this.#changedMs >= minMs + longerMs
  }

  #propose(set: VoterSet, before: KnownSet | undefined, term: number): void {
    const { moment, self, signer, suite } = this.#runtime
    const body = { ...set, term, proposer: self, consents: [] }
    const statement = makeStatement('voters', body, signer, suite)
    this.#proposal = {
      statement,
      set: known(set, suite),
      before,
      consents: new Map(),
      beganMs: moment.nowMs,
      agreedMs: undefined,
    }
    this.#tell(this.#proposal)
  }

  /**
   * Resends the open proposal, or drops it if it is obsolete. Returns whether one is still open.
   */
  #isUnderWay(term: number): boolean {
    const proposal = this.#proposal
    if (proposal === undefined) return false
    const { nowMs } = this.#runtime.moment
    const isCurrent = proposal.before?.digest === this.#port.voterSets.current?.digest
    const isOld = proposal.agreedMs === undefined && nowMs - proposal.beganMs > GENESIS_PATIENCE_MS
    // One proposal per term, or two could each collect consents. A retry needs a new term.
    const isFirst = proposal.before === undefined
    // After the first consent, elections use higher terms, and their voters reject this proposal.
    const highest = this.#port.highest()
    const isLate = proposal.agreedMs === undefined && term < highest
    if ((isOld || isLate) && !isFirst) this.#port.raise(Math.max(term, highest))
    if (!isCurrent || proposal.statement.body.term !== term || (isOld && isFirst)) {
      this.#proposal = undefined
      return false
    }
    this.#tell(proposal)
    this.#finishIfSettled(proposal)
    return true
  }

  /**
   * Requests consents, from the incoming voters first. A consent takes effect at once, so if the
   * incoming voters had died unnoticed, no election could succeed. The current voters and this node
   * are asked only when their consents would complete a majority of the new set.
   */
  #tell(proposal: Proposal): void {
    const { self } = this.#runtime
    const { statement, set, before, consents } = proposal
    const voters = before?.voters ?? []
    const last = new Set([...voters, self])
    const isSafe =
      before === undefined || hasMajority(set.voters, new Set([...last, ...consents.keys()]))
    for (const id of new Set([...set.voters, ...voters])) {
      if (consents.has(id) || (last.has(id) && !isSafe)) continue
      if (id !== self) this.#port.propose(id, statement)
      else {
        const consent = this.#port.voterSets.consider(statement)
        if (consent !== undefined) this.#agree(proposal, self, consent.signature)
      }
    }
  }

  consented(from: NodeId, { set, term, signature }: ConsentMessage): void {
    const proposal = this.#proposal
    if (proposal?.set.digest !== set || proposal.statement.body.term !== term) return
    const { suite, signer } = this.#runtime
    const bytes = consentBytes(set, term, signer.clusterId)
    if (proposal.consents.has(from) || !suite.verify(keyOf(from), bytes, signature)) return
    this.#agree(proposal, from, signature)
    // The current voters may have been waiting for this consent, so ask them now.
    if (proposal.agreedMs === undefined) this.#tell(proposal)
  }

  #agree(proposal: Proposal, id: NodeId, signature: Uint8Array): void {
    const { set, before, consents } = proposal
    consents.set(id, signature)
    const ids = new Set(consents.keys())
    const isEnough =
      hasMajority(set.voters, ids) && (before === undefined || hasMajority(before.voters, ids))
    if (!isEnough || proposal.agreedMs !== undefined) return
    proposal.agreedMs = this.#runtime.moment.nowMs
    this.#finishIfSettled(proposal)
  }

  /**
   * Commits the set once all leases granted by the old set alone have expired, if there was one.
   */
  #finishIfSettled(proposal: Proposal): void {
    const { timers, moment, signer, suite } = this.#runtime
    const { agreedMs, before, set, statement, consents } = proposal
    if (agreedMs === undefined || this.#proposal !== proposal) return
    const atMs = before === undefined ? agreedMs : agreedMs + JOINT_PHASE_MS
    if (moment.nowMs < atMs) {
      return timers.set('settle', atMs, () => this.#finishIfSettled(proposal))
    }
    this.#proposal = undefined
    const needed = new Map([
      ...majority(set.voters, consents),
      ...majority(before?.voters ?? [], consents),
    ])
    const list = [...needed].map(([id, signature]) => ({
      voter: voterIndexOf(id, set, before),
      signature,
    }))
    const body = { ...statement.body, consents: list }
    this.#port.voterSets.take(makeStatement('voters', body, signer, suite), undefined)
  }
}

function majority(
  voters: readonly NodeId[],
  consents: ReadonlyMap<NodeId, Uint8Array>,
): [NodeId, Uint8Array][] {
  return voters
    .flatMap((id): [NodeId, Uint8Array][] => {
      const signature = consents.get(id)
      return signature === undefined ? [] : [[id, signature]]
    })
    .slice(0, Math.ceil(voters.length / 2))
}
