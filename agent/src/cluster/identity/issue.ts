// Creates and signs certificates, revocations and the other operator statements. Does no I/O.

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

/** The name of the seed that admits a cluster's first machine. Users cannot choose this name. */
export const FIRST_SEED = 'init --here'

/** Certifies an operator key with the root key. */
export function makeOperator(root: SigningKey, body: OperatorBody): OperatorStatement {
  return makeStatement('operator', body, signer(root), suite)
}

/** Delegates the right to admit nodes to a disposable admission key. */
export function makeDelegation(
  operator: SigningKey,
  by: OperatorStatement,
  body: Omit<DelegationBody, 'operator'>,
): DelegationStatement {
  return makeStatement('delegation', { ...body, operator: by.digest }, signer(operator), suite)
}

/** Certifies a node with the admission key. By default it gets the delegation's rights. */
export function makeCertificate(
  admission: SigningKey,
  delegation: DelegationStatement,
  nodeId: NodeId,
  mayCoordinate = delegation.body.mayCoordinate,
): CertificateStatement {
  const body: CertificateBody = { nodeId, delegation: delegation.digest, mayCoordinate }
  return makeStatement('certificate', body, signer(admission), suite)
}

/** Revokes a node, a seed or an operator. Signed by an operator or the root. */
export function makeRevocation(
  by: SigningKey,
  target: RevocationBody['target'],
  date: number,
  takesAdmitted = false,
): RevocationStatement {
  const body = { target, date, takesAdmitted, signer: publicKeyOf(by.secret) }
  return makeStatement('revocation', body, signer(by), suite)
}

/** Replaces the voters after a majority of them is lost. `voters` must be sorted. */
export function makeReset(by: SigningKey, voters: readonly NodeId[], date: number): ResetStatement {
  const body = { voters, date, signer: publicKeyOf(by.secret) }
  return makeStatement('reset', body, signer(by), suite)
}

/** Signs a reference to a configuration document with an operator key. */
export function makeConfig(by: SigningKey, body: Omit<ConfigBody, 'signer'>): ConfigStatement {
  return makeStatement('config', { ...body, signer: publicKeyOf(by.secret) }, signer(by), suite)
}

/** The old root key signs the new one, which countersigns. Rotations are numbered from 1. */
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
