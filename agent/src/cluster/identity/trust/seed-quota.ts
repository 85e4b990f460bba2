// Orders each delegation's nodes by acceptance, so that all members agree on which ones exceed its
// join limit: the newest.
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import type { ReceiptStatement } from '../../protocol/statement.ts'
import type { Chain } from './chains.ts'

interface Place {
  readonly id: NodeId
  readonly delegation: string
  readonly date: number
  readonly digest: string
  readonly mayCoordinate: boolean
  /** The delegation's join limit. 0 means no limit. */
  readonly most: number
}

export class SeedQuota {
  /** By delegation, in the order of acceptance. */
  readonly #places = new Map<string, Place[]>()
  /** A node counts against one delegation only, even if it has certificates from several. */
  readonly #placeOf = new Map<NodeId, Place>()
  /** The newest date of each acceptor. */
  readonly #dates = new Map<NodeId, number>()

  /**
   * Records when a node was first accepted, or removes it if it has no chain or receipt. An
   * unchanged entry is cheap, because all nodes are recounted after a revocation. Returns the nodes
   * next to the join limit, which the change may have moved across it.
   */
  set(
    id: NodeId,
    chain: Chain | undefined,
    receipts: readonly ReceiptStatement[],
  ): readonly NodeId[] {
    for (const { body } of receipts) {
      this.#dates.set(body.acceptor, Math.max(this.#dates.get(body.acceptor) ?? 0, body.date))
    }
    const before = this.#placeOf.get(id)
    const after = placeOf(id, chain, receipts)
    if (isSame(before, after)) return []
    const moved = this.#atBound(before)
    if (before !== undefined) {
      const places = this.#places.get(before.delegation) ?? []
      places.splice(places.indexOf(before), 1)
      this.#placeOf.delete(id)
    }
    if (after === undefined) return moved
    this.#placeOf.set(id, after)
    const places = this.#places.get(after.delegation) ?? []
    places.push(after)
    places.sort((a, b) => a.date - b.date || (a.digest < b.digest ? -1 : 1))
    this.#places.set(after.delegation, places)
    return [...moved, ...this.#atBound(after)]
  }

  /** The last node within the join limit and the first beyond it. */
  #atBound(place: Place | undefined): NodeId[] {
    if (place === undefined || place.most === 0) return []
    const places = this.#places.get(place.delegation) ?? []
    return places.slice(place.most - 1, place.most + 1).map(({ id }) => id)
  }

  /** The number of the delegation's nodes that were accepted before this one. */
  place(delegation: string, id: NodeId): number {
    const places = this.#places.get(delegation) ?? []
    const at = places.findIndex((place) => place.id === id)
    return at < 0 ? places.length : at
  }

  /** Like `place`, counting only the nodes that may coordinate. */
  coordinatorPlace(delegation: string, id: NodeId): number {
    const places = (this.#places.get(delegation) ?? []).filter(({ mayCoordinate }) => mayCoordinate)
    const at = places.findIndex((place) => place.id === id)
    return at < 0 ? places.length : at
  }

  /** Call after dropping receipts. `set` then collects the dates again. */
  forgetDates(): void {
    this.#dates.clear()
  }

  /** The second newest of the acceptors' dates, so that no single acceptor can advance it. */
  newestDate(): number {
    const [, second] = [...this.#dates.values()].toSorted((a, b) => b - a)
    return second ?? 0
  }
}

function placeOf(
  id: NodeId,
  chain: Chain | undefined,
  [first]: readonly ReceiptStatement[],
): Place | undefined {
  if (chain === undefined || first === undefined) return undefined
  const { mayCoordinate } = chain.certificate.body
  const { digest: delegation, body } = chain.delegation
  const { date } = first.body
  return { id, delegation, date, digest: first.digest, mayCoordinate, most: body.mostJoins }
}

/** Negative when `a` was given earlier. */
export function compareReceipts(a: ReceiptStatement, b: ReceiptStatement): number {
  if (a.body.date !== b.body.date) return a.body.date - b.body.date
  return a.digest < b.digest ? -1 : 1
}

function isSame(a: Place | undefined, b: Place | undefined): boolean {
  return (
    a?.delegation === b?.delegation &&
    a?.digest === b?.digest &&
    a?.mayCoordinate === b?.mayCoordinate
  )
}
