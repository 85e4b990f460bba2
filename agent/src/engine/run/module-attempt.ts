// One attempt at a module: connects to the host, takes its mutex for edits, and builds the module's
// context for module-run.ts.

import { pause, systemClock } from '../../shared/sys/clock.ts'
import type { Value } from '../../shared/value/value.ts'
import type { Host } from '../host/host.ts'
import type { Controller, JobReport, Module } from '../modules/common/module.ts'
import type { Task } from '../playbook/model.ts'
import { makeController } from '../vars/controller-access.ts'
import { environmentOf } from '../vars/environment.ts'
import { isHidden, keywordNumber, keywordTruth } from '../vars/render-keyword.ts'
import type { VariableScope } from '../vars/scope.ts'
import { argumentInfluence } from '../vars/untrusted.ts'
import { type BackgroundRequest, type Jobs, SILENCE } from './async.ts'
import type { TaskWatch } from './events/observer.ts'
import { isForcedCheck, withoutUnknowns } from './forced-check.ts'
import { type Attempt, type ModuleRun, runModule } from './module-run.ts'
import { lookOf } from './read-only-commands.ts'
import type { World } from './run-state.ts'
import { awaitedHost, type Reach } from './targets/connection-pool.ts'
import { isFirstName } from './targets/connection-vars.ts'
import { machineOf, type Visit } from './targets/host-mutex.ts'
import type { Patience } from './task-timeout.ts'
import { type Kept, keptOf } from './task-vars.ts'

/** As in Ansible. */
const POLL_DEFAULT_SECONDS = 15

export interface ModuleAttempt {
  readonly world: World
  readonly task: Task
  readonly module: Module
  /** The host that the task is for. */
  readonly host: string
  /** The one that it works on in its place. */
  readonly delegated: string | undefined
  readonly reach: Reach
  readonly scope: VariableScope
  readonly special: ReadonlyMap<string, Value>
  readonly batch: readonly string[]
  readonly watch: TaskWatch | undefined
  readonly patience: Patience
  /** Waits until the task may change something; answers whether what was seen may be stale. */
  readonly releaseChange: (visit: Visit | undefined) => Promise<boolean>
  readonly keep: (kept: Kept) => boolean
}

export async function attemptModule(attempt: ModuleAttempt): Promise<Attempt> {
  const { world, task, module, host: owner, delegated, reach, scope, special, watch } = attempt
  const { options, links } = world
  const isCheck = keywordTruth(task, 'check_mode', scope, options.isCheck)
  const isForced = isCheck && (!options.isCheck || isForcedCheck(task, scope))
  // In a real run it changes nothing, so there is nothing to compare with a plan.
  const isOnlyChecked = isCheck && !options.isCheck
  const isNoLog = isHidden(task, scope)
  const seen = (machine: Host): Host =>
    watch?.machine(machine, reach.become?.user, isNoLog) ?? machine
  const host =
    module.isHostAwaited === true
      ? awaitedHost(reach.host, isCheck)
      : isForced
        ? await links.overlay(reach, options.isCheck ? seen : undefined, true)
        : await world.host(reach, isCheck, seen)
  const real = async (): Promise<Host> => seen(await links.real(reach))
  const background = isCheck ? undefined : backgroundOf(task, scope)
  // Commands and what goes on behind work side by side, as they may wait for one another.
  const isEdit = module.effect === 'changes' && background === undefined
  const visit = isEdit ? world.turns.visit(machineOf(reach)) : undefined
  const ran = await runModule({
    module,
    task,
    scope,
    host,
    isForcedCheck: isForced,
    release: () => attempt.patience.rest(() => attempt.releaseChange(visit)),
    isStale: () => visit?.isStale === true,
    about: (outcome) => (isOnlyChecked ? undefined : watch?.about(special, outcome, isNoLog)),
    look: lookOf(task, host, real, options.probes),
    checkTime: () => attempt.patience.check(),
    background,
    jobs: world.jobs,
    keep: (outcome) => {
      const kept = keptOf({ outcome, task, scope, batch: attempt.batch, host: owner, delegated })
      for (const each of kept) attempt.keep(each)
    },
    makeContext: contextMaker(attempt, host),
  }).finally(() => visit?.end())
  return isOnlyChecked ? withoutUnknowns(ran, module) : ran
}

function contextMaker(
  { world, task, reach, scope, delegated, watch }: ModuleAttempt,
  host: Host,
): ModuleRun['makeContext'] {
  const { options, links, jobs } = world
  const controller = controllerOf(world, task, scope)
  return (rawArguments) => ({
    host,
    job: (id, mode) => jobReport(jobs, host, id, mode),
    controller,
    connection: {
      isLocal: reach.connection === 'local',
      reopen: (limitMs) => links.reopen(reach, limitMs),
      pause: (delayMs) => pause(systemClock, delayMs),
      now: () => systemClock.now(),
    },
    at: task.at,
    isDelegated: delegated !== undefined,
    isPlanned: watch !== undefined,
    environment: environmentOf(task, scope),
    isDiff: keywordTruth(task, 'diff', scope, options.isDiff),
    verbosity: options.verbosity,
    rawArguments,
  })
}

function controllerOf(world: World, task: Task, scope: VariableScope): Controller {
  return makeController({
    task,
    scope: scope.withBelow(isFirstName),
    sources: world.sources,
    managed: world.options.managed,
    influence: () => argumentInfluence(task, scope),
  })
}

function backgroundOf(task: Task, scope: VariableScope): BackgroundRequest | undefined {
  const limitSeconds = keywordNumber(task, 'async', scope) ?? 0
  if (limitSeconds <= 0) return undefined
  const pollSeconds = keywordNumber(task, 'poll', scope) ?? POLL_DEFAULT_SECONDS
  return { limitSeconds, pollSeconds }
}

async function jobReport(
  jobs: Jobs,
  host: Host,
  id: string,
  mode: 'status' | 'cleanup',
): Promise<JobReport> {
  if (mode === 'status') return jobs.look(host, id)
  await jobs.forget(host, id)
  const result = { ansible_job_id: id, erased: id, ...SILENCE }
  return { isFinished: true, isChanged: false, result }
}
