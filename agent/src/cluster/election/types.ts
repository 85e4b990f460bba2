// What goes into elections and comes out of them. Like gossip they know no clock, socket, disk or
// chance but by these. Not here: what is done with them (daemon/, and test/cluster/election in
// simulations).
import type { ElectionMessage } from '../protocol/election.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { ElectionReason } from '../protocol/mandate.ts'
import type {
  ElectionStatement,
  QuorumCertificateStatement,
  ResetStatement,
  VotersStatement,
} from '../protocol/statement.ts'

/** A member as elections see it. */
export interface Peer {
  readonly id: NodeId
  /** Alive, or suspect. */
  readonly isHere: boolean
  /** By its certificate. */
  readonly mayCoordinate: boolean
  readonly isHealthy: boolean
  /** Since when it was here, or gone, by our clock that never goes back. */
  readonly sinceMs: number
  /** As its record tells them: who carries a role is preferred for it. */
  readonly roles: readonly string[]
}

export interface Role {
  readonly name: string
  /** It is handed over only when it must be, as its service has state that would have to move. */
  readonly isStateful: boolean
  /** This node can do it; else it votes for others and does not stand. */
  readonly isReady: boolean
  /**
   * Of a role with a leader: the members that stand first, in this order. Such a role is not handed
   * over for ill health, which a busy compute node often reports.
   */
  readonly preferred?: readonly NodeId[]
}

export type Input =
  | { readonly kind: 'start' }
  | { readonly kind: 'wake' }
  /** All members, this node too; whenever one has changed. */
  | { readonly kind: 'peers'; readonly peers: readonly Peer[] }
  /** Roles that this cluster has. */
  | { readonly kind: 'roles'; readonly roles: readonly Role[] }
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: ElectionMessage }
  /** Somebody tells it. Of a reset the signature was looked at. */
  | {
      readonly kind: 'offered'
      readonly statement: ElectionStatement
      readonly from: NodeId | undefined
    }
  /** While this node is at work as coordinator it hands the role to nobody of its own accord. */
  | { readonly kind: 'busy'; readonly role: string; readonly isBusy: boolean }
  /** A person gives the role to another node. */
  | { readonly kind: 'move'; readonly role: string; readonly to: NodeId }
  /** This node ends, or is not well: others take all its roles. */
  | { readonly kind: 'resign' }
  /** It is to leave: others take its voice too. `released` says when it may go. */
  | { readonly kind: 'leave' }
  /** Somebody wants to act here as coordinator; the answer is `judged`. */
  | { readonly kind: 'act'; readonly mandate: QuorumCertificateStatement; readonly from: NodeId }

export interface Moment {
  /** Milliseconds since the machine started, time that it slept included. */
  readonly nowMs: number
  /** Seconds since 1970, for people. */
  readonly dateS: number
  /** How many times longer than usual members take to answer; 1 where all is well. */
  readonly slowness: number
}

/** The last vote that a node gave for a role. */
export interface Ballot {
  readonly term: number
  readonly candidate: NodeId
}

/** Whether a member obeys: `fenced` when the term is too low; it obeys one above `term`. */
export type Judgement =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'fenced'; readonly term: number }
  /** Its mandate is not good in our eyes, or not known to be. */
  | { readonly kind: 'unproven'; readonly isDiskFull?: true }

/** What a node must not forget, whatever happens to it. */
export interface PersistedVotes {
  /** The newest set of voters that counts. */
  readonly voters?: VotersStatement
  /** Those before, the oldest first, for who has missed some. */
  readonly links: readonly VotersStatement[]
  /** The set that it has agreed to and that is to follow. */
  readonly successor?: VotersStatement
  readonly reset?: ResetStatement
  readonly ballots: ReadonlyMap<string, Ballot>
  /** For each role the last coordinator that this node has obeyed. */
  readonly obeyed: ReadonlyMap<string, Ballot>
  /** There were some, and nobody knows which. */
  readonly areLost?: boolean
}

export type ElectionEvent =
  /** This node coordinates the role from now on. */
  | {
      readonly kind: 'elected'
      readonly role: string
      readonly mandate: QuorumCertificateStatement
    }
  /** It does so no more. */
  | { readonly kind: 'ended'; readonly role: string; readonly reason: ElectionReason }
  /** A majority has elected somebody. */
  | { readonly kind: 'mandate'; readonly mandate: QuorumCertificateStatement }
  | { readonly kind: 'voters'; readonly voters: VotersStatement | ResetStatement }
  /** Two clusters of one root have met: the other's history counts, and ours is over. */
  | { readonly kind: 'history'; readonly now: string; readonly left: PersistedVotes }

export type Effect =
  | { readonly kind: 'tell'; readonly to: NodeId; readonly message: ElectionMessage }
  | { readonly kind: 'give'; readonly to: NodeId; readonly statement: ElectionStatement }
  /** To be on disk, synced, before a later effect is carried out. */
  | { readonly kind: 'keep'; readonly promises: PersistedVotes }
  /** All members are to hold it, and no more what it takes the place of. */
  | {
      readonly kind: 'hold'
      readonly statement: ElectionStatement
      readonly instead: readonly ElectionStatement[]
    }
  | { readonly kind: 'judged'; readonly verdict: Judgement }
  /** Who is to leave has no voice any more, or waits for that no longer. */
  | { readonly kind: 'released' }
  | { readonly kind: 'event'; readonly event: ElectionEvent }
