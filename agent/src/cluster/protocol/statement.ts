// Framing, digests and signatures of statements, the signed objects that hold all trusted cluster
// state. The bodies are in record.ts, admission.ts, revocation.ts, mandate.ts and config.ts.
import {
  type CertificateBody,
  certificate,
  type DelegationBody,
  delegation,
  type OperatorBody,
  operator,
  type ReceiptBody,
  receipt,
} from './admission.ts'
import { type ConfigBody, config } from './config.ts'
import type { Suite } from './crypto/suite.ts'
import { Reader, Writer } from './encoding/bytes.ts'
import type { Codec } from './encoding/codec.ts'
import { isRefused, type Refused, refuse } from './encoding/decode-error.ts'
import {
  mandate,
  type QuorumCertificateBody,
  type ResetBody,
  reset,
  type VotersBody,
  voters,
} from './mandate.ts'
import { type RecordBody, record } from './record.ts'
import {
  accusation,
  type RevocationBody,
  type RotationBody,
  revocation,
  rotation,
  type SuspicionBody,
} from './revocation.ts'

export interface Bodies {
  readonly record: RecordBody
  readonly certificate: CertificateBody
  readonly delegation: DelegationBody
  readonly operator: OperatorBody
  readonly receipt: ReceiptBody
  readonly revocation: RevocationBody
  readonly accusation: SuspicionBody
  readonly rotation: RotationBody
  readonly mandate: QuorumCertificateBody
  readonly voters: VotersBody
  readonly reset: ResetBody
  readonly config: ConfigBody
}

export type StatementKind = keyof Bodies

export interface StatementOf<K extends StatementKind> {
  readonly kind: K
  /** A private copy of the whole encoding, including the signature. */
  readonly bytes: Uint8Array
  /** Identifies the statement: the SHA-256 of `bytes`, in hexadecimal. */
  readonly digest: string
  readonly body: Bodies[K]
}

export type RecordStatement = StatementOf<'record'>
export type CertificateStatement = StatementOf<'certificate'>
export type DelegationStatement = StatementOf<'delegation'>
export type OperatorStatement = StatementOf<'operator'>
export type ReceiptStatement = StatementOf<'receipt'>
export type RevocationStatement = StatementOf<'revocation'>
export type SuspicionStatement = StatementOf<'accusation'>
export type RotationStatement = StatementOf<'rotation'>
export type QuorumCertificateStatement = StatementOf<'mandate'>
export type VotersStatement = StatementOf<'voters'>
export type ResetStatement = StatementOf<'reset'>
export type ConfigStatement = StatementOf<'config'>
/** Statements that the election code validates. */
export type ElectionStatement = QuorumCertificateStatement | VotersStatement | ResetStatement
export const isElectionStatement = (statement: Statement): statement is ElectionStatement =>
  statement.kind === 'mandate' || statement.kind === 'voters' || statement.kind === 'reset'

/** Statements that the trust store validates: credentials, revocations and the configuration. */
export type AdmissionStatement = Exclude<
  Statement,
  RecordStatement | SuspicionStatement | ElectionStatement
>

export const isAdmissionStatement = (statement: Statement): statement is AdmissionStatement =>
  statement.kind !== 'record' && statement.kind !== 'accusation' && !isElectionStatement(statement)

export type Statement = { [K in StatementKind]: StatementOf<K> }[StatementKind]

/** Produces 64-byte Ed25519 signatures for one cluster. */
export interface Signer {
  readonly clusterId: Uint8Array
  sign(message: Uint8Array): Uint8Array
}

/** Fits a set of nine voters with ten consents. Such a statement fills a datagram. */
export const STATEMENT_MAX_BYTES = 1120
const FRAME_BYTES = 3
const SIGNATURE_BYTES = 64
const BODY_MAX_BYTES = STATEMENT_MAX_BYTES - FRAME_BYTES - SIGNATURE_BYTES
/** The limit for all kinds but `mandate` and `voters`, which must share datagrams and hellos. */
export const CERTIFICATE_MAX_BYTES = 640

function maxBody(kind: StatementKind): number {
  const isLarge = kind === 'mandate' || kind === 'voters'
  return isLarge ? BODY_MAX_BYTES : CERTIFICATE_MAX_BYTES - FRAME_BYTES - SIGNATURE_BYTES
}

const KINDS: { [K in StatementKind]: { readonly code: number; readonly body: Codec<Bodies[K]> } } =
  {
    record: { code: 1, body: record },
    certificate: { code: 2, body: certificate },
    delegation: { code: 3, body: delegation },
    operator: { code: 4, body: operator },
    receipt: { code: 5, body: receipt },
    revocation: { code: 6, body: revocation },
    accusation: { code: 7, body: accusation },
    rotation: { code: 8, body: rotation },
    mandate: { code: 9, body: mandate },
    voters: { code: 10, body: voters },
    reset: { code: 11, body: reset },
    config: { code: 12, body: config },
  }

const BY_CODE: ReadonlyMap<number, StatementKind> = new Map(
  Object.entries(KINDS).map(([kind, { code }]) => [code, kind as StatementKind]),
)

/** Requires a complete, canonical encoding. Use isSignedBy to verify the signature. */
export function decodeStatement(bytes: Uint8Array, suite: Suite): Statement | Refused {
  const reader = new Reader(bytes, suite)
  return reader.finish(statement.read(reader))
}

/**
 * A statement inside a message. A broken frame fails the whole reader. An invalid statement in a
 * valid frame is skipped and returned as Refused, so that the caller decides.
 */
export const statement: Codec<Statement | Refused> = {
  read: (reader) => {
    const start = reader.at
    const code = reader.u8()
    const length = reader.u16()
    if (length > BODY_MAX_BYTES) reader.refuse('bound')
    reader.skip(length + SIGNATURE_BYTES)
    const kind = BY_CODE.get(code)
    if (kind === undefined) return refuse('kind')
    if (length > maxBody(kind)) return refuse('bound')
    const { suite } = reader
    if (suite === undefined) throw new Error('a reader of statements has no suite')
    const bytes = reader.since(start)
    return recalled(bytes, suite, () => {
      const inner = new Reader(bytes.subarray(FRAME_BYTES, FRAME_BYTES + length))
      const body = inner.finish(KINDS[kind].body.read(inner))
      if (isRefused(body)) return body
      return { kind, bytes, digest: nameOf(bytes, suite), body } as Statement
    })
  },
  write: (writer, value) => {
    if (isRefused(value)) throw new RangeError('a refused statement cannot be forwarded')
    writer.bytes(value.bytes)
  },
}

/**
 * Size of the FIFO cache of decoded statements, keyed by their bytes. A statement arrives from
 * several members in quick succession, and a lookup is cheaper than decoding.
 */
const MAX_CACHED = 1024
const read = new WeakMap<Suite, Map<string, Statement>>()

function recalled(
  bytes: Uint8Array<ArrayBuffer>,
  suite: Suite,
  decode: () => Statement | Refused,
): Statement | Refused {
  const byBytes = read.get(suite) ?? new Map<string, Statement>()
  read.set(suite, byBytes)
  const name = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')
  const known = byBytes.get(name)
  if (known !== undefined) return known
  const decoded = decode()
  if (isRefused(decoded)) return decoded
  if (byBytes.size >= MAX_CACHED) byBytes.delete(byBytes.keys().next().value ?? '')
  byBytes.set(name, decoded)
  return decoded
}

function nameOf(bytes: Uint8Array, suite: Suite): string {
  const digest = suite.digest(bytes)
  return Buffer.from(digest.buffer, digest.byteOffset, digest.length).toString('hex')
}

/** Signs a body. Throws if it cannot be encoded or is too long, which is a bug in the caller. */
export function makeStatement<K extends StatementKind>(
  kind: K,
  body: Bodies[K],
  signer: Signer,
  suite: Suite,
): StatementOf<K> {
  const unsigned = frame(kind, body)
  const signature = signer.sign(withDomain(unsigned, signer.clusterId))
  if (signature.length !== SIGNATURE_BYTES) throw new Error(`a signature of ${signature.length}`)
  const bytes = new Uint8Array(unsigned.length + SIGNATURE_BYTES)
  bytes.set(unsigned)
  bytes.set(signature, unsigned.length)
  const made = decodeStatement(bytes, suite)
  if (isRefused(made)) throw new Error(`a ${kind} cannot be encoded: ${made.refused}`)
  return made as Statement & StatementOf<K>
}

/** The bytes that the signature covers. */
export function signedBytes(
  statement: Pick<Statement, 'bytes'>,
  clusterId: Uint8Array,
): Uint8Array<ArrayBuffer> {
  const { bytes } = statement
  return withDomain(bytes.subarray(0, bytes.length - SIGNATURE_BYTES), clusterId)
}

/** Whether the body is within the size limit of its kind. The body must be encodable. */
export function isRoomFor<K extends StatementKind>(kind: K, body: Bodies[K]): boolean {
  return frame(kind, body).length - FRAME_BYTES <= maxBody(kind)
}

export function isSignedBy(
  statement: Pick<Statement, 'bytes'>,
  publicKey: Uint8Array,
  clusterId: Uint8Array,
  suite: Suite,
): boolean {
  const signature = statement.bytes.subarray(statement.bytes.length - SIGNATURE_BYTES)
  return suite.verify(publicKey, signedBytes(statement, clusterId), signature)
}

/** The bytes that a rotation's countersignature covers: the signed bytes, minus that field. */
export function countersignedBytes(
  body: Pick<RotationBody, 'rootKey' | 'number'>,
  clusterId: Uint8Array,
): Uint8Array<ArrayBuffer> {
  const unsigned = frame('rotation', { ...body, countersignature: new Uint8Array(SIGNATURE_BYTES) })
  return withDomain(unsigned.subarray(0, unsigned.length - SIGNATURE_BYTES), clusterId)
}

/** Whether the new root key agrees to a rotation. */
export function isCountersigned(
  { body }: Pick<RotationStatement, 'body'>,
  clusterId: Uint8Array,
  suite: Suite,
): boolean {
  return suite.verify(body.rootKey, countersignedBytes(body, clusterId), body.countersignature)
}

function frame<K extends StatementKind>(kind: K, body: Bodies[K]): Uint8Array<ArrayBuffer> {
  const inner = new Writer()
  KINDS[kind].body.write(inner, body)
  const writer = new Writer()
  writer.u8(KINDS[kind].code)
  writer.u16(inner.length)
  writer.bytes(inner.finish())
  return writer.finish()
}

const DOMAIN = new Uint8Array(Buffer.from('cluster-os/1 statement\0'))

function withDomain(unsigned: Uint8Array, clusterId: Uint8Array): Uint8Array<ArrayBuffer> {
  const message = new Uint8Array(DOMAIN.length + clusterId.length + unsigned.length)
  message.set(DOMAIN)
  message.set(clusterId, DOMAIN.length)
  message.set(unsigned, DOMAIN.length + clusterId.length)
  return message
}
