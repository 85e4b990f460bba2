// What a long trial has tried, told to the campaign that started it. Not here: the campaign, which
// makes a row of it (campaign.ts).
import { writeFileSync } from 'node:fs'

const RESULT = process.env['CAMPAIGN_RESULT']

/** Tells it, `failures` among it; nobody is told where no campaign asked. */
export function tellTried(figures: Readonly<Record<string, number>>): void {
  if (RESULT !== undefined) writeFileSync(RESULT, JSON.stringify(figures))
}

/** Of a trial in several tests. Each is told at once: a campaign has it where a later one fails. */
export class Figures {
  readonly #found = new Map<string, number>()

  add(figures: Readonly<Record<string, number>>): void {
    for (const [name, value] of Object.entries(figures)) this.#found.set(name, value)
    const rounded = [...this.#found].map(([name, value]) => [name, Math.round(value * 100) / 100])
    tellTried(Object.fromEntries(rounded))
  }

  /** Not rounded; NaN where it was not found. */
  of(name: string): number {
    return this.#found.get(name) ?? Number.NaN
  }
}
