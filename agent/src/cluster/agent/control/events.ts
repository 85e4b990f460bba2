// Formats membership events for the log and for subscribers on the control socket.
import type { GossipEvent } from '../../gossip/state/types.ts'
import { addressKey } from '../../protocol/encoding/address.ts'
import type { RecordBody } from '../../protocol/record.ts'
import type { TimedEvent } from './server.ts'

/** Undefined for events that are not worth logging. */
export function logLine(event: GossipEvent): string | undefined {
  switch (event.kind) {
    case 'member':
      return memberLine(event)
    case 'updated':
      return undefined
    case 'equivocal':
      return `member: has signed two records of one version id=${event.id}`
    case 'conflict': {
      const other = event.other.body.addresses.map(addressKey).join()
      return `identity: duplicate detected addresses=${other}`
    }
  }
}

/**
 * Makes an event readable: a raw statement is replaced by its relevant fields. `own` is this node's
 * record; the last parameter is the record of the member concerned, if known.
 */
export function timedEvent(
  event: GossipEvent,
  own: RecordBody,
  at: string,
  { hostname }: Partial<RecordBody> = {},
): TimedEvent {
  const named = hostname === undefined ? {} : { hostname }
  if (event.kind !== 'conflict') return { ...event, ...named, at }
  return {
    kind: 'conflict',
    id: own.nodeId,
    addresses: own.addresses.map(addressKey),
    twinAddresses: event.other.body.addresses.map(addressKey),
    at,
  }
}

function memberLine(event: Extract<GossipEvent, { kind: 'member' }>): string | undefined {
  const { id, state, before, reason } = event
  // Suspicions are unconfirmed, so neither they nor their refutations are logged.
  if (state === 'suspect' || (before === 'suspect' && state === 'alive')) return undefined
  return `member: is ${state} id=${id}${before ? ` before=${before}` : ''}${reason ? `; ${reason}` : ''}`
}
