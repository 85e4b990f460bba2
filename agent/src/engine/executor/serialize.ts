// Serialises plays, tasks, variables and results as JSON for two runners. Shared objects are sent
// once and keep their identity. A host may send only data: its messages never yield a template.

import { ClusterError, ERROR_CODES, type ErrorCode, type Where } from '../../shared/errors.ts'
import {
  Float,
  OMIT,
  Omit,
  Sealed,
  Template,
  Timestamp,
  Tuple,
  Undefined,
  Unknown,
} from '../../shared/value/value.ts'
import { withWrittenText, writtenText } from '../../shared/value/written-text.ts'
import type { Module } from '../modules/common/module.ts'
import { MODULES } from '../modules/index.ts'
import { NeedsController } from '../run/remote-runner.ts'

/** A truth, number or short text as it is; `[n]`, the nth thing; `[]`, undefined. */
type Slot = null | boolean | number | string | [number] | []
type Thing = readonly [kind: string, ...parts: (Slot | string)[]]

export interface Graph {
  readonly root: Slot
  readonly things: readonly Thing[]
  /** The keys of objects, which few have for their own. */
  readonly shapes: readonly (readonly string[])[]
}

/** Longer texts are things, so that one that stands in many places is sent once. */
const SHORT_TEXT = 8

/** What cannot be sent: a function, or a value that is made when it is asked for. */
export class Unsendable extends Error {}

/** `isSecret` identifies values from a vault; variables that contain them are not sent. */
export function toGraph(value: unknown, isSecret: (text: string) => boolean = () => false): Graph {
  return new Writer(isSecret).write(value)
}

class Writer {
  readonly #things: Thing[] = []
  readonly #shapes: string[][] = []
  readonly #known = new Map<unknown, number>()
  readonly #knownShapes = new Map<string, number>()
  readonly #isSecret: (text: string) => boolean
  #isVariable = false

  constructor(isSecret: (text: string) => boolean) {
    this.#isSecret = isSecret
  }

  write(value: unknown): Graph {
    const root = this.#slot(value)
    return { root, things: this.#things, shapes: this.#shapes }
  }

  #slot(value: unknown): Slot {
    switch (typeof value) {
      case 'undefined':
        return []
      case 'boolean':
        return value
      case 'number':
        if (Number.isFinite(value) && !Object.is(value, -0)) return value
        return this.#add(['n', Object.is(value, -0) ? '-0' : String(value)])
      case 'bigint':
        return this.#add(['i', String(value)])
      case 'string':
        if (this.#isVariable && this.#isSecret(value)) return this.#add(['secret'])
        return value.length <= SHORT_TEXT ? value : this.#once(value, () => ['s', value])
      case 'object':
        return value === null ? null : this.#once(value, () => this.#thing(value))
      case 'function':
      case 'symbol':
        throw new Unsendable(typeof value)
    }
  }

  #add(thing: Thing): [number] {
    return [this.#things.push(thing) - 1]
  }

  #once(value: unknown, make: () => Thing): [number] {
    const known = this.#known.get(value)
    if (known !== undefined) return [known]
    const index = this.#things.push(['o']) - 1
    this.#known.set(value, index)
    this.#things[index] = make()
    return [index]
  }

  #thing(value: object): Thing {
    if (Object.getPrototypeOf(value) === Object.prototype) {
      return isModule(value) ? ['M', value.name] : this.#object(value)
    }
    const written = writtenText(value)
    if (written !== undefined) {
      const copy = value instanceof Map ? new Map(value) : [...(value as unknown[])]
      return ['w', this.#slot(copy), this.#slot(written)]
    }
    if (value instanceof Map) return this.#dict(value)
    if (Array.isArray(value)) return this.#list(value instanceof Tuple ? 't' : 'a', value)
    if (Buffer.isBuffer(value)) return ['b', value.toString('base64')]
    if (value instanceof Sealed) return ['secret']
    if (value instanceof Template) return ['T', this.#slot(value.source), this.#slot(value.origin)]
    if (value instanceof Float) return ['f', String(value.value)]
    if (value instanceof Timestamp) return ['d', value.text, value.isDate]
    if (value instanceof Unknown) return ['?', value.reason, value.origin]
    if (value instanceof Omit) return ['omit']
    if (value instanceof Undefined) {
      return ['u', value.message, this.#slot(value.origin), value.isEmpty]
    }
    if (value instanceof ClusterError) {
      return ['e', value.code, value.message, this.#slot(value.hint), this.#slot(value.where)]
    }
    throw new Unsendable(value.constructor.name)
  }

  #list(kind: string, list: readonly unknown[]): Thing {
    const thing: [string, ...Slot[]] = [kind]
    for (const item of list) thing.push(this.#slot(item))
    return thing
  }

  #dict(dict: ReadonlyMap<unknown, unknown>): Thing {
    const thing: [string, ...Slot[]] = ['m']
    dict.forEach((item, key) => {
      thing.push(this.#slot(key), this.#slot(item))
    })
    return thing
  }

  #object(value: object): Thing {
    const names = Object.keys(value)
    const word = names.join('\0')
    const shape = this.#knownShapes.get(word) ?? this.#shapes.push(names) - 1
    this.#knownShapes.set(word, shape)
    const thing: [string, ...Slot[]] = ['o', shape]
    const before = this.#isVariable
    for (const name of names) {
      this.#isVariable = before || name === 'vars'
      thing.push(this.#slot((value as Record<string, unknown>)[name]))
    }
    this.#isVariable = before
    return thing
  }
}

function isModule(value: object): value is Module {
  return 'name' in value && MODULES.get(String(value.name)) === value
}

/** Of `whom`: what a host sends holds no templates, modules or secrets. */
export function fromGraph(graph: Graph, whom: 'controller' | 'host'): unknown {
  return new Reader(graph, whom === 'controller').read()
}

class Reader {
  readonly #graph: Graph
  readonly #isTrusted: boolean
  readonly #made = new Map<number, unknown>()

  constructor(graph: Graph, isTrusted: boolean) {
    this.#graph = graph
    this.#isTrusted = isTrusted
  }

  read(): unknown {
    return this.#value(this.#graph.root)
  }

  #value(slot: unknown): unknown {
    if (!Array.isArray(slot)) return slot
    const index = slot[0] as number | undefined
    if (index === undefined) return undefined
    const known = this.#made.get(index)
    if (known !== undefined) return known
    const thing = this.#graph.things[index] ?? ['']
    const made = this.#make(thing[0], thing.slice(1), index)
    this.#made.set(index, made)
    return made
  }

  #make(kind: string, parts: readonly unknown[], index: number): unknown {
    const text = (at: number): string => String(parts[at])
    switch (kind) {
      case 's':
        return text(0)
      case 'a':
      case 't':
        return this.#list(kind === 't' ? new Tuple() : [], parts, index)
      case 'm':
        return this.#dict(parts, index)
      case 'w':
        return withWrittenText(this.#value(parts[0]), String(this.#value(parts[1])))
      case 'o':
        return this.#object(parts, index)
      case 'n':
        return Number(text(0))
      case 'i':
        return BigInt(text(0))
      case 'f':
        return new Float(Number(text(0)))
      case 'b':
        return Buffer.from(text(0), 'base64')
      case 'd':
        return new Timestamp(text(0), parts[1] === true)
      case '?':
        return new Unknown(text(0), text(1))
      case 'omit':
        return OMIT
      case 'u':
        return new Undefined(text(0), this.#value(parts[1]) as undefined, parts[2] === true)
      case 'e':
        return this.#error(parts)
      default:
        return this.#authors(kind, parts)
    }
  }

  /** What only a controller may say. */
  #authors(kind: string, parts: readonly unknown[]): unknown {
    if (!this.#isTrusted) throw new Unsendable(kind)
    const origin = { file: 'a vault', line: 1, column: 1 }
    switch (kind) {
      case 'T':
        return new Template(String(this.#value(parts[0])), this.#value(parts[1]) as typeof origin)
      case 'M':
        return MODULES.get(String(parts[0]))
      case 'secret':
        return new Sealed('', origin, () => {
          throw new NeedsController('what a vault holds')
        })
      default:
        throw new Unsendable(kind)
    }
  }

  #list(list: unknown[], parts: readonly unknown[], index: number): unknown[] {
    this.#made.set(index, list)
    for (const part of parts) list.push(this.#value(part))
    return list
  }

  #dict(parts: readonly unknown[], index: number): Map<unknown, unknown> {
    const dict = new Map<unknown, unknown>()
    this.#made.set(index, dict)
    for (let at = 0; at + 1 < parts.length; at += 2) {
      dict.set(this.#value(parts[at]), this.#value(parts[at + 1]))
    }
    return dict
  }

  #object(parts: readonly unknown[], index: number): object {
    const made: Record<string, unknown> = {}
    this.#made.set(index, made)
    const names = this.#graph.shapes[Number(parts[0])] ?? []
    // Anything else may claim any length.
    if (!Array.isArray(names)) throw new Unsendable('a shape')
    for (let at = 0; at < names.length; at += 1) {
      const name = String(names[at])
      if (name === '__proto__') throw new Unsendable(name)
      made[name] = this.#value(parts[at + 1])
    }
    return made
  }

  #error(parts: readonly unknown[]): ClusterError {
    const code = String(parts[0])
    if (!Object.hasOwn(ERROR_CODES, code)) throw new Unsendable(code)
    const hint = this.#value(parts[2])
    if (hint !== undefined && typeof hint !== 'string') throw new Unsendable('a hint')
    return new ClusterError(code as ErrorCode, String(parts[1]), {
      hint,
      where: this.#value(parts[3]) as Where | undefined,
    })
  }
}
