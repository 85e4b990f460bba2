// What is told in order, into datagrams: as much as fits in each. Not here: sealing.
import { LIST_ROOM_BYTES, STATEMENTS_MOST } from '../../protocol/message.ts'
import type { Statement } from '../../protocol/statement.ts'

/** `datagramsMost`: what does not go into so many is left out, and not even looked at. */
export function packed(statements: Iterable<Statement>, datagramsMost?: number): Statement[][] {
  return packedBy(statements, ({ bytes }) => bytes.length, STATEMENTS_MOST, datagramsMost)
}

/** Datagrams that have room left and are looked at for the next item. */
const OPEN_MOST = 8

/**
 * Each into the first that has room, so that what is large leaves no holes that what is small could
 * fill; of two the smaller is never behind the larger that follows it. `bytesOf`: what one takes,
 * without the head of its list; `most`: so many in one.
 */
export function packedBy<T>(
  items: Iterable<T>,
  bytesOf: (item: T) => number,
  most = Number.POSITIVE_INFINITY,
  datagramsMost = Number.POSITIVE_INFINITY,
): T[][] {
  const batches: { readonly items: T[]; bytes: number }[] = []
  for (const item of items) {
    const bytes = bytesOf(item)
    const open = batches
      .slice(-OPEN_MOST)
      .find((one) => one.bytes + bytes <= LIST_ROOM_BYTES && one.items.length < most)
    if (open === undefined) {
      if (batches.length >= datagramsMost) break
      batches.push({ items: [item], bytes })
    } else {
      open.items.push(item)
      open.bytes += bytes
    }
  }
  return batches.map((one) => one.items)
}
