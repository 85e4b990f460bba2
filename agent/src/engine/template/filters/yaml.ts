// Filters to and from YAML, with the options of PyYAML's dump.

import { boundText } from '../../../shared/value/budget.ts'
import { numeric, toNumber } from '../../../shared/value/number.ts'
import { str, truth, typeError } from '../../../shared/value/python.ts'
import type { Value } from '../../../shared/value/value.ts'
import { asWritten } from '../../../shared/value/written-text.ts'
import { dumpYaml } from '../../../shared/yaml/dump.ts'
import { parseYaml } from '../../../shared/yaml/parse.ts'
import { toValue } from '../../../shared/yaml/value.ts'
import { Options } from '../runtime/options.ts'
import type { Arg, Call, Filters } from '../runtime/plugin.ts'
import { boolOr } from './arguments.ts'

const TEXT_FILE = 'text given to from_yaml'

function fromYaml(input: Value): Value {
  // A copy forgets the text that the structure was read from.
  if (Array.isArray(input)) return [...input]
  if (typeof input !== 'string') return input instanceof Map ? new Map(input) : input
  const documents = parseYaml(input, TEXT_FILE, undefined, 'ignore')
  const [only] = documents
  if (documents.length > 1) throw typeError('the text holds several YAML documents')
  return only === undefined ? null : toValue(only, { templates: false })
}

function fromYamlAll(input: Value): Value {
  if (input === null) return []
  const text = asWritten(input)
  if (typeof text !== 'string') return input
  if (!/^[ \t]*[^\s#]/m.test(text)) return []
  const documents = parseYaml(text, TEXT_FILE, undefined, 'ignore')
  return documents.map((node) => toValue(node, { templates: false }))
}

/** Accepted only with a value that switches them off. */
const UNSUPPORTED = ['default_style', 'canonical', 'tags', 'encoding', 'stream']

const DUMP_OPTIONS = [
  ...'indent width sort_keys default_flow_style explicit_start explicit_end'.split(' '),
  ...'line_break version allow_unicode'.split(' '),
  ...UNSUPPORTED,
]

/** libyaml cuts off a fraction. */
function columns(options: Options, name: string): number | undefined {
  const value = options.value(name)
  if (value === undefined) return undefined
  const number = numeric(value)
  if (number !== undefined && Number.isFinite(toNumber(number))) return Math.trunc(toNumber(number))
  throw options.refusal(name, 'use an integer')
}

/** The `%YAML` line that `version` asks for, or nothing. */
function directiveOf(options: Options): string {
  const version = options.value('version')
  if (version === undefined) return ''
  const text = Array.isArray(version) ? version.map((part) => str(part)).join('.') : ''
  if (text === '1.1' || text === '1.2') return `%YAML ${text}\n`
  throw options.refusal('version', 'use (1, 1) or (1, 2)')
}

function lineBreakOf(options: Options): string {
  const text = options.text('line_break') ?? '\n'
  if (['\n', '\r\n', '\r'].includes(text)) return text
  throw options.refusal('line_break', 'use LF, CRLF or CR')
}

/** `flow` is the default of `default_flow_style`. */
function toYaml(
  filter: string,
  input: Value,
  indent: Arg,
  { kwargs }: Call,
  flow: false | null,
): string {
  const options = new Options(filter, DUMP_OPTIONS, [
    ['default_flow_style', flow],
    ['indent', indent ?? null],
    ...kwargs,
  ])
  const unsupported = UNSUPPORTED.find((name) => truth(options.raw(name) ?? null))
  if (unsupported !== undefined) throw options.refusal(unsupported, 'remove it')
  if (!boolOr(options.raw('allow_unicode'), true))
    throw options.refusal('allow_unicode', 'remove it')
  const flowStyle = options.value('default_flow_style')
  const width = columns(options, 'width') ?? 80
  const directive = directiveOf(options)
  const text = dumpYaml(input, {
    indent: columns(options, 'indent') ?? 2,
    width: width < 0 ? Number.POSITIVE_INFINITY : width,
    sortKeys: boolOr(options.raw('sort_keys'), true),
    flowStyle: flowStyle === undefined ? null : truth(flowStyle),
    explicitStart: directive !== '' || boolOr(options.raw('explicit_start'), false),
    marksOpenEnd: false,
    explicitEnd: boolOr(options.raw('explicit_end'), false),
  })
  return boundText((directive + text).replaceAll('\n', lineBreakOf(options)))
}

export const YAML_FILTERS: Filters = {
  to_yaml: {
    params: 'indent **',
    run: (input, [indent], call) => toYaml('to_yaml', input, indent, call, null),
  },
  to_nice_yaml: {
    params: 'indent **',
    run: (input, [indent = 4], call) => toYaml('to_nice_yaml', input, indent, call, false),
  },
  from_yaml: { run: fromYaml },
  from_yaml_all: { run: fromYamlAll },
}
