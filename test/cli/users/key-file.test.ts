// Goal: a public key is read as OpenSSH and PuTTYgen save it, and a private one is never shown.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { keysIn } from '../../../agent/src/cli/users/key-file.ts'
import { suite } from '../../harness.ts'
import { at, done, WITH, withHome } from '../operator.ts'

const test = suite('cli/users/key-file')
withHome(test)

const BLOB = 'AAAAC3NzaC1lZDI1NTE5AAAAIAcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcH'
const KEY = `ssh-ed25519 ${BLOB}`
const BODY = `${BLOB.slice(0, 64)}\n${BLOB.slice(64)}`
const block = (headers: string, body = BODY): string =>
  `---- BEGIN SSH2 PUBLIC KEY ----\n${headers}${body}\n---- END SSH2 PUBLIC KEY ----\n`

function read(content: string | Buffer): string[] {
  writeFileSync(at('key.pub'), content)
  return keysIn(at('key.pub'))
}

test('a block of RFC 4716 becomes a line with its comment', () => {
  const saved = block('Comment: "eddsa-key-1"\n')
  for (const [content, line] of [
    [saved, `${KEY} eddsa-key-1`],
    [saved.replaceAll('\n', ' \r\n'), `${KEY} eddsa-key-1`],
    [Buffer.from(`\ufeff${saved}`, 'utf16le'), `${KEY} eddsa-key-1`],
    [block(''), KEY],
    [block('Subject: me\ncomment: a long \\\none\n'), `${KEY} a long one`],
    [Buffer.from(block('Comment: "Zoë"\n'), 'latin1'), `${KEY} Zo?`],
    [`ssh-ed25519\u00a0${BLOB}\tme`, `${KEY} me`],
  ] as const)
    assert.deepEqual(read(content), [line])
  assert.deepEqual(read(`# two forms\n${KEY} a\n${block('')}${block('')}`), [`${KEY} a`, KEY, KEY])
})

test('a block that lacks a line is refused, and so is the private key of PuTTY', () => {
  assert.throws(() => read(block('', BLOB.slice(0, 64))), /is damaged/)
  const secret = `PuTTY-User-Key-File-3: ssh-ed25519\nPublic-Lines: 2\n${BODY}\n`
  assert.throws(() => read(secret), { message: /is a private key$/, hint: /Save public key/ })
})

test("a seed takes PuTTY's file", async () => {
  read(block(''))
  await done(`seed create putty -o HOME/putty.yml --ssh-key HOME/key.pub ${WITH}`)
  assert.ok(readFileSync(at('putty.yml'), 'utf8').includes(KEY))
})

test.run()
