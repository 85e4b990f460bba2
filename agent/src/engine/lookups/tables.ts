// Lookups in files that hold many values: csvfile, ini and properties. Not here: finding the file.

import { ClusterError, type Position } from '../../shared/errors.ts'
import { decodeAs } from '../../shared/text/codecs.ts'
import { type ConfigSections, parseConfig } from '../../shared/text/config-parser.ts'
import { refuseRawBytes } from '../../shared/text/encoding.ts'
import { boundText, spend } from '../../shared/value/budget.ts'
import { str, typeError } from '../../shared/value/python.ts'
import type { Value } from '../../shared/value/value.ts'
import { warn } from '../../shared/warnings.ts'
import type { Lookup, LookupCall } from './lookup.ts'

/** `key file=a.csv col=2`: words of a term that name an option win over those of the call. */
function readTerm(term: Value, call: LookupCall, names: readonly string[]) {
  const options = new Map(call.options)
  const words: string[] = []
  for (const word of str(term).split(/\s+/)) {
    const [, name = '', value = ''] = /^(\w+)=(.*)$/s.exec(word) ?? []
    if (names.includes(name)) options.set(name, value)
    else if (word !== '') words.push(word)
  }
  const text = (name: string, otherwise: string): string => {
    const value = options.get(name)
    return value === undefined || value === null ? otherwise : str(value)
  }
  return { key: words.join(' '), options, text }
}

function read(call: LookupCall, name: string, encoding: string): string {
  const path = call.guarded(name, call.need(name, 'files'))
  if (/^utf-?8$/i.test(encoding)) return call.sources.readText(path)
  return decodeAs(call.sources.readBytes(path), encoding)
}

/** Rows of a CSV text, with quotes that may hold separators and line ends. */
function readCsv(text: string, separator: string): string[][] {
  const rows: string[][] = []
  let row: string[] = []
  let cell = ''
  let isQuoted = false
  const endRow = (): void => {
    if (row.length > 0 || cell !== '') rows.push([...row, cell])
    row = []
    cell = ''
  }
  for (let index = 0; index < text.length; index += 1) {
    const mark = text[index] as string
    if (isQuoted) {
      if (mark !== '"') cell += mark
      else if (text[index + 1] === '"') cell += text[(index += 1)]
      else isQuoted = false
    } else if (mark === '"' && cell === '') isQuoted = true
    else if (mark === separator) {
      row.push(cell)
      cell = ''
    } else if (mark === '\n' || mark === '\r') endRow()
    else cell += mark
  }
  endRow()
  return rows
}

export const CSV_OPTIONS = ['file', 'delimiter', 'col', 'keycol', 'default', 'encoding']

function csvfile(call: LookupCall): Value {
  return call.terms.flatMap((term): Value[] => {
    const { key, text, options } = readTerm(term, call, CSV_OPTIONS)
    if (key === '') throw typeError('csvfile needs the value of the first column')
    const given = text('delimiter', 'TAB')
    const separator = ['TAB', 't', '\\t'].includes(given) ? '\t' : given
    const file = text('file', 'ansible.csv')
    const rows = readCsv(read(call, file, text('encoding', 'utf-8')), separator)
    if (
      rows.length > 0 &&
      rows.every((cells) => cells.length === 1 && /[,;\t]/.test(cells[0] ?? ''))
    ) {
      warn(`no line of ${file} has the delimiter ${JSON.stringify(separator)}`, call.at)
    }
    const row = rows.find((cells) => cells.at(Number(text('keycol', '0'))) === key)
    const found = row?.at(Number(text('col', '1')))
    refuseRawBytes(found ?? '', () => call.at)
    const value = found ?? options.get('default')
    return value === undefined ? [] : [value]
  })
}

export const INI_OPTIONS =
  'type file section re default encoding case_sensitive allow_no_value allow_none interpolation'.split(
    ' ',
  )

function ini(call: LookupCall): Value {
  return call.terms.flatMap((term): Value[] => {
    const { key, text, options } = readTerm(term, call, INI_OPTIONS)
    const isOn = (option: string, otherwise = 'false'): boolean =>
      /^(?:true|yes|1|on)$/i.test(text(option, otherwise))
    const isCaseKept = isOn('case_sensitive')
    const isProperties = text('type', 'ini') === 'properties'
    const file = text('file', 'ansible.ini')
    const content = read(call, file, text('encoding', 'utf-8'))
    const name = isProperties ? 'java_properties' : text('section', 'global')
    const sections = parseConfig(content, file, {
      firstSection: isProperties ? name : '',
      isCaseKept,
    })
    if (!isOn('allow_no_value') && !isOn('allow_none')) refuseBare(sections, call.at)
    const section = sections.get(name)
    const otherwise: Value = options.get('default') ?? ''
    const written = new Map([...(section ?? [])].map(([entry, { value }]) => [entry, value]))
    const all = isOn('interpolation', 'true') ? interpolated(written, isCaseKept) : written
    if (isOn('re')) return matching(all, key)
    if (section === undefined) return [otherwise]
    const found = all.get(isCaseKept ? key : key.toLowerCase())
    return [found === undefined ? otherwise : found]
  })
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
  let pattern: RegExp
  try {
    pattern = new RegExp(`^(?:${key})`)
  } catch (cause) {
    throw new ClusterError('TEMPLATE_TYPE', `'${key}' is not a valid regular expression`, { cause })
  }
  return [...section].flatMap(([name, value]) => (pattern.test(name) ? [value] : []))
}

export const TABLE_LOOKUPS = { csvfile, ini } satisfies Record<string, Lookup>
