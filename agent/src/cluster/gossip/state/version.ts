// The versions of the protocol that this program speaks, and with whom it shares one; the rule is
// in docs/reference/protocol/datagrams.md. Not here: their format (wire/).
import type { RecordBody } from '../../protocol/record.ts'

export const PROTOCOL = { lowest: 1, highest: 1 } as const

/** Who speaks none of our versions can neither hear us nor answer. */
export const isUnderstood = ({ protocol }: Pick<RecordBody, 'protocol'>): boolean =>
  protocol.lowest <= PROTOCOL.highest && protocol.highest >= PROTOCOL.lowest
