// Beacons let nodes on one network discover each other. They repeat indefinitely, because Wi-Fi
// drops broadcasts and interfaces come up late. They are infrequent, and a node skips its own if it
// has recently received enough from others.
import type { Address } from '../../protocol/encoding/address.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { BEACON_AT_MS, BEACON_INTERVAL_MS, BEACONS_ENOUGH } from '../state/config.ts'
import type { Runtime } from '../state/runtime.ts'
import type { Link } from '../state/types.ts'

export class Beacons {
  readonly #runtime: Runtime
  readonly #send: (link: Link, to: Address) => void
  readonly #links = new Map<string, { link: Link; round: number; heard: Set<NodeId> }>()

  constructor(runtime: Runtime, send: (link: Link, to: Address) => void) {
    this.#runtime = runtime
    this.#send = send
  }

  /**
   * Updates the interfaces, and sends a beacon on new ones at once. If our addresses changed, it
   * sends on all: the peers' may have changed too, as after a suspend, leaving no known address.
   */
  setLinks(links: readonly Link[], hasMoved: boolean): void {
    const { timers, moment } = this.#runtime
    const names = new Set(links.map(({ name }) => name))
    for (const name of this.#links.keys()) {
      if (names.has(name)) continue
      this.#links.delete(name)
      timers.cancel(`beacon ${name}`)
    }
    for (const link of links) {
      const held = this.#links.get(link.name)
      const isSame = JSON.stringify(held?.link.beacons) === JSON.stringify(link.beacons)
      if (held !== undefined && isSame && !hasMoved) continue
      this.#links.set(link.name, { link, round: 0, heard: new Set() })
      timers.set(`beacon ${link.name}`, moment.nowMs, () => this.#round(link.name))
    }
  }

  /** Counts another node's beacon, which advertises the cluster as well as ours would. */
  heard(id: NodeId): void {
    for (const { heard } of this.#links.values()) if (heard.size < BEACONS_ENOUGH) heard.add(id)
  }

  #round(name: string): void {
    const held = this.#links.get(name)
    if (held === undefined) return
    const isNeeded = held.round < BEACON_AT_MS.length || held.heard.size < BEACONS_ENOUGH
    if (isNeeded) for (const to of held.link.beacons) this.#send(held.link, to)
    held.heard.clear()
    held.round++
    const { timers, prng, moment } = this.#runtime
    const before = BEACON_AT_MS[held.round - 1] ?? 0
    const next = BEACON_AT_MS[held.round]
    // Wait 0.5 to 1.5 intervals, so that the nodes that send vary.
    const jitterMs = BEACON_INTERVAL_MS / 2 + prng.below(BEACON_INTERVAL_MS)
    const delayMs = next === undefined ? jitterMs : next - before
    timers.set(`beacon ${name}`, moment.nowMs + delayMs, () => this.#round(name))
  }
}
