// Creates the gossip state machine from this node's keys, credentials and known peer addresses.

import type { Clock } from '../../shared/sys/clock.ts'
import { randomBuffer } from '../../shared/sys/random.ts'
import { Gossip } from '../gossip/core.ts'
import { deriveKey } from '../identity/derive.ts'
import type { Membership, Store } from '../identity/files/node-store.ts'
import { publicKeyOf } from '../identity/keys.ts'
import type { TrustStore } from '../identity/trust/trust-store.ts'
import { localFieldsOf } from '../node/initial-record.ts'
import { storedPeerAddresses } from '../node/peer-cache.ts'
import type { AgentSettings } from '../node/settings.ts'
import { suite } from '../protocol/crypto/suite.ts'
import type { Address } from '../protocol/encoding/address.ts'
import { nodeIdOf } from '../protocol/encoding/node-id.ts'
import { isLive, LIVE } from '../services/first-choices.ts'

interface Beginning {
  readonly store: Store
  readonly trustStore: TrustStore
  readonly membership: Membership
  readonly settings: AgentSettings
  /** Addresses at which to try to reach members. */
  readonly places: readonly Address[]
  /** SHA-256 of the program. */
  readonly digest: Uint8Array
  readonly clock: Clock
}

/** Candidate addresses of members: the hints, and the cached addresses of past peers. */
export function peerAddressesOf({ hints, state }: AgentSettings): readonly Address[] {
  return [...hints, ...storedPeerAddresses(state, 'peers'), ...storedPeerAddresses(state, 'hints')]
}

export function makeGossip(
  seed: Uint8Array,
  { store, trustStore, membership, settings, places, digest, clock }: Beginning,
): Gossip {
  const id = nodeIdOf(publicKeyOf(seed))
  const gossip = deriveKey(seed, 'gossip')
  const { clusterId, discoverySecret } = membership
  const random = randomBuffer(20)
  return new Gossip(
    {
      suite,
      clusterId,
      discoverySecret,
      nodeId: id,
      gossipSecret: gossip.secret,
      gossipKey: gossip.publicKey,
      salt: new Uint8Array(random.subarray(0, 16)),
      boot: store.incrementBoot(),
      seed: random.readUInt32BE(16),
      hints: places,
      ...(isLive(membership.services) && { deadRememberedMs: LIVE.forget_after_s * 1000 }),
      localFields: localFieldsOf(seed, settings.roles, digest),
      trustStore,
      sign: (message) => suite.sign(seed, message),
    },
    { nowMs: clock.now(), dateS: Math.floor(clock.wall() / 1000) },
  )
}
