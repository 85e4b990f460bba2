// SipHash-2-4 (Aumasson and Bernstein, 2012) on 32-bit halves. Rejecting a foreign datagram costs
// one hash, and objects or bigints would dominate that cost.

/** Reads a little-endian 32-bit word. Bytes from `end` on read as zero. */
function wordAt(bytes: Uint8Array, at: number, end: number): number {
  let word = 0
  for (let next = Math.min(at + 4, end) - 1; next >= at; next--) {
    word = (word << 8) | (bytes[next] ?? 0)
  }
  return word
}

/**
 * The high half of a 64-bit sum. The carry comes from comparing the sum's low half with one
 * addend's. A branch would be slower, because it is unpredictable on random input.
 */
const sumHigh = (a: number, b: number, low: number, part: number): number =>
  (a + b + Number(low >>> 0 < part >>> 0)) | 0

/** One half of a 64-bit word rotated left by fewer than 32 bits. */
const turned = (half: number, other: number, bits: number): number =>
  (half << bits) | (other >>> (32 - bits))

/**
 * Hashes `bytes[from..to)` in place, because slicing would cost more than the hash. The key is four
 * words, low words first. The specification's v0 is h0 and l0 here, and so on.
 */
export function sipHash(
  key: readonly number[],
  bytes: Uint8Array,
  from = 0,
  to = bytes.length,
): { high: number; low: number } {
  const [k0 = 0, k1 = 0, k2 = 0, k3 = 0] = key
  let [h0, l0, h1, l1] = [k1 ^ 0x736f6d65, k0 ^ 0x70736575, k3 ^ 0x646f7261, k2 ^ 0x6e646f6d]
  let [h2, l2, h3, l3] = [k1 ^ 0x6c796765, k0 ^ 0x6e657261, k3 ^ 0x74656462, k2 ^ 0x79746573]
  const last = (to - from) >>> 3
  // The last block has the length in its top byte. An extra block of zeros does the finalisation.
  for (let block = 0; block <= last + 1; block++) {
    const at = from + 8 * block
    const low = wordAt(bytes, at, to)
    const high = wordAt(bytes, at + 4, to) | (block === last ? (to - from) << 24 : 0)
    if (block > last) l2 ^= 0xff
    h3 ^= high
    l3 ^= low
    for (let round = block > last ? 4 : 2; round > 0; round--) {
      let half = (l0 + l1) | 0
      // Swapping the halves rotates by 32 bits: v0 here, and v2 at the end of the round.
      l0 = sumHigh(h0, h1, half, l1)
      h0 = half
      half = turned(h1, l1, 13) ^ l0
      l1 = turned(l1, h1, 13) ^ h0
      h1 = half
      l2 = (l2 + l3) | 0
      h2 = sumHigh(h2, h3, l2, l3)
      half = turned(h3, l3, 16) ^ h2
      l3 = turned(l3, h3, 16) ^ l2
      h3 = half
      l0 = (l0 + l3) | 0
      h0 = sumHigh(h0, h3, l0, l3)
      half = turned(h3, l3, 21) ^ h0
      l3 = turned(l3, h3, 21) ^ l0
      h3 = half
      half = (l2 + l1) | 0
      l2 = sumHigh(h2, h1, half, l1)
      h2 = half
      half = turned(h1, l1, 17) ^ l2
      l1 = turned(l1, h1, 17) ^ h2
      h1 = half
    }
    h0 ^= high
    l0 ^= low
  }
  return { high: h0 ^ h1 ^ h2 ^ h3, low: l0 ^ l1 ^ l2 ^ l3 }
}
