// Checks one value against its declaration. Unless that says `strict`, a value passes if Ansible
// would convert it, such as "8080" for a number.

import {
  findSetting,
  itemOf,
  type Setting,
  wholePattern,
} from '../../engine/settings/declaration.ts'
import { nearest } from '../../shared/value/did-you-mean.ts'
import { formOf, valueText } from './describe.ts'
import { parseWeekly } from './weekly.ts'

/** Only a node can render a template, so it passes until then. */
export const TEMPLATE = /\{[{%#]/
const BOOLEAN = /^(?:true|false|yes|no|on|off|[ynft]|[01](?:\.0)?)$/i
const MAX_SHOWN = 200

export const isMapping = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/**
 * One sentence for each mistake. It has no list index, so a mistake reads the same after other
 * items have moved.
 */
export function mistakesIn(
  value: unknown,
  setting: Setting,
  key: string,
  isRendered = false,
): string[] {
  const { type, context } = setting
  if (!isRendered && typeof value === 'string' && TEMPLATE.test(value)) return []
  if (context.also?.includes(value) || (value === null && context.strict !== true)) return []
  const refusal = [
    `${key} takes ${formOf(setting)}, not ${JSON.stringify(value).slice(0, MAX_SHOWN)}`,
  ]
  if (!hasType(value, type) && (context.strict === true || !converts(value, type))) return refusal
  if (type === 'list') {
    const items = itemsOf(value, setting)
    const { min_items: min = 0, max_items: max = Number.POSITIVE_INFINITY } = context
    if (items.length < min || items.length > max) return refusal
    return items.flatMap((item) => mistakesIn(item, itemOf(setting), key, isRendered))
  }
  if (type === 'dict')
    return isMapping(value) ? mistakesInMapping(value, setting, key, isRendered) : []
  return isAllowed(value, setting) ? [] : refusal
}

export function itemsOf(value: unknown, { context }: Setting): unknown[] {
  const isJoined = typeof value === 'string' && context.pattern === undefined
  return isJoined ? value.split(',').map((item) => item.trim()) : [value].flat()
}

function hasType(value: unknown, type: string): boolean {
  if (type === 'bool') return typeof value === 'boolean'
  if (type === 'int') return Number.isInteger(value)
  if (type === 'float') return typeof value === 'number'
  if (type === 'list') return Array.isArray(value)
  if (type === 'dict') return isMapping(value)
  return type === 'raw' || typeof value === 'string'
}

function converts(value: unknown, type: string): boolean {
  if (type === 'bool') return BOOLEAN.test(valueText(value).trim())
  if (type === 'int') return Number.isInteger(numberOf(value))
  if (type === 'float') return Number.isFinite(numberOf(value))
  if (type === 'list') return typeof value === 'string' || typeof value === 'number'
  if (type !== 'dict') return true
  // The filter `combine` also takes a list of mappings.
  return Array.isArray(value) ? value.every(isMapping) : /^\s*\{|=/.test(valueText(value))
}

/** NaN if it is not one. `units` has the factor of each suffix. */
export function numberOf(value: unknown, units?: Readonly<Record<string, number>>): number {
  const text = valueText(value).trim()
  if (units === undefined) return text === '' ? Number.NaN : Number(text)
  const [, count, unit = ''] = /^(\d+)(\D*)$/.exec(text) ?? []
  return Number(count) * (units[unit] ?? Number.NaN)
}

function isAllowed(value: unknown, { choices, context }: Setting): boolean {
  const { pattern, format, parsed, units, min, max } = context
  const text = textOf(value)
  if (choices?.some((choice) => textOf(choice) === text) === false) return false
  if (pattern !== undefined && (typeof value === 'object' || !wholePattern(pattern).test(text)))
    return false
  if (parsed && format && parseWeekly(text, format) === undefined) return false
  if ((units ?? min ?? max) === undefined) return true
  const number = numberOf(value, units)
  return number >= (min ?? number) && number <= (max ?? number)
}

/** A scalar as a template prints it. */
function textOf(value: unknown): string {
  if (typeof value === 'boolean') return value ? 'True' : 'False'
  return typeof value === 'string' ? value : JSON.stringify(value)
}

function mistakesInMapping(
  value: Record<string, unknown>,
  { options, context }: Setting,
  key: string,
  isRendered: boolean,
): string[] {
  const known = Object.keys(options ?? {})
  const wrong = Object.entries(value).flatMap(([name, item]) => {
    const setting = findSetting(options, name) ?? context.values
    if (setting !== undefined) return mistakesIn(item, setting, `${key}.${name}`, isRendered)
    if (options === undefined) return []
    const close = nearest(name, known)
    return [
      `${key} has no key ${name}${close ? `; did you mean ${close}?` : `, only ${known.join(', ')}`}`,
    ]
  })
  const missing = Object.entries(options ?? {}).filter(
    ([name, { required, aliases = [] }]) =>
      required === true && ![name, ...aliases].some((each) => Object.hasOwn(value, each)),
  )
  return [...wrong, ...missing.map(([name]) => `${key} needs the key ${name}`)]
}
