// The CPU that a change costs a room's old members, above what they use when idle.
import { countsOn } from '../../lab/costs.ts'
import { seconds } from '../ratios.ts'
import type { Sample } from './figures.ts'
import type { Room } from './room.ts'
import { usageOf } from './usage.ts'

const IDLE_MS = 15_000
/** A periodic check spoils an attempt. The last one counts anyway, and is marked. */
const ATTEMPTS = 3

/** For one member. */
export interface Idle {
  readonly cores: number
  readonly sentBytesPerS: number
  readonly memoryBytes: number
}

async function periodicChecks({ up }: Room): Promise<number> {
  const counts = Object.entries(await countsOn(up))
  const checks = counts.filter(([key]) => key.endsWith(': periodic check'))
  return checks.reduce((sum, [, count]) => sum + count, 0)
}

/** What one old member uses from the start of `change` until the room is calm. */
async function usedBy(room: Room, change: () => Promise<unknown>, canRepeat = () => true) {
  for (let attempt = 1; ; attempt++) {
    const [old, checks] = [[...room.up], await periodicChecks(room)]
    const before = await usageOf(old)
    const totalS = await seconds(async () => {
      await change()
      await room.untilCalm()
    })
    const after = await usageOf(old)
    const isDisturbed = (await periodicChecks(room)) > checks
    if (isDisturbed && attempt < ATTEMPTS && canRepeat()) continue
    return {
      totalS,
      isDisturbed,
      cpuS: (after.cpuS - before.cpuS) / old.length,
      sentBytes: (after.sentBytes - before.sentBytes) / old.length,
      memoryBytes: after.memoryBytes / old.length,
    }
  }
}

/** The benchmark polls the room meanwhile, as it does during a change. */
export async function idleOf(room: Room): Promise<Idle> {
  const { cpuS, sentBytes, memoryBytes, totalS } = await usedBy(room, () => room.untilCalm(IDLE_MS))
  return { cores: cpuS / totalS, sentBytesPerS: sentBytes / totalS, memoryBytes }
}

/** Seconds of CPU for each old member. */
export async function cpuOf(
  room: Room,
  idle: Idle,
  change: () => Promise<unknown>,
  canRepeat?: () => boolean,
): Promise<Sample> {
  const { cpuS, totalS, isDisturbed } = await usedBy(room, change, canRepeat)
  return { value: Math.max(0, cpuS - idle.cores * totalS), isDisturbed }
}
