// Records what a play reads, for the receipt that its agent keeps (receipts/receipt.ts).
import type { Progress } from '../../client/requests.ts'
import { hasReceipts, type Work } from '../assignment.ts'
import { inputsRead } from '../receipts/inputs.ts'

export class Reads {
  readonly #variables = new Set<string>()
  #isDry = true

  /** Returns the listener for one run. A resumed run skips tasks, and so counts as reading all. */
  begin(isCheck: boolean, isResumed: boolean): (name: string) => void {
    this.#isDry &&= isCheck
    if (isResumed) this.#variables.add('vars')
    return (name) => void this.#variables.add(name)
  }

  receipt(work: Work): Pick<Progress, 'receipt'> {
    if (work.inputs === undefined) return {}
    const isKnown = hasReceipts(work) && !this.#variables.has('vars')
    const reads = isKnown ? inputsRead(this.#variables) : undefined
    return { receipt: { inputs: work.inputs, reads, isDry: this.#isDry } }
  }
}

/** Why the play runs, for reports and metrics. */
export function reasonsOf({ reasons = [] }: Work, isResume: boolean): readonly string[] {
  if (reasons.length > 0) return reasons
  return [isResume ? 'resume' : 'check']
}
