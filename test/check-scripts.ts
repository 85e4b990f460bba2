// Lints and type-checks the Python and shell scripts, but for those of the first release.
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../lab/site.ts'
import { ensurePrograms } from '../tooling/programs.ts'
import { ensurePythonTools, PYTHON } from './python-tools.ts'

const FOLDERS = [
  'conftest.py',
  'tasks',
  'examples',
  'images',
  'test/fixtures/bundles/counter',
  'test/bench/kubernetes',
  ':!tasks/wireguard',
]

await ensurePrograms({ shellcheck: 'shellcheck' })
const TOOLS = await ensurePythonTools()

const listing = ['ls-files', '--cached', '--others', '--exclude-standard', '--', ...FOLDERS]
const files = execFileSync('git', listing, { cwd: ROOT, encoding: 'utf8' })
  .split('\n')
  .filter((file) => file !== '' && !file.endsWith('.j2') && existsSync(join(ROOT, file)))
const startsWith = (file: string, pattern: RegExp): boolean =>
  pattern.test(readFileSync(join(ROOT, file), 'utf8'))
const python = files.filter((file) => file.endsWith('.py') || startsWith(file, /^#!.*python/))
const shell = files.filter((file) => file.endsWith('.sh') || startsWith(file, /^#!.*sh\b/))
const source = python.filter(
  (file) => !/^(?:examples\/(?!etcd)|test\/|conftest)|\/tests\//.test(file),
)
/** Each service by itself: their modules have the same names, and none may import another. */
const byService = Map.groupBy(source, (file) => file.split('/', 2).join('/'))

const COMMANDS = [
  [join(TOOLS, 'bin/ruff'), 'format', '--check', ...python],
  [join(TOOLS, 'bin/ruff'), 'check', ...python],
  ...[...byService.values()].map((own) => [PYTHON, '-m', 'mypy', ...own]),
  // A file that is sourced has no first line to name its shell.
  ['shellcheck', '--external-sources', '--severity=warning', '--exclude=SC2148', ...shell],
]

const env = { ...process.env, PYTHONPATH: TOOLS }
for (const [program = '', ...words] of COMMANDS) {
  if (spawnSync(program, words, { cwd: ROOT, env, stdio: 'inherit' }).status !== 0)
    process.exitCode = 1
}
