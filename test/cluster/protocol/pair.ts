// The session keys between the two sample nodes.

import { suite } from '../../../agent/src/cluster/protocol/crypto/suite.ts'
import { pairKey } from '../../../agent/src/cluster/protocol/session-keys.ts'
import { ada, bob, clusterId } from './samples.ts'

/** The inputs from which ada derives her key for bob. */
export const adaAndBob = {
  secret: ada.gossip.secret,
  publicKey: bob.gossip.publicKey,
  senderSalt: ada.salt,
  receiverSalt: bob.salt,
  clusterId,
  senderId: ada.id,
  receiverId: bob.id,
}

/** The key from ada to bob in an epoch. */
export function adaToBob(epoch: number): Uint8Array {
  const key = pairKey({ ...adaAndBob, epoch }, suite)
  if (key === undefined) throw new Error('the sample keys do not agree')
  return key
}
