// Wires the desired state and its role bundles into the agent. Both are blobs, fetched from other
// members through their gates.
import { join } from 'node:path'
import { systemClock } from '../../shared/sys/clock.ts'
import { randomBelow } from '../../shared/sys/random.ts'
import { readBlob, storeBlob } from '../blobs/small-blobs.ts'
import type { Blobs } from '../blobs/store.ts'
import { fetchBlob } from '../blobs/transfer.ts'
import { isSignedFor } from '../bundles/bundle.ts'
import { RoleBundles, type RoleBundlesPort } from '../bundles/installed.ts'
import { DesiredState } from '../config/active-config.ts'
import type { Peers } from '../gate/client.ts'
import { isOperator } from '../gate/operator-auth.ts'
import type { Gossip } from '../gossip/core.ts'
import type { TrustStore } from '../identity/trust/trust-store.ts'
import type { AgentSettings } from '../node/settings.ts'
import { type NodeId, nodeIdOf } from '../protocol/encoding/node-id.ts'
import type { Network } from './gate-setup.ts'

/** Access to small blobs, local and on other members. */
export interface BlobSource {
  /** Members that may have a blob, in the order in which to ask them. */
  readonly others: () => readonly NodeId[]
  /** Reads a local blob; undefined if it is missing. */
  readonly read: (digest: string) => Promise<Uint8Array | undefined>
  /** Copies a member's blob into the local store; rejects if the member lacks it. */
  readonly fetchFrom: (from: NodeId, digest: string, maxBytes: number) => Promise<void>
  readonly keep: (digest: string, bytes: Uint8Array) => Promise<void>
}

export function blobSourceOf(gossip: Gossip, peers: Peers, blobs: Blobs): BlobSource {
  const self = gossip.record.body.nodeId
  const ours = { peers, blobs, clock: systemClock, self }
  return {
    others: () => {
      const ids = gossip.memberTable.living().map(({ id }) => id)
      const first = randomBelow(ids.length)
      return [...ids.slice(first), ...ids.slice(0, first)]
    },
    read: (digest) => readBlob(blobs, digest),
    fetchFrom: (from, digest, maxBytes) => fetchBlob(ours, from, digest, maxBytes),
    keep: (digest, bytes) => storeBlob(blobs, self, digest, Buffer.from(bytes)),
  }
}

export function makeDesired(
  settings: Pick<AgentSettings, 'state' | 'gate'>,
  { gossip, trustStore, network }: Network,
  blobSource: BlobSource,
  log: (line: string) => void,
): DesiredState {
  return new DesiredState({
    ...blobSource,
    clock: systemClock,
    folder: settings.state,
    gate: { self: gossip.record.body.nodeId, folder: settings.gate },
    cluster: nodeIdOf(network.clusterId),
    services: network.services ?? [],
    log,
    signed: () => trustStore.orders.config,
    other: () => trustStore.orders.other,
    nameOf: (key) => operatorName(trustStore, key),
  })
}

export function makeRoleBundles(
  settings: Pick<AgentSettings, 'state'>,
  { trustStore, network }: Network,
  blobSource: BlobSource,
  desired: DesiredState,
  port: Pick<RoleBundlesPort, 'log' | 'onReady'>,
): RoleBundles {
  return new RoleBundles({
    ...blobSource,
    ...port,
    clock: systemClock,
    folder: join(settings.state, 'roles'),
    desired: () => desired.effective.desired,
    isSigned: (bundle) =>
      isSignedFor(bundle, network.clusterId, (key, dateS) => isOperator(key, trustStore, dateS)),
    fetchFrom: (from, digest) => blobSource.fetchFrom(from, digest, MAX_BUNDLE_BYTES),
  })
}

/** Size limit of a packed bundle; it matches the limit for building one. */
const MAX_BUNDLE_BYTES = 64 * 2 ** 20

function operatorName(trustStore: TrustStore, key: Uint8Array): string {
  for (const { kind, body } of trustStore.statements()) {
    if (kind === 'operator' && Buffer.compare(body.operatorKey, key) === 0) return body.name
  }
  return nodeIdOf(key)
}
