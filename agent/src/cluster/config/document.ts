// The desired state of a cluster: a document of an operator that says which roles there are and
// with which variables; all of it optional. Its words: docs/cluster/configuration.md. Not here: who
// signed it and how members get it (active-config.ts), and bundles.
import { ClusterError, type Position } from '../../shared/errors.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import type { Plain } from '../../shared/value/plain-json.ts'
import type { MappingEntry, ScalarNode, YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { DOCUMENT_MOST_BYTES } from '../protocol/config.ts'
import { TENURES_MOST } from '../protocol/election.ts'
import { BUILT_IN } from '../services/builtin-roles.ts'

export interface DesiredRole {
  readonly name: string
  /** SHA-256 of its signed bundle, in hexadecimal digits; undefined for a role that is built in. */
  readonly bundle: string | undefined
  /** No bundle of a lower version may be activated any more. */
  readonly floor: string | undefined
  readonly isOff: boolean
  /** Its coordinator rests until then, in milliseconds since 1970. */
  readonly pausedUntilMs: number | undefined
  readonly vars: Readonly<Record<string, unknown>>
}

export interface Desired {
  /** Roles that are built in are always among them. */
  readonly roles: ReadonlyMap<string, DesiredRole>
  /** For the playbook of every role. */
  readonly vars: Readonly<Record<string, unknown>>
}

/** One node may coordinate all of them, besides the voters. */
const ROLES_MOST = TENURES_MOST - 1

const builtIn = new Map(BUILT_IN.map(({ name }) => [name, makeRole(name, {})]))

/** Of a cluster that nobody has configured, and what an empty document says. */
export const NOTHING_DESIRED: Desired = { roles: builtIn, vars: {} }

function makeRole(name: string, said: Partial<DesiredRole>): DesiredRole {
  const nothing = { bundle: undefined, floor: undefined, pausedUntilMs: undefined, vars: {} }
  return { name, ...nothing, isOff: false, ...said }
}

/** Throws YAML_SYNTAX or DESIRED at the place of a mistake. */
export function parseDesired(text: string, file: string): Desired {
  const start = { file, line: 1, column: 1 }
  if (Buffer.byteLength(text) > DOCUMENT_MOST_BYTES) {
    const hint = 'what is large belongs into the bundle of its role'
    throw bad(start, `the document has more than ${DOCUMENT_MOST_BYTES / 1024} KiB`, hint)
  }
  const [root, second] = parseYaml(text, file)
  if (second !== undefined) throw bad(second.at, 'desired state is one document')
  const said = readKeys(root, 'the document', { roles: readRoles, vars: readVars })
  return {
    roles: new Map([...builtIn, ...(said.roles ?? [])]),
    vars: said.vars ?? {},
  }
}

function readRoles(node: YamlNode): [string, DesiredRole][] {
  const entries = entriesOf(node, 'roles')
  const roles = entries.map(({ key, value }) => readRole(key, value))
  const said = new Map(roles.map((role) => [role.name, role]))
  let count = [...builtIn.keys()].filter((name) => !said.has(name)).length
  for (const [at, { isOff }] of roles.entries()) {
    if (!isOff && ++count > ROLES_MOST) {
      const place = entries[at]?.key.at ?? node.at
      throw bad(place, `at most ${ROLES_MOST} roles can be on`, 'a role may have many plays')
    }
  }
  return [...said]
}

function readRole(key: ScalarNode, node: YamlNode): DesiredRole {
  const name = key.text
  if (!/^[a-z][a-z0-9-]{0,31}$/.test(name)) {
    const hint = 'lowercase letters, digits and dashes, at most 32'
    throw bad(key.at, `"${name}" is no name of a role`, hint)
  }
  const said = readKeys(node, name, {
    bundle: matching(/^[0-9a-f]{64}$/, 'the SHA-256 of a bundle: 64 lowercase hexadecimal digits'),
    floor: matching(/^\d{1,9}\.\d{1,9}\.\d{1,9}$/, 'a version such as 1.2.0'),
    state: matching(/^(?:on|off)$/, 'on or off'),
    paused: readTime,
    vars: readVars,
  })
  const { state, paused: pausedUntilMs, ...rest } = said
  const isBuiltIn = builtIn.has(name)
  if (isBuiltIn !== (said.bundle === undefined)) {
    if (isBuiltIn) throw bad(key.at, `${name} is built in and takes no bundle`)
    const close = nearest(name, builtIn.keys())
    const hint = close === undefined ? 'cluster-os bundle makes one' : `did you mean ${close}?`
    throw bad(key.at, `${name} is not built in and needs a bundle`, hint)
  }
  if (isBuiltIn && said.floor !== undefined) {
    throw bad(key.at, `${name} is built in and has no floor: its version is that of the package`)
  }
  return makeRole(name, { ...rest, pausedUntilMs, isOff: state === 'off' })
}

/** In one spelling, to the second. */
function readTime(node: YamlNode, name: string): number {
  const isTime = node.kind === 'scalar' && /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/.test(node.text)
  const ms = isTime ? Date.parse(node.text) : Number.NaN
  if (!Number.isNaN(ms)) return ms
  throw bad(node.at, `${name} is a time in UTC such as 2026-12-18T20:00:00Z`)
}

/** By its text: `1.10` and sixty-four digits would be numbers, and `off` a boolean. */
function matching(pattern: RegExp, shape: string): (node: YamlNode, name: string) => string {
  return (node, name) => {
    if (node.kind === 'scalar' && pattern.test(node.text)) return node.text
    throw bad(node.at, `${name} is ${shape}`)
  }
}

/** Texts may hold templates: an operator is an author, and their playbook renders them. */
function readVars(node: YamlNode, what: string): Record<string, Plain> {
  const entries = entriesOf(node, what).map(({ key, value }): [string, Plain] => {
    if (!/^[A-Za-z_]\w*$/.test(key.text) || typeof key.value !== 'string') {
      throw bad(key.at, `"${key.text}" is no name of a variable`, 'letters, digits and underscores')
    }
    if (key.text.startsWith('ansible_')) {
      const hint = 'how members are reached, and as whom, is settled by the agents'
      throw bad(key.at, `${key.text} cannot be set here`, hint)
    }
    return [key.text, readPlain(value)]
  })
  return Object.fromEntries(entries)
}

/** What JSON can say: the same at every member, whatever reads it. */
function readPlain(node: YamlNode): Plain {
  if (node.kind === 'sequence') return node.items.map(readPlain)
  if (node.kind === 'mapping') {
    const entries = node.entries.map(({ key, value }): [string, Plain] => {
      if (typeof key.value === 'string') return [key.value, readPlain(value)]
      throw bad(key.at, `the key ${key.text} is not read as a text`, 'quote it')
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

type Readers = Readonly<Record<string, (node: YamlNode, name: string) => unknown>>
type Said<R extends Readers> = { readonly [K in keyof R]?: ReturnType<R[K]> }

function readKeys<R extends Readers>(
  node: YamlNode | undefined,
  what: string,
  readers: R,
): Said<R> {
  const said = entriesOf(node, what).map(({ key, value }): [string, unknown] => {
    const read = Object.hasOwn(readers, key.text) ? readers[key.text] : undefined
    if (read !== undefined) return [key.text, read(value, key.text)]
    const names = Object.keys(readers)
    const close = nearest(key.text, names)
    const hint = close === undefined ? `it has ${names.join(', ')}` : `did you mean ${close}?`
    throw bad(key.at, `${what} cannot have "${key.text}"`, hint)
  })
  return Object.fromEntries(said) as Said<R>
}

/** Nothing has no entries. */
function entriesOf(node: YamlNode | undefined, what: string): readonly MappingEntry[] {
  if (node === undefined || (node.kind === 'scalar' && node.value === null)) return []
  if (node.kind === 'mapping') return node.entries
  throw bad(node.at, `${what} has names with values`)
}

function bad(
  where: Position,
  message: string,
  hint = 'see docs/cluster/configuration.md',
): ClusterError {
  return new ClusterError('DESIRED', message, { where, hint })
}
