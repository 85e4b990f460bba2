// Runs the removal playbook of each role that was applied on this node and is now switched off.
// Such a role has no coordinator, so every node does it by itself, also one that was away at the
// time. Roles are removed in the reverse of their `after` order.
import type { Clock } from '../../shared/sys/clock.ts'
import { runProgram } from '../../shared/sys/process.ts'
import { RetryLoop } from '../node/retry-loop.ts'
import { asUnit } from '../node/transient-unit.ts'

export interface RemovalPort {
  readonly clock: Clock
  readonly log: (line: string) => void
  /** A key for the role's pending removal; undefined if there is none. */
  readonly due: (role: string) => string | undefined
  /** The `after` of a role that is off and has a removal playbook; empty for any other. */
  readonly after: (role: string) => readonly string[]
  readonly run: (role: string) => Promise<boolean>
}

const LIMIT_MS = 24 * 3_600_000

export class Removals {
  readonly #port: RemovalPort
  readonly #loops = new Map<string, RetryLoop>()
  #roles: readonly string[] = []

  constructor(port: RemovalPort) {
    this.#port = port
  }

  /** `roles`: those that may be due. Call it again when one of them has been removed. */
  look(roles: readonly string[]): void {
    const { clock, log, run } = this.#port
    const due = (role: string): string | undefined =>
      this.#isNeeded(role) ? undefined : this.#port.due(role)
    this.#roles = roles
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
          retryMs: 10_000,
          maxRetryMs: 600_000,
        })
      this.#loops.set(role, loop)
      loop.look()
    }
  }

  /** A role that comes after this one has yet to be removed. Roles in a cycle do not wait. */
  #isNeeded(role: string): boolean {
    const earlier = this.#earlier(role)
    return this.#roles.some((other) => !earlier.has(other) && this.#earlier(other).has(role))
  }

  /** The roles that `role` comes after, directly or not. */
  #earlier(role: string): Set<string> {
    const { after } = this.#port
    const found = new Set(after(role))
    for (const name of found) for (const next of after(name)) found.add(next)
    return found
  }

  close(): void {
    for (const loop of this.#loops.values()) loop.close()
  }
}

export async function removeByUnit(role: string): Promise<boolean> {
  const unit = asUnit(`cluster-os-here-${role}`, [], ['act', role, '--here', '--remove'])
  return (await runProgram(unit, { timeoutMs: LIMIT_MS })).code === 0
}
