// The agent's settings, /etc/cluster-os/agent.yml. Every setting is optional and validated, and an
// error gives its location in the file.
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { ClusterError, type Position } from '../../shared/errors.ts'
import { fileKind, readText } from '../../shared/sys/files.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import type { YamlNode } from '../../shared/yaml/node.ts'
import { parseYaml } from '../../shared/yaml/parse.ts'
import { GATE_FOLDER } from '../gate/sshd-config.ts'
import { IDENTITY_FOLDER, STATE_FOLDER } from '../identity/files/node-store.ts'
import { type Address, isUnicast, makeAddress, parseAddress } from '../protocol/encoding/address.ts'
import { MAX_ROLES } from '../protocol/encoding/codec.ts'
import { isRole, MAX_ROLE_BYTES } from '../protocol/encoding/text.ts'
import { AGENT_SOCKET } from './live-inventory.ts'

/** It exists from `cluster-os maintenance NODE` until `--end`. */
export const MAINTENANCE_FILE = '/var/lib/cluster-os/maintenance'
export const SETTINGS_FILE = '/etc/cluster-os/agent.yml'
export const PORT = 4665

export interface AgentSettings {
  /** The UDP port for gossip. */
  readonly port: number
  /** Listen on this address only; all when undefined. */
  readonly address: string | undefined
  /** The interfaces to use. If empty, all except those of containers, tunnels and VPNs. */
  readonly interfaces: readonly string[]
  readonly advertise: readonly Address[]
  readonly hints: readonly Address[]
  readonly roles: readonly string[]
  readonly labels: Readonly<Record<string, string>>
  /** Loopback port of metrics; none when undefined. */
  readonly metricsPort: number | undefined
  readonly identity: string
  readonly state: string
  readonly socket: string
  readonly seed: string
  /** Whether the agent sets up its tunnels to members automatically. */
  readonly mesh: boolean
  /** The gate's TCP port on the mesh. */
  readonly gatePort: number
  /** The folder for the gate's sshd files and socket. */
  readonly gate: string
  /** The folder of the blob store. */
  readonly blobs: string
  /** The size limit of the blob store. */
  readonly blobsMib: number
}

/** Where each role records what it has done on this machine. package/watch reads it too. */
export const roleHistoryFolder = ({ state }: Pick<AgentSettings, 'state'>): string =>
  join(state, '../roles')

type Reader<T> = (node: YamlNode, name: string) => T

const DEFAULTS: AgentSettings = {
  port: PORT,
  address: undefined,
  interfaces: [],
  advertise: [],
  hints: [],
  roles: [],
  labels: {},
  metricsPort: undefined,
  identity: IDENTITY_FOLDER,
  state: STATE_FOLDER,
  socket: AGENT_SOCKET,
  seed: '/etc/cluster-os/seed.yml',
  mesh: true,
  gatePort: PORT,
  gate: GATE_FOLDER,
  blobs: '/var/lib/cluster-os/blobs',
  blobsMib: 8192,
}

const text: Reader<string> = (node, name) => {
  if (node.kind !== 'scalar' || node.text === '') throw bad(node.at, `${name} must be a string`)
  return node.text
}

const path: Reader<string> = (node, name) => {
  const value = text(node, name)
  if (!value.startsWith('/')) throw bad(node.at, `${name} must be an absolute path`)
  return value
}

const port: Reader<number> = (node, name) => {
  const value = Number(text(node, name))
  if (Number.isInteger(value) && value >= 1 && value <= 65_535) return value
  throw bad(node.at, `${name} must be a number from 1 to 65535`)
}

const MAX_BLOBS_MIB = 2 ** 24

const mebibytes: Reader<number> = (node, name) => {
  const value = Number(text(node, name))
  if (Number.isInteger(value) && value >= 1 && value <= MAX_BLOBS_MIB) return value
  throw bad(node.at, `${name} must be a number of MiB from 1 to ${MAX_BLOBS_MIB}`)
}

function yesOrNo(node: YamlNode, name: string): boolean {
  if (node.kind === 'scalar' && typeof node.value === 'boolean') return node.value
  throw bad(node.at, `${name} must be yes or no`)
}

function listOf<T>(item: Reader<T>): Reader<T[]> {
  return (node, name) => {
    if (node.kind === 'scalar' && node.value === null) return []
    if (node.kind !== 'sequence') throw bad(node.at, `${name} must be a list`)
    return node.items.map((one) => item(one, `an item of ${name}`))
  }
}

const address: Reader<Address> = (node, name) => {
  const value = text(node, name)
  const bare = /^\[.*\]$|^[0-9.]+$/.test(value)
  const parsed = parseAddress(bare ? `${value}:${PORT}` : value)
  if (parsed !== undefined) return parsed
  throw bad(node.at, `${name} must be an address such as 10.0.0.1:${PORT} or [fd00::1]:${PORT}`)
}

const role: Reader<string> = (node, name) => {
  const value = text(node, name)
  if (isRole(value)) return value
  throw bad(
    node.at,
    `${name} must be lowercase letters, digits and dashes, at most ${MAX_ROLE_BYTES}`,
  )
}

/** With length prefixes, the names fit in a 255-byte field and leave room in the record. */
const MAX_ROLES_CHARACTERS = 200

const roles: Reader<string[]> = (node, name) => {
  const named = listOf(role)(node, name)
  const different = [...new Set(named)]
  if (different.length > MAX_ROLES)
    throw bad(node.at, `${name} may have at most ${MAX_ROLES} entries`)
  if (different.join('').length <= MAX_ROLES_CHARACTERS) return different
  throw bad(node.at, `${name} have at most ${MAX_ROLES_CHARACTERS} characters together`)
}

/** Does not check that the machine has the address, because its interface may not be up yet. */
const listening: Reader<string> = (node, name) => {
  const made = makeAddress(text(node, name), PORT)
  if (made !== undefined && isUnicast(made)) return made.host
  throw bad(node.at, `${name} must be an address of this machine without a port, such as 10.0.0.1`)
}

const MAX_LABELS = 64
/** Other nodes drop longer values (parse-details.ts). */
const MAX_LABEL_CHARACTERS = 256
/** Half the size limit of the details. The other half is for the machine's own data. */
const MAX_LABELS_BYTES = 8192

const labels: Reader<Record<string, string>> = (node, name) => {
  if (node.kind === 'scalar' && node.value === null) return {}
  if (node.kind !== 'mapping') throw bad(node.at, `${name} must be a mapping`)
  if (node.entries.length > MAX_LABELS)
    throw bad(node.at, `${name} may have at most ${MAX_LABELS} entries`)
  const entries = node.entries.map(({ key, value }): [string, string] => {
    if (!/^[a-z][a-z0-9_]{0,62}$/.test(key.text)) {
      throw bad(key.at, 'the name of a label is lowercase letters, digits and underscores')
    }
    const words = text(value, `label ${key.text}`)
    if (words.length <= MAX_LABEL_CHARACTERS) return [key.text, words]
    throw bad(value.at, `label ${key.text} has more than ${MAX_LABEL_CHARACTERS} characters`)
  })
  const read = Object.fromEntries(entries)
  if (Buffer.byteLength(JSON.stringify(read)) <= MAX_LABELS_BYTES) return read
  throw bad(node.at, `${name} have more than ${MAX_LABELS_BYTES} bytes together`)
}

const READERS: { [K in keyof AgentSettings]: Reader<AgentSettings[K]> } = {
  port,
  address: listening,
  interfaces: listOf(text),
  advertise: listOf(address),
  hints: listOf(address),
  roles,
  labels,
  metricsPort: port,
  identity: path,
  state: path,
  socket: path,
  seed: path,
  mesh: yesOrNo,
  gatePort: port,
  gate: path,
  blobs: path,
  blobsMib: mebibytes,
}

/** Maps the file's snake_case keys, such as `metrics_port`, to field names. */
const NAMES = new Map(
  Object.keys(READERS).map((name) => [
    name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
    name as keyof AgentSettings,
  ]),
)

/** The settings that take effect on reload. */
const AT_ONCE: readonly string[] = ['roles', 'labels', 'interfaces', 'advertise']

/** The names of the changed settings that take effect only after a restart. */
export function waiting(running: AgentSettings, read: AgentSettings): string[] {
  const changed = [...NAMES].filter(([, name]) => !isDeepStrictEqual(running[name], read[name]))
  return changed.map(([name]) => name).filter((name) => !AT_ONCE.includes(name))
}

/** Returns the defaults if the file is missing. Throws SETTINGS with the location of an error. */
export function readSettings(file = SETTINGS_FILE): AgentSettings {
  if (fileKind(file) === undefined) return DEFAULTS
  const [root, second] = parseYaml(readText(file), file)
  if (second !== undefined) throw bad(second.at, 'settings are one document')
  if (root === undefined || (root.kind === 'scalar' && root.value === null)) return DEFAULTS
  if (root.kind !== 'mapping') throw bad(root.at, 'settings must be a mapping')
  const settings: Partial<Record<keyof AgentSettings, unknown>> = {}
  for (const { key, value } of root.entries) {
    const name = NAMES.get(key.text)
    if (name === undefined) {
      const close = nearest(key.text, [...NAMES.keys()])
      throw bad(key.at, `there is no setting ${key.text}`, close)
    }
    settings[name] = READERS[name](value, key.text)
  }
  return { ...DEFAULTS, ...(settings as Partial<AgentSettings>) }
}

/** Where an agent with these settings listens for commands. */
export function socketOf(file = SETTINGS_FILE): string {
  return runningSettings(file).socket
}

/** Falls back on the defaults if the file is invalid: the best guess for a running agent. */
export function runningSettings(file = SETTINGS_FILE): AgentSettings {
  try {
    return readSettings(file)
  } catch (error) {
    if (error instanceof ClusterError) return DEFAULTS
    throw error
  }
}

/** Runs `act`, and adds the setting's name to any ClusterError that it throws. */
export async function bySetting<T>(name: string, act: () => Promise<T>): Promise<T> {
  try {
    return await act()
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    const { code, message, hint, cause } = error
    throw new ClusterError(code, `${message} (setting ${name})`, { hint, cause })
  }
}

function bad(where: Position, message: string, close?: string): ClusterError {
  const hint = close === undefined ? 'see docs/operate/nodes.md' : `did you mean ${close}?`
  return new ClusterError('SETTINGS', message, { where, hint })
}
