// The subelements lookup. Unlike the filter, it leaves out the results of skipped tasks, and takes
// the list out of each item.
import { asDict, dictGet, equals, str, typeError } from '../../../shared/value/python.ts'
import type { Value } from '../../../shared/value/value.ts'
import { asMapping, asText } from '../filters/arguments.ts'
import { elementsOf, subelementPairs } from '../filters/sets.ts'
import type { Options } from '../runtime/options.ts'

export function subelements(terms: Value[], options: Options): Value[] {
  const [input = null, path, flags = new Map<Value, Value>(), ...more] = terms
  const dict = asDict(flags)
  if (path === undefined || dict === undefined || more.length > 0) {
    throw typeError('subelements takes a list, a key and optionally a dict with skip_missing')
  }
  const own = options.with([...dict].map(([name, value]) => [str(name), value] as const))
  const skipsMissing = own.flag('skip_missing', false)
  const keys = asText(path, 'the key of subelements').split('.')
  if (isSkipped(input)) return []
  const items = elementsOf(input)
    .filter((item) => !isSkipped(asMapping(item, 'each item')))
    .filter((item) => !skipsMissing || leadsThroughDicts(item, keys))
  return subelementPairs(items, keys, skipsMissing).map(([item = null, element = null]) => [
    without(item, keys),
    element,
  ])
}

function isSkipped(item: Value): boolean {
  const skipped = asDict(item)?.get('skipped')
  return skipped !== undefined && !equals(skipped, false)
}

function leadsThroughDicts(item: Value, [key = '', ...rest]: readonly string[]): boolean {
  const dict = asDict(item)
  if (dict === undefined) return false
  return rest.length === 0 || leadsThroughDicts(dictGet(dict, key) ?? null, rest)
}

function without(item: Value, [key = '', ...rest]: readonly string[]): Value {
  const dict = asDict(item)
  if (dict === undefined) return item
  if (rest.length === 0) return new Map([...dict].filter(([name]) => name !== key))
  return new Map(
    [...dict].map(([name, value]) => [name, name === key ? without(value, rest) : value]),
  )
}
