// Reports a long trial's counts to the campaign that started it.
import { writeFileSync } from 'node:fs'

const RESULT = process.env['CAMPAIGN_RESULT']

/** Writes the counts, including `failures`. Does nothing outside a campaign. */
export function reportCounts(figures: Readonly<Record<string, number>>): void {
  if (RESULT !== undefined) writeFileSync(RESULT, JSON.stringify(figures))
}

/** For a trial of several tests. Each count is written at once, in case a later test fails. */
export class Figures {
  readonly #found = new Map<string, number>()

  add(figures: Readonly<Record<string, number>>): void {
    for (const [name, value] of Object.entries(figures)) this.#found.set(name, value)
    const rounded = [...this.#found].map(([name, value]) => [name, Math.round(value * 100) / 100])
    reportCounts(Object.fromEntries(rounded))
  }

  /** Not rounded; NaN where it was not found. */
  of(name: string): number {
    return this.#found.get(name) ?? Number.NaN
  }
}
