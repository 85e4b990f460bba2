// Filters to and from JSON, with the options of Python's json module.

import { boundText } from '../../../shared/value/budget.ts'
import { int, isFloat, numberText, numeric, toNumber } from '../../../shared/value/number.ts'
import { asDict, compare, str, typeError, typeName } from '../../../shared/value/python.ts'
import { Duration } from '../../../shared/value/time.ts'
import { type Dict, float, Timestamp, type Value } from '../../../shared/value/value.ts'
import { Options } from '../runtime/options.ts'
import type { Arg, Filters } from '../runtime/plugin.ts'
import { asList, asText, boolOr, intOr } from './arguments.ts'

interface JsonStyle {
  readonly indent: string | undefined
  readonly item: string
  readonly key: string
  readonly sort: boolean
  /** Keys are sorted before they become text, as by Jinja's tojson: 9 comes before 80. */
  readonly sortsByValue?: boolean
  readonly ascii: boolean
  /** NaN and the infinities are errors. */
  readonly isFiniteOnly?: boolean
  /** Entries whose key is a tuple are left out. */
  readonly skipsKeys?: boolean
}

/** JSON as Python's json.dumps prints it. */
export function toJson(value: Value, style: JsonStyle, depth = 0): string {
  if (typeof value === 'string') return jsonText(value, style.ascii)
  if (value === null) return 'null'
  if (typeof value === 'boolean') return String(value)
  const number = numeric(value)
  if (number !== undefined) return jsonNumber(number, style)
  if (depth > 200) throw typeError('the value is nested too deeply for JSON')
  if (Array.isArray(value)) {
    return bracket(
      '[',
      value.map((item) => toJson(item, style, depth + 1)),
      ']',
      style,
      depth,
    )
  }
  const dict = value instanceof Duration ? undefined : asDict(value)
  if (dict !== undefined) return bracket('{', jsonEntries(dict, style, depth), '}', style, depth)
  if (value instanceof Timestamp) return JSON.stringify(value.text.replace(' ', 'T'))
  throw typeError(`an object of type ${typeName(value)} is not JSON serializable`)
}

function jsonEntries(dict: Dict, style: JsonStyle, depth: number): string[] {
  const entries = [...dict].filter(([key]) => !(style.skipsKeys === true && Array.isArray(key)))
  const order = style.sortsByValue === true ? (key: Value): Value => key : jsonKey
  if (style.sort) entries.sort((a, b) => compare(order(a[0]), order(b[0])) ?? 0)
  return entries.map(
    ([key, item]) =>
      jsonText(jsonKey(key), style.ascii) + style.key + toJson(item, style, depth + 1),
  )
}

function jsonKey(key: Value): string {
  if (typeof key === 'string') return key
  if (key === null) return 'null'
  return typeof key === 'boolean' ? String(key) : str(key)
}

function jsonNumber(number: NonNullable<ReturnType<typeof numeric>>, style: JsonStyle): string {
  if (!isFloat(number) || Number.isFinite(toNumber(number))) return numberText(number)
  if (style.isFiniteOnly === true) throw typeError(`allow_nan=false forbids ${numberText(number)}`)
  if (Number.isNaN(toNumber(number))) return 'NaN'
  return toNumber(number) > 0 ? 'Infinity' : '-Infinity'
}

function jsonText(text: string, ascii: boolean): string {
  const quoted = JSON.stringify(text)
  if (!ascii) return quoted
  return quoted.replace(
    /[\u007f-\uffff]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}

function bracket(open: string, items: string[], close: string, style: JsonStyle, depth: number) {
  if (items.length === 0) return open + close
  if (style.indent === undefined) return boundText(open + items.join(style.item) + close)
  const pad = `\n${style.indent.repeat(depth + 1)}`
  const body = items.join(style.item + pad)
  return boundText(`${open}${pad}${body}\n${style.indent.repeat(depth)}${close}`)
}

const DUMP_OPTIONS = [
  ...'indent separators sort_keys ensure_ascii allow_nan skipkeys profile default'.split(' '),
  // These change no result: a value has no cycles, vaults are decrypted, and no string is tagged.
  ...'check_circular vault_to_text preprocess_unsafe'.split(' '),
]

const LOAD_HOOKS = 'object_hook object_pairs_hook parse_int parse_float parse_constant'.split(' ')
const NO_FUNCTIONS = 'it takes a Python function, which a template cannot supply'

const MAX_INDENT = 1000

/** Keyword arguments, and the positional ones that were given. */
function optionsOf(
  filter: string,
  known: readonly string[],
  kwargs: ReadonlyMap<string, Value>,
  positional: Readonly<Record<string, Arg>>,
): Options {
  const given = Object.entries(positional).filter(
    (entry): entry is [string, Value] => entry[1] !== undefined,
  )
  const options = new Options(filter, known, [...kwargs, ...given])
  // The other profiles are for Ansible's own messages, and write tags into the JSON.
  options.choice('profile', ['tagless'])
  return options
}

function indentOf(options: Options): string | undefined {
  const indent = options.value('indent')
  if (indent === undefined || typeof indent === 'string') return indent
  const spaces = Math.max(intOr(indent, 0), 0)
  if (spaces > MAX_INDENT) throw options.refusal('indent', `use at most ${MAX_INDENT}`)
  return ' '.repeat(spaces)
}

/** `comma` separates items unless `separators` is given. */
function jsonStyle(options: Options, comma?: string): JsonStyle {
  options.refuseGiven(['default'], NO_FUNCTIONS)
  const indent = indentOf(options)
  const usual = [comma ?? (indent === undefined ? ', ' : ','), ': ']
  const [item, key, ...more] = asList(options.value('separators') ?? usual, 'separators')
  if (key === undefined || more.length > 0) throw options.refusal('separators', 'give two strings')
  return {
    indent,
    item: asText(item, 'a separator'),
    key: asText(key, 'a separator'),
    sort: boolOr(options.raw('sort_keys'), false),
    ascii: boolOr(options.raw('ensure_ascii'), true),
    isFiniteOnly: !boolOr(options.raw('allow_nan'), true),
    skipsKeys: boolOr(options.raw('skipkeys'), false),
  }
}

const JSON_STRING = /"[^"\\]*(?:\\.[^"\\]*)*"(\s*:)?/g

/** JSON text as a value; numbers keep Python's difference of int and float. */
export function fromJson(text: string): Value {
  try {
    // The text itself first, so that an error has the right position.
    JSON.parse(text)
    // An object puts keys that look like numbers first, unless each has a prefix.
    const prefixed = text.replaceAll(JSON_STRING, (token, colon?: string) =>
      colon === undefined ? token : `"_${token.slice(1)}`,
    )
    const parsed: unknown = JSON.parse(
      prefixed,
      (_key, value: unknown, context?: { source: string }) =>
        typeof value === 'number'
          ? jsonLiteral(context?.source ?? String(value))
          : jsonObject(value),
    )
    return parsed as Value
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
    throw typeError(`the text is not valid JSON: ${error.message.toLowerCase()}`)
  }
}

function jsonLiteral(source: string): Value {
  return /^-?\d+$/.test(source) ? int(BigInt(source)) : float(Number(source))
}

function jsonObject(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  return new Map(Object.entries(value).map(([key, item]) => [key.slice(1), item]))
}

/** For `strict=false`, which allows control characters inside strings. */
function escapeControls(text: string): string {
  return text.replaceAll(JSON_STRING, (token, colon: string = '') => {
    const quoted = token.slice(0, token.length - colon.length)
    return quoted.replaceAll(/[^ -\uffff]/g, (mark) => JSON.stringify(mark).slice(1, -1)) + colon
  })
}

export const JSON_FILTERS: Filters = {
  to_json: {
    params: 'profile **',
    run: (input, [profile], { kwargs }) =>
      toJson(input, jsonStyle(optionsOf('to_json', DUMP_OPTIONS, kwargs, { profile }))),
  },
  to_nice_json: {
    params: 'indent sort_keys **',
    run: (input, [indent = 4, sort = true], { kwargs }) => {
      const options = optionsOf('to_nice_json', DUMP_OPTIONS, kwargs, { indent, sort_keys: sort })
      return toJson(input, jsonStyle(options, ','))
    },
  },
  tojson: {
    params: 'indent',
    run: (input, [indent]) => {
      const options = optionsOf('tojson', DUMP_OPTIONS, new Map(), { indent, sort_keys: true })
      const text = toJson(input, { ...jsonStyle(options), sortsByValue: true })
      return text.replace(/[<>&']/g, (mark) => `\\u00${mark.charCodeAt(0).toString(16)}`)
    },
  },
  from_json: {
    params: 'profile **',
    run: (input, [profile], { kwargs }) => {
      const known = ['strict', 'profile', ...LOAD_HOOKS]
      const options = optionsOf('from_json', known, kwargs, { profile })
      options.refuseGiven(LOAD_HOOKS, NO_FUNCTIONS)
      const text = asText(input, 'what from_json reads')
      return fromJson(boolOr(options.raw('strict'), true) ? text : escapeControls(text))
    },
  },
}
