// The runtime state of a simulated machine.
import type { Gossip } from '../../../agent/src/cluster/gossip/core.ts'
import type { Address } from '../../../agent/src/cluster/protocol/encoding/address.ts'
import type { NodeId } from '../../../agent/src/cluster/protocol/encoding/node-id.ts'
import type { Machine } from './cluster.ts'
import { LocalClock } from './localclock.ts'

export interface SimNode {
  readonly index: number
  readonly id: NodeId
  readonly machine: Machine
  gossip: Gossip | undefined
  address: Address
  isFrozen: boolean
  /** Stopped while the machine sleeps. */
  readonly clock: LocalClock
  /** Seconds that the machine's wall clock is off. */
  wallOffsetS: number
  /** The datagrams that arrived while the process was stalled. */
  inbox: { from: Address; bytes: Uint8Array }[]
  upSinceMs: number
  /** Counts starts, so that timers of ended processes do nothing. */
  life: number
  timerAtMs: number
  sentBytes: number
  sentDatagrams: number
}

/** Creates a node that is switched off, with a random clock offset. */
export function nodeOf(
  machine: Machine,
  address: Address,
  index: number,
  clockMs: number,
): SimNode {
  return {
    index,
    id: machine.id,
    machine,
    gossip: undefined,
    address,
    isFrozen: false,
    clock: new LocalClock(clockMs),
    wallOffsetS: 0,
    inbox: [],
    upSinceMs: 0,
    life: 0,
    timerAtMs: Number.POSITIVE_INFINITY,
    sentBytes: 0,
    sentDatagrams: 0,
  }
}
