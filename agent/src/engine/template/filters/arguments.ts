// How filters read their arguments: as text, whole numbers, bools, lists and dicts, with Python's
// complaints when they are something else.

import { isFloat, numeric, toNumber } from '../../../shared/value/number.ts'
import { asDict, truth, typeError, typeName } from '../../../shared/value/python.ts'
import type { Dict, Value } from '../../../shared/value/value.ts'
import { writtenText } from '../../../shared/value/written-text.ts'
import { warn } from '../../../shared/warnings.ts'
import type { Arg } from '../runtime/plugin.ts'
import { tryListOf } from '../runtime/sequence.ts'

export function asText(value: Arg, what = 'the value'): string {
  const text = typeof value === 'string' ? value : writtenText(value)
  if (text !== undefined) return text
  throw typeError(`${what} must be str, not ${value === undefined ? 'missing' : typeName(value)}`)
}

export function textOr(value: Arg, otherwise: string): string {
  return value === undefined || value === null ? otherwise : asText(value, 'the argument')
}

export function intOr(value: Arg, otherwise: number): number {
  if (value === undefined || value === null) return otherwise
  const number = numeric(value)
  if (number === undefined || isFloat(number)) {
    throw typeError(`an int is needed, not ${typeName(value)}`)
  }
  return toNumber(number)
}

export function boolOr(value: Arg, otherwise: boolean): boolean {
  return value === undefined ? otherwise : truth(value)
}

export function asList(value: Arg, what = 'the value'): Value[] {
  const list = value === undefined ? undefined : tryListOf(value)
  if (list === undefined) throw typeError(`${what} must be a list, not ${name(value)}`)
  return list
}

export function asMapping(value: Arg, what = 'the value'): Dict {
  const dict = value === undefined ? undefined : asDict(value)
  if (dict === undefined) throw typeError(`${what} must be a dict, not ${name(value)}`)
  return dict
}

function name(value: Arg): string {
  return value === undefined ? 'missing' : typeName(value)
}

/** Warns of each keyword argument that is not among `known`, names with spaces between. */
export function warnOfOthers(
  what: string,
  kwargs: ReadonlyMap<string, Value>,
  known: string,
): void {
  for (const name of kwargs.keys()) {
    if (!known.split(' ').includes(name)) warn(`${what} ignores its argument '${name}'`)
  }
}
