// Reads days of the week and times of day as people write them. A role gets them as numbers, or in
// one spelling: `Mon-Wed,Fri 8:00-18:00`.

const DAYS = ['Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday', 'Sunday']
const PHRASES: readonly (readonly [RegExp, string])[] = [
  [/\b(?:daily|every ?day)\b/g, 'mon-sun'],
  [/\bweekdays?\b/g, 'mon-fri'],
  [/\bweekends?\b/g, 'sat-sun'],
  [/\b(?:12 ?)?noon\b/g, '12pm'],
  [/\b(?:12 ?)?midnight\b/g, '12am'],
  [/\b(?:every|on|from|at)\b/g, ' '],
  // Word processors and web pages have many dashes, and the minus sign.
  [/\s*(?:[\p{Pd}\u2212]+|\b(?:to|through|thru|until|till)\b)\s*/gu, '-'],
]
const CLOCK = /^(\d{1,2})(?:[:.h](\d\d)(?::00)?)? ?(?:h|([ap])\.?m\.?)?$/
const [HOUR, NOON, DAY] = [60, 12 * 60, 24 * 60]
/** A night that is longer, or that starts before 13:00, is more likely a day on a 12-hour clock. */
const MAX_NIGHT_MINUTES = 16 * HOUR

interface Clock {
  readonly minutes: number
  /** It has am, pm or a leading zero, so it cannot mean twelve hours later. */
  readonly isExact: boolean
}

interface Weekly {
  readonly days: string
  readonly start: Clock
  readonly end: Clock | undefined
}

/** Days and a span of hours. Undefined if the text is not that. */
export function weeklyHours(text: string): string | undefined {
  const { days, start, end } = readWeekly(text) ?? {}
  return start && end && `${days} ${spanText(start.minutes, end.minutes)}`
}

/** One day and one time. Undefined if the text is not that. */
export function weeklyTime(text: string): string | undefined {
  const { days = '', start, end } = readWeekly(text) ?? {}
  return start && !end && /^\w+$/.test(days) ? `${days} ${clockText(start.minutes)}` : undefined
}

export const FORMATS = { weekly_hours: weeklyHours, weekly_time: weeklyTime }

/** `days` count from Monday as 0. An end that is not after the start is on the next day. */
export interface ParsedWeekly {
  readonly days: readonly number[]
  readonly start_minute: number
  readonly end_minute?: number
}

/** Undefined if the text is not of that format. */
export function parseWeekly(text: string, format: keyof typeof FORMATS): ParsedWeekly | undefined {
  const found = FORMATS[format](text) === undefined ? undefined : readWeekly(text)
  if (found === undefined) return undefined
  const days = found.days.split(',').flatMap((range) => {
    const [first = 0, last = first] = range
      .split('-')
      .map((day) => DAYS.findIndex((name) => name.startsWith(day)))
    return Array.from({ length: ((last - first + 7) % 7) + 1 }, (_, step) => (first + step) % 7)
  })
  return {
    days: [...new Set(days)].toSorted((a, b) => a - b),
    start_minute: found.start.minutes,
    ...(found.end && { end_minute: found.end.minutes }),
  }
}

/** The rest of a sentence about a span that is valid, but is probably not the one meant. */
export function doubtOfHours(text: string): string | undefined {
  const { start, end } = readWeekly(text) ?? {}
  if (start === undefined || end === undefined) return undefined
  const [from, to] = [start.minutes, end.minutes]
  if (from < to) {
    if (start.isExact || end.isExact || from < HOUR || from >= 6 * HOUR || to >= NOON) return
    return `is early in the morning; for the afternoon, write ${spanText(from + NOON, to + NOON)}`
  }
  const length = to + DAY - from
  if (to === 0 || (from >= NOON + HOUR && length <= MAX_NIGHT_MINUTES)) return undefined
  const hours = Number((length / HOUR).toFixed(1))
  const isAfternoon = to < NOON && to + NOON > from
  const advice = isAfternoon ? `; for the same day, write ${spanText(from, to + NOON)}` : ''
  return `lasts ${hours} hours, until ${clockText(to)} on the next day${advice}`
}

function readWeekly(text: string): Weekly | undefined {
  // NFKC turns no-break spaces and full-width digits into plain ones.
  let plain = text.normalize('NFKC').toLowerCase()
  plain = plain.replaceAll(/\p{Cf}/gu, '').replaceAll(/\s+/g, ' ')
  for (const [phrase, meaning] of PHRASES) plain = plain.replaceAll(phrase, meaning)
  const [, words = '', first = '', last] = /^(\D+)(\d[^-]*)(?:-(.+))?$/.exec(plain.trim()) ?? []
  const days = readDays(words)
  const end = last === undefined ? undefined : readClock(last)
  const start = readStart(first, last ?? '', end)
  if (days === undefined || start === undefined || start.minutes === DAY) return undefined
  return last !== undefined && end === undefined ? undefined : { days, start, end }
}

function readDays(text: string): string | undefined {
  const ranges = text
    .replaceAll('.', ' ')
    .replaceAll(/ *- */g, '-')
    .split(/[ ,;:/&+]|\band\b/)
    .filter((range) => range !== '')
    .map((range) => range.split('-').map(readDay))
  const isValid = ranges.every((ends) => ends.length <= 2 && !ends.includes(undefined))
  return isValid && ranges.length > 0 ? ranges.map((ends) => ends.join('-')).join(',') : undefined
}

/** Two letters tell the days apart. An `s` may follow, as in Weds and Fridays. */
function readDay(word: string): string | undefined {
  const stem = word.replace(/(?<=...)s$/, '')
  return DAYS.find((day) => stem.length >= 2 && day.toLowerCase().startsWith(stem))?.slice(0, 3)
}

/** In `2-4pm` the start is in the afternoon too, and in `10-2pm` it is not. */
function readStart(text: string, endText: string, end: Clock | undefined): Clock | undefined {
  const later = /p\.?m/.test(endText) && !text.startsWith('0') ? readClock(`${text}pm`) : undefined
  return later && end && later.minutes < end.minutes ? later : readClock(text)
}

function readClock(text: string): Clock | undefined {
  const [, hour, minute = '0', half] = CLOCK.exec(text) ?? []
  if (hour === undefined || Number(minute) >= HOUR) return undefined
  if (half !== undefined && (Number(hour) < 1 || Number(hour) > 12)) return undefined
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (half === 'p' ? 12 : 0)
  const minutes = hours * HOUR + Number(minute)
  const isExact = half !== undefined || hour.startsWith('0')
  return minutes > DAY ? undefined : { minutes, isExact }
}

const clockText = (minutes: number): string =>
  `${Math.floor(minutes / HOUR)}:${String(minutes % HOUR).padStart(2, '0')}`

const spanText = (from: number, to: number): string => `${clockText(from)}-${clockText(to)}`
