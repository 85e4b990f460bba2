// Python's `datetime.strptime`, in the C locale.
import { escapeRegExp } from '../../../shared/text/escape-regexp.ts'
import { typeError } from '../../../shared/value/python.ts'
import { DAY_MICROS, fieldsAt, type TimeFields } from '../../../shared/value/time.ts'
import type { Timestamp } from '../../../shared/value/value.ts'
import { DAYS, MONTHS, makeTimestamp, newYear, weekdayOf, type ZoneAt } from './calendar.ts'

/** The text that each directive matched. */
type Found = Readonly<Record<string, string | undefined>>

const short = (names: readonly string[]): string[] => names.map((name) => name.slice(0, 3))

// Only numbers in range match, which decides how `%m%d` splits `131`.
const UP_TO_12 = '1[0-2]|0?[1-9]'
const WEEK = '5[0-3]|[0-4]?\\d'
const DIRECTIVES: Readonly<Record<string, string>> = {
  a: short(DAYS).join('|'),
  A: DAYS.join('|'),
  b: short(MONTHS).join('|'),
  B: MONTHS.join('|'),
  d: '3[01]|[12]\\d|[0 ]?[1-9]',
  f: '\\d{1,6}',
  G: '\\d{4}',
  H: '2[0-3]|[01]?\\d',
  I: UP_TO_12,
  j: '36[0-6]|3[0-5]\\d|[12]\\d\\d|0?[1-9]\\d|0{0,2}[1-9]',
  m: UP_TO_12,
  M: '[0-5]?\\d',
  p: 'am|pm',
  S: '6[01]|[0-5]?\\d',
  u: '[1-7]',
  U: WEEK,
  V: WEEK,
  w: '[0-6]',
  W: WEEK,
  y: '\\d\\d',
  Y: '\\d{4}',
  z: 'Z|[-+](?:2[0-3]|[01]\\d):?[0-5]\\d(?::?00)?',
  Z: '[a-z]+',
}

const COMPOSITES: Readonly<Record<string, string>> = {
  c: '%a %b %d %H:%M:%S %Y',
  x: '%m/%d/%y',
  X: '%H:%M:%S',
}

function patternOf(format: string, seen: Set<string>): string {
  return format.replaceAll(/%([^]?)|(\s+)|[^%\s]+/g, (text, code?: string, space?: string) => {
    if (code === undefined) return space === undefined ? escapeRegExp(text) : '\\s+'
    if (code === '%') return code
    const [composite, directive] = [COMPOSITES[code], DIRECTIVES[code]]
    if (composite !== undefined) return patternOf(composite, seen)
    if (directive === undefined) throw typeError(`'${text}' is a bad directive in '${format}'`)
    if (seen.has(code)) throw typeError(`'${text}' occurs twice in the format`)
    seen.add(code)
    return `(?<${code}>${directive})`
  })
}

/**
 * Reads a datetime; throws TEMPLATE_TYPE if the text does not match or names no valid date. `%z`
 * gives it an offset. `%Z` accepts UTC, GMT and the names of the local zone, and gives it none.
 */
export function strptime(text: string, format: string, zoneAt?: ZoneAt): Timestamp {
  const match = new RegExp(`^${patternOf(format, new Set())}`, 'i').exec(text)
  const found: Found = match?.groups ?? {}
  if (match?.[0] !== text || !isKnownZone(found.Z, yearOf(found), zoneAt)) {
    throw typeError(`time data '${text}' does not match format '${format}'`)
  }
  const afternoon = found.p?.toLowerCase() === 'pm' ? 12 : 0
  return makeTimestamp({
    ...dateOf(found),
    hour: found.I === undefined ? Number(found.H ?? 0) : (Number(found.I) % 12) + afternoon,
    minute: Number(found.M ?? 0),
    second: Number(found.S ?? 0),
    microsecond: Number((found.f ?? '').padEnd(6, '0')),
    offsetMinutes: found.z === undefined ? undefined : offsetOf(found.z),
  })
}

function isKnownZone(name: string | undefined, year: number, zoneAt: ZoneAt): boolean {
  if (name === undefined || /^(?:utc|gmt)$/i.test(name)) return true
  const seasons = [Date.UTC(year, 0), Date.UTC(year, 6)]
  return seasons.some((ms) => zoneAt?.(ms).name === name.toUpperCase())
}

function offsetOf(text: string): number {
  const digits = text.replaceAll(/\D/g, '')
  const minutes = Number(digits.slice(0, 2)) * 60 + Number(digits.slice(2, 4))
  return text.startsWith('-') ? 0 - minutes : minutes
}

function yearOf({ Y, y }: Found): number {
  // POSIX puts 69 to 99 in the twentieth century.
  return y === undefined ? Number(Y ?? 1900) : Number(y) + (Number(y) < 69 ? 2000 : 1900)
}

function indexIn(names: readonly string[], name: string): number {
  return names.findIndex((each) => each.toLowerCase().startsWith(name.toLowerCase()))
}

function dateOf(found: Found): Pick<TimeFields, 'year' | 'month' | 'day'> {
  const days = countedDay(found)
  if (days !== undefined) return fieldsAt(BigInt(days) * DAY_MICROS)
  const name = found.b ?? found.B
  const month = name === undefined ? Number(found.m ?? 1) : indexIn(MONTHS, name) + 1
  return { year: yearOf(found), month, day: Number(found.d ?? 1) }
}

/** Monday is 0. */
function weekdayIn({ a, A, u, w }: Found): number | undefined {
  const [name, number] = [a ?? A, u ?? w]
  if (name !== undefined) return indexIn(DAYS, name)
  return number === undefined ? undefined : (Number(number) + 6) % 7
}

/** The day since 1970, if the text gives a day of the year, or a week and a weekday. */
function countedDay(found: Found): number | undefined {
  const weekday = weekdayIn(found)
  if (found.G !== undefined || found.V !== undefined) {
    if (found.G === undefined || found.V === undefined || weekday === undefined) {
      throw typeError("'%G' and '%V' must be used together, and with a weekday")
    }
    const fourth = newYear(Number(found.G)) + 3
    return fourth - weekdayOf(fourth) + (Number(found.V) - 1) * 7 + weekday
  }
  const first = newYear(yearOf(found))
  if (found.j !== undefined) return first + Number(found.j) - 1
  const week = found.U ?? found.W
  if (week === undefined || weekday === undefined) return undefined
  // Week 1 begins on the year's first Sunday for %U, and on its first Monday for %W.
  const shift = found.U === undefined ? 0 : 1
  const [lead, within] = [(weekdayOf(first) + shift) % 7, (weekday + shift) % 7]
  if (Number(week) === 0) return first - lead + within
  return first + ((7 - lead) % 7) + (Number(week) - 1) * 7 + within
}
