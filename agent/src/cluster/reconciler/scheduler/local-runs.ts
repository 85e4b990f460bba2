// While there is no quorum, each node applies the roles with `scope: node` to itself.
import type { Clock } from '../../../shared/sys/clock.ts'
import { RetryLoop } from '../../node/retry-loop.ts'
import { MESH } from '../../services/builtin-roles.ts'
import type { RoleWork } from '../assignment.ts'
import { logAbort, RETRY_DELAYS, type RoleUnits } from './units.ts'
import type { SchedulerView } from './view.ts'

export interface LocalRunsPort {
  readonly clock: Clock
  readonly log: (line: string) => void
  readonly units: RoleUnits
  /** Whether enough voters are up for a quorum. */
  readonly canElect: () => boolean
}

/** How long to wait for a quorum before running a role without a coordinator. */
const QUORUM_WAIT_MS = 15_000

export class LocalRuns {
  readonly #port: LocalRunsPort
  readonly #view: SchedulerView
  readonly #loops = new Map<string, RetryLoop>()

  constructor(port: LocalRunsPort, view: SchedulerView) {
    this.#port = port
    this.#view = view
  }

  /** Call it when the inputs or the quorum may have changed. The mesh has a loop of its own. */
  check(works: readonly RoleWork[]): void {
    for (const { role, scope } of works) {
      if (scope !== 'node' || role === MESH) continue
      const loop = this.#loops.get(role) ?? this.#makeLoop(role)
      this.#loops.set(role, loop)
      loop.lookIfChanged()
    }
  }

  /** Runs the role although no input has changed, unless there is a quorum. */
  runAgain(role: string): void {
    if (!this.#port.canElect()) this.#loops.get(role)?.again()
  }

  close(): void {
    for (const loop of this.#loops.values()) loop.close()
  }

  #makeLoop(role: string): RetryLoop {
    const { clock, log, units, canElect } = this.#port
    return new RetryLoop({
      clock,
      wanted: () => (canElect() ? undefined : this.#view.digest(role)),
      run: () => units.runHere(role).catch(logAbort(role, log)),
      onFailure: () => log(`${role}: this node has not converged; see: cluster-os runs`),
      togetherMs: QUORUM_WAIT_MS,
      ...RETRY_DELAYS,
    })
  }
}
