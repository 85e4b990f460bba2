// Ed25519 keys: made from seeds, and looked at strictly before they may stand in a paper. Not here:
// signing and verifying (cluster/protocol/crypto/suite.ts, one verifier everywhere) and where seeds
// lie (cluster/identity/files/node-store.ts).
import { etc, Point } from '@noble/ed25519'
import { publicHalf } from '../protocol/crypto/der.ts'
import { isEdwardsKey } from '../protocol/crypto/point.ts'
import { suite } from '../protocol/crypto/suite.ts'

export const SEED_BYTES = 32

/**
 * The public half, 32 bytes, of a seed of 32 bytes. By OpenSSL: numbers of arbitrary length take a
 * hundred times as long for a first key.
 */
export function publicKeyOf(seed: Uint8Array): Uint8Array {
  if (seed.length !== SEED_BYTES) throw new Error(`a seed has ${seed.length} bytes`)
  return publicHalf('ed25519', seed)
}

/** The public half, 32 bytes, of an X25519 scalar of 32 bytes. */
export function exchangeKeyOf(scalar: Uint8Array): Uint8Array {
  return publicHalf('x25519', scalar)
}

/**
 * A scalar that X25519 takes as it is, and that is -1 modulo the prime order L and 0 modulo 8:
 * 5L - 1, little-endian. Multiplied by it a point is its own negative, which has the same u, but
 * without any part of small order.
 */
const MINUS_ONE_OF_PRIME_ORDER = new Uint8Array(
  Buffer.from(`a023cdd083ef5bb82f10d62e59e15a68${'00'.repeat(15)}50`, 'hex'),
)

/**
 * Whether a key may be admitted: a canonical spelling, on the curve, of the whole prime order. A
 * point of small order signs every message with one signature, and one with a part of small order
 * is read differently by different verifiers. The order is looked at by OpenSSL's X25519, which
 * takes a tenth of the time of numbers of arbitrary length.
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
