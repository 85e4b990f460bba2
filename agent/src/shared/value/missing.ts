// What was not found, with the names that were there, so that an error can offer the nearest one.

import type { Position } from '../errors.ts'
import { nearestName } from './did-you-mean.ts'
import { Undefined, type Value } from './value.ts'

/** An Undefined that remembers what was asked and which names would have been right. */
export class Missing extends Undefined {
  readonly wanted: string
  readonly known: () => Iterable<string>

  constructor(
    message: string,
    origin: Position | undefined,
    wanted: string,
    known: () => Iterable<string>,
  ) {
    super(message, origin)
    this.wanted = wanted
    this.known = known
  }

  get hint(): string | undefined {
    const near = nearestName(this.wanted, this.known())
    return near === undefined ? undefined : `did you mean '${near}'?`
  }
}

/** A defined variable that uses an undefined one. The error points at the undefined name. */
export class Needy extends Undefined {
  readonly hint: string | undefined

  /** Of a list or dict: its members, of which only some are undefined. The others can be used. */
  readonly members: (() => Value) | undefined

  constructor(
    message: string,
    origin: Position | undefined,
    hint: string | undefined,
    members?: () => Value,
  ) {
    super(message, origin)
    this.members = members
    this.hint = hint
  }

  /** Adds the location where `name` is used to the hint. That may be in another variable. */
  usedBy(name: string, { file, line, column }: Position): Needy {
    const use = `${name} needs it and is used at ${file}:${line}:${column}`
    const hint = this.hint === undefined ? use : `${this.hint}; ${use}`
    return new Needy(this.message, this.origin, hint, this.members)
  }
}

/** The value without its undefined parts, at any depth; undefined when nothing of it is defined. */
export function definedPart(value: Value): Value | undefined {
  if (value instanceof Needy && value.members) return definedPart(value.members())
  if (value instanceof Undefined) return undefined
  if (Array.isArray(value)) return value.map(definedPart).filter((item) => item !== undefined)
  if (!(value instanceof Map)) return value
  const entries = [...value].map(([key, item]) => [key, definedPart(item)] as const)
  return new Map(entries.filter((entry): entry is [Value, Value] => entry[1] !== undefined))
}
