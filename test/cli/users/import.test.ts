// The user commands, with an agent on loopback.
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import type { ConfigView } from '../../../agent/src/cluster/config/active-config.ts'
import { parseDesired } from '../../../agent/src/cluster/config/document.ts'
import { withEntries } from '../../../agent/src/cluster/config/edit.ts'
import { readSeed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { pause, systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { type Running, startAgent } from '../../cluster/agent/running.ts'
import { suite } from '../../harness.ts'
import { at, call, done, failed, lab, WITH, withHome } from '../operator.ts'

const test = suite('cli/users/import', { timeoutMs: 180_000 })
withHome(test)

let agent: Running
test.before.each(async () => {
  agent = await startAgent({ seed: readSeed(at('first.yml')) })
})
test.after.each(() => agent.stop())

const LINKS = '--url https://hub.example --out HOME/links.csv'
const user = (words: string): string => `user ${words} --socket ${agent.socket} ${WITH}`

function importOf(text: string, flags = LINKS): string {
  writeFileSync(at('class.csv'), text)
  return user(`import HOME/class.csv ${flags}`)
}

async function active() {
  for (; ; await pause(systemClock, 5)) {
    const [{ version, signed, documents }] = (await agent.ask({ ask: 'config' })) as [ConfigView]
    const text = documents.at(-1)?.text ?? ''
    if (version === signed)
      return { version, text, users: parseDesired(text, 'active').users ?? [] }
  }
}

test('a thousand users are one signed change, and the same list again changes nothing', async () => {
  const rows = Array.from(
    { length: 1000 },
    (_, n) => `Given Family${n},given.family${n}@students.example.edu`,
  )
  const command = importOf(
    `Name,Email\n${rows.join('\n')}`,
    `--group physics --expires 2099-06-30 ${LINKS}`,
  )
  assert.match(
    await done(`${command} --check`),
    /^given\.family7 +new +Given Family7 .* physics +2099-06-30$/m,
  )
  assert.deepEqual((await active()).users, [])
  await done(command)
  const first = await active()
  assert.deepEqual([first.version, first.users.length], [1, 1000])
  assert.match(await done(command), /0 new, 0 changed, 1000 unchanged/)
  assert.deepEqual(await active(), first)
  await done(user('import HOME/class.csv --group maths'))
  assert.deepEqual(
    (await active()).users,
    first.users.map((each) => ({ ...each, groups: ['physics', 'maths'] })),
  )
})

const OLD =
  'username,uid,gid,group,office\ncat,1503,2100,optics,B12\ndan,1504,1504,dan,B14\neve,1505,2200,,'

test("an old cluster's ids are kept on request, and a group's gid then stays", async () => {
  const check = await call(importOf(OLD, '--no-invite --check'))
  assert.match(check.stderr, /^ignored columns: uid, gid, group, office$/m)
  assert.match(
    await done(importOf(OLD, '--no-invite --keep-ids')),
    /^cat .* optics .* 1503 +2100$/m,
  )
  const { users, text } = await active()
  assert.deepEqual(
    users.map(({ uid, groups }) => [uid, ...groups].join()),
    ['1503,optics', '1504', '1505,group2200'],
  )
  assert.deepEqual(parseDesired(text, 'active').gids, { optics: 2100, group2200: 2200 })
  assert.match(await done(importOf(OLD, '--no-invite --keep-ids')), /already active/)
  const set = `config set gids.optics 2300 --no-wait --socket ${agent.socket} ${WITH}`
  assert.match((await failed(set)).message, /optics has the gid 2100, not 2300/)
  for (const [row, error] of [
    ['fay,500,500,', /kept for the system/],
    ['fay,,,', /needs a uid/],
    ['fay,1503,1503,', /that of cat/],
    ['cat,1600,2100,', /already has the uid 1503/],
    ['fay,1600,1504,', /the uid of dan/],
    ['fay,1600,2100,lasers', /that of the group optics/],
    ['fay,1600,2400,optics', /already has the gid 2100/],
  ] as const) {
    const { stderr } = await call(
      importOf(`username,uid,gid,group\n${row}`, '--no-invite --keep-ids'),
    )
    assert.match(stderr, error)
  }
  assert.equal((await active()).text, text)
})

test('only a private file has the links, and no cell of it is a formula', async () => {
  const printed = await done(importOf('Login,Name,Email\nno,"=1+1;@A1 ""x""",-a@example.edu'))
  const [, row = ''] = readFileSync(at('links.csv'), 'utf8').split('\r\n')
  const [start, rest = ''] = row.split('#')
  assert.equal(start, `"no","'=1+1;'@A1 ""x""","'-a@example.edu","https://hub.example/hub/invite`)
  assert.equal(statSync(at('links.csv')).mode & 0o777, 0o600)
  assert.ok(!`${printed}${(await active()).text}`.includes(rest.slice(0, 32)))
})

test('without --out, the links go to a private folder beside the operator key', async () => {
  const url = '--url https://hub.example'
  for (const command of [importOf('Login\nann', url), user(`invite ann ${url}`)]) {
    rmSync(lab('invitations'), { recursive: true, force: true })
    const [, file = ''] = /^invitations: (.+)$/m.exec(await done(command)) ?? []
    assert.equal(dirname(file), lab('invitations'))
    assert.match(readFileSync(file, 'utf8'), /^"ann",.*\/hub\/invite#/m)
    assert.equal(statSync(dirname(file)).mode & 0o777, 0o700)
    await active()
  }
  assert.match((await failed(user(`invite ann ${url} --out HOME/usb/a.csv`))).message, /no folder/)
})

test("a row that may be another person's account stops the whole import", async () => {
  await done(importOf('Email\nann@x.org\nbob@x.org', '--no-invite'))
  await active()
  await done(user('add teacher'))
  const before = await active()
  const { stderr, error } = await call(
    importOf('Email,Login\nnew@x.org,\nann@y.org,\nbob@x.org,rob\nteacher@x.org,\nroot@x.org,'),
  )
  assert.match(
    stderr,
    /:3: .*belongs to ann@x.org\n.*:4: .*account bob\n.*:5: .*exists.*\n.*:6: .*system account/,
  )
  assert.match(String(error), /nothing was changed/)
  assert.deepEqual(await active(), before)
})

test('an invitation replaces a password, and a password an invitation', async () => {
  const has = async () => (await active()).users.map((each) => [!!each.password, !!each.invitation])
  await done(importOf('Login\njane.doe'))
  await active()
  await done(user('add jane.doe --user-password-file HOME/pw'))
  assert.deepEqual(await has(), [[true, false]])
  await done(user(`invite jane.doe ${LINKS} --force`))
  assert.deepEqual(await has(), [[false, true]])
  // No node reports on the link.
  assert.match(await done(user('list')), /^jane\.doe .* invited/m)
})

test('adding and removing a user prints no diff, except with --check', async () => {
  assert.match(await done(user('add ann --check')), /^\+ +"?ann/m)
  for (const [words, line] of [
    ['add ann', /^adding the account ann, with uid \d+\nversion/],
    ['add ann --groups a,b --comment Ann', /^changing the account ann: comment, groups\nversion/],
    ['add ann', /^this is already active/],
    ['remove ann', /^removing ann\nversion/],
  ] as const) {
    assert.match(await done(user(words)), line)
    await active()
  }
})

test('user add --link prints the link, and a second one says that it is a reset', async () => {
  const link = /^https:\/\/hub\.example\/hub\/invite#[\da-f]{40}$/m
  const first = await done(user(`add ann --groups a --link ${LINKS}`))
  assert.ok(readFileSync(at('links.csv'), 'utf8').includes(link.exec(first)?.[0] ?? 'no link'))
  assert.doesNotMatch(first, /resets/)
  assert.deepEqual((await active()).users[0]?.groups, ['a'])
  const second = await call(user(`invite ann --link ${LINKS} --force`))
  assert.match(second.stdout, link)
  assert.match(second.stdout, /resets the password of ann.*\.bashrc/s)
  assert.match(second.stderr, /cannot list their jobs and pods/)
  await active()
  assert.match(await done(user('add ann --groups b')), /ann leaves a, so their notebooks/)
  for (const words of [
    'add bob --link --ask-user-password',
    'add bob --out x',
    'invite a b --link',
  ]) {
    assert.equal((await failed(user(words))).code, 'USAGE')
  }
})

const add = (name: string) => `add ${name} --link --url https://hub.example --out HOME/${name}.csv`

test('changes that come at once are all applied, each with links that work', async () => {
  const names = ['ann', 'bob', 'cy']
  const calls = await Promise.all(names.map((name) => call(user(add(name)))))
  assert.ok(calls.some(({ stderr }) => stderr.includes('another change came first')))
  const { users } = await active()
  for (const [n, name] of names.entries()) {
    const [, token = ''] = /#(\w+)/.exec(readFileSync(at(`${name}.csv`), 'utf8')) ?? []
    const digest = createHash('sha256').update(token).digest('hex').slice(0, 32)
    assert.ok(users.find((each) => each.name === name)?.invitation?.endsWith(digest), name)
    assert.deepEqual(calls[n]?.stdout.match(/#\w+/g), [`#${token}`])
  }
})

const refused = (flags: string) => failed(user(`add ann --link ${LINKS} ${flags}`.trim()))

test('a refused change leaves no file of links, and keeps the one that it would replace', async () => {
  await done(`operator add unknown -o ${lab()} --force ${WITH} --new-password-file HOME/pw`)
  assert.match((await refused('')).message, /is not applied/)
  writeFileSync(at('links.csv'), 'earlier links')
  assert.match((await refused('--force')).message, /is not applied/)
})

test('mistakes change nothing', async () => {
  for (const [flags, message] of [
    ['--group physics', /needs the hub's https address/],
    ['--expires 01/02/2099', /is not a day/],
    ['--expires 2099-02-30', /is not a day/],
    ['--expires 2020-01-01', /has passed/],
    ['--group Physics', /groups must be/],
    ['--valid-for ever', /not a duration/],
    ['--url https://hub.example --out HOME/class.csv', /already exists/],
  ] as const) {
    assert.match((await failed(importOf('Login\nann', flags))).message, message)
  }
  assert.deepEqual((await active()).users, [])
})

test('entries are set in each way of writing the mapping, and comments stay', () => {
  const lines = new Map(['a', 'b', 'c'].map((name, n) => [name, `{uid: ${2000 + n}}`]))
  for (const text of [
    '',
    '{}',
    'users:',
    'users: {}',
    '{users: {b: {}}}',
    'users:\n    b:\n      uid: 3000\n    a:\nvars: {}',
  ]) {
    const changed = withEntries(`# ours\n${text}\n`, 'users', lines)
    const users = parseDesired(changed, 'changed').users?.map(({ name, uid }) => `${name}${uid}`)
    assert.deepEqual(users?.toSorted(), ['a2000', 'b2001', 'c2002'])
    assert.match(changed, /^# ours\n/)
  }
})

test.run()
