// Derives datagram keys from the discovery secret, the gossip keys and the two sides' salts
// (docs/reference/protocol/keys.md).

import type { Suite } from './crypto/suite.ts'
import { keyOf, type NodeId } from './encoding/node-id.ts'

const TAG_KEY_BYTES = 16

/** The 16-byte key for datagram tags, which show that the sender knows the discovery secret. */
export function tagKey(
  discoverySecret: Uint8Array,
  clusterId: Uint8Array,
  suite: Suite,
): Uint8Array<ArrayBuffer> {
  const key = suite.hkdf(discoverySecret, clusterId, joined('cluster-os/1 tag'))
  return key.slice(0, TAG_KEY_BYTES)
}

/**
 * The 32-byte key of one sender's beacons and hellos. The discovery secret is enough to read them.
 */
export function discoveryKey(
  discoverySecret: Uint8Array,
  salt: Uint8Array,
  clusterId: Uint8Array,
  suite: Suite,
): Uint8Array<ArrayBuffer> {
  return suite.hkdf(discoverySecret, salt, joined('cluster-os/1 discovery ', clusterId))
}

/** Two processes and the direction between them. */
export interface Direction {
  readonly senderSalt: Uint8Array
  readonly receiverSalt: Uint8Array
  readonly clusterId: Uint8Array
  readonly senderId: NodeId
  readonly receiverId: NodeId
  readonly epoch: number
}

export interface Pair extends Direction {
  /** Our X25519 secret. `publicKey` is the peer's. */
  readonly secret: Uint8Array
  readonly publicKey: Uint8Array
}

/** The 32-byte key for one direction between two nodes. Undefined if the public key is invalid. */
export function pairKey(pair: Pair, suite: Suite): Uint8Array<ArrayBuffer> | undefined {
  const agreed = suite.agree(pair.secret, pair.publicKey)
  return agreed === undefined ? undefined : directionKey(agreed, pair, suite)
}

/** Like pairKey, from the X25519 shared secret, which serves both directions and all epochs. */
export function directionKey(
  agreed: Uint8Array,
  { senderSalt, receiverSalt, clusterId, senderId, receiverId, epoch }: Direction,
  suite: Suite,
): Uint8Array<ArrayBuffer> {
  const number = new Uint8Array([epoch >>> 8, epoch & 0xff])
  const ids = [keyOf(senderId), keyOf(receiverId)]
  const info = joined('cluster-os/1 pair ', clusterId, ...ids, number)
  return suite.hkdf(agreed, joined('', senderSalt, receiverSalt), info)
}

function joined(label: string, ...parts: readonly Uint8Array[]): Uint8Array {
  return Buffer.concat([Buffer.from(label), ...parts])
}
