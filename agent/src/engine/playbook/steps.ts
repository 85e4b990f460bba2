// The inputs and effects of a play's state machine: the types that engine/run/strategy/linear.ts
// shares with its callers.
import type { Item, Task } from './model.ts'

export type Status = 'ok' | 'changed' | 'skipped' | 'failed' | 'unreachable' | 'unknown'

/** What a host did with a task. `result` is carried through to the report, unread. */
export interface Outcome<R> {
  readonly status: Status
  /** A failure that is ignored goes on as if it were none. */
  readonly isIgnored: boolean
  readonly notify: readonly string[]
  /** Tasks that an include brought. */
  readonly included?: readonly Item[]
  /** Handlers of included roles, keyed so that each is added once. */
  readonly handlers?: ReadonlyMap<string, readonly Task[]>
  readonly result: R
}

export type Input<R> =
  | { readonly kind: 'start' }
  /** The running task of the host would change something, and asks whether it may. */
  | { readonly kind: 'waiting'; readonly host: string }
  | { readonly kind: 'finished'; readonly host: string; readonly outcome: Outcome<R> }
  /** The play is to end now: a signal. */
  | { readonly kind: 'abort' }

export type Effect<R> =
  | {
      readonly kind: 'run'
      readonly host: string
      readonly task: Task
      /** Check mode cannot predict whether this handler is notified. */
      readonly isMaybe: boolean
      /** All hosts have come here already: the task need not ask. */
      readonly isReleased: boolean
    }
  | { readonly kind: 'release'; readonly host: string }
  | {
      readonly kind: 'report'
      readonly host: string
      readonly task: Task
      readonly outcome: Outcome<R>
      readonly isRescued: boolean
    }
  /** The result of a run_once task holds for these hosts too. */
  | {
      readonly kind: 'share'
      readonly from: string
      readonly hosts: readonly string[]
      /** All that the task was done for, whether they register its result or not. */
      readonly others: readonly string[]
      readonly task: Task
      readonly outcome: Outcome<R>
    }
  | {
      readonly kind: 'end'
      readonly reason: 'done' | 'fatal' | 'percentage' | 'aborted' | 'end_play'
    }

/**
 * How hosts wait for each other. linear: for every task that changes something. free: never.
 * host_pinned: never, and a host starts when another has finished.
 */
export const STRATEGIES = ['linear', 'free', 'host_pinned'] as const
export type Strategy = (typeof STRATEGIES)[number]

/** What `order` may be. */
export const ORDERS = [
  'inventory',
  'reverse_inventory',
  'sorted',
  'reverse_sorted',
  'shuffle',
] as const

/** What a handler is notified by. */
export interface HandlerNames {
  readonly names: readonly string[]
  readonly listen: readonly string[]
}

export interface Policy {
  readonly anyErrorsFatal: boolean
  /** The play ends when a larger share of its hosts than this is lost. */
  readonly maxFailPercentage: number | undefined
  /** The number of hosts to which the percentage refers. Default: all hosts given. */
  readonly batchSize?: number
  /** Default: linear. */
  readonly strategy?: Strategy
  /** Hosts under way at a time, for host_pinned. */
  readonly forks?: number
  /** A failed host still runs the handlers that it has notified. */
  readonly forceHandlers?: boolean
  /** Evaluates a boolean keyword that may be a template. Default: its literal value. */
  readonly isOn?: (task: Task, keyword: 'run_once' | 'any_errors_fatal') => boolean
  /** A handler's names for a host. Default: its literal names. */
  readonly namesOf?: (handler: Task, host: string) => HandlerNames
}

export type EndReason = Extract<Effect<never>, { kind: 'end' }>['reason']
