// The keys and credentials of a simulated cluster: a root, an operator, a seed, and the machines
// installed with it.

import { Gossip } from '../../../agent/src/cluster/gossip/core.ts'
import { addressesOfMembers } from '../../../agent/src/cluster/gossip/join/reconnect.ts'
import { Prng } from '../../../agent/src/cluster/gossip/state/prng.ts'
import type { Moment } from '../../../agent/src/cluster/gossip/state/types.ts'
import {
  decodeCertificates,
  encodeCertificates,
} from '../../../agent/src/cluster/identity/files/node-store.ts'
import { TrustStore } from '../../../agent/src/cluster/identity/trust/trust-store.ts'
import {
  decodePeerAddresses,
  encodePeerAddresses,
  PeerCache,
} from '../../../agent/src/cluster/node/peer-cache.ts'
import type { Suite } from '../../../agent/src/cluster/protocol/crypto/suite.ts'
import type { Address } from '../../../agent/src/cluster/protocol/encoding/address.ts'
import { type NodeId, nodeIdOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import {
  type AdmissionStatement,
  type DelegationStatement,
  makeStatement,
  type OperatorStatement,
} from '../../../agent/src/cluster/protocol/statement.ts'
import type { Clock } from '../../../agent/src/shared/sys/clock.ts'
import { PowerCut, SimDisk, type Unsynced } from './disk.ts'
import { derivePublicKey } from './suite.ts'

/** The persistent state that a process finds when it starts. */
export interface Disk {
  boot: number
  /** How often the disk has been restored from an older copy. */
  rollbacks?: number
  statements: AdmissionStatement[]
  /** The cached peer addresses. */
  peers: readonly Address[]
}

export interface Machine {
  readonly id: NodeId
  readonly seed: Uint8Array
  readonly gossipSecret: Uint8Array
  readonly gossipKey: Uint8Array
  readonly disk: Disk
  /** The simulated disk that holds this state, in the agent's file formats. */
  readonly files: SimDisk
}

interface StartOptions {
  readonly suite: Suite
  readonly hints: readonly Address[]
  readonly prng: Prng
  readonly moment: Moment
  readonly keepsSalt: boolean
  readonly deadRememberedMs: number | undefined
  /** The process's clock, whose timers stop when it exits. */
  readonly clock: Pick<Clock, 'now' | 'after'>
}

export interface Cluster {
  readonly machines: readonly Machine[]
  readonly clusterId: Uint8Array
  readonly discoverySecret: Uint8Array
  /** Exposed for tests that forge credentials. */
  readonly credentials: Credentials
  /** The trust store of a machine's latest process. */
  trustStoreOf(machine: Machine): TrustStore | undefined
  /** The peer cache of that process. */
  memoryOf(machine: Machine): PeerCache | undefined
  start(machine: Machine, options: StartOptions): Gossip
}

const WEEK_S = 7 * 86_400

export function makeCluster(
  nodes: number,
  seed: number,
  suite: Suite,
  dateS: number,
  unsynced?: Unsynced,
): Cluster {
  const prng = new Prng(seed ^ 0xc105)
  const root = bytes(prng, 32)
  const clusterId = derivePublicKey(root)
  const discoverySecret = bytes(prng, 32)
  const credentials = credentialsOf(prng, root, clusterId, suite, dateS)
  const machines = Array.from({ length: nodes }, () =>
    machineOf(prng, credentials, suite, unsynced),
  )
  const trustStores = new Map<NodeId, TrustStore>()
  const memories = new Map<Machine, PeerCache>()
  return {
    machines,
    clusterId,
    discoverySecret,
    credentials,
    trustStoreOf: ({ id }) => trustStores.get(id),
    memoryOf: (machine) => memories.get(machine),
    start(machine, { hints, prng: chance, moment, keepsSalt, deadRememberedMs, clock }) {
      machine.disk.boot++
      const salt = bytes(chance, 16)
      const trustStore = new TrustStore({
        clusterId,
        self: machine.id,
        suite,
        held: machine.disk.statements,
        isKey: () => true,
      })
      trustStores.set(machine.id, trustStore)
      const gossip = new Gossip(
        {
          suite,
          clusterId,
          discoverySecret,
          nodeId: machine.id,
          gossipSecret: machine.gossipSecret,
          gossipKey: machine.gossipKey,
          salt: keepsSalt ? machine.seed.slice(0, 16) : salt,
          boot: machine.disk.boot,
          seed: chance.next(),
          hints,
          localFields: { roles: [] },
          trustStore,
          ...(deadRememberedMs === undefined ? {} : { deadRememberedMs }),
          sign: (message) => suite.sign(machine.seed, message),
        },
        moment,
      )
      memories.set(
        machine,
        new PeerCache(clock, () => keep(machine.disk, trustStore, gossip), fail),
      )
      return gossip
    },
  }
}

/** As in the agent, an empty peer list does not overwrite the cached one. */
function keep(disk: Disk, trustStore: TrustStore, { memberTable }: Gossip): void {
  try {
    disk.statements = [...trustStore.statements()]
    const peers = addressesOfMembers(memberTable)
    if (peers.length > 0) disk.peers = peers
  } catch (error) {
    // The code that cut the power also kills the process.
    if (!(error instanceof PowerCut)) throw error
  }
}

function fail(line: string): never {
  throw new Error(line)
}

type Admit = (id: NodeId) => AdmissionStatement[]

export interface Credentials {
  readonly admit: Admit
  readonly root: Uint8Array
  readonly operatorSecret: Uint8Array
  readonly admissionSecret: Uint8Array
  readonly operator: OperatorStatement
  readonly delegation: DelegationStatement
}

/** Creates an operator, and a seed valid for a week that certifies the nodes. */
function credentialsOf(
  prng: Prng,
  root: Uint8Array,
  clusterId: Uint8Array,
  suite: Suite,
  dateS: number,
): Credentials {
  const [operatorSecret, admissionSecret] = [bytes(prng, 32), bytes(prng, 32)]
  const signer = (secret: Uint8Array) => ({
    clusterId,
    sign: (message: Uint8Array) => suite.sign(secret, message),
  })
  const dates = { notBefore: dateS - WEEK_S, notAfter: dateS + WEEK_S }
  const operator = makeStatement(
    'operator',
    { operatorKey: derivePublicKey(operatorSecret), ...dates, name: 'operator' },
    signer(root),
    suite,
  )
  const delegation = makeStatement(
    'delegation',
    {
      admissionKey: derivePublicKey(admissionSecret),
      operator: operator.digest,
      ...dates,
      mayCoordinate: true,
      mostJoins: 0,
      mostCoordinators: 0,
      expectedMembers: 1,
      roles: [],
      name: 'seed',
    },
    signer(operatorSecret),
    suite,
  )
  const admit: Admit = (nodeId) => {
    const body = { nodeId, delegation: delegation.digest, mayCoordinate: true }
    const certificate = makeStatement('certificate', body, signer(admissionSecret), suite)
    return [operator, delegation, certificate]
  }
  return { admit, root, operatorSecret, admissionSecret, operator, delegation }
}

function machineOf(prng: Prng, { admit }: Credentials, suite: Suite, unsynced?: Unsynced): Machine {
  const seed = bytes(prng, 32)
  const gossipSecret = bytes(prng, 32)
  const id = nodeIdOf(derivePublicKey(seed))
  const files = new SimDisk(unsynced)
  files.write('papers', encodeCertificates(admit(id)))
  return {
    id,
    seed,
    gossipSecret,
    gossipKey: derivePublicKey(gossipSecret),
    files,
    disk: {
      get statements() {
        return decodeCertificates(files.read('papers'), suite)
      },
      set statements(statements) {
        files.write('papers', encodeCertificates(statements))
      },
      get peers() {
        return decodePeerAddresses(files.read('peers'))
      },
      set peers(peers) {
        files.write('peers', encodePeerAddresses(peers))
      },
      get boot() {
        return Number(Buffer.from(files.read('boot') ?? []).toString())
      },
      set boot(boot) {
        files.write('boot', Buffer.from(String(boot)))
      },
    },
  }
}

function bytes(prng: Prng, length: number): Uint8Array {
  return Uint8Array.from({ length }, () => prng.below(256))
}
