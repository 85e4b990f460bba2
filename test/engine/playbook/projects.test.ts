// Where the variables and files of a project are found. The values are those of ansible-core 2.19,
// but for the leniencies that docs/reference/playbooks/ansible-differences.md names.
import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import { afterTasks, runTasks, say, spoken } from './by-hand.ts'
import { runLocal } from './local.ts'

const test = suite('engine/playbook/projects', { timeoutMs: 120_000 })

test('an implicit localhost has the variables of all, but is not reached by them', async () => {
  const files = {
    'group_vars/all.yml':
      '{a: 1, ansible_connection: ssh, ansible_host: "{{ address }}", target: h}',
    'host_vars/localhost.yml': 'b: 2',
  }
  const tasks = [{ ping: {} }, say('{{ a }} {{ b }} {{ ansible_connection }}')]
  const plays = [
    { hosts: 'localhost', tasks },
    {
      hosts: "{{ target | default('localhost') }}",
      tasks: [say("{{ inventory_hostname }} {{ hostvars['127.0.0.1'].a }}")],
    },
  ]
  assert.deepEqual(spoken(await runLocal({ plays, files })), ['1 2 local', 'localhost 1'])
})

test('an imported playbook has the group_vars beside it', async () => {
  const play = { hosts: 'all', gather_facts: false, tasks: [say('{{ a }} {{ b }}')] }
  const files = {
    'group_vars/all.yml': '{a: top, b: top}',
    'sub/group_vars/all.yml': 'a: sub',
    'sub/play.yml': JSON.stringify([play]),
  }
  const imported = { import_playbook: 'sub/play.yml', hosts: undefined, gather_facts: undefined }
  const tried = await runLocal({ plays: [play, imported, play], files })
  assert.deepEqual(spoken(tried), ['top top', 'sub top', 'top top'])
})

test('inventory_dir and inventory_file are those of the file that names the host', async () => {
  const files = { 'prod/more.yml': 'web: {hosts: 10.0.0.1}\nsite: {children: web}' }
  const text =
    '{{ inventory_hostname_short }} {{ inventory_dir | relpath(playbook_dir) }} {{ inventory_file | basename }}'
  const plays = [{ hosts: 'h:site', tasks: [say(text)] }]
  const tried = await runLocal({ plays, files, args: ['-i', 'FOLDER/prod'] })
  assert.deepEqual(spoken(tried), ['h . hosts.yml', '10.0.0.1 prod more.yml'])
})

test('hostvars lists group_names, and its variables may use playbook_dir', async () => {
  const hosts = { h: { key: '{{ playbook_dir }}/key' } }
  const text = "{{ hostvars.h.key == folder ~ '/key' }} {{ 'group_names' in hostvars.h.keys() }}"
  assert.deepEqual(spoken(await runTasks([say(text)], { hosts })), ['True True'])
})

test("a role's vars, templates and files win over a file of tasks with the same name", async () => {
  const tasks = [
    { include_vars: 'Debian.yml' },
    { include_vars: { file: '{{ item }}', name: 'found' }, with_first_found: ['Debian.yml'] },
    { template: { src: 'Debian.yml', dest: '{{ folder }}/a' } },
    { copy: { src: 'Debian.yml', dest: '{{ folder }}/b' } },
    { include_tasks: 'Debian.yml' },
  ]
  const files = {
    'roles/r/tasks/main.yml': JSON.stringify(tasks),
    'roles/r/tasks/Debian.yml': '- copy: {content: tasks, dest: "{{ folder }}/c"}',
    'roles/r/vars/Debian.yml': 'v: vars',
    'roles/r/templates/Debian.yml': '{{ v }} {{ found.v }} ',
    'roles/r/files/Debian.yml': 'files ',
  }
  const { stdout } = await afterTasks([{ import_role: { name: 'r' } }], 'cat a b c', { files })
  assert.equal(stdout, 'vars vars files tasks')
})

test('a dependency finds the files of the role that needs it', async () => {
  const files = {
    'roles/r/meta/main.yml': 'dependencies: [d]',
    'roles/r/files/note': 'of r',
    'roles/d/tasks/main.yml': JSON.stringify([say("{{ lookup('file', 'note') }}")]),
  }
  assert.deepEqual(spoken(await runLocal({ plays: [{ roles: ['r'] }], files })), ['of r'])
})

test('a name in vars_files may use a variable of an earlier file', async () => {
  const files = { 'a.yml': 'next: b', 'b.yml': 'v: found' }
  const plays = [{ vars_files: ['a.yml', '{{ next }}.yml'], tasks: [say('{{ v }}')] }]
  assert.deepEqual(spoken(await runLocal({ plays, files })), ['found'])
})

const run = (word: string) =>
  runTasks([], { settings: `[defaults]\nforce_valid_group_names = ${word}\n` })

test('force_valid_group_names gives a warning where it would rename groups', async () => {
  assert.match((await run('always')).stderr, /force_valid_group_names is not read/)
  assert.doesNotMatch((await run('ignore')).stderr, /force_valid_group_names/)
})

test.run()
