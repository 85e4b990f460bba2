// (Campaign.) The page "Class" in a browser, with the real hub on one of two nodes.
import assert from 'node:assert/strict'
import type { Browser, Page } from 'playwright-core'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { follow, linkOf, linksOf, PASSWORD, save } from './acceptance/students.ts'
import { DEADLINE_MS, put } from './agents.ts'
import { startBareHub } from './bare-hub.ts'
import { openBrowser } from './browser.ts'
import { Cluster } from './cluster.ts'
import { Environments } from './environments.ts'
import { isPassword, untilPassword } from './logins.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/class-page', { timeoutMs: 600_000, campaign: true })

const USERS = `users:
  ada: {groups: [physics, physics-teachers]}
  colleague: {groups: [physics, physics-teachers]}
  emmy: {groups: [physics, algebra, algebra-teachers]}
  lise: {groups: [physics, video], comment: <i>Lise</i>}
  otto: {groups: [physics]}
  olga: {groups: [algebra]}
  boss: {groups: [physics]}
  rooted: {groups: [physics, sudo]}
  builder: {groups: [physics, docker]}
  ruled: {groups: [physics]}
  keyed: {groups: [physics]}
  gone: {groups: [physics], expires: 2020-01-01}
`
const INVITED = 'ada colleague emmy lise otto olga boss rooted builder ruled'
const PAGE = '/hub/class/physics'
const SLOW_PROXY = '#!/bin/sh\nsleep 25; exec configurable-http-proxy "$@"\n'
const FRESH = 'a fresh start'

const lab = new ServicesLab()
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
  const url = await startBareHub(
    lab.node,
    '--ConfigurableHTTPProxy.command=/usr/local/bin/slow-proxy',
  )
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

test("the operator's link replaces a teacher's", async () => {
  const link = await newLink('otto')
  await linksOf(lab, 'invite otto --url https://hub.invalid')
  assert.match(await problemOf(link), /not valid/)
})

test.run()
