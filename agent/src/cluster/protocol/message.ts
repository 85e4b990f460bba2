// The payload of a datagram: one or more messages, each a type code followed by its fields.

import type { Suite } from './crypto/suite.ts'
import { type Form, PLAIN_MAX_BYTES } from './datagram.ts'
import { ELECTION_MESSAGES, type ElectionMessage } from './election.ts'
import { type Address, addressList } from './encoding/address.ts'
import { Reader, Writer } from './encoding/bytes.ts'
import {
  type Codec,
  checked,
  constant,
  digest,
  flag,
  hex,
  list,
  struct,
  times,
  u8,
  u16,
  u32,
  u64,
  varint,
} from './encoding/codec.ts'
import { isRefused, type RefusalReason, type Refused, refuse } from './encoding/decode-error.ts'
import { type NodeId, nodeId, type ShortId, shortId } from './encoding/node-id.ts'
import { type HandshakeMessage, hello } from './hello.ts'
import { type Statement, statement } from './statement.ts'

interface Sequenced {
  readonly sequence: number
}

interface Viewed extends Sequenced {
  /** A 64-bit checksum of the sender's state. */
  readonly view: bigint
}

export interface PingMessage extends Viewed {
  readonly type: 'ping'
}

export interface AckMessage extends Viewed {
  readonly type: 'ack'
}

export interface PingRequestMessage {
  readonly type: 'ping-req'
  readonly sequence: number
  readonly target: ShortId
}

/** The target of a ping-req did not answer. */
export interface NackMessage extends Sequenced {
  readonly type: 'nack'
}

/** The target of a ping-req answered. */
export interface RelayedAckMessage extends Sequenced {
  readonly type: 'relayed-ack'
}

export interface StatementsMessage {
  readonly type: 'statements'
  /** At most MAX_STATEMENTS. */
  readonly statements: readonly Statement[]
  /** Set by the decoder, and only if it skipped statements: the reasons. Never sent. */
  readonly passedOver?: readonly RefusalReason[]
}

export interface WantMessage {
  readonly type: 'want'
  /** Digests of the requested statements, at most MAX_DIGESTS. */
  readonly digests: readonly string[]
}

export interface BucketsMessage {
  readonly type: 'buckets'
  /** One checksum per bucket. The first 4 bits of a short id select its bucket. */
  readonly sums: readonly bigint[]
}

export interface IdsMessage {
  readonly type: 'ids'
  readonly bucket: number
  /** This continues an earlier message for the bucket, whose last id is the first id here. */
  readonly hasBefore: boolean
  readonly hasMore: boolean
  /** Sorted, at most MAX_IDS. `version` is the first 32 bits of the entry's version hash. */
  readonly ids: readonly { readonly short: ShortId; readonly version: number }[]
}

export interface PullMessage {
  readonly type: 'pull'
  /** At most MAX_IDS. */
  readonly ids: readonly ShortId[]
}

export interface BlobGetMessage {
  readonly type: 'blob-get'
  /** The first 16 bytes of its SHA-256, in hexadecimal digits. */
  readonly digest: string
  readonly offset: number
}

export interface BlobPartMessage {
  readonly type: 'blob-part'
  readonly digest: string
  readonly offset: number
  /** At most MAX_BLOB_PART_BYTES. */
  readonly bytes: Uint8Array
}

export interface BeaconMessage {
  readonly type: 'beacon'
  /** Set in a unicast beacon: the receiver must send a hello, whatever it knows of the sender. */
  readonly asksAnswer: boolean
  readonly nodeId: NodeId
  readonly boot: number
  /** The sender's addresses. A beacon from any other address is not answered. */
  readonly addresses: readonly Address[]
}

export type Message =
  | PingMessage
  | AckMessage
  | PingRequestMessage
  | NackMessage
  | RelayedAckMessage
  | StatementsMessage
  | WantMessage
  | BucketsMessage
  | IdsMessage
  | PullMessage
  | BlobGetMessage
  | BlobPartMessage
  | BeaconMessage
  | HandshakeMessage
  | ElectionMessage

export type MessageType = Message['type']

export const MAX_STATEMENTS = 16
export const MAX_DIGESTS = 32
export const BUCKETS = 16
/** An id with its version takes 12 bytes: 64 of them fill two thirds of a datagram. */
export const MAX_IDS = 64
export const MAX_BLOB_PART_BYTES = 1024

/** The space for list items in a datagram, after the message's type and count. */
export const LIST_ROOM_BYTES = PLAIN_MAX_BYTES.pair - 2
/** Sizes in an `ids` message: its header, and one id with its version. */
export const IDS_HEAD_BYTES = 5
export const VERSIONED_ID_BYTES = 12
export const SHORT_ID_BYTES = 8

const sequence = u16
const STATEMENTS = list(MAX_STATEMENTS, statement)

const statements: Codec<StatementsMessage> = {
  read: (reader) => {
    const taken: Statement[] = []
    const passedOver: RefusalReason[] = []
    for (const each of STATEMENTS.read(reader)) {
      if (isRefused(each)) passedOver.push(each.refused)
      else taken.push(each)
    }
    const passed = passedOver.length > 0 ? { passedOver } : {}
    return { type: 'statements', statements: taken, ...passed }
  },
  write: (writer, message) => STATEMENTS.write(writer, message.statements),
}

const blobBytes: Codec<Uint8Array> = {
  read: (reader) => {
    const length = reader.u16()
    if (length > MAX_BLOB_PART_BYTES) reader.refuse('bound')
    return reader.bytes(length)
  },
  write: (writer, value) => {
    if (value.length > MAX_BLOB_PART_BYTES) throw new RangeError(`${value.length} bytes of a blob`)
    writer.u16(value.length)
    writer.bytes(value)
  },
}

interface TypeEntry<M> {
  readonly code: number
  readonly form: Form
  readonly codec: Codec<M>
}

type Id = IdsMessage['ids'][number]

const id: Codec<Id> = struct<Id>({ short: shortId, version: u32 })

function isSorted(ids: readonly Id[]): boolean {
  return ids.every(({ short }, index) => index === 0 || (ids[index - 1]?.short ?? '') < short)
}

/** One entry per message type, as in the protocol reference. */
const TYPES: { [T in MessageType]: TypeEntry<Extract<Message, { type: T }>> } = {
  ping: pair(1, struct<PingMessage>({ type: constant('ping'), sequence, view: u64 })),
  ack: pair(2, struct<AckMessage>({ type: constant('ack'), sequence, view: u64 })),
  'ping-req': pair(
    3,
    struct<PingRequestMessage>({ type: constant('ping-req'), sequence, target: shortId }),
  ),
  nack: pair(4, struct<NackMessage>({ type: constant('nack'), sequence })),
  'relayed-ack': pair(5, struct<RelayedAckMessage>({ type: constant('relayed-ack'), sequence })),
  statements: pair(6, statements),
  want: pair(
    7,
    struct<WantMessage>({ type: constant('want'), digests: list(MAX_DIGESTS, digest) }),
  ),
  buckets: pair(
    8,
    struct<BucketsMessage>({ type: constant('buckets'), sums: times(BUCKETS, u64) }),
  ),
  ids: pair(
    9,
    struct<IdsMessage>({
      type: constant('ids'),
      bucket: checked(u8, (value) => value < BUCKETS, 'bound'),
      hasBefore: flag,
      hasMore: flag,
      ids: checked(list(MAX_IDS, id), isSorted, 'order'),
    }),
  ),
  pull: pair(10, struct<PullMessage>({ type: constant('pull'), ids: list(MAX_IDS, shortId) })),
  'blob-get': pair(
    11,
    struct<BlobGetMessage>({ type: constant('blob-get'), digest: hex(16), offset: u32 }),
  ),
  'blob-part': pair(
    12,
    struct<BlobPartMessage>({
      type: constant('blob-part'),
      digest: hex(16),
      offset: u32,
      bytes: blobBytes,
    }),
  ),
  beacon: discovery(
    16,
    struct<BeaconMessage>({
      type: constant('beacon'),
      asksAnswer: flag,
      nodeId,
      boot: varint,
      addresses: addressList,
    }),
  ),
  hello: discovery(17, hello),
  ...elections(),
}

const BY_CODE: ReadonlyMap<number, TypeEntry<Message>> = new Map(
  Object.values(TYPES).map((entry) => [entry.code, entry]),
)

type ElectionEntries = {
  [T in ElectionMessage['type']]: TypeEntry<Extract<ElectionMessage, { type: T }>>
}

function elections(): ElectionEntries {
  const entries = Object.entries(ELECTION_MESSAGES).map(([name, [code, codec]]) => [
    name,
    pair(code, codec as Codec<ElectionMessage>),
  ])
  return Object.fromEntries(entries) as ElectionEntries
}

function pair<M>(code: number, codec: Codec<M>): TypeEntry<M> {
  return { code, form: 'pair', codec }
}

function discovery<M>(code: number, codec: Codec<M>): TypeEntry<M> {
  return { code, form: 'discovery', codec }
}

/**
 * Encodes a datagram's payload. A hello request is always padded to full size, and `padTo` pads any
 * other hello. Throws if a message cannot be encoded or the payload is too large.
 */
export function encodeMessages(messages: readonly Message[], padTo = 0): Uint8Array<ArrayBuffer> {
  const isLong = messages.some(({ type }) => type === 'statements' || type === 'hello')
  const writer = new Writer(isLong ? PLAIN_MAX_BYTES.pair : undefined)
  let most: number = PLAIN_MAX_BYTES.pair
  for (const message of messages) {
    const { code, form, codec } = TYPES[message.type]
    writer.u8(code)
    ;(codec as Codec<Message>).write(writer, message)
    if (form === 'pair') continue
    if (messages.length > 1) throw new RangeError(`a ${message.type} comes alone`)
    most = PLAIN_MAX_BYTES.discovery
  }
  if (padTo > writer.length && messages[0]?.type !== 'hello') {
    throw new RangeError('only a hello is padded')
  }
  writer.pad(padTo)
  if (writer.length > most) throw new RangeError(`${writer.length} bytes are over ${most}`)
  return writer.finish()
}

/** One malformed message refuses the whole payload. An unknown type just ends the decoding. */
export function decodeMessages(bytes: Uint8Array, form: Form, suite: Suite): Message[] | Refused {
  if (bytes.length === 0) return refuse('empty')
  const reader = new Reader(bytes, suite)
  const messages: Message[] = []
  while (reader.left > 0) {
    const entry = BY_CODE.get(reader.u8())
    if (entry === undefined) return messages
    if (entry.form !== form) reader.refuse('type')
    messages.push(entry.codec.read(reader))
    if (form === 'discovery') break
  }
  return reader.finish(messages)
}
