// The scheduler's view of the roles and members: whether a round may start, and what it could read.
import { hash } from 'node:crypto'
import { isPresent, isUpgrading, type MemberView } from '../../node/member-view.ts'
import { MESH } from '../../services/builtin-roles.ts'
import { hasReceipts, type RoleWork } from '../assignment.ts'
import type { Secrecy } from '../role-secrets.ts'

export interface SchedulerViewPort {
  readonly members: () => readonly MemberView[]
  /** The current specification of each role that is on and can run here. */
  readonly work: () => readonly RoleWork[]
  /** What this node knows of a secret that the machines of a role share. */
  readonly secrecy: (role: string) => Secrecy
  readonly services: {
    /** The round's other inputs; undefined while no round should start. */
    roundInputs(work: RoleWork): unknown
  }
}

export class SchedulerView {
  readonly #port: SchedulerViewPort
  #cache: { members?: readonly MemberView[] } | undefined
  #periodicChecks = 0

  constructor(port: SchedulerViewPort) {
    this.#port = port
  }

  /** Runs `action`, and computes the member list at most once for it. */
  withCachedMembers<T>(action: () => T): T {
    this.#cache = {}
    try {
      return action()
    } finally {
      this.#cache = undefined
    }
  }

  members(): readonly MemberView[] {
    if (this.#cache === undefined) return this.#port.members()
    return (this.#cache.members ??= this.#port.members())
  }

  work(role: string): RoleWork | undefined {
    return this.#port.work().find((each) => each.role === role)
  }

  /** False during an upgrade, when members with different packages cannot compare their receipts. */
  usesReceipts(role: string): boolean {
    const work = this.work(role)
    return work !== undefined && hasReceipts(work) && !isUpgrading(this.members())
  }

  canStart(role: string): boolean {
    return this.#inputs(role) !== undefined
  }

  /** Changes the digest of every role. */
  countPeriodicCheck(): void {
    this.#periodicChecks += 1
  }

  /** A digest of everything that the role could read; undefined while no round should start. */
  digest(role: string): string | undefined {
    const { work, inputs } = this.#inputs(role) ?? {}
    if (work === undefined) return undefined
    // A built-in role gets here only during an upgrade, and its receipts catch up afterwards.
    const canWait = work.bundle === undefined && hasReceipts(work)
    const ignoresRoles = role === MESH || canWait || work.service?.isRerunOnRoles === false
    const readsRoles = !ignoresRoles || work.group !== undefined
    const members = this.members().map((member) => {
      const { id, hostname, addresses, roles, wireguardKey, overlayIpv4, details } = member
      const { gpus, labels } = details ?? {}
      const own = [member.name, labels, readsRoles ? [roles, member.groups] : []]
      const hasGpu = (gpus?.length ?? 0) > 0
      return [id, isPresent(member), hostname, addresses, wireguardKey, overlayIpv4, hasGpu, own]
    })
    // A new configuration version starts no round unless it changes this role.
    const { config: _, ...spec } = work
    // A revoked node may be gone from the member list, and still know the secret.
    const without = spec.hasSecret === true ? this.#port.secrecy(role).without : ''
    return hash('sha256', JSON.stringify([spec, members, inputs, without, this.#periodicChecks]))
  }

  /** Undefined while no round should start. The role of the voters has no rounds. */
  #inputs(role: string): { work: RoleWork; inputs: unknown } | undefined {
    const work = this.work(role)
    if (work === undefined || work.pausedUntilMs !== undefined) return undefined
    const inputs = this.#port.services.roundInputs(work)
    return inputs === undefined ? undefined : { work, inputs }
  }
}
