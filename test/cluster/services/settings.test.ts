// What playbooks and controllers get from the built-in roles' declarations.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { FOLDERS, readDeclarations } from '../../../agent/src/cluster/role-settings/catalog.ts'
import { builtInSettings, viewVars } from '../../../agent/src/cluster/role-settings/view-vars.ts'
import { type LocalTried, runLocal } from '../../engine/playbook/local.ts'
import { suite } from '../../harness.ts'

const test = suite('cluster/services/settings')
const SPECS = 'meta/argument_specs.yml'
const plain = (value: unknown): unknown => JSON.parse(JSON.stringify(value))

function play(name: string, given: unknown): Promise<LocalTried> {
  const show = { debug: { msg: `{{ role_settings.${name} }}` } }
  return runLocal({
    files: { [SPECS]: readFileSync(`tasks/${name.split('_')[0]}/${SPECS}`, 'utf8') },
    plays: [{ tasks: [{ role_settings: {} }, show] }],
    args: ['-e', JSON.stringify({ [name]: given })],
  })
}

const inView = (name: string, given: unknown): unknown =>
  viewVars({ [name]: given }, builtInSettings(`tasks/${name.split('_')[0]}`))[name]

const CONVERTED: [name: string, given: unknown, value: unknown][] = [
  ['system_window_hours', undefined, 6],
  ['system_window_hours', '2d', 48],
  ['system_accept_outage', 'yes', true],
  ['shared_homes', 'no', false],
  ['shared_homes', null, false],
  ['shared_nfs', undefined, ''],
  ['shared_nfs', 'files:/a\n', 'files:/a'],
  ['shared_reserve', '2G', '2GB'],
  ['shared_reserve', '1024MB', '1024MB'],
  ['shared_replace_after', '1d', 86_400],
  ['users_login_memory', '1.5GiB', '1536M'],
  ['slurm_memory_per_cpu', '2G', 2048],
  [
    'slurm_timetable',
    [{ nodes: 'a', hours: 'tuesday\u00a02 – 4pm' }],
    [{ nodes: 'a', hours: { days: [1], start_minute: 840, end_minute: 960 } }],
  ],
  [
    'slurm_timetable',
    [{ nodes: 'a', hours: 'Sat-Mon, Wed 22:00-6:00' }],
    [{ nodes: 'a', hours: { days: [0, 2, 5, 6], start_minute: 1320, end_minute: 360 } }],
  ],
  ['system_window', 'Sundays at 3.30am', { days: [6], start_minute: 210 }],
  ['system_window', undefined, { days: [6], start_minute: 180 }],
  ['system_window', 'off', 'off'],
  ['slurm_sleep_after', '1.1h', 3960],
  ['slurm_sleep_after', undefined, 'off'],
  ['kubernetes_replace_after', '30m', 1800],
  ['monitoring_mail_to', 'a@example.org', ['a@example.org']],
  ['accounting_user_limits', { a: { time: '1w' }, b: null }, { a: { time: 10_080 } }],
  ['jupyterhub_sizes', [{ name: '2G', memory: '512M' }], [{ name: '2G', memory: 0.5 }]],
]

for (const [name, given, value] of CONVERTED) {
  test(`${name}: ${JSON.stringify(given)} becomes ${JSON.stringify(value)}`, async () => {
    const { exitCode, stdout } = await play(name, given)
    assert.equal(exitCode, 0, stdout)
    assert.ok(JSON.stringify(JSON.parse(stdout)).includes(`"msg":${JSON.stringify(value)}`), stdout)
    assert.deepEqual(inView(name, given), value)
  })
}

const REFUSED: [name: string, given: unknown][] = [
  ['accounting_max_time', 60],
  ['accounting_default_time', '1d\nProlog=/x'],
  ['accounting_limits', { time: '1d' }],
  ['accounting_user_limits', { bob: 4 }],
  ['accounting_group_limits', { class: { cpus: -1 } }],
  ['accounting_group_limits', { class: { gpus: true } }],
  ['accounting_local_users', ['ops adminlevel=admin']],
  ['accounting_keep_months', 0],
  ['jupyterhub_sizes', [{ name: 'A', cpus: 0.7 }]],
  ['jupyterhub_sizes', [{ name: '' }]],
  ['jupyterhub_limits', { cpus: 'many' }],
  ['jupyterhub_domain', 'https://hub.example.org'],
  ['jupyterhub_oidc', { issuer: 'http://login.example.org', client_id: 'hub' }],
  ['shared_nfs', 'files:/a\nOPTIONS=suid'],
  ['shared_nfs_options', 'hard, soft'],
  ['shared_replace_after', 30],
  ['shared_abandon', ['old']],
  ['slurm_tmp_disk', '/shared/tmp'],
  ['slurm_tmp_disk', '/scratch; rm'],
  ['slurm_tmp_disk', "/a {{ '{' }}{ b"],
  ['system_window_hours', '90m'],
  ['users_login_memory', '500m'],
]

for (const [name, given] of REFUSED) {
  test(`${name}: ${JSON.stringify(given)} ends the play, and stays in the view`, async () => {
    const { exitCode, stdout } = await play(name, given)
    assert.equal(exitCode, 2)
    assert.match(stdout, new RegExp(`${name}\\S* (?:takes|has no key) `))
    assert.deepEqual(inView(name, given), given)
  })
}

test('the agent reads the same declarations as the command line', () => {
  for (const [role, settings] of readDeclarations('.'))
    assert.deepEqual(plain(builtInSettings(`tasks/${FOLDERS.get(role)}`)), plain(settings))
})

test.run()
