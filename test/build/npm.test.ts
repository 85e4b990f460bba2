// Goal: the tarball holds the bundle and no sources, and the lock file suits other platforms. An
// installation in a clean container is in test/lab/release/operate.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  copyFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { writeDeb } from '../../agent/deb.ts'
import { suite } from '../harness.ts'

const test = suite('build/npm')

const root = resolve(import.meta.dirname, '../..')
const folder = mkdtempSync(join(tmpdir(), 'cluster-os-npm-'))
test.after(() => rmSync(folder, { recursive: true }))

const run = (cwd: string, program: string, ...words: string[]): string =>
  execFileSync(program, words, { cwd, encoding: 'utf8', stdio: 'pipe' })

test("the tarball builds a node's package, and has no sources or tests", () => {
  const [{ files }] = JSON.parse(run(root, 'npm', 'pack', '--dry-run', '--json')) as [
    { files: { path: string }[] },
  ]
  const paths = files.map(({ path }) => path)
  for (const path of ['dist/cluster-os.mjs', 'dist/cluster-os-package.mjs', 'playbooks/site.yml']) {
    assert.ok(paths.includes(path), path)
  }
  const installed = join(folder, 'installed')
  for (const path of paths) cpSync(join(root, path), join(installed, path))
  symlinkSync(join(root, 'node_modules'), join(installed, 'node_modules'))
  const built = run(installed, process.execPath, 'dist/cluster-os-package.mjs', 'amd64', folder)
  assert.match(built, /_amd64\.deb \d+ MiB/)
  assert.deepEqual(
    paths.filter((path) => /\.(?:ts|deb)$|^(?:test|lab)\//.test(path)),
    [],
  )
})

test('no package that must be installed is for one platform only', () => {
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, { os?: unknown; cpu?: unknown; optional?: boolean }>
  }
  const bound = Object.entries(packages).filter(([, { os, cpu }]) => (os ?? cpu) !== undefined)
  assert.ok(bound.length > 0)
  assert.deepEqual(
    bound.filter(([, { optional }]) => optional !== true),
    [],
  )
})

test('dpkg reads a package that was written without it, long paths too', () => {
  const long = `usr/${'a'.repeat(70)}/${'b'.repeat(60)}`
  for (const path of ['DEBIAN', long]) mkdirSync(join(folder, 'stage', path), { recursive: true })
  writeFileSync(join(folder, 'stage/DEBIAN/control'), 'Package: x\nVersion: 1\nArchitecture: all\n')
  copyFileSync(join(root, 'LICENSE'), join(folder, 'stage', long, 'file'))
  writeDeb(join(folder, 'stage'), join(folder, 'x.deb'), 1_800_000_000)
  assert.equal(run(folder, 'dpkg-deb', '-f', 'x.deb', 'Package'), 'x\n')
  assert.match(run(folder, 'dpkg-deb', '-c', 'x.deb'), /^-rw\S+ root\/root .*b\/file\n$/m)
  run(folder, 'dpkg-deb', '-x', 'x.deb', 'out')
  assert.deepEqual(
    readFileSync(join(folder, 'out', long, 'file')),
    readFileSync(join(root, 'LICENSE')),
  )
})

test.run()
