// Lookups in files that hold many values: csvfile, ini and properties.

import { parse } from 'csv-parse/sync'
import { ClusterError, type Position } from '../../shared/errors.ts'
import { decodeAs } from '../../shared/text/codecs.ts'
import { type ConfigSections, parseConfig } from '../../shared/text/config-parser.ts'
import { refuseRawBytes } from '../../shared/text/encoding.ts'
import { boundText, spend } from '../../shared/value/budget.ts'
import { str, typeError } from '../../shared/value/python.ts'
import type { Value } from '../../shared/value/value.ts'
import { warn } from '../../shared/warnings.ts'
import { namedIn, termWords, unnamedIn } from '../template/lookups/terms.ts'
import type { Options } from '../template/runtime/options.ts'
import { isMatch } from '../template/runtime/regex.ts'
import type { Lookup, LookupCall } from './lookup.ts'

/** A default that is a list gives its items. */
function defaultOf(options: Options, otherwise: Value[]): Value[] {
  const value = options.value('default')
  if (value === undefined) return otherwise
  return Array.isArray(value) ? value : [value]
}

function read(call: LookupCall, name: string, options: Options): string {
  const encoding = options.text('encoding') ?? 'utf-8'
  const path = call.guarded(name, call.need(name, 'files'))
  if (/^utf-?8$/i.test(encoding)) return call.sources.readText(path)
  return decodeAs(call.sources.readBytes(path), encoding)
}

/** As lenient as Python's csv module. */
const readCsv = (text: string, delimiter: string): string[][] =>
  parse(text, {
    delimiter,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_column_count: true,
    relax_quotes: true,
    skip_empty_lines: true,
  })

export const CSV_OPTIONS = ['file', 'delimiter', 'col', 'keycol', 'default', 'encoding']

/** `key file=a.csv col=2`: options in a term override those of the call, for later terms too. */
function csvfile(call: LookupCall): Value {
  let { options } = call
  if (call.terms.length === 0) return csvValue(call, '', options)
  return call.terms.flatMap((term): Value[] => {
    const words = termWords(str(term))
    options = options.with(namedIn(words))
    return csvValue(call, unnamedIn(words), options)
  })
}

function csvValue(call: LookupCall, key: string, options: Options): Value[] {
  if (key === '') throw typeError('csvfile needs the value of the first column')
  const given = options.text('delimiter') ?? 'TAB'
  const separator = ['TAB', '\\t'].includes(given) ? '\t' : given
  if (separator.length !== 1) throw options.refusal('delimiter', 'use one character, or TAB')
  const [keyColumn, column] = [options.integer('keycol') ?? 0, options.integer('col') ?? 1]
  const file = options.text('file') ?? 'ansible.csv'
  const rows = readCsv(read(call, file, options), separator)
  if (
    rows.length > 0 &&
    rows.every((cells) => cells.length === 1 && /[,;\t]/.test(cells[0] ?? ''))
  ) {
    warn(`no line of ${file} has the delimiter ${JSON.stringify(separator)}`, call.at)
  }
  const cell = (cells: readonly string[], index: number): string => {
    const found = cells.at(index)
    if (found === undefined) throw typeError(`a line of ${file} has no column ${index}`)
    return found
  }
  const row = rows.find((cells) => cell(cells, keyColumn) === key)
  if (row === undefined) return defaultOf(options, [])
  const found = cell(row, column)
  refuseRawBytes(found, () => call.at)
  return [found]
}

export const INI_OPTIONS =
  'type file section re default encoding case_sensitive allow_no_value allow_none interpolation'.split(
    ' ',
  )

/** `key section=my part file=a.ini`: a value runs up to the next `name=`, and keeps its quotes. */
function ini(call: LookupCall): Value {
  let { options } = call
  return call.terms.flatMap((term): Value[] => {
    const [key = '', ...pairs] = ` ${str(term).trim()}`.split(/\s+(?=\w+=)/)
    if (key === '') throw typeError('ini needs a key, before its options')
    options = options.with(
      pairs.map((pair) => {
        const cut = pair.indexOf('=')
        return [pair.slice(0, cut), pair.slice(cut + 1)] as const
      }),
    )
    return iniValues(call, key.trim(), options)
  })
}

function iniValues(call: LookupCall, key: string, options: Options): Value[] {
  const isCaseKept = options.flag('case_sensitive', false)
  const isProperties = options.choice('type', ['ini', 'properties']) === 'properties'
  const file = options.text('file') ?? 'ansible.ini'
  const name = isProperties ? 'java_properties' : (options.text('section') ?? 'global')
  const sections = parseConfig(read(call, file, options), file, {
    firstSection: isProperties ? name : '',
    isCaseKept,
    onDuplicate: (entry, { line }) => {
      throw typeError(`${file} has '${entry}' a second time in its section, on line ${line}`)
    },
  })
  if (!options.flag('allow_no_value', options.flag('allow_none', false))) {
    refuseBare(sections, call.at)
  }
  const section = sections.get(name)
  if (section === undefined) throw typeError(`${file} has no section '${name}'`)
  const written = new Map([...section].map(([entry, { value }]) => [entry, value]))
  const all = options.flag('interpolation', true) ? interpolated(written, isCaseKept) : written
  if (options.flag('re', false)) return matching(all, key)
  const found = all.get(isCaseKept ? key : key.toLowerCase())
  if (found === undefined) return defaultOf(options, [''])
  return found === null ? [] : [found]
}

type IniSection = ReadonlyMap<string, string | null>

/** As deep as configparser follows references. */
const INTERPOLATION_DEPTH = 10

/** `%(name)s` is another entry and `%%` is `%`. What configparser would refuse stays as written. */
function interpolated(section: IniSection, isCaseKept: boolean): IniSection {
  const expand = (text: string, depth: number): string =>
    text.replaceAll(/%%|%\(([^)]+)\)s/g, (written, name: string | undefined) => {
      if (name === undefined) return '%'
      spend()
      const other = section.get(isCaseKept ? name : name.toLowerCase())
      const isKnown = typeof other === 'string' && depth < INTERPOLATION_DEPTH
      return isKnown ? boundText(expand(other, depth + 1)) : written
    })
  return new Map([...section].map(([name, value]) => [name, value && expand(value, 0)]))
}

function refuseBare(sections: ConfigSections, where: Position): void {
  for (const section of sections.values()) {
    for (const [name, { value }] of section) {
      if (value !== null) continue
      throw new ClusterError('TEMPLATE_TYPE', `the line ${JSON.stringify(name)} has no value`, {
        where,
        hint: 'add allow_no_value=true if that is intended',
      })
    }
  }
}

function matching(section: IniSection, key: string): Value[] {
  const found = [...section].filter(([name]) => isMatch(key, name, { anchor: 'start' }))
  return found.map(([, value]) => value)
}

export const TABLE_LOOKUPS = { csvfile, ini } satisfies Record<string, Lookup>
