// Maintains the mesh without a coordinator. When members, their keys or their addresses change,
// playbooks/mesh.yml runs on this node, in a unit because the agent may not configure the network.
import { createHash } from 'node:crypto'
import { dirname, join } from 'node:path'
import type { Clock } from '../../../shared/sys/clock.ts'
import { fileKind, writeAtomic } from '../../../shared/sys/files.ts'
import { runProgram } from '../../../shared/sys/process.ts'
import type { Gossip } from '../../gossip/core.ts'
import { deriveKey } from '../../identity/derive.ts'
import { Store } from '../../identity/files/node-store.ts'
import { AGENT_SOCKET, tunnelHosts } from '../../node/live-inventory.ts'
import { RetryLoop } from '../../node/retry-loop.ts'
import type { AgentSettings } from '../../node/settings.ts'
import { addressKey } from '../../protocol/encoding/address.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'

export interface MeshPort {
  readonly clock: Clock
  readonly gossip: Gossip
  /** The owner of each IPv4 address in the mesh. */
  readonly ipv4Owners: () => ReadonlyMap<string, NodeId>
  readonly log: (line: string) => void
  /**
   * The role's configured state. While it is paused, tunnels change only after a revocation; while
   * it is off, they are unmanaged.
   */
  readonly mode: () => 'on' | 'paused' | 'off'
  readonly isRevoked: (id: NodeId) => boolean
  /** Members known before this start. They keep their tunnels while gossip rediscovers them. */
  readonly known: readonly NodeId[]
  /** Runs the playbook to its end; false when it failed. Undefined where there is no such unit. */
  readonly run: (() => Promise<boolean>) | undefined
  /** What else the playbook is given: the addresses and names of services. */
  readonly more?: () => unknown
}

const DEBOUNCE_MS = 500
/** A run that failed, as no package archive could be reached for instance, is tried again. */
const RETRY_MS = 60_000

/** A member not seen this long after startup counts as gone, so the mesh is checked again then. */
export const DISCOVERY_MS = 10_000

export function makeMesh(port: MeshPort): RetryLoop {
  const { clock, gossip, ipv4Owners, log, mode, isRevoked, known, run } = port
  const startMs = clock.now()
  const areDiscovered = (): boolean =>
    clock.now() - startMs >= DISCOVERY_MS ||
    known.every((id) => gossip.memberTable.get(id) !== undefined || isRevoked(id))
  /**
   * Nodes that may have a tunnel here. At startup, any may have been revoked since the last run.
   */
  const peers = new Set(known)
  const wanted = (): string | undefined => {
    const now = run === undefined ? 'off' : mode()
    if (now === 'off' || !areDiscovered()) return undefined
    const { nodeId, overlayIpv4 = '' } = gossip.record.body
    const owners = ipv4Owners()
    // An older member owns this node's address; this node claims another within seconds.
    if ((owners.get(overlayIpv4) ?? nodeId) !== nodeId) return undefined
    if (now === 'on') peers.clear()
    // Also while paused, because the run after a revocation creates tunnels to all other members.
    for (const { id } of gossip.memberTable.all()) peers.add(id)
    if (now === 'on') return `${tunnelsOf(gossip, owners)} ${JSON.stringify(port.more?.())}`
    const revoked = [...peers].filter(isRevoked)
    return revoked.length === 0 ? undefined : `without ${revoked.join(' ')}`
  }
  return new RetryLoop({
    clock,
    wanted,
    run: run ?? (() => Promise.resolve(false)),
    onFailure: () => log('mesh: could not be set up; see journalctl -u cluster-os-mesh'),
    togetherMs: DEBOUNCE_MS,
    retryMs: RETRY_MS,
    maxRetryMs: RETRY_MS,
  })
}

/** A digest of the member data that the playbook uses. */
function tunnelsOf(gossip: Gossip, ipv4Owners: ReadonlyMap<string, NodeId>): string {
  const rows = [...gossip.memberTable.all()].map(({ id, agreed, record }) => {
    const { status, wireguardKey, overlayIpv4 = '', addresses } = record.body
    const isOut = status !== 'here' || agreed === 'quarantined'
    const key = Buffer.from(wireguardKey ?? []).toString('hex')
    const hosts = tunnelHosts(addresses.map(addressKey))
    const ipv4 = ipv4Owners.get(overlayIpv4) === id ? overlayIpv4 : ''
    return isOut ? '' : [id, key, ipv4, ...hosts].join(' ')
  })
  return createHash('sha256').update(rows.toSorted().join('\n')).digest('hex')
}

/**
 * Writes the WireGuard private key for tasks/wireguard/key.yml. Starting a process to derive it
 * would delay a node's first mesh by a third of a second. `folder` is the agent's runtime folder,
 * a tmpfs that is removed when it stops. An agent whose socket is elsewhere writes nothing.
 */
export function writeTunnelKey(
  settings: Pick<AgentSettings, 'mesh' | 'socket' | 'identity'>,
  folder = dirname(AGENT_SOCKET),
): void {
  if (!settings.mesh || dirname(settings.socket) !== folder) return
  const seed = new Store(settings.identity).seed()
  const text = `${Buffer.from(deriveKey(seed, 'wireguard').secret).toString('base64')}\n`
  try {
    writeAtomic(join(folder, 'wireguard.key'), Buffer.from(text), 0o600)
  } catch {
    // The task then derives the key itself.
  }
}

const UNIT = 'cluster-os-mesh.service'
/** Packages may have to be installed. */
const LIMIT_MS = 900_000

/** Runs the mesh's systemd unit; undefined if it is not installed or the settings disable it. */
export function meshUnit({ mesh }: Pick<AgentSettings, 'mesh'>): MeshPort['run'] {
  const isThere = fileKind(`/usr/lib/systemd/system/${UNIT}`) === 'file'
  if (!mesh || !isThere || fileKind('/run/systemd/system') !== 'folder') return undefined
  return async () => {
    const { code } = await runProgram(['systemctl', 'start', UNIT], { timeoutMs: LIMIT_MS })
    return code === 0
  }
}
