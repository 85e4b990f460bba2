// Reads a class list as spreadsheets and learning platforms save it: docs/operate/users.md.
import { parse } from 'csv-parse/sync'
import { EMAIL, FULL_NAME, LOGIN_NAME, STUDENT_NUMBER } from '../../cluster/config/users.ts'
import { ClusterError } from '../../shared/errors.ts'
import { hasRawBytes, textLines } from '../../shared/text/encoding.ts'
import { inCodePage } from './code-page.ts'
import { type Chosen, type Column, chosenColumns, columnsOf, lettersOf } from './list-columns.ts'

export interface Person {
  readonly line: number
  readonly name: string
  readonly comment: string
  readonly email: string
  /** The student number, or empty. */
  readonly number: string
  /** Of an old cluster. They are read only on request, and are empty otherwise. */
  readonly ids: { readonly uid: string; readonly gid: string; readonly group: string }
  /** The list gives no login name. */
  readonly isDerived: boolean
}

export type Problem = readonly [line: number, message: string]

export interface ClassList {
  readonly people: readonly Person[]
  readonly problems: readonly Problem[]
  /** How the file was read. */
  readonly notes: readonly string[]
  /** The code page of a file that is not Unicode. Its names may be read wrongly. */
  readonly encoding?: string | undefined
}

/** The flags of the same names. */
export interface ListFlags {
  /** Goes before a login name that starts with a digit. */
  readonly prefix?: string
  readonly keepIds?: boolean
  readonly columns?: string
  readonly encoding?: string
}

interface Row {
  readonly line: number
  readonly cells: readonly string[]
}

const IDENTIFYING: readonly Column[] = ['login', 'email', 'student number']
const MAX_TITLE_ROWS = 50
const MAX_IGNORED = 20
const MAX_ROWS = 5000
const MAX_CELLS = 500_000
/** What spreadsheets put into a cell that has no value, or below the last row. */
const NOT_A_LOGIN = /^(?:total|sum|count|null|none|nan|true|false)$/
const TOTALS = /^(?:(?:grand|sub)?totals?|sum|count|average|(?:gesamt)?summe|gesamt|anzahl|somme)$/
/** Below this, the sum of the student numbers may be the next student's number. */
const MIN_SUM = 1000
/** With an exponent, a decimal point, thousands, or too wide for its cell. */
const DAMAGED_NUMBER =
  /^(?:\d(?:[.,]\d+)?e\+?\d{1,2}|\d+[.,]0+|\d{1,3}(?:[.,'’ ]\d{3})+(?:[.,]0+)?|#+)$/i
/** What is left of a letter that an encoding lacks. */
const UNREADABLE = /[\ufffd\u0080-\u009f]|\p{L}\?|\?[\p{L}?]/u
/** The first cell of the rows that Canvas and Google Classroom put below the header. */
const OF_PLATFORM = /^(?:Points Possible|Points|Date)$/

const cleaned = (cell: string): string =>
  cell
    .replaceAll(/[\u200b\u200e\u200f\ufeff]/g, '')
    .replaceAll(/[^\S\n]+/g, ' ')
    .trim()
    .normalize()
    .replace(/^="(.*)"$/, '$1')

/** The rows that are not empty, and the line at which broken quotes end the reading. */
function rowsOf(text: string, delimiter: string): { rows: Row[]; brokenAt?: number } {
  const rows: Row[] = []
  let line = 1
  const take = (record: string[], { lines }: { lines: number }): null => {
    const cells = record.map(cleaned)
    // The parser keeps an opening quote that it has given up on, with the rows after it.
    if (record.some((cell) => /^"[^"]*\n/.test(cell))) throw new Error('an open quote')
    if (cells.some(Boolean)) rows.push({ line, cells })
    line = lines + 1
    return null
  }
  try {
    const relaxed = { relax_column_count: true, relax_quotes: true, trim: true }
    parse(text, { delimiter, ...relaxed, on_record: take })
    return { rows }
  } catch {
    return { rows, brokenAt: line }
  }
}

const hasAddress = (cell: string): boolean => cell.includes('@')

/** For a list with no known heading. Its header is made up, and has the line 0. */
function addressTableOf(read: ReturnType<typeof rowsOf>) {
  const first = read.rows.findIndex(({ cells }) => cells.some(hasAddress))
  const rows = read.rows.slice(first)
  const cells = rows.flatMap((row) => [...row.cells.entries()])
  const addresses = cells.filter(([, cell]) => hasAddress(cell))
  const [place, ...others] = new Set(addresses.map(([at]) => at))
  const isSplit = addresses.some(([, cell]) => !/[,;\s]/.test(cell))
  if (place === undefined || others.length > 0 || !isSplit || first > MAX_TITLE_ROWS) return []
  const length = Math.max(...rows.map((row) => row.cells.length))
  const columns = Array.from({ length }, (_, at): Column | undefined =>
    at === place ? 'email' : undefined,
  )
  const notes = [
    `no heading is known: only the addresses in column ${place + 1} are read`,
    ...read.rows.slice(0, first).map(({ line }) => `line ${line} is skipped: it has no address`),
  ]
  const header: Row = { line: 0, cells: [] }
  return [{ ...read, rows, header, columns, notes }]
}

/** The header is the row with the most known headings, by whichever delimiter gives the most. */
function tableOf(text: string, file: string, chosen: Chosen, withIds: boolean) {
  const readings = [',', ';', '\t'].map((delimiter) => rowsOf(text, delimiter))
  const named = [...chosen].filter(([, heading]) => heading !== '')
  const candidates = readings.flatMap((read) =>
    read.rows.slice(0, MAX_TITLE_ROWS).flatMap((header) => {
      const columns = columnsOf(header.cells, chosen, withIds)
      const isHeader =
        IDENTIFYING.some((column) => columns.includes(column)) &&
        named.every(([column]) => columns.includes(column))
      const used = columns.flatMap((column, at) =>
        column ? [`${column} from "${header.cells[at]}"`] : [],
      )
      const notes = [`line ${header.line} is the header: ${used.join(', ')}`]
      const ignored = header.cells.filter((cell, at) => cell !== '' && !columns[at])
      const more = ignored.length > MAX_IGNORED ? ` and ${ignored.length - MAX_IGNORED} more` : ''
      if (ignored.length > 0)
        notes.push(`ignored columns: ${ignored.slice(0, MAX_IGNORED).join(', ')}${more}`)
      return isHeader ? [{ ...read, header, columns, notes, known: used.length }] : []
    }),
  )
  if (candidates.length === 0 && named.length > 0) {
    const headings = named.map(([, heading]) => `"${heading}"`).join(' and ')
    throw new ClusterError('USAGE', `${file} has no header with ${headings}`, {
      hint: 'check --columns; the header also needs a column of login names, addresses or numbers',
    })
  }
  const best =
    candidates.toSorted((a, b) => b.known - a.known)[0] ?? readings.flatMap(addressTableOf)[0]
  if (best !== undefined) return best
  throw new ClusterError('USAGE', `${file} has no column of login names, addresses or numbers`, {
    hint: 'it needs a header with Username, Email or Student number, and commas, semicolons or tabs between the cells; name another heading with --columns login=HEADING',
  })
}

/** A person, or what is wrong with the row. */
function personOf(
  line: number,
  cell: (of: Column) => string,
  prefix: string,
  numberCell: string,
): Person | string {
  const number = cell('student number').replace(/^'|^-$/, '')
  if (DAMAGED_NUMBER.test(number)) {
    return `cell ${numberCell}, "${number}", is a formatted number; export the list again, and keep that column as text`
  }
  if (number !== '' && !STUDENT_NUMBER.test(number)) {
    return `cell ${numberCell}, "${number}", is not a student number; to leave them out, add --columns number=`
  }
  const given = IDENTIFYING.map(cell).find(Boolean)
  if (given === undefined) return 'it has no login name, e-mail address or student number'
  const email = (cell('email') || (given.includes('@') ? given : '')).toLowerCase()
  if (email !== '' && !EMAIL.test(email)) return `"${email}" is not an e-mail address`
  const word = given.includes('@')
    ? given.normalize('NFD').replaceAll(/[+@].*|[\p{M}'’]/gu, '')
    : given.replace(/^'(?=\d)/, '')
  if (/^(?:\d+[.,' ][\d.,' ]*|\d(?:[.,]\d+)?e\+?\d{1,2})$/i.test(given)) {
    return `"${given}" is a formatted number; format the column as text`
  }
  const name = word.toLowerCase().replace(/^(?=\d)/, prefix)
  if (!LOGIN_NAME.test(name) || NOT_A_LOGIN.test(name)) {
    return `"${name}" cannot be a login name; give one of up to 32 of a-z, 0-9, dot, dash and underscore in a column Username`
  }
  const [first, last, full] = [cell('first name'), cell('last name'), cell('full name')]
  // Beside a column of first names, "Name" may be the last name.
  const parts =
    full !== '' && (first === '' || ` ${full} `.includes(` ${first} `))
      ? [full]
      : [first, last || full]
  const comment = parts.join(' ').trim()
  if (!FULL_NAME.test(comment))
    return 'the name must be one line of up to 200 characters, without a colon'
  const isDerived = cell('login') === '' || given.includes('@')
  const ids = { uid: cell('uid'), gid: cell('gid'), group: cell('group') }
  return { line, name, comment, email, number, ids, isDerived }
}

/** By its label, or by its number. `sum`: of the numbers of the people above it. */
function isTotals(cells: readonly string[], number: number, sum: number): boolean {
  const isSum = number === sum && sum >= MIN_SUM
  return number > 0 && (isSum || TOTALS.test(lettersOf(cells.join(''))))
}

/** As a spreadsheet names it. A cell with several lines shifts the rows below it. */
const cellName = (at: number, line: number): string =>
  `${at < 26 ? '' : String.fromCodePoint(64 + Math.floor(at / 26))}${String.fromCodePoint(65 + (at % 26))}${line}`

function* duplicates(people: readonly Person[], numberAt: number): Generator<Problem> {
  const [seen, numbers] = [new Map<string, number>(), new Map<string, number>()]
  for (const { line, name, email, number } of people) {
    const twice = [email, name].find((each) => each !== '' && seen.has(each))
    const other = number === '' ? undefined : numbers.get(number)
    if (twice !== undefined) yield [line, `${twice} is also on line ${seen.get(twice)}`]
    else if (other !== undefined) {
      const cells = [other, line].map((each) => cellName(numberAt, each)).join(' and ')
      yield [line, `two people have the student number ${number}, in the cells ${cells}`]
    } else {
      seen.set(name, line).set(email, line)
      numbers.set(number, line)
    }
  }
}

function plainText(decoded: string, file: string): string {
  if (decoded.includes('\0')) {
    throw new ClusterError('USAGE', `${file} is not a text file`, { hint: 'save it as CSV' })
  }
  const lines = textLines(decoded.trimEnd())
  if (lines.length > MAX_ROWS || decoded.split(/[,;\t]/).length > MAX_CELLS) {
    throw new ClusterError('USAGE', `${file} has over ${MAX_ROWS} lines or ${MAX_CELLS} cells`, {
      hint: 'delete the rows and columns that are not needed',
    })
  }
  return lines.join('\n')
}

/** `decoded`: as `decodeText` gives it. */
export function readClassList(decoded: string, file: string, flags: ListFlags = {}): ClassList {
  const plain = plainText(decoded, file)
  const { text, encoding } = hasRawBytes(plain)
    ? inCodePage(plain, flags.encoding)
    : { text: plain, encoding: undefined }
  const { rows, header, columns, brokenAt, notes } = tableOf(
    text,
    file,
    chosenColumns(flags.columns),
    flags.keepIds === true,
  )
  const problems: Problem[] = brokenAt === undefined ? [] : [[brokenAt, 'its quotes do not match']]
  const twice = columns.find((column, at) => column && columns.indexOf(column) < at)
  if (twice) {
    const message = `two columns give the ${twice}; choose one with --columns`
    return { people: [], notes, problems: [[header.line, message]] }
  }
  const isCanvas = header.cells.map(lettersOf).includes('sisloginid')
  const isBrightspace = header.cells.map(lettersOf).includes('endoflineindicator')
  const numberAt = columns.indexOf('student number')
  const people: Person[] = []
  let sum = 0
  for (const { line, cells } of rows.filter((row) => String(row.cells) !== String(header.cells))) {
    const cell = (column: Column): string => {
      const own = cells[columns.indexOf(column)] ?? ''
      if (isBrightspace) return own.replace(/^#/, '')
      return isCanvas && column === 'full name' ? own.replace(/^([^,]+), ([^,]+)$/, '$2 $1') : own
    }
    const fullName = cell('full name') || `${cell('first name')} ${cell('last name')}`.trim()
    const isOfPlatform =
      (isCanvas && fullName === 'Test Student') ||
      (!IDENTIFYING.some(cell) && (OF_PLATFORM.test(cells[0] ?? '') || (isCanvas && !fullName)))
    const person = cells.slice(columns.length).some(Boolean)
      ? 'it has more cells than the header'
      : personOf(line, cell, flags.prefix ?? 's', cellName(numberAt, line))
    const number = Number(cell('login')) || Number(cell('student number')) || 0
    if (line < header.line) {
      // Sorting a sheet with its header puts people there.
      const isFull = columns.every((column, at) => !column || cells[at])
      if (typeof person !== 'string' && isFull) problems.push([line, 'it is above the header'])
    } else if (isOfPlatform)
      notes.push(`line ${line} is skipped: the learning platform has added it`)
    else if (typeof person === 'string') problems.push([line, person])
    else if (person.email === '' && isTotals(cells, number, people.length > 1 ? sum : 0)) {
      problems.push([line, 'it is a row of totals; delete it'])
    } else if (UNREADABLE.test(person.comment)) {
      problems.push([line, `"${person.comment}" is garbled; export the list again, as CSV UTF-8`])
    } else {
      people.push(person)
      sum += number
    }
  }
  if (people.length + problems.length === 0)
    problems.push([header.line, 'nobody is listed below it'])
  return { people, notes, encoding, problems: [...problems, ...duplicates(people, numberAt)] }
}
