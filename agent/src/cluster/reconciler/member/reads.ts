// Records what a play reads, for the receipt that its agent keeps (receipts/receipt.ts).
import type { Progress } from '../../client/requests.ts'
import { hasReceipts, type Work } from '../assignment.ts'
import { inputsRead, isBuiltInService } from '../receipts/inputs.ts'

export class Reads {
  readonly #variables = new Set<string>()
  #isDry = true
  #isResumed = false

  /** Returns the listener for one run. */
  begin(isCheck: boolean, isResumed: boolean): (name: string) => void {
    this.#isDry &&= isCheck
    this.#isResumed ||= isResumed
    return (name) => void this.#variables.add(name)
  }

  /**
   * A resumed run skips tasks, so its reads are unknown. A built-in service then gets no receipt
   * and plays again at once, or the next new user or member would start that play.
   */
  receipt(work: Work): Pick<Progress, 'receipt'> {
    if (work.inputs === undefined || (this.#isResumed && isBuiltInService(work))) return {}
    const isKnown = hasReceipts(work) && !this.#isResumed && !this.#variables.has('vars')
    const reads = isKnown ? inputsRead(this.#variables) : undefined
    return { receipt: { inputs: work.inputs, reads, isDry: this.#isDry } }
  }
}

/** Why the play runs, for reports and metrics. */
export function reasonsOf({ reasons = [] }: Work, isResume: boolean): readonly string[] {
  if (reasons.length > 0) return reasons
  return [isResume ? 'resume' : 'check']
}
