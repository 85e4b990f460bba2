// Runs Python tests for test/runner, with the pinned tools. conftest.py reports them.
import { spawnSync } from 'node:child_process'
import { ensurePrograms } from '../tooling/programs.ts'
import { ensurePythonTools, PYTHON } from './python-tools.ts'

const MARIADB = {
  mariadbd: 'mariadb-server-core',
  mariadb: 'mariadb-client-core',
  my_print_defaults: 'mariadb-client',
}

const [path = ''] = process.argv.slice(2)
if (path.includes('tasks/accounting/')) await ensurePrograms(MARIADB)
const seed = process.env['SEED'] ? [`--hypothesis-seed=${process.env['SEED']}`] : []
const words = ['-Bm', 'pytest', '-q', '--color=no', '--tb=short', ...seed, path]
const groups = /tasks\/(?:nbgrader|jupyterhub)\//.test(path) ? ['dev', 'nbgrader'] : ['dev']
const folders = await Promise.all(groups.map((each) => ensurePythonTools(each)))
const env = { ...process.env, PYTHONPATH: folders.join(':') }
process.exitCode = spawnSync(PYTHON, words, { env, stdio: 'inherit' }).status ?? 1
