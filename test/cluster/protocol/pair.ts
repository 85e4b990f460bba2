// What the two sample nodes seal with for each other. Not here: what they say (samples.ts).

import { suite } from '../../../agent/src/cluster/protocol/crypto/suite.ts'
import { pairKey } from '../../../agent/src/cluster/protocol/session-keys.ts'
import { ada, bob, clusterId } from './samples.ts'

/** What ada knows of herself and of bob as she seals for him. */
export const adaAndBob = {
  secret: ada.gossip.secret,
  publicKey: bob.gossip.publicKey,
  senderSalt: ada.salt,
  receiverSalt: bob.salt,
  clusterId,
  senderId: ada.id,
  receiverId: bob.id,
}

/** What ada sends to bob with, in an epoch. */
export function adaToBob(epoch: number): Uint8Array {
  const key = pairKey({ ...adaAndBob, epoch }, suite)
  if (key === undefined) throw new Error('the sample keys do not agree')
  return key
}
