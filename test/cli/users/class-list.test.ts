import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { type ListFlags, readClassList } from '../../../agent/src/cli/users/class-list.ts'
import { encodeAs } from '../../../agent/src/shared/text/codecs.ts'
import { decodeText } from '../../../agent/src/shared/text/encoding.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/users/class-list')

const fixture = (name: string) =>
  readFileSync(new URL(`../../fixtures/class-lists/${name}.csv`, import.meta.url), 'utf8')
const read = (content: string | Buffer, flags: ListFlags = {}) =>
  readClassList(decodeText(Buffer.from(content), 'list'), 'list', flags)

function people(content: string | Buffer, flags: ListFlags = {}): string[] {
  const list = read(content, flags)
  assert.deepEqual(list.problems, [])
  return list.people.map(({ name, comment }) => `${name}: ${comment}`)
}

test("Moodle's list reads the same however a spreadsheet saves it", () => {
  const text = fixture('moodle')
  for (const content of [
    text,
    `\ufeffsep=;\r\nPhysics, autumn;;;;\r\n;;;;\r\n${text.replaceAll(',', ';').replaceAll('\n', '\r\n\r\n')}`,
    `Email,teacher@example.edu\n${text}${text.split('\n')[0]}`,
    text.replace(/.*/, (header) => header.toUpperCase()).replaceAll('\n', '\r'),
    Buffer.from(`\ufeff${text.replaceAll(',', '\t')}`, 'utf16le'),
    Buffer.from(text.replace('Š', '\x8a'), 'latin1'),
  ]) {
    assert.deepEqual(people(content), [
      'jane.doe: Jane Doe',
      'zoe.simek: Zoë Šimek',
      "s00231236: Sam O'Neil",
    ])
  }
})

test("Canvas' own rows are skipped", () => {
  assert.deepEqual(people(fixture('canvas')), ['jdoe: Jane Doe', 'rick.roe: Rick Roe'])
})

test('beside first names, a column Name has the last names', () => {
  assert.deepEqual(people('Name;Vorname;Benutzername\nJansen;Jan;jj'), ['jj: Jan Jansen'])
})

test('French and Spanish headings are read', () => {
  for (const header of [
    "Prénom;Nom;Numéro d'identification;Adresse de courriel",
    'Nombre;Apellido(s);Número de ID;Dirección de correo',
  ]) {
    assert.deepEqual(people(`${header}\nAna;Paz;1;ap@x.org\nLi;Sum;2;`), [
      'ap: Ana Paz',
      's2: Li Sum',
    ])
  }
})

test('without a known heading, the only column of addresses is read', () => {
  for (const text of [
    'a@x.org\nb@x.org',
    'Doe, Ann;a@x.org\nRoe, Bob;b@x.org',
    'Fysiikka\nNimi,Sähköposti\nAnn,a@x.org\nBob,b@x.org',
  ]) {
    assert.deepEqual(people(text), ['a: ', 'b: '])
  }
  assert.match(String(read('Ann,\nBob,b@x.org').notes), /line 1 is skipped/)
  assert.throws(() => read('a@x.org,tutor@x.org\nb@x.org,tutor@x.org'), /no column of login names/)
})

test("the platforms' exports give the name, the address and the site's number", () => {
  for (const text of [
    'OrgDefinedId,Username,Last Name,First Name,Email,End-of-Line Indicator\n#007,#al,Lee,Ann,al@x.org,#',
    'Student Name,Student ID,Student SIS ID,Email\nAnn Lee,71,007,al@x.org',
    'LastName,FirstName,ID,SIS User ID,SIS Login ID\n  Points Possible,,,,\nLee,Ann,71,007,al@x.org\nStudent,Test,73,,5f1c',
    '"Last Name","First Name","Username","Student ID","Last Access"\n"Lee","Ann","al@x.org","007",""',
    'Last Name,First Name,Email Address,Student ID,Quiz\nDate,,,,1-Oct-26\nPoints,,,,100\nLee,Ann,al@x.org,007,90',
    'Vorname,Nachname,ID-Nummer,E-Mail-Adresse\nAnn,Lee,007,al@x.org',
    'Nome,Cognome,"Codice identificativo",Username,"Indirizzo email"\nAnn,Lee,007,al,al@x.org',
  ]) {
    assert.deepEqual(people(text), ['al: Ann Lee'])
    assert.partialDeepStrictEqual(read(text).people, [{ email: 'al@x.org', number: '007' }])
  }
})

test('--columns names a heading, chooses among two, or leaves a column out', () => {
  const text = 'Имя;Логин 1;Email;E-mail;Student ID\nАнна;ann;a@x.org;b@x.org;2E+11'
  const columns = 'name=имя, login=Логин 1,email=Email,number='
  assert.match(
    String(read(text.replace(';E-mail', ';Mail'), { columns: 'number=' }).problems),
    /--columns/,
  )
  assert.deepEqual(people(text.replace(';E-mail', ';Mail'), { columns }), ['ann: Анна'])
  assert.throws(() => read(text, { columns: 'login=Kennung' }), /no header with "Kennung"/)
  assert.throws(() => read(text, { columns: 'shoe=Email' }), /cannot use "shoe=Email"/)
})

const listOf = (names: string): string =>
  `Name;Email\n${names
    .split(',')
    .map((name, at) => `${name};u${at}@example.edu\n`)
    .join('')}`

test('a list in a code page gives the same names as in UTF-8, and --encoding decides', () => {
  for (const [encoding, names] of [
    ['cp1252', 'José Núñez,María García'],
    ['cp1252', 'Niccolò Così'],
    ['cp1252', 'Seán Ó Briain'],
    ['cp1252', 'Søren Ærø,Åsa Öberg'],
    ['cp1250', 'Jiří Dvořák,Zdeněk Čech'],
    ['cp1250', 'Łukasz Wójcik,Paweł Żak'],
    ['cp1251', 'Анна Иванова'],
    ['cp1254', 'Ayşe Yılmaz'],
    ['cp850', 'Björn Jäger,René Léger'],
    ['shift_jis', '山田 花子,佐藤 太郎,鈴木 さくら'],
    ['cp949', '김민준,이서연'],
  ] as const) {
    assert.deepEqual(people(encodeAs(listOf(names), encoding)), people(listOf(names)))
  }
  const pasted = Buffer.concat([encodeAs(listOf('Jürgen'), 'cp1252'), Buffer.from('Zoë;z@x.org')])
  assert.deepEqual(people(pasted), ['u0: Jürgen', 'z: Zoë'])
  const mac = encodeAs(listOf('Zoë'), 'macroman')
  assert.deepEqual(people(mac, { encoding: 'macroman' }), ['u0: Zoë'])
  assert.throws(() => read(mac, { encoding: 'runes' }), /the encoding runes is not known/)
})

test('duplicates and ambiguous rows are named with their line', () => {
  for (const [text, problem] of [
    ['Email,Note\na@x.org,"two\nlines"\n\nA@y.org,', /^5,a is also on line 2$/],
    ['Login,Email\na,a@x.org\nb,a@x.org', /^3,a@x.org is also on line 2$/],
    ['Student number\n2.02E+07', /^2,.*formatted number/],
    ['Student number\n2E7', /^2,.*formatted number/],
    ...['2.02312E+11', '20231235.0', '"20,231,237"', '####'].map(
      (number) => [`Login,ID number\na,${number}`, /^2,cell B2, .* is a formatted number/] as const,
    ),
    ['Login,ID number\na,see above', /^2,cell B2, .* is not a student number/],
    ['Login,ID number\na,7\nb,\nc,\nd,7', /^5,two people .* 7, in the cells B2 and B5$/],
    ['Login,Name\na,?ukasz', /^2,.*is garbled/],
    ['Name,Login\nDoe, Jane,jd', /^2,it has more cells/],
    ['Name,Login\nJane Doe,', /^2,it has no login name/],
    ['Login,Email\na,a@x', /^2,.*not an e-mail address/],
    ['Login,Mark\na,1\nTotal,1', /^3,"total" cannot be a login name/],
    ['Name,ID number\nAnn,11\nBob,12\nTotal,23', /^4,it is a row of totals/],
    ['Note,Name,ID number\n,Ann,11\nAnzahl:,,1', /^3,it is a row of totals/],
    ['Name,ID number\nAnn,20231\nBob,20232\nYhteensä,40463', /^4,it is a row of totals/],
    ['a@x\nb@x.org', /^1,.*not an e-mail address/],
    ['a@x.org\nb.x.org', /^2,.*not an e-mail address/],
    ['Login\n$(id)', /^2,.*cannot be a login name/],
    ['Login,Name\na,x:0', /^2,the name must be/],
    ['Login,Note\na,\nb,"open\nc,', /^3,its quotes do not match$/],
    ['Login,Note\na,"open\nb,"next"\nc,', /^2,its quotes do not match$/],
    ['Email,E-mail\na@x.org,b@x.org', /^1,two columns give the email;/],
    ['Ann,ann\nName,Login\nZoe,zoe', /^1,it is above the header$/],
    ['Login', /^1,nobody is listed/],
  ] as const) {
    assert.match(String(read(text).problems), problem)
  }
})

test('a file that is not a class list, or is too long, is refused', () => {
  assert.throws(() => read('PK\x03\x04\0\0\0'), /not a text file/)
  assert.throws(() => read('Jane,Doe'), /no column of login names/)
  assert.throws(() => read(`Login\n${'a\n'.repeat(5000)}`), /over 5000 lines/)
})

test.run()
