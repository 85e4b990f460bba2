// The controller's side of a host that executes a play itself. It consumes the host's results in
// order, permits each change once the play has reached it, and runs the tasks that the host cannot.
// If the host's runner fails in any way, the controller continues without it.
import { ClusterError } from '../../shared/errors.ts'
import { Sealed } from '../../shared/value/value.ts'
import type { Task } from '../playbook/model.ts'
import type { Attempt } from '../run/module-run.ts'
import { type Finished, isForController, type Partner, type Try } from '../run/remote-runner.ts'
import type { Visit } from '../run/targets/host-mutex.ts'
import { type Order, type Report, readTold, type Told } from './messages.ts'
import { fromGraph, toGraph } from './serialize.ts'

export interface LeaderOptions {
  readonly host: string
  readonly batch: number
  readonly isAlone: boolean
  /** Begins an access to the host's machine; see engine/run/targets/host-mutex.ts. */
  readonly visit: () => Visit
  readonly onUnheld: () => void
  /** Once, when the host's runner is no longer asked. */
  readonly onLeft: (reason: string) => void
}

type ExecutorQuery = { readonly wants: string; readonly index: number }

/** The place of a task as both sides write it. */
export function wordOf(task: Task): string {
  return task.path.join('.')
}

export class Leader implements Partner {
  readonly #options: LeaderOptions
  readonly #queue: (Told | ExecutorQuery)[] = []
  readonly #finished = new Map<string, () => Finished>()
  /** The task that the host has left to us, and waits for. */
  #yours: string | undefined
  #wake: (() => void) | undefined
  #say: ((order: Order) => void) | undefined
  #isLeft = false
  #failure: ClusterError | undefined
  /** An attempt may have changed the host, and its result has not arrived. */
  #isActing = false
  #visit: Visit

  constructor(options: LeaderOptions) {
    this.#options = options
    this.#visit = options.visit()
  }

  /** The host's runner is there, and has been given the play. */
  meet(say: (order: Order) => void): void {
    this.#say = say
  }

  /**
   * Nothing more comes from there; what has come still counts. `failure` is what became of a try
   * that was changing something.
   */
  leave(reason: string, failure?: ClusterError): void {
    if (this.#isLeft) return
    this.#isLeft = true
    this.#failure = failure
    this.#options.onLeft(reason)
    this.#wake?.()
  }

  /** The batch is over. */
  end(): void {
    this.#say?.({ end: this.#options.batch })
    this.leave('')
  }

  hear(report: Report): void {
    // Ignore reports from an abandoned runner, and those of earlier batches.
    if (this.#isLeft || report.batch !== this.#options.batch) return
    if ('told' in report) this.#queue.push(readTold(fromGraph(report.told, 'host')))
    else if ('wants' in report) this.#queue.push(report)
    else if ('unheld' in report) this.#options.onUnheld()
    else if ('gone' in report) this.leave(report.gone, halfDone(report.gone))
    else this.#take(report.yours)
    this.#wake?.()
  }

  #take(task: string): void {
    this.#yours = task
    this.#answer()
  }

  /** Sends the host the result of the task that it waits for, once that is known. */
  #answer(): void {
    const task = this.#yours
    const finished = task === undefined ? undefined : this.#finished.get(task)
    if (task === undefined || finished === undefined || this.#isLeft) return
    this.#yours = undefined
    try {
      const what = toGraph(guarded(finished()))
      this.#say?.({ finished: task, batch: this.#options.batch, what })
    } catch {
      this.leave('the result of a task cannot be sent')
    }
  }

  finish(task: Task, finished: () => Finished): void {
    if (this.#isLeft) return
    this.#finished.set(wordOf(task), finished)
    this.#answer()
  }

  /** Here nothing waits for the host: it is asked to wait for us. */
  release(): Promise<boolean> {
    return Promise.resolve(false)
  }

  async try(step: Try): Promise<Attempt> {
    const told = await this.#next(step, 'try')
    if (told === undefined) return step.here()
    if (told.error !== undefined) throw told.error
    if (told.attempt === undefined) throw new Error(`${this.#options.host} reported no result`)
    return told.attempt
  }

  async gather(step: Try): Promise<unknown> {
    const told = await this.#next(step, 'gather')
    if (told === undefined) return step.here()
    if (told.error !== undefined) throw told.error
    return undefined
  }

  /** The host's result for the attempt; undefined if the controller must run it. */
  async #next(step: Try, what: Told['what']): Promise<Told | undefined> {
    if (isForController(step.task, this.#options.isAlone)) return undefined
    let isReleased = false
    for (;;) {
      const first = await this.#first(step)
      if (first === undefined) return undefined
      if ('wants' in first) {
        await this.#allow(step)
        isReleased = true
      } else if (first.what === 'gather' && what === 'try') {
        // The host needs facts in the midst of a task, and this side does not.
        this.#keep(first, step)
      } else if (first.what !== what) {
        this.#queue.unshift(first)
        return undefined
      } else {
        return this.#accept(first, step, isReleased)
      }
    }
  }

  /** Takes what comes next of the try; undefined where nothing will come. */
  async #first({ task, index }: Try): Promise<Told | ExecutorQuery | undefined> {
    const word = wordOf(task)
    for (;;) {
      const first = this.#queue.shift()
      if (first !== undefined) {
        if (('wants' in first ? first.wants : first.task) === word && first.index === index) {
          return first
        }
        this.#part('it has reached a different task')
      } else if (this.#isLeft) {
        return this.#alone()
      } else if (this.#yours === word) {
        if (this.#isActing) throw this.#stopped('it needs the controller during the task')
        return undefined
      } else if (this.#yours !== undefined) {
        this.#part('it has reached a different task')
      } else {
        await this.#news()
      }
    }
  }

  /** The host may change something: all others have come as far. */
  async #allow(step: Try): Promise<void> {
    const isStale = await step.release(isEdit(step.task) ? this.#visit : undefined)
    this.#isActing = true
    this.#say?.({ go: this.#options.batch, isStale })
  }

  #accept(told: Told, step: Try, isReleased: boolean): Told | undefined {
    this.#isActing = false
    const isStale = isEdit(step.task) && !isReleased && this.#visit.isStale
    this.#visit.end()
    this.#visit = this.#options.visit()
    if (isStale) {
      this.#part('others have changed its machine')
      return undefined
    }
    this.#keep(told, step)
    return told
  }

  /** Abandons the runner. Any work that it did ahead changed nothing, and is discarded. */
  #part(reason: string): void {
    this.#queue.length = 0
    this.leave(reason)
  }

  #keep({ facts, tookMs }: Told, step: Try): void {
    step.took(tookMs)
    for (const { values, isComplete } of facts) {
      step.keep({ kind: 'facts', host: this.#options.host, values, isComplete })
    }
  }

  /** From here on without the host's runner. */
  #alone(): undefined {
    this.#visit.end()
    const failure = this.#isActing ? this.#failure : undefined
    this.#isActing = false
    if (failure !== undefined) throw failure
    return undefined
  }

  /** Doing it once more from here might do it twice. */
  #stopped(reason: string): ClusterError {
    this.#isActing = false
    this.#visit.end()
    return halfDone(reason)
  }

  #news(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve
    })
  }
}

function halfDone(reason: string): ClusterError {
  return new ClusterError('TASK_FAILED', `the host stopped during the task: ${reason}`, {
    hint: 'run it again: what was done stays done',
  })
}

function isEdit({ module }: Task): boolean {
  return module?.effect === 'changes'
}

/** Withholds a no_log result's value from the host. */
function guarded(finished: Finished): Finished {
  const { record } = finished
  if (!record.result.isNoLog) return finished
  const value = new Sealed('', { file: 'no_log', line: 1, column: 1 }, () => '')
  return { ...finished, record: { ...record, result: { ...record.result, value } } }
}
