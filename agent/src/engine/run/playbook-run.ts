// Runs a playbook, play by play and batch by batch, and reports events. Each of these files calls
// the next: playbook-run > batch-run > task-run > task-loop > module-attempt > module-run.
// strategy/ decides which host of a batch runs which task next.
import { systemClock, withLimit } from '../../shared/sys/clock.ts'
import { INCLUDES } from '../playbook/builtin-actions.ts'
import type { Playbook } from '../playbook/load.ts'
import type { Play, Task } from '../playbook/model.ts'
import type { Status } from '../playbook/steps.ts'
import { chooseItems, tasksIn } from '../playbook/tags.ts'
import { BatchRun } from './batch-run.ts'
import {
  countResult,
  emptyStats,
  exitCodeOf,
  type HostStats,
  type PlayInfo,
  type RunSummary,
} from './events/events.ts'
import type { TaskResult } from './events/result.ts'
import type { RunOptions } from './options.ts'
import { hostsOfPlay, playScope } from './play-hosts.ts'
import { batchesOf, ordered, policyOf } from './play-policy.ts'
import type { Walkers } from './remote-runner.ts'
import { World, wholePlay } from './run-state.ts'
import { runBatch } from './strategy/batch.ts'
import { Iteration } from './strategy/linear.ts'

/** After a signal, what runs on hosts is ended within this. */
const END_LIMIT_MS = 10_000
const isLate = (): Error => new Error('late')

/** Runs all plays; the summary's exit code is that of the command. */
export async function runPlaybook(playbook: Playbook, options: RunOptions): Promise<RunSummary> {
  const folder = playbook.plays[0]?.folder ?? '.'
  const world = new World(options, playbook.sources, folder)
  const run = new PlaybookRun(world, playbook.plays)
  const ending = endOnSignal(world, options.signal)
  try {
    for (const play of playbook.plays) {
      if (options.signal.aborted || !(await run.play(play))) break
    }
  } finally {
    await ending()
    world.executors?.close()
    world.links.close()
  }
  const summary = run.summary()
  options.report({ kind: 'run-end', summary })
  return summary
}

/**
 * Stops remote processes as soon as the signal aborts. The returned function waits for that; after
 * it, a signal has nothing left to stop.
 */
function endOnSignal(world: World, signal: AbortSignal): () => Promise<void> {
  let ended: Promise<unknown> | undefined
  const end = (): void => {
    const all = [world.links.endAll(), Promise.resolve(world.executors?.endAll())]
    ended ??= withLimit(systemClock, Promise.all(all), END_LIMIT_MS, isLate).catch(() => undefined)
  }
  if (signal.aborted) end()
  else signal.addEventListener('abort', end, { once: true })
  return async () => {
    signal.removeEventListener('abort', end)
    if (signal.aborted) end()
    await ended
  }
}

interface PlayStart {
  readonly batches: readonly (readonly string[])[]
  readonly owed: ReadonlyMap<string, readonly string[]>
  /** False where a run goes on that had begun the play. */
  readonly isNew: boolean
}

interface OneBatch extends Pick<PlayStart, 'owed'> {
  readonly batch: readonly string[]
  /** With hosts that were lost before. */
  readonly whole: readonly string[]
  readonly index: number
}

class PlaybookRun {
  readonly #world: World
  readonly #plays: readonly Play[]
  readonly #stats = new Map<string, HostStats>()
  /** Hosts that take no further part, and why; `meta: clear_host_errors` reactivates them. */
  readonly #lost = new Map<string, 'failed' | 'unreachable'>()
  readonly #pending = new Map<string, string[]>()

  constructor(world: World, plays: readonly Play[]) {
    this.#world = world
    this.#plays = plays
  }

  /** Answers whether the next play may follow. */
  async play(play: Play): Promise<boolean> {
    const { options } = this.#world
    const info: PlayInfo = { id: `play-${play.index + 1}`, name: play.name, at: play.at }
    this.#world.enterPlay(play)
    const all = hostsOfPlay(this.#world, play)
    const hosts = all.filter((host) => !this.#lost.has(host))
    if (hosts.length === 0) {
      options.report({ kind: 'play-empty', play: info, atMs: systemClock.wall() })
      return true
    }
    for (const host of hosts) this.#statsOf(host)
    const { batches, owed, isNew } = await this.#begin(play, hosts, all)
    let isLast = false
    for (const [index, whole] of batches.entries()) {
      const batch = whole.filter((host) => !this.#lost.has(host))
      if (batch.length === 0) continue
      options.report({ kind: 'play-start', play: info, hosts: batch, atMs: systemClock.wall() })
      for (const host of isNew ? batch : []) {
        const handlers = owed.get(host)
        if (handlers !== undefined) options.report({ kind: 'owed', host, handlers })
      }
      const left = all.filter((host) => !this.#lost.has(host))
      const survivors = await this.#batch(play, { batch, whole, index, owed }, left, all)
      if (options.signal.aborted) return false
      // As in Ansible, losing a whole batch ends the run, even if other batches have hosts left.
      if (survivors === 'stop') return false
      if (survivors === 'end') break
      if (survivors === 'last') isLast = true
    }
    if (isLast) return false
    return this.#lost.size === 0 || hosts.some((host) => !this.#lost.has(host))
  }

  /** A play's batches and pending handlers: from its journal if resumed, else computed now. */
  async #begin(play: Play, hosts: readonly string[], all: readonly string[]): Promise<PlayStart> {
    const { journal } = this.#world.options
    const before = journal?.play(this.#id(play))
    if (before !== undefined) {
      const owed = new Map(Object.entries(before.owed))
      return { batches: before.batches, owed, isNew: false }
    }
    // Hosts that were lost keep their places in the batches, as in Ansible.
    const scope = playScope(this.#world, play, all)
    const batches = batchesOf(play, ordered(play, all, scope), scope)
    const owed = await this.#pendingHandlers(play, hosts)
    journal?.beginPlay({ at: this.#id(play), batches, owed: Object.fromEntries(owed) })
    return { batches, owed, isNew: true }
  }

  /**
   * Reads pending handlers after locking their hosts: a concurrent run may be about to run them.
   */
  async #pendingHandlers(
    play: Play,
    hosts: readonly string[],
  ): Promise<ReadonlyMap<string, readonly string[]>> {
    const { owed, lease } = this.#world.options
    if (owed === undefined) return new Map()
    const name = this.#owedAs(play)
    const seen = owed.of(name, hosts)
    const [task] = tasksIn(play.items)
    if (lease === undefined || task === undefined || seen.size === 0) return seen
    const owing = [...seen.keys()]
    const areHeld = await Promise.all(owing.map((host) => this.#hold(host, play, task, hosts)))
    owed.readAgain()
    return owed.of(
      name,
      owing.filter((_, index) => areHeld[index]),
    )
  }

  /** Plays without a name of their own are called as their hosts, all of them. */
  #owedAs(play: Play): string {
    const before = this.#plays.filter(({ name, index }) => name === play.name && index < play.index)
    return before.length === 0 ? play.name : `${play.name} ${before.length + 1}`
  }

  async #hold(host: string, play: Play, task: Task, hosts: readonly string[]): Promise<boolean> {
    const scope = this.#world.scope(host, wholePlay(play, hosts), task, new Map(), true)
    try {
      const reach = this.#world.reach({ host, scope, task, owner: host, own: scope })
      return await this.#world.links.hold(reach)
    } catch {
      // The connection settings cannot be evaluated; the host's first task reports why.
      return true
    }
  }

  #noteOwed(play: Play, batch: readonly string[], iteration: Iteration<TaskResult>): void {
    const { owed } = this.#world.options
    if (owed === undefined) return
    const pending = iteration.pendingHandlers
    for (const host of batch) {
      // Another run holds this host's lock, and records its pending handlers itself.
      if (this.#world.links.isRefused(host)) continue
      owed.note(this.#owedAs(play), host, pending.get(host) ?? [])
    }
  }

  #id(play: Play): string {
    return `${this.#world.options.playbookIndex ?? 0}.${play.index}`
  }

  summary(): RunSummary {
    const { options } = this.#world
    const wasAborted = options.signal.aborted
    return {
      hosts: this.#statsInOrder(),
      pendingHandlers: this.#pending,
      stats: this.#world.stats,
      isCheck: options.isCheck,
      wasAborted,
      exitCode: wasAborted ? signalCode(options.signal) : exitCodeOf(this.#lost.values()),
    }
  }

  /** As the inventory has them, whatever order plays took them in; others come last. */
  #statsInOrder(): Map<string, HostStats> {
    const { inventory } = this.#world.options
    const known = [...inventory.hosts.keys()].filter((host) => this.#stats.has(host))
    const names = new Set([...known, ...this.#stats.keys()])
    return new Map([...names].map((host) => [host, this.#statsOf(host)]))
  }

  #statsOf(host: string): HostStats {
    let stats = this.#stats.get(host)
    if (stats === undefined) {
      stats = emptyStats()
      this.#stats.set(host, stats)
    }
    return stats
  }

  /**
   * Answers `end` when the play ends with this batch, `stop` when the run does, and `last` when the
   * run ends after the play's other batches.
   */
  async #batch(
    play: Play,
    { batch, whole, index, owed }: OneBatch,
    hosts: readonly string[],
    all: readonly string[],
  ): Promise<'go' | 'end' | 'stop' | 'last'> {
    const { options } = this.#world
    const items = chooseItems(play.items, options)
    const id = `${this.#id(play)}.${index}`
    let walkers: Walkers | undefined
    const batchRun = new BatchRun(this.#world, play, {
      batch,
      hosts,
      all,
      id,
      survivors: () => iteration.present,
      partnerOf: this.#world.executors && ((host) => walkers?.partnerOf(host)),
    })
    const own = policyOf(play, options, playScope(this.#world, play, all), batchRun)
    const policy = { ...own, batchSize: whole.length }
    const iteration = new Iteration<TaskResult>(batch, items, play.handlers, policy, owed)
    const start = { world: this.#world, batchRun, play, items, policy, owed, batch, hosts, all, id }
    walkers = this.#world.executors?.begin(start)
    const reason = await runBatch(
      iteration,
      {
        run: (host, task, started) => batchRun.run(host, task, started),
        report: (host, task, outcome, isRescued) => {
          const { result, status } = outcome
          countTask(this.#statsOf(host), task, status, result, isRescued)
          batchRun.report(host, task, outcome, isRescued)
          if (task.isHandler || outcome.notify.length > 0) this.#noteOwed(play, batch, iteration)
        },
        share: (...shared) => batchRun.share(...shared),
        throttleOf: (task, host) => batchRun.throttleOf(task, host),
      },
      options.forks,
      options.signal,
    )
    walkers?.end()
    this.#noteOwed(play, batch, iteration)
    if (iteration.hasClearedErrors) for (const host of whole) this.#lost.delete(host)
    for (const host of batch) {
      const fate = iteration.fateOf(host)
      if (fate !== undefined) this.#lost.set(host, fate)
    }
    for (const [host, names] of iteration.pendingHandlers) {
      if (this.#lost.has(host) || !['done', 'end_play'].includes(reason)) {
        this.#pending.set(host, [...(this.#pending.get(host) ?? []), ...names])
      }
    }
    if (reason === 'fatal' || reason === 'percentage') {
      const words = {
        fatal: 'a failure was fatal for all hosts',
        percentage: 'too many hosts failed',
      }
      options.report({ kind: 'play-cut', reason: words[reason] })
      for (const host of batch) if (!this.#lost.has(host)) this.#lost.set(host, 'failed')
      return 'stop'
    }
    if (iteration.survivors.length === 0 && batch.length === whole.length) return 'stop'
    if (iteration.isBroken) return 'last'
    return reason === 'end_play' ? 'end' : 'go'
  }
}

/** The play's own actions do not count; an include does for each file or role that it brought. */
function countTask(
  stats: HostStats,
  task: Task,
  status: Status,
  result: TaskResult,
  isRescued: boolean,
): void {
  const action = task.action.value
  if (action === 'meta' && status !== 'failed') return
  const isInclude = INCLUDES.includes(action) && result.items !== undefined
  const items = result.items ?? []
  const isSkipped = items.every((item) => item.status === 'skipped')
  const counted = items.filter((item) => item.status !== 'skipped')
  for (const one of isInclude && !isSkipped ? counted : [result]) {
    countResult(stats, isInclude && !isSkipped ? one.status : status, one, isRescued)
  }
}

/** 129, 130, 141 or 143: bin/cli.ts passes it as the abort reason. */
function signalCode(signal: AbortSignal): number {
  return typeof signal.reason === 'number' ? signal.reason : 130
}
