// Derives public keys, and strictly validates Ed25519 keys before they are certified.
import { etc, Point } from '@noble/ed25519'
import { derivePublicKey } from '../protocol/crypto/der.ts'
import { isEdwardsKey } from '../protocol/crypto/point.ts'
import { suite } from '../protocol/crypto/suite.ts'

export const SEED_BYTES = 32

/**
 * Derives the 32-byte public key from a 32-byte seed. Uses OpenSSL, because bigint arithmetic takes
 * a hundred times as long for the first key.
 */
export function publicKeyOf(seed: Uint8Array): Uint8Array {
  if (seed.length !== SEED_BYTES) throw new Error(`a seed has ${seed.length} bytes`)
  return derivePublicKey('ed25519', seed)
}

/** Derives the 32-byte public key from a 32-byte X25519 scalar. */
export function exchangeKeyOf(scalar: Uint8Array): Uint8Array {
  return derivePublicKey('x25519', scalar)
}

/**
 * 5L - 1, little-endian, where L is the prime group order. Clamping leaves it unchanged, and it is
 * -1 modulo L and 0 modulo 8. Multiplying by it negates a point, which preserves u, and removes any
 * small-order component.
 */
const MINUS_ONE_OF_PRIME_ORDER = new Uint8Array(
  Buffer.from(`a023cdd083ef5bb82f10d62e59e15a68${'00'.repeat(15)}50`, 'hex'),
)

/**
 * Whether the key is canonical, on the curve and of prime order. With a small-order key one
 * signature is valid for every message, and verifiers disagree on keys with a small-order
 * component. The order check uses OpenSSL's X25519, which is ten times faster than bigints.
 */
export function isStrictKey(key: Uint8Array): boolean {
  if (!isEdwardsKey(key)) return false
  try {
    const u = montgomeryOf(Point.fromBytes(new Uint8Array(key)))
    const negative = suite.agree(MINUS_ONE_OF_PRIME_ORDER, u)
    return negative !== undefined && Buffer.compare(negative, u) === 0
  } catch {
    return false
  }
}

/** The u of RFC 7748, section 4.1: `(1 + y) / (1 - y)`, 32 bytes, little-endian. */
function montgomeryOf({ y }: Point): Uint8Array {
  const prime = Point.CURVE().p
  const u = etc.mod((1n + y) * etc.invert(etc.mod(1n - y, prime), prime), prime)
  return new Uint8Array(Buffer.from(u.toString(16).padStart(64, '0'), 'hex')).toReversed()
}
