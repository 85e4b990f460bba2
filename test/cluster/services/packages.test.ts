// The package check of tasks/lib, with a stand-in for dpkg-query.
import assert from 'node:assert/strict'
import { chmodSync, globSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { runLocal } from '../../engine/playbook/local.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/packages')
const KNOWN = 'install ok installed g++,hold ok installed unzip,deinstall ok config-files vim,'

for (const [unless, missing] of [
  ['false', 'zip vim g'],
  ['command -v sh', ''],
]) {
  test(`unless ${unless}, the missing packages are [${missing}]`, async () => {
    const tasks = [
      { import_tasks: resolve('tasks/lib/missing-packages.yml') },
      { assert: { that: `packages_missing.stdout_lines | join(' ') == '${missing}'` } },
    ]
    const vars = { packages_wanted: ['g++', 'unzip', 'zip', 'vim', 'g'], packages_unless: unless }
    const { exitCode, stdout } = await runLocal({
      files: { 'dpkg-query': `#!/bin/sh\nprintf '${KNOWN}'\nexit 1\n` },
      prepare: (folder) => chmodSync(join(folder, 'dpkg-query'), 0o755),
      plays: [{ environment: { PATH: '{{ folder }}:/usr/bin:/bin' }, vars, tasks }],
    })
    assert.equal(exitCode, 0, stdout)
  })
}

test('each task of a built-in role that installs packages refuses removals', () => {
  const installs = /^( +)(?:apt|package):(?:.*name:.*|(?:\n\1 .*)+)/gm
  const careless = globSync('tasks/**/*.yml').filter((file) =>
    readFileSync(file, 'utf8')
      .match(installs)
      ?.some((task) => !task.includes('fail_on_autoremove')),
  )
  assert.deepEqual(careless, [])
})

test.run()
