// lookup(), query() and q() with the plugins that are pure.

import { ClusterError } from '../../../shared/errors.ts'
import { boundText, checkListLength } from '../../../shared/value/budget.ts'
import { definedPart } from '../../../shared/value/missing.ts'
import {
  asDict,
  str,
  typeError,
  UnknownUsed,
  undefinedError,
} from '../../../shared/value/python.ts'
import { Undefined, type Value } from '../../../shared/value/value.ts'
import { warn } from '../../../shared/warnings.ts'
import type { Runtime } from '../compile/runtime.ts'
import { asList, asText, boolOr } from '../filters/arguments.ts'
import { product } from '../filters/sets.ts'
import { tuple } from '../runtime/operators.ts'
import { Options } from '../runtime/options.ts'
import { isMatch } from '../runtime/regex.ts'
import { deepUnknown } from '../runtime/unknown.ts'
import { SEQUENCE_OPTIONS, sequence } from './sequence.ts'
import { subelements } from './subelements.ts'

type Plugin = (terms: Value[], options: Options, runtime: Runtime) => Value[]

/** Lists among the terms give their items, one level deep. */
function spread(terms: Value[]): Value[] {
  return terms.flatMap((term) => (Array.isArray(term) ? term : [term]))
}

function flat(terms: Value[]): Value[] {
  const items = terms.flatMap((term) => (Array.isArray(term) ? flat([...term]) : [term]))
  checkListLength(items.length)
  return items
}

function variables(terms: Value[], options: Options, runtime: Runtime): Value[] {
  const otherwise = options.raw('default')
  return spread(terms).map((term) => {
    if (typeof term !== 'string') throw typeError(`invalid variable name '${str(term)}'`)
    const found = runtime.resolve(term, runtime.spot)
    if (!(found instanceof Undefined)) return found
    if (otherwise !== undefined) return otherwise
    throw undefinedError(found)
  })
}

function listsOf(name: string, terms: Value[]): Value[][] {
  if (terms.length === 0) throw typeError(`the lookup ${name} needs at least one list`)
  return terms.map((term) => asList(term))
}

function together(terms: Value[]): Value[] {
  const lists = listsOf('together', terms)
  const length = Math.max(0, ...lists.map((list) => list.length))
  return Array.from({ length }, (_, index) => spread(lists.map((list) => list[index] ?? null)))
}

function cartesian(name: string, terms: Value[]): Value[][] {
  return product(listsOf(name, terms)).map((row) => spread(row as Value[]))
}

function entries(terms: Value[]): Value[] {
  return spread(terms).flatMap((term) => {
    const dict = asDict(term)
    if (dict === undefined) throw typeError('with_dict expects a dict')
    return [...dict].map(
      ([key, value]) =>
        new Map<Value, Value>([
          ['key', key],
          ['value', value],
        ]),
    )
  })
}

function varnames(terms: Value[], _options: Options, runtime: Runtime): Value[] {
  const names = [...(runtime.context.scope.names?.() ?? [])]
  return spread(terms).flatMap((term) =>
    names.filter((name) => isMatch(asText(term, 'a pattern'), name)),
  )
}

const PLUGINS: Readonly<Record<string, Plugin>> = {
  vars: variables,
  dict: entries,
  items: (terms) => spread(terms),
  list: (terms) => terms,
  flattened: flat,
  indexed_items: (terms) => spread(terms).map((item, index) => tuple([index, item])),
  together,
  // Ansible flattens the rows of nested by two levels, and those of cartesian by one.
  nested: (terms) => cartesian('nested', terms).map(spread),
  cartesian: (terms) => cartesian('cartesian', terms),
  subelements,
  sequence,
  varnames,
  random_choice: (terms, _options, runtime) => {
    const { random } = runtime.context
    if (random === undefined) {
      throw new ClusterError('TEMPLATE_REFUSED', 'randomness is refused here')
    }
    const chosen = terms[Math.floor(random() * terms.length)]
    return chosen === undefined ? [] : [chosen]
  },
}

const OPTIONS: Readonly<Record<string, readonly string[]>> = {
  vars: ['default'],
  sequence: SEQUENCE_OPTIONS,
  subelements: ['skip_missing'],
}

/** Options of every lookup. As in ansible-core 2.19, `allow_unsafe` changes no result. */
const COMMON_OPTIONS = ['wantlist', 'errors', 'allow_unsafe']

/** Names of the lookups that need nothing from outside. */
export const LOOKUP_PLUGINS: ReadonlySet<string> = new Set(Object.keys(PLUGINS))

const PREFIX = /^(?:ansible\.(?:builtin|legacy|utils)|community\.general)\./

/** The name of a lookup without its collection. */
export function shortLookup(name: string): string {
  return name.replace(PREFIX, '')
}

/** Runs a lookup by name; the result is a list, or for `lookup` its items joined by commas. */
export function runLookup(
  runtime: Runtime,
  [named, ...written]: Value[],
  given: Map<string, Value>,
  isQuery: boolean,
): Value {
  if (typeof named !== 'string') throw typeError('lookup needs the name of a plugin')
  const name = shortLookup(named)
  const kwargs = new Map([...given].filter(([option]) => !COMMON_OPTIONS.includes(option)))
  const common = [...given].filter(([option]) => !kwargs.has(option))
  const options = new Options(`the lookup ${name}`, COMMON_OPTIONS, common)
  const wantsList = isQuery || boolOr(options.raw('wantlist'), false)
  const errors = options.choice('errors', ['strict', 'warn', 'ignore']) ?? 'strict'
  const terms = name === 'first_found' ? (definedPart(written) as Value[]) : written
  for (const [option, value] of name === 'first_found' ? kwargs : []) {
    kwargs.set(option, definedPart(value) ?? null)
  }
  if (name !== 'vars')
    for (const term of terms) if (term instanceof Undefined) throw undefinedError(term)
  try {
    const found = find(runtime, name, terms, kwargs)
    return Array.isArray(found) ? joined(found, wantsList) : wantsList ? [found] : found
  } catch (error) {
    if (error instanceof UnknownUsed) return error.unknown
    const isBenign = error instanceof ClusterError && error.code !== 'TEMPLATE_REFUSED'
    // What is refused now may be fine once the terms are known.
    const unknown = isBenign ? deepUnknown(terms) : undefined
    if (unknown !== undefined) return unknown
    if (errors === 'strict' || !isBenign) throw error
    if (errors === 'warn') warn(`the lookup ${name} failed: ${error.message}`, runtime.position())
    return wantsList ? [] : null
  }
}

function find(runtime: Runtime, name: string, terms: Value[], kwargs: Map<string, Value>): Value {
  const plugin = Object.hasOwn(PLUGINS, name) ? PLUGINS[name] : undefined
  if (plugin !== undefined) {
    return plugin(terms, new Options(`the lookup ${name}`, OPTIONS[name] ?? [], kwargs), runtime)
  }
  const { lookup } = runtime.context
  if (lookup !== undefined) {
    const inputs = { names: runtime.names(), literals: runtime.literals() }
    return lookup(name, terms, kwargs, runtime.position(), inputs)
  }
  throw new ClusterError('TEMPLATE_REFUSED', `the lookup '${name}' cannot be used here`)
}

// Texts are joined by commas; one value that is no text stays itself.
function joined(found: Value[], wantsList: boolean): Value {
  if (wantsList || found.length === 0) return found
  if (found.every((item) => typeof item === 'string')) return boundText(found.join(','))
  const [only] = found
  return found.length === 1 && only !== undefined ? only : found
}
