// A clock that a test advances manually.
import type { Clock } from '../../agent/src/shared/sys/clock.ts'

export interface HandClock extends Clock {
  /** Advances time, and waits for the work that its timers start. */
  readonly pass: (ms: number) => Promise<void>
}

/** Both its times begin with 0. */
export function handClock(): HandClock {
  const timers: { atMs: number; action: () => void }[] = []
  let nowMs = 0
  return {
    now: () => nowMs,
    wall: () => nowMs,
    after: (delayMs, action) => {
      const timer = { atMs: nowMs + delayMs, action }
      timers.push(timer)
      return () => {
        if (timers.includes(timer)) timers.splice(timers.indexOf(timer), 1)
      }
    },
    pass: async (ms) => {
      // Let pending work finish first.
      await new Promise(setImmediate)
      const untilMs = nowMs + ms
      for (;;) {
        const next = timers.toSorted((a, b) => a.atMs - b.atMs)[0]
        if (next === undefined || next.atMs > untilMs) break
        timers.splice(timers.indexOf(next), 1)
        nowMs = next.atMs
        next.action()
        await new Promise(setImmediate)
      }
      nowMs = untilMs
    },
  }
}
