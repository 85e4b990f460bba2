// The digest of a play's inputs: the bundle's files, the inventory and the variables. Coordinator
// and member each compute it from their own view, and the member runs the play only if the two
// match. No tasks are sent over the network.
import { join } from 'node:path'
import { hostLayers, type Inventory, type VarLayer } from '../../engine/inventory/inventory.ts'
import { digestOf } from '../../engine/journal/journal.ts'
import { fileKind, listFolder, readFile } from '../../shared/sys/files.ts'
import { toExact } from '../../shared/value/lossless-json.ts'
import type { Value } from '../../shared/value/value.ts'
import { SHARED_FOLDER } from '../services/builtin-roles.ts'
import type { ApplyEvent } from './reports/member-report.ts'

const THIS_NODE = 'this_node'

/**
 * Left out of every digest. Members need not agree on the service addresses. This list must stay
 * as the previous release has it, as its members compute the same digest during an upgrade.
 */
const UNCOMPARED = ['cluster_os_ipv4', 'cluster_os_service_addresses']

/**
 * The inventory in a form that is the same on all nodes. `this_node` contains every member, because
 * a role's play for that group runs on each of them.
 */
export function fromEverywhere(inventory: Inventory): Inventory {
  const group = inventory.groups.get(THIS_NODE)
  if (group === undefined) return inventory
  const hosts = [...inventory.hosts].map(([name, host]) => {
    const others = host.groups.filter((each) => each !== THIS_NODE && each !== 'ungrouped')
    return [name, { ...host, groups: [...others, THIS_NODE] }] as const
  })
  const groups = new Map(inventory.groups)
  groups.set(THIS_NODE, { ...group, hosts: [...inventory.hosts.keys()] })
  const ungrouped = groups.get('ungrouped')
  if (ungrouped !== undefined) groups.set('ungrouped', { ...ungrouped, hosts: [] })
  return { ...inventory, hosts: new Map(hosts), groups }
}

export interface DigestInputs {
  /** SHA-256 of the role's files, whether from a bundle or from the package. */
  readonly bundle: string
  /** The configuration's variables, as arguments of -e. */
  readonly vars: readonly string[]
  readonly inventory: Inventory
}

/** A digest in hexadecimal digits. */
export function inputDigestOf(basis: DigestInputs): string {
  // Sorted, because each agent lists itself first.
  return digestWith(basis, [...basis.inventory.hosts.keys()].toSorted(), UNCOMPARED)
}

/** The digest of one host's own inputs. Other members joining or leaving do not change it. */
export function localInputDigestOf(basis: DigestInputs, host: string): string {
  return digestWith(basis, [host], ['cluster_os_peers', ...UNCOMPARED])
}

function digestWith(
  { bundle, vars, inventory }: DigestInputs,
  hosts: readonly string[],
  without: readonly string[],
): string {
  const everywhere = fromEverywhere(inventory)
  const lines = hosts.map((name) => {
    const layers = hostLayers(everywhere, name).map((layer) => textOf(layer, without))
    return JSON.stringify([name, everywhere.hosts.get(name)?.groups, layers])
  })
  return digestOf([bundle, JSON.stringify(vars), ...lines].join('\n'))
}

function textOf({ name, vars }: VarLayer, without: readonly string[]): string {
  const told = [...vars].filter(([key]) => !without.includes(key))
  const values = new Map<Value, Value>(told.map(([key, { value }]) => [key, value]))
  return `${name} ${JSON.stringify(toExact(values))}`
}

/** The refusal of a member whose digest is not the coordinator's. */
export function differs(here: string, there: string): ApplyEvent {
  const digests = `${here.slice(0, 12)} here, ${there.slice(0, 12)} at the coordinator`
  return { event: 'refused', reason: 'differs', message: `another view of the cluster: ${digests}` }
}

/** The digest of the variables as one more argument of -e; empty if there are no variables. */
export function dataWords(data: Readonly<Record<string, unknown>> = {}): string[] {
  if (Object.keys(data).length === 0) return []
  return [JSON.stringify({ cluster_os_inputs: digestOf(JSON.stringify(data)) })]
}

/** The digest of the names and contents of all files below a folder. */
export function folderDigest(folder: string): string {
  return digestOf(filesIn(folder, '').join('\n'))
}

let builtIn: string | undefined

/** That of the package's roles and playbooks, when this process first asked. */
export const builtInDigest = (): string => (builtIn ??= folderDigest(SHARED_FOLDER))

/**
 * What a node publishes of its package. Nodes with other roles refuse each other's rounds, so
 * `isUpgrading` must hold for them even if their programs are the same.
 */
export const packageDigest = (program: string, roles = builtInDigest()): Uint8Array =>
  Buffer.from(digestOf(`${program} ${roles}`), 'hex')

function filesIn(folder: string, below: string): string[] {
  return listFolder(join(folder, below))
    .toSorted()
    .flatMap((name) => {
      const path = join(below, name)
      const isFolder = fileKind(join(folder, path)) === 'folder'
      return isFolder
        ? filesIn(folder, path)
        : [`${path} ${digestOf(readFile(join(folder, path)))}`]
    })
}
