// The hosts and batches of each play, as far as they are known before the run.
import { str } from '../../shared/value/python.ts'
import { warn } from '../../shared/warnings.ts'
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
    world.enterPlay(play)
    const hosts = hostsOfPlay(world, play)
    if (hosts.length === 0) return { play, batches: [] }
    const scope = playScope(world, play, hosts)
    return { play, batches: batchesOf(play, ordered(play, hosts, scope), scope) }
  })
}

export function hostsOfPlay(world: World, play: Play): string[] {
  const { inventory, limit } = world.options
  const scope = playScope(world, play, [])
  const names = listOf(play.hosts)
    .flatMap(({ value }) => scope.render(value))
    .map((name) => str(name))
  const hosts = matchPlayPattern(names.join(','), play, world.options, world.sources)
  if (limit === undefined) return hosts
  const chosen = new Set(matchPattern(inventory, limit, undefined))
  return hosts.filter((host) => chosen.has(host))
}

/**
 * An unknown name is an error, unless tasks might have made it or `host_pattern_mismatch` allows it.
 * Then it has no hosts, and the rest of the pattern counts.
 */
export function matchPlayPattern(
  pattern: string,
  { hosts: { at } }: Play,
  options: Pick<RunOptions, 'inventory' | 'patternMismatch'>,
  sources: Playbook['sources'],
): string[] {
  const { inventory, patternMismatch = sources.makesHosts ? 'warning' : 'error' } = options
  if (patternMismatch === 'error') return matchPattern(inventory, pattern, at)
  const onMissing = (name: string): void => {
    if (patternMismatch === 'warning') warn(`no host or group matches "${name}"`, at)
  }
  return matchPattern({ onMissing, ...inventory }, pattern, at)
}

/** What keywords of the play itself may name: its variables and those of the command line. */
export function playScope(world: World, play: Play, hosts: readonly string[]): VariableScope {
  const files = world.sources.playLayers.get(play.index)?.slice(0, -1).toReversed()
  const place = { ...wholePlay(play, hosts, files), isHostless: true }
  return world.scope('localhost', place, undefined, new Map(), true)
}
