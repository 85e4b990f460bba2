// The operators of dates, datetimes and their differences. Each gives undefined for other operands.
import { int, numeric, toNumber } from '../../../shared/value/number.ts'
import { typeError } from '../../../shared/value/python.ts'
import {
  DAY_MICROS,
  Duration,
  fieldsAt,
  fieldsOf,
  microsBetween,
  microsOf,
} from '../../../shared/value/time.ts'
import { float, Timestamp, type Value } from '../../../shared/value/value.ts'
import { makeTimestamp } from './calendar.ts'

function shifted(time: Timestamp, micros: bigint): Timestamp {
  const fields = fieldsOf(time)
  const moved = fieldsAt(microsOf({ ...fields, offsetMinutes: 0 }) + micros)
  return makeTimestamp({ ...fields, ...moved }, time.isDate)
}

export function addTimes(a: Value, b: Value): Value | undefined {
  if (a instanceof Duration && b instanceof Duration) return new Duration(a.micros + b.micros)
  if (a instanceof Timestamp && b instanceof Duration) return shifted(a, b.micros)
  return a instanceof Duration && b instanceof Timestamp ? shifted(b, a.micros) : undefined
}

export function subtractTimes(a: Value, b: Value): Value | undefined {
  if (a instanceof Timestamp && b instanceof Timestamp) {
    const micros = microsBetween(a, b)
    if (micros !== undefined) return new Duration(micros)
    throw typeError(`cannot subtract ${b.text} from ${a.text}: only one has a time or an offset`)
  }
  if (!(b instanceof Duration)) return undefined
  // A date moves by whole days only.
  if (a instanceof Timestamp && a.isDate) return shifted(a, -BigInt(b.days) * DAY_MICROS)
  return addTimes(a, new Duration(-b.micros))
}

function rounded(micros: number): Duration {
  if (!Number.isFinite(micros)) throw typeError('the timedelta is out of range')
  return new Duration(BigInt(Math.round(micros)))
}

export function multiplyTimes(a: Value, b: Value): Value | undefined {
  if (!(a instanceof Duration)) return b instanceof Duration ? multiplyTimes(b, a) : undefined
  const factor = numeric(b)
  return factor === undefined ? undefined : rounded(Number(a.micros) * toNumber(factor))
}

export function divideTimes(a: Value, b: Value, isFloored: boolean): Value | undefined {
  if (!(a instanceof Duration)) return undefined
  const divisor = b instanceof Duration ? b.micros : numeric(b)
  if (divisor === undefined) return undefined
  if (toNumber(divisor) === 0) throw typeError('division by zero')
  const exact = Number(a.micros) / toNumber(divisor)
  const quotient = isFloored ? Math.floor(exact) : exact
  if (!(b instanceof Duration)) return rounded(quotient)
  return isFloored ? int(BigInt(quotient)) : float(quotient)
}
