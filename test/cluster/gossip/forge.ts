// Forges statements and datagrams with an attacker's keys. Each is valid except for one defect.
import { createHash } from 'node:crypto'
import type { DelegationBody, OperatorBody } from '../../../agent/src/cluster/protocol/admission.ts'
import { type Header, sealDatagram } from '../../../agent/src/cluster/protocol/datagram.ts'
import {
  type NodeId,
  nodeIdOf,
  shortOf,
} from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { HandshakeMessage } from '../../../agent/src/cluster/protocol/hello.ts'
import { encodeMessages, type Message } from '../../../agent/src/cluster/protocol/message.ts'
import type { RecordBody } from '../../../agent/src/cluster/protocol/record.ts'
import type { RevocationBody } from '../../../agent/src/cluster/protocol/revocation.ts'
import { discoveryKey, pairKey, tagKey } from '../../../agent/src/cluster/protocol/session-keys.ts'
import {
  type AdmissionStatement,
  type CertificateStatement,
  countersignedBytes,
  type DelegationStatement,
  makeStatement,
  type OperatorStatement,
  type ReceiptStatement,
  type RecordStatement,
  type RotationStatement,
  type Signer,
  type Statement,
  signedBytes,
} from '../../../agent/src/cluster/protocol/statement.ts'
import type { SimNode } from '../sim/node.ts'
import { derivePublicKey, simSuite } from '../sim/suite.ts'
import type { World } from '../sim/world.ts'

/** When the simulated world begins, in seconds since 1970. */
export const START_S = 1_800_000_000
export const WEEK_S = 7 * 86_400
export const EXPIRED = { notBefore: START_S - WEEK_S, notAfter: START_S - WEEK_S / 2 }

/** 32 bytes derived from a word. */
export function secretOf(word: string): Uint8Array {
  return new Uint8Array(createHash('sha256').update(word).digest())
}

export function signerOf(
  world: World,
  secret: Uint8Array,
  clusterId = world.cluster.clusterId,
): Signer {
  return { clusterId, sign: (message) => simSuite.sign(secret, message) }
}

export interface OperatorForgery extends Partial<OperatorBody> {
  readonly root?: Uint8Array
  readonly clusterId?: Uint8Array
}

export function operatorOf(world: World, forgery: OperatorForgery = {}): OperatorStatement {
  const { root, clusterId, ...body } = forgery
  const { credentials } = world.cluster
  const signer = signerOf(world, root ?? credentials.root, clusterId)
  return makeStatement('operator', { ...credentials.operator.body, ...body }, signer, simSuite)
}

export interface DelegationForgery extends Partial<DelegationBody> {
  readonly by?: OperatorStatement
  readonly operatorSecret?: Uint8Array
  readonly clusterId?: Uint8Array
}

/** A delegation, by default with the cluster's own operator and admission key. */
export function delegationOf(world: World, forgery: DelegationForgery = {}): DelegationStatement {
  const { by, operatorSecret, clusterId, ...body } = forgery
  const { credentials } = world.cluster
  const operator = (by ?? credentials.operator).digest
  const whole = { ...credentials.delegation.body, operator, ...body }
  const signer = signerOf(world, operatorSecret ?? credentials.operatorSecret, clusterId)
  return makeStatement('delegation', whole, signer, simSuite)
}

export function certificateOf(
  world: World,
  nodeId: NodeId,
  delegation = world.cluster.credentials.delegation,
  mayCoordinate = delegation.body.mayCoordinate,
  secret = world.cluster.credentials.admissionSecret,
): CertificateStatement {
  const body = { nodeId, delegation: delegation.digest, mayCoordinate }
  return makeStatement('certificate', body, signerOf(world, secret), simSuite)
}

/** A receipt signed with the key seed `acceptor`. */
export function receiptOf(
  world: World,
  acceptor: Uint8Array,
  { body, digest }: CertificateStatement,
  date = START_S,
  nodeId = body.nodeId,
): ReceiptStatement {
  const whole = { nodeId, certificate: digest, date, acceptor: nodeIdOf(derivePublicKey(acceptor)) }
  return makeStatement('receipt', whole, signerOf(world, acceptor), simSuite)
}

export function revocationOf(
  world: World,
  secret: Uint8Array,
  target: RevocationBody['target'],
  date = START_S + 30,
  takesAdmitted = false,
): Statement & AdmissionStatement {
  const body = { target, date, takesAdmitted, signer: derivePublicKey(secret) }
  return makeStatement('revocation', body, signerOf(world, secret), simSuite)
}

export function rotationOf(
  world: World,
  before: Uint8Array,
  next: Uint8Array,
  number = 1,
  counterSecret = next,
): RotationStatement {
  const { clusterId } = world.cluster
  const named = { rootKey: derivePublicKey(next), number }
  const countersignature = simSuite.sign(counterSecret, countersignedBytes(named, clusterId))
  const body = { ...named, countersignature }
  return makeStatement('rotation', body, signerOf(world, before), simSuite)
}

/** A machine's record, by default signed with its own key. */
export function recordOf(
  world: World,
  node: SimNode,
  change: Partial<RecordBody> = {},
  secret = node.machine.seed,
): RecordStatement {
  const body: RecordBody = {
    nodeId: node.id,
    boot: 1,
    incarnation: 0,
    status: 'here',
    protocol: { lowest: 1, highest: 1 },
    salt: secretOf(node.id).slice(0, 16),
    gossipKey: node.machine.gossipKey,
    addresses: [node.address],
    roles: [],
    ...change,
  }
  return makeStatement('record', body, signerOf(world, secret), simSuite)
}

/** Modifies a statement's bytes and signs them again, even if they no longer decode. */
export function rewritten<S extends Statement>(
  world: World,
  statement: S,
  secret: Uint8Array,
  change: (body: Uint8Array) => Uint8Array,
): S {
  const body = change(statement.bytes.slice(3, -64))
  const head = [statement.bytes[0] ?? 0, body.length >> 8, body.length & 0xff]
  const unsigned = { bytes: new Uint8Array([...head, ...body, ...new Uint8Array(64)]) }
  const { clusterId } = world.cluster
  unsigned.bytes.set(simSuite.sign(secret, signedBytes(unsigned, clusterId)), 3 + body.length)
  const digest = Buffer.from(simSuite.digest(unsigned.bytes)).toString('hex')
  return { ...statement, bytes: unsigned.bytes, digest }
}

/** An attacker's process that knows the discovery secret. */
export class Mouth {
  readonly #world: World
  readonly #salt: Uint8Array
  #counter = 1_000_000

  constructor(world: World, salt: Uint8Array) {
    this.#world = world
    this.#salt = salt
  }

  /** Wraps the bytes in a discovery datagram (form 2). */
  whisper(plain: Uint8Array): Uint8Array {
    const { clusterId, discoverySecret } = this.#world.cluster
    const key = discoveryKey(discoverySecret, this.#salt, clusterId, simSuite)
    const header = { form: 'discovery', salt: this.#salt, counter: this.#counter++ } as const
    return this.#seal(header, key, plain)
  }

  hello(
    message: Partial<HandshakeMessage> & Pick<HandshakeMessage, 'sentTo' | 'statements'>,
  ): Uint8Array {
    const whole: HandshakeMessage = {
      type: 'hello',
      wantsAnswer: true,
      isAnswer: false,
      echo: new Uint8Array(16),
      ...message,
    }
    return this.whisper(encodeMessages([whole]))
  }

  /** A pair datagram (form 1) to `to` from the machine `own`, whose record is `record`. */
  say(own: SimNode, record: RecordStatement, to: SimNode, plain: Uint8Array): Uint8Array {
    const { clusterId } = this.#world.cluster
    const theirs = to.gossip?.record.body
    if (theirs === undefined) throw new Error('nobody is there')
    const epoch = 0
    const key = pairKey(
      {
        secret: own.machine.gossipSecret,
        publicKey: theirs.gossipKey,
        senderSalt: record.body.salt,
        receiverSalt: theirs.salt,
        clusterId,
        senderId: own.id,
        receiverId: to.id,
        epoch,
      },
      simSuite,
    )
    if (key === undefined) throw new Error('the keys do not agree')
    const header = {
      form: 'pair',
      short: shortOf(own.id),
      epoch,
      counter: this.#counter++,
    } as const
    return this.#seal(header, key, plain)
  }

  tell(own: SimNode, record: RecordStatement, to: SimNode, messages: readonly Message[]) {
    return this.say(own, record, to, encodeMessages(messages))
  }

  #seal(header: Header, key: Uint8Array, plain: Uint8Array): Uint8Array {
    const { clusterId, discoverySecret } = this.#world.cluster
    const tag = tagKey(discoverySecret, clusterId, simSuite)
    return sealDatagram(header, key, tag, plain, simSuite)
  }
}
