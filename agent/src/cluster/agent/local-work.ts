// Each role's work on this node: what its playbook gets, why it waits, and whether it is due.
import type { Progress } from '../client/requests.ts'
import type { RoleReport } from '../node/published.ts'
import { hasReceipts, type RoleSpec, type RoleWork, type Work } from '../reconciler/assignment.ts'
import { NodeReceipts, type NodeReceiptsPort } from '../reconciler/receipts/node-receipts.ts'
import { type LocalView, localData } from '../rollout/inputs.ts'
import { type Obstacle, obstacleOf } from '../rollout/obstacle.ts'
import type { NodeProgress } from '../rollout/progress.ts'
import type { Readiness } from '../rollout/readiness.ts'
import type { RoleInputs } from './role-inputs.ts'

export interface LocalWorkPort extends Omit<NodeReceiptsPort, 'hasSucceeded'> {
  readonly progress: NodeProgress
  readonly inputs: Pick<RoleInputs, 'variables' | 'obstacle'>
  readonly works: () => readonly RoleWork[]
  readonly view: () => LocalView
  readonly readiness: (work: RoleSpec) => Readiness
  readonly hasFollowed: (work: RoleSpec) => boolean
}

export class LocalWork {
  readonly receipts: NodeReceipts
  readonly #port: LocalWorkPort
  readonly #reports = new Map<string, RoleReport>()
  /** Roles that were ready, and are at work on a change that needed no play. Nor would one help. */
  readonly #following = new Set<string>()

  constructor(port: LocalWorkPort) {
    this.#port = port
    const hasSucceeded = (role: string): boolean => port.progress.of(role)?.state === 'ok'
    this.receipts = new NodeReceipts({ ...port, hasSucceeded })
  }

  of(role: RoleWork): Work {
    const view = this.#port.view()
    const work = this.#withView(role, this.#port.works(), view)
    const {
      hasSucceeded = false,
      state,
      version,
      isLeader,
    } = this.#port.progress.of(role.role) ?? {}
    const isApplied = state === 'ok' && version === role.version
    const isNewLeader = !isLeader && role.data?.['cluster_os_leader'] === view.self.name
    const isTakeover = hasReceipts(role) && isApplied && isNewLeader
    return { ...work, isHere: hasSucceeded, isApplied, isTakeover, ...this.receipts.status(work) }
  }

  /** Records the progress that a play on this node reports. */
  take(name: string, progress: Progress): void {
    const works = this.#port.works()
    const role = works.find((each) => each.role === name)
    if (role) this.receipts.take(this.#withView(role, works, this.#port.view()), progress)
    this.#following.delete(name)
    this.#port.progress.take(name, progress)
  }

  /** Compares the receipts with the view. Call it whenever that may have changed. */
  update(works: readonly RoleWork[]): void {
    const view = this.#port.view()
    this.receipts.keep(works.map(({ role }) => role))
    this.#reports.clear()
    for (const role of works.filter(hasReceipts)) {
      const work = this.#withView(role, works, view)
      const { isReady = false, isOverdue = false } = this.#port.readiness(role)
      if (isReady || isOverdue) this.#following.delete(role.role)
      const isFine = isReady || this.#following.has(role.role)
      const { report, isCurrent } = this.receipts.update(work, isFine)
      const hasAdvanced = isCurrent && this.#port.progress.advance(role)
      if (hasAdvanced && isFine) this.#following.add(role.role)
      this.#reports.set(role.role, report)
    }
  }

  /** What the last `update` has found. */
  report(role: string): RoleReport | undefined {
    return this.#reports.get(role)
  }

  obstacle(role: RoleWork, works: readonly RoleWork[], view: LocalView): Obstacle | undefined {
    const { progress, hasFollowed, inputs } = this.#port
    return obstacleOf(role, works, view, progress, hasFollowed) ?? inputs.obstacle(role)
  }

  #withView(role: RoleWork, works: readonly RoleWork[], view: LocalView): Work {
    const { isStateful: _, hasSecret, ...spec } = role
    const obstacle = this.obstacle(role, works, view)
    return {
      ...spec,
      ...(hasSecret && { secrecy: this.#port.secrets.of(role.role) }),
      ...localData(role, view, this.#port.inputs.variables(role)),
      ...(obstacle && { waiting: obstacle.message }),
    }
  }
}
