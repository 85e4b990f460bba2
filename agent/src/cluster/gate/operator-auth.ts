// Authenticates an operator at a gate. The operator connects from a member, with that member's SSH
// key, and signs the connection's nonce with an operator key that the root has certified.

import { publicKeyOf } from '../identity/keys.ts'
import type { TrustStore } from '../identity/trust/trust-store.ts'
import { suite } from '../protocol/crypto/suite.ts'
import { keyOf, type NodeId } from '../protocol/encoding/node-id.ts'
import type { Call } from './handlers.ts'
import type { Head } from './stream.ts'

/** Domain separation: no other message that an operator signs has this prefix. */
const DOMAIN = 'cluster-os/1 gate operator\0'

/**
 * The fields that authenticate a request. `nonce` comes from the member's response to `hello`, so
 * the proof is valid only for that connection and that member.
 */
export function operatorProof(secret: Uint8Array, nonce: string, member: NodeId): Head {
  const signature = suite.sign(secret, signed(nonce, member))
  return { operator: base64(publicKeyOf(secret)), signature: base64(signature) }
}

/** `dateS`: the local time in seconds since 1970. It is raised to the trust store's lower bound. */
export function isByOperator(
  call: Call,
  trustStore: TrustStore,
  member: NodeId,
  dateS: number,
): boolean {
  const [key, signature] = [bytesOf(call.ask['operator']), bytesOf(call.ask['signature'])]
  if (key.length !== 32 || signature.length !== 64) return false
  return (
    isOperator(key, trustStore, Math.max(dateS, trustStore.newestDate())) &&
    suite.verify(key, signed(call.nonce, member), signature)
  )
}

/** Whether the key has an operator certificate valid on that date, and is not revoked. */
export function isOperator(
  key: Uint8Array,
  trustStore: Pick<TrustStore, 'statements'>,
  dateS: number,
): boolean {
  let isGood = false
  for (const statement of trustStore.statements()) {
    if (statement.kind === 'operator') {
      const { operatorKey, notBefore, notAfter } = statement.body
      isGood ||= Buffer.compare(operatorKey, key) === 0 && notBefore <= dateS && dateS <= notAfter
    } else if (statement.kind === 'revocation') {
      const { target } = statement.body
      if (target.kind === 'operator' && Buffer.compare(target.key, key) === 0) return false
    }
  }
  return isGood
}

function signed(nonce: string, member: NodeId): Uint8Array {
  return Buffer.concat([Buffer.from(DOMAIN), Buffer.from(nonce), keyOf(member)])
}

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64')

const bytesOf = (value: unknown): Uint8Array =>
  new Uint8Array(Buffer.from(typeof value === 'string' ? value : '', 'base64'))
