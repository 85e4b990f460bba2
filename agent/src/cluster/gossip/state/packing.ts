// Packs lists of items into datagrams.
import {
  encodeMessages,
  LIST_ROOM_BYTES,
  MAX_STATEMENTS,
  type Message,
} from '../../protocol/message.ts'
import type { Statement } from '../../protocol/statement.ts'

/** Stops reading `statements` at the first that does not fit in `maxDatagrams` datagrams. */
export function packed(statements: Iterable<Statement>, maxDatagrams?: number): Statement[][] {
  return packedBy(statements, ({ bytes }) => bytes.length, MAX_STATEMENTS, maxDatagrams)
}

/** Packs the messages into as few datagrams as possible. */
export function packedMessages(first: Message, more: readonly Message[] = []): Message[][] {
  if (more.length === 0) return [[first]]
  return packedBy([first, ...more], (message) => encodeMessages([message]).length)
}

/** How many of the latest datagrams are searched for free space. */
const MAX_OPEN = 8

/**
 * First-fit packing, so that small items fill the gaps left by large ones. An item is never
 * overtaken by a larger one. `bytesOf` gives an item's size without the list header, and `most`
 * limits the items per datagram.
 */
export function packedBy<T>(
  items: Iterable<T>,
  bytesOf: (item: T) => number,
  most = Number.POSITIVE_INFINITY,
  maxDatagrams = Number.POSITIVE_INFINITY,
): T[][] {
  const batches: { readonly items: T[]; bytes: number }[] = []
  for (const item of items) {
    const bytes = bytesOf(item)
    const open = batches
      .slice(-MAX_OPEN)
      .find((one) => one.bytes + bytes <= LIST_ROOM_BYTES && one.items.length < most)
    if (open === undefined) {
      if (batches.length >= maxDatagrams) break
      batches.push({ items: [item], bytes })
    } else {
      open.items.push(item)
      open.bytes += bytes
    }
  }
  return batches.map((one) => one.items)
}
