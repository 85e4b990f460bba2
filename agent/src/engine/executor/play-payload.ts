// What a host receives to execute a play itself: the compiled play, its own variables and facts,
// and the files that its tasks will need. It gets only the names of other hosts, and values from
// vaults stay on the controller.

import { localZone, systemClock } from '../../shared/sys/clock.ts'
import { Template, type Value } from '../../shared/value/value.ts'
import { tasksIn } from '../playbook/tags.ts'
import { type BatchStart, isAtHost, isForController } from '../run/remote-runner.ts'
import type { LinkOptions, Reach } from '../run/targets/connection-pool.ts'
import { foresee } from './files.ts'
import type { OwnPart, SharedPlay } from './messages.ts'

/** Whether a batch is one that hosts can walk by themselves; else everything is done from here. */
export function isWalkable({ world, play }: BatchStart): boolean {
  const { isCheck, watch, step, journal } = world.options
  if (isCheck || watch !== undefined || step !== undefined || journal?.isNew === false) return false
  // Groups that tasks make, and files whose names depend on facts, are not known beforehand.
  if (world.sources.makesHosts) return false
  return play.layers.files.every(({ value }) => isWritten(value))
}

function isWritten(value: Value): boolean {
  return Array.isArray(value) ? value.every(isWritten) : !(value instanceof Template)
}

/** How the first task that a host can do by itself reaches it; undefined where there is none. */
export function reachOfHost(start: BatchStart, host: string): Reach | undefined {
  const isAlone = isAloneIn(start)
  const task = tasksIn(start.items).find(
    (each) => isAtHost(each) && !isForController(each, isAlone),
  )
  if (task === undefined) return undefined
  const scope = start.batchRun.scope(host, task, new Map(), false)
  return start.world.reach({ host, scope, task, owner: host, own: scope })
}

/** Each of these tasks costs at least one round trip in agentless mode. */
export function tasksAtHost({ items }: BatchStart): number {
  return tasksIn(items).filter(isAtHost).length
}

/** Nobody waits for the host. */
export function isAloneIn({ batch, policy }: BatchStart): boolean {
  return batch.length === 1 || (policy.strategy ?? 'linear') !== 'linear'
}

export function sharedPlay(start: BatchStart): SharedPlay {
  const { world, play, items, policy, batch, hosts, all, id } = start
  const { options, sources } = world
  const { inventory } = options
  const files = foresee(items, sources.files)
  const { isOn: _, namesOf: __, ...plainPolicy } = policy
  return {
    folder: sources.playFolder,
    play: { ...play, layers: { ...play.layers, files: [] } },
    items,
    policy: plainPolicy,
    isAlone: isAloneIn(start),
    batch,
    hosts,
    all,
    id,
    options: {
      inventorySources: options.inventorySources,
      limit: options.limit,
      forks: options.forks,
      isDiff: options.isDiff,
      tags: options.tags,
      skipTags: options.skipTags,
      rolesPath: options.rolesPath,
      connection: { ...options.connection, password: undefined },
      managed: options.managed,
      configFile: options.configFile,
      verbosity: options.verbosity,
      isForcingHandlers: options.isForcingHandlers,
      isMissingHandlerIgnored: options.isMissingHandlerIgnored,
      taskLimitMs: options.taskLimitMs,
    },
    hostNames: new Map([...inventory.hosts].map(([name, { groups }]) => [name, groups])),
    groups: [...inventory.groups.values()].map((group) => ({ ...group, vars: new Map() })),
    factNames: [...sources.factNames()],
    machine: sources.files.machine(),
    files,
    offsetMinutes: localZone(systemClock.wall()).offsetMinutes,
  }
}

export function ownPart(
  start: BatchStart,
  { host, connection, ssh }: Reach,
  lease: LinkOptions['lease'],
): OwnPart {
  const { world, batchRun, owed } = start
  const variables = world.variables(host)
  const { made, authored, facts, included } = variables
  return {
    host,
    layers: variables.inventory,
    extra: { vars: world.options.extraVars },
    files: batchRun.filesOf(host),
    facts,
    areFactsComplete: variables.areFactsComplete,
    wereFactsGathered: variables.wereFactsGathered,
    made,
    authored: new Map([...authored].map((name) => [name, variables.isHostMade(name)])),
    included,
    owed: owed.get(host) ?? [],
    lease,
    connection,
    // Its way of logging in is the controller's business.
    ssh: { ...ssh, password: undefined },
    nowMs: systemClock.wall(),
  }
}
