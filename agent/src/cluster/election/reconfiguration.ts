// How the set of voters changes with the members: the coordinator of the role `voters` proposes the
// next set, a majority of the old one and one of the new agree, and after a while in which leases
// need both the new one counts alone. The first set is proposed by the best candidate once members
// stay the same. Not here: who may agree to what (voter-set.ts).
import type { ConsentMessage } from '../protocol/election.ts'
import { keyOf, type NodeId } from '../protocol/encoding/node-id.ts'
import { consentBytes, NONE, type VoterSet } from '../protocol/mandate.ts'
import { makeStatement, type VotersStatement } from '../protocol/statement.ts'
import {
  GENESIS_LATEST_MS,
  GENESIS_PATIENCE_MS,
  QUIET_MS,
  QUIET_SLOWNESS_MOST,
  REPLACE_AFTER_MS,
  SETTLE_MS,
  VACANCY_CHECK_MS,
  votersFor,
} from './config.ts'
import { hasMajority, type KnownSet, known, voterIndexOf } from './quorum.ts'
import type { Runtime } from './runtime.ts'
import type { VoterSets } from './voter-set.ts'

/** The role of who proposes new sets. */
export const VOTERS = 'voters'

export interface ReconfigurationPort {
  readonly electorate: VoterSets
  /** Members that the seed expects. */
  readonly expected: number
  /** Of the role `voters`, while this node has it. */
  term(): number | undefined
  propose(to: NodeId, proposal: VotersStatement): void
  /** The highest that this node has voted in, whatever the role. */
  highest(): number
  /** Goes to a term above this one. */
  raise(above: number): void
}

interface Proposal {
  readonly statement: VotersStatement
  readonly set: KnownSet
  readonly before: KnownSet | undefined
  readonly consents: Map<NodeId, Uint8Array>
  readonly beganMs: number
  /** When majorities had agreed. */
  agreedMs: number | undefined
}

export class Reconfiguration {
  readonly #runtime: Runtime
  readonly #port: ReconfigurationPort
  readonly #startMs: number
  #changedMs: number
  /** Voters that are about to leave, and until when they are passed over. */
  readonly #leaving = new Map<NodeId, number>()
  #proposal: Proposal | undefined

  constructor(runtime: Runtime, port: ReconfigurationPort) {
    this.#runtime = runtime
    this.#port = port
    this.#startMs = runtime.moment.nowMs
    this.#changedMs = this.#startMs
  }

  /** Somebody may coordinate who could not, or is gone. */
  membersChanged(): void {
    this.#changedMs = this.#runtime.moment.nowMs
    this.look()
  }

  /** A voter that is about to leave gives its voice back, and says so again until it has none. */
  resigned(voter: NodeId): void {
    if (this.#port.term() === undefined) return
    this.#leaving.set(voter, this.#runtime.moment.nowMs + REPLACE_AFTER_MS)
  }

  /** Looks again as long as there is something to do for this node. */
  look(): void {
    const { agenda, moment } = this.#runtime
    const { current } = this.#port.electorate
    const isOurs = current === undefined || this.#port.term() !== undefined
    if (!isOurs) return agenda.cancel('reform')
    agenda.set('reform', moment.nowMs + VACANCY_CHECK_MS, () => this.look())
    if (current === undefined) this.#lookAtFirst()
    else this.#lookAtNext(current)
  }

  /** Those that are to be alone in a cluster of one too. */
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
    const { successor } = this.#port.electorate
    if (term === undefined || this.#isUnderWay(term)) return
    // What a majority may have agreed to before this term must come to pass.
    const isBegun = successor?.version === current.version + 1
    const voters = isBegun ? successor.voters : this.#next(current.voters)
    if (voters === undefined) return
    // What was voted on before is over for the next voters, who may know nothing of it.
    const highest = this.#port.highest()
    if (term < highest) return this.#port.raise(highest)
    const { history: genesis, digest: previous } = current
    this.#propose({ genesis, version: current.version + 1, previous, voters }, current, term)
  }

  /** Who is there keeps its voice; the gone are replaced by the best, and the number fits again. */
  #next(voters: readonly NodeId[]): readonly NodeId[] | undefined {
    const { peers, moment } = this.#runtime
    const { nowMs } = moment
    for (const [id, untilMs] of this.#leaving) if (untilMs <= nowMs) this.#leaving.delete(id)
    const stays = (id: NodeId): boolean => {
      const peer = peers.get(id)
      if (peer === undefined || !peer.mayCoordinate || this.#leaving.has(id)) return false
      return peer.isHere || nowMs - peer.sinceMs < REPLACE_AFTER_MS
    }
    const candidates = peers.candidates(VOTERS, nowMs).filter((id) => !this.#leaving.has(id))
    const wanted = votersFor(Math.max(candidates.length, 1))
    const kept = voters.filter(stays)
    // Who is better placed stays when there are too many.
    const order = [
      ...candidates.filter((id) => kept.includes(id)),
      ...kept.filter((id) => !candidates.includes(id)),
      ...candidates.filter((id) => !kept.includes(id)),
    ]
    const chosen = order.slice(0, wanted)
    if (chosen.length < wanted) return undefined
    const isSame = chosen.length === voters.length && chosen.every((id) => voters.includes(id))
    // A room in which many come and go changes its voters once.
    return isSame || !this.#isQuiet() ? undefined : chosen.toSorted()
  }

  /** Members have been the same for long enough, and so much longer. */
  #isQuiet(longerMs = 0): boolean {
    const { nowMs, slowness } = this.#runtime.moment
    const leastMs = QUIET_MS * Math.min(slowness, QUIET_SLOWNESS_MOST)
    return nowMs - this.#changedMs >= leastMs + longerMs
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

  /** Tells those that have not agreed yet, and ends what is old. */
  #isUnderWay(term: number): boolean {
    const proposal = this.#proposal
    if (proposal === undefined) return false
    const { nowMs } = this.#runtime.moment
    const isCurrent = proposal.before?.digest === this.#port.electorate.current?.digest
    const isOld = proposal.agreedMs === undefined && nowMs - proposal.beganMs > GENESIS_PATIENCE_MS
    // A term has one proposal, or two could each be agreed to by some: another needs the next term.
    const isFirst = proposal.before === undefined
    // Roles go to new terms once one voter has agreed, and who votes in these agrees no more.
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
   * What a voter has agreed to counts at once, and nobody could be elected where the new ones never
   * answer: they may have died unnoticed. So those of today and this node agree only once as many
   * others have as make a majority with them.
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
        const consent = this.#port.electorate.consider(statement)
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
    // Those who had to wait for it are asked at once.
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

  /** No lease of the old set alone is left then; before a first set there are none. */
  #finishIfSettled(proposal: Proposal): void {
    const { agenda, moment, signer, suite } = this.#runtime
    const { agreedMs, before, set, statement, consents } = proposal
    if (agreedMs === undefined || this.#proposal !== proposal) return
    const atMs = before === undefined ? agreedMs : agreedMs + SETTLE_MS
    if (moment.nowMs < atMs) {
      return agenda.set('settle', atMs, () => this.#finishIfSettled(proposal))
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
    this.#port.electorate.take(makeStatement('voters', body, signer, suite), undefined)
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
