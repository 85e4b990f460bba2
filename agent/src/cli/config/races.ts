// Repeats a command whose change of the configuration came just after another one.
import type { CommandContext } from '../../engine/api/context.ts'
import { ClusterError } from '../../shared/errors.ts'
import { pause, systemClock } from '../../shared/sys/clock.ts'
import { randomFraction } from '../../shared/sys/random.ts'

/** Together they outlast a rival's claim of the version, which holds for 20 s. */
const MAX_TRIES = 30
/** On average. Two commands that wait equally long would meet again. */
const PAUSE_MS = 1000

/** The cluster does not have the change, and will not get it. */
export class NotApplied extends ClusterError {}

/** The only obstacle was another change. */
export class LostRace extends NotApplied {}

/** `change` has to read the configuration itself, as each try starts from the newest. */
export async function retryingRaces<T>(
  context: CommandContext,
  change: () => Promise<T>,
): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await change()
    } catch (error) {
      if (!(error instanceof LostRace) || tries === MAX_TRIES) throw error
    }
    if (tries === 1) context.writeError('another change came first; trying again\n')
    await pause(systemClock, PAUSE_MS * (0.5 + randomFraction()))
    context.signal.throwIfAborted()
  }
}
