// The runner on a host: executes a controller's play against this machine, with the same engine. It
// runs ahead while nothing changes, reports its results, and asks before each change. Tasks that
// need the controller's data are left to the controller.
import type { Readable, Writable } from 'node:stream'
import { ClusterError } from '../../shared/errors.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import { randomFraction } from '../../shared/sys/random.ts'
import { localTransport, type Surroundings } from '../connection/local.ts'
import type { Inventory } from '../inventory/inventory.ts'
import type { Task } from '../playbook/model.ts'
import { Sources } from '../playbook/sources.ts'
import { BatchRun } from '../run/batch-run.ts'
import type { TaskResult } from '../run/events/result.ts'
import type { Attempt } from '../run/module-run.ts'
import type { RunOptions } from '../run/options.ts'
import { isUnchanging } from '../run/read-only-commands.ts'
import {
  type Finished,
  isForController,
  NeedsController,
  type Outpost,
  type Partner,
  type Try,
} from '../run/remote-runner.ts'
import { World } from '../run/run-state.ts'
import { type HostOutcome, runBatch } from '../run/strategy/batch.ts'
import { Iteration } from '../run/strategy/linear.ts'
import type { Reach } from '../run/targets/connection-pool.ts'
import type { Kept } from '../run/task-vars.ts'
import { HostVariables } from '../vars/precedence.ts'
import { wordOf } from './client.ts'
import { sentFiles } from './files.ts'
import { receive, sendTogether } from './frames.ts'
import type { Order, OwnPart, Report, SharedPlay, Told } from './messages.ts'
import { fromGraph, toGraph } from './serialize.ts'

/** Instants as near as this have the zone of now. */
const SAME_ZONE_MS = 60_000

export interface Service {
  readonly input: Readable
  readonly output: Writable
  readonly signal: AbortSignal
}

/** Serves one controller until it closes its side; then all that was started here is ended. */
export function serveExecutor({ input, output, signal }: Service): Promise<void> {
  const walks: Walk[] = []
  let play: SharedPlay | undefined
  let surroundings: Surroundings | undefined
  const say = (report: Report): void => sendTogether(output, report)
  const begin = (order: Extract<Order, { begin: unknown }>): void => {
    if (play === undefined) return
    const own = fromGraph(order.begin, 'controller') as OwnPart
    const walk = new Walk({ play, own, batch: order.batch, say, surroundings })
    walks.push(walk)
    void walk.run()
  }
  const hear = (order: Order): void => {
    const walk = walks.at(-1)
    if ('session' in order) surroundings ??= surroundingsOf(order.session)
    else if ('play' in order) play = fromGraph(order.play, 'controller') as SharedPlay
    else if ('begin' in order) begin(order)
    else if ('go' in order) walk?.go(order.go, order.isStale)
    else if ('finished' in order) walk?.finished(order.finished, order.batch, order.what)
    else for (const each of walks) each.stop(order.end)
  }
  return new Promise((resolve) => {
    const end = (): void => {
      void Promise.allSettled(walks.map((walk) => walk.end())).then(() => resolve())
    }
    receive(input, (message) => hear(message as Order), end)
    signal.addEventListener('abort', end, { once: true })
    input.once('end', end)
    input.once('error', end)
    output.once('error', end)
  })
}

function surroundingsOf(session: string): Surroundings {
  const words = session.split('\0')
  const pairs = words
    .filter((word) => word.startsWith('env '))
    .map((word) => [word.slice(4, word.indexOf('=')), word.slice(word.indexOf('=') + 1)] as const)
  const mask = Number(words.find((word) => word.startsWith('umask='))?.slice(6) ?? 0o22)
  return { environment: Object.fromEntries(pairs), umask: mask.toString(8) }
}

interface WalkOptions {
  readonly play: SharedPlay
  readonly own: OwnPart
  readonly batch: number
  readonly say: (report: Report) => void
  readonly surroundings: Surroundings | undefined
}

/** One batch of one play, as this host goes through it. */
class Walk implements Partner {
  readonly #play: SharedPlay
  readonly #own: OwnPart
  readonly #batch: number
  readonly #say: (report: Report) => void
  readonly #surroundings: Surroundings | undefined
  readonly #abort = new AbortController()
  readonly #world: World
  readonly #waiting = new Map<string, (finished: Finished) => void>()
  #go: ((isStale: boolean) => void) | undefined
  /** Whether a try is under way: what is asked then is asked here alone. */
  #isTrying = false
  /** Of that try, for the others. */
  #waitedMs = 0

  constructor({ play, own, batch, say, surroundings }: WalkOptions) {
    this.#play = play
    this.#own = own
    this.#batch = batch
    this.#say = say
    this.#surroundings = surroundings
    const extraVars = own.extra.vars
    const sources = new Sources(
      { extraVars, rolesPath: play.options.rolesPath },
      sentFiles(play.files, play.machine),
    )
    sources.noteText(play.factNames.join(' '))
    this.#world = new World(this.#options(), sources, play.folder, this.#outpost())
    this.#world.adopt(variablesOf(own))
  }

  #options(): RunOptions {
    return {
      ...this.#play.options,
      inventory: inventoryOf(this.#play),
      reloadInventory: () => Promise.reject(new NeedsController('the inventory')),
      extraVars: this.#own.extra.vars,
      isCheck: false,
      signal: this.#abort.signal,
      lease: this.#own.lease,
      ask: undefined,
      report: ({ kind }) => {
        if (kind === 'unheld') this.#say({ unheld: true, batch: this.#batch })
      },
    }
  }

  #outpost(): Outpost {
    const { offsetMinutes: offsetNow, files } = this.#play
    const aheadMs = this.#own.nowMs - systemClock.wall()
    const now = (): number => systemClock.wall() + aheadMs
    const offsets = new Map(files.map((file) => [file.stamp?.modifiedMs, file.offsetMinutes]))
    const once = <T>(what: string, tell: () => T): T => {
      // Two runners that ask for the same would get two answers.
      if (!this.#isTrying) throw new NeedsController(what)
      return tell()
    }
    return {
      host: this.#own.host,
      now: () => once('the time', now),
      random: () => once('a random number', randomFraction),
      zone: (ms) => {
        const isNow = Math.abs(ms - now()) < SAME_ZONE_MS
        const offsetMinutes = offsets.get(ms) ?? (isNow ? offsetNow : undefined)
        if (offsetMinutes === undefined) throw new NeedsController('the time zone')
        return {
          offsetMinutes,
          get name(): string {
            throw new NeedsController('the name of the time zone')
          },
        }
      },
      transport: (reach) => this.#transport(reach),
    }
  }

  /** What is reached in another way than this process was is not reached from here. */
  #transport({ host, connection, ssh }: Reach) {
    const isHere =
      host === this.#own.host &&
      connection === this.#own.connection &&
      JSON.stringify({ ...ssh, password: undefined }) === JSON.stringify(this.#own.ssh)
    if (!isHere) throw new NeedsController('another connection')
    return localTransport(host, this.#surroundings)
  }

  async run(): Promise<void> {
    const { play, items, policy, batch, hosts, all, id, options } = this.#play
    const { host } = this.#own
    try {
      const batchRun = new BatchRun(this.#world, play, {
        batch,
        hosts,
        all,
        id,
        survivors: () => batch,
        partnerOf: () => this,
        files: this.#own.files,
      })
      const owed = new Map(this.#own.owed.length === 0 ? [] : [[host, this.#own.owed]])
      const whole = {
        ...policy,
        isOn: (task: Task, keyword: 'run_once' | 'any_errors_fatal') =>
          batchRun.isOn(task, keyword),
        namesOf: (handler: Task, of: string) => batchRun.handlerNames(handler, of),
      }
      const iteration = new Iteration<TaskResult>([host], items, play.handlers, whole, owed)
      const driver = {
        run: (_: string, task: Task, started: Parameters<BatchRun['run']>[2]) =>
          this.#task(batchRun, task, () => batchRun.run(host, task, started)),
        report: () => undefined,
        share: () => undefined,
        throttleOf: () => 0,
      }
      await runBatch(iteration, driver, options.forks, this.#abort.signal)
      this.#say({ gone: '', batch: this.#batch })
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error)
      this.#say({ gone: reason, batch: this.#batch })
    }
  }

  async #task(
    batchRun: BatchRun,
    task: Task,
    run: () => Promise<HostOutcome>,
  ): Promise<HostOutcome> {
    if (!isForController(task, this.#play.isAlone)) {
      try {
        return await run()
      } catch (error) {
        if (!(error instanceof NeedsController)) throw error
      }
    }
    const word = wordOf(task)
    const finished = new Promise<Finished>((resolve) => this.#waiting.set(word, resolve))
    this.#say({ yours: word, batch: this.#batch })
    return batchRun.adopt(this.#own.host, task, await finished)
  }

  finished(task: string, batch: number, what: Extract<Order, { finished: string }>['what']): void {
    if (batch !== this.#batch) return
    this.#waiting.get(task)?.(fromGraph(what, 'controller') as Finished)
    this.#waiting.delete(task)
  }

  go(batch: number, isStale: boolean): void {
    if (batch === this.#batch) this.#go?.(isStale)
  }

  try(step: Try): Promise<Attempt> {
    return this.#tell(step, 'try', step.here)
  }

  gather(step: Try): Promise<unknown> {
    return this.#tell(step, 'gather', step.here)
  }

  async #tell(step: Try, what: Told['what'], make: () => Promise<Attempt>): Promise<Attempt> {
    const before = step.kept.length
    const startMs = systemClock.now()
    const tell = (came: Pick<Told, 'attempt' | 'error' | 'facts'>): void => {
      const tookMs = systemClock.now() - startMs - this.#waitedMs
      const told = { task: wordOf(step.task), index: step.index, what, tookMs, ...came }
      this.#say({ told: toGraph(told), batch: this.#batch })
    }
    this.#waitedMs = 0
    this.#isTrying = true
    try {
      const attempt = await make()
      const facts = step.kept.slice(before).flatMap(factsOf)
      tell({ attempt: what === 'try' ? attempt : undefined, error: undefined, facts })
      return attempt
    } catch (error) {
      if (error instanceof ClusterError) tell({ attempt: undefined, error, facts: [] })
      throw error
    } finally {
      this.#isTrying = false
    }
  }

  /** With a single host, a command declared read-only does not wait for the controller. */
  async release(task: Task, index: number): Promise<boolean> {
    if (this.#play.isAlone && isUnchanging(task)) return false
    const startMs = systemClock.now()
    const isStale = await new Promise<boolean>((resolve) => {
      this.#go = resolve
      this.#say({ wants: wordOf(task), index, batch: this.#batch })
    })
    this.#waitedMs += systemClock.now() - startMs
    return isStale
  }

  finish(): void {
    // The controller has its own.
  }

  /** The batch has ended. Anything still running here is read-only, and can be aborted. */
  stop(batch: number): void {
    if (batch === this.#batch) this.#abort.abort()
  }

  /** Nobody listens any more: what is under way is ended, what tasks have left is meant to stay. */
  async end(): Promise<void> {
    this.#abort.abort()
    if (this.#isTrying) await this.#world.links.endAll()
    this.#world.links.close()
  }
}

function factsOf(kept: Kept): Told['facts'] {
  return kept.kind === 'facts' ? [{ values: kept.values, isComplete: kept.isComplete }] : []
}

function inventoryOf({ hostNames, groups }: SharedPlay): Inventory {
  const hosts = [...hostNames].map(
    ([name, of]) => [name, { name, groups: of, vars: new Map() }] as const,
  )
  return {
    hosts: new Map(hosts),
    groups: new Map(groups.map((group) => [group.name, group])),
    folders: [],
  }
}

function variablesOf(own: OwnPart): HostVariables {
  const variables = new HostVariables(own.host, own.layers)
  for (const [name, value] of own.facts) variables.facts.set(name, value)
  variables.wereFactsGathered = own.wereFactsGathered
  variables.areFactsComplete = own.areFactsComplete
  for (const [name, value] of own.made) {
    const isHostMade = own.authored.get(name)
    if (isHostMade === undefined) variables.made.set(name, value)
    else variables.setFact(name, value, isHostMade)
  }
  for (const [name, value] of own.included) variables.included.set(name, value)
  return variables
}
