// Maintains the mesh without a coordinator. playbooks/mesh.yml sets it up, and
// agent/package/mesh-members follows the members. Both run in units, because the agent may not
// configure the network.
import { dirname, join } from 'node:path'
import type { Clock } from '../../../shared/sys/clock.ts'
import { fileKind, writeAtomic } from '../../../shared/sys/files.ts'
import { runProgram } from '../../../shared/sys/process.ts'
import type { Gossip } from '../../gossip/core.ts'
import { deriveKey } from '../../identity/derive.ts'
import { Store } from '../../identity/files/node-store.ts'
import { AGENT_SOCKET } from '../../node/live-inventory.ts'
import { RetryLoop } from '../../node/retry-loop.ts'
import type { AgentSettings } from '../../node/settings.ts'
import { newUnitName, QUIET, rootUnit } from '../../node/transient-unit.ts'
import type { NodeId } from '../../protocol/encoding/node-id.ts'
import { LIST_FILE, ListFile } from './member-list.ts'

export interface MeshInputs {
  /** For mesh-members. */
  readonly list: string
  /** Changes with the inputs of the playbook: this node's key, addresses and ports. */
  readonly settings: string
}

export interface MeshUnits {
  /** Stores the list of members for both programs; false if that failed. */
  readonly save: (list: string) => boolean
  /** Runs the playbook or mesh-members to its end; false if it failed. */
  readonly run: (kind: 'play' | 'members') => Promise<boolean>
}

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
  /** Undefined where this node does not build its own tunnels. */
  readonly units: MeshUnits | undefined
  readonly inputs: () => MeshInputs
}

const DEBOUNCE_MS = 500
/** A run that failed, as no package archive could be reached for instance, is tried again. */
const RETRY_MS = 60_000
/** A revoked node's tunnel is removed before the files that list it change, which looks like drift. */
const AFTER_REVOCATION_MS = 10_000

/** A member not seen this long after startup counts as gone, so the mesh is checked again then. */
export const DISCOVERY_MS = 10_000

export class Mesh {
  readonly #port: MeshPort
  readonly #loop: RetryLoop
  readonly #startMs: number
  /** Nodes that may have a tunnel here. At startup, any may have been revoked meanwhile. */
  readonly #peers: Set<NodeId>
  /**
   * The settings of the last play, while nothing has failed or drifted since. An agent starts
   * without, so after an upgrade the new playbook has succeeded before mesh-members runs.
   */
  #played: string | undefined
  #list: string | undefined
  /** Counts the lists. A play may have applied one that was soon replaced by the one before. */
  #lists = 0
  #revokedMs = Number.NEGATIVE_INFINITY

  constructor(port: MeshPort) {
    this.#port = port
    this.#startMs = port.clock.now()
    this.#peers = new Set(port.known)
    this.#loop = new RetryLoop({
      clock: port.clock,
      wanted: () => this.#wanted(),
      run: () => this.#run(),
      onFailure: () => port.log('mesh: could not be set up; see journalctl -u cluster-os-mesh'),
      togetherMs: DEBOUNCE_MS,
      retryMs: RETRY_MS,
      maxRetryMs: RETRY_MS,
    })
  }

  get isBusy(): boolean {
    return this.#loop.isBusy
  }

  /** Call when the inputs may have changed. A play that is under way gets the new list too. */
  look(): void {
    // A play of the previous agent may still run, and would drop the members not heard yet.
    if (this.#list !== undefined || this.#areDiscovered()) this.#save()
    this.#loop.lookIfChanged()
  }

  /** Call before a coordinator's play, which needs the members that the two have agreed on. */
  visited(): void {
    this.#save()
    this.#loop.lookIfChanged()
  }

  /** Call in place of `look` before a revoked node's tunnel is removed (drop-revoked.ts). */
  revoked(): void {
    this.#revokedMs = this.#port.clock.now()
    this.look()
  }

  /** False if the report is refused. The watcher repeats it if the drift lasts. */
  drifted(): boolean {
    if (this.#port.clock.now() - this.#revokedMs < AFTER_REVOCATION_MS) return false
    this.#played = undefined
    this.#loop.again()
    return true
  }

  close(): void {
    this.#loop.close()
  }

  #save(): boolean {
    const { units, inputs } = this.#port
    if (units === undefined) return false
    const { list } = inputs()
    if (list !== this.#list) this.#lists++
    this.#list = list
    return units.save(list)
  }

  #areDiscovered(): boolean {
    const { clock, gossip, isRevoked, known } = this.#port
    if (clock.now() - this.#startMs >= DISCOVERY_MS) return true
    return known.every((id) => gossip.memberTable.get(id) !== undefined || isRevoked(id))
  }

  #wanted(): string | undefined {
    const { gossip, ipv4Owners, mode, isRevoked, units, inputs } = this.#port
    const now = units === undefined ? 'off' : mode()
    if (now === 'off' || !this.#areDiscovered()) return undefined
    const { nodeId, overlayIpv4 = '' } = gossip.record.body
    // An older member owns this node's address; this node claims another within seconds.
    if ((ipv4Owners().get(overlayIpv4) ?? nodeId) !== nodeId) return undefined
    if (now === 'on') this.#peers.clear()
    // Also while paused, because the run after a revocation creates tunnels to all other members.
    for (const { id } of gossip.memberTable.all()) this.#peers.add(id)
    if (now === 'on') return `${this.#lists} ${inputs().settings}`
    const revoked = [...this.#peers].filter(isRevoked)
    return revoked.length === 0 ? undefined : `without ${revoked.join(' ')}`
  }

  async #run(): Promise<boolean> {
    const { units, inputs, mode, log } = this.#port
    if (units === undefined) return false
    const follow = async (): Promise<boolean> =>
      this.#save() && (await units.run('members').catch(() => false))
    const { settings } = inputs()
    // A pause holds back new settings also when a node is revoked.
    if (this.#played === settings || (this.#played !== undefined && mode() === 'paused')) {
      if (await follow()) return true
      log('mesh: cannot apply the members, running the playbook; see journalctl -t mesh-members')
    }
    // Set before the play, so that drift during it causes another.
    this.#played = settings
    this.#save()
    // Starting the unit may only join a play of the previous agent, which has read another list.
    const isGood = (await units.run('play').catch(() => false)) && (await follow())
    if (!isGood) this.#played = undefined
    return isGood
  }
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

const PROGRAM = '/usr/lib/cluster-os/mesh-members'
/** It takes well under a second, but may wait for the lock on a busy machine. */
const PROGRAM_LIMIT_S = 120

/** Whether the mesh's unit is installed, and the settings leave it on. */
export function hasMeshUnit({ mesh }: Pick<AgentSettings, 'mesh'>): boolean {
  const isThere = fileKind(`/usr/lib/systemd/system/${UNIT}`) === 'file'
  return mesh && isThere && fileKind('/run/systemd/system') === 'folder'
}

export function meshUnits(): MeshUnits {
  const file = new ListFile(LIST_FILE)
  const flags = [...QUIET, `--property=RuntimeMaxSec=${PROGRAM_LIMIT_S}`]
  return {
    save: (list) => file.save(list),
    run: async (kind) => {
      const argv: [string, ...string[]] =
        kind === 'play'
          ? ['systemctl', 'start', UNIT]
          : rootUnit(newUnitName('cluster-os-members'), flags, [PROGRAM])
      return (await runProgram(argv, { timeoutMs: LIMIT_MS })).code === 0
    },
  }
}
