// A cluster with deterministic keys, so that every test has the same certificates.
import { createHash } from 'node:crypto'
import type { Seed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import {
  makeCertificate,
  makeDelegation,
  makeOperator,
} from '../../../agent/src/cluster/identity/issue.ts'
import { isStrictKey, publicKeyOf } from '../../../agent/src/cluster/identity/keys.ts'
import { TrustStore } from '../../../agent/src/cluster/identity/trust/trust-store.ts'
import type { DelegationBody, OperatorBody } from '../../../agent/src/cluster/protocol/admission.ts'
import { suite as crypto } from '../../../agent/src/cluster/protocol/crypto/suite.ts'
import { nodeIdOf } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import {
  type AdmissionStatement,
  type DelegationStatement,
  makeStatement,
  type OperatorStatement,
  type ReceiptStatement,
} from '../../../agent/src/cluster/protocol/statement.ts'

/** 32 bytes derived from a name. */
export function secret(name: string): Uint8Array {
  return new Uint8Array(createHash('sha256').update(name).digest())
}

/** A time at which these certificates are valid, in seconds since 1970. */
export const NOW = 1_800_000_000
export const DAY = 86_400

export const ROOT = secret('root')
export const CLUSTER_ID = publicKeyOf(ROOT)
export const OPERATOR = secret('operator')
export const ADMISSION = secret('admission')

export const hand = (key: Uint8Array, clusterId = CLUSTER_ID) => ({ clusterId, secret: key })

export function operatorBy(
  body: Partial<OperatorBody> = {},
  root = ROOT,
  clusterId = CLUSTER_ID,
): OperatorStatement {
  const dates = { notBefore: NOW - DAY, notAfter: NOW + 365 * DAY }
  const whole = { operatorKey: publicKeyOf(OPERATOR), ...dates, name: 'operator', ...body }
  return makeOperator(hand(root, clusterId), whole)
}

export const operator = operatorBy()

export function delegationBy(
  body: Partial<DelegationBody> = {},
  by: OperatorStatement = operator,
  key = OPERATOR,
  clusterId = CLUSTER_ID,
): DelegationStatement {
  return makeDelegation(hand(key, clusterId), by, {
    admissionKey: publicKeyOf(ADMISSION),
    notBefore: NOW - DAY,
    notAfter: NOW + 7 * DAY,
    mayCoordinate: true,
    mostJoins: 0,
    mostCoordinators: 0,
    expectedMembers: 0,
    roles: [],
    name: 'seed',
    ...body,
  })
}

export const delegation = delegationBy()

export function seedBy(parts: Partial<Seed> = {}): Seed {
  return {
    clusterId: CLUSTER_ID,
    discoverySecret: secret('discovery'),
    admissionSecret: ADMISSION,
    operator,
    delegation,
    rotations: [],
    hints: [],
    ipv4: 77,
    wifi: undefined,
    ...parts,
  }
}

/** A node's key, its id, and its certificate from the seed `by`. */
export function member(name: string, by = delegation, key = ADMISSION) {
  const own = secret(name)
  const id = nodeIdOf(publicKeyOf(own))
  return { secret: own, id, certificate: makeCertificate(hand(key), by, id) }
}

export type Member = ReturnType<typeof member>

/** What `acceptor` signs when it accepts a node. */
export function receiptBy(acceptor: Member, of: Member, date = NOW): ReceiptStatement {
  const { certificate, id } = of
  const body = { nodeId: id, certificate: certificate.digest, date, acceptor: acceptor.id }
  const sign = (message: Uint8Array) => crypto.sign(acceptor.secret, message)
  return makeStatement('receipt', body, { clusterId: CLUSTER_ID, sign }, crypto)
}

export function trustStoreOf(self: string, held: readonly AdmissionStatement[] = []): TrustStore {
  const id = nodeIdOf(publicKeyOf(secret(self)))
  return new TrustStore({
    clusterId: CLUSTER_ID,
    suite: crypto,
    isKey: isStrictKey,
    self: id,
    held,
  })
}
