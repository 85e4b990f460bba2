import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { readClassList } from '../../../agent/src/cli/users/class-list.ts'
import { decodeText } from '../../../agent/src/shared/text/encoding.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/users/class-list')

const fixture = (name: string) =>
  readFileSync(new URL(`../../fixtures/class-lists/${name}.csv`, import.meta.url), 'utf8')
const read = (content: string | Buffer) =>
  readClassList(decodeText(Buffer.from(content), 'list'), 'list', 's')

function people(content: string | Buffer): string[] {
  const list = read(content)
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

test('a name that Windows-1252 garbles is refused', () => {
  const { problems } = read(Buffer.from('Login,Name\nlk,\xa3ukasz', 'latin1'))
  assert.match(String(problems), /^2,.*save the file as CSV UTF-8/)
})

test('duplicates and ambiguous rows are named with their line', () => {
  for (const [text, problem] of [
    ['Email,Note\na@x.org,"two\nlines"\n\nA@y.org,', /^5,a is also on line 2$/],
    ['Login,Email\na,a@x.org\nb,a@x.org', /^3,a@x.org is also on line 2$/],
    ['Student number\n2.02E+07', /^2,.*formatted number/],
    ['Student number\n2E7', /^2,.*formatted number/],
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
    ['Email,E-mail\na@x.org,b@x.org', /^1,two columns give the email$/],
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
