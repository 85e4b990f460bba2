// Encrypted sessions between two processes: pair keys, our send counter, and a replay window for
// each peer.

import { ReplayWindow } from '../../protocol/crypto/replay-window.ts'
import type { Suite } from '../../protocol/crypto/suite.ts'
import { type Header, type Opened, openSealed, sealDatagram } from '../../protocol/datagram.ts'
import { isRefused } from '../../protocol/encoding/decode-error.ts'
import { type NodeId, shortOf } from '../../protocol/encoding/node-id.ts'
import { directionKey } from '../../protocol/session-keys.ts'
import type { RecordStatement } from '../../protocol/statement.ts'
import { EPOCH_GRACE_MS, EPOCH_MS } from '../state/config.ts'
import type { Ignored } from '../state/types.ts'

const COUNTER_LIMIT = 2 ** 32 - 1

export interface OwnKeys {
  readonly clusterId: Uint8Array
  readonly nodeId: NodeId
  readonly gossipSecret: Uint8Array
  readonly salt: Uint8Array
  readonly tagKey: Uint8Array
}

/** The receive state for one epoch of a peer. */
interface Inward {
  readonly key: Uint8Array
  readonly window: ReplayWindow
}

interface Session {
  /** The peer's process: its salt, in hexadecimal. */
  readonly salt: string
  /** The X25519 shared secret. Undefined until first use, or if the peer's key is invalid. */
  agreed: Uint8Array | undefined
  outward: { readonly epoch: number; readonly key: Uint8Array } | undefined
  readonly inward: Map<number, Inward>
  newestEpoch: number
  newestSinceMs: number
}

export class Sessions {
  readonly #own: OwnKeys
  readonly #suite: Suite
  readonly #sessions = new Map<NodeId, Session>()
  /** One counter for all peers, so that no nonce repeats even if a session is recreated. */
  #epoch = 0
  #counter = 0
  #epochSinceMs: number

  constructor(own: OwnKeys, suite: Suite, nowMs: number) {
    this.#own = own
    this.#suite = suite
    this.#epochSinceMs = nowMs
  }

  /** Encrypts a datagram for the record's process. Returns undefined if its key is invalid. */
  seal(record: RecordStatement, plain: Uint8Array, nowMs: number) {
    if (this.#counter >= COUNTER_LIMIT || nowMs - this.#epochSinceMs >= EPOCH_MS) {
      this.#epoch++
      this.#counter = 0
      this.#epochSinceMs = nowMs
    }
    const session = this.#session(record)
    if (session.outward?.epoch !== this.#epoch) {
      const key = this.#key(session, record, 'outward', this.#epoch)
      if (key === undefined) return undefined
      session.outward = { epoch: this.#epoch, key }
    }
    const header: Header = {
      form: 'pair',
      short: shortOf(this.#own.nodeId),
      epoch: this.#epoch,
      counter: this.#counter++,
    }
    return sealDatagram(header, session.outward.key, this.#own.tagKey, plain, this.#suite)
  }

  /** Decrypts a datagram from the record's process, or returns the reason for rejecting it. */
  open(record: RecordStatement, opened: Opened, nowMs: number): Uint8Array | Ignored {
    const { header } = opened
    if (header.form !== 'pair') return 'form'
    const session = this.#session(record)
    const inward = this.#inward(session, record, header.epoch, nowMs)
    if (inward === undefined) return 'epoch'
    const plain = openSealed(opened, inward.key, this.#suite)
    if (isRefused(plain)) return plain.refused
    if (!inward.window.take(header.counter)) return 'replay'
    this.#advance(session, header.epoch, inward, nowMs)
    return plain
  }

  get size(): number {
    return this.#sessions.size
  }

  forget(id: NodeId): void {
    this.#sessions.delete(id)
  }

  #session(record: RecordStatement): Session {
    const salt = Buffer.from(record.body.salt).toString('hex')
    const id = record.body.nodeId
    const held = this.#sessions.get(id)
    if (held?.salt === salt) return held
    const made = {
      salt,
      agreed: undefined,
      outward: undefined,
      inward: new Map<number, Inward>(),
      newestEpoch: -1,
      newestSinceMs: 0,
    }
    this.#sessions.set(id, made)
    return made
  }

  /**
   * A known epoch's state, or a trial key for any later epoch: a suspended node may miss several.
   */
  #inward(session: Session, record: RecordStatement, epoch: number, nowMs: number) {
    const held = session.inward.get(epoch)
    if (held !== undefined) {
      const isOver = epoch < session.newestEpoch && nowMs - session.newestSinceMs > EPOCH_GRACE_MS
      return isOver ? undefined : held
    }
    if (epoch < session.newestEpoch) return undefined
    const key = this.#key(session, record, 'inward', epoch)
    return key === undefined ? undefined : { key, window: new ReplayWindow() }
  }

  #advance(session: Session, epoch: number, inward: Inward, nowMs: number): void {
    if (epoch <= session.newestEpoch) return
    session.inward.set(epoch, inward)
    for (const old of session.inward.keys()) if (old < epoch - 1) session.inward.delete(old)
    session.newestEpoch = epoch
    session.newestSinceMs = nowMs
  }

  #key(session: Session, record: RecordStatement, way: 'outward' | 'inward', epoch: number) {
    const { clusterId, nodeId, gossipSecret, salt } = this.#own
    const peer = record.body
    session.agreed ??= this.#suite.agree(gossipSecret, peer.gossipKey)
    if (session.agreed === undefined) return undefined
    const isOutward = way === 'outward'
    return directionKey(
      session.agreed,
      {
        senderSalt: isOutward ? salt : peer.salt,
        receiverSalt: isOutward ? peer.salt : salt,
        clusterId,
        senderId: isOutward ? nodeId : peer.nodeId,
        receiverId: isOutward ? peer.nodeId : nodeId,
        epoch,
      },
      this.#suite,
    )
  }
}
