// Vaults and password files open as editors and Windows save them. The vault in data/ was made by
// ansible-vault.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isVault, seal } from '../../../agent/src/engine/vault/envelope.ts'
import { suite } from '../../harness.ts'
import { placesOf } from '../journal/run.ts'
import { command, type LocalTried, runLocal } from '../playbook/local.ts'

const test = suite('engine/vault/saved')
const placeWith = placesOf(test)

const WHOLE = readFileSync(join(import.meta.dirname, 'data/whole.yml'), 'utf8')
const PLAIN = 'greeting: hello from a vault\ncount: 3\n'

type Content = string | Buffer

const crlf = (text: string): string => text.replaceAll('\n', '\r\n')
const utf16 = (text: string): Buffer => Buffer.from(crlf(text), 'utf16le')
const sealed = (content: Content, password = 'secretpass'): string =>
  seal(Buffer.from(content), Buffer.from(password), Buffer.alloc(32, 1), undefined)

/** Ways to save any text file. */
const ENCODINGS: Readonly<Record<string, (text: string) => Content>> = {
  CRLF: crlf,
  CR: (text) => text.replaceAll('\n', '\r'),
  'a BOM': (text) => `\ufeff${crlf(text)}`,
  'UTF-16': (text) => utf16(`\ufeff${text}`),
  'UTF-16 without a BOM': utf16,
  'big-endian UTF-16': (text) => utf16(`\ufeff${text}`).swap16(),
}

/** Edits that also apply to a vault inside a YAML file. */
const EDITS: Readonly<Record<string, (text: string) => string>> = {
  'trailing blanks': (text) => text.replaceAll('\n', ' \t\n'),
  'no final newline': (text) => text.trimEnd(),
  'leading blank lines': (text) => `\n\n${text}`,
  'blank lines between': (text) => text.replaceAll('\n', '\n\n'),
  indentation: (text) => text.replaceAll(/^(?=.)/gm, '    '),
  'upper case': (text) => text.toUpperCase(),
  'spaces after semicolons': (text) => text.replaceAll(';', '; '),
}

const inline = (vault: string, style = '|'): string =>
  `value: !vault ${style}\n${vault.replaceAll(/^(?=.)/gm, '  ')}`

/** The password is in `pw`; the files named in `programs` are executable. */
function run(
  files: Readonly<Record<string, Content>>,
  play: Readonly<Record<string, unknown>>,
  { programs = [], first = [] }: { programs?: string[]; first?: string[] } = {},
): Promise<LocalTried> {
  const prepare = (folder: string): void => {
    for (const [name, content] of Object.entries({ pw: 'secretpass', ...files })) {
      writeFileSync(join(folder, name), content, { mode: programs.includes(name) ? 0o755 : 0o644 })
    }
  }
  const args = [...first, 'pw'].flatMap((name) => ['--vault-password-file', `FOLDER/${name}`])
  return runLocal({ plays: [play], args, prepare, output: 'text' })
}

async function succeeds(running: Promise<LocalTried>): Promise<void> {
  const { exitCode, stdout, stderr } = await running
  assert.equal(exitCode, 0, stdout + stderr)
}

const READS = { vars_files: ['v.yml'], tasks: [{ assert: { that: 'count == 3' } }] }
const READS_VALUE = { vars_files: ['v.yml'], tasks: [{ assert: { that: 'value == plain' } }] }

const USES = {
  vars: { plain: PLAIN },
  vars_files: ['v.yml', 'inline.yml'],
  tasks: [
    { copy: { src: 'v.yml', dest: '{{ folder }}/copied' } },
    { template: { src: 'v.yml', dest: '{{ folder }}/rendered' } },
    { command: 'cat {{ folder }}/copied {{ folder }}/rendered', register: 'both' },
    {
      assert: {
        that: [
          'count == 3',
          'value == plain',
          'both.stdout == (plain ~ plain) | trim',
          "lookup('unvault', 'v.yml') == plain",
          "(folder ~ '/v.yml') is vaulted_file",
        ],
      },
    },
  ],
}

for (const [name, save] of Object.entries({ ...ENCODINGS, ...EDITS })) {
  test(`a vault with ${name} opens as a file, a value and in the command vault`, async () => {
    const value = ENCODINGS[name]?.(inline(WHOLE)) ?? inline(String(save(WHOLE)))
    await succeeds(run({ 'v.yml': save(WHOLE), 'inline.yml': value }, USES))
    const { folder } = placeWith({ pw: 'secretpass' })
    writeFileSync(join(folder, 'v.yml'), save(WHOLE))
    const rest = ['--vault-password-file', join(folder, 'pw'), join(folder, 'v.yml')]
    assert.equal((await command(['vault', 'view', ...rest])).stdout, PLAIN)
    assert.match((await command(['vault', 'encrypt', ...rest])).stderr, /is a vault already/)
  })
}

for (const [name, save] of Object.entries(ENCODINGS)) {
  test(`variables and passwords with ${name} are read, plain or encrypted`, async () => {
    await succeeds(run({ 'v.yml': sealed(save(PLAIN)), pw: save('\nsecretpass \n\n') }, READS))
    const files = { 'v.yml': WHOLE, key: 'k', pw: save(sealed(save('secretpass\n'), 'k')) }
    await succeeds(run(files, READS, { first: ['key'] }))
  })
}

test('an encrypted password keeps its spaces, as in Ansible', async () => {
  const files = { 'v.yml': sealed(PLAIN, ' p '), key: 'k', pw: sealed(' p \r\n', 'k') }
  await succeeds(run(files, READS, { first: ['key'] }))
})

test('a password program may print a BOM and CRLF', async () => {
  const pw = "#!/bin/sh\nprintf '\ufeffsecretpass\\r\\n'\n"
  await succeeds(run({ 'v.yml': WHOLE, pw }, READS, { programs: ['pw'] }))
})

for (const [what, pw, message] of [
  ['holds only the password', 'secretpass\r\n', /is executable but not a program/],
  ['has a BOM before #!', '\ufeff#!/bin/sh\necho secretpass\n', /is executable but not a program/],
  ['has CRLF', '#!/bin/sh\r\necho secretpass\r\n', /has CRLF line ends/],
  ['has CRLF after env', '#!/usr/bin/env sh\r\necho secretpass\r\n', /has CRLF line ends/],
] as const) {
  test(`an executable password file that ${what} is refused, and not shown`, async () => {
    const { exitCode, stderr } = await run({ 'v.yml': WHOLE, pw }, READS, { programs: ['pw'] })
    assert.equal(exitCode, 65)
    assert.match(stderr, message)
    assert.doesNotMatch(stderr, /secretpass/)
  })
}

test('a value whose lines YAML has joined is refused with the fix', async () => {
  for (const vault of [WHOLE, WHOLE.replace('1.1;AES256', '1.2;AES256;lab')]) {
    const { stdout } = await run({ 'v.yml': inline(vault, '>') }, READS_VALUE)
    assert.match(stdout, /its lines are joined/)
  }
})

test('a file that only mentions a vault is not one', () => {
  for (const text of ['', `# note\n${WHOLE}`, inline(WHOLE), `\0\0${WHOLE}`]) {
    assert.equal(isVault(Buffer.from(text)), false)
  }
})

test.run()
