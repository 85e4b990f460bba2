// Finds values that a declaration accepts but that hardly anybody means, such as the name of a
// group that does not exist. They give warnings, as they may be meant after all.
import { nearest } from '../../shared/value/did-you-mean.ts'
import { isMapping, itemsOf, numberOf, TEMPLATE } from './check-value.ts'
import { respell } from './convert.ts'
import { findSetting, itemOf, type Setting } from './declaration.ts'
import { valueText } from './describe.ts'
import type { NameKind } from './parse.ts'
import { doubtOfHours } from './weekly.ts'

export interface KnownNames {
  /** Those that are proposed in place of an unknown one. */
  readonly names: readonly string[]
  readonly accepts?: (name: string) => boolean
}

export type NameSource = (kind: NameKind) => KnownNames

const NOUNS: Readonly<Record<NameKind, string>> = {
  node_group: 'a group of nodes in the configuration',
  inventory_group: 'a group of nodes in the configuration',
  user: 'a user in the configuration',
  user_group: 'a group of any user in the configuration',
  time_zone: 'a known time zone',
}

/** The unit that a number below `usual_min`, or above `usual_max`, was probably meant in. */
const LARGER: Readonly<Record<string, string>> = { MiB: 'G', seconds: 'm', minutes: 'h' }
const SMALLER: Readonly<Record<string, string>> = { GiB: 'M', hours: 'm', minutes: 's' }

/** One sentence for each doubt about a value as it was written. Like a mistake, it has no index. */
export function doubtsIn(
  value: unknown,
  setting: Setting,
  key: string,
  known: NameSource,
): string[] {
  const { type, options, context } = setting
  if (value === null || value === '' || context.also?.includes(value)) return []
  if (typeof value === 'string' && TEMPLATE.test(value)) return []
  if (type === 'list')
    return itemsOf(value, setting).flatMap((item) => doubtsIn(item, itemOf(setting), key, known))
  if (isMapping(value)) {
    return Object.entries(value).flatMap(([name, item]) => {
      const declared = findSetting(options, name) ?? context.values
      const doubt = doubtOfName(name, context.keys_refer_to, known)
      const inner = declared ? doubtsIn(item, declared, `${key}.${name}`, known) : []
      return doubt === undefined ? inner : [`${key}: ${name} ${doubt}`, ...inner]
    })
  }
  const text = valueText(value)
  const doubts = [
    doubtOfName(text, context.refers_to, known),
    doubtOfNumber(value, setting),
    context.format === 'weekly_hours' ? doubtOfHours(text) : undefined,
  ]
  return doubts.flatMap((doubt) => (doubt === undefined ? [] : [`${key}: ${text} ${doubt}`]))
}

function doubtOfName(
  name: string,
  kind: NameKind | undefined,
  known: NameSource,
): string | undefined {
  if (kind === undefined) return undefined
  const { names, accepts } = known(kind)
  if (names.includes(name) || accepts?.(name) === true) return undefined
  const close =
    names.find((each) => each.toLowerCase() === name.toLowerCase()) ?? nearest(name, names)
  return `is not ${NOUNS[kind]}${close === undefined ? '' : `; did you mean ${close}?`}`
}

/** Zero is left alone, as it usually switches something off. So is a number with its unit. */
function doubtOfNumber(value: unknown, setting: Setting): string | undefined {
  const { unit = '', usual_min: min, usual_max: max } = setting.context
  const number = numberOf(value)
  if (!(number > 0) || (number >= (min ?? number) && number <= (max ?? number))) return undefined
  const isSmall = number < (min ?? number)
  const suffix = (isSmall ? LARGER : SMALLER)[unit]
  const other = `${number}${suffix}`
  const isRead = suffix !== undefined && respell(other, setting) !== other
  const size = `${unit && `means ${number} ${unit}, which `}is unusually ${isSmall ? 'little' : 'much'}`
  return isRead ? `${size}; did you mean ${other}?` : size
}
