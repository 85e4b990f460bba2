// user import --keep-ids: the uids and gids that an old cluster's files belong to.
import { gidOf, LOGIN_NAME, type User } from '../../cluster/config/users.ts'
import type { Person } from './class-list.ts'

/** Lower ids are the system's. */
const FIRST_ID = 1000
const LAST_ID = 2 ** 31 - 1
/** The system has these too, and a notebook gets no such group. */
const isReserved = (id: number): boolean => id >= 60_000 && id <= 65_535

export interface OldIds {
  readonly uid: number
  /** The old primary group, unless it was the person's own. */
  readonly group?: { readonly name: string; readonly gid: number; readonly isNew: boolean }
}

/** Collects the groups of a list's rows, beside those that the configuration has. */
export class OldGroups {
  readonly #gids: Map<string, number>
  readonly #owners: Map<number, string>

  constructor(
    users: readonly User[],
    gids: Readonly<Record<string, number>>,
    people: readonly Person[],
  ) {
    const names = [...Object.keys(gids), ...users.flatMap(({ groups }) => groups)]
    this.#gids = new Map(names.map((name) => [name, gidOf(name, gids)]))
    const listed = people.map(({ name, ids }) => [Number(ids.uid), name] as const)
    this.#owners = new Map([...listed, ...users.map(({ name, uid }) => [uid, name] as const)])
  }

  /** The person's ids, or why they cannot be kept. `before`: their account. */
  idsOf({ name, ids }: Person, before: User | undefined): OldIds | string {
    const [uid, gid] = [Number(ids.uid), Number(ids.gid || ids.uid)]
    if (!/^\d+$/.test(ids.uid) || !/^\d*$/.test(ids.gid))
      return 'it needs a uid, and ids are numbers'
    if (uid < FIRST_ID || uid > LAST_ID || isReserved(uid)) {
      return `the uid ${uid} is kept for the system; give another, and change the files' owner`
    }
    if (before !== undefined && before.uid !== uid)
      return `${name} already has the uid ${before.uid}`
    if (this.#owners.get(uid) !== name) return `the uid ${uid} is that of ${this.#owners.get(uid)}`
    // Such as 100, the group `users`, which every node has.
    if (gid === uid || gid < FIRST_ID) return { uid }
    if (gid > LAST_ID || isReserved(gid)) return `the gid ${gid} is kept for the system`
    if (this.#owners.has(gid)) {
      return `the gid ${gid} is the uid of ${this.#owners.get(gid)}, whose own group needs it`
    }
    const known = [...this.#gids].find(([, each]) => each === gid)?.[0]
    const group = ids.group.toLowerCase() || known || `group${gid}`
    if (!LOGIN_NAME.test(group) || [...this.#owners.values()].includes(group)) {
      return `"${group}" cannot be the name of a group`
    }
    if (known !== undefined && known !== group)
      return `the gid ${gid} is that of the group ${known}`
    if (known === undefined && this.#gids.has(group)) {
      return `the group ${group} already has the gid ${this.#gids.get(group)}`
    }
    this.#gids.set(group, gid)
    return { uid, group: { name: group, gid, isNew: known === undefined } }
  }
}
