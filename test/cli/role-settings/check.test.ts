// Goal: each built-in role refuses wrong values with a helpful message, and accepts all that it can
// use. Method: documents are checked against the real declarations.
import assert from 'node:assert/strict'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { configSchema } from '../../../agent/src/cli/role-settings/schema.ts'
import { makeRole, parseDesired, withServices } from '../../../agent/src/cluster/config/document.ts'
import { builtInCatalog, operatorNames } from '../../../agent/src/cluster/role-settings/catalog.ts'
import {
  checkSettings,
  doubtfulValues,
} from '../../../agent/src/cluster/role-settings/check-config.ts'
import { MESH, SERVICES } from '../../../agent/src/cluster/services/builtin-roles.ts'
import { suite } from '../../harness.ts'

const test = suite('cli/role-settings/check')
const catalog = builtInCatalog('.')
const fitsSchema = new Ajv2020({ allowUnionTypes: true }).compile(configSchema())

/** Not all roles can be on at once. */
const WITH_SETTINGS = SERVICES.filter(
  (role) => operatorNames(catalog.get(role)?.settings).length > 0,
)

/** `withServices` switches on only so many by itself. */
function desired(text: string) {
  const some = withServices(parseDesired(text, 'test'), WITH_SETTINGS)
  const rest = WITH_SETTINGS.filter((name) => !some.roles.has(name))
  const roles = rest.map((name) => [name, makeRole(name, {})] as const)
  return { ...some, roles: new Map([...some.roles, ...roles]) }
}
const check = (text: string, before = ''): string =>
  checkSettings(desired(text), catalog, desired(before))
    .map(({ kind, message }) => `${kind}: ${message}`)
    .join('\n')
const inRole = (role: string, vars: string): string => `roles: {${role}: {vars: {${vars}}}}`

/** By role: a wrong type, and a wrong unit or form, each with a part of its message. */
const WRONG: Record<string, Record<string, string>> = {
  mesh: { 'user_ports: true': 'one of members, lan', 'lan_ports: [80/http]': '8080/tcp' },
  users: { 'users_start_sshd: maybe': 'true or false', 'users_login_memory: 8h': 'such as 8G' },
  shared: { 'shared_homes: [a]': 'true or false', 'shared_reserve: 20h': 'such as 20GB' },
  slurm: {
    'slurm_settings: 5': 'a mapping',
    'slurm_memory_per_cpu: 2h': 'of MiB',
    'slurm_sleep_after: soon': 'takes off, or one number',
  },
  accounting: {
    'accounting_limits: 4': 'jobs, cpus, gpus',
    'accounting_max_time: 366d': 'to 365d',
    'accounting_group_limits: {a: {time: 2G}}': 'a.time takes a time',
  },
  environments: { 'environments_user_count: 1.5': 'whole', 'environments_user_gib: 9h': 'in GiB' },
  tools: { 'tools_extra_packages: gdb': 'a list', 'tools_extra_packages: [a b]': 'package names' },
  kubernetes: { 'kubernetes_share: half': 'percent', 'kubernetes_replace_after: 30M': 'seconds' },
  jupyterhub: {
    'jupyterhub_admins: ada': '[ada]',
    'jupyterhub_idle_minutes: 1G': 'in minutes',
    'jupyterhub_sizes: [{name: A, cpu: 1}]': 'has no key cpu; did you mean cpus?',
    'jupyterhub_oidc: {client_id: a}': 'needs the key issuer',
  },
  address: { 'address_ssh: maybe': 'true or false', 'hub_name: https://hub.org': 'physics.local' },
  apps: { 'apps_quota: 50': 'a mapping', 'lan_address: 10.0.0.9/24': 'an IPv4 address' },
  backup: { 'backup_keep: 7': 'daily, weekly', 'backup_hours: [2am]': 'from 0 to 23' },
  monitoring: { 'monitoring_mail_to: 5': 'addresses', 'monitoring_alert_after: 1G': 'a time' },
  live: { 'live_until: 6pm': "such as '18:00'", 'live_closing_minutes: 1G': 'in minutes' },
  nbgrader: {},
  netboot: {},
  nvidia: { 'nvidia_packages: true': 'a list', 'nvidia_mirror: example.org': 'a URL' },
  system: { 'system_accept_outage: maybe': 'true or false', 'system_window_hours: 6G': 'in hours' },
}

for (const role of [MESH, ...SERVICES]) {
  test(`${role} explains a wrong type, a wrong unit and a misspelt name`, () => {
    const cases = WRONG[role]
    assert.ok(cases, 'add the role to WRONG')
    for (const [vars, part] of Object.entries(cases)) {
      for (const found of [check(inRole(role, vars)), check(`vars: {${vars}}`)]) {
        assert.ok(/^value: .*$/.test(found) && found.includes(part), `${vars}: ${found}`)
      }
    }
    for (const name of operatorNames(catalog.get(role)?.settings)) {
      const [typo, wanted] = [`${name.slice(1)}: 1`, new RegExp(`^name: .* mean ${name}\\?$`)]
      assert.match(check(inRole(role, typo)), wanted)
      assert.match(check(`vars: {${typo}}`), wanted)
      assert.equal(check(inRole(role, `${name}: "{{ x }}"`)), '')
    }
    assert.match(check(inRole(role, 'colour: red')), /^name: .* is not a setting of/)
  })
}

const USABLE = `jupyterhub_port: "30444", jupyterhub_max_hours: 1.5, jupyterhub_vscode: "No"
jupyterhub_sizes: [{name: <Tiny>, cpus: 0.5, memory: "1", gpus: "{{ n }}"}]
jupyterhub_limits: {notebooks: 1}, jupyterhub_domain: hub.lab.test, jupyterhub_admins: [demo]
jupyterhub_oidc: {issuer: "https://a:8", ca: "a\\nb\\n", client_id: hub, name: Campus}
slurm_sleep_after: off, slurm_wake_timeout: 90s, slurm_memory_per_cpu: "1024"
slurm_sleep_after: "off", slurm_user_jobs: unlimited, slurm_settings: {Prolog: null}
slurm_sleep_after: 10s, slurm_mpi_network: lan, slurm_compute_group: compute
slurm_mail_relay: "10.0.0.1:2525", slurm_mail_from: a@example.org, slurm_mail_domain: example.org
accounting_user_limits: {a: {gpus: 0, cpus: "2", jobs: unlimited, time: 30m}, b: null}
accounting_default_time: 1d, accounting_limits: null, accounting_group_limits: {a: {jobs: 1}}
shared_reserve: 600MB, shared_home_limit: 5MB, shared_replace_after: 20s, shared_nfs: ""
shared_reserve: 5%, shared_abandon: [0a1b2c3d-0000-1111-2222-0123456789ab], shared_homes: false
shared_nfs: "files:/a {{ 'b' }}", lan_ports: [7000-7002, 7000-7002/udp, "7003 accept; } {{ 1 }}"]
monitoring_mail_to: a@example.edu, monitoring_mail_relay: "10.0.0.1:8026", monitoring_mail_tls: 0
monitoring_webhook: "http://10.0.0.1:8099/", monitoring_alert_after: 10s
monitoring_replace_after: 600, kubernetes_replace_after: "60", kubernetes_distribution: upstream
environments_user_limits: {a: {count: 0}, b: {gib: 0.001}}
lan_ports: 8080, user_ports: members, lan_address: 172.18.0.240, lan_name: room.local
shared_reserve: 20G, users_login_memory: 8GB, slurm_memory_per_cpu: 2G, accounting_max_time: 2w
kubernetes_replace_after: 30m, system_accept_outage: "yes", jupyterhub_limits: {memory: 8G}
slurm_timetable: [{nodes: all, hours: tuesday 10:00 - 12:00}], system_window: su 3am
backup_hours: 3, system_window: "SUNDAY 3:00", apps_group: class, nvidia_packages: a`

test('every spelling that a role can use passes, also in the schema for editors', () => {
  for (const line of USABLE.split('\n')) {
    assert.equal(check(`vars: {${line}}`), '')
    assert.ok(fitsSchema({ vars: desired(`vars: {${line}}`).vars }), line)
  }
  assert.ok(!fitsSchema({ roles: { shared: { vars: { shared_reserve: 'lots' } } } }))
})

test('a stored mistake blocks no other change, even within the same variable', () => {
  const before = 'vars: {lan_ports: [http], slurm_crony: 1}'
  assert.equal(check('vars: {lan_ports: [80, http], slurm_crony: 1, a: 1}', before), '')
  assert.match(check('vars: {lan_ports: [http, ssh]}', before), /^value: .*"ssh"$/)
})

test("a site's own variables and those that commands write do not warn", () => {
  for (const text of [
    'vars: {zone: north, environment: test, slurm_motto: hi}',
    'vars: {backup_hours: nightly}\nroles: {backup: {state: off}}',
    inRole('slurm', 'disk: /scratch, slurm_tmp_disk: "{{ disk }}"'),
    inRole('environments', 'environments: {}, environments_removed: {}'),
    inRole('environments', 'environments_removed_from_stick: {}'),
    inRole('backup', 'backup_target: null'),
    inRole('system', 'system_update: {at: 1}'),
  ])
    assert.equal(check(text), '')
})

test('a setting under the wrong role, or without its prefix, is pointed out', () => {
  assert.match(check(inRole('slurm', 'accounting_max_time: 1d')), /but of accounting$/)
  assert.match(check(inRole('slurm', 'max_nodes: 5')), /did you mean slurm_max_nodes/)
})

const NAMES = 'groups: {room: {nodes: [a]}}\nusers: {ada: {groups: [physics]}}\n'
const doubts = (text: string, before = ''): string =>
  doubtfulValues(desired(text), catalog, desired(before)).join('\n')
const lesson = (entry: string): string => `slurm_timetable: [{${entry}}]`

test('a valid value that nobody means gives one warning, with the likely one', () => {
  for (const [vars, wanted] of [
    ['system_timezone: Europe/Berln', /Berln is not a known time zone; .* Europe\/Berlin\?$/],
    ['system_timezone: Europe/BERLIN', /did you mean Europe\/Berlin\?$/],
    ['slurm_memory_per_cpu: 4', /4 means 4 MiB, .* did you mean 4G\?$/],
    ['slurm_reserved_mb: "2"', /did you mean 2G\?$/],
    ['jupyterhub_sizes: [{name: A, memory: 4096}]', /memory: 4096 means 4096 GiB.* 4096M\?$/],
    [lesson('nodes: ROOM, hours: Tue 10-12'), /nodes: ROOM is not a group of nodes.* room\?$/],
    [lesson('nodes: gpu, hours: Tue 10-12'), /gpu is not a group of nodes/],
    [lesson('nodes: all, course: phisics, hours: Tue 10-12'), /did you mean physics\?$/],
    [lesson('nodes: all, hours: Mon-Fri 9:00-5:00'), /lasts 20 hours.* 9:00-17:00$/],
    ['slurm_compute_group: rom', /did you mean room\?$/],
    ['apps_group: chemistry', /chemistry is not a group of any user in the configuration$/],
    ['jupyterhub_admins: [ada, adda]', /adda is not a user/],
    ['accounting_group_limits: {physiks: {jobs: 1}}', /did you mean physics\?$/],
    ['accounting_user_limits: {eda: {jobs: 1}}', /did you mean ada\?$/],
    ['environments_user_limits: {bob: {count: 1}}', /bob is not a user/],
  ] as const) {
    const text = `${NAMES}vars: {${vars}}`
    assert.equal(check(text), '')
    assert.match(doubts(text), wanted)
    assert.doesNotMatch(doubts(text), /\n/)
    assert.equal(doubts(text, text), '', 'a stored value warns no more')
  }
})

test('values that are meant give no warning', () => {
  for (const vars of [
    'system_timezone: Asia/Kolkata, slurm_memory_per_cpu: 1024, slurm_compute_group: gpu',
    'system_timezone: Etc/GMT+1, slurm_memory_per_cpu: 4M, slurm_compute_group: label_rack_a',
    'system_timezone: "", slurm_memory_per_cpu: unlimited, slurm_compute_group: slurm_worker',
    'system_timezone: "{{ zone }}", slurm_reserved_mb: 0, jupyterhub_admins: null',
    lesson('nodes: room, course: physics, hours: Fri 22:00-6:00'),
  ])
    assert.equal(doubts(`${NAMES}vars: {${vars}}`), '')
})

test.run()
