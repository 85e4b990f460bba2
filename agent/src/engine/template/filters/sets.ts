// Filters on whole lists: as sets, zipped, flattened, combined.
import { ClusterError } from '../../../shared/errors.ts'
import { checkListLength, spend } from '../../../shared/value/budget.ts'
import { asDict, orElse, str, typeError, typeName } from '../../../shared/value/python.ts'
import { Undefined, Unknown, type Value } from '../../../shared/value/value.ts'
import { member } from '../methods/access.ts'
import { tuple } from '../runtime/operators.ts'
import type { Arg, Filters } from '../runtime/plugin.ts'
import { unique, ValueSet } from '../runtime/sequence.ts'
import { characters } from '../runtime/text.ts'
import { UnknownReached } from '../runtime/unknown.ts'
import { asList, asMapping, asText, boolOr, intOr, warnOfOthers } from './arguments.ts'

function distinct(items: Value[]): Value[] {
  return unique(items, (item) => item)
}

function flatten(list: Value[], levels: number, skipNulls: boolean, depth = 0): Value[] {
  if (depth > 100) throw typeError('the list is nested too deeply')
  const flat: Value[] = []
  for (const item of list) {
    spend()
    if (skipNulls && (item === null || item === 'None' || item === 'null')) continue
    if (Array.isArray(item) && levels > 0) {
      flat.push(...flatten(item, levels - 1, skipNulls, depth + 1))
    } else flat.push(item)
    checkListLength(flat.length)
  }
  return flat
}

function zip(lists: Value[][], length: number, fill: Value): Value[] {
  return Array.from({ length }, (_, index) => tuple(lists.map((list) => orElse(list[index], fill))))
}

/** Each way to take one item of each list. */
export function product(lists: Value[][]): Value[] {
  const count = lists.reduce((total, list) => total * list.length, 1)
  checkListLength(count)
  let rows: Value[][] = [[]]
  for (const list of lists) rows = rows.flatMap((row) => list.map((item) => [...row, item]))
  return rows.map((row) => tuple(row))
}

function choices(list: Value[], size: number, ordered: boolean): Value[] {
  if (size < 0) throw typeError('r must not be negative')
  if (size > list.length) return []
  let count = 1
  for (let i = 0; i < size; i += 1) count *= (list.length - i) / (ordered ? 1 : i + 1)
  checkListLength(count * Math.max(1, size))
  const made: Value[] = []
  const extend = (chosen: number[]): void => {
    if (chosen.length === size) {
      made.push(tuple(chosen.map((index) => list[index] as Value)))
      return
    }
    const from = ordered ? 0 : (chosen.at(-1) ?? -1) + 1
    for (let index = from; index < list.length; index += 1) {
      if (!chosen.includes(index)) extend([...chosen, index])
    }
  }
  extend([])
  return made
}

/** The items of a list, or the values of a dict. */
export function elementsOf(input: Value): Value[] {
  if (Array.isArray(input)) return input
  const dict = asDict(input)
  if (dict === undefined) throw typeError(`a list or a dict is needed, not ${typeName(input)}`)
  return [...dict.values()]
}

/** Pairs of each item with each element of the list that it holds under the keys. */
export function subelementPairs(items: Value[], keys: Value[], skipsMissing: boolean): Value[][] {
  const path = keys.map(str).join('.')
  const pairs: Value[][] = []
  for (const item of items) {
    let inner: Value | undefined = item
    for (const key of keys) {
      if (inner === undefined || inner instanceof Unknown) break
      const isIndex: boolean = Array.isArray(inner) && typeof key === 'number'
      inner = member(isIndex ? inner : asMapping(inner, `what holds '${str(key)}'`), key)
    }
    if (inner === undefined) {
      if (skipsMissing) continue
      throw new ClusterError('TEMPLATE_UNDEFINED', `could not find '${path}' key in iterated item`)
    }
    if (inner instanceof Unknown) throw new UnknownReached(inner)
    if (!Array.isArray(inner)) {
      throw typeError(`the key '${path}' should point to a list, not ${typeName(inner)}`)
    }
    for (const element of inner) pairs.push(tuple([item, element]))
    checkListLength(pairs.length)
  }
  return pairs
}

function others(args: Arg[], rest: Value[]): Value[][] {
  return [...args, ...rest].filter((arg) => arg !== undefined).map((arg) => asList(arg))
}

export const SETS: Filters = {
  union: { params: 'b', run: (a, [b]) => distinct([...asList(a), ...asList(b)]) },
  intersect: {
    params: 'b',
    run: (a, [b]) => {
      const set = new ValueSet(asList(b))
      return distinct(asList(a).filter((item) => set.has(item)))
    },
  },
  difference: {
    params: 'b',
    run: (a, [b]) => {
      const set = new ValueSet(asList(b))
      return distinct(asList(a).filter((item) => !set.has(item)))
    },
  },
  symmetric_difference: {
    params: 'b',
    run: (a, [b]) => {
      const [left, right] = [new ValueSet(asList(a)), new ValueSet(asList(b))]
      const both = [...asList(a), ...asList(b)]
      return distinct(both.filter((item) => left.has(item) !== right.has(item)))
    },
  },
  flatten: {
    params: 'levels skip_nulls',
    passesUnknown: true,
    run: (input, [levels, skip]) =>
      flatten(asList(input), intOr(levels, Infinity), boolOr(skip, true)),
  },
  zip: {
    params: '* **',
    passesUnknown: true,
    run: (input, args, { rest, kwargs }) => {
      warnOfOthers('zip', kwargs, 'strict')
      const lists = [asList(input), ...others(args, rest)]
      if (
        boolOr(kwargs.get('strict'), false) &&
        new Set(lists.map(({ length }) => length)).size > 1
      ) {
        throw typeError('the lists of zip differ in length')
      }
      return zip(lists, Math.min(...lists.map((list) => list.length)), null)
    },
  },
  zip_longest: {
    params: '* **',
    passesUnknown: true,
    run: (input, args, { rest, kwargs }) => {
      const lists = [asList(input), ...others(args, rest)]
      warnOfOthers('zip_longest', kwargs, 'fillvalue')
      const length = Math.max(...lists.map((list) => list.length))
      return zip(lists, length, kwargs.get('fillvalue') ?? null)
    },
  },
  product: {
    params: '* **',
    run: (input, _args, { rest, kwargs }) => {
      warnOfOthers('product', kwargs, 'repeat')
      const count = kwargs.get('repeat') ?? rest.find((each) => typeof each === 'number')
      const lists = [
        asList(input),
        ...others(
          [],
          rest.filter((each) => typeof each !== 'number'),
        ),
      ]
      const times = Math.max(0, intOr(count, 1))
      checkListLength(lists.length * times)
      return product(Array.from({ length: times }, () => lists).flat())
    },
  },
  permutations: {
    params: 'r',
    run: (input, [size]) => {
      const list = asList(input)
      return choices(list, intOr(size, list.length), true)
    },
  },
  combinations: {
    params: 'r!',
    run: (input, [size]) => choices(asList(input), intOr(size, 2), false),
  },
  subelements: {
    params: 'subelements skip_missing',
    passesUnknown: true,
    run: (input, [path, skip]) => {
      const keys = Array.isArray(path) ? path : asText(path, 'the key of subelements').split('.')
      return subelementPairs(elementsOf(input), keys, boolOr(skip, false))
    },
  },
  first: {
    passesUnknown: true,
    run: (input) => orElse(asList(input)[0], new Undefined('No first item, sequence was empty.')),
  },
  last: {
    passesUnknown: true,
    run: (input) =>
      orElse(asList(input).at(-1), new Undefined('No last item, sequence was empty.')),
  },
  length: { passesUnknown: true, run: (input) => count(input) },
  count: { passesUnknown: true, run: (input) => count(input) },
  list: { passesUnknown: true, run: (input) => [...asList(input)] },
  reverse: {
    passesUnknown: true,
    run: (input) =>
      typeof input === 'string'
        ? characters(input).toReversed().join('')
        : asList(input).toReversed(),
  },
}

function count(input: Value): number {
  return asList(input, 'what is counted').length
}
