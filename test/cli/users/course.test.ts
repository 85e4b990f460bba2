// cluster-os course add, with an agent on loopback.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import type { ConfigView } from '../../../agent/src/cluster/config/active-config.ts'
import { parseDesired } from '../../../agent/src/cluster/config/document.ts'
import { readSeed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { pause, systemClock } from '../../../agent/src/shared/sys/clock.ts'
import { type Running, startAgent } from '../../cluster/agent/running.ts'
import { suite } from '../../harness.ts'
import { at, call, done, failed, WITH, withHome } from '../operator.ts'

const test = suite('cli/users/course', { timeoutMs: 180_000 })
withHome(test)

const OTHER_LESSON = { nodes: 'all', course: 'maths', hours: 'Mon 8:00-9:00' }
const CONFIG = `users: {emmy: {groups: [maths], email: noether@example.edu}}
roles:
  users: {}
  shared: {}
  environments: {}
  slurm: {vars: {slurm_timetable: [${JSON.stringify(OTHER_LESSON)}]}}
`
const TEACHERS = '--teachers ada@example.edu,noether@example.edu'
const WHOLE = `${TEACHERS} --environment HOME/environment.yml --hours Tue10:00-12:00`

let agent: Running
const own = (words: string): string => `${words} --socket ${agent.socket} ${WITH}`

async function active() {
  for (; ; await pause(systemClock, 5)) {
    const [{ version, signed, documents }] = (await agent.ask({ ask: 'config' })) as [ConfigView]
    const { users = [], roles } = parseDesired(documents.at(-1)?.text ?? '', 'active')
    if (version === signed) return { version, users, roles }
  }
}

function add(count: number, flags: string, name = 'physics'): string {
  const rows = Array.from({ length: count }, (_, n) => `Student ${n},s.${n}@example.edu,00${n}`)
  writeFileSync(at('class.csv'), `Name,Email,ID number\n${rows.join('\n')}`)
  const links = '--url https://hub.example --out HOME/links.csv --force'
  return own(`course add ${name} HOME/class.csv ${flags} ${links}`.replaceAll(/ +/g, ' '))
}

const invited = (): string[] => readFileSync(at('links.csv'), 'utf8').match(/^"[^"]+/gm) ?? []

test.before.each(async () => {
  agent = await startAgent({ seed: readSeed(at('first.yml')) })
  writeFileSync(at('cluster.yml'), CONFIG)
  writeFileSync(at('environment.yml'), 'channels: [conda-forge]\ndependencies: [ipykernel]\n')
  await done(own('config apply HOME/cluster.yml'))
  await active()
})
test.after.each(() => agent.stop())

test('a whole course is one signed change, and one screen', async () => {
  assert.match(await done(add(200, `${WHOLE} --check`)), /^students +200 new \(s\.0, /m)
  assert.equal((await active()).version, 1)
  const printed = await done(add(200, `${WHOLE} --expires 2099-06-30`))
  assert.ok(printed.split('\n').length < 20, printed)
  const { version, users, roles } = await active()
  const user = (name: string) => users.find((each) => each.name === name)
  assert.deepEqual([version, invited().length], [2, 201])
  assert.deepEqual(user('emmy')?.groups, ['maths', 'physics', 'physics-teachers'])
  assert.deepEqual([user('ada')?.email, user('ada')?.expires], ['ada@example.edu', undefined])
  assert.deepEqual([user('s.7')?.student_number, user('s.7')?.expires], ['007', '2099-06-30'])
  assert.equal(roles.get('nbgrader')?.isOff, false)
  assert.match(JSON.stringify(roles.get('environments')?.vars), /"physics":\[\{"version"/)
  assert.match(JSON.stringify(roles.get('slurm')?.vars), /maths.*physics.*Tue/)
})

test('the same command changes nothing, and with a longer list invites only the latecomer', async () => {
  await done(add(3, WHOLE))
  const first = await active()
  assert.match(await done(add(3, WHOLE)), /already active/)
  assert.match(await done(add(4, '')), /1 new \(s\.3\); 3 unchanged/)
  assert.deepEqual([invited(), (await active()).roles], [['"s.3'], first.roles])
  await done(own('user add s.0 --comment Another'))
  assert.equal((await active()).users.find(({ name }) => name === 's.0')?.student_number, '000')
  await done(add(4, '--hours none'))
  const left = (await active()).roles.get('slurm')?.vars['slurm_timetable']
  assert.equal(JSON.stringify(left), JSON.stringify([OTHER_LESSON]))
})

test('a new course has five seats, and the command adds more but never changes one', async () => {
  const seats = async () => (await active()).users.filter(({ seat }) => seat === 'physics')
  assert.match(await done(add(1, `${TEACHERS} --expires 2099-06-30`)), /^seats +5 .* 5 of them/m)
  const [first, ...rest] = await seats()
  assert.partialDeepStrictEqual(first, { name: 'physics-01', groups: [], expires: '2099-06-30' })
  assert.deepEqual([first?.invitation, rest.length, invited().length], [undefined, 4, 2])
  assert.match((await failed(add(1, '--seats 4'))).message, /already has 5 seats/)
  await done(own('user remove physics-01'))
  await active()
  await done(own('user add physics-02 --shell /bin/bash'))
  assert.match(await done(add(1, '')), /already active/)
  await done(add(1, '--seats 5'))
  const now = (await seats()).toSorted((a, b) => a.name.localeCompare(b.name))
  assert.deepEqual(
    [now.slice(0, 4), now[4]?.name, now[4]?.expires],
    [rest, 'physics-06', '2099-06-30'],
  )
})

const list = (rows: string) =>
  writeFileSync(at('class.csv'), `Name,Email,ID number\n${rows}`, 'latin1')

test('a corrected list corrects names and numbers, and says so; a damaged one is refused', async () => {
  const command = add(2, TEACHERS)
  await done(command)
  await active()
  list('Jürgen Müller,s.0@example.edu,001\nStudent 1,s.1@example.edu,000')
  const { stderr } = await call(command)
  assert.match(stderr, /read as Windows-1252\n  Jürgen Müller\n/)
  assert.match(stderr, /^s\.0: the student number changes from 000 to 001$/m)
  assert.partialDeepStrictEqual((await active()).users, [
    { name: 's.0', comment: 'Jürgen Müller', student_number: '001' },
  ])
  list('Student 0,s.0@example.edu,1\nLate,late@example.edu,000')
  const refused = (await call(command)).stderr
  assert.match(refused, /:2: the student number 001 has become 1;/)
  assert.match(refused, /:3: s\.1, who is not in the list, also has the student number 000/)
})

test('a latecomer gets the last day that most of the class has', async () => {
  assert.match(await done(add(3, `${TEACHERS} --expires 2099-06-30`)), /^expires +2099-06-30$/m)
  await active()
  await done(own('user add s.0 --expires 2099-12-31'))
  await active()
  const command = add(0, '--teachers tutor@example.edu')
  list('Late,late@example.edu,9\nTutor,tutor@example.edu,8')
  assert.match(await done(command), /^expires +2099-06-30$/m)
  const days = new Map((await active()).users.map(({ name, expires }) => [name, expires]))
  assert.deepEqual([days.get('late'), days.get('tutor')], ['2099-06-30', undefined])
  await done(add(4, '--expires never'))
  assert.equal((await active()).users.find(({ name }) => name === 's.3')?.expires, undefined)
})

test('one student with a last day gives a latecomer none', async () => {
  await done(add(3, TEACHERS))
  await active()
  await done(own('user add s.0 --expires 2099-12-31'))
  await active()
  assert.match(await done(add(4, '--check')), /^expires +never/m)
})

test('a mistake in any part changes nothing', async () => {
  for (const [command, error] of [
    [add(3, ''), /has no teacher yet/],
    [add(3, TEACHERS, 'Physics'), /not a valid course name/],
    [add(3, '--teachers root'), /system account/],
    [add(3, '--teachers s.1@other.example'), /s\.1 is taken/],
    [add(3, '--teachers emmy@other.example'), /belongs to noether/],
    [add(3, `${TEACHERS} --seats 1.5`), /not a number/],
    [add(3, `${TEACHERS} --hours sometimes`), /hours/],
    [add(3, `${TEACHERS} --environment HOME/gone.yml`), /not a file/],
  ] as const) {
    assert.match((await failed(command)).message, error)
  }
  assert.equal((await active()).version, 1)
})

test.run()
