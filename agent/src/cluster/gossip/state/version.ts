// The protocol versions that this program supports. The compatibility rule is in
// docs/reference/protocol/datagrams.md.
import type { RecordBody } from '../../protocol/record.ts'

export const PROTOCOL = { lowest: 1, highest: 1 } as const

/** Whether the peer shares a protocol version with us. Without one we cannot communicate. */
export const isCompatible = ({ protocol }: Pick<RecordBody, 'protocol'>): boolean =>
  protocol.lowest <= PROTOCOL.highest && protocol.highest >= PROTOCOL.lowest
