// Runs the removal playbook of each role that was applied on this node and is now switched off.
// Such a role has no coordinator, so every node does it by itself, also one that was away at the
// time.
import type { Clock } from '../../shared/sys/clock.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { RetryLoop } from '../node/retry-loop.ts'
import { asUnit } from '../node/transient-unit.ts'

export interface RemovalPort {
  readonly clock: Clock
  readonly log: (line: string) => void
  /** A name of the removal that is due for the role; undefined where none is. */
  readonly due: (role: string) => string | undefined
  readonly run: (role: string) => Promise<boolean>
}

const LIMIT_MS = 24 * 3_600_000

export class Removals {
  readonly #port: RemovalPort
  readonly #loops = new Map<string, RetryLoop>()

  constructor(port: RemovalPort) {
    this.#port = port
  }

  /** `roles`: those that may be due. */
  look(roles: readonly string[]): void {
    const { clock, log, due, run } = this.#port
    for (const [role, loop] of this.#loops) {
      if (due(role) !== undefined || loop.isRunning) continue
      loop.close()
      this.#loops.delete(role)
    }
    for (const role of roles.filter((each) => due(each) !== undefined)) {
      const loop =
        this.#loops.get(role) ??
        new RetryLoop({
          clock,
          wanted: () => due(role),
          run: () => run(role),
          onFailure: () => log(`${role}: removal failed; see: cluster-os runs`),
          togetherMs: 500,
          againMs: 10_000,
          againMostMs: 600_000,
        })
      this.#loops.set(role, loop)
      loop.look()
    }
  }

  close(): void {
    for (const loop of this.#loops.values()) loop.close()
  }
}

export async function removeByUnit(role: string): Promise<boolean> {
  const unit = asUnit(`cluster-os-here-${role}`, [], ['act', role, '--here', '--remove'])
  return (await runProgram(unit, { timeoutMs: LIMIT_MS })).code === 0
}
