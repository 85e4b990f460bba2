// What every part of the core has in common: the time, chance, what is to happen later, and the
// ways out. A part that needs more than this and the roster knows too much. Not here: what parts
// do.

import type { Suite } from '../../protocol/crypto/suite.ts'
import type { Message } from '../../protocol/message.ts'
import type { Member } from './member-table.ts'
import type { Prng } from './prng.ts'
import type { Timers } from './timers.ts'
import type { Effect, Ignored, Moment } from './types.ts'

export interface Runtime {
  readonly suite: Suite
  readonly dice: Prng
  readonly agenda: Timers
  /** Of the input that is being handled. */
  readonly moment: Moment
  emit(effect: Effect): void
  /** Something was not taken; counted by reason. */
  ignore(reason: Ignored): void
  /** Sealed messages for a member, to what is its n-th address in turn. */
  tell(member: Member, messages: readonly Message[], turn?: number): void
}
