// Wire formats of the messages between candidates, coordinators and voters.
import {
  type Codec,
  choice,
  constant,
  digest,
  flag,
  hex,
  list,
  raw,
  struct,
  u16,
  varint,
} from './encoding/codec.ts'
import { isRefused } from './encoding/decode-error.ts'
import { type NodeId, nodeId } from './encoding/node-id.ts'
import { role } from './mandate.ts'
import { statement, type VotersStatement } from './statement.ts'

/**
 * The most roles that one node can coordinate, including the voters role. It determines how many
 * connections a member accepts from one peer (gate/).
 */
export const MAX_LEADER_LEASES = 32
/** One node must be able to coordinate all roles, and the voters' role needs one of its leases. */
export const MAX_ROLES = MAX_LEADER_LEASES - 1
/**
 * The most leases in one `renew` message. Two such messages fit in one datagram, even with names of
 * full length, while the terms are below 2^21.
 */
export const MAX_RENEWED_LEASES = 16

export interface LeaderLease {
  readonly role: string
  readonly term: number
}

/** Requests a vote. A trial (Raft's pre-vote) only asks whether the vote would be granted. */
export interface VoteRequestMessage extends LeaderLease {
  readonly type: 'vote-request'
  readonly isTrial: boolean
  /** The first 8 bytes of the digest of the set that the candidate knows, and its version. */
  readonly set: string
  readonly version: number
}

/**
 * The next voter set, if the voter has consented to one. That set may already be in effect, so its
 * majority is needed too.
 */
type Successor = readonly VotersStatement[]

/** `waiting`: the voter has just started and may have forgotten a lease. */
export const VERDICTS = ['granted', 'leased', 'term', 'waiting', 'set', 'candidate'] as const
export type Verdict = (typeof VERDICTS)[number]

export interface VoteMessage extends LeaderLease {
  readonly type: 'vote'
  readonly isTrial: boolean
  readonly verdict: Verdict
  /** The highest term of the role that the voter knows. */
  readonly highest: number
  /** All zeros unless the vote is granted. */
  readonly signature: Uint8Array
  readonly successor: Successor
}

export interface RenewMessage {
  readonly type: 'renew'
  readonly sequence: number
  readonly set: string
  readonly version: number
  readonly tenures: readonly LeaderLease[]
}

export interface RenewedMessage {
  readonly type: 'renewed'
  readonly sequence: number
  /** The roles that were not renewed, each with the highest term that the voter knows. */
  readonly refused: readonly LeaderLease[]
  readonly successor: Successor
}

export interface ConsentMessage {
  readonly type: 'consent'
  /** Digest of the set. */
  readonly set: string
  readonly term: number
  readonly signature: Uint8Array
}

/** The coordinator releases its lease. The successor should start an election at once. */
export interface ResignMessage extends LeaderLease {
  readonly type: 'resign'
  /** At most one. */
  readonly successor: readonly NodeId[]
}

/** A voter notifies the best candidate, a non-voter, that a role has no coordinator. */
export interface VacantMessage extends LeaderLease {
  readonly type: 'vacant'
}

/** Asks a voter for the newest set that it knows. */
export interface VotersRequestMessage {
  readonly type: 'voters-request'
  readonly version: number
}

export type ElectionMessage =
  | VoteRequestMessage
  | VoteMessage
  | RenewMessage
  | RenewedMessage
  | ConsentMessage
  | ResignMessage
  | VacantMessage
  | VotersRequestMessage

const tenure = { role, term: varint }
const set = hex(8)
const signature = raw(64)

const proposal: Codec<VotersStatement> = {
  read: (reader) => {
    const value = statement.read(reader)
    const isProposal =
      !isRefused(value) && value.kind === 'voters' && value.body.consents.length === 0
    if (!isProposal) reader.refuse('kind')
    return value as VotersStatement
  },
  write: (writer, value) => statement.write(writer, value),
}
const successor = list(1, proposal)

/** The wire code and codec of each message type. */
export const ELECTION_MESSAGES: {
  [T in ElectionMessage['type']]: readonly [
    code: number,
    codec: Codec<Extract<ElectionMessage, { type: T }>>,
  ]
} = {
  'vote-request': [
    18,
    struct<VoteRequestMessage>({
      type: constant('vote-request'),
      isTrial: flag,
      ...tenure,
      set,
      version: varint,
    }),
  ],
  vote: [
    19,
    struct<VoteMessage>({
      type: constant('vote'),
      isTrial: flag,
      ...tenure,
      verdict: choice(VERDICTS),
      highest: varint,
      signature,
      successor,
    }),
  ],
  renew: [
    20,
    struct<RenewMessage>({
      type: constant('renew'),
      sequence: u16,
      set,
      version: varint,
      tenures: list(MAX_RENEWED_LEASES, struct<LeaderLease>(tenure)),
    }),
  ],
  renewed: [
    21,
    struct<RenewedMessage>({
      type: constant('renewed'),
      sequence: u16,
      refused: list(MAX_RENEWED_LEASES, struct<LeaderLease>(tenure)),
      successor,
    }),
  ],
  consent: [
    22,
    struct<ConsentMessage>({ type: constant('consent'), set: digest, term: varint, signature }),
  ],
  resign: [
    23,
    struct<ResignMessage>({ type: constant('resign'), ...tenure, successor: list(1, nodeId) }),
  ],
  vacant: [24, struct<VacantMessage>({ type: constant('vacant'), ...tenure })],
  'voters-request': [
    25,
    struct<VotersRequestMessage>({ type: constant('voters-request'), version: varint }),
  ],
}
