// What a role's last good play on this node has read, and so whether the node is due for another:
// docs/development/decisions/0032-receipts.md.
import type { Clock } from '../../../shared/sys/clock.ts'
import type { Progress } from '../../client/requests.ts'
import type { RoleReport } from '../../node/published.ts'
import { type Inputs, isAlwaysRead, MEMBER_INPUTS } from './inputs.ts'

/** Reasons for a play that no variable shows. Each is an input that counts up. */
export type Mark = 'drift' | 'periodic check' | 'not ready'

/** After these, a dry run decides whether the play runs. */
export const isSuspicion = (reason: string): boolean =>
  reason === 'drift' || reason === 'periodic check'

/** In place of a digest: only a visit brings this input, so the node stays due. */
export const LACKING = 'lacking'

const CHECK_MS = 15 * 60_000
/** Checks fall on this grid, so that members share a round. Each role has its own offset. */
const CHECK_GRID_MS = 5 * 60_000
/** An old PC can need all its time for the checks, and would never finish starting its services. */
const OVERLOADED_CHECK_MS = 4 * 3_600_000
/** Doubled each time. It is longer than a role takes to be overdue. */
const NOT_READY_MS = 120_000

/** Changes of these inputs alone wait while the cluster is in that condition, up to a limit. */
const HOLDS = {
  // The leader of the evening may lead again.
  isLeaderlessAfterBoot: {
    limitMs: CHECK_MS,
    inputs: /^(?:leadership$|cluster_os_\w*leader|group)/,
  },
  isLeaderStarting: { limitMs: 30_000, inputs: /^cluster_os_leader/ },
  areManyDown: { limitMs: 60_000, inputs: /^(?:members|cluster_os_groups)$/ },
} as const

export interface Situation extends Readonly<Record<keyof typeof HOLDS, boolean>> {
  /** The node cannot take a visit yet, or is about to run the play without a coordinator. */
  readonly isWaiting: boolean
  /** The role is ready, or a play could not make it so. */
  readonly isReady: boolean
}

export interface LastPlay {
  readonly inputs: Inputs
  /** The names of the inputs that it has read; undefined for all. */
  readonly reads: ReadonlySet<string> | undefined
}

export class Receipt {
  readonly #clock: Clock
  readonly #offsetMs: number
  readonly #onChange: () => void
  readonly #isOverloaded: () => boolean
  readonly #marks: Partial<Record<Mark, string>> = {}
  #last: (LastPlay & { readonly atMs: number }) | undefined
  #isRestored = false
  #whyNone = 'first play'
  #isOpen = false
  #visits = 0
  #serial: number
  /** What it was last due for. */
  #due: string | undefined
  #heldSinceMs: number | undefined
  #notReadyMs = NOT_READY_MS
  readonly #timers = new Map<string, () => void>()

  constructor(role: string, clock: Clock, onChange: () => void, isOverloaded = () => false) {
    this.#isOverloaded = isOverloaded
    this.#clock = clock
    this.#onChange = onChange
    this.#offsetMs = Buffer.from(role).reduce((sum, byte) => (sum * 7919 + byte) % CHECK_GRID_MS, 0)
    this.#serial = Math.floor(clock.wall())
  }

  get ageMs(): number {
    return this.#clock.now() - (this.#last?.atMs ?? Number.NEGATIVE_INFINITY)
  }

  /** It comes from an earlier run of the agent, and no play has confirmed it yet. */
  get isRestored(): boolean {
    return this.#isRestored
  }

  /** The last good play, without the marks: the next agent counts those from the start. */
  get lasting(): LastPlay | undefined {
    if (this.#last === undefined) return undefined
    const entries = Object.entries(this.#last.inputs).filter(([name]) => !(name in this.#marks))
    return { inputs: Object.fromEntries(entries), reads: this.#last.reads }
  }

  restore(last: LastPlay): void {
    this.#accept(last)
    this.#isRestored = true
  }

  withMarks(inputs: Inputs): Inputs {
    return { ...inputs, ...this.#marks }
  }

  mark(mark: Mark): void {
    this.#marks[mark] = String(Number(this.#marks[mark] ?? 0) + 1)
    this.#onChange()
  }

  /** Why a play is needed: mostly the names of inputs that have changed. */
  reasons(inputs: Inputs): string[] {
    if (this.#last === undefined) return [this.#whyNone]
    const { inputs: before, reads } = this.#last
    const changed = Object.keys({ ...before, ...inputs }).filter(
      (name) => before[name] !== inputs[name] && (isAlwaysRead(name) || (reads?.has(name) ?? true)),
    )
    return this.#isOpen && changed.every(isSuspicion) ? ['unfinished play'] : changed
  }

  /**
   * Whether the next play can be expected not to read the members. New files, settings or
   * leadership may take it to other tasks. If it does read them, its receipt corrects it later.
   */
  ignoresMembers(inputs: Inputs): boolean {
    const { reads, inputs: before } = this.#last ?? {}
    if (reads === undefined || MEMBER_INPUTS.some((name) => reads.has(name))) return false
    // The play's `hosts` depend on this node's groups, although that counts as no read.
    if (before?.['group_names'] !== inputs['group_names']) return false
    return this.reasons(inputs).every((reason) => isSuspicion(reason) || !isAlwaysRead(reason))
  }

  /** Records a play's progress. `inputs` are the current ones. */
  take({ state, receipt }: Progress, inputs: Inputs): void {
    this.#isOpen = state === 'applying'
    if (this.#isOpen) return
    if (state === 'failed' || receipt === undefined) return this.drop('retry')
    // A dry run does not reach the tasks that depend on a command's result.
    const kept = receipt.isDry ? this.#last?.reads : []
    const reads = receipt.reads && kept && new Set([...kept, ...receipt.reads])
    // The play may have seen either value of an input that changed meanwhile.
    const sure = Object.entries(receipt.inputs).map(([name, digest]) => [
      name,
      digest === inputs[name] && digest !== LACKING ? digest : '',
    ])
    this.#accept({ inputs: Object.fromEntries(sure), reads })
  }

  #accept(last: LastPlay): void {
    this.#last = { ...last, atMs: this.#clock.now() }
    this.#isRestored = false
    const pastGridMs = (this.#clock.wall() + this.#offsetMs) % CHECK_GRID_MS
    // A second late, as a timer may fire early by the wall clock.
    this.#markAfter('periodic check', CHECK_MS - pastGridMs + 1000)
  }

  #markAfter(mark: Mark, delayMs: number): void {
    this.#after(mark, delayMs, () => {
      if (this.#isOverloaded() && this.ageMs < OVERLOADED_CHECK_MS) {
        this.#markAfter(mark, CHECK_GRID_MS)
      } else this.mark(mark)
    })
  }

  drop(reason: string): void {
    this.#last = undefined
    this.#isRestored = false
    this.#whyNone = reason
  }

  /** Until the returned function is called, the node asks for no further visit. */
  beginVisit(): () => void {
    this.#visits++
    return () => {
      this.#visits--
      this.#onChange()
    }
  }

  /** What the node publishes. `inputs` there changes whenever it becomes due again. */
  report(inputs: Inputs, now: Situation): Pick<RoleReport, 'isDue' | 'inputs'> {
    this.#watchReadiness(now.isReady || now.isWaiting || this.#last === undefined)
    const reasons = this.reasons(inputs)
    if (this.#isHeld(reasons, now) || now.isWaiting || reasons.length === 0) this.#due = undefined
    else if (this.#visits === 0) {
      const values = this.#last === undefined ? inputs : reasons.map((name) => [name, inputs[name]])
      const due = JSON.stringify([this.#last?.atMs, values])
      if (due !== this.#due) this.#serial++
      this.#due = due
    }
    return { inputs: this.#serial.toString(36), ...(this.#due !== undefined && { isDue: true }) }
  }

  close(): void {
    for (const name of this.#timers.keys()) this.#cancel(name)
  }

  #isHeld(reasons: readonly string[], now: Situation): boolean {
    const limitOf = (reason: string): number =>
      Object.entries(HOLDS).find(
        ([name, { inputs }]) => now[name as keyof typeof HOLDS] && inputs.test(reason),
      )?.[1].limitMs ?? 0
    const nowMs = this.#clock.now()
    this.#heldSinceMs = reasons.length === 0 ? undefined : (this.#heldSinceMs ?? nowMs)
    if (this.#heldSinceMs === undefined) return false
    const leftMs = this.#heldSinceMs + Math.min(...reasons.map(limitOf)) - nowMs
    if (leftMs > 0) this.#after('hold', leftMs, this.#onChange)
    return leftMs > 0
  }

  /** A play may have skipped a step because a service did not answer. */
  #watchReadiness(isFine: boolean): void {
    if (isFine) {
      this.#notReadyMs = NOT_READY_MS
      this.#cancel('not ready')
    } else if (!this.#timers.has('not ready')) {
      this.#markAfter('not ready', this.#notReadyMs)
      this.#notReadyMs = Math.min(2 * this.#notReadyMs, CHECK_MS)
    }
  }

  #after(name: string, delayMs: number, action: () => void): void {
    this.#cancel(name)
    const cancel = this.#clock.after(delayMs, () => {
      this.#timers.delete(name)
      action()
    })
    this.#timers.set(name, cancel)
  }

  #cancel(name: string): void {
    this.#timers.get(name)?.()
    this.#timers.delete(name)
  }
}
