// Idioms of existing playbooks, with the values that ansible-core 2.19 gives.
import assert from 'node:assert/strict'
import { suite } from '../../harness.ts'
import { afterTasks, runTasks, say, spoken } from './by-hand.ts'
import { runLocal } from './local.ts'

const test = suite('engine/playbook/idioms', { timeoutMs: 120_000 })

const hosts = { a: {}, b: { port_of_b: 81 }, c: {} }
const failB = { fail: {}, when: "inventory_hostname == 'b'" }

const shell = (text: string) => ({ shell: text, args: { chdir: '{{ folder }}' } })

test('a lone backslash continues a command, in literal and in folded YAML', async () => {
  const tasks = [shell('echo a \\\nb \\\n  c > 1\n'), shell("printf '%s,' a \\ b > 2\n")]
  assert.equal((await afterTasks(tasks, 'cat 1 2')).stdout, 'a b c\na,b,')
})

const copy = (content: string, name: string) => ({
  copy: { content, dest: `{{ folder }}/${name}` },
  vars: { text: '{"a":  {{ 1 }}}' },
})

test('content keeps the newline after rendered JSON, and the numbers of a dict', async () => {
  const tasks = [copy('{{ text }}\n', '1'), copy("{{ {'b': 1.0, 2: 2 ** 64, 1: 'ü'} }}", '2')]
  const { stdout } = await afterTasks(tasks, 'cat 1 2')
  assert.equal(stdout, '{"a":  1}\n{"b": 1.0, "2": 18446744073709551616, "1": "\\u00fc"}')
})

test('replace edits a file in the encoding that it is given', async () => {
  const path = '{{ folder }}/a'
  const tasks = [
    { shell: { cmd: `printf 'gr\\374n' > ${path}` } },
    { replace: { path, regexp: 'ü', replace: 'ä', encoding: 'latin-1' } },
  ]
  assert.equal((await afterTasks(tasks, 'od -An -tx1 a')).stdout, ' 67 72 e4 6e')
})

test('action takes args, a whole command as module, and the package manager', async () => {
  const tasks = [
    { action: { module: 'debug', args: { msg: '=args' } } },
    { local_action: { module: 'debug msg==whole' } },
    { action: '{{ ansible_pkg_mgr }} name=a', when: false },
  ]
  const tried = await runTasks(tasks, { args: ['--strict'] })
  assert.deepEqual(spoken(tried), ['args', 'whole'])
  assert.equal(tried.rows.at(-1)?.task, 'package')
  const other = await runTasks([{ action: '{{ tool }} name=a' }])
  assert.match(other.rows[0]?.msg ?? '', /a template cannot name the module: \{\{ tool \}\}/)
})

test('ansible_play_hosts loses the hosts that failed in an earlier batch', async () => {
  const plays = [{ serial: 2, tasks: [failB, say('{{ ansible_play_hosts | join }}')] }]
  assert.deepEqual(spoken(await runLocal({ plays, hosts })), ['ac', 'ac'])
})

test('ansible_play_batch has the order of the play', async () => {
  const tasks = [{ ...say('{{ ansible_play_batch | join }}'), run_once: true }]
  const plays = [{ order: 'reverse_sorted', tasks }]
  assert.deepEqual(spoken(await runLocal({ plays, hosts })), ['cba'])
})

test('clear_host_errors takes back the hosts that an earlier play lost', async () => {
  const name = say('{{ inventory_hostname }}')
  const clear = { meta: 'clear_host_errors' }
  const plays = [{ tasks: [failB] }, { tasks: [clear, name] }, { tasks: [name] }]
  const tried = await runLocal({ plays, hosts })
  assert.deepEqual([spoken(tried).join(''), tried.exitCode], ['acabc', 0])
})

const include = (more: object) => ({ include_role: { name: 'r', ...more } })

test('allow_duplicates: false counts an earlier include without it', async () => {
  const files = { 'roles/r/tasks/main.yml': JSON.stringify([say('r')]) }
  const tasks = [include({}), include({ allow_duplicates: false }), include({})]
  assert.deepEqual(spoken(await runTasks(tasks, { files })), ['r', 'r'])
})

test('a delegated task has ansible_delegated_vars', async () => {
  const tasks = [
    { ...say('{{ ansible_delegated_vars.b.port_of_b }}'), delegate_to: 'b' },
    say('{{ ansible_delegated_vars is defined }}'),
  ]
  const tried = await runLocal({ plays: [{ hosts: 'a', tasks }], hosts })
  assert.deepEqual(spoken(tried), ['81', 'False'])
})

test('the results of a loop hold its index_var', async () => {
  const tasks = [
    { ping: {}, loop: ['x', 'y'], loop_control: { index_var: 'i' }, when: 'i', register: 'r' },
    say("{{ r.results | map(attribute='i') | join(',') }}"),
  ]
  assert.deepEqual(spoken(await runTasks(tasks)), ['0,1'])
})

test('a task that exceeds its timeout is timedout', async () => {
  const tasks = [
    { command: 'sleep 600', timeout: 1, register: 'r', ignore_errors: true },
    say('{{ r is timedout }} {{ r.timedout.period }}'),
  ]
  assert.deepEqual(spoken(await runTasks(tasks)), ['True 1'])
})

test('a list among tags counts with its tags', async () => {
  const tasks = [{ ...say('chosen'), tags: [['a', 'b'], 'c'] }, say('other')]
  assert.deepEqual(spoken(await runTasks(tasks, { args: ['--tags', 'b'] })), ['chosen'])
})

test('inventory_hostnames finds no host for an unknown group', async () => {
  const text =
    "{{ query('inventory_hostnames', 'all:!x') }} {{ query('inventory_hostnames', 'x') }}"
  assert.deepEqual(spoken(await runTasks([say(text)])), ["['h'] []"])
})

test.run()
