// Parses durations such as 7d, and formats dates in UTC.

const UNITS: Readonly<Record<string, number>> = {
  s: 1,
  m: 60,
  h: 3600,
  d: 86_400,
  w: 7 * 86_400,
}

/** Longer than any machine lives, and short enough that every resulting date can be encoded. */
const MAX_DURATION = 100 * 366 * 86_400

/** Converts `90s 15m 12h 7d 52w` to seconds. Undefined if malformed, zero or over 100 years. */
export function parseDuration(text: string): number | undefined {
  const [, digits = '', unit = ''] = /^([1-9][0-9]{0,9})([smhdw])$/.exec(text) ?? []
  const seconds = Number(digits) * (UNITS[unit] ?? 0)
  return seconds > 0 && seconds <= MAX_DURATION ? seconds : undefined
}

/** Formats seconds since 1970 as `2027-01-15 08:00:00 UTC`. */
export function utcText(dateS: number): string {
  // A peer's certificate may have a date outside the range of Date.
  const date = new Date(dateS * 1000)
  if (Number.isNaN(date.getTime())) return `second ${dateS}`
  return `${date
    .toISOString()
    .replace('T', ' ')
    .replace(/\.000Z$/, '')} UTC`
}
