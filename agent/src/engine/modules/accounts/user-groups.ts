// The supplementary groups of an account. A task may give a group by its name or by its number.
import type { Effect } from '../../host/change.ts'
import type { GroupState, Host, UserState } from '../../host/host.ts'
import { known } from '../common/module.ts'

/** The groups that a task names. */
export interface NamedGroups {
  readonly primary: GroupState | undefined
  readonly others: readonly GroupState[] | undefined
}

/** Looks them up; returns the name of the first that does not exist. */
export async function findGroups(
  { group, groups }: { group?: string | undefined; groups?: readonly string[] | undefined },
  host: Host,
): Promise<NamedGroups | string> {
  const names = [...(group === undefined ? [] : [group]), ...(groups ?? [])]
  const states = (await Promise.all(names.map((name) => host.group(name)))).map(known)
  const missing = names[states.indexOf(null)]
  if (missing !== undefined) return missing
  const found = states.filter((state) => state !== null)
  const primary = group === undefined ? undefined : found.shift()
  return { primary, others: groups === undefined ? undefined : found }
}

export interface GroupsPlan {
  /** Arguments of usermod; none if the account is a member of the right groups. */
  readonly words: readonly string[]
  /** The account's list afterwards. */
  readonly groups: readonly string[]
}

export async function planGroups(
  state: UserState,
  { primary, others }: NamedGroups,
  isAppended: boolean,
  host: Host,
): Promise<GroupsPlan> {
  const wanted = others ?? []
  const names = wanted.map(({ name }) => name)
  const isReplaced = others !== undefined && !isAppended
  const isNewPrimary = primary !== undefined && primary.gid !== state.gid
  const needsAll = isReplaced || isNewPrimary || names.some((name) => !state.groups.includes(name))
  const unnamed = needsAll ? state.groups.filter((name) => !names.includes(name)) : []
  const found = (await Promise.all(unnamed.map((name) => host.group(name)))).map(known)
  const rest = found.filter((group) => group !== null)
  // The account's list has one name for groups that share a number, and has its primary group
  // whether or not it is a member. The group's own list decides those.
  const isMember = ({ name, gid, members }: GroupState): boolean =>
    state.groups.includes(name)
      ? gid !== state.gid || members.includes(state.name)
      : members.includes(state.name) && rest.some((other) => other.gid === gid)
  const missing = wanted.filter((group) => !isMember(group)).map(({ name }) => name)
  const hasExtra = rest.some((group) => isMember(group) && wanted.every((w) => w.gid !== group.gid))
  if (isReplaced && (missing.length > 0 || hasExtra)) {
    return { words: ['-G', names.join(',')], groups: names.toSorted() }
  }
  const former = isNewPrimary ? rest.find((group) => !isMember(group))?.name : undefined
  const groups = new Set([...state.groups.filter((name) => name !== former), ...missing])
  const words = missing.length === 0 ? [] : ['-G', missing.join(','), '-a']
  return { words, groups: [...groups].toSorted() }
}

/** Records a new membership in the primary group, which the account's list cannot show. */
export function primaryEffects({ name, gid }: UserState, { others = [] }: NamedGroups): Effect[] {
  const group = others.find((other) => other.gid === gid && !other.members.includes(name))
  if (group === undefined) return []
  const state = { ...group, members: [...group.members, name] }
  return [{ kind: 'group', name: group.name, state }]
}
