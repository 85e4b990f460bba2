// Lints and type-checks the Python and shell scripts, but for those of the first release.
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ensurePrograms } from '../lab/programs.ts'
import { ROOT } from '../lab/site.ts'

const FOLDERS = [
  'tasks',
  'examples',
  'images',
  'test/fixtures/bundles/counter',
  'test/bench/kubernetes',
  ':!tasks/wireguard',
]
const TOOLS = join(ROOT, '.cache/python-tools')
const REQUIREMENTS = join(ROOT, 'test/python-requirements.txt')

await ensurePrograms({ shellcheck: 'shellcheck', '/usr/bin/pip3': 'python3-pip' })
const [wanted, stamp] = [readFileSync(REQUIREMENTS, 'utf8'), join(TOOLS, 'requirements.txt')]
if (!existsSync(stamp) || readFileSync(stamp, 'utf8') !== wanted) {
  rmSync(TOOLS, { recursive: true, force: true })
  const install = [
    'install',
    '--quiet',
    '--root-user-action=ignore',
    '--target',
    TOOLS,
    '-r',
    REQUIREMENTS,
  ]
  execFileSync('/usr/bin/pip3', install, { stdio: 'inherit' })
  writeFileSync(stamp, wanted)
}

const listing = ['ls-files', '--cached', '--others', '--exclude-standard', '--', ...FOLDERS]
const files = execFileSync('git', listing, { cwd: ROOT, encoding: 'utf8' })
  .split('\n')
  .filter((file) => file !== '' && !file.endsWith('.j2') && existsSync(join(ROOT, file)))
const startsWith = (file: string, pattern: RegExp): boolean =>
  pattern.test(readFileSync(join(ROOT, file), 'utf8'))
const python = files.filter((file) => file.endsWith('.py') || startsWith(file, /^#!.*python/))
const shell = files.filter((file) => file.endsWith('.sh') || startsWith(file, /^#!.*sh\b/))
const source = python.filter((file) => !/^(?:examples|test)\//.test(file))

const RUFF = ['--no-cache', '--line-length=100', '--target-version=py310']
const MYPY = [
  '--strict',
  '--scripts-are-modules',
  '--config-file=test/mypy.ini',
  '--cache-dir=.cache/mypy',
]
const COMMANDS = [
  [join(TOOLS, 'bin/ruff'), 'format', '--check', ...RUFF, ...python],
  [join(TOOLS, 'bin/ruff'), 'check', '--select=E4,E7,E9,F,B,I,UP', ...RUFF, ...python],
  ['/usr/bin/python3', '-m', 'mypy', ...MYPY, ...source],
  // A file that is sourced has no first line to name its shell.
  ['shellcheck', '--external-sources', '--severity=warning', '--exclude=SC2148', ...shell],
]

const env = { ...process.env, PYTHONPATH: TOOLS }
for (const [program = '', ...words] of COMMANDS) {
  if (spawnSync(program, words, { cwd: ROOT, env, stdio: 'inherit' }).status !== 0)
    process.exitCode = 1
}
