// Goal: a role travels as it was built and signed, or not at all. Method: a small folder there and
// back, and each thing that somebody could send instead.
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mock } from 'node:test'
import { gzipSync } from 'node:zlib'
import {
  buildBundle,
  compareVersions,
  isSignedFor,
  readBundle,
  signBundle,
  unpackBundle,
} from '../../../agent/src/cluster/bundles/bundle.ts'
import { publicKeyOf } from '../../../agent/src/cluster/identity/keys.ts'
import { suite as crypto } from '../../../agent/src/cluster/protocol/crypto/suite.ts'
import { type ClusterError, formatWhere, type Where } from '../../../agent/src/shared/errors.ts'
import { writeTreeDurably } from '../../../agent/src/shared/sys/directory-tree.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/bundles/bundle')

let folder: string
test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'cluster-os-bundle-'))
})
test.after.each(() => rmSync(folder, { recursive: true }))

const ROLE = 'name: motd\nversion: 1.2.3\n'

/** A folder of these files; a name that ends in `*` is a program. */
function roleFolder(files: Record<string, string> = {}, name = 'role'): string {
  const all = { 'role.yml': ROLE, 'site.yml': '- hosts: all\n', ...files }
  for (const [path, text] of Object.entries(all)) {
    const whole = join(folder, name, path.replace('*', ''))
    mkdirSync(join(whole, '..'), { recursive: true })
    writeFileSync(whole, text, { mode: path.endsWith('*') ? 0o755 : 0o644 })
  }
  return join(folder, name)
}

test('a folder comes out of its bundle as it went in', async () => {
  const role = roleFolder({ 'templates/motd.j2': 'hello\n', 'files/look*': '#!/bin/sh\n' })
  const bundle = readBundle(buildBundle(role))
  const out = join(folder, 'out')
  await unpackBundle(bundle, out)
  assert.deepEqual(
    new Set(readdirSync(out, { recursive: true, encoding: 'utf8' })),
    new Set(readdirSync(role, { recursive: true, encoding: 'utf8' })),
  )
  assert.equal(statSync(out).mode & 0o777, 0o700)
  assert.equal(statSync(join(out, 'files/look')).mode & 0o777, 0o755)
  assert.equal(statSync(join(out, 'templates/motd.j2')).mode & 0o777, 0o644)
  assert.deepEqual(bundle.role, {
    name: 'motd',
    version: '1.2.3',
    playbook: 'site.yml',
    scope: 'cluster',
    isStateful: false,
    watch: undefined,
    hasSecret: false,
  })
})

test('equal folders make equal bytes, whatever was written first', () => {
  const one = buildBundle(roleFolder({ b: 'b', 'a/c': 'c', 'a-b': 'x' }, 'one'))
  const other = buildBundle(roleFolder({ 'a-b': 'x', 'a/c': 'c', b: 'b' }, 'other'))
  assert.ok(one.equals(other))
  const changed = buildBundle(roleFolder({ 'a-b': 'x', 'a/c': 'c', 'b*': 'b' }, 'changed'))
  assert.ok(!one.equals(changed))
})

test('what git keeps and older bundles are left out', () => {
  const files = { '.git/config': 'x', 'motd-1.2.2.bundle': 'x' }
  const built = buildBundle(roleFolder(files, 'more'))
  assert.ok(built.equals(buildBundle(roleFolder({}, 'less'))))
})

/** A folder's files, and the expected error. */
const FOLDERS: [what: string, files: Record<string, string>, said: RegExp][] = [
  ['a name with a space', { 'a b': '' }, /cannot have a file "a b"/],
  ['a name that is no ASCII', { 'ä/b': '' }, /cannot have a file "ä/],
  ['a path of 201 characters', { [`${'a'.repeat(99)}/${'b'.repeat(101)}`]: '' }, /cannot have/],
  [
    'no playbook',
    { 'role.yml': `${ROLE}playbook: other.yml\n` },
    /names other.yml, which does not exist/,
  ],
  ['no watch', { 'role.yml': `${ROLE}watch: look\n` }, /names look, which does not exist/],
  ['a watch that cannot run', { 'role.yml': `${ROLE}watch: look\n`, look: '' }, /cannot be run/],
]

for (const [what, files, said] of FOLDERS) {
  test(`a folder with ${what} is refused`, () => {
    assert.throws(() => buildBundle(roleFolder(files)), { code: 'BUNDLE', message: said })
  })
}

test('a folder with more than a bundle may have is refused before it is read', () => {
  const large = roleFolder({ large: '' }, 'large')
  truncateSync(join(large, 'large'), 65 * 2 ** 20)
  assert.throws(() => buildBundle(large), { code: 'BUNDLE', message: /at most 4096 files and 64/ })
  const many = Array.from({ length: 4096 }, (_, at): [string, string] => [`f${at}`, ''])
  const full = roleFolder(Object.fromEntries(many), 'many')
  assert.throws(() => buildBundle(full), { code: 'BUNDLE', message: /at most 4096 files and 64/ })
})

test('links, and a folder without a role file, are refused', () => {
  const role = roleFolder()
  symlinkSync('/etc/passwd', join(role, 'passwd'))
  assert.throws(() => buildBundle(role), {
    code: 'BUNDLE',
    message: /passwd is not a regular file/,
  })
  rmSync(join(role, 'passwd'))
  rmSync(join(role, 'role.yml'))
  assert.throws(() => buildBundle(role), { code: 'BUNDLE', message: /there is no .*role.yml/ })
  assert.throws(() => buildBundle(join(role, 'site.yml')), { message: /is not a folder/ })
})

/** The text of a role file, and the location and message of its error. */
const ROLE_FILES: [text: string, place: string, said: RegExp][] = [
  ['name: Motd\nversion: 1.0.0\n', '1:7', /name begins with a letter/],
  [`name: ${'a'.repeat(33)}\nversion: 1.0.0\n`, '1:7', /name begins/],
  ['name: motd\n', '1:1', /has no version/],
  ['name: motd\nversion: 1.0\n', '2:10', /three numbers/],
  ['name: motd\nversion: 01.0.0\n', '2:10', /three numbers/],
  [`${ROLE}scope: all\n`, '3:8', /scope must be cluster or node/],
  [`${ROLE}stateful: maybe\n`, '3:11', /true or false/],
  [`${ROLE}playbook: ../site.yml\n`, '3:11', /not the path/],
  [`${ROLE}playbook: /etc/site.yml\n`, '3:11', /not the path/],
  [`${ROLE}wach: look\n`, '3:1', /has no wach/],
  [`${ROLE}---\nname: x\n`, '4:1', /second document/],
  ['- motd\n', '1:1', /must be a mapping/],
  [`${ROLE}watch: "x\n`, '3:8', /quote/],
  [`${ROLE}watch: ${'['.repeat(16_000)}`, '3:207', /nesting/],
  [`${ROLE}#${'x'.repeat(16_384)}`, '1:1', /at most 16384 characters/],
]

for (const [text, place, said] of ROLE_FILES) {
  test(`a role file is refused at ${place}: ${JSON.stringify(text.slice(-30))}`, () => {
    const role = roleFolder({ 'role.yml': text })
    assert.throws(
      () => buildBundle(role),
      (error: ClusterError) => {
        assert.equal(error.code, 'BUNDLE')
        assert.match(error.message, said)
        assert.ok(error.hint)
        assert.equal(formatWhere(error.where as Where), `${join(role, 'role.yml')}:${place}`)
        return true
      },
    )
  })
}

test('versions are compared by their numbers', () => {
  const versions = ['1.10.0', '1.9.9', '0.0.1', '2.0.0', '1.9.10']
  assert.deepEqual(versions.toSorted(compareVersions), [
    '0.0.1',
    '1.9.9',
    '1.9.10',
    '1.10.0',
    '2.0.0',
  ])
  assert.equal(compareVersions('1.2.3', '1.2.3'), 0)
})

const SECRET = new Uint8Array(32).fill(1)
const CLUSTER = new Uint8Array(32).fill(2)
const HAND = { secret: SECRET, clusterId: CLUSTER }
const DATE = 1_700_000_000

test('a signature is for one cluster, by whoever was an operator when it was made', () => {
  const bytes = signBundle(buildBundle(roleFolder()), HAND, DATE)
  const bundle = readBundle(bytes)
  const asked: unknown[] = []
  const isOperator = (key: Uint8Array, dateS: number): boolean => {
    asked.push([Buffer.from(key).toString('hex'), dateS])
    return true
  }
  assert.ok(isSignedFor(bundle, CLUSTER, isOperator))
  assert.deepEqual(asked, [[Buffer.from(publicKeyOf(SECRET)).toString('hex'), DATE]])
  assert.ok(!isSignedFor(bundle, CLUSTER, () => false))
  assert.ok(!isSignedFor(bundle, new Uint8Array(32).fill(3), isOperator))
  assert.ok(!isSignedFor(readBundle(buildBundle(roleFolder())), CLUSTER, isOperator))
})

test('a signature is verified once, however often the agent asks', () => {
  const bundle = readBundle(signBundle(buildBundle(roleFolder()), HAND, DATE))
  const verify = mock.method(crypto, 'verify')
  for (const _ of [1, 2, 3]) assert.ok(isSignedFor(bundle, CLUSTER, () => true))
  verify.mock.restore()
  assert.equal(verify.mock.callCount(), 1)
})

test('who signs again takes the place of the first, and the files stay as they are', () => {
  const built = buildBundle(roleFolder())
  const other = { ...HAND, secret: new Uint8Array(32).fill(9) }
  const again = signBundle(signBundle(built, other, DATE - 1), HAND, DATE)
  assert.ok(again.equals(signBundle(built, HAND, DATE)))
})

test('no byte of a signed bundle can be another one', () => {
  const bytes = signBundle(buildBundle(roleFolder()), HAND, DATE)
  for (let at = 0; at < bytes.length; at++) {
    const flipped = Buffer.from(bytes)
    flipped[at] = (flipped[at] ?? 0) ^ 1
    const isTaken = (() => {
      try {
        return isSignedFor(readBundle(flipped), CLUSTER, () => true)
      } catch (error) {
        assert.equal((error as ClusterError).code, 'BUNDLE', `byte ${at}: ${String(error)}`)
        return false
      }
    })()
    assert.ok(!isTaken, `byte ${at}`)
  }
  for (const other of [bytes.subarray(0, -1), Buffer.concat([bytes, Buffer.from('x')])]) {
    assert.throws(() => readBundle(other), { code: 'BUNDLE' })
  }
})

/** A bundle of these packed bytes, as somebody would make who does not use our tools. */
function forged(packed: Buffer, more: Record<string, unknown> = {}): Buffer {
  const sha256 = createHash('sha256').update(packed).digest('hex')
  const plain = { format: 1, name: 'motd', version: '1.2.3', sha256, bytes: packed.length }
  return Buffer.concat([Buffer.from(`${JSON.stringify({ ...plain, ...more })}\n`), packed])
}

/** Its index and contents. */
function container(index: unknown, ...contents: readonly string[]): Buffer {
  return gzipSync(
    `${typeof index === 'string' ? index : JSON.stringify(index)}\n${contents.join('')}`,
  )
}

const SITE = 'site.yml'
const FILES = [
  ['role.yml', 0, ROLE.length],
  [SITE, 0, 1],
]
const path = (name: string): Buffer => container([[name, 0, 0], ...FILES], ROLE, 'x')

const FORGED: [
  what: string,
  packed: () => Buffer,
  said: RegExp,
  header?: Record<string, unknown>,
][] = [
  ['an absolute path', () => path('/etc/passwd'), /cannot have a file/],
  ['a path that leads out', () => path('../x'), /cannot have a file/],
  ['a path that leads out later', () => path('a/../../x'), /cannot have a file/],
  ['a path with a NUL', () => path('a\0b'), /cannot have a file/],
  ['a path of nothing', () => path(''), /cannot have a file/],
  ['a path with two slashes', () => path('a//b'), /cannot have a file/],
  ['a file that is there twice', () => path('role.yml'), /is listed twice/],
  ['files out of order', () => path('z'), /out of order/],
  [
    'a file that is a folder too',
    () => container([['a', 0, 0], ['a/b', 0, 0], ...FILES], ROLE, 'x'),
    /a is a file and a folder/,
  ],
  ['less than its index says', () => container(FILES, ROLE), /not as long/],
  ['more than its index says', () => container(FILES, ROLE, 'xy'), /not as long/],
  ['a size below nothing', () => container([['a', 0, -1], ...FILES], ROLE, 'xy'), /not a list/],
  ['a mode of its own', () => container([['a', 0o4755, 0], ...FILES], ROLE, 'x'), /not a list/],
  ['an index that is none', () => container({ a: 1 }), /not a list/],
  ['an index without an end', () => gzipSync('['), /no index/],
  ['an index of deep lists', () => container('['.repeat(500_000)), /no index/],
  ['bytes that are not packed', () => Buffer.from('hello'), /cannot be unpacked/],
  ['a bomb', () => gzipSync(Buffer.alloc(80 * 2 ** 20)), /at most 4096 files and 64 MiB/],
  [
    'more files than there may be',
    () => container(Array.from({ length: 5000 }, (_, at) => [`f${1e4 + at}`, 0, 0])),
    /at most 4096 files/,
  ],
  [
    'another name than its role',
    () => container(FILES, ROLE, 'x'),
    /its header says/,
    { name: 'x' },
  ],
  ['another format', () => container(FILES, ROLE, 'x'), /format 2/, { format: 2 }],
  ['a field that nobody knows', () => container(FILES, ROLE, 'x'), /not a bundle/, { more: 1 }],
  ['an object for a name', () => path('a'), /not a bundle/, { name: { toString: 1 } }],
  ['a signature that is none', () => path('a'), /not a bundle/, { signature: 'AAAA' }],
  ['a header that is too long', () => path('a'), /not a bundle/, { name: 'a'.repeat(2000) }],
]

for (const [what, packed, said, header] of FORGED) {
  test(`a bundle with ${what} is refused`, () => {
    assert.throws(() => readBundle(forged(packed(), header)), { code: 'BUNDLE', message: said })
  })
}

test('a forged bundle without a mistake is read, so the refusals are for theirs', () => {
  assert.equal(readBundle(forged(path('a'))).role.name, 'motd')
  assert.throws(() => readBundle(Buffer.alloc(0)), { code: 'BUNDLE' })
  assert.throws(() => readBundle(Buffer.from('null\n')), { code: 'BUNDLE' })
})

test('a folder is complete or not there, and no link is followed', async () => {
  const bundle = readBundle(buildBundle(roleFolder()))
  const out = join(folder, 'out')
  // What a process left that was ended in the middle.
  mkdirSync(join(folder, '.out.new'))
  writeFileSync(join(folder, '.out.new', 'half'), '')
  const unwritable = { path: 'role.yml/below', isExecutable: false, content: new Uint8Array() }
  await assert.rejects(writeTreeDurably(out, [...bundle.files, unwritable]))
  assert.equal(existsSync(out), false)
  await unpackBundle(bundle, out)
  assert.deepEqual(readdirSync(out).toSorted(), ['role.yml', 'site.yml'])
  writeFileSync(join(out, 'mark'), '')
  await unpackBundle(bundle, out)
  assert.ok(existsSync(join(out, 'mark')), 'what was complete was written again')
  symlinkSync(join(folder, 'elsewhere'), join(folder, 'link'))
  await assert.rejects(unpackBundle(bundle, join(folder, 'link')), { code: 'BUNDLE' })
})

test.run()
