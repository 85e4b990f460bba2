// The attributes and methods of dates and datetimes.
import { typeError } from '../../../shared/value/python.ts'
import {
  Duration,
  dayNumber,
  fieldsAt,
  fieldsOf,
  type TimeFields,
  zoneSuffix,
} from '../../../shared/value/time.ts'
import { float, type Timestamp, type Value } from '../../../shared/value/value.ts'
import { ContextCallable } from '../runtime/objects.ts'
import { namedTuple } from '../runtime/operators.ts'
import { bind } from '../runtime/plugin.ts'
import {
  instantOf,
  isoWeek,
  makeTimestamp,
  newYear,
  weekdayOf,
  type ZoneAt,
} from '../time/calendar.ts'
import { formatTimestamp } from '../time/strftime.ts'
import { intArg, textArg } from './method.ts'

interface Subject {
  readonly time: Timestamp
  readonly fields: TimeFields
  readonly zoneAt: ZoneAt
}

interface TimeMethod {
  readonly params?: string
  readonly run: (subject: Subject, args: Value[]) => Value
}

const DATE_FIELDS = ['year', 'month', 'day'] as const
const ALL_FIELDS = [...DATE_FIELDS, 'hour', 'minute', 'second', 'microsecond'] as const

/** Characters of `12:05:09.250000` that each `timespec` keeps. */
const TIMESPECS: ReadonlyMap<string, number> = new Map([
  ['hours', 2],
  ['minutes', 5],
  ['seconds', 8],
  ['milliseconds', 12],
  ['microseconds', 15],
])

function isoformat({ time, fields }: Subject, args: Value[]): string {
  const asked = textArg(args, 1, 'auto')
  const auto = fields.microsecond === 0 ? 'seconds' : 'microseconds'
  const length = TIMESPECS.get(asked === 'auto' ? auto : asked)
  if (length === undefined) throw typeError(`unknown timespec '${asked}'`)
  const clock = formatTimestamp('%T.%f', time).slice(0, length)
  return time.text.slice(0, 10) + textArg(args, 0, 'T') + clock + zoneSuffix(fields.offsetMinutes)
}

function replace({ time, fields }: Subject, args: Value[]): Timestamp {
  const given = ALL_FIELDS.map((name, index) => [name, intArg(args, index, fields[name])] as const)
  const zone = args[ALL_FIELDS.length]
  if (zone !== undefined && zone !== null) throw typeError('tzinfo can only be replaced by none')
  const offsetMinutes = zone === null ? undefined : fields.offsetMinutes
  return makeTimestamp({ ...fields, ...Object.fromEntries(given), offsetMinutes }, time.isDate)
}

function toLocalZone({ fields, zoneAt }: Subject): Timestamp {
  const micros = instantOf(fields, zoneAt)
  const offsetMinutes = Math.round(zoneAt?.(Number(micros / 1000n)).offsetMinutes ?? 0)
  const shown = fieldsAt(micros + Duration.ofMinutes(offsetMinutes).micros)
  return makeTimestamp({ ...shown, offsetMinutes })
}

const DATE_METHODS: Readonly<Record<string, TimeMethod>> = {
  strftime: {
    params: 'format',
    run: ({ time, zoneAt }, args) => formatTimestamp(textArg(args, 0), time, zoneAt),
  },
  ctime: { run: ({ time }) => formatTimestamp('%c', time) },
  isoformat: { run: ({ time }) => time.text },
  replace: { params: DATE_FIELDS.join(' '), run: replace },
  weekday: { run: ({ fields }) => weekdayOf(dayNumber(fields)) },
  isoweekday: { run: ({ fields }) => weekdayOf(dayNumber(fields)) + 1 },
  isocalendar: {
    run: ({ fields }) => {
      const days = dayNumber(fields)
      return namedTuple({ ...isoWeek(days), weekday: weekdayOf(days) + 1 })
    },
  },
  toordinal: { run: ({ fields }) => dayNumber(fields) - newYear(1) + 1 },
}

const DATETIME_METHODS: Readonly<Record<string, TimeMethod>> = {
  ...DATE_METHODS,
  isoformat: { params: 'sep timespec', run: isoformat },
  replace: { params: `${ALL_FIELDS.join(' ')} tzinfo`, run: replace },
  date: { run: ({ fields }) => makeTimestamp(fields, true) },
  timestamp: { run: ({ fields, zoneAt }) => float(Number(instantOf(fields, zoneAt)) / 1e6) },
  astimezone: { run: toLocalZone },
  utcoffset: {
    run: ({ fields: { offsetMinutes } }) =>
      offsetMinutes === undefined ? null : Duration.ofMinutes(offsetMinutes),
  },
}

/** An attribute or a method of a Timestamp; undefined when it has none of that name. */
export function timeMember(time: Timestamp, name: string): Value | undefined {
  const fields = fieldsOf(time)
  const field = (time.isDate ? DATE_FIELDS : ALL_FIELDS).find((each) => each === name)
  if (field !== undefined) return fields[field]
  if (name === 'tzinfo' && !time.isDate) return formatTimestamp('%Z', time) || null
  const methods = time.isDate ? DATE_METHODS : DATETIME_METHODS
  const method = Object.hasOwn(methods, name) ? methods[name] : undefined
  if (method === undefined) return undefined
  return new ContextCallable(name, (args, kwargs, context) => {
    const { bound } = bind(`${name}()`, method.params ?? '', args, kwargs)
    return method.run({ time, fields, zoneAt: context?.zone }, bound as Value[])
  })
}
