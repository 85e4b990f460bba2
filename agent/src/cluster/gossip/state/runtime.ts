// The context shared by the gossip components: time, randomness, timers and output. A component
// should need little more than this and the member table.

import type { Suite } from '../../protocol/crypto/suite.ts'
import type { Message } from '../../protocol/message.ts'
import type { Member } from './member-table.ts'
import type { Prng } from './prng.ts'
import type { Timers } from './timers.ts'
import type { Effect, Ignored, Moment } from './types.ts'

export interface Runtime {
  readonly suite: Suite
  readonly prng: Prng
  readonly timers: Timers
  /** The time of the input being handled. */
  readonly moment: Moment
  emit(effect: Effect): void
  /** Counts an ignored input by reason. */
  ignore(reason: Ignored): void
  /** Sends encrypted messages to a member. `turn` cycles through its addresses. */
  tell(member: Member, messages: readonly Message[], turn?: number): void
}
