// Durations such as 30m or 7d.

export const UNIT_SECONDS = { s: 1, m: 60, h: 3600, d: 86_400, w: 604_800 } as const

/** Longer than any machine lives, and short enough that every resulting date can be encoded. */
const MAX_SECONDS = 100 * 366 * UNIT_SECONDS.d

/** Milliseconds of `90s 15m 12h 7d 52w`. Undefined if malformed or over 100 years. */
export function durationMs(text: string): number | undefined {
  const [, count, unit] = /^(\d{1,10})([smhdw])$/.exec(text) ?? []
  const seconds = Number(count) * UNIT_SECONDS[unit as keyof typeof UNIT_SECONDS]
  return seconds <= MAX_SECONDS ? seconds * 1000 : undefined
}

/** The same in seconds, for a flag: zero is refused too. */
export const parseDuration = (text: string): number | undefined =>
  (durationMs(text) ?? 0) / 1000 || undefined
