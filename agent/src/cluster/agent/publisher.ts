// Collects what this node's roles, leaders and controllers report, and publishes it when it changes.
import type { Controllers } from '../controllers/controllers.ts'
import type { Leaders } from '../leader/leaders.ts'
import { isUpgrading } from '../node/member-view.ts'
import type { RoleReport, Targets } from '../node/published.ts'
import { hasReceipts, type RoleWork } from '../reconciler/assignment.ts'
import { ReportBatch } from '../rollout/batch.ts'
import type { NodeProgress } from '../rollout/progress.ts'
import { targetsOf } from '../rollout/summary.ts'
import type { Sleep } from '../sleep/sleep.ts'
import type { ClusterView } from './cluster-view.ts'
import type { LocalWork } from './local-work.ts'
import type { RoleInputs } from './role-inputs.ts'
import type { ServicesPort } from './services-port.ts'

interface Sources extends Pick<ServicesPort, 'clock' | 'token' | 'publish' | 'onChange'> {
  readonly cluster: ClusterView
  readonly progress: NodeProgress
  readonly work: LocalWork
  readonly inputs: RoleInputs
  readonly leaders: Leaders
  readonly controllers: Controllers
  readonly sleep: Sleep
}

export class Publisher {
  /** What was last published, as JSON. */
  text = ''
  readonly #sources: Sources
  readonly #targets = new Map<string, Targets>()
  readonly #batch: ReportBatch

  constructor(sources: Sources) {
    this.#sources = sources
    this.#batch = new ReportBatch(sources.clock, sources.onChange)
  }

  close(): void {
    this.#batch.close()
  }

  /** From a round: the members that the role's playbook is for. */
  setTargets(role: string, version: string, nodes: readonly string[]): void {
    const targets = targetsOf(version, nodes, this.#sources.cluster.placement.members)
    if (targets === undefined) this.#targets.delete(role)
    else this.#targets.set(role, targets)
    this.#sources.onChange()
  }

  publish(works: readonly RoleWork[]): void {
    const { cluster, inputs, sleep, publish, onChange } = this.#sources
    const roles = this.#reports(works)
    const all = {
      ...cluster.directory.published(cluster.placement.members),
      ...inputs.artifacts.published(),
      ...(sleep.own.report && { sleep: sleep.own.report }),
      ...(roles.length === 0 ? {} : { roles: Object.fromEntries(roles) }),
    }
    const text = JSON.stringify(all)
    if (text === (this.text || '{}')) return
    this.text = text
    publish(Object.keys(all).length === 0 ? undefined : all)
    onChange()
  }

  #reports(works: readonly RoleWork[]): [string, RoleReport][] {
    const { progress, work: local, inputs, leaders, token } = this.#sources
    const names = new Set([...works.map(({ role }) => role), ...progress.roles()])
    return [...this.#progress([...names].toSorted(), works)].map(([role, own]) => {
      const work = works.find((each) => each.role === role)
      const targets = token(role) && this.#targets.get(role)
      const full = work ? inputs.report(work, own, works) : own
      const more = { ...local.report(role), ...leaders.report(role) }
      return [role, { ...full, ...more, ...(targets ? { targets } : {}) }]
    })
  }

  #progress(names: readonly string[], works: readonly RoleWork[]): ReadonlyMap<string, RoleReport> {
    const { cluster, progress, work: local, controllers } = this.#sources
    const view = cluster.local()
    const reports = names.map((role): [string, RoleReport] => {
      const work = works.find((each) => each.role === role)
      const obstacle = work && local.obstacle(work, works, view)
      const applied = controllers.report(role, progress.report(role, work))
      // What is already applied may be ready while the next version waits: `upgrade` reads that.
      return [role, obstacle ? { ...applied, version: work.version ?? '', ...obstacle } : applied]
    })
    // Without receipts, a coordinator starts its rounds by these reports.
    const batched = isUpgrading(view.placement.members) ? [] : works.filter(hasReceipts)
    return this.#batch.next(
      new Map(reports),
      batched.map(({ role }) => role),
    )
  }
}
