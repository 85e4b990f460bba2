// Formats dates in UTC.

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
