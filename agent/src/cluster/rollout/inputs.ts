// The variables that the agent gives a role's playbook: docs/extend/roles.md lists them. All
// are data, so nothing that a user or another node has written is rendered as a template.
import { createHash } from 'node:crypto'
import type { Desired } from '../config/document.ts'
import { uidsByName } from '../config/removed-users.ts'
import { openValue } from '../config/sealed.ts'
import { gidOf, uidFor } from '../config/users.ts'
import type { KnownNode } from '../placement/directory.ts'
import { isInGroup } from '../placement/groups.ts'
import { type PlacedMember, type Placement, serviceName } from '../placement/placement.ts'
import type { PlaybookView, RoleSpec } from '../reconciler/assignment.ts'
import { NEVER_ROTATED, type RoleSecrets, secretKey } from '../reconciler/role-secrets.ts'
import { MESH } from '../services/builtin-roles.ts'
import { portPolicy } from '../services/mesh/ports.ts'

/** Opens a sealed value; undefined where it was not sealed for this cluster. */
export type Open = (sealed: string) => string | undefined

const opened = new WeakMap<object, Map<string, string | undefined>>()

/** Opens each value of a configuration once: every pass over the roles checks all passwords. */
export function opener({ users = [] }: Desired, secret: Uint8Array): Open {
  const known = opened.get(users) ?? new Map<string, string | undefined>()
  opened.set(users, known)
  return (sealed) => {
    if (!known.has(sealed)) known.set(sealed, openValue(sealed, secret))
    return known.get(sealed)
  }
}

/** `program`: digest of the package's playbooks, for a built-in role. */
export function versionOf(work: RoleSpec, desired: Desired, program: string): string {
  const { role, bundle = program, followed, service } = work
  const vars = { ...work.vars, ...followed }
  const { group, leaderGroup, failoverAfterMs, secrets, artifacts } = desired.roles.get(role) ?? {}
  const users = service?.hasUsers === true ? desired.users : undefined
  const all = [bundle, vars, group, leaderGroup, failoverAfterMs, secrets, desired.groups, users]
  // A role with receipts plays again when an earlier role changes, and `--wait` has to cover that.
  const earlier = (service?.hasReceipts === true ? service.after : []).map((name) => {
    const entry = desired.roles.get(name)
    return entry?.isOff === false && [entry.bundle, entry.vars, entry.group]
  })
  const text = JSON.stringify([...all, ...(artifacts === undefined ? [] : [artifacts]), ...earlier])
  return createHash('sha256').update(text).digest('hex').slice(0, 16)
}

const versions = new WeakMap<Desired, Map<string, string>>()

/** By the document, not by its number: the one that wins a race replaces another of that number. */
export function cachedVersionOf(work: RoleSpec, desired: Desired, program: string): string {
  const known = versions.get(desired) ?? new Map<string, string>()
  const key = `${work.role} ${work.bundle ?? program}`
  const version = known.get(key) ?? versionOf(work, desired, program)
  versions.set(desired, known.set(key, version))
  return version
}

/** The sealed values of a role that this cluster cannot open, in words. */
export function unopened(work: RoleSpec, desired: Desired, open: Open): string[] {
  const secrets = Object.entries(desired.roles.get(work.role)?.secrets ?? {})
  const all = work.service?.hasUsers === true ? (desired.users ?? []) : []
  const users = all.filter(({ password }) => password !== undefined)
  const sealed = [
    ...secrets.map(([name, value]) => [`the secret ${name}`, value] as const),
    ...users.map(({ name, password }) => [`the password of ${name}`, password] as const),
  ]
  return sealed.flatMap(([what, value]) => (value && open(value) === undefined ? [what] : []))
}

/** What coordinator and member must agree on. */
export function sharedData(
  { role, service }: RoleSpec,
  placement: Placement,
): Record<string, unknown> {
  if (service?.leader === undefined) return {}
  const leader = placement.leaders.get(role)
  const address = placement.addresses.get(role)
  return {
    cluster_os_leader: leader?.member.name ?? '',
    cluster_os_leader_ready: leader?.claim.phase === 'running' && leader.claim.isReady === true,
    ...(address === undefined ? {} : { cluster_os_address: address }),
  }
}

export interface LocalView {
  readonly self: PlacedMember
  readonly placement: Placement
  readonly desired: Desired
  readonly nodes: readonly KnownNode[]
  readonly groups: Readonly<Record<string, readonly KnownNode[]>>
  /** The roles that are on. */
  readonly works: readonly RoleSpec[]
  readonly secrets: Pick<RoleSecrets, 'of'>
  readonly open: Open
}

const entryOf = ({ id, name, ipv4 = '', state, asleep }: KnownNode) => ({
  name,
  node: id,
  ipv4,
  state,
  ...(asleep && { asleep }),
})
const byName = (a: { name: string }, b: { name: string }): number => (a.name < b.name ? -1 : 1)

/** The lines of /etc/hosts: every member that has not departed, and every role's address. */
function hostEntries({ nodes, placement, works }: LocalView): string[] {
  if (!works.some(({ service }) => service !== undefined)) return []
  const members = nodes.filter(({ ipv4, state }) => ipv4 && (state === 'up' || state === 'down'))
  return [
    ...members.toSorted(byName).map(({ ipv4, name }) => `${ipv4} ${name}`),
    ...[...placement.addresses].map(([role, address]) => `${address} ${serviceName(role)}`),
  ]
}

export function meshData(view: LocalView): Record<string, unknown> {
  const { desired, self, works } = view
  const hosts = hostEntries(view)
  const vars = { ...desired.vars, ...desired.roles.get(MESH)?.vars }
  const here = works.filter(({ group }) => isInGroup(self, group))
  return {
    ...(hosts.length === 0 ? {} : { cluster_os_hosts: hosts }),
    cluster_os_ports: portPolicy(vars, here, desired.users ?? []),
  }
}

/** What a role knows of nodes that are not up. */
export function nodeData({ service }: RoleSpec, view: LocalView): Record<string, unknown> {
  const departed = view.nodes.filter(({ state }) => state === 'left' || state === 'revoked')
  const groups = Object.entries(view.groups).map(([name, nodes]) => [
    name,
    nodes.map(entryOf).toSorted(byName),
  ])
  if (service === undefined && view.desired.groups === undefined) return {}
  return {
    cluster_os_departed: departed.map(entryOf).toSorted(byName),
    cluster_os_groups: Object.fromEntries(groups),
  }
}

/** What this node adds from its own view. */
export function localData(
  work: RoleSpec,
  view: LocalView,
  more: Readonly<Record<string, unknown>> = {},
): PlaybookView {
  if (work.role === MESH) return { localData: meshData(view) }
  const { values, earlier } = secretsOf(work, view)
  const users = work.service?.hasUsers === true ? usersOf(view) : undefined
  const data = {
    ...nodeData(work, view),
    ...more,
    ...(work.service === undefined ? {} : ownData(view)),
    ...(work.service?.leader && {
      cluster_os_is_leader: view.placement.leaders.get(work.role)?.member.id === view.self.id,
    }),
    ...(Object.keys(values).length === 0 ? {} : { cluster_os_secrets: values }),
    ...(users === undefined ? {} : { cluster_os_users: users }),
    ...(work.service?.hasReceipts && namesOf(view)),
  }
  if (Object.keys(data).length === 0) return {}
  const hidden = [
    ...Object.values(values),
    ...earlier,
    ...(users ?? []).map((each) => each.password),
  ]
  return { localData: data, hidden, without: view.secrets.of(work.role).without }
}

/** These change less often than the lists that they come from. */
function namesOf({ groups, desired: { users = [] } }: LocalView): Record<string, unknown> {
  return {
    cluster_os_group_names: Object.keys(groups),
    cluster_os_user_groups: [...new Set(users.flatMap((user) => user.groups))].toSorted(),
  }
}

function ownData({ self, desired }: LocalView): Record<string, unknown> {
  const on = [...desired.roles.values()].filter(
    (role) => !role.isOff && isInGroup(self, role.group),
  )
  return {
    cluster_os_node_id: self.id,
    cluster_os_roles: on.map(({ name }) => name).toSorted(),
  }
}

export function secretsOf(
  { role, service }: RoleSpec,
  { self, desired, secrets, open }: LocalView,
) {
  const values: Record<string, string> = {}
  const earlier: string[] = []
  const specs = service?.secrets ?? {}
  for (const [name, { kind, rotate, group }] of Object.entries(specs)) {
    const held = secrets.of(secretKey(role, name))
    const written = (value: string): string => Buffer.from(value, 'hex').toString(kind)
    const isCurrent = held.secret?.without === (rotate === 'never' ? NEVER_ROTATED : held.without)
    if (held.secret && isCurrent && isInGroup(self, group))
      values[name] = written(held.secret.value)
    earlier.push(...held.earlier.map(written))
  }
  // The operator's own value replaces a generated one, and has the same audience.
  for (const [name, sealed] of Object.entries(desired.roles.get(role)?.secrets ?? {})) {
    const group = Object.hasOwn(specs, name) ? specs[name]?.group : undefined
    if (isInGroup(self, group)) values[name] = open(sealed) ?? ''
  }
  return { values, earlier }
}

const listed = new WeakMap<object, ReturnType<typeof listUsers>>()

/** The same list for all roles, until the configuration changes. */
export function usersOf(view: LocalView): ReturnType<typeof listUsers> {
  const { users: key = [] } = view.desired
  const users = listed.get(key) ?? listUsers(view)
  listed.set(key, users)
  return users
}

function listUsers({ desired, open }: LocalView) {
  const removed = uidsByName(desired.removedUsers ?? new Map())
  const present = new Set(desired.users?.map(({ uid }) => uid))
  // Earlier releases gave out the name's default uid, and recorded no removal.
  const formerUids = (name: string): number[] =>
    [...new Set(removed.get(name)).add(uidFor(name))].filter((uid) => !present.has(uid))
  return (desired.users ?? []).map(({ password, groups, keys, ...user }) => ({
    ...user,
    former_uids: formerUids(user.name),
    ssh_keys: keys,
    groups: groups.map((name) => ({ name, gid: gidOf(name, desired.gids) })),
    password: (password && open(password)) ?? '',
  }))
}
