// Runs a dry round of a role for any member that asks the coordinator's gate. Real rounds have
// priority: they never wait for a dry run, and abort one that is in progress.
import type { Call, Calls } from '../../gate/handlers.ts'
import { RateLimit, TOO_SOON } from '../../gate/rate-limit.ts'
import { GateRefusal, type GateStream, type Refusal } from '../../gate/stream.ts'
import { answerByUnit, type UnitPort } from './apply-handler.ts'

export interface DryRunsPort extends UnitPort {
  /** Why the role cannot have a dry run now; undefined if it can. */
  readonly refusalOf: (role: string) => Refusal | undefined
}

export const BUSY: Refusal = {
  refused: 'busy',
  message: 'its coordinator is busy: cluster-os logs -f',
}
/** Rate limit: a dry run occupies all members, so no caller may request them continuously. */
const MIN_INTERVAL_MS = 3000
/** A round's normal exit codes. Failed or unreachable members are already in its output. */
const NORMAL_EXIT = /^ended with [0246]\b/

export class DryRuns {
  readonly #port: DryRunsPort
  readonly #lanes = new Map<string, GateStream>()
  readonly #asked: RateLimit

  constructor(calls: Calls, port: DryRunsPort) {
    this.#port = port
    this.#asked = new RateLimit(port.clock, MIN_INTERVAL_MS)
    calls.add('plan', { for: 'members', answer: (call) => this.#answer(call) })
  }

  /** `{ role }`; answers with lines of JSON, as a report has them. */
  async #answer({ from, ask, lane }: Call): Promise<void> {
    const role = typeof ask['role'] === 'string' ? ask['role'] : ''
    const refusal = this.#port.refusalOf(role) ?? (this.#lanes.has(role) ? BUSY : undefined)
    if (refusal !== undefined) throw new GateRefusal(refusal)
    if (!this.#asked.isDue(from, role)) throw new GateRefusal(TOO_SOON)
    this.#lanes.set(role, lane)
    try {
      lane.begin({})
      const words = ['coordinate', role, '--check']
      const end = await answerByUnit(lane, `cluster-os-plan-${role}`, words, this.#port)
      if (!NORMAL_EXIT.test(end)) throw new GateRefusal({ refused: 'failed', message: end })
    } finally {
      this.#lanes.delete(role)
    }
  }

  /** Aborts the role's dry run, because a real round is starting. */
  end(role: string): void {
    this.#lanes.get(role)?.refuse(BUSY)
  }
}
