// Tests that Ansible adds: on results of tasks, versions, patterns, lists and paths.
import { ClusterError } from '../../../shared/errors.ts'
import { asDict, dictGet, str, truth, typeError } from '../../../shared/value/python.ts'
import { type Dict, Undefined, Unknown, type Value } from '../../../shared/value/value.ts'
import { asList, boolOr, textOr } from '../filters/arguments.ts'
import { urlsplit } from '../filters/encoding.ts'
import type { Arg, Call, Test, Tests } from '../runtime/plugin.ts'
import { isMatch } from '../runtime/regex.ts'
import { wasSealed } from '../runtime/sealed.ts'
import { includes } from '../runtime/sequence.ts'
import { isIn } from './values.ts'
import { compareVersions } from './version.ts'

function resultOf(value: Value): Dict {
  const dict = asDict(value)
  if (dict !== undefined) return dict
  throw typeError(
    `the test needs a task's result, got ${str(value).slice(0, 60)}`,
    'register the task and test that name',
  )
}

/** A field of a task's result, or `otherwise` if it has none. */
function field(result: Value, name: string, otherwise = false): boolean | Unknown {
  const value = dictGet(resultOf(result), name)
  if (value instanceof Unknown) return value
  return value === undefined ? otherwise : truth(value)
}

const result = (run: (value: Value) => boolean | Unknown): Test => ({ run, passesUnknown: true })
const not = (value: boolean | Unknown): boolean | Unknown =>
  value instanceof Unknown ? value : !value

const failed = result((value) => field(value, 'failed'))
const succeeded = result((value) => not(field(value, 'failed')))
const skipped = result((value) => field(value, 'skipped'))

const changed = result((value) => {
  const own = field(value, 'changed')
  if (own !== false || dictGet(asDict(value) ?? new Map(), 'changed') !== undefined) return own
  const items = dictGet(asDict(value) ?? new Map(), 'results')
  if (!Array.isArray(items)) return own
  return items.some((item) => field(item, 'changed') === true)
})

function matches(input: Value, [pattern, ignoreCase, multiline]: Arg[], kind: string): boolean {
  const how = { ignoreCase: boolOr(ignoreCase, false), multiline: boolOr(multiline, false) }
  if (kind === 'search') return isMatch(textOr(pattern, ''), str(input), how)
  if (kind !== 'match' && kind !== 'fullmatch') throw typeError(`unknown match_type '${kind}'`)
  const anchor = kind === 'match' ? 'start' : 'whole'
  return isMatch(textOr(pattern, ''), str(input), { ...how, anchor })
}

const regexTest = (kind: string): Test => ({
  params: 'pattern ignorecase multiline match_type',
  run: (input, args) => matches(input, args, kind === 'regex' ? textOr(args[3], 'search') : kind),
})

const version: Test = {
  params: 'version! operator strict version_type',
  run: (input, [other = '', operator, strict, type]) =>
    compareVersions(
      str(input),
      str(other),
      textOr(operator, 'eq'),
      strict ?? null,
      textOr(type, ''),
    ),
}

const subset: Test = {
  params: 'b',
  run: (a, [b]) => asList(a).every((item) => includes(asList(b), item)),
}

const superset: Test = {
  params: 'b',
  run: (a, [b]) => asList(b).every((item) => includes(asList(a), item)),
}

const path = (name: string): Test => ({
  params: 'other',
  run: (input, [other], call) => askPath(name, str(input), textOr(other, ''), call),
})

function askPath(name: string, text: string, other: string, { engine }: Call): boolean | Unknown {
  const ask = engine.context.pathTest
  if (ask !== undefined) return ask(name, text, other)
  throw new ClusterError('TEMPLATE_REFUSED', `the test '${name}' cannot look at files here`, {
    hint: 'use the stat module and test its result',
  })
}

function truthy(value: Value, [convert]: Arg[]): boolean {
  if (!boolOr(convert, false)) return truth(value)
  const known =
    typeof value === 'string' && /^(?:y|yes|on|1|true|t|n|no|off|0|false|f)$/i.test(value)
  return known ? /^(?:y|yes|on|1|true|t)$/i.test(value) : truth(value)
}

/** As for Python's urlparse, any text is a URI unless its scheme must be one of `schemes`. */
function isUri(address: Value, schemes: Arg = null): boolean {
  if (typeof address !== 'string') return false
  return !truth(schemes) || isIn(urlsplit(address, 'scheme'), schemes)
}

function isUrl(address: Value, schemes: Arg): boolean {
  if (!isUri(address, schemes)) return false
  return urlsplit(str(address), 'netloc') !== '' || isUri(address, ['file'])
}

const defined: Test = {
  acceptsUndefined: true,
  acceptsUnknown: true,
  passesUnknown: true,
  run: (value) => !(value instanceof Undefined),
}

export const ANSIBLE_TESTS: Tests = {
  defined,
  undefined: { ...defined, run: (value) => value instanceof Undefined },
  failed,
  failure: failed,
  success: succeeded,
  succeeded,
  successful: succeeded,
  changed,
  change: changed,
  skipped,
  skip: skipped,
  reachable: result((value) => not(field(value, 'unreachable'))),
  unreachable: result((value) => field(value, 'unreachable')),
  timedout: result((value) => field(value, 'timedout')),
  // A task without async has neither field, and is over.
  started: result((value) => field(value, 'started', true)),
  finished: result((value) => field(value, 'finished', true)),
  match: regexTest('match'),
  search: regexTest('search'),
  regex: regexTest('regex'),
  version,
  version_compare: version,
  subset,
  issubset: subset,
  superset,
  issuperset: superset,
  contains: {
    params: 'value!',
    run: (container, [value = null]) => isIn(value, container),
  },
  all: { run: (value) => asList(value).every((item) => truth(item)) },
  any: { run: (value) => asList(value).some((item) => truth(item)) },
  truthy: { params: 'convert_bool', run: truthy },
  falsy: { params: 'convert_bool', run: (value, args) => !truthy(value, args) },
  vault_encrypted: { run: wasSealed },
  uri: { params: 'schemes', run: (value, [schemes]) => isUri(value, schemes) },
  url: { params: 'schemes', run: (value, [schemes]) => isUrl(value, schemes) },
  urn: { run: (value) => isUri(value, ['urn']) },
  abs: { run: (value) => str(value).startsWith('/') },
  is_abs: { run: (value) => str(value).startsWith('/') },
  directory: path('directory'),
  is_dir: path('directory'),
  file: path('file'),
  is_file: path('file'),
  vaulted_file: path('vaulted_file'),
  link: path('link'),
  is_link: path('link'),
  exists: path('exists'),
  link_exists: path('link_exists'),
  mount: path('mount'),
  is_mount: path('mount'),
  same_file: path('same_file'),
  is_same_file: path('same_file'),
}
