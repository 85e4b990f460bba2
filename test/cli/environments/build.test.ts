// Builds on this machine: `env build` with channels in folders, and the pip section in a venv.
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { unpackLicences } from '../../../images/packed-licences.ts'
import { ROOT } from '../../../lab/site.ts'
import { readRecipe } from '../../../tasks/environments/commands/recipe.ts'
import { CACHE_HOME } from '../../../tooling/paths.ts'
import { ensurePrograms } from '../../../tooling/programs.ts'
import { suite } from '../../harness.ts'
import { makeChannel } from '../../lab/channel.ts'
import { buildWheel, commitAll, type Files, folderWith, git, project } from './projects.ts'

const test = suite('cli/environments/build', { timeoutMs: 600_000 })

const channels = folderWith({})
const LOCAL = { CONDA_CHANNEL_ALIAS: `file://${channels}` }

const packages = (...names: string[]) =>
  names.map((each) => ({ name: each.split('=')[0] ?? '', version: each.split('=')[1] ?? '1' }))

test.before(async () => {
  await ensurePrograms({ mksquashfs: 'squashfs-tools', '/usr/bin/pip3': 'python3-pip', git: 'git' })
  makeChannel(join(channels, 'conda-forge'), packages('python=3.11', 'python=3.6', 'pip=21.3', 'a'))
  makeChannel(join(channels, 'mine'), packages('tool'))
  makeChannel(join(channels, 'bare'), packages('python=3.11'))
})

/** Builds the first of the files. `read` gives a file of the image. */
function build(files: Files, variables: object = LOCAL, folder = folderWith({})) {
  const file = join(folderWith(files, folder), Object.keys(files)[0] ?? '')
  const out = join(folderWith({}), 'test.env')
  const words = [join(ROOT, 'agent/src/bin/cli.ts'), 'env', 'build', 'test', file, '--out', out]
  const env = { ...process.env, XDG_CACHE_HOME: CACHE_HOME, ...variables }
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { env, encoding: 'utf8' })
  const read = (path: string): string => {
    assert.equal(status, 0, stderr)
    return execFileSync('unsquashfs', ['-cat', out, path], { encoding: 'utf8' })
  }
  return { status, stdout, stderr, out, read, lock: () => read('.cluster-os/lock.txt') }
}

const packagesOf = (lock: string): string[] => lock.match(/[^/]+\/noarch\/[a-z]+/g) ?? []

test("conda-forge completes a file's own channel, and Python brings pip", () => {
  const { lock } = build({ 'e.yml': '{channels: [mine], dependencies: [python=3.11, tool]}' })
  const expected = ['conda-forge/noarch/pip', 'conda-forge/noarch/python', 'mine/noarch/tool']
  assert.deepEqual(packagesOf(lock()), expected)
})

test('a package may name its channel with a platform', () => {
  const { lock } = build({ 'e.yml': 'dependencies: ["mine/noarch::tool", "conda-forge::a"]' })
  assert.deepEqual(packagesOf(lock()), ['conda-forge/noarch/a', 'mine/noarch/tool'])
})

test("a package's record names its channel, and not the builder's cache", () => {
  const { read } = build({ 'e.yml': '{channels: [mine], dependencies: [tool]}' })
  const { url, channel } = JSON.parse(read('conda-meta/tool-1-0.json')) as Record<string, string>
  assert.equal(channel, `file://${channels}/mine`)
  assert.ok(url?.startsWith(`${channel}/noarch/tool-1-0.`), url)
})

test('a file builds from its own channel without conda-forge, and without pip', () => {
  const text = `{channels: [${channels}/bare], dependencies: [python]}`
  const { lock, stdout } = build(
    { 'e.yml': text },
    { CONDA_CHANNEL_ALIAS: `file://${channels}/no` },
  )
  assert.deepEqual(packagesOf(lock()), ['bare/noarch/python'])
  assert.match(stdout, /pip is left out.*\n.*without conda-forge/)
})

test('a release lists the packages of a packed environment, with their licence texts', async () => {
  const { out } = build({ 'e.yml': 'dependencies: [a]' })
  const texts = folderWith({})
  const { packages: listed } = await unpackLicences(out, texts)
  assert.deepEqual(
    listed.map(({ purl }) => purl),
    ['pkg:conda/a@1?build=0&subdir=noarch'],
  )
  assert.equal(readFileSync(join(texts, 'test/a-1-0/LICENSE'), 'utf8'), 'The licence of a\n')
})

const FAILURES: readonly (readonly [dependencies: string, message: RegExp])[] = [
  [
    'python, a=1=h2466b09_7, vc=14.3',
    /2 not found in conda-forge for linux-.*--from-history`. Missing: a=1=h2466b09_7, vc=14.3$/m,
  ],
  ['a=2, python=3.11', /1 not found .* loosen .* Missing: a=2$/m],
  ['python=3.6, python=3.11', /searched conda-forge. Loosen the pins that conflict/],
  ['"a[colour=red]", "python=3..1"', /misspelled: "a\[colour=red\]" .*"python=3..1"/],
  ['python=3.6, {pip: [tqdm]}', /needs Python 3.7 or later, not 3.6/],
]

for (const [dependencies, message] of FAILURES) {
  test(`fails with the cause, before any download: ${dependencies}`, () => {
    const { status, stdout, stderr } = build({ 'e.yml': `dependencies: [${dependencies}]` })
    assert.match(stderr, message)
    assert.deepEqual([status, stdout.includes('downloading')], [1, false])
  })
}

const INSTALL = `import json, sys
from pathlib import Path
from controller.pip_section import PipSection
prefix, cache = map(Path, sys.argv[1:])
section = PipSection(json.load(sys.stdin), ["c/noarch/python-3.11.0-0.conda", "c/noarch/pip-20.3-0.conda"])
print(*(f"# pip {line}" for line in section.install(prefix, prefix, cache)), sep="\\n")`

/** Installs a file's pip section into a venv of this machine's Python, which has no pip. */
function installPip(file: string) {
  const prefix = folderWith({})
  execFileSync('/usr/bin/python3', ['-m', 'venv', '--without-pip', prefix])
  const input = JSON.stringify(readRecipe(file, { replacements: [], cuda: '', note: () => {} }))
  const words = ['-Bc', INSTALL, prefix, join(CACHE_HOME, 'cluster-os/environments')]
  const options = {
    cwd: join(ROOT, 'tasks/environments'),
    env: { ...process.env, PYTHONPATH: '../lib' },
    input,
    encoding: 'utf8',
  } as const
  const output = execFileSync('/usr/bin/python3', words, { ...options, stdio: 'pipe' })
  return {
    lock: output.split('\n').filter((line) => line.startsWith('# pip ')),
    python: (code: string): string =>
      execFileSync(join(prefix, 'bin/python'), ['-Ic', code], { encoding: 'utf8' }).trim(),
  }
}

test('git, folder and wheel requirements are installed, and their lock repeats that', () => {
  const repository = folderWith(project('remote', 'N = 1'))
  const commit = commitAll(repository)
  const lines = ['--no-index', '-f wheels', '-e tool/[more]', `git+file://${repository}#egg=remote`]
  const folder = folderWith({
    'requirements.txt': [...lines, 'single-1.0-py3-none-any.whl'].join('\n'),
  })
  folderWith(project('tool', 'N = 2', ['linked; extra == "more"']), join(folder, 'tool'))
  buildWheel(project('linked', 'N = 3'), join(folder, 'wheels'))
  buildWheel(project('single', 'N = 4'), folder)
  const code = 'import remote, tool, linked, single; print(remote.N, tool.N, linked.N, single.N)'
  const first = installPip(join(folder, 'requirements.txt'))
  assert.equal(first.python(code), '1 2 3 4')
  assert.deepEqual(
    first.lock.map((line) => line.slice(6).replace(/--hash=sha256:[0-9a-f]{64}$/, 'HASH')),
    [
      '--no-index',
      '-f ./wheels HASH',
      './single-1.0-py3-none-any.whl HASH',
      './tool HASH',
      'linked==1.0 HASH',
      `remote @ git+file://${repository}@${commit}`,
    ],
  )
  commitAll(folderWith({ 'remote.py': 'N = 5' }, repository))
  const head = ['@EXPLICIT', `c/noarch/python-3.11.0-0.conda#${'0'.repeat(64)}`]
  const lock = join(folderWith({ lock: [...head, ...first.lock].join('\n') }, folder), 'lock')
  const second = installPip(lock)
  assert.deepEqual([second.python(code), second.lock], ['1 2 3 4', first.lock])
  folderWith({ 'tool/tool.py': 'N = 6' }, folder)
  assert.throws(() => installPip(lock), /\.\/tool has changed/)
})

test("a project that fails to build is named, with its program's error", () => {
  const files = { ...project('tool', ''), 'backend.py': 'raise OSError("no CUDA_HOME")' }
  const folder = folderWith({ 'requirements.txt': './tool' })
  folderWith(files, join(folder, 'tool'))
  assert.throws(
    () => installPip(join(folder, 'requirements.txt')),
    /Failure: pip: \S+tool: OSError: no CUDA_HOME/,
  )
})

test.campaign('an old pip from conda-forge stays, and its pip list is installed', async () => {
  const text = 'dependencies: [python=3.8, pip=20.3, {pip: [tqdm==4.66.5]}]'
  const { lock, read, out } = build({ 'e.yml': text }, {})
  assert.match(lock(), /\/pip-20\.3.*# pip tqdm==4.66.5 --hash=sha256:/s)
  assert.match(read('lib/python3.8/site-packages/tqdm-4.66.5.dist-info/METADATA'), /^Name: tqdm/m)
  const texts = folderWith({})
  const { packages: listed } = await unpackLicences(out, texts)
  assert.ok(listed.some(({ purl }) => purl === 'pkg:pypi/tqdm@4.66.5'))
  assert.match(readFileSync(join(texts, 'test/tqdm-4.66.5/LICENCE'), 'utf8'), /Mozilla Public/)
})

test.campaign('a requirements.txt builds, with a checkout that takes its version from git', () => {
  const folder = folderWith({
    'tool.py': '',
    'pyproject.toml': `[build-system]
requires = ["setuptools", "setuptools-scm"]
[project]
name = "tool"
dynamic = ["version"]
dependencies = ["tqdm"]
[tool.setuptools_scm]`,
  })
  commitAll(folder)
  git(folder, 'tag', 'v1.2')
  const { lock, read } = build({ 'requirements.txt': '-e .\n' }, {}, folder)
  assert.match(lock(), /\/pip-.*# pip \. --hash=sha256:.*# pip tqdm==/s)
  assert.match(read('lib/python3.12/site-packages/tool-1.2.dist-info/METADATA'), /^Version: 1.2$/m)
})

test.run()
