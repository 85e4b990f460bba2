// The files that people give to `cluster-os env`.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readPacked } from '../../../agent/src/cli/image/packed.ts'
import type { ClusterError } from '../../../agent/src/shared/errors.ts'
import { builtInRecipe } from '../../../tasks/environments/commands/built-in.ts'
import { hasCredentials, readRecipe } from '../../../tasks/environments/commands/recipe.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/environments/recipe')

const EXAMPLES = join(import.meta.dirname, '../../../examples/environments')
const HASH = 'ab'.repeat(32)
const folder = mkdtempSync(join(tmpdir(), 'cluster-os-recipe-'))
process.on('exit', () => rmSync(folder, { recursive: true }))

function written(text: string, name = 'environment.yml'): string {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

const read = (file: string, ...replacements: [string, string][]) =>
  readRecipe(file, { replacements, cuda: '', note: () => undefined })

test('an exported file is read with its pins, selectors, variables and requirements', () => {
  written('# tools\r\nrich==13.7.0 \\\r\n  --hash=sha256:00  # why\r\n', 'requirements.txt')
  const text = `\uFEFFname: science
channels: [defaults, conda-forge, nodefaults]
dependencies:
  - python=3.10
  - numpy >=1.26  # a comment
  - defaults::mkl
  - sel(win): pywin32
  - sel(linux): gxx
  - pip:
      - --extra-index-url https://example.org/simple
      - -r requirements.txt
variables: {THREADS: 1.10}
prefix: /opt/conda/envs/science
`
  assert.deepEqual(read(written(text)), {
    channels: ['conda-forge'],
    specs: ['python=3.10', 'numpy >=1.26', 'conda-forge::mkl', 'gxx'],
    explicit: [],
    pip: ['--extra-index-url https://example.org/simple', 'rich==13.7.0    --hash=sha256:00'],
    variables: { THREADS: '1.10' },
    cuda: '',
  })
})

test("the Open-CE example keeps its channel, or takes a mirror's", () => {
  const file = join(EXAMPLES, 'open-ce.yml')
  assert.match(read(file).channels.join(), /^https:.*\/open-ce\/1.11.0,conda-forge$/)
  const local = `file://${folder}`
  assert.deepEqual(read(file, ['https:', local], ['defaults', local]).channels, [local])
})

test('a lock is taken as it is, with its pip lines', () => {
  const line = `conda-forge/linux-64/zlib-1.3.1-h1_2.conda#${HASH}`
  const text = `# platform: linux-64\r\n@EXPLICIT\r\n${line}\r\n# pip a @ https://x/a.whl#sha256=${HASH}\n`
  const { explicit, pip } = read(written(text))
  assert.deepEqual([explicit, pip], [[line], [`a @ https://x/a.whl --hash=sha256:${HASH}`]])
})

const MISTAKES: readonly (readonly [text: string, line: number, message: RegExp])[] = [
  [
    'builder_version: ">=9"\nimported_envs:\n{% if x %}\n',
    2,
    /what Open-CE builds.*open-ce build env/,
  ],
  ['packages:\n  - feedstock : pytorch  #[ppc64le]\n', 2, /what Open-CE builds/],
  [
    'channels: [file:/nowhere/condabuild]\ndependencies: [a]\n',
    1,
    /not on this machine.*--channel/,
  ],
  ['name: a\ndependencie: [a]\n', 2, /did you mean dependencies/],
  ['dependencies:\n  - pip: [a]\n', 2, /no conda packages/],
  ['dependencies:\n  - python\n  - pip:\n    - -e .\n', 4, /is not .* pyproject.toml/],
  ['dependencies: ["numpy=>=1.20"]', 1, /"numpy=>=1.20" is not a valid conda package.*>=/],
  ['dependencies: ["numpy>1<2"]', 1, /put a comma/],
  ['dependencies:\n- numpy, scipy', 2, /one package on each line/],
  ['dependencies:\n- git+https://x/a', 2, /move it into a list under "- pip:"/],
  ['dependencies:\n- python=3.11\n  - tqdm\n', 2, /"- tqdm" is indented deeper/],
  ['dependencies:\n- python\n- pip:\n  - a\n    - b\n', 4, /"- b" is indented deeper/],
  ['dependencies:\n- python\n- sel(linux64): tqdm\n', 3, /unknown selector.*sel\(linux\)/],
  ['dependencies:\n  - python\n  - pip: [-r missing.txt]\n', 3, /missing.txt does not exist/],
  ['dependencies:\n  - python: 3.12\n', 2, /is not a dependency/],
  ['dependencies: [a]\nvariables: {"A;B": c}\n', 2, /not a valid variable name/],
  ['@EXPLICIT\nhttps://x/noarch/a-1-0.conda\n', 2, /has no hash/],
  ['numpy==2.0\nscipy\n', 1, /not a conda environment/],
  ['', 1, /not a conda environment/],
]

for (const [text, line, message] of MISTAKES) {
  test(`is refused at its line: ${JSON.stringify(text)}`, () => {
    assert.throws(
      () => read(written(text)),
      (error: ClusterError) => {
        assert.match(`${error.message} ${error.hint}`, message)
        assert.deepEqual(
          [error.code, (error.where as { line: number }).line],
          ['ENVIRONMENT', line],
        )
        return true
      },
    )
  })
}

const isSecret = (channel: string): boolean =>
  hasCredentials(read(written(`channels: ["${channel}"]\ndependencies: [a]\n`)))

test('passwords and tokens in addresses are noticed', () => {
  const channels = ['https://me:word@x/c', 'https://x/t/token/c', 'https://x/c']
  assert.deepEqual(channels.map(isSecret), [true, true, false])
})

function withNotes(text: string, ...replacements: [string, string][]) {
  const notes: string[] = []
  const note = (line: string): void => void notes.push(line)
  return { ...readRecipe(written(text), { replacements, cuda: '', note }), notes: notes.join('\n') }
}

test('a file keeps the recipe of the first release, and so its version', () => {
  const text = `channels: [mine, nodefaults]
variables: {A: b}
dependencies: [python=3.11, "a[build=x*]", {pip: [-f /shared/wheels, "b[c]>=1; os_name=='posix'"]}]`
  assert.equal(
    JSON.stringify(read(written(text))),
    '{"channels":["mine"],"specs":["python=3.11","a[build=x*]"],"explicit":[],' +
      `"pip":["-f /shared/wheels","b[c]>=1; os_name=='posix'"],"variables":{"A":"b"},"cuda":""}`,
  )
})

const CHANNELS: readonly (readonly [listed: string, searched: string, ...[string, string][]])[] = [
  ['', 'conda-forge'],
  ['bioconda', 'bioconda conda-forge'],
  ['bioconda, nodefaults', 'bioconda'],
  ['conda-forge, bioconda', 'conda-forge bioconda'],
  ['https://mirror/conda-forge/', 'https://mirror/conda-forge/'],
  ['bioconda', 'bioconda https://mirror/main', ['defaults', 'https://mirror/main']],
  ['conda-forge', 'https://mirror/c', ['conda-forge', 'https://mirror/c']],
]

for (const [listed, searched, ...replacements] of CHANNELS) {
  test(`the channels [${listed}] become ${searched}`, () => {
    const { channels } = withNotes(`{channels: [${listed}], dependencies: [a]}`, ...replacements)
    assert.equal(channels.join(' '), searched)
  })
}

const notesOf = (channel: string): string =>
  withNotes(`{channels: ["${channel}"], dependencies: [a]}`).notes

test("Anaconda's channels get a note on their terms, under each of their names", () => {
  const names = ['defaults', 'anaconda', 'main', 'r', 'https://repo.anaconda.com/pkgs/main']
  for (const name of names) assert.match(notesOf(name), /terms of their own.*--channel/)
  assert.doesNotMatch(notesOf('rapidsai'), /terms/)
})

test('valid spellings of conda packages are passed on', () => {
  const specs = [
    'conda-forge/linux-64::python=3.11',
    'numpy >= 1.2, <2',
    'numpy (>=1.2)',
    'numpy=1.2|1.3',
    'blas=*=*mkl',
    '_openmp_mutex=4.5=2_gnu',
    "numpy[version='>=1']",
    'https://x/c/linux-64/a-1-0.conda',
  ]
  assert.deepEqual(withNotes(JSON.stringify({ dependencies: specs })).specs, specs)
})

test('extras of a conda package are dropped with a note', () => {
  const { specs, notes } = withNotes('dependencies: ["dask[complete]>=2024", "defaults/noarch::a"]')
  assert.deepEqual(specs, ['dask>=2024', 'conda-forge/noarch::a'])
  assert.match(notes, /dask\[complete\]>=2024 is read as dask>=2024/)
})

test('keys that resemble name are ignored', () => {
  const { notes } = withNotes('name: a\nnote: b\ndate: 2020-01-01\ndependencies: [a]')
  assert.match(notes, /"note" is ignored.*\n.*"date" is ignored/)
})

test('one message lists all mistakes, each with its line and its fix', () => {
  const text = 'dependencies:\n- numpy=>1\n- pip:\n  - --no-deps\n  - ./absent\n'
  assert.throws(
    () => read(written(text)),
    /3 entries.*\n.*yml:2:3: "numpy=>1".*\n.*write.*\n.*yml:4:5: .*--no-deps.*\n.*\n.*yml:5:5: .*absent/,
  )
})

test('a list from conda list --export has conda and pip packages', () => {
  const text =
    '# $ conda create --name <env> --file <this file>\npython=3.11.4=h1_0\na=1.0=pypi_0\n'
  const { specs, pip } = read(written(text, 'requirements.txt'))
  assert.deepEqual([specs, pip], [['python=3.11.4=h1_0'], ['a==1.0']])
})

test('a packed file that is cut off is refused', async () => {
  await assert.rejects(readPacked(written('hsqs....')), /is truncated/)
  assert.equal(await readPacked(written('name: a')), undefined)
})

test('the lock of science has every package that its file asks for, and names no host', () => {
  const { specs, explicit } = builtInRecipe('science')
  for (const line of explicit) assert.match(line, /^conda-forge\/[\w-]+\/[^/]+#[0-9a-f]{64}$/)
  for (const name of specs.map((spec) => spec.split('=')[0])) {
    assert.match(explicit.join(), new RegExp(`/${name}-\\d`))
  }
})

test.run()
