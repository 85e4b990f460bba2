// Goal: deploy and config set, unset and edit change the configuration in one step, and change
// nothing on bad input. Method: a real agent on loopback; rollouts are in test/lab/release/operate.
import assert from 'node:assert/strict'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { withSetting } from '../../../agent/src/cli/config/config-edit.ts'
import type { ConfigView } from '../../../agent/src/cluster/config/active-config.ts'
import { parseDesired } from '../../../agent/src/cluster/config/document.ts'
import { readSeed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { ClusterError } from '../../../agent/src/shared/errors.ts'
import { pause, systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { type Running, startAgent } from '../../cluster/agent/running.ts'
import { suite } from '../../harness.ts'
import { type Called, callCli } from '../call.ts'
import { at, call, done, failed, home, lab, PASSWORD, WITH, withHome } from '../operator.ts'

const test = suite('cli/operate/deploy')
withHome(test)

let agent: Running
test.before.each(async () => {
  agent = await startAgent({ seed: readSeed(at('first.yml')) })
})
test.after.each(() => agent.stop())

const TASK = '- name: Greet\n  debug: {msg: hello}\n'
const there = (words: string): string => `${words} --socket ${agent.socket} --no-wait`

function write(path: string, text: string): void {
  mkdirSync(dirname(at(path)), { recursive: true })
  writeFileSync(at(path), text)
}

/** The text of that version, once it is active; the limit of the test ends this. */
async function active(version: number): Promise<string> {
  for (;;) {
    const [view] = (await agent.ask({ ask: 'config' })) as [ConfigView]
    if ((view.version ?? 0) === version) return view.documents.at(-1)?.text ?? ''
    await pause(systemClock, 5)
  }
}

test('a plain role is named after its folder, takes its dependencies, and asks for one password', async () => {
  write('roles/acme.my_web/tasks/main.yml', TASK)
  write('roles/acme.my_web/meta/main.yml', 'dependencies: [{role: base}]\n')
  write('roles/acme.my_web/tests/test.yml', 'not: [a playbook\n')
  write('roles/acme.my_web/vars/Arch Linux.yml', 'port: 81\n')
  write('roles/base/tasks/main.yml', TASK)
  const words = there('deploy HOME/roles/acme.my_web -e port=80 -e tag=1.10')
  const { error, stdout, asked } = await call(words, PASSWORD)
  assert.equal(error, undefined)
  assert.equal(asked.length, 1)
  assert.match(stdout, /^my-web 1\.0\.0: new\n[^]*^new: roles\/base\/tasks\/main\.yml$/m)
  assert.doesNotMatch(stdout, /tests/)
  const role = parseDesired(await active(1), 'active').roles.get('my-web')
  assert.deepEqual(role?.vars, { port: 80, tag: '1.10' })
})

const deploy = (): Promise<string> => done(there(`deploy HOME/web ${WITH}`))

test('changed files get the next version, unchanged ones none, and a higher role.yml counts', async () => {
  write('web/role.yml', 'name: web\nversion: 2.0.0\n')
  write('web/site.yml', '- hosts: all\n')
  assert.match(await deploy(), /^web 2\.0\.0: new/)
  await active(1)
  assert.match(await deploy(), /^web 2\.0\.0: the files are unchanged\nthis is already active/)
  write('web/site.yml', '- hosts: all\n  gather_facts: false\n')
  assert.match(await deploy(), /^web 2\.0\.1: was 2\.0\.0\n[^]*^\+ {2}gather_facts: false$/m)
  await active(2)
  assert.match(await deploy(), /^web 2\.0\.1: the files are unchanged/)
  assert.equal(readFileSync(at('web/role.yml'), 'utf8'), 'name: web\nversion: 2.0.0\n')
  write('web/role.yml', 'name: web\nversion: 3.0.0\n')
  assert.match(await deploy(), /^web 3\.0\.0: was 2\.0\.1/)
})

test('--check predicts nothing for a role that reads a variable of the agent, and says which', async () => {
  write('web/tasks/main.yml', '- name: Copy\n  template: {src: list.j2, dest: /etc/list}\n')
  for (const name of ['cluster_os_artifacts', 'cluster_os_users', 'cluster_os_node_id']) {
    write('web/templates/list.j2', `{{ cluster_os_ipv4 }} {{ ${name} }}\n`)
    const output = await done(there(`deploy HOME/web --check ${WITH}`))
    assert.match(output, new RegExp(`^no prediction for the nodes: the role reads ${name},`, 'm'))
  }
})

test('a role that members cannot run is refused at its own file, before any password', async () => {
  write('bad/tasks/main.yml', '- name: Greet\n  command: wall hello\n  run_once: true\n')
  const { error, stderr, asked } = await call(there('deploy HOME/bad'))
  assert.ok(error instanceof ClusterError && error.exitCode === 65)
  assert.ok(stderr.includes(`${at('bad/tasks/main.yml')}:3`), stderr)
  assert.deepEqual([asked, await active(0)], [[], ''])
})

test('a module that members may not reach gives one warning, at its own file', async () => {
  write('web/tasks/main.yml', '- {include_tasks: other.yml, when: is_arch}\n')
  write('web/tasks/other.yml', '- pacman: {name: a}\n')
  const { exitCode, stderr } = await call(there(`deploy HOME/web ${WITH}`))
  assert.equal(exitCode, 0)
  assert.match(stderr, /^warning: .* a host that reaches it will fail\n$/)
  assert.ok(stderr.includes(`${at('web/tasks/other.yml')}:1`), stderr)
})

test('-e takes JSON, YAML and files as run does, and later ones win', async () => {
  write('web/tasks/main.yml', TASK)
  write('vars.yml', 'port: 1\ntag: "8"\ntext: |\n  a\n  {{ b }}\nodd: "\\u2028"\n')
  const given = ['@HOME/vars.yml', '{"port":2,"map":{"a":[null]}}', '{on_top: yes}', 'line=a b=c']
  const words = [...there(`deploy HOME/web ${WITH}`).split(' '), ...given.flatMap((e) => ['-e', e])]
  const { error, stderr } = await callCli(
    words.map((word) => word.replace('HOME', home)),
    { environment: (name) => (name === 'HOME' ? home : undefined) },
  )
  assert.equal(error, undefined)
  assert.match(stderr, /^warning: -e sets only line/)
  assert.deepEqual(parseDesired(await active(1), 'active').roles.get('web')?.vars, {
    port: 2,
    tag: '8',
    text: 'a\n{{ b }}\n',
    odd: '\u2028',
    map: { a: [null] },
    on_top: true,
    line: 'a b=c',
  })
})

test('mistakes in the words of deploy and config change nothing', async () => {
  write('users/tasks/main.yml', TASK)
  write('vault.yml', '$ANSIBLE_VAULT;1.1;AES256\n00\n')
  write('web/tasks/main.yml', TASK)
  for (const [words, message] of [
    ['deploy', /needs the folder/],
    ['deploy HOME/none', /is not the folder of a role/],
    ['deploy HOME/users', /built in/],
    ['deploy HOME/web --name Web', /cannot be the name/],
    ['deploy HOME/web -e port', /not NAME=VALUE/],
    ['deploy HOME/web -e @HOME/vault.yml', /has a vault/],
    ['deploy HOME/web -e {"ansible_user":1}', /cannot be set here/],
    ['deploy HOME/web --group nobody', /nobody/],
    ['config set vars.a', /takes KEY VALUE/],
    ['config set vars..a 1', /is not a key/],
    ['config set role.web.vars.a 1', /role/],
    ['config set roles.web.vars.a 1', /needs a bundle/],
    ['config unset vars.a', /is not set/],
    ['config edit now', /takes no word/],
  ] as const) {
    assert.match((await failed(there(words))).message, message, words)
  }
  assert.equal(await active(0), '')
})

test('config set and unset change one key, and --check only shows it', async () => {
  assert.match(
    await done(there('config set vars.zone north --check')),
    /^\+vars: \{zone: "north"\}$/m,
  )
  assert.equal(await active(0), '')
  await done(there(`config set vars.zone north ${WITH}`))
  assert.deepEqual(parseDesired(await active(1), 'active').vars, { zone: 'north' })
  await done(there(`config unset vars.zone ${WITH}`))
  assert.deepEqual(parseDesired(await active(2), 'active').vars, {})
})

test('a value may begin with a dash', async () => {
  assert.match(await done(there('config set vars.a -5 --check')), /\{a: -5\}/)
  assert.match(await done(`${there('config set --check')} -- vars.a --fast`), /\{a: "--fast"\}/)
})

test('a value stays text unless it is plainly something else, and comments stay', () => {
  const texts = [
    '1.10',
    '007',
    'yes',
    'a: b # c',
    '{{ x }}',
    'a\nroles: {}',
    '',
    '2026-01-01',
    'é "',
  ]
  const others = { '8': 8, true: true, '[a, 1]': ['a', 1], '{a: b}': { a: 'b' }, '"8"': '8' }
  for (const [typed, meant] of [
    ...texts.map((each) => [each, each] as const),
    ...Object.entries(others),
  ]) {
    const text = withSetting('# ours\nvars:\n  a: 1 # kept\n  b: 2\n', ['vars', 'a'], typed)
    assert.deepEqual(parseDesired(text, 'set').vars, { a: meant, b: 2 }, typed)
    assert.match(text, /^# ours\n[^]*# kept\n/)
  }
})

function edit(line: string): Promise<Called> {
  const own: Record<string, string> = { HOME: home, EDITOR: `echo '${line}' >>` }
  const words = there(`config edit ${WITH}`).replaceAll('HOME', home).split(' ')
  return callCli(words, { environment: (name) => own[name] })
}

test('config edit applies the draft, and keeps one that is refused', async () => {
  assert.equal((await edit('vars: {a: 1}')).exitCode, 0)
  assert.equal(await active(1), 'vars: {a: 1}\n')
  assert.deepEqual(readdirSync(lab('drafts')), [])
  const { error, stderr } = await edit('role: {}')
  assert.ok(error instanceof ClusterError && error.code === 'DESIRED')
  const [, draft = ''] = /config apply (\S+)/.exec(stderr) ?? []
  assert.equal(readFileSync(draft, 'utf8'), 'vars: {a: 1}\nrole: {}\n')
})

/** With an answer, there is a terminal. */
async function applyFile(
  text: string,
  flags = '',
  answer?: string,
): Promise<Called & { asked: number }> {
  write('next.yml', text)
  let asked = 0
  const ask = (): Promise<string> => {
    asked += 1
    return Promise.resolve(answer ?? '')
  }
  const words = `config apply HOME/next.yml ${WITH} --socket ${agent.socket} ${flags}`
  const called = await callCli(words.trim().replaceAll('HOME', home).split(' '), {
    environment: (name) => (name === 'HOME' ? home : undefined),
    ...(answer !== undefined && { ask }),
  })
  return { ...called, asked }
}

for (const [how, flags, answer, questions] of [
  ['with --force and no terminal', '--force', undefined, 0],
  ['with --force', '--force', 'no', 0],
  ['after a yes', '', 'y', 1],
] as const) {
  test(`an empty file removes all users with a warning ${how}`, async () => {
    assert.equal((await applyFile('users: {ada: {}, bob: {}}\n')).stderr, '')
    await active(1)
    const { exitCode, stderr, asked } = await applyFile('', flags, answer)
    assert.deepEqual([exitCode, asked], [0, questions])
    assert.match(stderr, /^warning: .* is empty: it removes all 2 users/)
    assert.equal(parseDesired(await active(2), 'active').users, undefined)
  })
}

test('a file without users changes nothing on a terminal unless that is confirmed', async () => {
  await applyFile('users: {ada: {}, bob: {}}\n')
  await active(1)
  for (const text of ['', '# nothing\n', '{}\n', 'vars: {a: 1}\nusers:\n']) {
    const { error, stderr } = await applyFile(text, '', '')
    assert.match(String(error), /would remove the users ada, bob; nothing was changed/)
    assert.match(stderr, /removes all 2 users/)
    const checked = await applyFile(text, '--check', '')
    assert.deepEqual([checked.exitCode, checked.asked, checked.stderr], [0, 0, stderr])
  }
  assert.match((await call(there('config unset users --check'))).stderr, /removes all 2 users/)
})

test('without a terminal, a file that lacks a user is refused unless it is forced', async () => {
  await applyFile('users: {ada: {}, bob: {}}\n')
  await active(1)
  assert.match(String((await applyFile('')).error), /would remove the users ada, bob;/)
  const lacking = 'users: {ada: {}, eve: {}}\n'
  assert.match(String((await applyFile(lacking)).error), /would remove the user bob;/)
  assert.equal((await applyFile(lacking, '--force')).exitCode, 0)
  assert.deepEqual(
    parseDesired(await active(2), 'active').users?.map(({ name }) => name),
    ['ada', 'eve'],
  )
})

test('an empty file that is signed without the cluster gives a warning', async () => {
  write('empty.yml', '')
  const { stderr } = await call(`config apply HOME/empty.yml --replaces 0 ${WITH}`)
  assert.match(stderr, /^warning: .* removes every user/)
})

test('the only member cannot be removed, and upgrade and join refuse what is no package', async () => {
  const socket = `--socket ${agent.socket}`
  const [{ id }] = (await agent.ask({ ask: 'status' })) as [{ id: string }]
  assert.match((await failed(`remove ${id} ${socket}`)).message, /the only member/)
  assert.match((await failed(`upgrade HOME/first.yml ${socket}`)).message, /not a Debian package/)
  assert.match((await failed('join h --package HOME/none')).message, /not a Debian package/)
  assert.match((await failed('join')).message, /needs machines/)
})

test.run()
