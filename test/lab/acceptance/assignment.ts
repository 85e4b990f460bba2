// An assignment from its release to the marks, in browsers. The teacher is no admin.
import assert from 'node:assert/strict'
import type { Browser, Page } from 'playwright-core'
import { copyPacked, packedFor } from '../../../lab/packed.ts'
import type { Suite } from '../../harness.ts'
import { put } from '../agents.ts'
import { inBrowser, screenshot } from '../browser.ts'
import { marks, RIGHT, WRITE_SOURCE } from '../course/grading.ts'
import { TEACHERS } from '../course/people.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'
import { follow, linkOf, linksOf, PASSWORD, save } from './students.ts'

const LIST = 'Login,Name\nlise,Student One\notto,Student Two\nmax,Student Three\nsam,Student Four\n'
const HUB_POD = 'kubectl -n jupyter get pods -l app=hub -o name'

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
const open = (page: Page, path = '') => page.goto(`/hub/user-redirect/lab/tree/${path}?reset`)

async function arrive(browser: Browser, link?: string): Promise<Page> {
  const page = await follow(browser, link)
  await save(page, { password: PASSWORD, again: PASSWORD })
  await page.getByRole('button', { name: 'Start' }).click()
  await page.locator('.jp-DirListing-item', { hasText: 'physics-shared' }).waitFor()
  return page
}

/** Types the commands into the teacher's open terminal, and gives their output. */
async function nbgrader(lab: ServicesLab, page: Page, ...commands: string[]): Promise<string> {
  const line = commands.map((each) => `nbgrader ${each}`).join(' && ')
  await page.locator('.xterm-screen').click()
  await page.keyboard.type(`(${line}) >~/log 2>&1; echo $? >~/code\n`)
  // The growing log counts as progress: grading takes minutes on a busy machine.
  await untilThere(lab.node, 'test -s ~ada/code || { tail -1 ~ada/log >&2; ! sleep 1; }')
  const log = await lab.node.read('cat ~ada/log')
  assert.equal(await lab.node.read('cat ~ada/code; rm ~ada/code'), '0', log)
  return log
}

async function openList(page: Page): Promise<void> {
  await page.getByRole('menuitem', { name: 'Nbgrader' }).click()
  await page.getByRole('menuitem', { name: 'Assignment List' }).click()
}

async function answer(page: Page, code: string): Promise<void> {
  await openList(page)
  await button(page, 'Fetch').click()
  await button(page, 'Submit').waitFor()
  await open(page, 'physics/ps1/p.ipynb')
  await page.getByText(/\| Idle/).waitFor()
  await page.locator('.jp-CodeCell .cm-content').first().fill(code)
  await Promise.all([
    page.waitForResponse((e) => e.request().method() === 'PUT' && e.url().includes('p.ipynb')),
    page.keyboard.press('Control+s'),
  ])
  await openList(page)
  await button(page, 'Submit').click()
  await button(page, 'Fetch Feedback').waitFor()
}

async function readFeedback(page: Page): Promise<string> {
  await button(page, 'Fetch Feedback').click()
  await page.getByText('view feedback').click()
  await page.locator('.jp-DirListing-item', { hasText: 'p.html' }).dblclick()
  return page.frameLocator('.jp-HTMLViewer iframe').getByText('Score:').first().innerText()
}

async function endLesson(lab: ServicesLab, page: Page): Promise<void> {
  const row = (name: string, hasText: RegExp) => page.locator(`[data-student=${name}]`, { hasText })
  await page.goto('/hub/class')
  await row('max', /Student Three.*set.*running.*0\.5 CPU.*ps1/s).waitFor()
  await row('sam', /link unused.*never.*nothing/s).waitFor()
  await screenshot(page, 'class.png', true)
  page.on('dialog', (dialog) => void dialog.accept())
  for (const name of ['lise', 'otto', 'max']) {
    await button(page, `Stop: ${name}`).click()
    await row(name, /running|stopping/).waitFor({ state: 'detached' })
  }
  for (const node of lab.nodes) await untilThere(node, '! pgrep -u lise,otto,max')
  await button(page, 'New link: sam').click()
  assert.match(await page.innerText('#link'), /^https:\/\/[\d.]+:30443\/hub\/invite#\w{32}$/)
}

async function teach(lab: ServicesLab, browser: Browser): Promise<void> {
  await linksOf(lab, 'invite ada lise otto max')
  const teacher = await arrive(browser, await linkOf(lab, 'ada'))
  await lab.as('ada', `cd ${TEACHERS}; ${WRITE_SOURCE}`)
  await teacher.locator('.jp-LauncherCard[title="Start a new terminal session"]').click()
  await nbgrader(lab, teacher, 'generate_assignment ps1', 'release_assignment ps1')
  const lise = await arrive(browser, await linkOf(lab, 'lise'))
  await answer(lise, RIGHT)
  const otto = await arrive(browser, await linkOf(lab, 'otto'))
  await answer(otto, 'def square(x): return x + x')
  await nbgrader(lab, teacher, `db assignment add ps1 --duedate "$(date '+%F %T.%6N %z')"`)
  const max = await arrive(browser, await linkOf(lab, 'max'))
  await answer(max, RIGHT)
  const steps = ['collect', 'autograde', 'generate_feedback', 'release_feedback']
  const log = await nbgrader(lab, teacher, ...steps.map((step) => `${step} ps1`))
  assert.match(log, /max: collected.*late[^]*Graded 3 of 3/)
  assert.equal(await marks(lab), 'lise 3.0, max 3.0 late, otto 1.0, sam 0.0')
  assert.match(await readFeedback(otto), /1\.0 \/ 3\.0/)
  for (const page of [lise, max]) assert.match(await readFeedback(page), /3\.0 \/ 3\.0/)
  await endLesson(lab, teacher)
}

export function assignmentTests(test: Suite, lab: ServicesLab): void {
  test('assignment: a new class, size and title do not restart the hub', async () => {
    const pod = await lab.node.read(HUB_POD)
    await lab.operate('user add ada --groups physics,physics-teachers')
    await put(lab.node, Buffer.from(LIST), '/root/class.csv')
    await linksOf(lab, 'import /root/class.csv --group physics')
    const vars = '{jupyterhub_title: Room 12, jupyterhub_sizes: [{name: Exercise, cpus: 0.5}]}'
    await lab.operator.operated(`config set roles.jupyterhub.vars '${vars}'`)
    assert.match(await lab.node.read(`curl -sk ${lab.hubUrl}/hub/login`), /Room 12/)
    assert.equal(await lab.node.read(HUB_POD), pod)
  })

  test('assignment: three students submit, one late, and read their feedback', async () => {
    const packed = await packedFor(['nbgrader'])
    for (const node of lab.nodes) await copyPacked(node, packed)
    await lab.operator.operated('config enable nbgrader')
    await inBrowser((browser) => teach(lab, browser))
  })

  test("assignment: at the course's end, the teacher's notebook stops", async () => {
    await lab.operate('user remove ada lise max otto sam')
    await lab.operate('config unset roles.jupyterhub.vars')
    await lab.operator.configure(['roles', 'nbgrader', 'state'], 'off')
    await lab.untilNothingRuns()
  })
}
