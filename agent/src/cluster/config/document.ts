// Parses the cluster's desired state: the operator's document that lists the roles and their
// variables. Every key is optional; see docs/operate/configuration.md.
import { nearest } from '../../shared/value/did-you-mean.ts'
import type { Plain } from '../../shared/value/plain-json.ts'
import type { ScalarNode, YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { MAX_DOCUMENT_BYTES } from '../protocol/config.ts'
import { MAX_ROLES } from '../protocol/election.ts'
import { BUILT_IN, SERVICE_FACTS, SERVICES } from '../services/builtin-roles.ts'
import { chosenSettings } from '../services/first-choices.ts'
import { FAILOVER_AFTER, failoverAfterMs, SECRET_NAME } from '../services/service-keys.ts'
import { type Groups, groupReference, readGroups } from './groups.ts'
import { bad, entriesOf, matching, namesOf, readKeys } from './readers.ts'
import { type RemovedUsers, readRemoved } from './removed-users.ts'
import { readSealed } from './sealed.ts'
import { readGids, readUsers, type User } from './users.ts'

export interface DesiredRole {
  readonly name: string
  /** SHA-256 of its signed bundle, in hexadecimal digits; undefined for a role that is built in. */
  readonly bundle: string | undefined
  /** No bundle of a lower version may be activated any more. */
  readonly floor: string | undefined
  readonly isOff: boolean
  /** The end of the role's pause, in milliseconds since 1970. */
  readonly pausedUntilMs: number | undefined
  readonly vars: Readonly<Record<string, unknown>>
  /** The role runs only on members of this group. */
  readonly group?: string
  /** These two override the keys of role.yml. */
  readonly leaderGroup?: string
  readonly failoverAfterMs?: number
  /** Sealed values by name. */
  readonly secrets?: Readonly<Record<string, string>>
  /** By name, the SHA-256 of each artifact that a node fetches before it applies the role. */
  readonly artifacts?: Readonly<Record<string, string>>
}

export interface Desired {
  /** Roles that are built in are always among them. */
  readonly roles: ReadonlyMap<string, DesiredRole>
  /** For the playbook of every role. */
  readonly vars: Readonly<Record<string, unknown>>
  readonly groups?: Groups
  readonly users?: readonly User[]
  /** Of groups of users, by name. Any other group's follows from its name. */
  readonly gids?: Readonly<Record<string, number>>
  readonly removedUsers?: RemovedUsers
  /** Sealed: stored-key.ts. */
  readonly operatorKey?: string
}

/** Stored documents with more roles than this rely on it: see `withServices`. */
export const OLD_MAX_ROLES = 15

export const countRolesOn = ({ roles }: Desired): number =>
  [...roles.values()].filter(({ isOff }) => !isOff).length

const builtIn = new Map(BUILT_IN.map(({ name }) => [name, makeRole(name, {})]))

/** The desired state of an unconfigured cluster, and of an empty document. */
export const NOTHING_DESIRED: Desired = { roles: builtIn, vars: {} }

export function makeRole(name: string, said: Partial<DesiredRole>): DesiredRole {
  const nothing = { bundle: undefined, floor: undefined, pausedUntilMs: undefined, vars: {} }
  return { name, ...nothing, isOff: false, ...said }
}

/** A command reads the active document and the next many times, and a school's takes 0.1 s. */
let recent: (readonly [text: string, Desired])[] = []

/** Throws YAML_SYNTAX or DESIRED with the location of a mistake. */
export function parseDesired(text: string, file: string): Desired {
  const desired = recent.find(([known]) => known === text)?.[1] ?? readDesired(text, file)
  recent = [[text, desired] as const, ...recent.filter(([known]) => known !== text)].slice(0, 3)
  return desired
}

function readDesired(text: string, file: string): Desired {
  const start = { file, line: 1, column: 1 }
  if (Buffer.byteLength(text) > MAX_DOCUMENT_BYTES) {
    const hint = 'put large data into the bundle of its role'
    throw bad(start, `the document has more than ${MAX_DOCUMENT_BYTES / 1024} KiB`, hint)
  }
  const [root, second] = parseYaml(text, file)
  if (second !== undefined) throw bad(second.at, 'the configuration must be one YAML document')
  const definitions = entriesOf(root, 'the document').find(({ key }) => key.text === 'groups')
  const groups = definitions === undefined ? {} : readGroups(definitions.value, 'groups')
  const { operator_key: operatorKey, ...said } = readKeys(root, 'the document', {
    roles: (node) => readRoles(node, groups),
    vars: readVars,
    groups: () => groups,
    users: readUsers,
    gids: readGids,
    operator_key: readSealed,
  })
  const roles = new Map([...builtIn, ...(said.roles ?? [])])
  const removedUsers = readRemoved(text)
  const optional = {
    ...(removedUsers.size > 0 && { removedUsers }),
    ...(operatorKey && { operatorKey }),
  }
  return { ...said, roles, vars: said.vars ?? {}, ...optional }
}

/**
 * Adds the choices of `cluster init`. Its services are on unless the document names them, as far
 * as the document's own roles leave room below OLD_MAX_ROLES.
 */
export function withServices(written: Desired, services: readonly string[]): Desired {
  const room = Math.max(OLD_MAX_ROLES - countRolesOn(written), 0)
  const added = services.filter((name) => SERVICES.includes(name) && !written.roles.has(name))
  const roles = added.slice(0, room).map((name) => [name, makeRole(name, {})] as const)
  const vars = { ...chosenSettings(services), ...written.vars }
  return withCompanions({ ...written, vars, roles: new Map([...written.roles, ...roles]) })
}

/** A service with `comes_with` also reaches a cluster that was created before it was a default. */
function withCompanions(desired: Desired): Desired {
  const roles = new Map(desired.roles)
  for (const { role, comes_with = '' } of SERVICE_FACTS) {
    const main = roles.get(comes_with)
    if (main === undefined || main.bundle !== undefined || roles.has(role)) continue
    if (countRolesOn({ ...desired, roles }) >= MAX_ROLES) break
    roles.set(role, makeRole(role, { isOff: main.isOff, ...(main.group && { group: main.group }) }))
  }
  return { ...desired, roles }
}

function readRoles(node: YamlNode, groups: Groups): [string, DesiredRole][] {
  const entries = entriesOf(node, 'roles')
  const roles = entries.map(({ key, value }) => readRole(key, value, groups))
  const said = new Map(roles.map((role) => [role.name, role]))
  let count = [...builtIn.keys()].filter((name) => !said.has(name)).length
  for (const [at, { isOff }] of roles.entries()) {
    if (!isOff && ++count > MAX_ROLES) {
      const place = entries[at]?.key.at ?? node.at
      throw bad(place, `at most ${MAX_ROLES} roles can be on`, 'a role may have many plays')
    }
  }
  return [...said]
}

function readRole(key: ScalarNode, node: YamlNode, groups: Groups): DesiredRole {
  const name = key.text
  if (!/^[a-z][a-z0-9-]{0,31}$/.test(name)) {
    const hint = 'lowercase letters, digits and dashes, at most 32'
    throw bad(key.at, `"${name}" is not a valid role name`, hint)
  }
  const said = readKeys(node, name, {
    bundle: matching(/^[0-9a-f]{64}$/, 'the SHA-256 of a bundle: 64 lowercase hexadecimal digits'),
    floor: matching(/^\d{1,9}\.\d{1,9}\.\d{1,9}$/, 'a version such as 1.2.0'),
    state: matching(/^(?:on|off)$/, 'on or off'),
    paused: readTime,
    vars: readVars,
    group: groupReference(groups),
    leader_group: groupReference(groups),
    failover_after: readFailover,
    secrets: namesOf(
      matching(SECRET_NAME, 'lowercase letters, digits and underscores'),
      readSealed,
    ),
    artifacts: namesOf(
      matching(SECRET_NAME, 'lowercase letters, digits and underscores'),
      matching(/^[0-9a-f]{64}$/, 'the SHA-256 that cluster-os artifact add has printed'),
    ),
  })
  const { state, paused: pausedUntilMs, leader_group, failover_after, ...rest } = said
  const isBuiltIn = builtIn.has(name) || (SERVICES.includes(name) && said.bundle === undefined)
  if (isBuiltIn !== (said.bundle === undefined)) {
    if (isBuiltIn) throw bad(key.at, `${name} is built in and takes no bundle`)
    const close = nearest(name, [...builtIn.keys(), ...SERVICES])
    const hint = close === undefined ? 'cluster-os bundle makes one' : `did you mean ${close}?`
    throw bad(key.at, `${name} is not built in and needs a bundle`, hint)
  }
  if (isBuiltIn && said.floor !== undefined) {
    throw bad(key.at, `${name} is built in and has no floor: its version is that of the package`)
  }
  if (builtIn.has(name) && said.group !== undefined) {
    throw bad(key.at, `${name} runs on all members and takes no group`)
  }
  if (builtIn.has(name) && said.artifacts !== undefined)
    throw bad(key.at, `${name} takes no artifacts`)
  return makeRole(name, {
    ...rest,
    ...(leader_group === undefined ? {} : { leaderGroup: leader_group }),
    ...(failover_after === undefined ? {} : { failoverAfterMs: failover_after }),
    pausedUntilMs,
    isOff: state === 'off',
  })
}

function readFailover(node: YamlNode, name: string): number {
  const ms = node.kind === 'scalar' ? failoverAfterMs(node.text) : undefined
  if (ms !== undefined) return ms
  throw bad(node.at, `${name} must be ${FAILOVER_AFTER}`)
}

/** Accepts one format only: UTC, to the second. */
function readTime(node: YamlNode, name: string): number {
  const isTime = node.kind === 'scalar' && /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/.test(node.text)
  const ms = isTime ? Date.parse(node.text) : Number.NaN
  if (!Number.isNaN(ms)) return ms
  throw bad(node.at, `${name} must be a time in UTC such as 2026-12-18T20:00:00Z`)
}

/** Strings may contain templates: operators are trusted like playbook authors. */
export function readVars(node: YamlNode, what: string): Record<string, Plain> {
  const entries = entriesOf(node, what).map(({ key, value }): [string, Plain] => {
    if (!/^[A-Za-z_]\w*$/.test(key.text) || typeof key.value !== 'string') {
      throw bad(
        key.at,
        `"${key.text}" is not a valid variable name`,
        'letters, digits and underscores',
      )
    }
    if (key.text.startsWith('ansible_')) {
      const hint = 'the agents decide how to connect to members, and as which user'
      throw bad(key.at, `${key.text} cannot be set here`, hint)
    }
    return [key.text, readPlain(value)]
  })
  return Object.fromEntries(entries)
}

/** Accepts only JSON values, so that every reader on every member gets the same value. */
function readPlain(node: YamlNode): Plain {
  if (node.kind === 'sequence') return node.items.map(readPlain)
  if (node.kind === 'mapping') {
    const entries = node.entries.map(({ key, value }): [string, Plain] => {
      if (typeof key.value === 'string') return [key.value, readPlain(value)]
      throw bad(key.at, `the key ${key.text} is not read as a string`, 'quote it')
    })
    return Object.fromEntries(entries)
  }
  const { value, tag } = node
  if (tag === '!vault' || tag === '!unsafe') {
    throw bad(node.at, `${tag} has no meaning here`, 'every member reads this document as it is')
  }
  const isPlain = value === null || typeof value === 'boolean' || typeof value === 'string'
  if (isPlain || (typeof value === 'number' && Number.isFinite(value))) return value
  throw bad(node.at, `${node.text} is a value that JSON does not have`, 'quote it')
}
