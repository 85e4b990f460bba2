// Which column of a class list is which: by its heading, or as --columns says.
import { ClusterError } from '../../shared/errors.ts'

/** Headings, in lowercase and with letters only. */
const COLUMNS = {
  login:
    /^(?:user(?:name)?|(?:sis)?login(?:name|id)?|netid|benutzername|anmeldename|nomdutilisateur|nombredeusuario|nomeutente)$/,
  email:
    /^(?:(?:student|adresse|indirizzo)?e?mail(?:address|adresse?)?|(?:adressede)?courriel|(?:direccionde)?correo(?:electronico)?)$/,
  'student number':
    /^(?:idnumm?(?:be|e)r|student(?:number|no|(?:sis)?id)|sisuserid|orgdefinedid|matrikelnummer|numerodidentification|numerodeid|codiceidentificativo)$/,
  'full name': /^(?:(?:full|student)?name|student)$/,
  'first name': /^(?:first(?:name)?|givenname|forename|vorname|prenom|nombre|nome)$/,
  'last name':
    /^(?:last(?:name)?|surname|familyname|nachname|nom(?:defamille)?|apellidos?|cognome)$/,
}
/** A class list may have these headings with other meanings. */
const WITH_IDS = {
  ...COLUMNS,
  uid: /^(?:uid(?:number)?|userid)$/,
  gid: /^(?:gid(?:number)?|groupid)$/,
  group: /^(?:primary)?group(?:name)?$/,
}
export type Column = keyof typeof WITH_IDS
/** The heading that the operator has named for a column. An empty one leaves the column out. */
export type Chosen = ReadonlyMap<Column, string>

const FLAG_WORDS = new Map<string, Column>([
  ['login', 'login'],
  ['email', 'email'],
  ['number', 'student number'],
  ['name', 'full name'],
  ['first', 'first name'],
  ['last', 'last name'],
])

export const lettersOf = (cell: string): string =>
  cell
    .normalize('NFD')
    .toLowerCase()
    .replaceAll(/[^a-z]/g, '')

const keyOf = (cell: string): string =>
  cell
    .normalize('NFD')
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}]/gu, '')

export function chosenColumns(flag = ''): Chosen {
  const pairs = flag.split(',').filter(Boolean)
  return new Map(
    pairs.map((pair) => {
      const [, word = '', heading = ''] = /^\s*(\w+)\s*=(.*)$/s.exec(pair) ?? []
      const column = FLAG_WORDS.get(word.toLowerCase())
      if (column !== undefined) return [column, heading.trim()]
      throw new ClusterError('USAGE', `--columns cannot use "${pair}"`, {
        hint: `write KIND=HEADING,... with the kinds ${[...FLAG_WORDS.keys()].join(', ')}`,
      })
    }),
  )
}

/** For each cell of a row that may be the header. */
export function columnsOf(
  cells: readonly string[],
  chosen: Chosen,
  withIds: boolean,
): (Column | undefined)[] {
  const known = Object.entries(withIds ? WITH_IDS : COLUMNS) as [Column, RegExp][]
  // Beside it, "Student ID" is Canvas' own number.
  const hidden = cells.map(lettersOf).includes('studentsisid') ? 'studentid' : undefined
  return cells.map((cell) => {
    const named = [...chosen].find(([, heading]) => heading && keyOf(heading) === keyOf(cell))
    if (named !== undefined || /[\d@]/.test(cell) || lettersOf(cell) === hidden) return named?.[0]
    return known.find(
      ([column, heading]) => !chosen.has(column) && heading.test(lettersOf(cell)),
    )?.[0]
  })
}
