// The role tools: its packages, its status line, and the users' cache folders.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { SERVICE_PACKAGES } from '../../../lab/image.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/tools')

const ROLE = resolve(import.meta.dirname, '../../../tasks/tools')
const DAY_S = 86_400
const top = fs.mkdtempSync(join(tmpdir(), 'cluster-os-tools-'))

test.after(() => fs.rmSync(top, { recursive: true }))

/** Runs Python with the role's modules, and `root` as a path. */
function python(root: string, code: string): string {
  const start =
    'from controller import caches, environment; import pathlib, sys; root = pathlib.Path(sys.argv[1])'
  const options = {
    cwd: ROLE,
    env: { ...process.env, PYTHONPATH: '../lib' },
    encoding: 'utf8',
  } as const
  return execFileSync('/usr/bin/python3', ['-Bc', `${start}\n${code}`, root], options).trim()
}

function write(path: string, text = ''): void {
  fs.mkdirSync(resolve(path, '..'), { recursive: true })
  fs.writeFileSync(path, text)
}

test('the images have every package of the role, so it needs no archive', () => {
  const listed = fs.readFileSync(join(ROLE, 'vars.yml'), 'utf8').match(/(?<=^ {2}- ).*/gm) ?? []
  assert.match(listed.join(), /gfortran/)
  assert.deepEqual(
    listed.filter((name) => !SERVICE_PACKAGES.includes(name)),
    [],
  )
})

test('status says what waits and why, until the environment is there', () => {
  const root = join(top, 'status')
  const paths = 'environment.REPORT = environment.SERVICE = root'
  const published = () =>
    python(root, `${paths}; from controller.service import Tools; print(Tools().values(None))`)
  assert.match(published(), /compilers work; conda.* wait for the role environments/)
  write(root, JSON.stringify({ tools: { failed: true, note: 'no route' } }))
  assert.match(published(), /role\.tools \(no route\); without internet, add it as a packed file/)
  write(root, JSON.stringify({ tools: { failed: true, note: 'no route', prefix: '/older' } }))
  assert.equal(published(), '{}')
})

test('a cache folder is private, is made once, and goes with its user', () => {
  const root = join(top, 'users')
  const sync = (users: string) => python(root, `caches.sync(root, ${users})`)
  // Only root can give a folder away.
  const uid = process.getuid?.() || 20_001
  assert.equal(sync(`{"ann": ${uid}}`), 'create the cache of ann')
  const made = fs.statSync(join(root, 'ann'))
  assert.deepEqual([made.uid, made.mode & 0o777], [uid, 0o700])
  assert.equal(sync(`{"ann": ${uid}}`), '')
  if (process.getuid?.() === 0) {
    assert.match(sync(`{"ann": ${uid + 1}}`), /^delete the cache of ann\ncreate/)
  }
  sync('{}')
  assert.deepEqual(fs.readdirSync(root), [])
})

test('a cache is deleted as a whole after 14 unused days, and no link is followed', () => {
  const root = join(top, 'clean')
  const files = ['ann/pip/old', 'ann/conda/old', 'ann/conda/read', '../elsewhere/file']
  for (const file of files) write(join(root, file))
  fs.symlinkSync(join(top, 'elsewhere'), join(root, 'ann/link'))
  const now = Date.now() / 1000
  fs.utimesSync(join(root, 'ann/conda/read'), now + 10 * DAY_S, now)
  const leftAfter = (days: number): boolean[] => {
    python(root, `caches.clean(root, ${now + days * DAY_S})`)
    return files.map((file) => fs.existsSync(join(root, file)))
  }
  assert.deepEqual(leftAfter(13), [true, true, true, true])
  assert.deepEqual(leftAfter(15), [false, true, true, true])
  assert.deepEqual(leftAfter(25), [false, false, false, true])
})

test.run()
