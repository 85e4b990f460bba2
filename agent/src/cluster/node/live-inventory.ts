// The live inventory, `-i cluster`, read from the agent's socket. Present members become hosts.
// Roles, capabilities and labels become groups, even if empty. All values come from other nodes, so
// they are validated and never evaluated as templates.

import type { Draft } from '../../engine/inventory/builder.ts'
import { ClusterError, type Position } from '../../shared/errors.ts'
import { askUnix, SILENCE_MS } from '../../shared/net/unix.ts'
import { fromPlain } from '../../shared/value/plain-json.ts'
import { isMeshIpv4 } from '../identity/mesh-address.ts'
import { parsePrefix } from '../identity/mesh-prefix.ts'
import { isHostname } from '../protocol/encoding/text.ts'

/** The default path of the agent's control socket. */
export const AGENT_SOCKET = '/run/cluster-os/agent.sock'

/** The member fields that the inventory uses. They are untrusted until validated. */
export interface LiveMember {
  readonly id: string
  readonly state: string
  readonly hostname: string
  readonly name?: string
  readonly groups?: readonly string[]
  readonly serviceAddresses?: readonly string[]
  readonly addresses: readonly string[]
  readonly roles: readonly string[]
  readonly wireguardKey?: string
  readonly isSelf?: boolean
  readonly overlayIpv4?: string
  readonly overlayIpv6?: string
  readonly overlayNetwork?: string
  readonly details?: {
    readonly gpus?: unknown
    readonly labels?: unknown
  }
}

/** The cluster's roles, including those that no member lists in its settings. */
interface LiveRoles {
  readonly roles?: readonly { readonly role: string }[]
  /** Groups of the configuration and of services; they may be empty. */
  readonly groups?: readonly string[]
}

/** Elected like a role, but has no hosts and so gets no group. */
const VOTERS = 'voters'
/** The states in which a member is an inventory host. */
const PRESENT = ['alive', 'suspect']
const PEERS = [...PRESENT, 'dead', 'asleep']
/** The group of the machine that runs the playbook. */
const THIS_NODE = 'this_node'
/** Groups that exist in every cluster. */
const CAPABILITIES = ['gpu']
/** Hostnames that mean the machine that runs the playbook. */
export const LOCAL = /^(?:localhost|ip6-localhost|ip6-loopback)[0-9]?(?:\.|$)/
const LABEL = /^[a-z][a-z0-9_]{0,62}$/
const LABEL_VALUE = /^[A-Za-z0-9_.-]{1,63}$/

type AskLines = (ask: 'members' | 'roles') => AsyncIterable<string>

/** `askContact`: asks an agent on another machine instead. */
export async function readLive(
  draft: Draft,
  socket = AGENT_SOCKET,
  askContact?: AskLines,
): Promise<void> {
  const at: Position = { file: socket, line: 1, column: 1 }
  const members = await askAgent<LiveMember>(socket, 'members', askContact)
  const [view] = await askAgent<LiveRoles>(socket, 'roles', askContact)
  addMembers(draft, members, view, at)
}

export function addMembers(
  draft: Draft,
  members: readonly LiveMember[],
  view: LiveRoles | undefined,
  at: Position,
): void {
  for (const name of [...CAPABILITIES, ...(view?.groups ?? [])]) draft.addGroup(name)
  for (const { role } of view?.roles ?? []) if (role !== VOTERS) draft.addGroup(groupName(role))
  for (const { roles } of members) for (const role of roles) draft.addGroup(groupName(role))
  const present = members.filter(({ state }) => PRESENT.includes(state))
  for (const { details } of present) {
    for (const [label, value] of labelsOf(details?.labels)) draft.addGroup(labelGroup(label, value))
  }
  const isReserved = (name: string): boolean => LOCAL.test(name) || draft.hasGroup(name)
  const names = namesOf(present, members, isReserved)
  const peers = fromPlain(peersOf(members))
  const led = new Map(
    members.flatMap(({ id, serviceAddresses: own }) =>
      own ? [[id, fromPlain(own)] as const] : [],
    ),
  )
  draft.addGroup(THIS_NODE)
  for (const member of present) {
    const name = names.get(member) ?? member.id
    addMember(draft, member, name, at)
    draft.setHostVar(name, 'cluster_os_peers', peers, at)
    if (led.size > 0) draft.setHostVar(name, 'cluster_os_service_addresses', led, at)
  }
}

/** Returns the parsed lines of the agent's response. Throws INVENTORY if the socket fails. */
async function askAgent<T>(
  socket: string,
  ask: 'members' | 'roles',
  askContact?: AskLines,
): Promise<T[]> {
  const lines: T[] = []
  if (askContact !== undefined) {
    for await (const line of askContact(ask)) lines.push(JSON.parse(line) as T)
    return lines
  }
  try {
    for await (const line of askUnix(socket, JSON.stringify({ ask }), { silenceMs: SILENCE_MS })) {
      lines.push(JSON.parse(line) as T)
    }
    return lines
  } catch (cause) {
    if ((cause as { code?: string }).code === 'EACCES') {
      throw new ClusterError('INVENTORY', `${socket} may not be opened by this user`, {
        hint: '-i cluster asks the agent of this machine: run it as root',
        cause,
      })
    }
    throw new ClusterError('INVENTORY', `no agent answers at ${socket}`, {
      hint: '-i cluster asks the agent of this machine; see: cluster-os doctor',
      cause,
    })
  }
}

function addMember(draft: Draft, member: LiveMember, name: string, at: Position): void {
  draft.addHost(name, 'all', undefined, at)
  const set = (variable: string, value: unknown): void =>
    draft.setHostVar(name, variable, fromPlain(value), at)
  set('ansible_host', hostOf(member.addresses[0]))
  set('cluster_os_node', member.id)
  if (member.wireguardKey !== undefined) set('cluster_os_wireguard_key', member.wireguardKey)
  // For playbooks/wireguard.yml, which checks them.
  const network = parsePrefix(member.overlayNetwork ?? '')
  if (network !== undefined) set('cos0_network', network)
  if (member.overlayIpv6 !== undefined) set('cos0_ipv6', member.overlayIpv6)
  const [, , c = 0, d = 0] = ipv4Of(member).split('.').map(Number)
  if (c + d > 0) set('cos0_host', 256 * c + d)
  if (c + d > 0) set('cluster_os_ipv4', ipv4Of(member))
  for (const group of member.groups ?? []) draft.addHost(name, group, undefined, at)
  if (member.isSelf === true) draft.addHost(name, THIS_NODE, undefined, at)
  for (const role of member.roles) draft.addHost(name, groupName(role), undefined, at)
  if (Array.isArray(member.details?.gpus) && member.details.gpus.length > 0) {
    draft.addHost(name, 'gpu', undefined, at)
  }
  const labels = labelsOf(member.details?.labels)
  set('cluster_os_labels', Object.fromEntries(labels))
  for (const [label, value] of labels) {
    draft.addHost(name, labelGroup(label, value), undefined, at)
  }
}

interface Peer {
  readonly node: string
  readonly key: string
  readonly hosts: readonly string[]
  readonly addresses: readonly string[]
}

/** The WireGuard peers. Includes dead members, because they may return. */
export function peersOf(members: readonly LiveMember[]): Peer[] {
  return members
    .filter(({ state }) => PEERS.includes(state))
    .flatMap((member) => {
      const { id, wireguardKey, addresses, overlayIpv6 } = member
      const ipv4 = ipv4Of(member)
      const hosts = tunnelHosts(addresses)
      if (wireguardKey === undefined || overlayIpv6 === undefined || hosts.length === 0) return []
      const own = ipv4 === '' ? [] : [`${ipv4}/32`]
      return [{ node: id, key: wireguardKey, hosts, addresses: [...own, `${overlayIpv6}/128`] }]
    })
    .toSorted((one, other) => (one.node < other.node ? -1 : 1))
}

/**
 * The member's IPv4 address, or '' if it is outside the mesh network. Otherwise a member could
 * claim, say, a gateway's address and receive everyone's traffic for it.
 */
function ipv4Of({ overlayNetwork = '', overlayIpv4 = '' }: LiveMember): string {
  const ipv4 = parsePrefix(overlayNetwork)
  return ipv4 !== undefined && isMeshIpv4({ ipv4 }, overlayIpv4) ? overlayIpv4 : ''
}

/**
 * Names each present member by its hostname, adding an id prefix to duplicates. Hostnames are
 * untrusted: one that is invalid, or collides with a group, localhost or a generated name, is
 * replaced by `node-` and the id prefix.
 */
function namesOf(
  present: readonly LiveMember[],
  members: readonly LiveMember[],
  isReserved: (name: string) => boolean,
): ReadonlyMap<LiveMember, string> {
  const claims = new Map<string, number>()
  for (const { hostname, name = hostname } of present) claims.set(name, (claims.get(name) ?? 0) + 1)
  const pieces = new Set(members.map(({ id }) => pieceOf(id)))
  const chosen = present.map((member): readonly [LiveMember, string] => {
    const { id } = member
    const hostname = member.name ?? member.hostname
    const end = hostname.slice(hostname.lastIndexOf('-') + 1)
    const isGenerated = pieces.has(end) && hostname !== end
    const isGood = isHostname(hostname) && hostname === hostname.toLowerCase()
    if (!isGood || isGenerated || isReserved(hostname)) return [member, `node-${pieceOf(id)}`]
    return [member, claims.get(hostname) === 1 ? hostname : `${hostname}-${pieceOf(id)}`]
  })
  const uses = new Map<string, number>()
  for (const [, name] of chosen) uses.set(name, (uses.get(name) ?? 0) + 1)
  // Id prefixes collide only if somebody crafted them, so fall back on the full id.
  return new Map(
    chosen.map(([member, name]) => [
      member,
      uses.get(name) === 1 ? name : `node-${bareOf(member.id)}`,
    ]),
  )
}

function bareOf(id: string): string {
  return id.replace('ed25519:', '')
}

function pieceOf(id: string): string {
  return bareOf(id).slice(0, 12)
}

export function labelGroup(label: string, value: string): string {
  return groupName(`label_${label}_${value}`)
}

/**
 * A member's candidate tunnel endpoints, best first. The list is an input of plays, so it is the
 * same on every node, and each picks one that it can reach (tasks/wireguard/cos0-mesh). Further
 * global IPv6 addresses are omitted: they change often, which would reconfigure every tunnel.
 */
export function tunnelHosts(addresses: readonly string[]): string[] {
  const hosts = new Set(addresses.map(hostOf))
  return [...hosts].filter((host, at) => at === 0 || /^fe[89ab].:|^[\d.]+$/.test(host))
}

/** The address without its port: `10.0.0.1`, `fd00::1`. */
function hostOf(address = ''): string {
  return address.replace(/:\d+$/, '').replaceAll(/[[\]]/g, '')
}

function labelsOf(labels: unknown): [string, string][] {
  if (typeof labels !== 'object' || labels === null) return []
  return Object.entries(labels).filter(
    (entry): entry is [string, string] =>
      LABEL.test(entry[0]) && typeof entry[1] === 'string' && LABEL_VALUE.test(entry[1]),
  )
}

/** Group names are identifiers, so `web-worker` becomes `web_worker`. */
export function groupName(text: string): string {
  return text.replaceAll(/[^A-Za-z0-9_]/g, '_')
}
