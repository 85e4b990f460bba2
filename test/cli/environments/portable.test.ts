// `env export`: from an image's lock to an environment.yml.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { portableFile } from '../../../tasks/environments/commands/portable.ts'
import { readRecipe } from '../../../tasks/environments/commands/recipe.ts'
import { suite } from '../../harness.ts'
import { folderWith } from './projects.ts'

const test = suite('cli/environments/portable')

const PREFIX = '/opt/cluster-os/envs/paper/0123456789'
const PYTHON = 'conda-forge/linux-64/python-3.12.1-hab_0_cpython.conda#00'
const SIX = 'six==1.17.0 --hash=sha256:ab'

function exported(lines: readonly string[], activation = '') {
  const lock = ['# platform: linux-64', '@EXPLICIT', ...lines].join('\n')
  return portableFile('paper/0123456789', PREFIX, { lock, activation })
}

const readBack = (text: string) =>
  readRecipe(join(folderWith({ 'e.yml': text }), 'e.yml'), {
    replacements: [],
    cuda: '',
    note: () => {},
  })

test('env add reads the same pins and variables back', () => {
  const activation = `export NOTE='it'"'"'s: #1'\nexport OWN=${PREFIX}/share\ntrue\n`
  const { text, notes } = exported([PYTHON, `# pip ${SIX}`], activation)
  const { channels, specs, pip, variables } = readBack(text)
  assert.deepEqual(
    [channels, specs, pip, variables, notes],
    [
      ['conda-forge'],
      ['conda-forge::python=3.12.1=hab_0_cpython'],
      [SIX],
      { NOTE: "it's: #1" },
      [],
    ],
  )
})

test('each package names its channel', () => {
  const other = 'https://conda.anaconda.org/bioconda/noarch/my-tool-1%211.0-0.tar.bz2#00'
  const { channels, specs } = readBack(exported([PYTHON, other]).text)
  assert.deepEqual(channels, ['conda-forge', 'bioconda'])
  assert.deepEqual(specs, ['conda-forge::python=3.12.1=hab_0_cpython', 'bioconda::my-tool=1!1.0=0'])
})

test('beside a repository or a folder no line has a hash, and a note names the folder', () => {
  const git = 'tool @ git+https://example.org/tool@0a1b'
  for (const [line, count] of [[git, 0] as const, ['./mine --hash=sha256:cd', 1] as const]) {
    const { text, notes } = exported([PYTHON, `# pip ${SIX}`, `# pip ${line}`])
    assert.match(text, /- "six==1\.17\.0"\n/)
    assert.doesNotMatch(text, /--hash/)
    assert.equal(notes.filter((note) => note.endsWith('a copy of ./mine')).length, count)
  }
})

test.run()
