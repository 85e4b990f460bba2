// Wire formats of the signed election results that every member stores: voter sets, and the quorum
// certificates (mandates) that prove who coordinates a role.
import { Writer } from './encoding/bytes.ts'
import {
  type Codec,
  checked,
  choice,
  date,
  digest,
  list,
  raw,
  struct,
  text,
  u8,
  varint,
} from './encoding/codec.ts'
import { edwardsKey, type NodeId, nodeId, type ShortId, shortId } from './encoding/node-id.ts'
import { isRole } from './encoding/text.ts'

export const MAX_VOTERS = 9
/** Enough for a majority of a voter set plus a majority of its successor. */
const MAX_SIGNATURES = 10
/** The nodes that may vote. Successive sets form a chain, called a history. */
export interface VoterSet {
  /** Digest of the history's first set. Zeros in the first set itself. */
  readonly genesis: string
  /** From 1. */
  readonly version: number
  /** Digest of the previous set. A first set has the digest of the operator's reset, or zeros. */
  readonly previous: string
  /** Sorted. The number of voters is odd. */
  readonly voters: readonly NodeId[]
}

/** A voter's approval of a set. `voter` is its index there, or 128 + its index in the old set. */
export interface Consent {
  readonly voter: number
  /** 64 bytes, over the result of `consentBytes`. */
  readonly signature: Uint8Array
}

/** Signed by the proposer. Without consents it is a proposal. */
export interface VotersBody extends VoterSet {
  /** The proposer's term as coordinator of the voters role. 0 in a first set. */
  readonly term: number
  readonly proposer: NodeId
  readonly consents: readonly Consent[]
}

export interface Vote {
  readonly voter: ShortId
  /** 64 bytes, over the result of `voteBytes`. */
  readonly signature: Uint8Array
}

export const REASONS = ['vacant', 'lost', 'resigned', 'moved', 'raised'] as const
/** Why the election was held, such as a vacant role, an expired lease or a resignation. */
export type ElectionReason = (typeof REASONS)[number]

/** Proves that a majority of the voters elected a coordinator. Signed by that coordinator. */
export interface QuorumCertificateBody {
  readonly genesis: string
  readonly role: string
  readonly term: number
  readonly coordinator: NodeId
  /** The version of the voter set that cast the votes. */
  readonly version: number
  /** Seconds since 1970, by the coordinator's clock. For display only. */
  readonly since: number
  readonly reason: ElectionReason
  readonly votes: readonly Vote[]
}

/** Starts a new history after a majority of the voters is lost. Signed by an operator. */
export interface ResetBody {
  readonly voters: readonly NodeId[]
  /** Seconds since 1970; a later one wins. */
  readonly date: number
  readonly signer: Uint8Array
}

export const role = checked(text(32), isRole, 'text')

const isSorted = (ids: readonly NodeId[]): boolean =>
  ids.every((id, index) => index === 0 || (ids[index - 1] ?? '') < id)

const voterIds: Codec<readonly NodeId[]> = checked(
  checked(list(MAX_VOTERS, nodeId), (ids) => ids.length % 2 === 1, 'bound'),
  isSorted,
  'order',
)

const fromOne = checked(varint, (value) => value > 0, 'bound')

const SET = {
  genesis: digest,
  version: fromOne,
  previous: digest,
  voters: voterIds,
}

/** The placeholder digest in a first set, which has no predecessor. */
export const NONE = '0'.repeat(64)

/** Requires `genesis` to be NONE in version 1, and only there. */
function begins<T extends VoterSet>(set: Codec<T>): Codec<T> {
  return checked(set, ({ genesis, version }) => (genesis === NONE) === (version === 1), 'bound')
}

/** The digest of this encoding identifies a set, regardless of its proposer. */
export const voterSet: Codec<VoterSet> = begins(struct<VoterSet>(SET))

const signature = raw(64)

export const voters: Codec<VotersBody> = begins(
  struct<VotersBody>({
    ...SET,
    term: varint,
    proposer: nodeId,
    consents: list(MAX_SIGNATURES, struct<Consent>({ voter: u8, signature })),
  }),
)

export const mandate: Codec<QuorumCertificateBody> = struct<QuorumCertificateBody>({
  genesis: digest,
  role,
  term: fromOne,
  coordinator: nodeId,
  version: fromOne,
  since: date,
  reason: choice(REASONS),
  votes: list(MAX_SIGNATURES, struct<Vote>({ voter: shortId, signature })),
})

export const reset: Codec<ResetBody> = struct<ResetBody>({
  voters: voterIds,
  date,
  signer: edwardsKey,
})

/** The bytes signed for a vote. They name no voter set, so a vote is valid across a set change. */
export function voteBytes(
  body: Pick<QuorumCertificateBody, 'genesis' | 'role' | 'term' | 'coordinator'>,
  clusterId: Uint8Array,
): Uint8Array<ArrayBuffer> {
  const writer = signed('cluster-os/1 vote\0', clusterId)
  digest.write(writer, body.genesis)
  role.write(writer, body.role)
  varint.write(writer, body.term)
  nodeId.write(writer, body.coordinator)
  return writer.finish()
}

/** The bytes signed to consent to the set with digest `set`, proposed in `term`. */
export function consentBytes(
  set: string,
  term: number,
  clusterId: Uint8Array,
): Uint8Array<ArrayBuffer> {
  const writer = signed('cluster-os/1 consent\0', clusterId)
  digest.write(writer, set)
  varint.write(writer, term)
  return writer.finish()
}

function signed(domain: string, clusterId: Uint8Array): Writer {
  const writer = new Writer()
  writer.bytes(Buffer.from(domain))
  writer.bytes(clusterId)
  return writer
}
