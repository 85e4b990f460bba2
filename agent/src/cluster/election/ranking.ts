// Ranks members as candidates, as in the bully algorithm. Rank decides only who stands first: the
// voters decide who wins.

import type { Suite } from '../protocol/crypto/suite.ts'
import { MAX_LEADER_LEASES } from '../protocol/election.ts'
import { keyOf, type NodeId } from '../protocol/encoding/node-id.ts'
import { UPTIME_STEPS_MS } from './config.ts'
import type { Peer, Role } from './types.ts'

/** Enough for all roles and a thousand members. */
const MAX_HASHES = 1024 * MAX_LEADER_LEASES

export class Peers {
  readonly #suite: Suite
  #peers: ReadonlyMap<NodeId, Peer> = new Map()
  readonly #hashes = new Map<string, string>()
  #preferred: ReadonlyMap<string, readonly NodeId[]> = new Map()
  #leaving: NodeId | undefined

  constructor(suite: Suite) {
    this.#suite = suite
  }

  set(peers: readonly Peer[]): void {
    this.#peers = new Map(peers.map((peer) => [peer.id, peer]))
  }

  setRoles(roles: readonly Role[]): void {
    this.#preferred = new Map(roles.map(({ name, preferred = [] }) => [name, preferred]))
  }

  /** Excludes this node from the candidates, because it is leaving. */
  withdraw(self: NodeId): void {
    this.#leaving = self
  }

  get(id: NodeId): Peer | undefined {
    return this.#peers.get(id)
  }

  all(): Iterable<Peer> {
    return this.#peers.values()
  }

  /** Whether the member's certificate allows it to coordinate, and so to vote. */
  isEligible(id: NodeId): boolean {
    return this.#peers.get(id)?.mayCoordinate === true
  }

  /** Whether the member is eligible, present and not leaving. */
  isFit(id: NodeId): boolean {
    const peer = this.#peers.get(id)
    return peer?.mayCoordinate === true && peer.isHere && id !== this.#leaving
  }

  /**
   * Preferred members come first. The rest are ranked by health, having the role, tier, uptime,
   * and finally a hash of role and id, which spreads the roles over the nodes.
   */
  candidates(role: string, nowMs: number): NodeId[] {
    const ranked = [...this.#peers.values()]
      .filter(({ id }) => this.isFit(id))
      .map((peer) => ({ id: peer.id, rank: this.#rank(peer, role, nowMs) }))
    const preferred = (this.#preferred.get(role) ?? []).filter((id) => this.isFit(id))
    const others = ranked.toSorted((a, b) => compare(a.rank, b.rank)).map(({ id }) => id)
    return [...new Set([...preferred, ...others])]
  }

  /** Whether `one` outranks `other`, ignoring the hash. */
  isBetter(one: NodeId, other: NodeId, role: string, nowMs: number): boolean {
    const [a, b] = [this.#peers.get(one), this.#peers.get(other)]
    if (a === undefined || b === undefined) return b === undefined
    const [rankA, rankB] = [a, b].map((peer) => this.#rank(peer, role, nowMs).slice(0, -1))
    return compare(rankA ?? [], rankB ?? []) < 0
  }

  #rank(peer: Peer, role: string, nowMs: number): (number | string)[] {
    const uptime = UPTIME_STEPS_MS.filter((step) => nowMs - peer.sinceMs >= step).length
    const isCarrier = peer.roles.includes(role)
    const { id, isHealthy, tier = 0 } = peer
    return [isHealthy ? 0 : 1, isCarrier ? 0 : 1, tier, -uptime, this.#hash(role, id)]
  }

  /** Cached, because candidates are ranked repeatedly while many nodes join. */
  #hash(role: string, id: NodeId): string {
    const name = `${role} ${id}`
    let hash = this.#hashes.get(name)
    if (hash === undefined) {
      const bytes = Buffer.concat([Buffer.from(`${role}\0`), keyOf(id)])
      hash = Buffer.from(this.#suite.digest(bytes)).toString('hex')
      if (this.#hashes.size >= MAX_HASHES) this.#hashes.clear()
      this.#hashes.set(name, hash)
    }
    return hash
  }
}

function compare(a: readonly (number | string)[], b: readonly (number | string)[]): number {
  for (const [index, one] of a.entries()) {
    const other = b[index]
    if (other !== undefined && one !== other) return one < other ? -1 : 1
  }
  return 0
}
