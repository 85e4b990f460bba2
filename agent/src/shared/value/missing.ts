// What was not found, with the names that were there, so that an error can offer the nearest one.
import type { Position } from '../errors.ts'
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
    const near = nearest(this.wanted, this.known())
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

/** The name closest to `wanted` by edit distance, when one is close enough to be a slip. */
export function nearest(wanted: string, names: Iterable<string>): string | undefined {
  const limit = wanted.length <= 3 ? 1 : Math.ceil(wanted.length / 3)
  let best: string | undefined
  let bestDistance = limit + 1
  for (const name of names) {
    if (Math.abs(name.length - wanted.length) >= bestDistance) continue
    const distance = editDistance(wanted, name)
    if (distance < bestDistance) {
      best = name
      bestDistance = distance
    }
  }
  return best
}

// Damerau-Levenshtein with adjacent swaps (optimal string alignment), computed row by row.
function editDistance(a: string, b: string): number {
  let before: number[] = []
  let previous = Array.from({ length: b.length + 1 }, (_, j) => j)
  for (let i = 1; i <= a.length; i += 1) {
    const row = [i]
    for (let j = 1; j <= b.length; j += 1) {
      const cost = a[i - 1] === b[j - 1] ? 0 : 1
      let least = Math.min(
        (previous[j] ?? 0) + 1,
        (row[j - 1] ?? 0) + 1,
        (previous[j - 1] ?? 0) + cost,
      )
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) {
        least = Math.min(least, (before[j - 2] ?? 0) + 1)
      }
      row.push(least)
    }
    before = previous
    previous = row
  }
  return previous[b.length] ?? 0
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
