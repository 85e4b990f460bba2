// Compares the receipts of this node's roles with its view of the cluster. It starts no process.
import { hash } from 'node:crypto'
import type { Clock } from '../../../shared/sys/clock.ts'
import type { Progress } from '../../client/requests.ts'
import { isPresent, isUpgrading } from '../../node/member-view.ts'
import type { RoleReport } from '../../node/published.ts'
import { isInGroup } from '../../placement/groups.ts'
import { isTarget } from '../../rollout/summary.ts'
import type { PlayStatus, Work } from '../assignment.ts'
import type { Counters } from '../counters.ts'
import { NEVER_ROTATED, type RoleSecrets, secretKey } from '../role-secrets.ts'
import {
  agreementOf,
  type ClusterInputs,
  type Inputs,
  inventoryInputs,
  isBuiltInService,
  roleInputs,
} from './inputs.ts'
import { LACKING, Receipt } from './receipt.ts'
import type { StoredReceipts } from './stored-receipts.ts'

export interface NodeReceiptsPort {
  readonly clock: Clock
  readonly cluster: () => ClusterInputs
  readonly secrets: Pick<RoleSecrets, 'of'>
  readonly counters: Counters
  readonly stored: Pick<StoredReceipts, 'load' | 'save' | 'hold' | 'forget' | 'close'>
  /** The role's last run here has succeeded, perhaps before the agent started. */
  readonly hasSucceeded: (role: string) => boolean
  /** Whether enough voters are up for a quorum. */
  readonly canElect: () => boolean
  /** The node is about to play the role without a coordinator. */
  readonly isPlayingAlone: (role: string) => boolean
  readonly onChange: () => void
  readonly isOverloaded?: () => boolean
}

type Status = Required<Omit<PlayStatus, 'agreement'>> & PlayStatus
type Fingerprints = [name: string, fingerprint: string][]

export class NodeReceipts {
  readonly #port: NodeReceiptsPort
  readonly #receipts = new Map<string, Receipt>()
  readonly #inventories = new WeakMap<object, Inputs>()

  constructor(port: NodeReceiptsPort) {
    this.#port = port
  }

  of(role: string): Receipt {
    return this.#receipts.get(role) ?? this.#add(role)
  }

  #add(role: string): Receipt {
    const { clock, onChange, stored, hasSucceeded, isOverloaded } = this.#port
    const receipt = new Receipt(role, clock, onChange, isOverloaded)
    this.#receipts.set(role, receipt)
    const last = hasSucceeded(role) ? stored.load(role) : undefined
    if (last !== undefined) receipt.restore(last)
    return receipt
  }

  /** Forgets all other roles. */
  keep(roles: readonly string[]): void {
    for (const [role, receipt] of this.#receipts) {
      if (roles.includes(role)) continue
      receipt.close()
      this.#receipts.delete(role)
      this.#port.stored.forget(role)
    }
  }

  close(): void {
    for (const receipt of this.#receipts.values()) receipt.close()
    this.#port.stored.close()
  }

  status(work: Work): Status {
    const cluster = this.#port.cluster()
    return this.#status(work, cluster, this.#fingerprints(work, cluster))
  }

  #status(work: Work, cluster: ClusterInputs, fingerprints: Fingerprints): Status {
    const inventory = this.#inventories.get(cluster.members) ?? inventoryInputs(cluster)
    this.#inventories.set(cluster.members, inventory)
    const receipt = this.of(work.role)
    const lacking = fingerprints.some(([, held]) => held === '') && { secrets: LACKING }
    const inputs = receipt.withMarks({ ...inventory, ...roleInputs(work, cluster), ...lacking })
    // Another release may compute it in another way.
    const agreed = isUpgrading(cluster.members) ? {} : { agreement: agreementOf(work, inventory) }
    const reasons = receipt.reasons(inputs)
    return { inputs, reasons, ignoresMembers: receipt.ignoresMembers(inputs), ...agreed }
  }

  take(work: Work, progress: Progress): void {
    const { role } = work
    const reason = progress.reasons?.[0]
    if (reason !== undefined) this.#port.counters.add('plays', { role, reason })
    const [receipt, { stored }] = [this.of(role), this.#port]
    receipt.take(progress, this.status(work).inputs)
    const { lasting } = receipt
    if (progress.state === 'applying') stored.hold(role)
    else if (lasting !== undefined && isBuiltInService(work)) stored.save(role, lasting)
    else stored.forget(role)
    this.#port.onChange()
  }

  /**
   * For a role with `receipts`. `isCurrent`: the last play is valid for the role's present version
   * too.
   */
  update(work: Work, isReady: boolean): { report: RoleReport; isCurrent: boolean } {
    const cluster = this.#port.cluster()
    const { self, members } = cluster
    const fingerprints = this.#fingerprints(work, cluster)
    const receipt = this.of(work.role)
    const isFor = isTarget(self, work, members)
    const { isRestored } = receipt
    // After a boot, the node's groups and the coordinator's targets take a moment to include it.
    if (!isFor && !isRestored && receipt.lasting !== undefined) {
      receipt.drop('first play')
      this.#port.stored.forget(work.role)
    }
    const { inputs, reasons } = this.#status(work, cluster, fingerprints)
    const isBlocked = (work.waiting ?? work.pausedUntilMs) !== undefined
    const down = members.filter(({ state }) => state === 'dead').length
    // Only a round finds out whether the play's `hosts` have a node, for each version.
    const due = receipt.report(isFor ? inputs : { ...inputs, version: work.version ?? '' }, {
      // The first nodes of the morning wait for the others.
      isReady: isReady || (isRestored && !this.#port.canElect()),
      isLeaderlessAfterBoot: isRestored && work.data?.['cluster_os_leader'] === '',
      isWaiting: isBlocked || !isInGroup(self, work.group) || this.#port.isPlayingAlone(work.role),
      isLeaderStarting:
        work.data?.['cluster_os_leader_ready'] === false &&
        work.data['cluster_os_leader'] !== self.name,
      areManyDown: down > 2 && 2 * down >= members.filter(isPresent).length,
    })
    const secrets = fingerprints.filter(([, held]) => isFor && held !== '')
    const report = { ...due, ...(secrets.length > 0 && { secrets: Object.fromEntries(secrets) }) }
    return { report, isCurrent: !isBlocked && reasons.length === 0 }
  }

  /**
   * Fingerprints cover only generated secrets, which are too long to guess. One that this node
   * lacks has an empty fingerprint. The unnamed secret has the name ''.
   */
  #fingerprints({ role, service, secrecy }: Work, { self }: ClusterInputs): Fingerprints {
    const named = Object.entries(service?.secrets ?? {})
      .filter(([, { group }]) => isInGroup(self, group))
      .map(([name, { rotate }]) => {
        const held = this.#port.secrets.of(secretKey(role, name))
        return [name, rotate === 'never' ? { ...held, without: NEVER_ROTATED } : held] as const
      })
    const all = secrecy === undefined ? named : [...named, ['', secrecy] as const]
    return all.map(([name, { secret, without }]) => [
      name,
      secret?.without === without ? hash('sha256', `fingerprint ${secret.value}`).slice(0, 8) : '',
    ])
  }
}
