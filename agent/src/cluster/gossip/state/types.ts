// The inputs and effects of the gossip state machine, which has no other access to clocks, sockets
// or disks. The agent and the simulator (test/cluster/sim) each drive it through these.

import type { Refusal } from '../../identity/trust/chains.ts'
import type { ElectionMessage } from '../../protocol/election.ts'
import type { Address } from '../../protocol/encoding/address.ts'
import type { RefusalReason } from '../../protocol/encoding/decode-error.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { StatementsMessage } from '../../protocol/message.ts'
import type { RecordBody } from '../../protocol/record.ts'
import type {
  AdmissionStatement,
  ElectionStatement,
  RecordStatement,
  Statement,
} from '../../protocol/statement.ts'

/** The fields of this node's record that the caller supplies. */
export type LocalFields = Omit<
  RecordBody,
  | 'nodeId'
  | 'boot'
  | 'incarnation'
  | 'status'
  | 'protocol'
  | 'salt'
  | 'gossipKey'
  | 'addresses'
  | 'leftAt'
>

/** A network interface on which beacons are sent. */
export interface Link {
  /** `eth0`. */
  readonly name: string
  /** Broadcast addresses of IPv4 and the scoped multicast address of IPv6. */
  readonly beacons: readonly Address[]
}

export type Input =
  | { readonly kind: 'start' }
  | { readonly kind: 'datagram'; readonly from: Address; readonly bytes: Uint8Array }
  /** The time given by `wakeAtMs` has come. */
  | { readonly kind: 'wake' }
  /** The process woke for other work that recurs about once a second. Probes align with it. */
  | { readonly kind: 'beat' }
  /** This node's current addresses and interfaces. */
  | {
      readonly kind: 'links'
      readonly addresses: readonly Address[]
      readonly links: readonly Link[]
    }
  /** `details`: a blob of at most 16 KiB that peers fetch separately. */
  | {
      readonly kind: 'publish'
      readonly localFields: LocalFields
      readonly details?: Uint8Array
    }
  /** Statements submitted by an operator, such as revocations and operator certificates. */
  | { readonly kind: 'statements'; readonly statements: readonly Statement[] }
  | { readonly kind: 'leave' }
  /** Sends a message from the election code to a member. */
  | {
      readonly kind: 'tell'
      readonly to: NodeId
      readonly message: ElectionMessage | StatementsMessage
      /** Further messages, for the same datagram if they fit. */
      readonly more?: readonly ElectionMessage[]
    }
  /** Replicates a validated election statement, replacing those in `instead`. */
  | {
      readonly kind: 'hold'
      readonly statement: ElectionStatement
      readonly instead: readonly ElectionStatement[]
    }

/** The time of an input. */
export interface Moment {
  /** Milliseconds on a monotonic clock. */
  readonly nowMs: number
  /** Seconds since 1970 by this machine's clock, for dates of admission only. */
  readonly dateS: number
}

export type MemberState = 'alive' | 'suspect' | 'dead' | 'left' | 'quarantined' | 'revoked'

export type GossipEvent =
  | {
      readonly kind: 'member'
      readonly id: NodeId
      readonly state: MemberState
      readonly before: MemberState | undefined
      /** An explanation for people, if the state alone is not enough. */
      readonly reason?: string
    }
  | { readonly kind: 'updated'; readonly id: NodeId }
  /** It has signed two different records of one version. */
  | { readonly kind: 'equivocal'; readonly id: NodeId }
  /** Another machine uses our identity. */
  | { readonly kind: 'conflict'; readonly other: RecordStatement }

export type Effect =
  | { readonly kind: 'send'; readonly to: Address; readonly bytes: Uint8Array }
  /** A beacon on the interface of that name. */
  | {
      readonly kind: 'beacon'
      readonly link: string
      readonly to: Address
      readonly bytes: Uint8Array
    }
  /** Must be synced to disk before any later effect is performed. */
  | { readonly kind: 'keep-boot'; readonly boot: number }
  /** Admission statements to persist. */
  | { readonly kind: 'keep'; readonly statements: readonly AdmissionStatement[] }
  | { readonly kind: 'event'; readonly event: GossipEvent }
  /** A member's message for the election code, which checks the sender's authority. */
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: ElectionMessage }
  /** A new election statement for the election code to validate. */
  | {
      readonly kind: 'offered'
      readonly statement: ElectionStatement
      readonly from: NodeId | undefined
    }

/** The reasons for ignoring input: from the decoder, the trust store or gossip itself. */
export type Ignored = RefusalReason | Refusal | OwnReason
type OwnReason =
  | 'unknown sender'
  | 'epoch'
  | 'not admitted'
  | 'revoked'
  | 'replay'
  | 'not sent to us'
  | 'other source'
  | 'not asked'
  | 'asked too often'
  | 'malformed'
  | 'stale'
  | 'signature'
  | 'other key'
  | 'bound'
