// Derives a node's keys from its seed, one per purpose, so that no key can stand in for another.
// The index allows a key to be rotated. An Ed25519 key is never converted to an X25519 key.
import { suite } from '../protocol/crypto/suite.ts'
import { exchangeKeyOf, publicKeyOf } from './keys.ts'

export type Purpose = 'wireguard' | 'gossip' | 'ssh-user' | 'ssh-host'

export interface KeyPair {
  /** 32 bytes: an Ed25519 seed, or an X25519 scalar (RFC 7748). */
  readonly secret: Uint8Array
  readonly publicKey: Uint8Array
}

/** X25519 for `wireguard` and `gossip`, Ed25519 for the keys of SSH. */
export function deriveKey(seed: Uint8Array, purpose: Purpose, index = 0): KeyPair {
  if (!Number.isInteger(index) || index < 0) throw new Error(`${index} is not a valid key index`)
  const secret = suite.hkdf(seed, SALT, Buffer.from(`${purpose}/${index}`))
  const isExchange = purpose === 'wireguard' || purpose === 'gossip'
  if (!isExchange) return { secret, publicKey: publicKeyOf(secret) }
  const clamped = clamp(secret)
  return { secret: clamped, publicKey: exchangeKeyOf(clamped) }
}

const SALT = Buffer.from('cluster-os/1')

/** RFC 7748, section 5. X25519 clamps anyway, but this matches the secrets that `wg` prints. */
function clamp(secret: Uint8Array): Uint8Array {
  const clamped = new Uint8Array(secret)
  clamped[0] = (clamped[0] ?? 0) & 248
  clamped[31] = ((clamped[31] ?? 0) & 127) | 64
  return clamped
}
