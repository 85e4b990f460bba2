// How an operator shows at a gate who it is: whoever asks is on a member, by that member's key, and
// signs this connection with the key that the cluster's root has certified. Not here: what operators
// may ask for (handlers.ts), and their papers (identity/).

import { publicKeyOf } from '../identity/keys.ts'
import type { TrustStore } from '../identity/trust/trust-store.ts'
import { suite } from '../protocol/crypto/suite.ts'
import { keyOf, type NodeId } from '../protocol/encoding/node-id.ts'
import type { Call } from './handlers.ts'
import type { Head } from './stream.ts'

/** Nothing that an operator signs elsewhere begins so. */
const DOMAIN = 'cluster-os/1 gate operator\0'

/**
 * What a question needs beside its kind. `nonce` is what the member says to `hello` on the same
 * connection: the proof is good for no other one, and for no other member.
 */
export function operatorProof(secret: Uint8Array, nonce: string, member: NodeId): Head {
  const signature = suite.sign(secret, signed(nonce, member))
  return { operator: base64(publicKeyOf(secret)), signature: base64(signature) }
}

/** `dateS`: seconds since 1970 here; it never counts as earlier than what members have signed. */
export function isByOperator(call: Call, book: TrustStore, member: NodeId, dateS: number): boolean {
  const [key, signature] = [bytesOf(call.ask['operator']), bytesOf(call.ask['signature'])]
  if (key.length !== 32 || signature.length !== 64) return false
  return (
    isOperator(key, book, Math.max(dateS, book.newestDate())) &&
    suite.verify(key, signed(call.nonce, member), signature)
  )
}

/** Whether it was an operator's key at that date, and is not taken back. */
export function isOperator(
  key: Uint8Array,
  book: Pick<TrustStore, 'statements'>,
  dateS: number,
): boolean {
  let isGood = false
  for (const statement of book.statements()) {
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
