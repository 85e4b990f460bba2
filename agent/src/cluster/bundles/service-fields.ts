// Reads the keys of role.yml that describe a service (cluster/services/service-keys.ts).
import { durationMs } from '../../shared/text/duration.ts'
import {
  type FieldReader,
  Fields,
  type FileKind,
  listOf,
  plainText,
} from '../identity/strict-yaml.ts'
import {
  type CommandSpec,
  DEFAULT_FAILOVER_MS,
  FAILOVER_AFTER,
  failoverAfterMs,
  GROUP_NAME,
  type LeaderSpec,
  type PortRange,
  parsePorts,
  type ReplacementSpec,
  SECRET_NAME,
  type SecretSpec,
  type SelftestSpec,
  type ServersSpec,
  type ServiceSpec,
} from '../services/service-keys.ts'
import { isPath } from './archive.ts'

const LEADER_KEYS = [
  'leader_group',
  'leader_ready',
  'leader_role',
  'failover_after',
  'start_timeout',
  'address',
  'state',
]

export const SERVICE_KEYS = [
  'after',
  'leader_units',
  ...LEADER_KEYS,
  'controller',
  'controller_unit',
  'servers',
  'follows',
  'selftest',
  'commands',
  'secrets',
  'after_revoke',
  'ready',
  'publish',
  'recheck_on',
  'receipts',
  'early',
  'rerun_on_publish',
  'rerun_on_roles',
  'drain',
  'hooks',
  'opt_in',
  'remove',
  'node_role',
  'published_roles',
  'strict_serial',
  'users',
  'lan_ports',
  'mesh_ports',
]

const MAX_ITEMS = 16

export const path: FieldReader<string> = (node, fail) => {
  const text = plainText(node, fail)
  if (isPath(text)) return text
  throw fail('is not the path of a file in the folder')
}

export const yesOrNo: FieldReader<boolean> = (node, fail) => {
  if (node.kind === 'scalar' && typeof node.value === 'boolean') return node.value
  throw fail('must be true or false')
}

function matching<T extends string = string>(pattern: RegExp, shape: string): FieldReader<T> {
  return (node, fail) => {
    const text = plainText(node, fail)
    if (pattern.test(text)) return text as T
    throw fail(`takes ${shape}`)
  }
}

const role = matching(/^[a-z][a-z0-9-]{0,31}$/, 'the name of a role')
const group = matching(GROUP_NAME, 'the name of a group')
const unit = matching(/^\w[\w:.@-]{0,200}$/, 'names of systemd units')
/** A restore empties the folder, so it must not be a top-level one such as /etc. */
const folder = matching(
  /^(?!\/(?:var|usr)\/[\w.-]+$)(?:\/\w[\w.-]*){2,}$/,
  'absolute paths of folders that belong to the service alone, such as /var/lib/NAME',
)
const serviceOrPath = matching(
  /^(?:\w[\w:.@-]{0,200}\.service|\/\P{Cc}{1,400})$/u,
  'absolute paths, and names of units such as NAME.service',
)

const failover: FieldReader<number> = (node, fail) => {
  const ms = failoverAfterMs(plainText(node, fail))
  if (ms !== undefined) return ms
  throw fail(`must be ${FAILOVER_AFTER}`)
}

const ports: FieldReader<PortRange> = (node, fail) => {
  const range = parsePorts(plainText(node, fail))
  if (range !== undefined) return range
  throw fail('takes ports such as 8080/tcp or 60000-61000/udp')
}

function usersOf(fields: Fields): FieldReader<Pick<ServiceSpec, 'hasUsers' | 'followsUsers'>> {
  return (node, fail) => {
    const value = node.kind === 'scalar' ? node.value : undefined
    if (typeof value === 'boolean') return { hasUsers: value }
    if (value !== 'controller') throw fail('must be true, false or controller')
    if (!fields.maybe('controller', path) || !fields.maybe('receipts', yesOrNo)) {
      throw fail('can be controller only with a controller and receipts')
    }
    return { hasUsers: true, followsUsers: true }
  }
}

/** `{ [key]: value }`, or nothing for undefined. */
function some<K extends string, T>(key: K, value: T | undefined): { [P in K]?: T } {
  return value === undefined ? {} : ({ [key]: value } as { [P in K]: T })
}

/** Undefined where the file has none of SERVICE_KEYS. */
export function readService(fields: Fields, kind: FileKind, name: string): ServiceSpec | undefined {
  if (!SERVICE_KEYS.some((key) => fields.maybe(key, () => true))) return undefined
  const after = fields.maybe('after', listOf(MAX_ITEMS, role)) ?? []
  if (after.includes(name)) throw fields.fail('after', `${name} cannot come after itself`)
  return {
    after,
    secrets: fields.maybe('secrets', secretsOf(kind)) ?? {},
    hasUsers: false,
    ...fields.maybe('users', usersOf(fields)),
    ...some('afterRevoke', fields.maybe('after_revoke', listOf(MAX_ITEMS, replacementOf(kind)))),
    ...some('leader', readLeader(fields)),
    ...readController(fields, kind),
    ...some('commands', fields.maybe('commands', commandsOf(kind))),
    ...some('selftest', fields.maybe('selftest', selftestOf(kind))),
    ...some('ready', fields.maybe('ready', path)),
    ...some('publish', fields.maybe('publish', path)),
    ...some('recheckOn', fields.maybe('recheck_on', listOf(MAX_ITEMS, serviceOrPath))),
    ...some('hasReceipts', fields.maybe('receipts', yesOrNo)),
    ...some('isEarly', fields.maybe('early', yesOrNo)),
    ...some('isRerunOnRoles', fields.maybe('rerun_on_roles', yesOrNo)),
    ...some('isRerunOnPublish', fields.maybe('rerun_on_publish', yesOrNo)),
    ...some('drain', fields.maybe('drain', path)),
    ...some('hooks', fields.maybe('hooks', hooks)),
    ...some('isOptIn', fields.maybe('opt_in', yesOrNo)),
    ...some('remove', fields.maybe('remove', path)),
    ...some('nodeRole', fields.maybe('node_role', role)),
    ...some('publishedRoles', fields.maybe('published_roles', listOf(MAX_ITEMS, role))),
    ...some('lanPorts', fields.maybe('lan_ports', listOf(MAX_ITEMS, ports))),
    ...some('meshPorts', fields.maybe('mesh_ports', listOf(MAX_ITEMS, ports))),
    ...some('isSerialStrict', fields.maybe('strict_serial', yesOrNo)),
  }
}

function readController(fields: Fields, kind: FileKind): Partial<ServiceSpec> {
  const controller = fields.maybe('controller', path)
  const firstOf = (...keys: string[]) => keys.find((key) => fields.maybe(key, () => true))
  if (controller === undefined) {
    const stray = firstOf('controller_unit', 'servers', 'follows')
    if (stray === undefined) return {}
    throw fields.fail(stray, `${stray} needs controller`)
  }
  const clash = firstOf('ready', 'publish', 'recheck_on', 'strict_serial')
  if (clash !== undefined) {
    throw fields.fail(clash, `${clash} cannot be combined with controller`, {
      hint: 'the controller reports readiness and values, and servers orders restarts',
    })
  }
  const variable = matching(/^[A-Za-z_]\w*$/, 'the names of variables')
  const follows = fields.maybe('follows', listOf(MAX_ITEMS, variable))
  if (follows !== undefined && !fields.maybe('receipts', yesOrNo))
    throw fields.fail('follows', 'follows needs receipts')
  const service = matching(/^\w[\w.-]{0,200}\.service$/, 'the name of a unit, NAME.service')
  return {
    controller,
    isRerunOnPublish: false,
    ...some('controllerUnit', fields.maybe('controller_unit', service)),
    ...some('servers', fields.maybe('servers', serversOf(kind))),
    ...some('follows', follows),
  }
}

const count = matching(/^[1-9]\d?$/, 'numbers from 1 to 99')
const ascending: FieldReader<number[]> = (node, fail) => {
  const counts = listOf(MAX_ITEMS, count)(node, fail).map(Number)
  if (counts.length > 0 && counts.every((each, at) => each > (counts[at - 1] ?? 0))) return counts
  throw fail('must be ascending numbers, such as [1, 3, 5]')
}

const duration: FieldReader<number> = (node, fail) => {
  const ms = durationMs(plainText(node, fail)) ?? 0
  if (ms >= 10_000) return ms
  throw fail('must be a time of at least 10s, such as 10m')
}

function serversOf(kind: FileKind): FieldReader<ServersSpec> {
  const own = { ...kind, what: 'server set', names: ['sizes', 'min_nodes', 'replace_after'] }
  return (node) => {
    const fields = new Fields(node, own)
    const sizes = fields.get('sizes', ascending)
    const minNodes = fields.maybe('min_nodes', ascending) ?? sizes
    if (minNodes.length !== sizes.length) {
      throw fields.fail('min_nodes', 'min_nodes must have one number for each of sizes')
    }
    return {
      sizes: sizes.map((size, at) => ({ size, minNodes: minNodes[at] ?? size })),
      replaceAfterMs: fields.maybe('replace_after', duration) ?? 600_000,
    }
  }
}

function selftestOf(kind: FileKind): FieldReader<SelftestSpec> {
  const own = { ...kind, what: 'self-test', names: ['program', 'rows', 'timeout'] }
  const row = matching(/^\P{Cc}{1,40}$/u, 'names of at most 40 characters')
  return (node) => {
    const fields = new Fields(node, own)
    return {
      program: fields.maybe('program', path) ?? 'selftest',
      rows: fields.get('rows', listOf(MAX_ITEMS, row)),
      timeoutMs: fields.maybe('timeout', failover) ?? 20 * 60_000,
    }
  }
}

function pairsOf<T>(keys: FieldReader<string>, values: FieldReader<T>): FieldReader<[string, T][]> {
  return (node, fail) => {
    if (node.kind !== 'mapping') throw fail('must be a mapping')
    return node.entries.map(({ key, value }) => [keys(key, fail), values(value, fail)])
  }
}

const verb = matching(/^[a-z][a-z0-9-]{0,31}$/, 'names of lowercase letters, digits and dashes')

const line = matching(/^\P{Cc}+$/u, 'one line of text')

const hooks: FieldReader<Record<string, string>> = (node, fail) =>
  Object.fromEntries(pairsOf(verb, path)(node, fail))

function commandsOf(kind: FileKind): FieldReader<CommandSpec[]> {
  const names = ['about', 'program', 'bundled', 'waits', 'usage', 'actions', 'options', 'examples']
  const usage = matching(/^(?:\[\w+\] )*\[(?:\.{3})?\w+\]$/, 'words such as "[name] [...files]"')
  const flag = matching(
    /^--(?!(?:via|via-options|cluster|help|version)(?: |$))[a-z][a-z0-9-]+(?: <[\w=-]+>)?$/,
    '--NAME or --NAME <value>, other than --via, --via-options, --cluster, --help and --version',
  )
  const place = matching<'node' | 'operator'>(/^(?:node|operator)$/, 'node or operator')
  const entries = pairsOf(verb, (node) => new Fields(node, { ...kind, what: 'command', names }))
  return (node, fail) =>
    entries(node, fail).map(([name, fields]) => {
      const bundled = fields.maybe('bundled', place)
      const actions = fields.maybe('actions', pairsOf(line, line)) ?? []
      return {
        name,
        about: fields.get('about', line),
        ...(bundled
          ? { bundled }
          : { program: fields.maybe('program', path) ?? `commands/${name}` }),
        ...some('waits', fields.maybe('waits', yesOrNo)),
        usage: fields.maybe('usage', usage) ?? (actions.length > 0 ? '[action] [...words]' : ''),
        actions,
        verbs: actions.map(([form]) => form.replace(/ .*/, '')),
        options: fields.maybe('options', pairsOf(flag, line)) ?? [],
        examples: fields.maybe('examples', listOf(MAX_ITEMS, line)) ?? [],
      }
    })
}

function readLeader(fields: Fields): LeaderSpec | undefined {
  const units = fields.maybe('leader_units', listOf(MAX_ITEMS, unit)) ?? []
  if (units.length === 0) {
    const stray = LEADER_KEYS.find((key) => fields.maybe(key, () => true))
    if (stray === undefined) return undefined
    throw fields.fail(stray, `${stray} needs leader_units`, {
      hint: 'name the systemd units that run on the leader: leader_units: [NAME.service]',
    })
  }
  return {
    units,
    failoverAfterMs: fields.maybe('failover_after', failover) ?? DEFAULT_FAILOVER_MS,
    hasAddress: fields.maybe('address', yesOrNo) ?? false,
    state: fields.maybe('state', listOf(MAX_ITEMS, folder)) ?? [],
    ...some('startTimeoutMs', fields.maybe('start_timeout', failover)),
    ...some('group', fields.maybe('leader_group', group)),
    ...some('ready', fields.maybe('leader_ready', path)),
    ...some('nodeRole', fields.maybe('leader_role', role)),
  }
}

function replacementOf(kind: FileKind): FieldReader<ReplacementSpec> {
  const own = { ...kind, what: 'replacement', names: ['about', 'command', 'secrets'] }
  const names = listOf(MAX_ITEMS, matching(SECRET_NAME, 'names of secrets'))
  return (node) => {
    const fields = new Fields(node, own)
    const secrets = fields.maybe('secrets', names) ?? []
    return { about: fields.get('about', line), command: fields.get('command', line), secrets }
  }
}

function secretsOf(kind: FileKind): FieldReader<Record<string, SecretSpec>> {
  const own = { ...kind, what: 'secret', names: ['for', 'kind', 'rotate'] }
  const kinds = matching<SecretSpec['kind']>(/^(?:hex|base64)$/, 'hex or base64')
  const rotations = matching<SecretSpec['rotate']>(/^(?:on-revoke|never)$/, 'on-revoke or never')
  return (node, fail) => {
    if (node.kind !== 'mapping' || node.entries.length > MAX_ITEMS) {
      throw fail(`must be a mapping of at most ${MAX_ITEMS} names`, 'write secrets: {key: {}}')
    }
    const entries = node.entries.map(({ key, value }): [string, SecretSpec] => {
      if (!SECRET_NAME.test(key.text)) {
        throw fail('takes names of lowercase letters, digits and underscores', undefined, key.at)
      }
      const fields =
        value.kind === 'scalar' && value.value === null ? undefined : new Fields(value, own)
      const spec = {
        kind: fields?.maybe('kind', kinds) ?? 'hex',
        rotate: fields?.maybe('rotate', rotations) ?? 'on-revoke',
        ...some('group', fields?.maybe('for', group)),
      }
      return [key.text, spec]
    })
    return Object.fromEntries(entries)
  }
}
