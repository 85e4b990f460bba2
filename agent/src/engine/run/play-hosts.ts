// Which hosts a play is for, and in which batches: what can be said of a playbook before it runs.
// Not here: running it (playbook-run.ts), and patterns (inventory/).
import { ClusterError } from '../../shared/errors.ts'
import { str } from '../../shared/value/python.ts'
import { matchPattern } from '../inventory/inventory.ts'
import { listOf } from '../playbook/inherit.ts'
import type { Playbook } from '../playbook/load.ts'
import type { Play } from '../playbook/model.ts'
import type { VariableScope } from '../vars/scope.ts'
import type { RunOptions } from './options.ts'
import { batchesOf, ordered } from './play-policy.ts'
import { World, wholePlay } from './run-state.ts'

export interface Stage {
  readonly play: Play
  /** By `serial`; a play without hosts has none. */
  readonly batches: readonly (readonly string[])[]
}

/** The plays of a playbook in their order, with their hosts. */
export function stagesOf(playbook: Playbook, options: RunOptions): readonly Stage[] {
  const world = new World(options, playbook.sources, playbook.plays[0]?.folder ?? '.')
  return playbook.plays.map((play) => {
    const hosts = hostsOfPlay(world, play)
    if (hosts.length === 0) return { play, batches: [] }
    return { play, batches: batchesOf(play, ordered(play, hosts), playScope(world, play, hosts)) }
  })
}

export function hostsOfPlay(world: World, play: Play): string[] {
  const { inventory, limit } = world.options
  const scope = playScope(world, play, [])
  const names = listOf(play.hosts)
    .flatMap(({ value }) => scope.render(value))
    .map((name) => str(name))
  const hosts = matched(world, names.join(','), play)
  if (limit === undefined) return hosts
  const chosen = new Set(matchPattern(inventory, limit, undefined))
  return hosts.filter((host) => chosen.has(host))
}

/** A group that tasks might have made, and have not, has no hosts. */
function matched(world: World, pattern: string, play: Play): string[] {
  try {
    return matchPattern(world.options.inventory, pattern, play.hosts.at)
  } catch (error) {
    const isMissing = error instanceof ClusterError && error.code === 'PATTERN'
    if (isMissing && world.sources.makesHosts) return []
    throw error
  }
}

/** What keywords of the play itself may name: its variables and those of the command line. */
export function playScope(world: World, play: Play, hosts: readonly string[]): VariableScope {
  const files = world.sources.playLayers.get(play.index)?.slice(0, -1).toReversed()
  return world.scope('localhost', wholePlay(play, hosts, files), undefined, new Map(), true)
}
