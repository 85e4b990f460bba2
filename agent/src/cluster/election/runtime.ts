// The context shared by the election components.

import type { Prng } from '../gossip/state/prng.ts'
import type { Timers } from '../gossip/state/timers.ts'
import type { Suite } from '../protocol/crypto/suite.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import type { Signer } from '../protocol/statement.ts'
import type { Peers } from './ranking.ts'
import type { Effect, Moment } from './types.ts'

export interface Runtime {
  readonly suite: Suite
  readonly signer: Signer
  readonly self: NodeId
  readonly prng: Prng
  readonly timers: Timers
  readonly peers: Peers
  /** The time of the input being handled. */
  readonly moment: Moment
  emit(effect: Effect): void
}
