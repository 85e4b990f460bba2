// Turns a setting as the operator wrote it into the one form that its role reads.
import { UNIT_SECONDS } from '../../shared/text/duration.ts'
import { isMapping, itemsOf, mistakesIn, numberOf } from './check-value.ts'
import { findSetting, itemOf, type Setting } from './declaration.ts'
import { valueText } from './describe.ts'
import { FORMATS, parseWeekly } from './weekly.ts'

export const QUANTITY = /^(\d+(?:\.\d+)?) ?([A-Za-z]+)$/
const TRUE = /^(?:true|yes|on|[yt]|1(?:\.0)?)$/i
const SECONDS: ReadonlyMap<string, number> = new Map([
  ...Object.entries(UNIT_SECONDS),
  ...Object.entries({ seconds: 1, minutes: 60, hours: 3600, days: 86_400 }),
])
const EMPTY: Readonly<Record<string, unknown>> = { str: '', list: [], dict: {} }

/** G, GB, Gi and GiB all mean 1024 M, as in systemd and GlusterFS. */
const bytesOf = (unit: string): number =>
  /^[KMGT]i?B?$/.test(unit) ? 1024 ** (1 + 'KMGT'.indexOf(unit.charAt(0))) : Number.NaN

/** NaN unless both units are of time, or both of size. */
function inUnit(count: number, from: string, to: string): number {
  const seconds = SECONDS.get(to)
  if (seconds === undefined) return (count * bytesOf(from)) / bytesOf(to)
  return (count * (SECONDS.get(from) ?? Number.NaN)) / seconds
}

/** Rewrites durations, sizes and weekly times into a spelling that the declaration accepts, if any. */
export function respell(value: unknown, setting: Setting): unknown {
  if (typeof value !== 'string') return mapMembers(value, setting, respell)
  const { format } = setting.context
  if (format !== undefined && setting.type !== 'list') {
    const spelt = FORMATS[format](value)
    return spelt !== undefined && mistakesIn(spelt, setting, '').length === 0 ? spelt : value
  }
  const [, count, from = ''] = QUANTITY.exec(value) ?? []
  if (count === undefined) return value
  const { unit = '', units = {}, suffixes = Object.keys(units) } = setting.context
  const spellings = [unit, ...suffixes.toReversed()].flatMap((to, at) => {
    // Without the rounding, 1.1h is not a whole number of seconds.
    const amount = Number(inUnit(Number(count), from, to).toPrecision(15))
    return Number.isNaN(amount) ? [] : [at === 0 ? amount : `${amount}${to}`]
  })
  return [value, ...spellings].find((each) => mistakesIn(each, setting, '').length === 0) ?? value
}

/**
 * Checks and converts a rendered value, or gives the default for undefined. There is no value if
 * there are mistakes, or if the role computes the default.
 */
export function resolveSetting(
  given: unknown,
  setting: Setting,
  name: string,
): { value?: unknown; mistakes: string[] } {
  const spelt = respell(given, setting)
  const mistakes = given === undefined ? [] : mistakesIn(spelt, setting, name, true)
  if (mistakes.length > 0) return { mistakes }
  const { type, context } = setting
  const empty = context.default_text === undefined ? EMPTY[type] : undefined
  const values = [typed(spelt, setting), typed(setting.default, setting), empty]
  return { value: values.find((each) => each !== undefined), mistakes }
}

/** For a value without mistakes. Null counts as unset, except as a boolean or a raw value. */
function typed(value: unknown, setting: Setting): unknown {
  const { type, context } = setting
  if (value === undefined || (value !== null && context.also?.includes(value))) return value
  if (type === 'bool') return TRUE.test(valueText(value).trim())
  if (value === null) return type === 'raw' ? null : undefined
  if (type === 'list') return mapMembers(itemsOf(value, setting), setting, typed)
  if (type === 'int' || type === 'float' || context.units) return numberOf(value, context.units)
  if (typeof value !== 'string') return mapMembers(value, setting, typed)
  if (context.parsed && context.format) return parseWeekly(value, context.format)
  return context.pattern === undefined ? value : value.replace(/\n$/, '')
}

/** Members that become undefined are left out. */
function mapMembers(
  value: unknown,
  setting: Setting,
  convert: (member: unknown, setting: Setting) => unknown,
): unknown {
  if (Array.isArray(value) && setting.type === 'list')
    return value.map((item) => convert(item, itemOf(setting))).filter((item) => item !== undefined)
  if (!isMapping(value)) return value
  const entries = Object.entries(value).map(([name, member]) => {
    const declared = findSetting(setting.options, name) ?? setting.context.values
    return [name, declared === undefined ? member : convert(member, declared)] as const
  })
  return Object.fromEntries(entries.filter(([, member]) => member !== undefined))
}
