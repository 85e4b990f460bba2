// Dates and times with Python's meaning, for all filters and modules. This file has the calendar:
// names, weeks, and the step between an instant and what a clock shows.
import type { Zone } from '../../../shared/sys/clock.ts'
import { typeError } from '../../../shared/value/python.ts'
import {
  DAY_MICROS,
  dayNumber,
  fieldsAt,
  microsOf,
  type TimeFields,
  timestampOf,
} from '../../../shared/value/time.ts'
import type { Timestamp } from '../../../shared/value/value.ts'

export const DAYS = 'Monday Tuesday Wednesday Thursday Friday Saturday Sunday'.split(' ')
export const MONTHS =
  'January February March April May June July August September October November December'.split(' ')

/** The local zone at an instant, in milliseconds since 1970; undefined stands for UTC. */
export type ZoneAt = ((ms: number) => Zone) | undefined

/** Of a day since 1970. Monday is 0. */
export function weekdayOf(days: number): number {
  return (((days + 3) % 7) + 7) % 7
}

export function newYear(year: number): number {
  return dayNumber({ year, month: 1, day: 1 })
}

/** ISO 8601: a week belongs to the year of its Thursday. */
export function isoWeek(days: number): { year: number; week: number } {
  const thursday = days - weekdayOf(days) + 3
  const { year } = fieldsAt(BigInt(thursday) * DAY_MICROS)
  return { year, week: Math.floor((thursday - newYear(year)) / 7) + 1 }
}

/** What a clock that is `offsetMinutes` east of Greenwich shows at an instant. */
export function clockAt(ms: number, offsetMinutes = 0): TimeFields {
  return fieldsAt(BigInt(Math.round(ms * 1000)) + BigInt(Math.round(offsetMinutes * 60e6)))
}

/** Microseconds since 1970. A time without a zone is local time. */
export function instantOf(fields: TimeFields, zoneAt: ZoneAt): bigint {
  const micros = microsOf(fields)
  if (fields.offsetMinutes !== undefined || zoneAt === undefined) return micros
  const ms = Number(micros / 1000n)
  const offsetAt = (minutes: number): number => zoneAt(ms - minutes * 60_000).offsetMinutes
  // Where the clocks change, Python reads a repeated or skipped hour with the earlier offset.
  const [before, after] = [offsetAt(24 * 60), offsetAt(-24 * 60)]
  const isAfter = offsetAt(before) !== before && offsetAt(after) === after
  return micros - BigInt(Math.round((isAfter ? after : before) * 60e6))
}

/** Throws TEMPLATE_TYPE if a field is out of range. */
export function makeTimestamp(fields: TimeFields, isDate = false): Timestamp {
  const made = timestampOf(fields, isDate)
  if (made !== undefined) return made
  const { year, month, day, hour, minute, second } = fields
  throw typeError(
    `${year}-${month}-${day} ${hour}:${minute}:${second} is not a valid date and time`,
  )
}
