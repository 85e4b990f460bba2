// Controls and awaits the flushes of this process.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { finishWrites } from '../../agent/src/shared/sys/background-write.ts'

/** Resolves once all work that waits only for promises and background writes is done. */
export async function written(): Promise<void> {
  // One write can lead to the next, as a bundle follows its minimum version.
  for (let turn = 0; turn < 3; turn++) {
    await new Promise(setImmediate)
    await finishWrites()
  }
}

const pathOf = (file: number): string => fs.readlinkSync(`/proc/self/fd/${file}`)

const replace = (calls: object): void => {
  Object.assign(fs, calls)
  syncBuiltinESMExports()
}

export interface StalledDisk {
  /** The paths whose flush has blocked the event loop. */
  readonly blocked: readonly string[]
  /** The paths whose flush waits in the background. */
  readonly waiting: readonly string[]
  /** Lets all flushes through, from now on. */
  resume(): void
}

/** Makes background flushes wait until `resume`, and records the others. */
export function stallDisk(): StalledDisk {
  const { fsync, fsyncSync } = fs
  const [blocked, waiting]: [string[], string[]] = [[], []]
  const stalled: (() => void)[] = []
  replace({
    fsyncSync: (file: number) => void blocked.push(pathOf(file)),
    fsync: (file: number, callback: fs.NoParamCallback) => {
      waiting.push(pathOf(file))
      stalled.push(() => fsync(file, callback))
    },
  })
  const resume = (): void => {
    replace({ fsync, fsyncSync })
    for (const flush of stalled.splice(0)) flush()
  }
  return { blocked, waiting, resume }
}
