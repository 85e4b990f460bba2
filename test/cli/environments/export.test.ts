// Projects and installed environments, exported by the real uv, pixi, micromamba and pip. The tests
// that download those programs are campaign tests.
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, globSync, rmSync, symlinkSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { ClusterError } from '../../../agent/src/shared/errors.ts'
import { ROOT } from '../../../lab/site.ts'
import { type ExportRequest, readProject } from '../../../tasks/environments/commands/project.ts'
import { sourceOf } from '../../../tasks/environments/commands/project-files.ts'
import { CACHE_HOME } from '../../../tooling/paths.ts'
import { ensurePrograms, isRoot } from '../../../tooling/programs.ts'
import { suite } from '../../harness.ts'
import { buildWheel, commitAll, type Files, folderWith, project } from './projects.ts'

const test = suite('cli/environments/export', { timeoutMs: 900_000 })

process.env['XDG_CACHE_HOME'] = CACHE_HOME
const PLATFORM = process.arch === 'x64' ? 'linux-64' : 'linux-aarch64'
const SITE = 'lib/python3.11/site-packages'

test.before(() => ensurePrograms({ '/usr/bin/pip3': 'python3-pip', git: 'git' }))

const sh = (script: string, cwd: string): string =>
  execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8', stdio: 'pipe' })

const contents = (folder: string): string =>
  sh('find . -name .git -prune -o -printf "%p %s %T@\\n" | sort', folder)

/** It also asserts that nothing in `top` has changed. */
async function exported(path: string, choices: Partial<ExportRequest> = {}, top = path) {
  const notes: string[] = []
  const note = (line: string): void => void notes.push(line)
  const usual = { platforms: [], variables: {}, extras: [], groups: [], environment: '' }
  const options = { replacements: [], cuda: '', note, signal: new AbortController().signal }
  const folder = /\.(?:toml|lock|py)$/.test(top) ? dirname(top) : top
  const before = contents(folder)
  const request = { ...usual, ...choices }
  const recipe = await readProject(sourceOf(path, note), { ...options, request })
  assert.equal(contents(folder), before)
  const pip = recipe.pip
    .filter((line) => !line.startsWith('--recipe'))
    .map((line) => line.replace(/(?:\s+--hash=\S+)+/, ' HASH'))
  const local = recipe.local?.map((each) => `${each.path}${each.extras}`)
  return { recipe, pip, local, notes: notes.join('\n') }
}

/** The uv or pixi that an export has just used. */
function programOf(name: string): string {
  const [cached] = globSync(`${CACHE_HOME}/cluster-os/environments/programs/${name}-*/bin/${name}`)
  return cached ?? name
}

const pyproject = (name: string, rest = ''): string =>
  `[project]\nname = "${name}"\nversion = "1"\nrequires-python = ">=3.10"\n${rest}\n`
const PACKAGE = '[build-system]\nrequires = ["setuptools"]\n'

function venvWith(...words: string[]): string {
  const folder = folderWith({ 'pyvenv.cfg': 'home = /gone/bin\nversion = 3.11.2\n' })
  const install = ['install', '--no-index', '--no-deps', `--target=${folder}/${SITE}`, ...words]
  execFileSync('/usr/bin/pip3', install, { stdio: 'pipe' })
  return folder
}

const chosen = (files: Files): string => basename(sourceOf(folderWith(files), () => {}))

test('a folder stands for the file that says most about its packages', () => {
  const listed = { 'requirements.txt': 'six' }
  assert.equal(chosen({ ...listed, 'pyproject.toml': '[tool.ruff]\n' }), 'requirements.txt')
  assert.equal(chosen({ ...listed, 'pyproject.toml': pyproject('a') }), 'pyproject.toml')
  assert.equal(chosen({ 'pyproject.toml': pyproject('a'), 'pixi.toml': '' }), 'pixi.toml')
  assert.throws(() => chosen({ 'notes.txt': '' }), /is not a project, a venv or a conda env/)
})

test("other tools' files and renamed TOML are refused, and not read as a pip list", () => {
  for (const [name, hint] of [
    ['poetry.lock', /poetry export/],
    ['Pipfile', /pipenv requirements/],
    ['pyproject (1).toml', /rename it/],
    ['pyproject.toml.txt', /rename it/],
  ] as const) {
    const file = join(folderWith({ [name]: pyproject('a') }), name)
    const hasHint = (error: ClusterError): boolean => hint.test(error.hint ?? '')
    assert.throws(() => sourceOf(file, () => {}), hasHint)
  }
})

test('a venv without its Python gives its version, its pins and its local packages', async () => {
  const [wheels, tool] = [folderWith({}), folderWith(project('tool', ''))]
  buildWheel(project('pinned', ''), wheels)
  const venv = venvWith('-f', wheels, 'pinned', tool)
  const { recipe, pip, local } = await exported(venv)
  assert.deepEqual([recipe.specs, pip], [['python=3.11'], ['pinned==1.0']])
  assert.deepEqual(local, [`../${basename(tool)}`])
  rmSync(tool, { recursive: true })
  await assert.rejects(exported(venv), /tool was installed from \S+, which does not exist/)
})

test('a lock without its project, and a project without packages, are refused', async () => {
  const lock = join(folderWith({ 'uv.lock': 'version = 1\n' }), 'uv.lock')
  await assert.rejects(exported(lock), /uv\.lock: its pyproject\.toml is missing/)
  const file = join(folderWith({ 'pyproject.toml': '[tool.ruff]\n' }), 'pyproject.toml')
  await assert.rejects(exported(file), /pyproject\.toml: it has no \[project\] table/)
})

test("root reads a user's project with that user's rights", async () => {
  if (!isRoot()) return
  const files = { 'setup.py': '', '.gitignore': 'ignored', ignored: '', 'of-root': '' }
  const folder = folderWith(files)
  commitAll(folder)
  chmodSync(dirname(folder), 0o755)
  sh('chown -R nobody .', folder)
  const { recipe, notes } = await exported(folder)
  assert.match(notes, /is exported as its owner, nobody/)
  const copied = recipe.local?.[0]?.files.map(({ path }) => path)
  assert.deepEqual(copied, ['.gitignore', 'of-root', 'setup.py'])
  sh('chown root of-root; chmod 600 of-root', folder)
  await assert.rejects(exported(folder), /of-root/)
  assert.equal(process.geteuid?.(), 0)
  sh('touch pyproject.toml; chmod 600 pyproject.toml', folder)
  await assert.rejects(exported(join(folder, 'pyproject.toml')), /Permission denied/)
  sh('chown 61234 .', folder)
  await assert.rejects(
    exported(join(folder, 'setup.py')),
    /cannot be exported as its owner, uid 61234/,
  )
})

test.campaign("uv's lock is followed, and only a copy of it is updated", async () => {
  const lists = `[project.optional-dependencies]\nplot = ["idna"]
[dependency-groups]\ndev = ["iniconfig"]\ndocs = ["mdurl"]`
  const text = (more: string) => pyproject('app', `dependencies = [${more}]\n${lists}`)
  const folder = folderWith({ 'pyproject.toml': text('"six"'), '.python-version': '3.11\n' })
  const first = await exported(folder)
  assert.deepEqual([first.recipe.specs, first.local], [['python=3.11'], undefined])
  assert.match(first.pip.join(), /^iniconfig==\S+ HASH,six==\S+ HASH$/)
  assert.match(first.notes, /there is no uv\.lock/)
  sh(`${programOf('uv')} lock --system-certs -p /usr/bin/python3 -P six==1.15.0`, folder)
  const locked = await exported(join(folder, 'uv.lock'), { extras: ['plot'], groups: ['docs'] })
  assert.match(locked.pip.join(), /^idna.*iniconfig.*mdurl.*six==1\.15\.0 HASH$/)
  assert.doesNotMatch(locked.notes, /uv\.lock/)
  const stale = await exported(folderWith({ 'pyproject.toml': text('"six", "toml"') }, folder))
  assert.match(`${stale.pip.join()} ${stale.notes}`, /six==1\.15\.0.*toml==.*an updated copy/s)
  await assert.rejects(exported(folder, { extras: ['none'] }), /uv cannot export it:\n.*`none`/)
  await assert.rejects(exported(folder, { environment: 'a' }), /--environment does not apply/)
})

test.campaign("a workspace's member brings its siblings, folders, wheels and commits", async () => {
  const repository = folderWith({ 'pyproject.toml': pyproject('remote', PACKAGE) })
  const commit = commitAll(repository)
  const sources = `dependencies = ["sibling", "outside", "remote", "linked"]\n${PACKAGE}
[tool.uv.sources]\nsibling = {workspace = true}\noutside = {path = "../../out side"}
remote = {git = "file://${repository}"}`
  const top = folderWith({
    'all/pyproject.toml': `[tool.uv]\nfind-links = ["my wheels"]\n[tool.uv.workspace]\nmembers = ["app", "sibling"]`,
    'all/app/pyproject.toml': pyproject('app', sources),
    'all/sibling/pyproject.toml': pyproject('sibling', PACKAGE),
    'out side/setup.py': 'import setuptools; setuptools.setup(name="outside", py_modules=[])',
  })
  buildWheel(project('linked', ''), join(top, 'all/my wheels'))
  symlinkSync('all/app', join(top, 'link'))
  const { pip, local } = await exported(join(top, 'link'), {}, top)
  assert.deepEqual(local?.toSorted(), ['../out side', './app', './my wheels', './sibling'])
  assert.deepEqual(pip, ['linked==1.0', `remote @ git+file://${repository}@${commit}`])
})

test.campaign('a pyproject.toml may have only dependency groups', async () => {
  const folder = folderWith({ 'pyproject.toml': '[dependency-groups]\ndev = ["six"]' })
  assert.match((await exported(folder)).pip.join(), /^six==\S+ HASH$/)
})

test.campaign('a project builds that needs another Python, and has dynamic metadata', () => {
  const folder = folderWith({
    'src/app/__init__.py': '',
    'needs.txt': 'six',
    'pyproject.toml': `${PACKAGE}[project]\nname = "app"\nversion = "1"\nrequires-python = "==3.10.*"
dynamic = ["dependencies"]\noptional-dependencies = {a = ["idna"], b = ["toml"]}
[tool.setuptools.dynamic]\ndependencies = {file = "needs.txt"}`,
  })
  const [before, out] = [contents(folder), join(folderWith({}), 'app.env')]
  const words = ['env', 'build', 'app', folder, '--extra', 'a', '--extra', 'b', '--out', out]
  const cli = join(ROOT, 'agent/src/bin/cli.ts')
  const { status, stderr } = spawnSync(process.execPath, [cli, ...words], { encoding: 'utf8' })
  assert.equal(status, 0, stderr)
  const lock = sh(`unsquashfs -cat ${out} .cluster-os/lock.txt`, folder)
  assert.match(lock, /\/python-3\.10\..*# pip \. --hash.*# pip idna==.*# pip six==.*# pip toml==/s)
  assert.equal(contents(folder), before)
})

const WORKSPACE = `[workspace]\nchannels = ["conda-forge"]\nplatforms = ["${PLATFORM}"]\n`

test.campaign('a pixi.toml keeps its extras, folders, indexes and plain variables', async () => {
  const text = `${WORKSPACE}[dependencies]\npython = "3.12.*"
[pypi-dependencies]\ntool = {path = "tool"}\nrich = {version = ">=13", extras = ["a", "b_c"]}
torch = {version = "*", index = "https://example.org/cpu"}
[activation.env]\nPLAIN = "1"\nPATH = "$PIXI_PROJECT_ROOT/bin:$PATH"
[feature.big.dependencies]\nnumpy = "*"\n[environments]\nbig = ["big"]`
  const folder = folderWith({ 'pixi.toml': text, 'tool/setup.py': '' })
  const { recipe, pip, local, notes } = await exported(folder, { environment: 'big' })
  assert.deepEqual(recipe.specs.toSorted(), ['numpy *', 'pip', 'python 3.12.*'])
  assert.deepEqual(pip, ['--extra-index-url https://example.org/cpu', 'rich[a,b-c]>=13', 'torch'])
  assert.deepEqual([local, recipe.variables], [['./tool'], { PLAIN: '1' }])
  assert.match(notes, /there is no pixi\.lock.*PATH is left out/s)
  rmSync(join(folder, 'tool'), { recursive: true })
  await assert.rejects(exported(folder), /pixi\.toml: pip: \.\/tool does not exist$/)
})

test.campaign("pixi's lock is followed while it fits the project and the nodes", async () => {
  const repository = folderWith({ 'in/pyproject.toml': pyproject('remote', PACKAGE) })
  const commit = commitAll(repository)
  // With a mapping of its own, pixi does not contact prefix.dev.
  const text = `${pyproject('app', 'dependencies = ["six"]')}${PACKAGE}
${WORKSPACE.replace('[', '[tool.pixi.')}conda-pypi-map = {conda-forge = "map.json"}
[tool.pixi.activation.env]\nPLAIN = "1"
[tool.pixi.pypi-dependencies]\napp = {path = ".", editable = true}
remote = {git = "file://${repository}", subdirectory = "in"}
[tool.pixi.dependencies]\npython = "3.12.*"\n`
  const folder = folderWith({ 'pyproject.toml': text, 'map.json': '{}' })
  await exported(folder)
  sh(
    `PIXI_TLS_ROOT_CERTS=system PIXI_CACHE_DIR=${folderWith({})} ${programOf('pixi')} lock`,
    folder,
  )
  const { recipe, pip, local } = await exported(join(folder, 'pixi.lock'))
  assert.match(recipe.explicit.join('\n'), /\/python-3\.12\S+#[0-9a-f]{64}$/m)
  assert.equal(pip[0], `remote @ git+file://${repository}@${commit}#subdirectory=in`)
  assert.match(pip[1] ?? '', /^six==\S+ HASH$/)
  assert.deepEqual([local, recipe.variables], [['.'], { PLAIN: '1' }])
  const mixed = await exported(folder, { platforms: [PLATFORM, 'linux-ppc64le'] })
  assert.deepEqual(mixed.recipe.explicit, [])
  const stale = await exported(folderWith({ 'pyproject.toml': `${text}zlib = "*"` }, folder))
  assert.match(`${stale.recipe.specs.join()} ${stale.notes}`, /zlib.*pixi\.lock is out of date/s)
})

test.campaign(
  'a conda environment gives its files and what pip added, also below a venv',
  async () => {
    const wheels = folderWith({})
    const empty = folderWith({ 'conda-meta/history': '' })
    await assert.rejects(exported(empty), /the environment has no packages/)
    const create = `create -y --no-rc -r ${folderWith({})} -p ./env -c conda-forge tzdata`
    sh(`${programOf('micromamba')} ${create}`, wheels)
    for (const name of ['added', 'above']) buildWheel(project(name, ''), wheels)
    sh(`/usr/bin/pip3 install --no-index -f . --target env/${SITE} added`, wheels)
    const { recipe, pip } = await exported(join(wheels, 'env'))
    assert.match(recipe.explicit.join(), /^\S+\/noarch\/tzdata-\S+#[0-9a-f]{64}$/)
    assert.deepEqual(pip, ['added==1.0'])
    const config = `home = ${wheels}/env/bin\nversion = 3.11.2\ninclude-system-site-packages = true`
    const venv = await exported(
      folderWith({ 'pyvenv.cfg': config }, venvWith('-f', wheels, 'above')),
    )
    assert.deepEqual([venv.recipe.explicit, venv.pip], [recipe.explicit, [...pip, 'above==1.0']])
  },
)

test.run()
