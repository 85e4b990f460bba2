// Python's strftime, which on Linux is that of glibc in the C locale.
import { offsetText, type Zone } from '../../../shared/sys/clock.ts'
import { checkTextLength } from '../../../shared/value/budget.ts'
import { typeError } from '../../../shared/value/python.ts'
import {
  dayNumber,
  fieldsOf,
  padded,
  type TimeFields,
  zoneSuffix,
} from '../../../shared/value/time.ts'
import type { Timestamp } from '../../../shared/value/value.ts'
import {
  clockAt,
  DAYS,
  instantOf,
  isoWeek,
  MONTHS,
  newYear,
  weekdayOf,
  type ZoneAt,
} from './calendar.ts'

/** Text, or a number with its usual width and fill. */
type Field = string | readonly [value: number, width: number, fill?: string]

/** The codes that the fields of a time do not decide. Lazy, as a zone's name is slow to find. */
type OwnCodes = Readonly<Record<string, () => Field>>

const COMPOSITES: Readonly<Record<string, string>> = {
  c: '%a %b %e %H:%M:%S %Y',
  D: '%m/%d/%y',
  F: '%Y-%m-%d',
  r: '%I:%M:%S %p',
  R: '%H:%M',
  T: '%H:%M:%S',
  x: '%m/%d/%y',
  X: '%H:%M:%S',
}

function codesOf(fields: TimeFields): Readonly<Record<string, Field>> {
  const { year, month, day, hour, minute, second } = fields
  const days = dayNumber(fields)
  const [weekday, yearDay, iso] = [weekdayOf(days), days - newYear(year), isoWeek(days)]
  const [dayName = '', monthName = ''] = [DAYS[weekday], MONTHS[month - 1]]
  return {
    a: dayName.slice(0, 3),
    A: dayName,
    b: monthName.slice(0, 3),
    B: monthName,
    C: [Math.floor(year / 100), 2],
    d: [day, 2],
    e: [day, 2, ' '],
    g: [iso.year % 100, 2],
    G: [iso.year, 1],
    h: monthName.slice(0, 3),
    H: [hour, 2],
    I: [hour % 12 || 12, 2],
    j: [yearDay + 1, 3],
    k: [hour, 2, ' '],
    l: [hour % 12 || 12, 2, ' '],
    m: [month, 2],
    M: [minute, 2],
    n: '\n',
    p: hour < 12 ? 'AM' : 'PM',
    P: hour < 12 ? 'am' : 'pm',
    S: [second, 2],
    t: '\t',
    u: [weekday + 1, 1],
    U: [Math.floor((yearDay + 7 - ((weekday + 1) % 7)) / 7), 2],
    V: [iso.week, 2],
    w: [(weekday + 1) % 7, 1],
    W: [Math.floor((yearDay + 7 - weekday) / 7), 2],
    y: [year % 100, 2],
    Y: [year, 1],
    '%': '%',
  }
}

/** An unknown code stays as it is written. */
function format(pattern: string, fields: TimeFields, own: OwnCodes): string {
  if (!pattern.includes('%')) return pattern
  const codes = codesOf(fields)
  const directive = /%([-_0^#]*)(\d*)[EO]?([^])/g
  return pattern.replaceAll(directive, (written, flags: string, width: string, code: string) => {
    const composite = COMPOSITES[code]
    const field = composite ? format(composite, fields, own) : (own[code]?.() ?? codes[code])
    if (field === undefined) return written
    checkTextLength(Number(width))
    const padding = flags.match(/[-_0]/g)?.at(-1)
    if (typeof field === 'string') {
      return cased(field, code, flags).padStart(Number(width), padding === '0' ? '0' : ' ')
    }
    const [value, usual, fill = '0'] = field
    const size = Math.max(Number(width), padding === '-' ? 0 : usual)
    return String(value).padStart(size, padding === undefined ? fill : padding === '0' ? '0' : ' ')
  })
}

function cased(text: string, code: string, flags: string): string {
  if (code === 'P' || (flags.includes('#') && 'pZ'.includes(code))) return text.toLowerCase()
  const isUpper = flags.includes('^') || (flags.includes('#') && 'aAbBh'.includes(code))
  return isUpper ? text.toUpperCase() : text
}

const GREENWICH: Zone = { offsetMinutes: 0, name: 'UTC' }

/** 31,700 years: well inside the range of Date, which ends 273,790 years from 1970. */
const MAX_MS = 1e15

/** Python's `time.strftime`, for an instant as the clocks of a zone show it. It has no `%f`. */
export function strftime(pattern: string, ms: number, zoneAt?: ZoneAt): string {
  if (!(Math.abs(ms) <= MAX_MS)) throw typeError(`the time ${ms / 1000} is out of range`)
  const zone = zoneAt?.(ms) ?? GREENWICH
  return format(pattern, clockAt(Math.floor(ms), zone.offsetMinutes), {
    s: () => [Math.floor(ms / 1000), 1, ' '],
    z: () => offsetText(zone.offsetMinutes),
    Z: () => zone.name,
  })
}

/** The method `strftime` of a date or datetime. Without a zone, `%z` and `%Z` are empty. */
export function formatTimestamp(pattern: string, time: Timestamp, zoneAt?: ZoneAt): string {
  const fields = fieldsOf(time)
  const { offsetMinutes } = fields
  // Python passes no offset to C, which therefore takes the fields for local time.
  const local = { ...fields, microsecond: 0, offsetMinutes: undefined }
  return format(pattern, fields, {
    f: () => padded(fields.microsecond, 6),
    s: () => [Number(instantOf(local, zoneAt) / 1_000_000n), 1, ' '],
    z: () => zoneSuffix(offsetMinutes).replace(':', ''),
    Z: () => (offsetMinutes === undefined ? '' : `UTC${zoneSuffix(offsetMinutes || undefined)}`),
  })
}
