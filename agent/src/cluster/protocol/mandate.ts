// What elections leave behind, signed and held by all: who may vote, and who coordinates a role by
// whose votes. Not here: the messages by which it comes about (election.ts), and who votes for whom
// (election/).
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

export const VOTERS_MOST = 9
/** A majority of one set, and one of the set that takes its place. */
const SIGNATURES_MOST = 10
/** Who may vote. A history begins with a set that has no other before it. */
export interface VoterSet {
  /** Digest of the first set of the history; zeros in that one itself. */
  readonly genesis: string
  /** From 1. */
  readonly version: number
  /** Digest of the set before; of a first set that an operator has made, of the reset; or zeros. */
  readonly previous: string
  /** Rising, odd in number. */
  readonly voters: readonly NodeId[]
}

/**
 * A voter agrees to a set: by its place among the voters, or 128 and its place among those before.
 */
export interface Consent {
  readonly voter: number
  /** 64 bytes, over what `consentBytes` gives. */
  readonly signature: Uint8Array
}

/** Signed by the proposer. Without consents it is a proposal. */
export interface VotersBody extends VoterSet {
  /** Of the proposer, as coordinator of the voters; 0 in a first set. */
  readonly term: number
  readonly proposer: NodeId
  readonly consents: readonly Consent[]
}

export interface Vote {
  readonly voter: ShortId
  /** 64 bytes, over what `voteBytes` gives. */
  readonly signature: Uint8Array
}

export const REASONS = ['vacant', 'lost', 'resigned', 'moved', 'raised'] as const
/** Why there was an election: nobody had the role, its lease ran out, it was given away ... */
export type ElectionReason = (typeof REASONS)[number]

/** That a majority of the voters has elected a coordinator. Signed by it. */
export interface QuorumCertificateBody {
  readonly genesis: string
  readonly role: string
  readonly term: number
  readonly coordinator: NodeId
  /** Of the set that the votes are of. */
  readonly version: number
  /** Seconds since 1970, by the coordinator's clock: for people. */
  readonly since: number
  readonly reason: ElectionReason
  readonly votes: readonly Vote[]
}

/**
 * An operator makes a first set anew, as a majority of the voters is lost. Signed by the operator.
 */
export interface ResetBody {
  readonly voters: readonly NodeId[]
  /** Seconds since 1970; a later one wins. */
  readonly date: number
  readonly signer: Uint8Array
}

export const role = checked(text(32), isRole, 'text')

const isRising = (ids: readonly NodeId[]): boolean =>
  ids.every((id, index) => index === 0 || (ids[index - 1] ?? '') < id)

const voterIds: Codec<readonly NodeId[]> = checked(
  checked(list(VOTERS_MOST, nodeId), (ids) => ids.length % 2 === 1, 'bound'),
  isRising,
  'order',
)

const fromOne = checked(varint, (value) => value > 0, 'bound')

const SET = {
  genesis: digest,
  version: fromOne,
  previous: digest,
  voters: voterIds,
}

/** In a first set, where a set has no other before it. */
export const NONE = '0'.repeat(64)

/** The first set of a history names none, and all others do. */
function begins<T extends VoterSet>(set: Codec<T>): Codec<T> {
  return checked(set, ({ genesis, version }) => (genesis === NONE) === (version === 1), 'bound')
}

/** Its digest names the set, whoever has proposed it. */
export const voterSet: Codec<VoterSet> = begins(struct<VoterSet>(SET))

const signature = raw(64)

export const voters: Codec<VotersBody> = begins(
  struct<VotersBody>({
    ...SET,
    term: varint,
    proposer: nodeId,
    consents: list(SIGNATURES_MOST, struct<Consent>({ voter: u8, signature })),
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
  votes: list(SIGNATURES_MOST, struct<Vote>({ voter: shortId, signature })),
})

export const reset: Codec<ResetBody> = struct<ResetBody>({
  voters: voterIds,
  date,
  signer: edwardsKey,
})

/**
 * What a voter signs when it votes: whatever set of the history it is in, and whatever follows it.
 */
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

/** What a voter signs when it agrees to a set, by its digest, that was proposed in a term. */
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
