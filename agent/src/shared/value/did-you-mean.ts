// The known word that is nearest to a mistyped one, for hints.

/** The word within `maxEdits` edits (one for short words), or undefined. */
export function nearest(word: string, known: Iterable<string>, maxEdits = 2): string | undefined {
  const limit = word.length <= 3 ? 1 : maxEdits
  let best: string | undefined
  let bestDistance = limit + 1
  for (const candidate of known) {
    const distance = editDistance(word, candidate, bestDistance)
    if (distance < bestDistance) {
      best = candidate
      bestDistance = distance
    }
  }
  return best
}

/** Levenshtein's distance, with a swap of neighbours as one edit; `limit` or more reads `limit`. */
function editDistance(a: string, b: string, limit: number): number {
  if (Math.abs(a.length - b.length) >= limit) return limit
  let before: number[] = []
  let row = Array.from({ length: b.length + 1 }, (_, index) => index)
  for (let i = 1; i <= a.length; i += 1) {
    const next = [i]
    for (let j = 1; j <= b.length; j += 1) {
      const cost = a[i - 1] === b[j - 1] ? 0 : 1
      let value = Math.min(
        (row[j] as number) + 1,
        (next[j - 1] as number) + 1,
        (row[j - 1] as number) + cost,
      )
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) {
        value = Math.min(value, (before[j - 2] as number) + 1)
      }
      next.push(value)
    }
    before = row
    row = next
  }
  return row[b.length] as number
}

/** For variables and filters, whose names are long: a third of the letters may differ. */
export const nearestName = (name: string, known: Iterable<string>): string | undefined =>
  nearest(name, known, Math.ceil(name.length / 3))
