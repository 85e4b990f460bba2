// cluster-os run: playbooks over hosts, or only what would be done where (--list-*).

import { ClusterError } from '../../shared/errors.ts'
import { systemClock } from '../../shared/sys/clock.ts'
import { str } from '../../shared/value/python.ts'
import { Template } from '../../shared/value/value.ts'
import { matchPattern } from '../inventory/inventory.ts'
import type { Journal } from '../journal/journal.ts'
import { PendingHandlers } from '../journal/pending-handlers.ts'
import { escapeLine, escapeText } from '../output/escape.ts'
import { INCLUDES } from '../playbook/builtin-actions.ts'
import { listOf } from '../playbook/inherit.ts'
import { loadPlaybook, type Playbook } from '../playbook/load.ts'
import { type Play, taskTitle } from '../playbook/model.ts'
import { chooseItems, type TagChoice, tasksIn } from '../playbook/tags.ts'
import { startAt } from '../run/includes/start-at-task.ts'
import { warnOfIncludes } from '../run/includes/static-includes.ts'
import type { RunOptions } from '../run/options.ts'
import { matchPlayPattern } from '../run/play-hosts.ts'
import { runPlaybook } from '../run/playbook-run.ts'
import type { CommandContext } from './context.ts'
import { executorsFor } from './executors.ts'
import { leaseOf } from './host-lock.ts'
import { makeProfiled, makeReport, type Report } from './reporter.ts'
import { keepFailed, retryLimit } from './retry.ts'
import { type Flags, inventoryOf, keyringOf, runOptions, sourceOptionsOf } from './run-flags.ts'
import { type Begun, beginJournal, goOn, refuseMoved } from './run-journal.ts'

export interface RunFlags extends Flags {
  readonly listTasks?: boolean
  readonly listHosts?: boolean
  readonly listTags?: boolean
  readonly syntaxCheck?: boolean
  readonly step?: boolean
  readonly startAtTask?: string
  readonly retry?: boolean
  readonly profile?: boolean
  readonly detailedExitcode?: boolean
  /** False with --no-pending-handlers. */
  readonly pendingHandlers?: boolean
  /** Set by local-play.ts: the only play that is run, from 0. */
  readonly play?: number
}

/** A run that was stopped and goes on. */
export interface Resumed {
  readonly journal: Journal
  /** In spite of sources that have moved. */
  readonly isForced: boolean
  /** The inventory is the live cluster. Finished work stays valid if its members change. */
  readonly isLive?: boolean
}

/** Of --detailed-exitcode: a prediction in which something would change. */
export const CHANGES_EXIT_CODE = 3

const NO_INVENTORY = 'no inventory was given: add -i inventory.yml, or -i host1,host2'

/** Answers the exit code. Everything that needs no host is refused before any connection. */
export async function runCommand(
  files: readonly string[],
  flags: RunFlags,
  context: CommandContext,
  resumed?: Resumed,
): Promise<number> {
  if (files.length === 0) {
    throw new ClusterError('USAGE', 'run needs a playbook', {
      hint: 'cluster-os run site.yml -i inventory.yml',
    })
  }
  if (flags.detailedExitcode === true && flags.check !== true) {
    throw new ClusterError('USAGE', '--detailed-exitcode needs check mode', {
      hint: 'add --check, or use: cluster-os plan --detailed-exitcode',
    })
  }
  const keyring = await keyringOf(flags, context)
  const sourceOptions = sourceOptionsOf(flags, keyring, true)
  const loaded = files.map((file) => loadPlaybook(file, sourceOptions))
  for (const playbook of loaded) warnOfIncludes(playbook)
  if (flags.syntaxCheck === true) {
    for (const { file } of loaded) context.write(`playbook: ${file}\n`)
    return 0
  }
  const inventory = await inventoryOf(flags, context, keyring)
  const limit = flags.retry === true ? retryLimit(files, flags, inventory, context) : flags.limit
  const runFlags = limit === undefined ? flags : { ...flags, limit }
  const isListing = flags.listTasks === true || flags.listHosts === true || flags.listTags === true
  // Listing needs no operator key.
  const settled = await runOptions(
    isListing ? { ...runFlags, operator: false } : runFlags,
    context,
    inventory,
    keyring,
  )
  const step = flags.step === true ? stepper(context) : undefined
  const options = step === undefined ? settled : { ...settled, step }
  const playbooks = startedAt(loaded, flags, options)
  try {
    for (const playbook of playbooks) checkPatterns(playbook, options)
  } catch (error) {
    throw flags.inventory === undefined ? withoutInventory(error) : error
  }
  if (isListing) {
    for (const playbook of playbooks) context.write(escapeText(listing(playbook, flags, options)))
    return 0
  }
  const isWithout = inventory.hosts.size === 0 && flags.inventory === undefined
  if (isWithout && playbooks.some((one) => hasAllHosts(one) && one.plays.some(isForAll))) {
    context.writeError(`warning: there are no hosts; ${NO_INVENTORY}\n`)
  }
  const executors = executorsFor(context, flags.verbosity)
  const make = flags.profile === true ? makeProfiled : makeReport
  const startReport = (): Report => make(flags.output, flags.verbosity, context)
  const run = { files, flags, playbooks, inventory, resumed, startReport }
  return runLoaded(run, { ...options, executors }, context)
}

/** Playbooks that are loaded and checked, and who receives their events. */
export interface LoadedRun extends Begun {
  readonly flags: RunFlags
  readonly resumed: Resumed | undefined
  readonly startReport: () => Report
}

/** Opens or resumes the journal, and runs with host locks. Returns the exit code. */
export function runLoaded(
  run: LoadedRun,
  options: Omit<RunOptions, 'report'>,
  context: CommandContext,
): Promise<number> {
  const { flags, playbooks, resumed } = run
  if (resumed?.isForced === false) refuseMoved(resumed.journal, run, resumed.isLive)
  const journal = options.isCheck ? undefined : (resumed?.journal ?? beginJournal(run, context))
  if (resumed !== undefined) goOn(resumed.journal, playbooks)
  const lease = options.isCheck ? undefined : leaseOf(flags, context, journal)
  return runAll(run, { ...options, journal, lease }, context)
}

/** One playbook after the other; the journal ends with the last, not with a signal. */
async function runAll(
  { playbooks, flags, startReport }: LoadedRun,
  options: Omit<RunOptions, 'report'>,
  context: CommandContext,
): Promise<number> {
  const { journal } = options
  // What cannot be written down must not be done: the run is stopped as by a signal.
  const unwritten = new AbortController()
  const signal = AbortSignal.any([options.signal, unwritten.signal])
  let failure: ClusterError | undefined
  const stop = (error: ClusterError): void => {
    failure ??= error
    unwritten.abort(error.exitCode)
  }
  if (journal !== undefined) journal.onFailure = stop
  const report = startReport()
  try {
    let exitCode = 0
    let isChanging = false
    for (const [playbookIndex, playbook] of playbooks.entries()) {
      const owed = pendingHandlersOf(playbook, flags, context, { journal, stop })
      const own = { ...options, signal, owed, playbookIndex, report: report.report }
      const summary = await runPlaybook(playbook, own)
      if (failure !== undefined) throw failure
      await owed?.close()
      exitCode |= summary.exitCode
      if (!options.isCheck) keepFailed(playbook.file, summary, flags, context)
      isChanging ||= [...summary.hosts.values()].some(({ changed }) => changed > 0)
      if (summary.wasAborted) {
        const words = `to continue the run: cluster-os resume ${journal?.run}\n`
        if (journal !== undefined) context.writeError(words)
        return summary.exitCode
      }
    }
    await journal?.end(systemClock.wall(), exitCode)
    const isTold = flags.detailedExitcode === true && flags.check === true
    return exitCode === 0 && isTold && isChanging ? CHANGES_EXIT_CODE : exitCode
  } catch (error) {
    // A run that was refused before any task leaves nothing to go on with.
    const isRefused = error instanceof ClusterError && journal?.hasTasks === false
    if (isRefused && failure === undefined) await journal.end(systemClock.wall(), error.exitCode)
    throw error
  } finally {
    await journal?.close()
    report.stop()
  }
}

/** What stands before the task is left out; of several playbooks the first with it is meant. */
function startedAt(
  playbooks: readonly Playbook[],
  { startAtTask }: RunFlags,
  choice: TagChoice,
): readonly Playbook[] {
  if (startAtTask === undefined) return playbooks
  for (const [index, playbook] of playbooks.entries()) {
    try {
      return [startAt(playbook, startAtTask, choice), ...playbooks.slice(index + 1)]
    } catch (error) {
      if (index === playbooks.length - 1) throw error
    }
  }
  return playbooks
}

/** Asks once for each task: yes, no, or no more questions. */
function stepper({ ask, askLine }: CommandContext): RunOptions['step'] {
  if (ask === undefined && askLine === undefined) throw nobodyToAsk()
  const answers = new Map<string, Promise<boolean>>()
  let queue: Promise<unknown> = Promise.resolve()
  let isEnough = false
  let isAnswered = false
  const decide = async (title: string): Promise<boolean> => {
    if (isEnough) return true
    const question = `Run TASK: ${escapeLine(title)} (N)o/(y)es/(c)ontinue: `
    const said = ask === undefined ? await askLine?.(question) : await ask(question, false)
    if (said === undefined && !isAnswered) throw nobodyToAsk()
    isAnswered = true
    // Answers may come from a pipe: when they end nothing more is wanted.
    const word = said ?? ''
    isEnough = /^c/i.test(word.trim())
    return isEnough || /^y/i.test(word.trim())
  }
  return (id, title) => {
    const known = answers.get(id)
    if (known !== undefined) return known
    const answer = queue.then(() => decide(title))
    queue = answer.catch(() => undefined)
    answers.set(id, answer)
    return answer
  }
}

function nobodyToAsk(): ClusterError {
  return new ClusterError('USAGE', '--step needs interactive input', {
    hint: 'run it in a terminal, or pipe the answers in: a line each, y, n or c',
  })
}

/** Handlers that earlier runs of the playbook left; a check neither runs nor forgets them. */
function pendingHandlersOf(
  playbook: Playbook,
  flags: RunFlags,
  context: CommandContext,
  { journal, stop }: Pick<RunOptions, 'journal'> & { stop: (error: ClusterError) => void },
): PendingHandlers | undefined {
  if (context.stateFolder === undefined || flags.check === true) return undefined
  const owed = new PendingHandlers(context.stateFolder, flags.play ?? playbook.file, stop)
  // A run that goes on has forgotten them when it began.
  if (flags.pendingHandlers === false && journal?.isNew !== false) owed.forget()
  return owed
}

/** A name that is not known because nobody named an inventory. */
function withoutInventory(error: unknown): unknown {
  if (!(error instanceof ClusterError) || error.code !== 'PATTERN') return error
  const { message, where } = error
  return new ClusterError('PATTERN', message, { hint: NO_INVENTORY, where, cause: error })
}

const isForAll = (play: Play): boolean => listOf(play.hosts).some(({ value }) => value === 'all')

/** Reports unknown names in host patterns before the first connection. */
export function checkPatterns(playbook: Playbook, options: Omit<RunOptions, 'report'>): void {
  const { inventory, limit } = options
  if (limit !== undefined && matchPattern(inventory, limit, undefined).length === 0) {
    throw new ClusterError('PATTERN', `the limit ${limit} matches no host`, {
      hint: 'see: cluster-os inventory --graph',
    })
  }
  if (!hasAllHosts(playbook)) return
  for (const play of playbook.plays) hostsOf(playbook, play, options)
}

/** Hosts and groups that tasks make are known when the play comes. */
const hasAllHosts = ({ sources, plays }: Playbook): boolean =>
  !sources.makesHosts && !plays.some(hasIncludes)

function hasIncludes(play: Play): boolean {
  return tasksIn(play.items).some(({ action }) => INCLUDES.includes(action.value))
}

/** The pattern as it was written. */
function patternOf(play: Play): string {
  const names = listOf(play.hosts).map(({ value }) =>
    value instanceof Template ? value.source : str(value),
  )
  return names.join(',')
}

function hostsOf({ sources }: Playbook, play: Play, options: Omit<RunOptions, 'report'>): string[] {
  const { inventory, limit } = options
  const names = listOf(play.hosts).map(({ value }) => value)
  if (!names.every((name) => typeof name === 'string')) return []
  const hosts = matchPlayPattern(names.join(','), play, options, sources)
  if (limit === undefined) return hosts
  const chosen = new Set(matchPattern(inventory, limit, undefined))
  return hosts.filter((host) => chosen.has(host))
}

function listing(playbook: Playbook, flags: RunFlags, options: Omit<RunOptions, 'report'>): string {
  const lines = [`\nplaybook: ${playbook.file}`]
  for (const play of playbook.plays) {
    lines.push(
      `\n  play #${play.index + 1} (${patternOf(play)}): ${play.name}\tTAGS: [${play.tags.join(', ')}]`,
    )
    const tasks = tasksIn(chooseItems(play.items, options)).filter(
      ({ action }) => action.value !== 'meta' && action.value !== 'gather_facts',
    )
    if (flags.listHosts === true) {
      const hosts = hostsOf(playbook, play, options)
      lines.push(`    hosts (${hosts.length}):`, ...hosts.map((host) => `      ${host}`))
    }
    if (flags.listTasks === true) {
      lines.push('    tasks:')
      for (const task of tasks) {
        lines.push(
          `      ${taskTitle(task)}\tTAGS: [${[...new Set(task.tags)].toSorted().join(', ')}]`,
        )
      }
    }
    if (flags.listTags === true) {
      const tags = new Set(tasks.flatMap((task) => task.tags))
      lines.push(`      TASK TAGS: [${[...tags].toSorted().join(', ')}]`)
    }
  }
  return `${lines.join('\n')}\n`
}
