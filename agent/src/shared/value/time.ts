// The numbers behind dates and times: the fields of a Timestamp, and the difference of two.
import { Callable, float, LazyDict, Timestamp, type Value } from './value.ts'

const DAY_MS = 86_400_000
export const DAY_MICROS = 86_400_000_000n

/** What a calendar and a clock show. The month and the day count from 1. */
export interface TimeFields {
  readonly year: number
  readonly month: number
  readonly day: number
  readonly hour: number
  readonly minute: number
  readonly second: number
  readonly microsecond: number
  /** Minutes east of Greenwich; undefined for a time without a zone. */
  readonly offsetMinutes?: number | undefined
}

const TEXT = /^(\d+)-(\d+)-(\d+)(?: (\d+):(\d+):(\d+)(?:\.(\d+))?(?:([-+])(\d+):(\d+))?)?$/

export function fieldsOf(time: Timestamp): TimeFields {
  const found = TEXT.exec(time.text) ?? []
  const at = (index: number): number => Number(found[index] ?? 0)
  const sign = found[8] === '-' ? -1 : 1
  return {
    year: at(1),
    month: at(2),
    day: at(3),
    hour: at(4),
    minute: at(5),
    second: at(6),
    microsecond: at(7),
    offsetMinutes: found[8] === undefined ? undefined : sign * (at(9) * 60 + at(10)),
  }
}

/** The fields at so many microseconds after 1970; NaN beyond the range of Date. */
export function fieldsAt(micros: bigint): TimeFields {
  const microsecond = ((micros % 1_000_000n) + 1_000_000n) % 1_000_000n
  const date = new Date(Number((micros - microsecond) / 1000n))
  return {
    year: date.getUTCFullYear(),
    month: date.getUTCMonth() + 1,
    day: date.getUTCDate(),
    hour: date.getUTCHours(),
    minute: date.getUTCMinutes(),
    second: date.getUTCSeconds(),
    microsecond: Number(microsecond),
  }
}

/** Days since 1970. A day beyond the end of its month counts into the next. */
export function dayNumber({
  year,
  month,
  day,
}: Pick<TimeFields, 'year' | 'month' | 'day'>): number {
  // Date.UTC would read the years 0 to 99 as 1900 to 1999.
  return new Date(0).setUTCFullYear(year, month - 1, day) / DAY_MS
}

/** Microseconds since 1970. Without an offset the fields are read as UTC. */
export function microsOf(fields: TimeFields): bigint {
  const minutes = fields.hour * 60 + fields.minute - (fields.offsetMinutes ?? 0)
  const within = (minutes * 60 + fields.second) * 1e6 + fields.microsecond
  return BigInt(dayNumber(fields)) * DAY_MICROS + BigInt(within)
}

/** Undefined where Python has none: between a date and a datetime, or if only one has a zone. */
export function microsBetween(a: Timestamp, b: Timestamp): bigint | undefined {
  const [x, y] = [fieldsOf(a), fieldsOf(b)]
  const isAlike = (x.offsetMinutes === undefined) === (y.offsetMinutes === undefined)
  return isAlike && a.isDate === b.isDate ? microsOf(x) - microsOf(y) : undefined
}

export function padded(value: number, width = 2): string {
  return String(value).padStart(width, '0')
}

/** `+05:30` */
export function zoneSuffix(offsetMinutes: number | undefined): string {
  if (offsetMinutes === undefined) return ''
  const size = Math.abs(offsetMinutes)
  return `${offsetMinutes < 0 ? '-' : '+'}${padded(Math.floor(size / 60))}:${padded(size % 60)}`
}

/** Undefined if a field is out of range. */
export function timestampOf(fields: TimeFields, isDate = false): Timestamp | undefined {
  const { year, month, day, hour, minute, second, microsecond, offsetMinutes } = fields
  if (!(year >= 1 && year <= 9999) || Number.isNaN(dayNumber(fields))) return undefined
  const read = fieldsAt(microsOf({ ...fields, offsetMinutes: 0 }))
  const names = Object.keys(read) as (keyof TimeFields)[]
  if (names.some((name) => read[name] !== fields[name])) return undefined
  const date = `${padded(year, 4)}-${padded(month)}-${padded(day)}`
  if (isDate) return new Timestamp(date, true)
  const fraction = microsecond === 0 ? '' : `.${padded(microsecond, 6)}`
  const time = `${padded(hour)}:${padded(minute)}:${padded(second)}${fraction}`
  return new Timestamp(`${date} ${time}${zoneSuffix(offsetMinutes)}`, false)
}

/** As Python's repr() prints it. */
export function timestampRepr(time: Timestamp): string {
  const { year, month, day, hour, minute, second, microsecond, offsetMinutes } = fieldsOf(time)
  if (time.isDate) return `datetime.date(${year}, ${month}, ${day})`
  const parts: (number | string)[] = [year, month, day, hour, minute]
  if (second !== 0 || microsecond !== 0) parts.push(second)
  if (microsecond !== 0) parts.push(microsecond)
  if (offsetMinutes === 0) parts.push('tzinfo=datetime.timezone.utc')
  else if (offsetMinutes !== undefined) {
    parts.push(`tzinfo=datetime.timezone(${Duration.ofMinutes(offsetMinutes).repr()})`)
  }
  return `datetime.datetime(${parts.join(', ')})`
}

/** Python's timedelta. Its attributes are the keys of a dict. */
export class Duration extends LazyDict {
  readonly micros: bigint
  /** Negative for a negative duration; the other two parts never are. */
  readonly days: number
  readonly #parts: ReadonlyMap<string, number>

  constructor(micros: bigint) {
    super()
    const rest = ((micros % DAY_MICROS) + DAY_MICROS) % DAY_MICROS
    this.micros = micros
    this.days = Number((micros - rest) / DAY_MICROS)
    this.#parts = new Map([
      ['days', this.days],
      ['seconds', Number(rest / 1_000_000n)],
      ['microseconds', Number(rest % 1_000_000n)],
    ])
  }

  static ofMinutes(minutes: number): Duration {
    return new Duration(BigInt(minutes) * 60_000_000n)
  }

  override keys(): Value[] {
    return [...this.#parts.keys()]
  }

  override get(key: Value): Value | undefined {
    if (typeof key !== 'string') return undefined
    if (key !== 'total_seconds') return this.#parts.get(key)
    return new Callable(key, () => float(Number(this.micros) / 1e6))
  }

  /** As Python's str() prints it: `-1 day, 23:00:00`. */
  text(): string {
    const [days = 0, seconds = 0, micros = 0] = this.#parts.values()
    const head = days === 0 ? '' : `${days} day${Math.abs(days) === 1 ? '' : 's'}, `
    const [hours, minutes] = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60]
    const fraction = micros === 0 ? '' : `.${padded(micros, 6)}`
    return `${head}${hours}:${padded(minutes)}:${padded(seconds % 60)}${fraction}`
  }

  repr(): string {
    const shown = [...this.#parts].filter(([, count]) => count !== 0)
    return `datetime.timedelta(${shown.map((part) => part.join('=')).join(', ') || 0})`
  }
}
