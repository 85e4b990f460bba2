// Counts the work of the control plane on this node, for the agent's metrics.

export const COUNTERS = {
  rounds: 'Rounds that this node has coordinated',
  visits: "Coordinators' visits to this node",
  units: 'Processes started for rounds and plays',
  plays: 'Plays on this node, by the first of their reasons',
  lost_leases: 'Leases that this node has lost as a coordinator',
} as const

export type CounterName = keyof typeof COUNTERS

export class Counters {
  readonly #counts = new Map<CounterName, Map<string, number>>()

  add(name: CounterName, labels: Readonly<Record<string, string>>): void {
    const counts = this.#counts.get(name) ?? new Map<string, number>()
    const pairs = Object.entries(labels).map(([label, text]) => `${label}=${JSON.stringify(text)}`)
    const key = pairs.join(',')
    this.#counts.set(name, counts.set(key, (counts.get(key) ?? 0) + 1))
  }

  /** By labels, written as Prometheus reads them. */
  of(name: CounterName): ReadonlyMap<string, number> {
    return this.#counts.get(name) ?? new Map()
  }
}
