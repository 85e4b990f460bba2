// Two runners of one play. If a host has this program, a runner there executes the same play as the
// controller. Each attempt on the host is made by one of them and reported to the other; each
// evaluates conditions, loops, results and order for itself. The controller has authority: nothing
// is changed before it has reached that task.
import { ClusterError } from '../../shared/errors.ts'
import type { Zone } from '../../shared/sys/clock.ts'
import type { Transport } from '../connection/transport.ts'
import { ONCE_ACTIONS, OWN_META, PLAY_ACTIONS } from '../playbook/builtin-actions.ts'
import type { Item, Play, Role, Task } from '../playbook/model.ts'
import type { Policy } from '../playbook/steps.ts'
import type { BatchRun } from './batch-run.ts'
import type { TaskRecord } from './journal-record.ts'
import type { Attempt } from './module-run.ts'
import type { World } from './run-state.ts'
import type { Reach } from './targets/connection-pool.ts'
import type { Visit } from './targets/host-mutex.ts'
import type { Kept } from './task-vars.ts'

/** One try at a host. */
export interface Try {
  readonly task: Task
  /** Counted within the task: items of a loop, and what `until` tries again. */
  readonly index: number
  /** Makes it from here. */
  readonly here: () => Promise<Attempt>
  /** Facts that it has left, in the order in which they came. */
  readonly kept: readonly Kept[]
  readonly keep: (kept: Kept) => void
  /** How long it took there, where that was before anybody here waited for it. */
  readonly took: (ms: number) => void
  /** Waits until something may be changed; answers whether what was seen may be stale. */
  readonly release: (visit: Visit | undefined) => Promise<boolean>
}

/** A task's result, for a runner that did not execute it. */
export interface Finished {
  readonly record: TaskRecord
  /** Tasks, handlers and roles that an include brought. */
  readonly included: readonly Item[]
  readonly handlers: ReadonlyMap<string, readonly Task[]>
  readonly roles: readonly Role[]
}

export interface Partner {
  try(step: Try): Promise<Attempt>
  /** As `try`, for all facts, which something in the task needs. */
  gather(step: Try): Promise<unknown>
  /** Before something is changed here; answers whether what was seen may be stale. */
  release(task: Task, index: number): Promise<boolean>
  /** Reports that this runner has finished a task. */
  finish(task: Task, finished: () => Finished): void
}

/** What a runner on a host has in place of the controller's surroundings. */
export interface Outpost {
  readonly host: string
  /** The controller's clock; undefined where both runners would ask it, at two moments. */
  readonly now: () => number
  readonly zone: (ms: number) => Zone
  readonly random: () => number
  readonly transport: (reach: Reach) => Transport
}

/** Thrown on a host that needs something which only the controller knows. */
export class NeedsController extends Error {}

/** Keywords with which a task works elsewhere, or beside those that follow. */
const ELSEWHERE = ['delegate_to', 'async', 'throttle'] as const

/** Modules that bring something to the controller, or that outlive the connection. */
const CONTROLLERS = new Set([
  'fetch',
  'synchronize',
  'async_status',
  'reboot',
  'wait_for_connection',
])

/** Whether the controller alone does a task, whatever its host has. `isAlone`: no other hosts. */
export function isForController(task: Task, isAlone: boolean): boolean {
  const { action, module, keywords } = task
  const name = action.value
  if (task.missing !== undefined || CONTROLLERS.has(name)) return true
  if (ELSEWHERE.some((keyword) => keywords.has(keyword))) return true
  if (!isAlone && (keywords.has('run_once') || ONCE_ACTIONS.includes(name))) return true
  if (name === 'meta') {
    const word = task.args.free?.value
    return !OWN_META.includes(typeof word === 'string' ? word : '') || word === 'reset_connection'
  }
  return module === undefined && name !== 'gather_facts' && PLAY_ACTIONS.has(name)
}

/** Whether a task asks its host for anything: what does not, each runner does for itself. */
export function isAtHost({ action, module }: Task): boolean {
  if (action.value === 'gather_facts') return true
  return module !== undefined && module.effect !== 'none'
}

/** The error as a person sees it; one that is none of ours is a fault of the program. */
export function asTold(error: unknown): ClusterError | undefined {
  return error instanceof ClusterError ? error : undefined
}

/** Filters a finished task for one host, whose runner must not get other hosts' variables. */
export function keptFor(host: string, finished: Finished): Finished {
  const kept = finished.record.kept.flatMap((each): Kept[] => {
    if (each.kind === 'fact') return each.hosts.includes(host) ? [{ ...each, hosts: [host] }] : []
    const isOwn = ['facts', 'included', 'clear_facts'].includes(each.kind)
    return isOwn && 'host' in each && each.host === host ? [each] : []
  })
  return { ...finished, record: { ...finished.record, kept } }
}

/** A batch of hosts as it begins. */
export interface BatchStart {
  readonly world: World
  readonly batchRun: BatchRun
  readonly play: Play
  readonly items: readonly Item[]
  readonly policy: Policy
  readonly owed: ReadonlyMap<string, readonly string[]>
  readonly batch: readonly string[]
  readonly hosts: readonly string[]
  readonly all: readonly string[]
  readonly id: string
}

/** The runners on the hosts of a batch. */
export interface Walkers {
  partnerOf(host: string): Partner | undefined
  end(): void
}

/** Finds the hosts of a run that have this program, and has them walk along. */
export interface Executors {
  begin(start: BatchStart): Walkers
  /** Once the run is over. */
  close(): void
  /** Ends all that runs on hosts; nothing is begun afterwards. */
  endAll(): Promise<void>
}
