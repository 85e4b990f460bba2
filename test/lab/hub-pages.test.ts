// (Campaign.) The hub's pages on one node with SLURM. Kubernetes is absent, so it never answers.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { startBareHub } from './bare-hub.ts'
import { choosePlace, inBrowser, logIn, stopNotebook } from './browser.ts'
import { Cluster } from './cluster.ts'
import { Environments } from './environments.ts'
import { until, untilThere } from './wait.ts'

const test = labSuite('lab/hub-pages', { timeoutMs: 900_000, campaign: true })

const PASSWORD = 'my own words'
const PHONE = { width: 375, height: 700 }
const SETTINGS = {
  name: '<Room> 12',
  admins: ['ada'],
  max_hours: 24,
  has_slurm: true,
  limits: {},
  sizes: [{ name: 'Small' }, { name: 'Huge', cpus: 1000 }],
}

const lab = new ServicesLab()
let url = ''

const as = (user: string, work: (page: Page) => Promise<void>, password = PASSWORD) =>
  inBrowser(async (browser) => {
    const page = await logIn(browser, url, user, password)
    await page.route('**/user/**/static/**', (route) => route.abort())
    await page.setViewportSize(PHONE)
    await work(page)
  })

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()

/** Waits for the text. The page names the cluster, uses the manual's words, and fits a phone. */
async function assertPage(page: Page, text: RegExp): Promise<void> {
  await page.locator('main, #login-main, #react-admin-hook', { hasText: text }).waitFor()
  assert.equal(await page.innerText('.navbar-brand'), SETTINGS.name)
  assert.doesNotMatch(await page.innerText('body'), /server|spawn|username/i)
  assert.equal(await page.evaluate('document.documentElement.scrollWidth'), PHONE.width)
}

const untilReloaded = (page: Page, text: RegExp) =>
  until(`the page has ${text}`, async () => {
    await page.reload()
    return text.test(await page.innerText('main'))
  })

test.before(async () => {
  lab.cluster = await Cluster.start(1, 'users,slurm,accounting,monitoring')
  await lab.cluster.join(lab.node)
  lab.operator = await Environments.on(lab.node, lab.cluster)
  await lab.cluster.ready('mesh')
  const config = 'groups: {room: {nodes: [node1]}}\nusers: {demo: {groups: [physics]}, ada: {}}\n'
  await lab.operator.operated(`config apply --force ${await lab.operator.write(config)}`)
  url = await startBareHub(lab.node)
  await lab.node.read(`printf '%s:${PASSWORD}\\n' demo ada | chpasswd
    echo '{"roles": ["monitoring", "accounting"], "hub": ${JSON.stringify(SETTINGS)}}' \\
      >/var/lib/cluster-os-jupyterhub/settings.json
    echo '${JSON.stringify(SETTINGS)}' >/secret/settings.json; systemctl restart hub`)
  const isReady = `curl -fsk --noproxy '*' ${url}/hub/health && sinfo -ho %f | grep jupyter`
  await untilThere(lab.node, `${isReady} || ! sleep 1`)
})
test.after(() => lab.cluster.started.remove())

test('the login page asks for the login name, and sends a forgotten password to the teacher', () =>
  as('demo', (page) => assertPage(page, /Invalid login name.*Login name:.*teacher/s), 'wrong'))

test('the form says when a scheduler is silent, and a refusal keeps the chosen place', () =>
  as('demo', async (page) => {
    await untilReloaded(page, /Small.*starts now.*Huge.*may not fit/s)
    await assertPage(page, /A part of the cluster does not report/)
    assert.doesNotMatch(await page.innerText('form'), /Kubernetes|SLURM/)
    await choosePlace(page, 'SLURM')
    await page.getByLabel('Huge').check()
    await assertPage(page, /Kubernetes does not answer/)
    await press(page, 'Start')
    await assertPage(page, /No node of SLURM is large enough/)
    assert.equal(await page.inputValue('#where'), 'slurm')
  }))

test('one button starts a notebook where there is room, and Home stops it', () =>
  as('demo', async (page) => {
    await press(page, 'Start')
    await page.waitForURL(/\/user\/demo\/lab/)
    await page.goto('/hub/home')
    await assertPage(page, /running in SLURM with 1 CPU/)
    assert.equal(await page.isVisible('#add'), false)
    await page.goto('/hub/token')
    await assertPage(page, /Your API tokens.*Notebook at/s)
    await stopNotebook(page)
    await page.goto('/hub/user/demo/lab')
    await assertPage(page, /is not running/)
    await page.goto('/hub/nothing')
    await assertPage(page, /no page at this address/)
  }))

test('a named notebook that is slow to stop says so until it has stopped', () =>
  as('demo', async (page) => {
    await page.goto('/hub/spawn/demo/second?size=Small')
    await page.waitForURL(/\/user\/demo\/second\/lab/)
    await page.goto('/hub/home')
    await lab.node.read('systemctl kill --signal STOP slurmctld')
    try {
      await press(page, 'Stop second')
      await assertPage(page, /It is stopping/)
      await page.getByRole('link', { name: 'Open second' }).click()
      await assertPage(page, /Your notebook is stopping/)
    } finally {
      await lab.node.read('systemctl kill --signal CONT slurmctld')
    }
    await assertPage(page, /Start a notebook/)
  }))

test('the hub keeps polling a notebook that has ended during its start', async () => {
  const script = `import asyncio, cluster_hub, traitlets.config
async def main():
    spawner = cluster_hub.ClusterSpawner(config=traitlets.config.Config())
    spawner._spawn_pending = True
    spawner.start_polling()
    await spawner.poll_and_notify()
    print(spawner._poll_callback is not None)
asyncio.run(main())`
  const python = '/opt/cluster-os/envs/role.jupyter/*/bin/python'
  assert.equal(await lab.node.read(`cd /config; ${python} -Bc '${script}'`), 'True')
})

test('a reserved node is not free; a named notebook waits, fails, is cancelled and removed', () =>
  as('demo', async (page) => {
    const reservation = 'ReservationName=repair'
    await lab.node.read(
      `scontrol create ${reservation} Start=now Duration=60 Nodes=ALL Users=root Flags=IGNORE_JOBS`,
    )
    await untilReloaded(page, /Small.*has to wait/)
    await page.goto('/hub/home')
    await page.click('#others summary')
    await page.fill('#name', 'second')
    await press(page, 'Add')
    await press(page, 'Start')
    await assertPage(page, /number 1 in the queue/)
    await lab.node.read('scancel -u demo')
    await assertPage(page, /second did not start.*job/s)
    await page.getByRole('link', { name: 'Try again' }).click()
    await press(page, 'Start')
    await assertPage(page, /number 1 in the queue/)
    await press(page, 'Cancel')
    await page.click('#others summary')
    await assertPage(page, /Start second/)
    await Promise.all([page.waitForEvent('load'), press(page, 'Remove from this list')])
    assert.equal(await page.locator('#others h2').count(), 0)
    await lab.node.read(`scontrol delete ${reservation}`)
  }))

test('Cluster opens with what is free and my jobs, and no table scrolls on a phone', () =>
  as('demo', async (page) => {
    await lab.as('demo', `sbatch --hold --job-name ${'long'.repeat(15)} --wrap true`)
    await page.goto('/hub/cluster')
    await untilReloaded(page, /SLURM\)\s+[1-9]\d* CPU.*on hold.*cancelled.*\b(\d+) of \1 services/s)
    await assertPage(page, /Free now.*My jobs.*My disk use.*Queue.*100.*50.*30 min ago/s)
    assert.equal(await page.locator('#services tr').count(), 0)
    const times = await page.locator('#mine [data-label=Time]').allInnerTexts()
    assert.match(`${times.join(' ')} `, /^– (– )*0:\d\d:\d\d (0:\d\d:\d\d |– )*$/)
    const tables = "[...document.querySelectorAll('.table-responsive')]"
    assert.ok(await page.evaluate(`${tables}.every((e) => e.scrollWidth === e.clientWidth)`))
    await page.locator('#mine a').first().click()
    await assertPage(page, /Job \d+: long/)
    await lab.node.read('scancel -u demo')
    for (const path of ['password', 'keys']) {
      await page.goto(`/hub/${path}`)
      await assertPage(page, /SSH key/)
    }
  }))

test('the admin page does not offer to add users', () =>
  as('ada', async (page) => {
    await page.goto('/hub/admin')
    await page.getByText('Start form').first().waitFor()
    await assertPage(page, /Notebook/)
    assert.doesNotMatch(await page.innerText('body'), /Add Users/)
  }))

test("a lesson's room is free for its members only, and overrides no explicit choice", async () => {
  const hours = await lab.node.read('echo Mon-Sun $(date -d -1hour +%R)-$(date -d +2hours +%R)')
  const lesson = JSON.stringify([{ nodes: 'room', course: 'physics', hours }])
  await lab.operate(`config set roles.slurm.vars.slurm_timetable '${lesson}'`)
  await as('ada', async (page) => void (await untilReloaded(page, /Small.*has to wait/)))
  await as('demo', async (page) => {
    await untilReloaded(page, /Small.*starts now/)
    await choosePlace(page, 'Kubernetes')
    await press(page, 'Start')
    await page.locator('.alert-danger', { hasText: /Unhandled|kube-config/ }).waitFor()
    await assertPage(page, /notebook/)
    assert.equal(await lab.node.read('squeue -h'), '')
    await page.goto('/hub/spawn')
    await press(page, 'Start')
    await untilThere(lab.node, 'squeue -ht R -o %v | grep for-physics || ! sleep 1')
  })
})

test.run()
