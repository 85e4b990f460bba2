// 64-bit XOR checksums of the stored state, in 16 buckets, which narrow down where two tables
// differ. They are not collision-resistant, but a member that crafts its records to collide hides
// only itself.
import type { ShortId } from '../../protocol/encoding/node-id.ts'
import { BUCKETS } from '../../protocol/message.ts'

/** One item's 8-byte hash. */
export type Part = Uint8Array

function bucketOf(short: ShortId): number {
  return Number.parseInt(short.charAt(0), 16)
}

function partValue(part: Part): bigint {
  return Buffer.from(part.buffer, part.byteOffset, 8).readBigUInt64BE()
}

/** A subject's number of parts, and the XOR of their first 4 bytes. */
interface Version {
  readonly parts: number
  readonly word: number
}

export class Checksums {
  readonly #sums: bigint[] = Array.from({ length: BUCKETS }, () => 0n)
  readonly #versions = Array.from({ length: BUCKETS }, () => new Map<ShortId, Version>())
  #total = 0n

  add(subject: ShortId, part: Part): void {
    this.#change(subject, part, 1)
  }

  remove(subject: ShortId, part: Part): void {
    this.#change(subject, part, -1)
  }

  get total(): bigint {
    return this.#total
  }

  bucket(index: number): bigint {
    return this.#sums[index] ?? 0n
  }

  /** The version of each subject in a bucket, as sent in `ids` messages. */
  *words(index: number): Iterable<[ShortId, number]> {
    for (const [subject, { word }] of this.#versions[index] ?? []) yield [subject, word]
  }

  /** XOR is its own inverse, so adding and removing differ only in the count. */
  #change(subject: ShortId, part: Part, by: 1 | -1): void {
    const bucket = bucketOf(subject)
    const value = partValue(part)
    this.#sums[bucket] = (this.#sums[bucket] ?? 0n) ^ value
    this.#total ^= value
    const versions = this.#versions[bucket]
    const { parts, word } = versions?.get(subject) ?? { parts: 0, word: 0 }
    if (parts + by === 0) versions?.delete(subject)
    else versions?.set(subject, { parts: parts + by, word: (word ^ partWord(part)) >>> 0 })
  }
}

/** A part's contribution to its subject's version. */
export function partWord(part: Part): number {
  return Buffer.from(part.buffer, part.byteOffset, 4).readUInt32BE()
}
