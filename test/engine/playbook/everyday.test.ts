// Loops, rescues and file modules in everyday use, with the values that ansible-core 2.19 gives.
import assert from 'node:assert/strict'
import { userInfo } from 'node:os'
import { suite } from '../../harness.ts'
import { afterTasks, runTasks, say, spoken } from './by-hand.ts'
import { runLocal } from './local.ts'

const test = suite('engine/playbook/everyday', { timeoutMs: 120_000 })

const path = '{{ folder }}/a'
const write = (content: string) => ({ copy: { content, dest: path } })
const shell = (cmd: string) => ({ shell: { cmd, chdir: '{{ folder }}' } })

test('notify sees the item, and every item that ran notifies', async () => {
  const handlers = ['a', 'b', 'c'].map((name) => ({ name, ...say(name) }))
  const task = {
    debug: {},
    loop: ['a', 'b', 'c'],
    when: "item != 'c'",
    changed_when: "item == 'a'",
    notify: '{{ item }}',
  }
  assert.deepEqual(spoken(await runLocal({ plays: [{ tasks: [task], handlers }] })), ['a', 'b'])
})

test('an undefined variable in notify fails the task, not the run', async () => {
  const block = [{ debug: {}, changed_when: true, notify: '{{ missing }}' }]
  assert.deepEqual(spoken(await runTasks([{ block, rescue: [say('rescued')] }])), ['rescued'])
})

test('a loop is ignored if ignore_errors is true for each failed item', async () => {
  const tasks = [
    [true, true],
    [true, false],
  ].map((loop, index) => ({
    block: [{ fail: {}, loop, ignore_errors: '{{ item }}' }],
    rescue: [say(`rescued ${index}`)],
  }))
  assert.deepEqual(spoken(await runTasks(tasks)), ['rescued 1'])
})

test('ansible_failed_task has the rendered name', async () => {
  const block = [{ name: 'step {{ 1 + 1 }}', fail: {} }]
  const tried = await runTasks([{ block, rescue: [say('{{ ansible_failed_task.name }}')] }])
  assert.deepEqual(spoken(tried), ['step 2'])
})

test('string arguments keep the digits of floats and large ints', async () => {
  const tasks = [
    write('[s]\n'),
    { ini_file: { path, section: 's', option: 'a', value: '{{ 2.0 }}' } },
    { ini_file: { path, section: 's', option: 'b', values: ['{{ 1.0 }}', '{{ 2 ** 70 }}'] } },
  ]
  const { stdout } = await afterTasks(tasks, 'cat a')
  assert.equal(stdout, '[s]\na = 2.0\nb = 1.0\nb = 1180591620717411303424')
})

test('paths expand the variables that are set, and homes', async () => {
  const environment = { TOP: '{{ folder }}', HOME: '{{ folder }}/home' }
  const folders = [`$\{TOP}/a$NOT_SET`, '$TOP/b', '~/c']
  const tasks = [
    { file: { path: '{{ item }}', state: 'directory' }, loop: folders, environment },
    { find: { paths: '~', file_type: 'directory' }, environment, register: 'found' },
    say("{{ found.files | map(attribute='path') | map('basename') | join }}"),
    { ...shell('ls -d a?NOT_SET b'), register: 'listed' },
    say('{{ listed.stdout_lines | join(" ") }}'),
    { stat: { path: '{{ item }}' }, loop: ['$HOME', `~${userInfo().username}`], register: 'homes' },
    say('{{ homes.results[0].stat.path is abs }} {{ homes.results[1].stat.path }}'),
  ]
  assert.deepEqual(spoken(await runTasks(tasks)), [
    'c',
    'a$NOT_SET b',
    `True ${userInfo().homedir}`,
  ])
})

test('the target of a link and a remote src are expanded too', async () => {
  const environment = { HOME: '{{ folder }}' }
  const tasks = [
    write('x'),
    { file: { src: '~/a', dest: '~/link', state: 'link' }, environment },
    { copy: { src: '$HOME/a', dest: '~/copy', remote_src: true }, environment },
  ]
  assert.equal((await afterTasks(tasks, 'cat link copy')).stdout, 'xx')
})

test('patterns of lineinfile and blockinfile see the newline', async () => {
  const tasks = [
    write('key\nb\n\nlast\n'),
    { lineinfile: { path, regexp: '^key\\s', line: 'key 1' } },
    { lineinfile: { path, regexp: '^\\n', state: 'absent' } },
    { blockinfile: { path, block: 'x', marker: '{mark}', insertafter: '^b\\s' } },
  ]
  assert.equal((await afterTasks(tasks, 'cat a')).stdout, 'key 1\nb\nBEGIN\nx\nEND\nlast')
})

test('a dot matches the carriage return of a Windows line', async () => {
  const tasks = [
    write('a=1\r\nb=2\r\nc=3\r\n'),
    { lineinfile: { path, regexp: '^a=.*$', line: 'a=4' } },
    { replace: { path, regexp: '^(b)=.*$', replace: '\\1=5' } },
  ]
  assert.equal((await afterTasks(tasks, "tr '\\r' R < a")).stdout, 'a=4\nb=5\nc=3R')
})

test('ini_file finds a section after a BOM or with blanks; an empty name is none', async () => {
  const tasks = [
    shell("printf '\\357\\273\\277[s]\\na = 1\\n[ t ]\\nb = 1\\n' > a"),
    { ini_file: { path, section: 's', option: 'a', value: 2 } },
    { ini_file: { path, section: 't', option: 'b', value: 3 } },
    { ini_file: { path, section: '', option: 'top', value: 4 } },
  ]
  assert.equal(
    (await afterTasks(tasks, 'tail -c +4 a')).stdout,
    'top = 4\n[s]\na = 2\n[ t ]\nb = 3',
  )
})

test('find takes depth 0, any bit of a mode and symbols, and refuses unknown units', async () => {
  const cases: [Record<string, unknown>, string][] = [
    [{ depth: 0 }, '/d/a /d/e/b'],
    [{ mode: '0044', exact_mode: false }, '/d/a'],
    [{ mode: 'o=r', exact_mode: false }, '/d/a'],
    [{ contains: 'x$' }, '/d/e/b'],
    [{ paths: '{{ folder }}/./d//e/' }, '/d/e/b'],
    [{ age: '-2days', size: '-1kb' }, '/d/a /d/e/b'],
    [{ age: '2months' }, 'failed'],
    [{ size: '1.5g' }, 'failed'],
  ]
  const names = "r.files | map(attribute='path') | join(' ') | replace(folder, '')"
  const tasks = cases.flatMap(([more]) => [
    {
      find: { paths: '{{ folder }}/d', recurse: true, ...more },
      register: 'r',
      ignore_errors: true,
    },
    say(`{{ 'failed' if r is failed else ${names} }}`),
  ])
  const make = shell("umask 77; mkdir -p d/e; touch d/a; chmod 604 d/a; printf 'x\\r\\n' > d/e/b")
  assert.deepEqual(
    spoken(await runTasks([make, ...tasks])),
    cases.map(([, found]) => found),
  )
})

test.run()
