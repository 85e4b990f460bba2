import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import { runTasks } from './by-hand.ts'
import { command, runLocal } from './local.ts'

const test = suite('engine/playbook/unsupported')

const GAPS: Readonly<Record<string, Record<string, unknown>>> = {
  'community.general.pacman': { 'community.general.pacman': { name: 'htop' } },
  apk: { apk: 'name=htop' },
  seuser: { file: { path: '/nowhere', seuser: 'system_u' } },
  sysvinit: { service: { name: 'x', use: 'sysvinit' } },
  to_toml: { debug: { msg: '{{ {} | to_toml }}' } },
  'a.b.odd': { debug: { msg: '{{ 1 is a.b.odd }}' } },
  passwordstore: { debug: { msg: "{{ lookup('passwordstore', 'x') }}" } },
  filetree: { debug: {}, with_filetree: 'x' },
}

test('all that is missing is a warning at load, and a false condition skips it', async () => {
  const tried = await runTasks(Object.values(GAPS).map((task) => ({ ...task, when: false })))
  assert.equal(tried.exitCode, 0, tried.stderr)
  for (const name of Object.keys(GAPS)) assert.match(tried.stderr, new RegExp(`warning: .*${name}`))
})

for (const [name, task] of Object.entries(GAPS)) {
  test(`${name} fails the host that reaches it, and --strict refuses it at load`, async () => {
    const tried = await runTasks([{ ping: {} }, task])
    assert.deepEqual(
      tried.rows.map(({ status }) => status),
      ['ok', 'failed'],
    )
    assert.ok(tried.rows[1]?.msg.includes(name), tried.rows[1]?.msg)
    const strict = await runTasks([{ ...task, when: false }], { args: ['--strict'] })
    assert.equal(strict.exitCode, 65)
  })
}

test('a likely typo is an error at load', async () => {
  const typos = [
    { cpy: { dest: 'x' } },
    { file: { path: 'x', sate: 'absent' } },
    { file: { path: 'x', state: 'absnt' } },
    { debug: { msg: '{{ 1 | defualt(2) }}' } },
    { debug: {}, with_item: [] },
  ]
  for (const task of typos) {
    const { exitCode, stderr } = await runTasks([{ ...task, when: false }])
    assert.deepEqual([exitCode, /did you mean/.test(stderr)], [65, true], stderr)
  }
})

test('Python plugins are named as such, also where they resemble a built-in name', async () => {
  const files = { 'library/cpy.py': '', 'filter_plugins/own.py': "return {'uppr': uppr}" }
  const tasks = [
    { cpy: {}, when: false },
    { debug: { msg: '{{ 1 | uppr }}' }, when: false },
  ]
  const { exitCode, stderr } = await runTasks(tasks, { files })
  assert.equal(exitCode, 0)
  assert.match(stderr, /module cpy is a Python plugin.*\n.*filter uppr is a Python plugin/)
})

test('--syntax-check warns of included files and runs nothing, also before the file name', async () => {
  const files = { 'inner.yml': '- zypper: {name: x}' }
  const tried = await runTasks([{ include_tasks: 'inner.yml' }], {
    files,
    args: ['--syntax-check'],
  })
  assert.match(tried.stderr, /inner.yml:1:3: .*zypper/)
  const { stdout } = await command([
    'run',
    '--syntax-check',
    `${import.meta.dirname}/oracle/books/fatal_cleared.yml`,
  ])
  assert.match(stdout, /^playbook: .*fatal_cleared.yml\n$/)
})

test('a key that is given twice is a warning, and the last value counts', async () => {
  const files = { 'group_vars/all.yml': 'size: 1\nsize: 2\n' }
  const tried = await runTasks([{ debug: { msg: 'size {{ size }}' } }], { files })
  assert.equal(tried.rows[0]?.msg, 'size 2')
  assert.match(tried.stderr, /warning: .*all.yml:2:1: the key "size" is given twice/)
})

test('an argument that a filter ignores is a warning', async () => {
  const { stderr } = await runTasks([{ debug: { msg: '{{ [1] | zip([2], loud=true) }}' } }])
  assert.match(stderr, /zip ignores its argument 'loud'/)
})

test('a play with empty hosts is refused', async () => {
  for (const hosts of [null, '', []]) {
    assert.match((await runLocal({ plays: [{ hosts }] })).stderr, /hosts is empty/)
  }
})

test('a member skips a missing module behind a false condition, and fails if it reaches it', async () => {
  const pacman = { pacman: { name: 'a' } }
  const local = { assert: { that: 'true' }, run_once: true, delegate_to: 'localhost' }
  const stat = { local_action: 'stat path={{ playbook_dir }}/play.yml', register: 'found' }
  const tasks = [{ ...pacman, when: false }, local, stat, { assert: { that: 'found.stat.exists' } }]
  const skipped = await runLocal({ isMember: true, plays: [{ tasks }] })
  assert.equal(skipped.exitCode, 0, skipped.stdout + skipped.stderr)
  const reached = await runLocal({ isMember: true, plays: [{ tasks: [pacman] }] })
  assert.equal(reached.exitCode, 2)
  assert.match(reached.stdout, /no module or keyword pacman/)
})

test.run()
