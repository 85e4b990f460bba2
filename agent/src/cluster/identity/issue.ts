// Papers of admission made from the keys that sign them, as values: nothing is read, asked or kept.
// Not here: where the keys lie (cluster/identity/files/operator-store.ts,
// cluster/identity/files/seed-file.ts), and what the papers mean
// (cluster/identity/trust/trust-store.ts).

import type { CertificateBody, DelegationBody, OperatorBody } from '../protocol/admission.ts'
import type { ConfigBody } from '../protocol/config.ts'
import { suite } from '../protocol/crypto/suite.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { RevocationBody } from '../protocol/revocation.ts'
import {
  type CertificateStatement,
  type ConfigStatement,
  countersignedBytes,
  type DelegationStatement,
  makeStatement,
  type OperatorStatement,
  type ResetStatement,
  type RevocationStatement,
  type RotationStatement,
  type Signer,
} from '../protocol/statement.ts'
import { publicKeyOf } from './keys.ts'

/** A secret key of 32 bytes, and the cluster for which it signs. */
export interface SigningKey {
  readonly clusterId: Uint8Array
  readonly secret: Uint8Array
}

/**
 * By which a cluster's first machine comes in, where the cluster is made; no other can be called so.
 */
export const FIRST_SEED = 'init --here'

/** The root key says who is an operator. */
export function makeOperator(root: SigningKey, body: OperatorBody): OperatorStatement {
  return makeStatement('operator', body, signer(root), suite)
}

/** An operator makes the right to admit, for a key that is thrown away later. */
export function makeDelegation(
  operator: SigningKey,
  by: OperatorStatement,
  body: Omit<DelegationBody, 'operator'>,
): DelegationStatement {
  return makeStatement('delegation', { ...body, operator: by.digest }, signer(operator), suite)
}

/** The admission key makes a node a member, with the rights of its delegation if none is named. */
export function makeCertificate(
  admission: SigningKey,
  delegation: DelegationStatement,
  nodeId: NodeId,
  mayCoordinate = delegation.body.mayCoordinate,
): CertificateStatement {
  const body: CertificateBody = { nodeId, delegation: delegation.digest, mayCoordinate }
  return makeStatement('certificate', body, signer(admission), suite)
}

/** An operator or the root takes back a node, a seed or an operator. */
export function makeRevocation(
  by: SigningKey,
  target: RevocationBody['target'],
  date: number,
  takesAdmitted = false,
): RevocationStatement {
  const body = { target, date, takesAdmitted, signer: publicKeyOf(by.secret) }
  return makeStatement('revocation', body, signer(by), suite)
}

/** An operator names the voters anew, as a majority of them is lost; `voters` rise. */
export function makeReset(by: SigningKey, voters: readonly NodeId[], date: number): ResetStatement {
  const body = { voters, date, signer: publicKeyOf(by.secret) }
  return makeStatement('reset', body, signer(by), suite)
}

/** An operator says what the cluster is to be. */
export function makeConfig(by: SigningKey, body: Omit<ConfigBody, 'signer'>): ConfigStatement {
  return makeStatement('config', { ...body, signer: publicKeyOf(by.secret) }, signer(by), suite)
}

/** The root key before names the next one, which agrees to it; numbers count from 1. */
export function makeRotation(
  before: SigningKey,
  next: Uint8Array,
  number: number,
): RotationStatement {
  const named = { rootKey: publicKeyOf(next), number }
  const countersignature = suite.sign(next, countersignedBytes(named, before.clusterId))
  return makeStatement('rotation', { ...named, countersignature }, signer(before), suite)
}

function signer({ clusterId, secret }: SigningKey): Signer {
  return { clusterId, sign: (message) => suite.sign(secret, message) }
}
