// A small real project of each kind is added on node2, and imported on node3.
import assert from 'node:assert/strict'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { untilThere } from '../wait.ts'
import { inFolder } from './daily-work.ts'
import type { ServicesLab } from './lab.ts'

const PROGRAMS = '/var/cache/cluster-os-users/demo/exports/programs'
const PACKAGE = {
  'src/course/__init__.py': 'import humanize',
  'pyproject.toml': `[project]
name = "course"
version = "1"
requires-python = ">=3.10"
dependencies = ["humanize"]
[build-system]
requires = ["hatchling"]
build-backend = "hatchling.build"`,
}
const PIXI = `[workspace]
channels = ["conda-forge"]
platforms = ["${process.arch === 'x64' ? 'linux-64' : 'linux-aarch64'}"]
# With a mapping of its own, pixi does not contact prefix.dev.
conda-pypi-map = {conda-forge = "map.json"}
[dependencies]
python = "3.12.*"
[pypi-dependencies]
course = {path = ".", editable = true}
humanize = "==4.9.0"`
const CONTENTS = 'find . -type f -exec sha256sum {} + | sort'
const TEMPORARY = `local=$(mktemp -d); trap 'rm -rf $local' EXIT`

const written = (folder: string, files: Readonly<Record<string, string>>): string =>
  Object.entries(files)
    .map(([name, text]) => `echo ${quoteWord(text)} | install -Dm644 /dev/stdin ${folder}/${name}`)
    .join('\n')

/** Returns the version of humanize, which the project imports from the node's own disk. */
async function importOnNode3(lab: ServicesLab, module: string): Promise<string> {
  const code = 'import course; print(course.humanize.__version__, course.__file__)'
  const printed = await lab.as('demo', `module load ${module}; python -c '${code}'`, lab.nodes[2])
  assert.match(printed, /^\S+ \/opt\/cluster-os\/envs\//)
  return printed.split(' ')[0] ?? ''
}

/** `prepare` runs in the project's folder, which adding `source` must not change. */
function addAndImport(lab: ServicesLab, prepare: string, source: string): Promise<void> {
  return inFolder(lab, async (folder) => {
    const script = `${TEMPORARY}\n${written(folder, PACKAGE)}\ncd ${folder}\n${prepare}
      before=$(${CONTENTS}); cluster-os env add project ${source}; test "$before" = "$(${CONTENTS})"`
    await lab.as('demo', script, lab.nodes[1])
    assert.equal(await importOnNode3(lab, 'demo/project'), '4.9.0')
    await lab.as('demo', 'cluster-os env remove project', lab.nodes[1])
  })
}

export function projectTests(test: Suite, lab: ServicesLab): void {
  test('projects: uv and pixi are installed when needed, and a mistake names its file', () =>
    inFolder(lab, async (folder) => {
      await untilThere(lab.nodes[1], 'micromamba --version')
      const files = {
        'pyproject.toml': PACKAGE['pyproject.toml'].replace('humanize', 'notes @ file:///absent'),
        'pixi.toml': PIXI.replace('"."', '"absent"').replace(/^conda-pypi-map.*/m, ''),
      }
      for (const name of Object.keys(files)) {
        const script = `${written(folder, files)}; cd ${folder}; cluster-os env add project ${name}`
        const { exitCode, stderr } = await lab.tryAs('demo', script, lab.nodes[1])
        assert.equal(exitCode, 65, stderr)
        assert.match(stderr, new RegExp(`${name}: [^]*absent`))
      }
    }))

  test('projects: a uv.lock gives its versions on another node', () => {
    const lock = `${PROGRAMS}/uv-*/bin/uv lock -n --system-certs -P humanize==4.9.0`
    return addAndImport(lab, lock, 'uv.lock')
  })

  test('projects: a pixi project gives its locked versions on another node', () => {
    const lock = `${written('.', { 'pixi.toml': PIXI, 'map.json': '{}' })}
      PIXI_TLS_ROOT_CERTS=system PIXI_CACHE_DIR=$local ${PROGRAMS}/pixi-*/bin/pixi lock`
    return addAndImport(lab, lock, '.')
  })

  test('projects: a venv with an editable package works on another node', () => {
    const make = 'python3 -m venv $local; $local/bin/pip install -q humanize==4.9.0 -e .'
    return addAndImport(lab, make, '$local')
  })

  test('projects: a conda environment with a package from pip works on another node', () => {
    const make = `HOME=$local micromamba create -qy -p $local/env python=3.12 pip humanize=4.9.0
      $local/env/bin/pip install -q .`
    return addAndImport(lab, make, '$local/env')
  })

  test.campaign(
    "projects: root adds a user's pyproject.toml for everybody, exported as that user",
    () =>
      inFolder(lab, async (folder) => {
        await lab.as('demo', written(folder, PACKAGE))
        const added = await lab.operator.operate(`env add project ${folder} --wait --timeout 15m`)
        assert.equal(added.exitCode, 0, added.stderr)
        assert.match(added.stderr, /pyproject\.toml is exported as its owner, demo/)
        await untilThere(lab.nodes[2], 'test -e /opt/cluster-os/modules/project/.modulerc.lua')
        await importOnNode3(lab, 'project')
        assert.equal(await lab.as('demo', `ls -A ${folder}`), 'pyproject.toml\nsrc')
        await lab.operator.operated('env remove project')
      }),
  )
}
