// One batch of hosts in one play. Starts a TaskRun for each task and host, keeps what its result
// leaves for later tasks (registers, facts, notifications), and reports it.

import { systemClock } from '../../shared/sys/clock.ts'
import { keyText } from '../../shared/value/plain-json.ts'
import { str } from '../../shared/value/python.ts'
import { OMIT, Template, type Value } from '../../shared/value/value.ts'
import type { GatherOptions } from '../facts/gather.ts'
import type { TaskPlace } from '../journal/entry.ts'
import { listOf } from '../playbook/inherit.ts'
import { type Play, type Role, type StaticLayer, type Task, taskTitle } from '../playbook/model.ts'
import type { HandlerNames, Status } from '../playbook/steps.ts'
import { render } from '../template/template.ts'
import { gatheringOf } from '../vars/gather-options.ts'
import type { PlayLayers } from '../vars/precedence.ts'
import { isYes, keywordNumber, keywordTruth } from '../vars/render-keyword.ts'
import { type VariableScope } from '../vars/scope.ts'
import { VarsFiles } from '../vars/vars-files.ts'
import type { TaskInfo } from './events/events.ts'
import { dictOf, loopVariablesOf, type TaskResult } from './events/result.ts'
import { readRecord, type TaskRecord, writeRecord } from './journal-record.ts'
import { type Finished, keptFor, type Partner } from './remote-runner.ts'
import type { ScopePlace, World } from './run-state.ts'
import type { BatchDriver, HostOutcome, Started } from './strategy/batch.ts'
import { missingHandler, namesOfHandler } from './strategy/notify.ts'
import { isIncludeForOne } from './strategy/task-rules.ts'
import { errorResult } from './task-loop.ts'
import { TaskRun } from './task-run.ts'
import { applyKept } from './task-vars.ts'

export interface BatchHosts {
  readonly batch: readonly string[]
  readonly hosts: readonly string[]
  readonly all: readonly string[]
  /** Unique among the batches of this command. */
  readonly id: string
  survivors(): readonly string[]
  /** The runner on the host itself, or its controller's; undefined where there is none. */
  readonly partnerOf?: ((host: string) => Partner | undefined) | undefined
  /** Variables of the play's files, where they have been read elsewhere. */
  readonly files?: readonly StaticLayer[] | undefined
}

/** A name in a message is not worth more than this many characters. */
const TITLE_CHARS_MAX = 500

export class BatchRun {
  readonly #world: World
  readonly #play: Play
  readonly #hosts: BatchHosts
  readonly #files: VarsFiles
  readonly #publicRoles: Role[] = []
  /** Handlers of included roles. */
  readonly #brought: Task[] = []
  readonly #durations = new WeakMap<TaskResult, number>()
  /** Results restored from a journal. */
  readonly #restored = new WeakSet<TaskResult>()
  /** For each result, the record that is sent to the partner runners. */
  readonly #finished = new WeakMap<TaskResult, Finished>()
  #lastTask: string | undefined

  constructor(world: World, play: Play, hosts: BatchHosts) {
    this.#world = world
    this.#play = play
    this.#hosts = hosts
    this.#files = new VarsFiles(play, world.sources, (host) =>
      world.scope(host, this.#place(host), undefined, new Map(), true),
    )
  }

  gathering(scope: VariableScope): GatherOptions {
    return gatheringOf(this.#play, scope)
  }

  async run(host: string, task: Task, started: Started): Promise<HostOutcome> {
    const startMs = systemClock.now()
    const before = this.#before(host, task, started)
    if (before !== undefined) return before
    this.#tellAgain(host, task)
    const isTold = started.isAtFront && task.action.value !== 'meta'
    const info = isTold ? this.#announce(task, host) : this.info(task, host)
    if (!(await this.#isWanted(task, info, started))) return refusedOutcome()
    const watch = this.#world.options.watch?.begin(host, info)
    const run = new TaskRun(this, this.#world, host, task, started, watch)
    this.#world.options.report({ kind: 'running', task: info, host })
    let done = await run.result()
    let notify: string[] = []
    try {
      notify = this.#notified(host, task, done)
    } catch (error) {
      done = run.judged(errorResult(error, task, host, done.isNoLog))
    }
    const isIgnored = this.#world.options.isMissingHandlerIgnored === true
    const missing =
      done.status === 'changed' && notify.length > 0
        ? missingHandler([...this.#play.handlers, ...this.#brought], task, notify, isIgnored)
        : undefined
    const result =
      missing === undefined ? done : run.judged(errorResult(missing, task, host, done.isNoLog))
    this.#durations.set(result, Math.max(systemClock.now() - startMs, run.tookMs))
    const told = missing === undefined ? notify : []
    const record = { result, notify: told, kept: run.kept, includes: run.includes }
    this.#writeDown(host, task, record)
    const outcome = this.#outcome(host, task, run, result, told)
    if (this.#hosts.partnerOf !== undefined) this.#tellPartner(host, task, record, run)
    return outcome
  }

  partnerOf(host: string): Partner | undefined {
    return this.#hosts.partnerOf?.(host)
  }

  #tellPartner(host: string, task: Task, record: TaskRecord, run: TaskRun): void {
    const { included, handlers } = run
    const finished = { record, included, handlers, roles: this.#publicRoles }
    this.#finished.set(record.result, finished)
    this.partnerOf(host)?.finish(task, () => keptFor(host, finished))
  }

  /** What another runner did with a task, as if it had been done here. */
  adopt(host: string, task: Task, finished: Finished): HostOutcome {
    const { record, included, handlers, roles } = finished
    for (const each of record.kept) applyKept(this.#world, each)
    this.addRoles(roles)
    for (const each of handlers.values()) this.#brought.push(...each)
    const { result, notify } = record
    this.#remember(host, task, result)
    return {
      status: result.status,
      isIgnored: result.isIgnored,
      notify,
      ...(included.length === 0 ? {} : { included }),
      ...(handlers.size === 0 ? {} : { handlers }),
      result,
    }
  }

  #outcome(
    host: string,
    task: Task,
    run: TaskRun,
    result: TaskResult,
    notify: readonly string[],
  ): HostOutcome {
    for (const handlers of run.handlers.values()) this.#brought.push(...handlers)
    this.#remember(host, task, result)
    return {
      status: result.status,
      isIgnored: result.isIgnored,
      notify,
      ...(run.included.length === 0 ? {} : { included: run.included }),
      ...(run.handlers.size === 0 ? {} : { handlers: run.handlers }),
      result,
    }
  }

  /** With --step nobody runs ahead: the person is asked in the order of the play. */
  async #isWanted(task: Task, info: TaskInfo, started: Started): Promise<boolean> {
    const { step } = this.#world.options
    if (step === undefined || task.action.value === 'meta') return true
    await started.release()
    return step(info.id, info.name)
  }

  placeOf(host: string, task: Task): TaskPlace {
    return { batch: this.#hosts.id, path: task.path, host }
  }

  /** Restores the task's result and its side effects from an interrupted run. */
  #before(host: string, task: Task, started: Started): HostOutcome | undefined {
    const plain = this.#world.options.journal?.done(this.placeOf(host, task), taskTitle(task))
    if (plain === undefined) return undefined
    const { result, notify, kept, includes } = readRecord(plain)
    const run = new TaskRun(this, this.#world, host, task, started, undefined)
    for (const each of kept) run.keep(each)
    if (kept.some(({ kind }) => kind === 'facts')) this.forgetFiles(host)
    for (const include of includes) run.includeAgain(include)
    this.#restored.add(result)
    return this.#outcome(host, task, run, result, notify)
  }

  /** A task that had begun to change something when the run was stopped. */
  #tellAgain(host: string, task: Task): void {
    const { journal, report } = this.#world.options
    if (journal?.isNew !== false || !journal.wasStarted(this.placeOf(host, task))) return
    const isCommand = task.module?.effect === 'runs'
    report({ kind: 'again', task: this.#announce(task, host), host, isCommand })
  }

  /** A task interrupted by a signal is not recorded as finished. */
  #writeDown(host: string, task: Task, record: TaskRecord): void {
    const { journal, signal } = this.#world.options
    if (journal === undefined || signal.aborted) return
    const { status } = record.result
    journal.finish(this.placeOf(host, task), taskTitle(task), status, writeRecord(record))
  }

  report: BatchDriver['report'] = (host, task, outcome, isRescued) => {
    if (isSilent(task, outcome.status)) return
    const { report } = this.#world.options
    const info = this.#announce(task, host)
    report({
      kind: 'result',
      task: info,
      host,
      status: outcome.status,
      result: outcome.result,
      notify: outcome.notify,
      ...(task.isHandler ? { answersTo: this.#handlerWords(task, host) } : {}),
      isRescued,
      isRestored: this.#restored.has(outcome.result),
      durationMs: this.#durations.get(outcome.result) ?? 0,
      atMs: systemClock.wall(),
    })
  }

  /** Announces a task once, when the first host reaches it. */
  #announce(task: Task, host: string): TaskInfo {
    const info = this.info(task, host)
    const place = task.path.join('.')
    if (place !== this.#lastTask) {
      this.#lastTask = place
      this.#world.options.report({ kind: 'task-start', task: info, atMs: systemClock.wall() })
    }
    return info
  }

  /** The result of a run_once task is registered by all. */
  share: BatchDriver['share'] = (_from, hosts, task, outcome, others) => {
    for (const host of hosts) this.#remember(host, task, outcome.result)
    const finished = this.#finished.get(outcome.result)
    if (finished === undefined) return
    // Only the host that did it notifies its handlers.
    const included = isIncludeForOne(task) ? [] : finished.included
    const shared = { ...finished, included, record: { ...finished.record, notify: [] } }
    for (const host of others) this.partnerOf(host)?.finish(task, () => keptFor(host, shared))
  }

  #title(task: Task, host: string, role: Task['role']): string {
    const name = task.keywords.get('name')?.value
    let title = taskTitle({ ...task, role })
    if (name instanceof Template) {
      try {
        const scope = this.scope(host, task, new Map(), true)
        const rendered = render(name, scope.context)
        if (typeof rendered === 'string') {
          title = role === undefined ? rendered : `${role.name} : ${rendered}`
        }
      } catch {
        // A name that cannot be rendered is shown as it was written, as Ansible does.
      }
    }
    return title
  }

  info(task: Task, host: string): TaskInfo {
    return {
      id: `${this.#play.index + 1}.${task.path.join('.')}`,
      name: this.#title(task, host, task.role).slice(0, TITLE_CHARS_MAX),
      action: task.action.value,
      at: task.at,
      isHandler: task.isHandler,
      isSpoken: isSpoken(task),
    }
  }

  /** A boolean keyword that is a template, as the first host of the batch has it. */
  isOn(task: Task, keyword: string): boolean {
    const host = this.#hosts.batch[0] ?? 'localhost'
    return keywordTruth(task, keyword, this.scope(host, task, new Map(), true))
  }

  get present(): readonly string[] {
    return this.#hosts.survivors()
  }

  get batch(): readonly string[] {
    return this.#hosts.batch
  }

  get playFolder(): string {
    return this.#play.folder
  }

  /** Roles that were included for all to see. */
  addRoles(roles: readonly Role[]): void {
    for (const role of roles) {
      if (!this.#publicRoles.some(({ folder }) => folder === role.folder)) {
        this.#publicRoles.push(role)
      }
    }
  }

  /** How many hosts may be at a task at a time; 0 for any number. */
  throttleOf(task: Task, host: string): number {
    if (!task.keywords.has('throttle')) return 0
    return keywordNumber(task, 'throttle', this.scope(host, task, new Map(), true)) ?? 0
  }

  handlerNames(handler: Task, host: string): HandlerNames {
    return namesOfHandler(handler, () => this.scope(host, handler, new Map(), true))
  }

  #handlerWords(handler: Task, host: string): string[] {
    const { names, listen } = this.handlerNames(handler, host)
    return [...names, ...listen]
  }

  scope(
    host: string,
    task: Task,
    special: ReadonlyMap<string, Value>,
    mayReadOthers: boolean,
  ): VariableScope {
    return this.#world.scope(host, this.#place(host), task, special, mayReadOthers)
  }

  /** Variables of the play's files, as they are for the host. */
  filesOf(host: string): readonly StaticLayer[] {
    return this.#hosts.files ?? this.#files.layers(host)
  }

  /** Files of variables are read again once the facts are there that their names may hold. */
  forgetFiles(host: string): void {
    this.#files.forget(host)
  }

  #place(host: string): ScopePlace {
    const { batch, hosts, all } = this.#hosts
    const layers: PlayLayers = {
      vars: this.#play.layers.vars,
      files: this.filesOf(host),
      roles: [...this.#play.roles, ...this.#publicRoles],
    }
    const survivors = this.#hosts.survivors()
    // Each task of each host has several scopes, and few templates ask for this.
    const inPlay = (): string[] => {
      const alive = new Set(survivors)
      return hosts.filter((name) => alive.has(name) || !batch.includes(name))
    }
    return { play: this.#play, layers, batch, hosts: inPlay, allHosts: all }
  }

  #remember(host: string, task: Task, result: TaskResult): void {
    const register = task.keywords.get('register')?.value
    const variables = this.#world.variables(host)
    if (typeof register === 'string') {
      variables.made.set(register, result.value)
      variables.authored.delete(register)
    }
    if (task.action.value === 'include_vars') variables.mayHaveMore ??= result.unknown
    if (result.status === 'failed' && !result.isIgnored) {
      const info = new Map<Value, Value>([
        ['name', this.#title(task, host, undefined)],
        ['action', task.action.value],
      ])
      variables.made.set('ansible_failed_task', info)
      variables.made.set('ansible_failed_result', result.value)
    }
  }

  #notified(host: string, task: Task, result: TaskResult): string[] {
    if (result.status !== 'changed' && result.status !== 'unknown') return []
    const written = listOf(task.keywords.get('notify'))
    if (written.length === 0) return []
    // As in Ansible, all items that ran notify if any of them has changed something.
    const names = (result.items ?? [result])
      .filter(({ status }) => status !== 'skipped')
      .flatMap((each) => {
        const { context } = this.scope(host, task, loopVariablesOf(each), true)
        return written.flatMap(({ value }) => render(value, context))
      })
      .flatMap((name) => (name === OMIT || name === null || name === '' ? [] : [str(name)]))
    return [...new Set(names)]
  }
}

/** A task that the person did not want. */
function refusedOutcome(): HostOutcome {
  const value = dictOf({ changed: false, skipped: true, skip_reason: 'not wanted' })
  const result = { status: 'skipped', isIgnored: false, value, diffs: [], isNoLog: false } as const
  return { status: 'skipped', isIgnored: false, notify: [], result }
}

/** `meta` actions are reported only if a condition skipped them, or if they fail. */
function isSilent(task: Task, status: Status): boolean {
  if (task.action.value !== 'meta' || status === 'failed') return false
  const word = keyText(task.args.free?.value ?? null)
  return status !== 'skipped' || ['noop', 'reset_connection'].includes(word)
}

function isSpoken({ action, args }: Task): boolean {
  const quiet = args.named.get('quiet')?.value ?? false
  const isQuiet = typeof quiet === 'string' ? isYes(quiet) : quiet === true
  return action.value === 'debug' || (action.value === 'assert' && !isQuiet)
}
