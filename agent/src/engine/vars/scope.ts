// Variables as a template sees them: the layers of a host's variables, rendered when they are asked
// for, and the magic variables above them.
import { ClusterError, isPosition } from '../../shared/errors.ts'
import { Needy } from '../../shared/value/missing.ts'
import { isDict, Template, Undefined, type Unknown, type Value } from '../../shared/value/value.ts'
import type { Scope, TemplateContext } from '../template/runtime/context.ts'
import { render } from '../template/template.ts'
import type { Found, Layer } from './precedence.ts'

/** Thrown where a value of other hosts is asked for ahead of them; the runner waits and repeats. */
export class NeedsOthers extends Error {}

/** Thrown where a fact is asked for that has not been gathered; the runner gathers and repeats. */
export class NeedsFacts extends Error {
  /** Whose fact it is: another host's, by hostvars. */
  readonly host: string

  constructor(name: string, host: string) {
    super(name)
    this.host = host
  }
}

export interface ScopeOptions {
  readonly host: string
  /** Highest first. Asked once, and by most scopes never: few keywords are templates. */
  readonly layers: () => readonly Layer[]
  /** Loop items and the like: above everything. */
  readonly special: ReadonlyMap<string, Value>
  /** inventory_hostname, groups, hostvars ... made when asked for. */
  readonly magic: (name: string, sought?: string) => Value | undefined
  readonly magicNames: Iterable<string>
  /** Whether a name that is found nowhere may be a fact that is still to be gathered. */
  readonly isMissingFact: (name: string) => boolean
  /** What a name is that is found nowhere, where check mode cannot know all names. */
  readonly otherwise?: Unknown | undefined
  /** Whether an author wrote a text; without it, none did. */
  readonly isAuthored?: (text: string) => boolean
  readonly context: Omit<TemplateContext, 'scope'>
}

/** Lists of which `ITEM in LIST` reads only that item. */
const SEARCHED = new Set(['group_names', 'cluster_os_roles'])

export class VariableScope implements Scope {
  readonly #options: ScopeOptions
  readonly #rendered = new Map<string, Value>()
  readonly #open: string[] = []
  #added: (name: string) => Found | undefined = () => undefined
  #knownLayers: readonly Layer[] | undefined
  #authorsLayers: readonly Layer[] | undefined
  #context: TemplateContext | undefined

  constructor(options: ScopeOptions) {
    this.#options = options
  }

  /** The same names with some above them all. */
  with(names: ReadonlyMap<string, Value>): VariableScope {
    const special = new Map([...this.#options.special, ...names])
    return new VariableScope({ ...this.#options, special }).addBelow(this.#added)
  }

  /** The same names without those of which only `addBelow` knows that are not wanted. */
  withBelow(isWanted: (name: string) => boolean): VariableScope {
    const added = this.#added
    const below = (name: string): Found | undefined => (isWanted(name) ? added(name) : undefined)
    return new VariableScope(this.#options).addBelow(below)
  }

  get context(): TemplateContext {
    return (this.#context ??= { ...this.#options.context, scope: this })
  }

  get #layers(): readonly Layer[] {
    return (this.#knownLayers ??= this.#options.layers())
  }

  /** Names below all layers, which `connection` does not ask. */
  addBelow(added: (name: string) => Found | undefined): this {
    this.#added = added
    return this
  }

  lookup(name: string, sought?: string): Value {
    // Not cached, so that `magic` also sees the next use.
    const list = sought !== undefined && SEARCHED.has(name) && this.find(name, sought)?.value
    if (Array.isArray(list) && list.every((each) => typeof each === 'string')) return list
    const known = this.#rendered.get(name)
    if (known !== undefined) return known
    const found = this.find(name)
    if (found === undefined) {
      if (this.#options.isMissingFact(name)) throw new NeedsFacts(name, this.#options.host)
      return this.#options.otherwise ?? new Undefined(`'${name}' is undefined`)
    }
    const value = this.#orUndefined(found.value, () => this.#render(name, found))
    this.#rendered.set(name, value)
    return value
  }

  render(value: Value): Value {
    return render(value, this.context)
  }

  isAuthored(text: string): boolean {
    return this.#options.isAuthored?.(text) === true
  }

  names(): string[] {
    const names = new Set([...this.#options.special.keys(), ...this.#options.magicNames])
    for (const layer of this.#layers) for (const name of layer.names()) names.add(name)
    return [...names]
  }

  /** A variable as it was written, with its origin. */
  find(name: string, sought?: string): Found | undefined {
    const { special, magic } = this.#options
    const own = special.get(name)
    if (own !== undefined) return { value: own, origin: 'the loop', layer: 'loop' }
    const made = magic(name, sought)
    if (made !== undefined) return { value: made, origin: 'the run', layer: 'magic variables' }
    for (const layer of this.#layers) {
      const found = layer.get(name)
      if (found !== undefined) return { ...found, layer: layer.name }
    }
    return this.#added(name)
  }

  /** Every layer that has the name, the one that wins first. */
  findAll(name: string): Found[] {
    const first = this.find(name)
    if (first === undefined) return []
    const all = this.#layers.flatMap((layer): Found[] => {
      const found = layer.get(name)
      return found === undefined ? [] : [{ ...found, layer: layer.name }]
    })
    return all.some(({ layer, value }) => layer === first.layer && value === first.value)
      ? all
      : [first, ...all]
  }

  /** A variable that says how to connect: never from facts or registers. */
  connection(name: string): Value | undefined {
    const layers = (this.#authorsLayers ??= this.#layers.filter(
      ({ isFromHost, isBorrowed }) => !isFromHost && isBorrowed !== true,
    ))
    for (let at = 0; at < layers.length; at += 1) {
      const found = layers[at]?.get(name)
      if (found !== undefined) return render(found.value, this.context)
    }
    return undefined
  }

  /** A list or dict in which each member that needs an undefined variable is an Undefined. */
  renderMembers(value: Value): Value {
    const each = (member: Value): Value => this.#orUndefined(member, () => this.render(member))
    if (Array.isArray(value)) return value.map(each)
    return isDict(value) ? new Map([...value].map(([key, item]) => [key, each(item)])) : each(value)
  }

  /** A variable that needs what is not there is not there itself: `is defined` says so. */
  #orUndefined(value: Value, run: () => Value): Value {
    try {
      return run()
    } catch (error) {
      const isMissing = error instanceof ClusterError && error.code === 'TEMPLATE_UNDEFINED'
      if (!isMissing) throw error
      const { where, hint } = error
      const origin = where !== undefined && isPosition(where) ? where : undefined
      const hasMembers = Array.isArray(value) || isDict(value)
      const members = hasMembers ? () => this.renderMembers(value) : undefined
      return new Needy(error.message, origin, hint, members)
    }
  }

  #render(name: string, found: Found): Value {
    const { value } = found
    if (typeof value !== 'object' || value === null) return value
    if (this.#open.includes(name)) {
      const circle = [...this.#open.slice(this.#open.indexOf(name)), name].join(' -> ')
      throw new ClusterError('VARIABLE_CYCLE', `the variable ${name} needs itself: ${circle}`, {
        where: value instanceof Template ? value.origin : undefined,
        hint: 'give one of them a value of its own',
      })
    }
    this.#open.push(name)
    try {
      return render(value, this.context)
    } finally {
      this.#open.pop()
    }
  }
}
