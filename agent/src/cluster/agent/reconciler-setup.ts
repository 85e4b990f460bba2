// Wires up reconciliation: the desired state, its bundles, and the roles that this node
// coordinates. Each is re-evaluated when its inputs change.

import { join } from 'node:path'
import type { Clock } from '../../shared/sys/clock.ts'
import { type InstalledRole, readBuiltIn } from '../bundles/builtin.ts'
import type { RoleBundles } from '../bundles/installed.ts'
import type { DesiredState } from '../config/active-config.ts'
import {
  type Desired,
  type DesiredRole,
  makeRole,
  parseDesired,
  withServices,
} from '../config/document.ts'
import type { ElectionEvent } from '../election/types.ts'
import { ipv4Owners } from '../gate/members.ts'
import type { TrustStore } from '../identity/trust/trust-store.ts'
import type { Published } from '../node/published.ts'
import { type AgentSettings, roleHistoryFolder } from '../node/settings.ts'
import { type NodeId, nodeIdOf } from '../protocol/encoding/node-id.ts'
import type { AdmissionStatement } from '../protocol/statement.ts'
import {
  type Capabilities,
  electedRoles,
  hasReceipts,
  type RoleWork,
  removalWork,
  roleWorks,
  type Work,
} from '../reconciler/assignment.ts'
import { answerSecrets, RoleSecrets, revokedName } from '../reconciler/role-secrets.ts'
import { answerApplyRequests, SYSTEMD_UNITS } from '../reconciler/scheduler/apply-handler.ts'
import { Watches } from '../reconciler/scheduler/drift-watches.ts'
import { RoundScheduler, type RoundSchedulerPort } from '../reconciler/scheduler/rounds.ts'
import { SystemdRoles } from '../reconciler/scheduler/units.ts'
import type { Preview } from '../rollout/preview.ts'
import { MESH } from '../services/builtin-roles.ts'
import { cutByUnit, RevokedTunnels } from '../services/mesh/drop-revoked.ts'
import {
  DISCOVERY_MS,
  hasMeshUnit,
  Mesh,
  type MeshUnits,
  meshUnits,
  writeTunnelKey,
} from '../services/mesh/mesh.ts'
import { type BlobSource, makeRoleBundles } from './config-setup.ts'
import type { Network } from './gate-setup.ts'
import { Services } from './services-setup.ts'

/** Retry delay for reporting a late run. The coordinator rate-limits such reports. */
const LATE_AGAIN_MS = 15_000

type Own =
  | 'work'
  | 'roles'
  | 'units'
  | 'self'
  | 'onUnpaused'
  | 'dryRunUnits'
  | 'secrecy'
  | 'services'
  | 'members'
  | 'counters'

export interface ReconcilerPort extends Omit<RoundSchedulerPort, Own> {
  readonly clock: Clock
  readonly settings: AgentSettings
  readonly network: Network
  readonly blobSource: BlobSource
  readonly desired: DesiredState
  readonly publish: (published: Published | undefined) => void
}

export class Reconciler {
  readonly coordinating: RoundScheduler
  readonly bundles: RoleBundles
  readonly services: Services
  readonly #desired: DesiredState
  readonly #works: () => readonly RoleWork[]
  readonly #able: () => Capabilities
  readonly #mesh: Mesh
  readonly #revokedTunnels: RevokedTunnels
  readonly #watches: Watches
  readonly #clock: Clock
  readonly #cancels = new Set<() => void>()
  #isClosed = false

  constructor(port: ReconcilerPort) {
    const { clock, settings, network, blobSource, desired, log } = port
    const { gossip, trustStore } = network
    this.#desired = desired
    this.bundles = makeRoleBundles(settings, network, blobSource, desired, {
      log,
      onReady: () => this.#rolesChanged(),
    })
    const units = hasMeshUnit(settings) ? meshUnits() : undefined
    writeTunnelKey(settings)
    const mode = (): 'on' | 'paused' | 'off' => {
      const work = this.#works().find(({ role }) => role === MESH)
      if (work === undefined) return 'off'
      return work.pausedUntilMs === undefined ? 'on' : 'paused'
    }
    const isRevoked = (id: NodeId): boolean => trustStore.standing(id) === 'revoked'
    const cut = units === undefined ? () => Promise.resolve() : cutByUnit
    this.#revokedTunnels = new RevokedTunnels({ gossip, isRevoked, cut, log })
    const known = [...trustStore.statements()].flatMap(({ kind, body }) =>
      kind === 'certificate' ? [body.nodeId] : [],
    )
    this.#mesh = new Mesh({
      clock,
      gossip,
      ipv4Owners: () => ipv4Owners(gossip, trustStore, network.network),
      log,
      mode,
      isRevoked,
      known,
      units: units && this.#counted(units),
      inputs: () => this.services.meshInputs(),
    })
    const builtIn = units === undefined ? undefined : readBuiltIn()
    const ready = (role: DesiredRole): InstalledRole | undefined =>
      role.bundle === undefined ? builtIn?.get(role.name) : this.bundles.ready(role)
    const able = (): Capabilities => ({ ready, isMeshed: units !== undefined, nowMs: clock.wall() })
    this.#able = able
    this.#works = () => roleWorks(desired.effective, able())
    const secrets = new RoleSecrets(join(settings.state, 'secrets'), () => revokedIn(trustStore))
    this.services = this.#makeServices(port, secrets, able)
    this.coordinating = this.#makeCoordinating(port, secrets, able)
    answerSecrets(port.gate.calls, secrets)
    answerApplyRequests(port.gate.calls, {
      ...SYSTEMD_UNITS,
      secrets,
      work: (role) => this.#workOfVisit(role),
      isReady: (work) => this.services.isReady(work),
      receipt: (role) => this.services.work.receipts.of(role),
      counters: this.services.counters,
      folder: roleHistoryFolder(settings),
      onLate: (role) => void this.#tellLate(role),
    })
    this.#watches = new Watches(roleHistoryFolder(settings))
    this.#clock = clock
  }

  #counted({ save, run }: MeshUnits): MeshUnits {
    return {
      save,
      run: (kind) => {
        this.services.counters.add('units', { role: MESH, kind })
        return run(kind).finally(() => this.services.changed())
      },
    }
  }

  #workOfVisit(role: string): Work | undefined {
    if (role === MESH) this.#mesh.visited()
    return this.coordinating.work(role)
  }

  #makeServices(port: ReconcilerPort, secrets: RoleSecrets, able: () => Capabilities): Services {
    const desired = (): Desired => port.desired.effective.desired
    return new Services({
      ...port,
      secrets,
      desired,
      works: this.#works,
      token: (role) => this.coordinating.token(role),
      isPlayingAlone: (role) => role === MESH && this.#mesh.isBusy,
      removalOf: (role) => {
        if (!this.bundles.hasChecked) return null
        // A built-in role has its files also when the configuration no longer names it.
        const said = desired().roles.get(role) ?? { ...makeRole(role, {}), isOff: true }
        return removalWork(said, desired(), able())
      },
      onChange: () => {
        this.coordinating.inputsChanged()
        this.#mesh.look()
      },
    })
  }

  #makeCoordinating(
    port: ReconcilerPort,
    secrets: RoleSecrets,
    able: () => Capabilities,
  ): RoundScheduler {
    return new RoundScheduler({
      ...port,
      self: port.network.gossip.record.body.nodeId,
      members: () => this.services.cluster.members(),
      services: this.services,
      counters: this.services.counters,
      work: () => this.services.works(),
      roles: () =>
        electedRoles(port.desired.effective.desired, able()).map((role) =>
          this.services.withPreference(role),
        ),
      onUnpaused: (role) => {
        this.services.work.receipts.of(role).mark('periodic check')
        if (role === MESH) this.#mesh.look()
      },
      secrecy: (role) => secrets.of(role),
      units: new SystemdRoles(),
      dryRunUnits: SYSTEMD_UNITS,
    })
  }

  preview(document: string): Preview {
    const { services = [] } = this.#desired.view()
    const desired = withServices(parseDesired(document, 'the document'), services)
    const able = this.#able()
    return this.services.preview(desired, roleWorks({ desired, version: 0 }, able), able)
  }

  event(event: ElectionEvent): void {
    const { overload } = this.services
    if (event.kind === 'ended' && event.reason === 'lost') overload.leaseLost(event.role)
    const probationMs = event.kind === 'elected' ? overload.leaseWon(event.role) : 0
    if (probationMs > 0) this.#after(probationMs, () => this.services.changed())
    this.services.event(event)
    this.coordinating.event(event)
  }

  start(): void {
    this.services.changed()
    this.#revokedTunnels.look()
    this.#after(DISCOVERY_MS, () => this.#mesh.look())
    this.coordinating.start()
    this.#desired.onChange(() => {
      this.#rolesChanged()
      this.bundles.look()
      this.#mesh.look()
    })
    this.trustStoreChanged()
    this.#mesh.look()
    this.bundles.look()
  }

  /**
   * Call when the trust store changes: a new configuration, a revocation, or an admission date,
   * which decides who gets a mesh address.
   */
  trustStoreChanged(statements: readonly AdmissionStatement[] = []): void {
    this.#desired.look()
    this.services.changed()
    if (statements.some(({ kind }) => kind === 'revocation')) {
      // The list first, or a play under way could restore the tunnel.
      this.#mesh.revoked()
      this.#revokedTunnels.look()
    }
    this.#clearWatches()
  }

  #rolesChanged(): void {
    this.services.changed()
    this.coordinating.desiredChanged()
    this.#clearWatches()
  }

  #clearWatches(): void {
    if (this.bundles.hasChecked) this.#watches.keep(this.#works())
  }

  /** `id` is the member that changed; undefined for a change to this node. */
  membersChanged(id?: NodeId): void {
    if (id !== undefined) this.#revokedTunnels.look([id])
    // This debounces changes, then updates the mesh and the round scheduler.
    this.services.changed()
  }

  /** Reports that this node has drifted from a role; false if it must be reported again. */
  async drifted(role: string): Promise<boolean> {
    // Repair the mesh locally: without tunnels, no coordinator can reach this node.
    if (role === MESH && !this.#mesh.drifted()) return false
    const work = this.#works().find((each) => each.role === role)
    if (work !== undefined) this.services.work.receipts.of(role).mark('drift')
    // A role with `scope: node` is also repaired while it has no coordinator.
    if (work !== undefined && hasReceipts(work) && (work.scope !== 'node' || role === MESH))
      return true
    return (await this.coordinating.tell('drifted', role)) === undefined
  }

  /** Notifies the coordinator that a run which it stopped waiting for has finished. */
  async #tellLate(role: string): Promise<void> {
    if ((await this.coordinating.tell('drifted', role, true)) === undefined) return
    this.#after(LATE_AGAIN_MS, () => void this.#tellLate(role))
  }

  #after(delayMs: number, action: () => void): void {
    if (this.#isClosed) return
    const cancel = this.#clock.after(delayMs, () => {
      this.#cancels.delete(cancel)
      action()
    })
    this.#cancels.add(cancel)
  }

  /** Resolves once this node's services have stopped; undefined where it runs none. */
  close(): Promise<void> | undefined {
    this.#isClosed = true
    for (const cancel of this.#cancels) cancel()
    this.#mesh.close()
    this.coordinating.close()
    this.#desired.close()
    this.bundles.close()
    return this.services.close()
  }
}

/**
 * Names of the revoked keys whose holders may know secrets. A seed counts only if the nodes that it
 * admitted were revoked with it.
 */
function revokedIn(trustStore: TrustStore): string[] {
  return [...trustStore.statements()].flatMap((statement) => {
    if (statement.kind !== 'revocation' || !trustStore.counts(statement)) return []
    const { target, takesAdmitted } = statement.body
    const isOfNobody = target.kind === 'admission' && !takesAdmitted
    return isOfNobody ? [] : [revokedName(target.kind, nodeIdOf(target.key))]
  })
}
