// Every member fetches what a node publishes. So a node that applies a change without a play
// publishes the result of all its roles once, and not each step of each role.
import type { Clock } from '../../shared/sys/clock.ts'
import type { RoleReport } from '../node/published.ts'

/** After this time the node says what it waits for. */
export const BATCH_MS = 10_000

type Reports = ReadonlyMap<string, RoleReport>

const isReady = (report?: RoleReport): boolean => report?.state === 'ok' && report.isReady === true

export class ReportBatch {
  readonly #clock: Clock
  readonly #onChange: () => void
  #published: Reports = new Map()
  #cancel: (() => void) | undefined
  #isLate = false

  constructor(clock: Clock, onChange: () => void) {
    this.#clock = clock
    this.#onChange = onChange
  }

  /**
   * The reports to publish. Those of `roles` that are catching up keep their earlier version until
   * all are ready, so that the change counts as not applied. A play or a failure shows at once.
   */
  next(reports: Reports, roles: readonly string[]): Reports {
    const behind = [...reports].filter(
      ([role, report]) => roles.includes(role) && this.#isCatchingUp(role, report),
    )
    const next = new Map(reports)
    if (this.#isLate || behind.every(([, report]) => isReady(report))) this.close()
    else {
      this.#cancel ??= this.#clock.after(BATCH_MS, () => {
        this.#isLate = true
        this.#onChange()
      })
      for (const [role, { servers, turn }] of behind) {
        const others = { ...(servers && { servers }), ...(turn && { turn }) }
        next.set(role, { ...this.#published.get(role), ...others })
      }
    }
    this.#published = next
    return next
  }

  close(): void {
    this.#cancel?.()
    this.#cancel = undefined
    this.#isLate = false
  }

  #isCatchingUp(role: string, report: RoleReport): boolean {
    const before = this.#published.get(role)
    if (!isReady(before) || report.isOverdue === true || report.isOutage === true) return false
    const isNew = report.state === 'ok' && report.version !== before?.version
    return isNew || report.code === 'waiting-for-role'
  }
}
