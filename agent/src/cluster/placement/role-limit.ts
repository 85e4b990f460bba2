// Finds the members of releases that support only OLD_MAX_ROLES roles. They could not activate a
// configuration with more, so it is refused while they are up or may come back.

import { countRolesOn, type Desired, OLD_MAX_ROLES } from '../config/document.ts'
import { isPresent, type MemberView } from '../node/member-view.ts'
import type { KnownNode } from './directory.ts'
import { Cached } from './stored.ts'

type Node = Pick<KnownNode, 'id' | 'name' | 'state'>

/** Undefined while the member is down, or its details have not arrived. */
const isOlder = (member: MemberView): boolean | undefined =>
  isPresent(member) ? member.details && member.details.maxRoles === undefined : undefined

export class OlderNodes {
  /** The ids of the others, as gossip forgets the details of a node that is down. */
  readonly #newer: Cached<{ readonly version: 1; readonly ids: readonly string[] }>

  constructor(file: string) {
    this.#newer = new Cached(file, { version: 1, ids: [] })
  }

  /** Returns the names of the nodes, up or down, that were not last seen with a newer release. */
  update(members: readonly MemberView[], known: readonly Node[]): readonly string[] {
    const newer = new Set(this.#newer.value.ids)
    for (const member of members) {
      if (isOlder(member) === true) newer.delete(member.id)
      if (isOlder(member) === false) newer.add(member.id)
    }
    const nodes = known.filter(({ state }) => state === 'up' || state === 'down')
    const ids = nodes.map(({ id }) => id).filter((id) => newer.has(id))
    this.#newer.set({ version: 1, ids: ids.toSorted() })
    return nodes.flatMap(({ id, name }) => (newer.has(id) ? [] : [name])).toSorted()
  }
}

/** For `status`: an older node has joined or returned although too many roles are on. */
export function roleLimitWarnings(desired: Desired, members: readonly MemberView[]): string[] {
  const rolesOn = countRolesOn(desired)
  if (rolesOn <= OLD_MAX_ROLES) return []
  return members
    .filter((member) => isOlder(member) === true)
    .map(
      ({ name, hostname }) =>
        `${name ?? hostname} cannot activate the configuration, as ${rolesOn} roles are on and its ` +
        `release supports ${OLD_MAX_ROLES}: install the newer package on it`,
    )
}
