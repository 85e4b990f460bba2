// What this node remembers about members: its own name, the nodes that are down or gone, and the
// recorded choice of the groups by count.
import { join } from 'node:path'
import type { Clock } from '../../shared/sys/clock.ts'
import type { Groups } from '../config/groups.ts'
import { isPresent } from '../node/member-view.ts'
import { briefOf, type Choices, type Published } from '../node/published.ts'
import type { NodeId } from '../protocol/encoding/node-id.ts'
import { choose, groupsOf, type Selectable } from './groups.ts'
import { claimOf } from './names.ts'
import { type PlacedMember, selectable } from './placement.ts'
import { Cached } from './stored.ts'

export interface KnownNode extends Selectable {
  readonly id: NodeId
  readonly ipv4?: string | undefined
  readonly state: 'up' | 'down' | 'left' | 'revoked'
  /** It is down to save power. */
  readonly asleep?: true
  /** Missing until its details have arrived. */
  readonly cpu?: { readonly architecture: string; readonly level?: number }
}

export interface DirectoryPort {
  readonly clock: Clock
  readonly folder: string
  /** When this node joined, in seconds since 1970. */
  readonly sinceS: number
  readonly isRevoked: (id: NodeId) => boolean
  readonly isAsleep?: (id: NodeId) => boolean
  /** In a live cluster, a node that gossip has forgotten counts as having left. */
  readonly isLive?: boolean
}

/** The coordinator of the voters makes the choices. */
export interface Chooser {
  readonly term: number
  readonly coordinator: NodeId
  readonly hasLease: boolean
}

/** Limit on remembered former members; the oldest are forgotten first. */
const MAX_GONE = 1000

const choicesOf = ({ details }: PlacedMember): Choices | undefined => details?.cluster?.choices

const inOrder = (members: readonly PlacedMember[]): Selectable[] =>
  members.map(selectable).toSorted((a, b) => (a.name < b.name ? -1 : 1))

/** Controllers write these into configuration files, so other values are dropped. */
function cpuOf({ details }: PlacedMember): Pick<KnownNode, 'cpu'> {
  const { architecture = '', level = 0 } = details?.cpu ?? {}
  if (!/^\w{1,16}$/.test(architecture)) return {}
  return { cpu: { architecture, ...([1, 2, 3, 4].includes(level) && { level }) } }
}

export class Directory {
  readonly #port: DirectoryPort
  readonly #name: Cached<{ readonly hostname: string; readonly name: string } | undefined>
  readonly #known: Cached<readonly KnownNode[]>
  readonly #choices: Cached<Choices | undefined>
  readonly #downSinceMs = new Map<string, number>()

  constructor(port: DirectoryPort) {
    this.#port = port
    this.#name = new Cached(join(port.folder, 'name.json'), undefined)
    this.#known = new Cached(join(port.folder, 'nodes.json'), [])
    this.#choices = new Cached(join(port.folder, 'groups.json'), undefined)
  }

  get choices(): Choices | undefined {
    return this.#choices.value
  }

  /** Every node that this one has known, by name. */
  nodes(members: readonly PlacedMember[]): KnownNode[] {
    const before = new Map(this.#known.value.map((node) => [node.id, node]))
    const current = members.map((member): KnownNode => {
      const last = before.get(member.id)
      before.delete(member.id)
      const isUnread = member.details === undefined && last !== undefined
      const state = isPresent(member) ? 'up' : member.state === 'left' ? 'left' : 'down'
      const own = isUnread ? last : { ...selectable(member), ...cpuOf(member) }
      return { ...own, id: member.id, ipv4: member.overlayIpv4 ?? last?.ipv4, state }
    })
    const names = new Set(current.map(({ name }) => name))
    const forgotten = this.#port.isLive === true ? 'left' : 'down'
    const gone = [...before.values()]
      .filter(({ name }) => !names.has(name))
      .map((node): KnownNode => {
        const wasMember = node.state === 'up' || node.state === 'down'
        return { ...node, state: wasMember ? forgotten : node.state }
      })
    return [...current, ...gone.slice(0, MAX_GONE)].map((each) => {
      const { asleep: _, ...node } = each
      if (this.#port.isRevoked(node.id)) return { ...node, state: 'revoked' }
      return this.#port.isAsleep?.(node.id) ? { ...node, asleep: true } : node
    })
  }

  /** The nodes that are down, and not among `members`. */
  absent(members: readonly PlacedMember[]): KnownNode[] {
    return this.nodes(members)
      .slice(members.length)
      .filter(({ state }) => state === 'down')
  }

  /** For `all` and each group of the configuration: its members that are up or down. */
  groups(
    members: readonly PlacedMember[],
    groups: Groups,
    choices = this.choices,
  ): Record<string, KnownNode[]> {
    const nodes = this.nodes(members).filter(({ state }) => state === 'up' || state === 'down')
    const inside = (name: string): KnownNode[] =>
      nodes.filter((node) => groupsOf(node, groups, choices).includes(name))
    return {
      all: nodes,
      ...Object.fromEntries(Object.keys(groups).map((name) => [name, inside(name)])),
    }
  }

  /** The choice that these groups would lead to, if no node is replaced. It is not recorded. */
  predictChoices(members: readonly PlacedMember[], groups: Groups = {}): Choices {
    const candidates = { present: inOrder(members.filter(isPresent)), downMs: () => 0 }
    return { term: 0, sequence: 0, groups: choose(groups, this.choices?.groups ?? {}, candidates) }
  }

  remember(members: readonly PlacedMember[]): void {
    this.#known.set(this.nodes(members))
  }

  /** This node's part of what it publishes. A suffix is kept until the hostname is changed. */
  published(members: readonly PlacedMember[]): Published {
    const self = members.find(({ isSelf }) => isSelf)
    if (self === undefined) return {}
    const { hostname, name } = self
    const rivals = members.filter((each) => claimOf(each) === claimOf(self))
    const isSettled = rivals.every(({ details }) => details?.cluster?.sinceS !== undefined)
    if (this.#name.value?.hostname !== hostname) this.#name.set(undefined)
    if (rivals.length > 1 && isSettled && name !== claimOf(self)) this.#name.set({ hostname, name })
    const kept = this.#name.value?.name
    return {
      ...(kept === undefined ? {} : { name: kept }),
      ...(rivals.length > 1 ? { sinceS: this.#port.sinceS } : {}),
      ...(this.choices === undefined ? {} : { choices: this.choices }),
    }
  }

  /** Follows the chooser, or chooses. True while a chosen node is down: call it again later. */
  updateChoices(members: readonly PlacedMember[], groups: Groups, chooser?: Chooser): boolean {
    if (chooser === undefined) return false
    const present = members.filter(isPresent)
    if (!chooser.hasLease) {
      const theirs = present.filter(({ id }) => id === chooser.coordinator).map(choicesOf)[0]
      if (theirs?.term === chooser.term || this.choices === undefined) this.#adopt(theirs)
      return false
    }
    // A member whose details are still on their way may know a newer choice.
    if (present.some(({ details }) => details === undefined)) return true
    const [newest] = [this.choices, ...present.map(choicesOf)]
      .filter((each): each is Choices => each !== undefined && each.term <= chooser.term)
      .toSorted((a, b) => b.term - a.term || b.sequence - a.sequence)
    const next = choose(groups, newest?.groups ?? {}, {
      present: inOrder(present),
      downMs: (brief) => this.#downMs(brief, members),
    })
    const isSame = JSON.stringify(next) === JSON.stringify(newest?.groups ?? {})
    const sequence = (newest?.sequence ?? 0) + (isSame ? 0 : 1)
    if (newest !== undefined || !isSame) this.#adopt({ term: chooser.term, sequence, groups: next })
    for (const { id } of present) this.#downSinceMs.delete(briefOf(id))
    return Object.values(next).some((chosen) => chosen.some((each) => this.#downSinceMs.has(each)))
  }

  #adopt(choices: Choices | undefined): void {
    if (choices !== undefined) this.#choices.set(choices)
  }

  #downMs(brief: string, members: readonly PlacedMember[]): number {
    const { state = 'down' } = this.nodes(members).find(({ id }) => briefOf(id) === brief) ?? {}
    if (state === 'left' || state === 'revoked') return Number.POSITIVE_INFINITY
    const nowMs = this.#port.clock.now()
    if (!this.#downSinceMs.has(brief)) this.#downSinceMs.set(brief, nowMs)
    return nowMs - (this.#downSinceMs.get(brief) ?? nowMs)
  }
}
