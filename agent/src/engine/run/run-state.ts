// The state of a run over all its plays: variables of every host, magic variables, connections.

import { dirname } from 'node:path'
import { localZone, systemClock } from '../../shared/sys/clock.ts'
import { randomFraction } from '../../shared/sys/random.ts'
import { fromPlain } from '../../shared/value/plain-json.ts'
import { str } from '../../shared/value/python.ts'
import {
  isAuthored,
  isDict,
  LazyDict,
  OMIT,
  Unknown,
  type Value,
} from '../../shared/value/value.ts'
import type { Host } from '../host/host.ts'
import {
  groupsOf,
  hostLayers,
  hostsOf,
  LOCAL_NAMES,
  matchPattern,
  playbookLayers,
  type VarLayer,
} from '../inventory/inventory.ts'
import { controllerPaths } from '../lookups/controller-paths.ts'
import { type LookupRun, makeLookup } from '../lookups/lookup.ts'
import { PlannedFiles } from '../playbook/files/check-mode-files.ts'
import type { Play, Task } from '../playbook/model.ts'
import type { Sources } from '../playbook/sources.ts'
import { ANSIBLE_VERSION, MAGIC, OF_OTHERS } from '../vars/magic-names.ts'
import {
  HostVariables,
  layersOf,
  NO_PLAY,
  type PlayLayers,
  shortFacts,
} from '../vars/precedence.ts'
import { NeedsFacts, NeedsOthers, VariableScope } from '../vars/scope.ts'
import { Jobs } from './async.ts'
import { type Watch, watchedLayers } from './events/observer.ts'
import { IMPLICIT_LOCALHOST, playMagic } from './magic-vars.ts'
import type { RunOptions } from './options.ts'
import { type Executors, NeedsController, type Outpost } from './remote-runner.ts'
import { Links, type Reach } from './targets/connection-pool.ts'
import { isReachVariable, reachOf } from './targets/connection-settings.ts'
import { Turns } from './targets/host-mutex.ts'
import { ScopeDict } from './targets/scope-dict.ts'

/** What a scope is for. */
export interface ScopePlace {
  readonly play: Play
  readonly layers: PlayLayers
  readonly batch: readonly string[]
  /** Hosts of the play that are still in it. */
  readonly hosts: () => readonly string[]
  readonly allHosts: readonly string[]
  /** For keywords of the play itself, which do not see the variables of `all`. */
  readonly isHostless?: boolean
}

/** The place of a play that is not cut into batches and that has lost no host. */
export function wholePlay(
  play: Play,
  hosts: readonly string[],
  files: PlayLayers['files'] = [],
): ScopePlace {
  const layers = { vars: play.layers.vars, files, roles: play.roles }
  return { play, layers, batch: hosts, hosts: () => hosts, allHosts: hosts }
}

function noLookup(name: string): never {
  throw new NeedsController(`the lookup ${name}`)
}

function noAuthor(): never {
  throw new NeedsController('a condition in a variable')
}

export class World {
  readonly options: RunOptions
  readonly sources: Sources
  readonly links: Links
  readonly executors: Executors | undefined
  readonly jobs = new Jobs()
  readonly turns = new Turns()
  /** Of set_stats, by host; those of the whole run under `_run`. */
  readonly stats = new Map<string, Map<string, Value>>()
  readonly #variables = new Map<string, HostVariables>()
  readonly #firstFolder: string
  #playFolder: string
  readonly #lookupRun: LookupRun
  readonly #paths: ReturnType<typeof controllerPaths>
  readonly #outpost: Outpost | undefined

  /** `outpost` is given to a runner on a host, which knows of that host alone. */
  constructor(options: RunOptions, sources: Sources, playFolder: string, outpost?: Outpost) {
    this.options = options
    this.#outpost = outpost
    this.executors = options.executors?.()
    this.sources = sources
    sources.planned = options.isCheck ? new PlannedFiles() : undefined
    this.links = new Links({
      lease: options.isCheck ? undefined : options.lease,
      onUnheld: (host) => options.report({ kind: 'unheld', host }),
      onIgnored: (host, words) => options.report({ kind: 'ignored', host, words }),
      transport: outpost?.transport,
      wayTo: options.wayTo,
      isLocalNear: options.isLocalNear,
    })
    this.#firstFolder = playFolder
    this.#playFolder = playFolder
    const own = sources.options.isByHand === true ? controllerPaths(sources.planned) : {}
    this.#paths = outpost === undefined ? own : { pathTest: noLookup, pathFilter: noLookup }
    this.#lookupRun = {
      sources,
      isCheck: options.isCheck,
      managed: options.managed,
      folder: playFolder,
      random: randomFraction,
      hostsOf: (patterns, at) => {
        options.onRead?.('groups')
        return matchPattern({ ...options.inventory, onMissing: () => undefined }, patterns, at)
      },
    }
  }

  variables(host: string): HostVariables {
    if (this.#outpost !== undefined && host !== this.#outpost.host) throw new NeedsController(host)
    let variables = this.#variables.get(host)
    if (variables === undefined) {
      variables = new HostVariables(host, this.#layers(host))
      this.#variables.set(host, variables)
    }
    return variables
  }

  /** What is known of the host that an outpost is on. */
  adopt(variables: HostVariables): void {
    this.#variables.set(variables.host, variables)
  }

  /** group_vars and host_vars are those beside the file that the play is written in. */
  enterPlay({ folder }: Play): void {
    if (folder === this.#playFolder) return
    this.#playFolder = folder
    this.forgetLayers()
  }

  /** Layers of the inventory are found again: hosts have come or changed groups. */
  forgetLayers(): void {
    for (const [host, variables] of this.#variables) variables.inventory = this.#layers(host)
  }

  /** What has been read stays where it is known, with what is there now. */
  async refreshInventory(): Promise<void> {
    const { inventory, reloadInventory } = this.options
    const fresh = await reloadInventory()
    for (const part of ['hosts', 'groups'] as const) inventory[part].clear()
    for (const [name, host] of fresh.hosts) inventory.hosts.set(name, host)
    for (const [name, group] of fresh.groups) inventory.groups.set(name, group)
    this.forgetLayers()
  }

  addStat(owner: string, name: string, value: Value, isAdded: boolean): void {
    const own = this.stats.get(owner) ?? new Map<string, Value>()
    this.stats.set(owner, own.set(name, isAdded ? sum(own.get(name), value) : value))
  }

  #layers(host: string): readonly VarLayer[] {
    const { inventory } = this.options
    if (!inventory.hosts.has(host) && !LOCAL_NAMES.has(host)) return []
    const own = hostLayers(inventory, host, this.#playFolder)
    const layers = inventory.hosts.has(host) ? own : [IMPLICIT_LOCALHOST, ...own]
    if (this.#playFolder === this.#firstFolder) return layers
    // Earlier releases gave every play those beside the first, and playbooks may rely on that.
    return [...playbookLayers(inventory, host, this.#firstFolder), ...layers]
  }

  /** `mayReadOthers` is false while a host runs ahead: asking for others' values then stops it. */
  scope(
    host: string,
    place: ScopePlace | undefined,
    task: Task | undefined,
    special: ReadonlyMap<string, Value>,
    mayReadOthers: boolean,
  ): VariableScope {
    const variables = this.variables(host)
    const { extraVars, isCheck, watch, onRead } = this.options
    // Reports the host, as its connection variables are read without a lookup.
    onRead?.('inventory_hostname', host)
    const play = place?.layers ?? NO_PLAY
    const scope: VariableScope = new VariableScope({
      host,
      layers: () => {
        const layers = watchedLayers(layersOf(variables, play, task, extraVars), host, watch)
        return place?.isHostless === true
          ? layers.filter((each) => each.isBorrowed !== true)
          : layers
      },
      special,
      magicNames: MAGIC,
      magic: (name, sought) => {
        onRead?.(sought === undefined ? name : `${name}:${sought}`, host)
        if (!MAGIC.has(name)) return undefined
        return this.#magic(name, host, place, task, mayReadOthers, () => scope)
      },
      isMissingFact: (name) =>
        variables.wereFactsGathered &&
        !variables.areFactsComplete &&
        /^ansible_\w+/.test(name) &&
        !isReachVariable(name),
      otherwise: variables.mayHaveMore,
      isAuthored: this.#outpost === undefined ? isAuthored : noAuthor,
      context: {
        ...this.#paths,
        unknowns: isCheck,
        now: this.#outpost?.now ?? (() => systemClock.wall()),
        zone: this.#outpost?.zone ?? localZone,
        random: this.#outpost?.random ?? randomFraction,
        lookup:
          this.#outpost === undefined ? makeLookup(task, this.#lookupRun, () => scope) : noLookup,
        readTemplate: (name, at) => this.sources.readTemplate(name, task?.searchFolders ?? [], at),
      },
    })
    return scope
  }

  /** The machine that a task works on; an overlay in check mode. */
  async host(reach: Reach, isCheck: boolean, seen = (host: Host): Host => host): Promise<Host> {
    if (!isCheck) return seen(await this.links.real(reach))
    const overlay = await this.links.overlay(reach, seen)
    if (reach.connection === 'local') await this.sources.planned?.addMachine(overlay)
    return overlay
  }

  /** `scope` is of the host that is reached, `own` of the `owner`, for which the task is. */
  reach(options: {
    host: string
    scope: VariableScope
    task: Task
    owner: string
    own: VariableScope
  }): Reach {
    return reachOf({ ...options, defaults: this.options.connection })
  }

  #magic(
    name: string,
    host: string,
    place: ScopePlace | undefined,
    task: Task | undefined,
    mayReadOthers: boolean,
    scope: () => VariableScope,
  ): Value | undefined {
    const { options } = this
    if (this.#outpost !== undefined && OF_OTHERS.has(name)) throw new NeedsController(name)
    switch (name) {
      case 'inventory_hostname':
        return host
      case 'inventory_hostname_short':
        // An IPv4 address stays whole.
        return /^\d+(?:\.\d+){3}$/.test(host) ? host : (host.split('.')[0] ?? host)
      case 'group_names':
        return options.inventory.hosts.has(host) ? groupsOf(options.inventory, host) : []
      case 'groups':
        return this.#groups()
      case 'hostvars':
        if (!mayReadOthers) throw new NeedsOthers('hostvars')
        return new HostVars(this)
      case 'vars':
        return new ScopeDict(scope())
      case 'omit':
        return OMIT
      case 'ansible_facts':
        return new FactsDict(this.variables(host), options.watch)
      case 'ansible_check_mode':
        // The value differs when a plan is applied, so whatever depends on it is unpredictable.
        return options.isCheck && options.watch !== undefined
          ? new Unknown('ansible_check_mode is another in a plan than when it is applied', host)
          : options.isCheck
      case 'ansible_diff_mode':
        return options.isDiff
      case 'ansible_forks':
        return options.forks
      case 'ansible_verbosity':
        return options.verbosity
      case 'ansible_version':
        return fromPlain(ANSIBLE_VERSION)
      case 'ansible_run_tags':
        return options.tags.length === 0 ? ['all'] : [...options.tags]
      case 'ansible_skip_tags':
        return [...options.skipTags]
      case 'ansible_limit':
        return options.limit
      case 'ansible_inventory_sources':
        return [...options.inventorySources]
      case 'ansible_config_file':
        return options.configFile ?? null
      case 'ansible_playbook_python':
        return '/usr/bin/python3'
      case 'inventory_dir':
      case 'inventory_file': {
        if (this.#outpost !== undefined) throw new NeedsController(name)
        const file = this.#inventoryFile(host)
        return file === undefined ? null : name === 'inventory_dir' ? dirname(file) : file
      }
      case 'playbook_dir':
        return place?.play.folder ?? this.#playFolder
      default:
        return place === undefined ? undefined : playMagic(name, place, task, mayReadOthers)
    }
  }

  /** A host that no file names has the first inventory, as in earlier releases. */
  #inventoryFile(host: string): string | undefined {
    const { inventory, inventorySources } = this.options
    const [first] = inventory.hosts.values()
    return inventory.hosts.get(host)?.file ?? first?.file ?? inventorySources[0]
  }

  #groups(): Value {
    const groups = new Map<Value, Value>()
    const { inventory } = this.options
    for (const name of inventory.groups.keys()) groups.set(name, hostsOf(inventory, name))
    return groups
  }
}

/** Values of one name put together: numbers and lists are added, dicts joined. */
function sum(before: Value | undefined, value: Value): Value {
  if (before === undefined) return value
  if (typeof before === 'number' && typeof value === 'number') return before + value
  if (Array.isArray(before) && Array.isArray(value)) return [...before, ...value]
  return isDict(before) && isDict(value) ? new Map([...before, ...value]) : value
}

/** `hostvars`: every host's variables, rendered as that host would see them. */
class HostVars extends LazyDict {
  readonly #world: World

  constructor(world: World) {
    super()
    this.#world = world
  }

  get(key: Value): Value | undefined {
    if (typeof key !== 'string') return undefined
    const isKnown = this.#world.options.inventory.hosts.has(key)
    if (!isKnown && !LOCAL_NAMES.has(key)) return undefined
    return new ScopeDict(this.#world.scope(key, undefined, undefined, new Map(), true))
  }

  keys(): Value[] {
    return [...this.#world.options.inventory.hosts.keys()]
  }
}

/** `ansible_facts`: what was gathered; asking for more than the play's text names gathers all. */
class FactsDict extends LazyDict {
  readonly #variables: HostVariables
  readonly #watch: Watch | undefined

  constructor(variables: HostVariables, watch: Watch | undefined) {
    super()
    this.#variables = variables
    this.#watch = watch
  }

  get(key: Value): Value | undefined {
    const { facts, host } = this.#variables
    const found = facts.get(`ansible_${str(key)}`) ?? facts.get(str(key))
    if (found === undefined) this.#needAll(`ansible_${str(key)}`)
    else this.#watch?.usedFact(host, `ansible_${str(key)}`, found)
    return found
  }

  keys(): Value[] {
    this.#needAll('all facts')
    return [...shortFacts(this.#variables.facts).keys()]
  }

  #needAll(name: string): void {
    const { wereFactsGathered, areFactsComplete } = this.#variables
    if (wereFactsGathered && !areFactsComplete) throw new NeedsFacts(name, this.#variables.host)
  }
}
