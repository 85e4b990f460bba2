// What a role's coordinator would have members do now, for any member that asks by the gate: a unit
// looks and changes nothing. Rounds go first: they wait for no plan, and end the one under way. Not
// here: rounds (rounds.ts), and looking (cluster/reconciler/coordinator/round.ts).
import type { Call, Calls } from '../../gate/handlers.ts'
import { RateLimit, TOO_SOON } from '../../gate/rate-limit.ts'
import { GateRefusal, type GateStream, type Refusal } from '../../gate/stream.ts'
import { answerByUnit, type UnitPort } from './apply-handler.ts'

export interface DryRunsPort extends UnitPort {
  /** Why there can be no plan of a role now; undefined where there can. */
  readonly refusalOf: (role: string) => Refusal | undefined
}

export const BUSY: Refusal = {
  refused: 'busy',
  message: 'its coordinator is busy: cluster-os logs -f',
}
/** All members look for one of them: nobody has them do nothing else. */
const APART_MS = 3000
/** As a round's: members that failed or were not reached are told of in its lines. */
const IS_TOLD = /^ended with [0246]\b/

export class DryRuns {
  readonly #port: DryRunsPort
  readonly #lanes = new Map<string, GateStream>()
  readonly #asked: RateLimit

  constructor(calls: Calls, port: DryRunsPort) {
    this.#port = port
    this.#asked = new RateLimit(port.clock, APART_MS)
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
      if (!IS_TOLD.test(end)) throw new GateRefusal({ refused: 'failed', message: end })
    } finally {
      this.#lanes.delete(role)
    }
  }

  /** Something is to be done for the role. */
  end(role: string): void {
    this.#lanes.get(role)?.refuse(BUSY)
  }
}
