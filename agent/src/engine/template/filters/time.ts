// Filters that format and read dates.
import { ClusterError } from '../../../shared/errors.ts'
import { numeric, toNumber } from '../../../shared/value/number.ts'
import { repr, str, typeError } from '../../../shared/value/python.ts'
import type { Value } from '../../../shared/value/value.ts'
import type { Filters } from '../runtime/plugin.ts'
import { strftime } from '../time/strftime.ts'
import { strptime } from '../time/strptime.ts'
import { boolOr, textOr } from './arguments.ts'
import { parseFloatText } from './number.ts'

/** What C calls the zone of gmtime. */
const GMT = { offsetMinutes: 0, name: 'GMT' }

function millisecondsOf(seconds: Value): number {
  const number = typeof seconds === 'string' ? parseFloatText(seconds) : numeric(seconds)
  if (number === undefined) throw typeError(`strftime needs seconds, not ${repr(seconds)}`)
  return toNumber(number) * 1000
}

export const TIMES: Filters = {
  strftime: {
    params: 'second utc',
    run: (input, [second = null, utc], { engine: { context } }) => {
      const ms = second === null ? context.now?.() : millisecondsOf(second)
      if (ms === undefined) throw new ClusterError('TEMPLATE_REFUSED', 'there is no clock here')
      const zoneAt = boolOr(utc, false) ? () => GMT : context.zone
      return strftime(str(input), ms, zoneAt)
    },
  },
  to_datetime: {
    params: 'format',
    run: (input, [format], { engine }) =>
      strptime(str(input), textOr(format, '%Y-%m-%d %H:%M:%S'), engine.context.zone),
  },
}
