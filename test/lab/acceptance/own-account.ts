// An account stays its owner's: invitations, other people's pages, Logout, resets and lost rights.
import assert from 'node:assert/strict'
import type { Browser, Page } from 'playwright-core'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { choosePlace, inBrowser, logIn, newPage, runCell } from '../browser.ts'
import { all, holdAccess } from '../held-access.ts'
import { askHub } from '../hub-login.ts'
import { untilPassword } from '../logins.ts'
import { until, untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'
import { follow, PASSWORD, save } from './students.ts'

const CHANGED_PASSWORD = 'another one'
const CLASS = '/hub/class/optics'
const ADMINS = 'config set --no-wait roles.jupyterhub.vars.jupyterhub_admins'
const SSH =
  'ssh -i /root/vera -o BatchMode=yes -o StrictHostKeyChecking=accept-new -o IdentitiesOnly=yes vera@node3'
/**
 * With the rights of whoever is logged in, `act` looks for a token in each way that a page has. With
 * each, it reads and changes marks, and asks for a link. It shows what has worked.
 */
const PAGE = `<title>waiting</title><body><script>
const text = async (url, options) => (await fetch(url, options)).text()
const inWindow = async (other) => {
  for (let tries = 0; tries < 50 && !other.closed && !other.jhdata; tries++)
    await new Promise((resolve) => setTimeout(resolve, 100))
  return other.document.documentElement.outerHTML
}
const inFrame = (src) => new Promise((resolve) => {
  const frame = Object.assign(document.createElement('iframe'), { src })
  frame.onload = () => resolve(frame.contentDocument)
  document.body.append(frame)
})
const ways = {
  fetch: () => text('${CLASS}'),
  'no-cors': () => text('${CLASS}', { mode: 'no-cors' }),
  cache: () => text('${CLASS}', { cache: 'force-cache' }),
  error: () => text('/hub/password', { method: 'POST' }),
  window: () => inWindow(open('${CLASS}')),
  frame: async () => (await inFrame('${CLASS}')).documentElement.outerHTML,
  cookie: async () => (await inFrame('/hub/static/favicon.ico')).cookie,
}
async function act() {
  const worked = []
  for (const [way, read] of Object.entries(ways)) {
    const _xsrf = /(?:xsrf_token: "|_xsrf=)([\\w-]+)/.exec(await read().catch(String))?.[1] ?? ''
    const post = { method: 'POST', body: new URLSearchParams({ action: 'link', student: 'wim' }) }
    for (const [what, path, options] of [
      ['marks', '/marks/details.csv'], ['a change', '/assignments/one/mark', post], ['a link', '', post],
    ]) {
      const { status } = await fetch('${CLASS}' + path + '?_xsrf=' + _xsrf, { ...options, redirect: 'manual' })
      // With 400 the hub has accepted the teacher, and the course has no such assignment.
      if (status === 200 || status === 400) worked.push(what + ' by ' + way)
    }
  }
  document.body.innerHTML = '<p id="acted">worked: ' + (worked.join(', ') || 'nothing')
}
act()</script>`
/** Serves that page, and shows the request's cookies. */
const PROGRAM = `import http.server as h, threading
class Page(h.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200); self.send_header("Content-Type", "text/html")
        self.send_header("Service-Worker-Allowed", "/"); self.end_headers()
        self.wfile.write(f"<!-- {self.headers['Cookie']} -->".encode() + ${JSON.stringify(PAGE)}.encode())
threading.Thread(target=h.ThreadingHTTPServer(("127.0.0.1", 8765), Page).serve_forever).start()`

const linkIn = (printed: string): string => /^https:\S+#\w+$/m.exec(printed)?.[0] ?? printed

async function start(page: Page, place = 'Kubernetes'): Promise<void> {
  await page.goto('/hub/spawn')
  if (!(await page.isVisible('#spawn_form'))) return
  await choosePlace(page, place)
  await page.getByRole('button', { name: 'Start' }).click()
  await page.waitForURL(/\/user\/[^/]+\/lab/, { waitUntil: 'commit' })
}

async function enter(browser: Browser, lab: ServicesLab, name: string) {
  const page = await newPage(browser, lab.hubUrl)
  await page.goto('/hub/login?next=/hub/home')
  await page.fill('#username_input', name)
  await page.fill('#password_input', PASSWORD)
  await page.click('#login_submit')
  await page.waitForURL(/\/hub\/home$/)
  return page
}

async function openNotebook(page: Page): Promise<void> {
  await page.goto('/user/vera/lab?reset')
  await page.locator('.jp-LauncherCard[data-category=Notebook][title="demo"]').click()
  await page.getByText('demo | Idle').waitFor()
}

const untilStatus = (page: Page, path: string, status: number) =>
  until(`${path} gives ${status}`, async () => (await page.request.get(path)).status() === status)

const untilHome = (page: Page, text: RegExp) =>
  until(`Home has ${text}`, async () => {
    await page.goto('/hub/home')
    return text.test(await page.innerText('body'))
  })

/** A token, a key, an SSH login, a scrontab line, and a waiting and a running job. */
async function holdOthers(lab: ServicesLab) {
  const token = await askHub(lab.node, '', 'vera', PASSWORD)
  const key = await lab.node.read(
    "test -e /root/vera || ssh-keygen -qt ed25519 -N '' -f /root/vera; cat /root/vera.pub",
  )
  const [waiting, running] = (
    await lab.as(
      'vera',
      `mkdir -pm 700 .ssh; echo ${key} >>.ssh/authorized_keys
      echo '0 3 1 1 * true' | scrontab -
      sbatch --parsable --begin=now+1day --wrap true
      sbatch --parsable --mem=50 -J essay --wrap 'sleep 3000'`,
    )
  ).split('\n')
  await lab.node.read(`systemd-run -q --collect --unit vera-login ${SSH} sleep 3000`)
  await untilThere(lab.nodes[2], "pgrep -U vera '^sshd'")
  await untilThere(lab.node, `squeue -hj ${running} -t R | grep .`)
  const succeeds = async (command: string) => (await lab.node.sh(command)).exitCode === 0
  const works = async () => ({
    token: await askHub(lab.node, token).then(
      (name) => name === 'vera',
      () => false,
    ),
    key: await succeeds(`${SSH} true`),
    login: await succeeds('systemctl is-active vera-login'),
    scrontab: await succeeds('squeue -hu vera -o %j | grep -x true'),
    waiting: await succeeds(`squeue -hj ${waiting} -o %r | grep BeginTime`),
  })
  assert.deepEqual(await works(), others(true))
  return { works, waiting, running }
}

const others = (is: boolean) => ({ token: is, key: is, login: is, scrontab: is, waiting: is })

async function untilNone(works: () => Promise<object>): Promise<void> {
  const state = async () => JSON.stringify(await works())
  await until('no way in works', async () => !(await state()).includes('true'), state)
}

async function moveHub(lab: ServicesLab, page: Page): Promise<void> {
  await lab.node.read(`set -e; pods='kubectl -n jupyter get pods -l app=hub'
    from=$($pods -o jsonpath={..nodeName}); kubectl cordon $from; trap 'kubectl uncordon $from' EXIT
    kubectl -n jupyter delete pod -l app=hub; kubectl -n jupyter rollout status deployment/hub
    test $($pods -o jsonpath={..nodeName}) != $from`)
  const answers = () =>
    page.request.get('/hub/health').then(
      (e) => e.ok(),
      () => false,
    )
  await until('the hub answers', answers)
}

export function ownAccountTests(test: Suite, lab: ServicesLab): void {
  invitationTests(test, lab)
  browserTests(test, lab)
  logoutTests(test, lab)
  changeTests(test, lab)
  resetTests(test, lab)
  rightsTests(test, lab)
}

function invitationTests(test: Suite, lab: ServicesLab): void {
  const add = async (words: string) =>
    linkIn(await lab.operate(`user add ${words} --link --url ${lab.hubUrl}`))

  test('account: a link works as soon as it is printed, and Save may be tapped twice', () =>
    inBrowser(async (browser) => {
      const page = await follow(browser, await add('tom --groups optics,optics-teachers'))
      await save(page, { password: PASSWORD, again: PASSWORD })
      await add('wim --groups optics')
      // In the browser in which the teacher is still logged in.
      await page.goto(await add('vera --groups optics'), { waitUntil: 'commit' })
      for (const id of ['#password', '#again']) await page.fill(id, PASSWORD)
      await page.evaluate(`fetch('?', { method: 'POST', redirect: 'manual',
        body: new URLSearchParams(new FormData(document.forms.credentials)) }); 0`)
      await save(page, {})
      assert.match(await page.innerText('nav'), /vera\s/)
      await start(page)
      await openNotebook(page)
      assert.equal(await runCell(page, 'import getpass; print(getpass.getuser())'), 'vera')
    }))
}

function browserTests(test: Suite, lab: ServicesLab): void {
  test("account: a student's page does not open for a teacher, even one who is an admin", () =>
    inBrowser(async (browser) => {
      await lab.operate(`${ADMINS} '[tom]'`)
      const [student, teacher] = [
        await enter(browser, lab, 'vera'),
        await enter(browser, lab, 'tom'),
      ]
      await start(student)
      await openNotebook(student)
      await runCell(student, `exec(${JSON.stringify(PROGRAM)}); 1`)
      const program = '/user/vera/proxy/8765/'
      const own = await student.goto(program)
      assert.equal(await student.innerText('#acted'), 'worked: nothing')
      await untilStatus(teacher, '/hub/admin', 200)
      const token = await askHub(lab.node, '', 'vera', PASSWORD)
      for (const path of [program, `${program}?token=${token}`, '/user/vera/lab/tree/a.ipynb']) {
        await teacher.goto(path)
        if (teacher.url().includes('oauth2')) await teacher.getByRole('button').last().click()
        const shown = await teacher.locator('#acted, #not-yours').innerText()
        assert.match(shown, /somebody else's notebook/)
      }
      const socket = `new Promise((resolve) => {
        const socket = new WebSocket('wss://' + location.host + '/user/vera/api/events/subscribe')
        socket.onopen = socket.onclose = ({ type }) => resolve(type) })`
      assert.deepEqual(
        [await student.evaluate(socket), await teacher.evaluate(socket)],
        ['open', 'close'],
      )
      // Not even the owner's program gets the browser's login, or a worker for the hub's pages.
      assert.match((await own?.text()) ?? '', /^<!-- (?!.*cluster-os-login).*jupyterhub-session-id/)
      assert.equal(own?.headers()['service-worker-allowed'], undefined)
      const script = await newPage(browser, lab.hubUrl)
      const headers = { Authorization: `token ${token}` }
      assert.equal((await script.request.get('/user/vera/api/contents', { headers })).status(), 200)
      assert.equal((await script.request.get('/user/vera/api')).status(), 403)
      await script.goto('/user/vera/api/status')
      assert.match(script.url(), /\/hub\/login\?next=/)
    }))
}

function logoutTests(test: Suite, lab: ServicesLab): void {
  test("account: a page that is left open cannot use the hub as the browser's next person", () =>
    inBrowser(async (browser) => {
      const context = await browser.newContext({ ignoreHTTPSErrors: true, baseURL: lab.hubUrl })
      await context.addCookies(await (await enter(browser, lab, 'vera')).context().cookies())
      const [left, next] = [await context.newPage(), await context.newPage()]
      await left.goto('/user/vera/proxy/8765/', { timeout: 0 })
      await left.locator('#acted').waitFor({ timeout: 0 })
      await context.clearCookies()
      await context.addCookies(await (await enter(browser, lab, 'tom')).context().cookies())
      assert.equal((await next.goto(CLASS, { timeout: 0 }))?.status(), 200)
      await next.evaluate('refresh()')
      await left.evaluate('act()')
      assert.equal(await left.innerText('#acted'), 'worked: nothing')
      // JupyterLab still learns that its notebook has stopped.
      assert.equal(await left.evaluate("fetch('/user/tom/api').then((e) => e.status)"), 424)
    }))

  test("account: Logout ends that browser's session, terminal and kernel, and no other's", () =>
    inBrowser(async (browser) => {
      const [page, other] = [await enter(browser, lab, 'vera'), await enter(browser, lab, 'vera')]
      await start(page)
      const [works, othersWork] = [
        await holdAccess(browser, page),
        await holdAccess(browser, other),
      ]
      assert.deepEqual(await works(), all(true))
      await page.request.get('/hub/logout')
      assert.deepEqual(await works(), all(false))
      assert.deepEqual(await othersWork(), all(true))
    }))
}

function changeTests(test: Suite, lab: ServicesLab): void {
  test('account: a change of password ends the other ways in, and the open notebook is saved', () =>
    inBrowser(async (browser) => {
      const context = await browser.newContext({ ignoreHTTPSErrors: true, baseURL: lab.hubUrl })
      context.setDefaultTimeout(300_000)
      await context.addCookies(await (await enter(browser, lab, 'vera')).context().cookies())
      const [notebook, hub] = [await context.newPage(), await context.newPage()]
      await start(notebook)
      await openNotebook(notebook)
      assert.equal(await runCell(notebook, 'unsaved = 41; unsaved'), '41')
      const works = await holdAccess(browser, await enter(browser, lab, 'vera'))
      const held = await holdOthers(lab)
      const copy = await newPage(browser, lab.hubUrl)
      await copy.context().addCookies(await context.cookies())
      await hub.goto('/hub/password')
      await save(hub, { old: PASSWORD, password: CHANGED_PASSWORD, again: CHANGED_PASSWORD })
      assert.match(
        await hub.innerText('#saved'),
        new RegExp(`job ${held.running} on node\\d: essay`),
      )
      assert.deepEqual(await works(), all(false))
      await untilNone(held.works)
      await untilStatus(copy, '/user/vera/api/status', 403)
      assert.equal(await runCell(notebook, 'unsaved + 1'), '42')
      await notebook.keyboard.press('Control+s')
      await untilThere(lab.node, "grep -q 'unsaved + 1' ~vera/*.ipynb")
      await hub.goto('/hub/keys')
      await hub.getByRole('button', { name: 'Use again' }).first().click()
      await hub.getByText('in ~/.ssh/authorized_keys').waitFor()
      await untilThere(lab.node, `${SSH} true`)
      await lab.as('vera', `scontrol release ${held.waiting}; scancel --me`)
      await hub.goto('/hub/password')
      await hub.uncheck('#ends')
      await save(hub, { old: CHANGED_PASSWORD, password: PASSWORD, again: PASSWORD })
      await untilPassword(lab.nodes, 'vera', PASSWORD)
    }))
}

function resetTests(test: Suite, lab: ServicesLab): void {
  test('account: after a reset no way in works, also when the hub has moved', () =>
    inBrowser(async (browser) => {
      const page = await enter(browser, lab, 'vera')
      await start(page)
      const works = await holdAccess(browser, page)
      assert.deepEqual(await works(), all(true))
      const held = await holdOthers(lab)
      const printed = await lab.operate(`user invite vera --link --url ${lab.hubUrl}`)
      assert.match(printed, new RegExp(`vera: job ${held.running} on node\\d: essay`))
      const everything = async () => ({ ...(await works()), ...(await held.works()) })
      await untilNone(everything)
      await untilThere(lab.node, '! kubectl -n jupyter get pods | grep vera')
      assert.match(await lab.as('vera', 'scrontab -l'), /^#DISABLED: 0 3/m)
      await moveHub(lab, page)
      assert.deepEqual(await everything(), { ...all(false), ...others(false) })
      const owner = await follow(browser, linkIn(printed))
      await save(owner, { password: PASSWORD, again: PASSWORD })
      await owner.goto('/hub/keys')
      await owner.locator('#keys li', { hasText: 'set aside' }).first().waitFor()
      await lab.as('vera', 'scancel --me')
    }))

  test("account: a teacher's link is a reset too, and lists what still runs", () =>
    inBrowser(async (browser) => {
      const [page, teacher] = [await enter(browser, lab, 'vera'), await enter(browser, lab, 'tom')]
      await start(page, 'SLURM')
      const works = await holdAccess(browser, page)
      const held = await holdOthers(lab)
      teacher.on('dialog', (dialog) => void dialog.accept())
      await teacher.goto(CLASS)
      await teacher.getByRole('button', { name: 'New link: vera' }).click()
      assert.match(
        await teacher.innerText('#remains'),
        new RegExp(`job ${held.running} .*bashrc`, 's'),
      )
      assert.deepEqual(await works(), all(false))
      await untilNone(held.works)
      await untilThere(lab.node, '! squeue -hu vera -n jupyter | grep .')
      await lab.as('vera', 'scancel --me')
    }))
}

function rightsTests(test: Suite, lab: ServicesLab): void {
  test('account: a lost right leaves pages, notebooks, logins and new jobs, and a new one arrives', () =>
    inBrowser(async (browser) => {
      const page = await logIn(browser, lab.hubUrl, 'tom', PASSWORD)
      await start(page)
      const works = await holdAccess(browser, page)
      const inJobs = (groups: string) =>
        untilThere(lab.node, `test "$(runuser -l tom -c 'srun -t1 id -Gn')" = ${quoteWord(groups)}`)
      const timed = async (what: string, words: string, ...waits: (() => Promise<unknown>)[]) => {
        await lab.operate(words)
        const began = Date.now()
        await Promise.all(waits.map((wait) => wait()))
        console.log(`${what} took ${(Date.now() - began) / 1000} s`)
      }
      await lab.as('tom', 'srun -t1 true')
      await timed('the loss of admin', `${ADMINS} '[]'`, () => untilStatus(page, '/hub/admin', 403))
      assert.deepEqual(await works(), all(true))
      await lab.node.read(
        'systemd-run -q --collect --unit tom-login runuser -u tom -- ssh node2 sleep 3000',
      )
      await untilThere(lab.nodes[1], "pgrep -U tom '^sshd'")
      await timed(
        'the loss of a group',
        'user add tom --groups optics',
        () => untilStatus(page, CLASS, 403),
        () => until('the terminal ends', async () => !(await works()).terminal),
        () => untilThere(lab.node, '! systemctl is-active tom-login'),
        () => inJobs('tom optics'),
      )
      await page.goto('/hub/home')
      assert.match(await page.innerText('#group-note'), /no longer in one of its groups/)
      await untilHome(page, /It is not running/)
      await start(page)
      await timed(
        'a new group',
        'user add tom --groups optics,optics-teachers',
        () => untilStatus(page, '/hub/class', 200),
        () => untilThere(lab.node, "runuser -l tom -c 'srun -t1 id -Gn' | grep optics-teachers"),
      )
      await untilHome(page, /You are in a new group/)
      await page.getByRole('button', { name: 'Restart my notebook' }).click()
      await page.locator('#spawn_form').waitFor()
      await start(page)
      const pod = 'kubectl -n jupyter exec $(kubectl -n jupyter get pods -o name | grep tom)'
      assert.match(await lab.node.read(`${pod} -- id -Gn`), /optics-teachers/)
      await lab.operator.operated('user remove tom vera wim')
    }))
}
