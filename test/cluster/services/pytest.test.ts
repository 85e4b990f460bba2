// Runs the pytest files in each service's folder, tasks/NAME/tests.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ROOT } from '../../../lab/site.ts'
import { ensurePrograms } from '../../../tooling/programs.ts'
import { suite } from '../../harness.ts'
import { ensurePythonTools } from '../../python-tools.ts'
import { ensureRestic } from '../../restic.ts'

const test = suite('cluster/services/pytest', { timeoutMs: 900_000 })

const MARIADB = {
  mariadbd: 'mariadb-server-core',
  mariadb: 'mariadb-client-core',
  my_print_defaults: 'mariadb-client',
}

for (const folder of globSync('tasks/*/tests', { cwd: ROOT }).toSorted()) {
  test(`the tests in ${folder} pass`, async () => {
    const PYTHONPATH = `${await ensurePythonTools()}:${join(ROOT, 'tasks/lib')}`
    const env: NodeJS.ProcessEnv = { ...process.env, PYTHONPATH }
    if (folder === 'tasks/backup/tests') env['PATH'] = `${await ensureRestic()}:${env['PATH']}`
    if (folder === 'tasks/accounting/tests') await ensurePrograms(MARIADB)
    const { status, stdout, stderr } = spawnSync(
      '/usr/bin/python3',
      ['-Bm', 'pytest', '-q', '--color=no', '-p', 'no:cacheprovider', 'tests'],
      { cwd: join(ROOT, dirname(folder)), env, encoding: 'utf8' },
    )
    assert.equal(status, 0, stdout + stderr)
  })
}

test.run()
