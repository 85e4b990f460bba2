// The sequence lookup: `start=1 end=5 stride=2 format=node%02d`, or `1-5/2:node%02d`.

import { ClusterError } from '../../../shared/errors.ts'
import { RANGE_LIMIT } from '../../../shared/value/budget.ts'
import { str, typeError } from '../../../shared/value/python.ts'
import type { Value } from '../../../shared/value/value.ts'
import { formatPercent } from '../runtime/format.ts'
import type { Options } from '../runtime/options.ts'
import { namedIn, termWords, unnamedIn } from './terms.ts'

export const SEQUENCE_OPTIONS = ['start', 'end', 'count', 'stride', 'format']

const SHORT = /^(?:(0x[\da-f]+|\d+)-)?(0x[\da-f]+|\d+)(?:\/(-?\d+))?(?::(.+))?$/i

/** A term overrides the keyword arguments; without a term these stand alone. */
export function sequence(terms: Value[], options: Options): Value[] {
  const isGiven = SEQUENCE_OPTIONS.some((name) => options.value(name) !== undefined)
  if (terms.length === 0 && isGiven) return numbers(options)
  return terms.flatMap((term) => numbers(options.with(readTerm(str(term)))))
}

function readTerm(text: string): [string, string][] {
  const short = SHORT.exec(text)
  if (short !== null) {
    const [, start, end, stride, format] = short
    return Object.entries({ start, end, stride, format }).filter(
      (entry): entry is [string, string] => entry[1] !== undefined,
    )
  }
  const words = termWords(text)
  if (unnamedIn(words) === '') return namedIn(words)
  throw typeError(`unknown error parsing with_sequence arguments: '${text}'`)
}

function numbers(options: Options): Value[] {
  const count = options.integer('count')
  const start = options.integer('start') ?? 1
  const stride = options.integer('stride') ?? 1
  if (count !== undefined) options.refuseGiven(['end'], 'give either count or end')
  if (count === 0) return []
  const end =
    count === undefined ? options.integer('end') : start + count * stride - Math.sign(stride)
  if (end === undefined) throw typeError('must specify count or end in with_sequence')
  if (stride === 0) return []
  if (stride > 0 !== end >= start && end !== start)
    throw typeError('to count in that direction, change the sign of stride')
  const size = Math.floor((end - start) / stride) + 1
  if (size > RANGE_LIMIT) {
    throw new ClusterError('TEMPLATE_REFUSED', `a sequence of ${size} items is too big`)
  }
  const format = options.text('format') ?? '%d'
  return Array.from({ length: size }, (_, index) => formatPercent(format, start + index * stride))
}
