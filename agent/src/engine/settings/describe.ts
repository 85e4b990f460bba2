// A setting's form and default in words, for messages, listings and the manual.
import type { Setting } from '../../engine/settings/declaration.ts'

const TYPES: Readonly<Record<string, string>> = {
  bool: 'true or false',
  int: 'a whole number',
  float: 'a number',
  list: 'a list',
  dict: 'a mapping',
  raw: 'any value',
}

export const valueText = (value: unknown): string =>
  typeof value === 'string' && value !== '' ? value : JSON.stringify(value)

/** Such as "a whole number in hours from 1 to 72". */
export function formOf({ type, choices, options, context }: Setting): string {
  const { takes, unit, units, pattern, also = [] } = context
  if (takes !== undefined) return takes
  if (choices) return `${type === 'list' ? 'any' : 'one'} of ${choices.map(valueText).join(', ')}`
  const parts = [
    units ? `a number with a unit (${Object.keys(units).join(', ')})` : (TYPES[type] ?? 'text'),
    unit && `in ${unit}`,
    rangeOf(context),
    pattern && `that matches ${pattern}`,
    options && `with the keys ${Object.keys(options).join(', ')}`,
  ]
  const others = also.filter((value) => value !== null).map(valueText)
  return [parts.filter(Boolean).join(' '), ...others].join(', or ')
}

function rangeOf({ min, max }: Setting['context']): string {
  if (min === undefined) return max === undefined ? '' : `up to ${max}`
  return max === undefined ? `from ${min} up` : `from ${min} to ${max}`
}

/** In Markdown. */
export function defaultOf({ default: value, context }: Setting): string {
  return context.default_text ?? (value === undefined ? 'none' : `\`${valueText(value)}\``)
}
