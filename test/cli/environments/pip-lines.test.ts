// requirements.txt, and pip's lines in any environment file.
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { symlinkSync, truncateSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import type { ClusterError } from '../../../agent/src/shared/errors.ts'
import { readRecipe } from '../../../tasks/environments/commands/recipe.ts'
import { suite } from '../../harness.ts'
import { commitAll, folderWith, git } from './projects.ts'

const test = suite('cli/environments/pip-lines')

const WHEEL = 'wheels/a-1-py3-none-any.whl'
const FILES = {
  'setup.py': '',
  'sub/my tool/pyproject.toml': '',
  [WHEEL]: 'zip',
  'wheels/x.md': '',
}

function read(text: string | Buffer, folder = folderWith(FILES)) {
  const file = join(folderWith({ 'requirements.txt': text }, folder), 'requirements.txt')
  return readRecipe(file, { replacements: [], cuda: '', note: () => undefined })
}

test('a requirements.txt gets Python from conda-forge, also as Windows saves it', () => {
  const text = '# name: tools\r\n--pre\r\nrich [jupyter] (>=13, <15)  # why\r\nb ; os_name == "nt"'
  const { channels, specs, pip } = read(Buffer.from(`\uFEFF${text}`, 'utf16le'))
  assert.deepEqual([channels, specs], [['conda-forge'], ['python=3.12']])
  assert.deepEqual(pip, ['--pre', 'rich [jupyter] (>=13, <15)', 'b ; os_name == "nt"'])
})

const GIT = [
  ['git+https://x/a@v1', 'git+https://x/a@v1'],
  ['a[b]@git+https://x/a', 'a[b] @ git+https://x/a'],
  ['-e git+https://x/a.git@main#egg=a', 'git+https://x/a.git@main'],
  ['git+https://x/a#egg=a[b]&subdirectory=c', 'a[b] @ git+https://x/a#subdirectory=c'],
] as const

for (const [line, passed] of GIT) {
  test(`a git requirement reaches the builder: ${line}`, () => {
    assert.deepEqual(read(line).pip, [passed])
  })
}

const LOCAL = [
  ['.', 'folder .'],
  ['-e .[dev,test]', 'folder . [dev,test]'],
  ['sub/my tool', 'folder ./sub/my tool'],
  ['--editable=".\\sub\\my tool"', 'folder ./sub/my tool'],
  [
    'tool[a] @ file:sub/my%20tool ; os_name == "posix"',
    'folder ./sub/my tool [a] os_name == "posix"',
  ],
  [WHEEL, `file ./${WHEEL}`],
  ['-f ./wheels', 'links ./wheels'],
  ['--find-links=wheels', 'links ./wheels'],
] as const

for (const [line, expected] of LOCAL) {
  test(`a local requirement travels in the recipe: ${line}`, () => {
    const { pip, local = [] } = read(line)
    const shown = local.map(({ kind, path, extras, marker }) => [kind, path, extras, marker])
    assert.equal(shown.flat().filter(Boolean).join(' '), expected)
    assert.deepEqual(pip, ['--recipe-format=2'])
  })
}

test('a wheel is pinned by its own hash, and a folder of wheels holds nothing else', () => {
  const [wheel, links] = read(`${WHEEL}\n-f wheels`).local ?? []
  assert.equal(wheel?.sha256, createHash('sha256').update('zip').digest('hex'))
  assert.deepEqual(links?.files, wheel.files)
})

test('the content of a folder decides its recipe, and its place and times do not', () => {
  const [first, second] = [folderWith(FILES), folderWith(FILES)]
  utimesSync(join(second, 'setup.py'), 0, 0)
  assert.deepEqual(read('.', first), read('.', second))
  folderWith({ 'setup.py': '# changed' }, second)
  assert.notEqual(read('.', first).local?.[0]?.sha256, read('.', second).local?.[0]?.sha256)
})

test('ignored files, secrets, environments and links to the outside stay behind', () => {
  const behind = ['data/big', '.env', 'old.env', 'venv/pyvenv.cfg', 'a/__pycache__/b.pyc']
  const folder = folderWith({ 'setup.py': '', '.gitignore': 'data/' })
  commitAll(folder)
  git(folder, 'tag', 'v1.2')
  folderWith(Object.fromEntries([...behind, 'a/new.py'].map((path) => [path, 'x'])), folder)
  symlinkSync('../setup.py', join(folder, 'a/inside'))
  symlinkSync(join(folderWith({ key: 'x' }), 'key'), join(folder, 'outside'))
  const { files, tag } = read('.', folder).local?.[0] ?? assert.fail('no local files')
  assert.deepEqual(
    files.map((file) => ('link' in file ? `${file.path} -> ${file.link}` : file.path)),
    ['.gitignore', 'a/inside -> ../setup.py', 'a/new.py', 'requirements.txt', 'setup.py'],
  )
  assert.equal(tag, 'v1.2')
})

test('local files above the limit are refused, naming the largest', () => {
  const folder = folderWith({ 'setup.py': '', 'data/scan.h5': '' })
  truncateSync(join(folder, 'data/scan.h5'), 65 * 2 ** 20)
  assert.throws(() => read('.', folder), /limit of 64 MiB \(data\/scan.h5 has/)
})

const MISTAKES: readonly (readonly [line: string, message: RegExp])[] = [
  ['-c pins.txt', /option -c is not supported.*write the versions/],
  ['--no-deps', /option --no-deps is not supported/],
  ['a --no-build-isolation', /option --no-build-isolation is not supported.*build a wheel/],
  ['-U tqdm', /option -U is not supported.*remove the option/],
  ['-r https://example.org/r.txt', /download the file/],
  ['-r requirements.txt', /includes itself/],
  ['git+ssh://git@x/a', /git\+ssh addresses are not supported.*git\+https/],
  ['hg+https://x/a', /not supported.*name its folder/],
  ['sub/absent', /sub\/absent does not exist/],
  ['./wheels', /is not .* a folder with pyproject.toml/],
  ['a @ file:///croot/a_1/work', /pip list --format=freeze/],
  [`${WHEEL} --hash=sha256:00`, /has changed/],
  ['numpy=1.26', /two equals signs: numpy==1.26/],
  ['pip install numpy', /not a valid requirement/],
]

for (const [line, message] of MISTAKES) {
  test(`is refused at its line: ${line}`, () => {
    assert.throws(
      () => read(`a \\\n  ==1\n${line}\n`),
      (error: ClusterError) => {
        assert.match(`${error.message} ${error.hint}`, message)
        assert.equal((error.where as { line: number }).line, 3)
        return true
      },
    )
  })
}

test.run()
