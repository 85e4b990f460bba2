// (Campaign.) The page "Class" in a browser, with the real hub on one of two nodes.
import assert from 'node:assert/strict'
import type { Browser, Page } from 'playwright-core'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { claimSeats } from './acceptance/seats.ts'
import { follow, linkOf, linksOf, PASSWORD, save } from './acceptance/students.ts'
import { DEADLINE_MS, put } from './agents.ts'
import { START_KEEPER, startBareHub } from './bare-hub.ts'
import { logIn, newPage, openBrowser } from './browser.ts'
import { Cluster } from './cluster.ts'
import { assertNothingPending } from './costs.ts'
import { assertFitsPhone, press } from './course/pages.ts'
import { addStudent, agreeTo, claim, fillPerson, putInTeam, showCode } from './course/seats.ts'
import { Environments } from './environments.ts'
import { isPassword, untilPassword } from './logins.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/class-page', { timeoutMs: 600_000, campaign: true })

const seats = (course: string, count: number): string =>
  Array.from({ length: count }, (_, n) => `  ${course}-${n + 1}: {seat: ${course}}\n`).join('')
const USERS = `users:
  ada: {groups: [physics, physics-teachers]}
  colleague: {groups: [physics, physics-teachers]}
  emmy: {groups: [physics, algebra, algebra-teachers]}
  lise: {groups: [physics, video], comment: <i>Lise</i>}
  otto: {groups: [physics]}
  olga: {groups: [algebra]}
  both: {groups: [physics, algebra]}
  boss: {groups: [physics]}
  rooted: {groups: [physics, sudo]}
  builder: {groups: [physics, docker]}
  ruled: {groups: [physics]}
  keyed: {groups: [physics]}
  gone: {groups: [physics], expires: 2020-01-01}
  grace: {groups: [workshop, workshop-teachers]}
${seats('physics', 4)}${seats('workshop', 10)}`
const INVITED = 'ada colleague emmy lise otto olga boss rooted builder ruled grace'
const PAGE = '/hub/class/physics'
const SLOW_PROXY = '#!/bin/sh\nsleep 25; exec configurable-http-proxy "$@"\n'
const FRESH = 'a fresh start'
const ZOE = { name: '<b>Zoë</b> "Late"', email: 'zoe@example.edu', number: '0099' }
const guest = (name: string) => ({ name, email: `${name}@example.edu`, number: '' })

const lab = new ServicesLab()
let url: string
let browser: Browser
let teacher: Page

const until = (command: string) => untilThere(lab.node, command)
const row = (name: string) => teacher.locator(`[data-student=${name}]`)
const problemOf = async (link?: string) => (await follow(browser, link)).innerText('#problem')

async function enter(link?: string, password = PASSWORD): Promise<Page> {
  const page = await follow(browser, link)
  await save(page, { password, again: password })
  return page
}

async function everywhere(command: string): Promise<void> {
  for (const node of lab.nodes) await untilThere(node, command)
}

async function newLink(name: string): Promise<string> {
  await teacher.goto(PAGE)
  await row(name).getByText('New link').click()
  return teacher.innerText('#link')
}

async function refusal(page: Page, student: string, action = 'link', path = PAGE) {
  const form = { _xsrf: await page.evaluate<string>('jhdata.xsrf_token'), student, action }
  const answer = await page.request.post(path, { form, timeout: DEADLINE_MS })
  assert.equal(answer.status(), 403, student)
  return answer.text()
}

test.before(async () => {
  lab.cluster = await Cluster.start(2, 'users')
  await lab.cluster.join(...lab.nodes)
  lab.operator = await Environments.on(lab.node, lab.cluster)
  await lab.operator.operated(`config apply --force ${await lab.operator.write(USERS)}`)
  await put(lab.node, Buffer.from(SLOW_PROXY), '/usr/local/bin/slow-proxy')
  await lab.node.read('chmod 755 /usr/local/bin/slow-proxy')
  url = await startBareHub(lab.node, '--ConfigurableHTTPProxy.command=/usr/local/bin/slow-proxy')
  lab.hubPort = Number(new URL(url).port)
  await linksOf(lab, `invite ${INVITED} --url ${url}`)
  browser = await openBrowser()
  teacher = await enter(await linkOf(lab, 'ada'))
  teacher.on('dialog', (dialog) => void dialog.accept())
})
test.after(async () => {
  await browser.close()
  await lab.cluster.started.remove()
})

test("the hub waits for a proxy that needs longer than JupyterHub's 10 s", async () => {
  await lab.node.read("journalctl -u hub | grep 'Starting proxy'")
  assert.equal((await teacher.request.get('/hub/health')).status(), 200)
})

test('a teacher sees her students, and a student sees no class', async () => {
  const student = await enter(await linkOf(lab, 'lise'))
  await teacher.getByRole('link', { name: 'Class' }).click()
  assert.match(await row('lise').innerText(), /<i>Lise<\/i> lise\s+set.*min ago/s)
  assert.match(await row('otto').innerText(), /link unused.*never/s)
  await teacher.setViewportSize({ width: 375, height: 700 })
  assert.equal(await teacher.evaluate('document.documentElement.scrollWidth'), 375)
  assert.equal(await row('olga').or(row('ada')).count(), 0)
  assert.equal(await student.getByRole('link', { name: 'Class' }).count(), 0)
  for (const [page, path] of [
    [student, PAGE],
    [student, '/hub/class'],
    [teacher, '/hub/class/algebra'],
    [teacher, '/hub/admin'],
  ] as const) {
    assert.equal((await page.request.get(path)).status(), 403, path)
  }
  assert.match(await refusal(student, 'otto'), /not a teacher/)
})

test('a new link ends the password on every node, and sets another once', async () => {
  await untilPassword(lab.nodes, 'lise', PASSWORD)
  const replaced = await newLink('lise')
  const link = await newLink('lise')
  await teacher.reload()
  assert.match(await row('lise').innerText(), /link unused/)
  await until("cluster-os user list | grep '^lise .* link unused'")
  for (const node of lab.nodes) {
    await untilThere(node, `! ${isPassword('lise', PASSWORD)}`)
  }
  assert.match(await problemOf(replaced), /not valid/)
  assert.match(await problemOf(await linkOf(lab, 'lise')), /newer link/)
  await enter(link, FRESH)
  await untilPassword(lab.nodes, 'lise', FRESH)
  await until("cluster-os user list | grep '^lise .* yes '")
  assert.match(await problemOf(link), /not valid/)
  const log = await lab.node.read('journalctl -o cat')
  assert.match(log, /allowed: action='link' teacher='ada' course='physics' student='lise'/)
  assert.ok(!log.includes(link.split('#')[1] ?? ''))
})

test("she is refused for another course's student, a teacher, an admin and anybody with sudo", async () => {
  const boss = await enter(await linkOf(lab, 'boss'))
  await lab.node.read(`echo 'ruled ALL=(ALL) ALL' >/etc/sudoers.d/ruled
    echo '{"admins": ["boss"]}' >/etc/accounts/settings-v1.json`)
  while ((await boss.request.get('/hub/admin')).status() !== 200) await boss.waitForTimeout(500)
  for (const [name, reason] of Object.entries({
    olga: /olga is not a student of physics/,
    root: /root is not a student/,
    colleague: /colleague is not a student/,
    emmy: /emmy is a teacher/,
    both: /both is also in algebra, which you do not teach/,
    boss: /boss is an admin/,
    rooted: /group sudo/,
    builder: /group docker/,
    ruled: /may use sudo/,
    keyed: /no password login/,
    gone: /has ended/,
  })) {
    assert.match(await refusal(teacher, name), reason)
  }
  assert.match(await refusal(teacher, 'olga', 'stop'), /not a student/)
  assert.match(await refusal(teacher, 'olga', 'link', '/hub/class/algebra'), /not a teacher/)
  await lab.node.read(isPassword('boss', PASSWORD))
  await until(`journalctl -t cluster-os-class | grep "refused: .*student='boss'"`)
})

test('she adds a student from a seat, who logs in by address; a duplicate is refused', async () => {
  await teacher.goto(PAGE)
  assert.equal(await row('physics-1').count(), 0)
  const [login, path] = await addStudent(teacher, ZOE)
  assert.match(await row(login).innerText(), /<b>Zoë<\/b> "Late" physics-1 0099\s+link unused/)
  await enter(url + path)
  assert.match(await (await logIn(browser, url, ZOE.email, PASSWORD)).innerText('nav'), /physics-1/)
  await fillPerson(teacher, '.add-student', { ...guest('twin'), number: '99' })
  assert.match(await press(teacher, 'Add student'), /number 99 is that of <b>Zoë/)
  assert.equal(await teacher.inputValue('.add-student [name=name]'), 'twin')
  await teacher.click('[data-seat=physics-1] summary')
  await fillPerson(teacher, '[data-seat=physics-1]', { ...ZOE, name: 'Zoë Late' })
  assert.match(await press(teacher, 'Correct: physics-1'), /is now Zoë Late/)
  await everywhere(
    "getent passwd physics-1 | grep ':Zoë Late:' && groups physics-1 | grep ' physics$'",
  )
  await until("cluster-os user list | grep '^physics-1 .* yes .*seat of physics'")
})

test('a team and a removal reach every node, and a dry run finds nothing to undo', async () => {
  assert.match(await putInTeam(teacher, 'red', ['lise', 'physics-1']), /^The team red/)
  await assertFitsPhone(teacher)
  const members = "getent group physics.red | cut -d: -f4 | tr , '\\n' | sort | xargs"
  await everywhere(`test "$(${members})" = 'ada colleague lise physics-1'`)
  assert.match(await agreeTo(teacher, 'Take out: lise of red'), /lise\) has left/)
  assert.match(await agreeTo(teacher, 'Remove: physics-1'), /marks stay[^]*is removed/)
  await everywhere(`test "$(${members})" = 'ada colleague'`)
  const refused = await logIn(browser, url, 'physics-1', PASSWORD)
  assert.ok(await refused.isVisible('.login_error'))
  await assertNothingPending(lab.node)
  assert.match(await press(teacher, 'Bring back: physics-1'), /is back/)
  await everywhere(`test "$(${members})" = 'ada colleague physics-1'`)
  assert.ok(await (await logIn(browser, url, 'physics-1', PASSWORD)).isVisible('#spawn_form'))
  await until(`journalctl -t cluster-os-class | grep "allowed: .*'remove'.*student='physics-1'"`)
})

test('a claim gets no seat until the hub has saved it, and then keeps that one', async () => {
  const code = await showCode(teacher)
  const [first, second] = [await newPage(browser, url), await newPage(browser, url)]
  await first.goto('/hub/login')
  await first.getByRole('link', { name: 'join the course' }).click()
  await assertFitsPhone(first)
  await first.getByLabel('The code').fill(code.toLowerCase())
  await fillPerson(first, 'main form', guest('first'))
  await lab.node.read('systemctl stop hub-keeper')
  assert.match(await press(first, 'Join'), /cannot save now/)
  await lab.node.read(`! groups physics-2 | grep ' physics$' && ${START_KEEPER}`)
  await until('journalctl -u hub-keeper | grep Started && ss -xl | grep keeper.socket')
  await second.goto('/hub/join')
  const path = await claim(second, code, guest('second'))
  assert.equal(await claim(second, code, guest('second')), path)
  assert.equal(await (await follow(browser, url + path)).inputValue('#username'), 'physics-3')
  assert.match(await claim(second, code, guest('first')), /already has an account/)
  await first.getByRole('button', { name: 'Join' }).click()
  assert.equal(await first.inputValue('#username'), 'physics-2')
})

test('twenty people claim ten seats while the hub is killed, and ten get one each', async () => {
  const begin = async () =>
    void (await lab.node.read('systemctl kill -s KILL hub; systemctl restart hub'))
  const grace = await enter(await linkOf(lab, 'grace'))
  await claimSeats(lab, browser, grace, { url, begin, end: async () => {} })
})

test('an ended code is refused, and guesses are throttled', async () => {
  await teacher.goto(PAGE)
  const [code, page] = [await teacher.innerText('#code'), await newPage(browser, url)]
  await teacher.getByRole('button', { name: 'End the code' }).click()
  await teacher.getByRole('button', { name: 'Show a code' }).waitFor()
  await page.goto('/hub/join')
  const answers = await Promise.all(Array.from({ length: 20 }, () => claim(page, code, guest('x'))))
  assert.match(answers.join(), /wrong or has ended/)
  assert.match(answers.join(), /Too many wrong codes/)
  await teacher.reload()
  assert.match(await teacher.innerText('#seats'), /1 seat is free/)
})

test("the operator's link replaces a teacher's", async () => {
  const link = await newLink('otto')
  await linksOf(lab, 'invite otto --url https://hub.invalid')
  assert.match(await problemOf(link), /not valid/)
})

test.run()
