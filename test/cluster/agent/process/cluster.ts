// A cluster with unique keys, so that agents of concurrent test runs ignore each other.

import { Store } from '../../../../agent/src/cluster/identity/files/node-store.ts'
import { joinWithSeed, type Seed } from '../../../../agent/src/cluster/identity/files/seed-file.ts'
import { makeRevocation } from '../../../../agent/src/cluster/identity/issue.ts'
import { publicKeyOf } from '../../../../agent/src/cluster/identity/keys.ts'
import type { NodeId } from '../../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { RevocationStatement } from '../../../../agent/src/cluster/protocol/statement.ts'
import { randomBuffer } from '../../../../agent/src/shared/sys/random.ts'
import { DAY, delegationBy, operatorBy, seedBy } from '../../identity/cluster.ts'

export interface NewCluster {
  readonly seed: Seed
  /** Makes a node's store in a folder. */
  readonly admit: (folder: string) => NodeId
  /** Takes back a node that nobody knows; another one at each call. */
  readonly revoke: () => RevocationStatement
}

const key = (): Uint8Array => new Uint8Array(randomBuffer(32))

export function newCluster(nowS = Math.floor(Date.now() / 1000)): NewCluster {
  const [root, operatorSecret, admissionSecret, discoverySecret] = [key(), key(), key(), key()]
  const clusterId = publicKeyOf(root)
  const dates = { notBefore: nowS - DAY, notAfter: nowS + 7 * DAY }
  const operatorKey = publicKeyOf(operatorSecret)
  const operator = operatorBy({ operatorKey, ...dates }, root, clusterId)
  const admissionKey = publicKeyOf(admissionSecret)
  const body = { admissionKey, ...dates }
  const delegation = delegationBy(body, operator, operatorSecret, clusterId)
  const seed = seedBy({ clusterId, discoverySecret, admissionSecret, operator, delegation })
  return {
    seed,
    admit: (folder) => joinWithSeed(new Store(folder), seed),
    revoke: () => {
      const target = { kind: 'node', key: publicKeyOf(key()) } as const
      return makeRevocation({ clusterId, secret: operatorSecret }, target, nowS)
    },
  }
}
