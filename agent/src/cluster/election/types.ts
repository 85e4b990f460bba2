// The inputs and effects of the election state machine, which has no other access to clocks,
// sockets or disks. It is driven by driver/, and by test/cluster/election in simulations.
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
  /** It has announced that it leaves the cluster. A member that is only absent may return. */
  readonly hasLeft?: boolean
  /** Whether its certificate allows it to coordinate. */
  readonly mayCoordinate: boolean
  readonly isHealthy: boolean
  /** From placement/tiers.ts: lower is better, and the default is 0. */
  readonly tier?: number
  /** Since when it has been present or absent, on our monotonic clock. */
  readonly sinceMs: number
  /** The roles in its record. A member that has a role is preferred as its coordinator. */
  readonly roles: readonly string[]
}

export interface Role {
  readonly name: string
  /** It is handed over only when it must be, as its service has state that would have to move. */
  readonly isStateful: boolean
  /** Whether this node can coordinate the role. If not, it votes but does not stand. */
  readonly isReady: boolean
  /**
   * For a role with a leader, the members that stand first, in this order. Such a role is not
   * handed over for poor health, which a busy compute node often reports.
   */
  readonly preferred?: readonly NodeId[]
}

export type Input =
  | { readonly kind: 'start' }
  | { readonly kind: 'wake' }
  /** All members, including this node and the absent voters. Sent whenever one changes. */
  | { readonly kind: 'peers'; readonly peers: readonly Peer[] }
  /** Roles that this cluster has. */
  | { readonly kind: 'roles'; readonly roles: readonly Role[] }
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: ElectionMessage }
  /** A statement to validate. A reset's signature has already been verified. */
  | {
      readonly kind: 'offered'
      readonly statement: ElectionStatement
      readonly from: NodeId | undefined
    }
  /** A busy coordinator postpones voluntary handovers. */
  | { readonly kind: 'busy'; readonly role: string; readonly isBusy: boolean }
  /** An operator moves the role to another node. */
  | { readonly kind: 'move'; readonly role: string; readonly to: NodeId }
  /** This node gives up all its roles, as when it shuts down. */
  | { readonly kind: 'resign' }
  /** This node also gives up its seat as a voter. The `released` effect says when it may go. */
  | { readonly kind: 'leave' }
  /** A node wants to act here as coordinator. The `judged` effect has the answer. */
  | { readonly kind: 'act'; readonly mandate: QuorumCertificateStatement; readonly from: NodeId }

export interface Moment {
  /** Milliseconds since boot, including time spent suspended. */
  readonly nowMs: number
  /** Seconds since 1970, for display only. */
  readonly dateS: number
  /** How many times longer than usual members take to answer; 1 where all is well. */
  readonly slowness: number
}

/** The last vote that a node gave for a role. */
export interface Ballot {
  readonly term: number
  readonly candidate: NodeId
}

/** The result of the fencing check. `fenced`: the coordinator needs a term higher than `term`. */
export type Judgement =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'fenced'; readonly term: number }
  /** The quorum certificate is invalid or cannot be verified yet, or the term cannot be saved. */
  | { readonly kind: 'unproven'; readonly isDiskFull?: true }

/** The election state that must survive a crash. */
export interface PersistedVotes {
  /** The current voter set. */
  readonly voters?: VotersStatement
  /** Earlier sets, oldest first, for peers that need to catch up. */
  readonly links: readonly VotersStatement[]
  /** The proposed next set, if this node has consented to one. */
  readonly successor?: VotersStatement
  readonly reset?: ResetStatement
  readonly ballots: ReadonlyMap<string, Ballot>
  /** The last term and coordinator that passed the fencing check, by role. */
  readonly obeyed: ReadonlyMap<string, Ballot>
  /** The file was corrupt, so earlier votes are unknown. */
  readonly areLost?: boolean
}

export type ElectionEvent =
  /** This node coordinates the role from now on. */
  | {
      readonly kind: 'elected'
      readonly role: string
      readonly mandate: QuorumCertificateStatement
    }
  /** This node no longer coordinates the role. */
  | { readonly kind: 'ended'; readonly role: string; readonly reason: ElectionReason }
  /** A majority has elected somebody. */
  | { readonly kind: 'mandate'; readonly mandate: QuorumCertificateStatement }
  | { readonly kind: 'voters'; readonly voters: VotersStatement | ResetStatement }
  /** Another voter history replaces ours, as when two clusters with the same root merge. */
  | { readonly kind: 'history'; readonly now: string; readonly left: PersistedVotes }

export type Effect =
  | {
      readonly kind: 'tell'
      readonly to: NodeId
      readonly message: ElectionMessage
      /** Further messages for the same datagram. */
      readonly more?: readonly ElectionMessage[]
    }
  | { readonly kind: 'give'; readonly to: NodeId; readonly statement: ElectionStatement }
  /** Must be synced to disk before any later effect is performed. */
  | { readonly kind: 'keep'; readonly promises: PersistedVotes }
  /** Replicates a statement to all members, replacing those in `instead`. */
  | {
      readonly kind: 'hold'
      readonly statement: ElectionStatement
      readonly instead: readonly ElectionStatement[]
    }
  | { readonly kind: 'judged'; readonly verdict: Judgement }
  /** The leaving node may go: it is no longer needed as a voter, or the wait has timed out. */
  | { readonly kind: 'released' }
  | { readonly kind: 'event'; readonly event: ElectionEvent }
