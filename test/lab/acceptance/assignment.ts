// A course from the operator's one command to the marks, in browsers and without a terminal.
import assert from 'node:assert/strict'
import type { Browser, Page } from 'playwright-core'
import type { Suite } from '../../harness.ts'
import { put } from '../agents.ts'
import { inBrowser, screenshot } from '../browser.ts'
import { RIGHT } from '../course/grading.ts'
import {
  assertFitsPhone,
  button,
  create,
  download,
  enter,
  link,
  press,
  row,
  runToEnd,
  setDeadline,
} from '../course/pages.ts'
import { until, untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'
import { linksOf } from './students.ts'

const LIST = `Name,Email,ID number
Student One,lise@example.edu,0071
=1+1 Student Two,otto@example.edu,0072
Student Three,sam@example.edu,0073`
const ENVIRONMENT = 'channels: [conda-forge]\ndependencies: [python=3.12, ipykernel]\n'
const HUB_POD = 'kubectl -n jupyter get pods -l app=hub -o name'
const CLASS = '/hub/class/physics'
const PAGE = `${CLASS}/assignments/ps1`
const REASON = 'Because $x^2 = |x| \\cdot |x|$, and $\\frac{|x|}{1} \\geq 0$.'

/** A narrow window moves the item into the toolbar's menu. */
const IN_TOOLBAR = { state: 'attached' } as const

const untilRow = (page: Page, name: string, hasText: RegExp) =>
  row(page, name).filter({ hasText }).waitFor()

async function publishHandout(lab: ServicesLab, teacher: Page): Promise<string> {
  await lab.as('ada', 'mkdir -p week1; echo first >week1/notes.txt')
  await link(teacher, 'Class').click()
  assert.match(await teacher.innerText('.lesson'), /Next lesson: \w+ .* 10:00 \w+ until 12:00/)
  await teacher.getByLabel('A folder in your home').fill('week1')
  assert.equal(await press(teacher, 'Publish'), 'week1 is published.')
  await lab.as('ada', 'echo second >week1/more.txt')
  assert.equal(await press(teacher, 'Update: week1'), 'week1 is updated.')
  await teacher.context().grantPermissions(['clipboard-read', 'clipboard-write'])
  await link(teacher, 'Copy link: week1').click()
  await teacher.getByText('Copied').waitFor()
  const copied = new URL(await teacher.evaluate<string>('navigator.clipboard.readText()'))
  assert.match(copied.host, /\.local$/)
  return copied.pathname + copied.search
}

async function release(teacher: Page): Promise<void> {
  await create(teacher, 'ps1')
  assert.match(await setDeadline(teacher, '2099-07-01T18:00'), /ps1 is Wed 01 Jul 2099 18:00 /)
  await link(teacher, "Preview the students' version").click()
  await teacher.getByText('Students get these files').waitFor()
  const preview = await teacher.innerText('body')
  assert.match(preview, /YOUR CODE HERE[^]*YOUR ANSWER HERE/)
  assert.doesNotMatch(preview, /x \* x|square\(-3\)|Equal signs/)
  await teacher.goto(PAGE)
  assert.match(await runToEnd(teacher, 'Release'), /^The last run has finished. ps1 is released/)
}

/** From the handout's link to the saved answers. */
async function solve(page: Page, handout: string, code: string): Promise<void> {
  await page.goto(handout)
  await button(page, 'Start').click()
  await page.locator('.jp-DirListing-item', { hasText: 'more.txt' }).waitFor()
  await page.goto('/hub/courses')
  await button(page, 'Open: ps1').click()
  await page.locator('.jp-DirListing-item', { hasText: 'ps1.ipynb' }).dblclick()
  await page.getByText('physics | Idle').waitFor()
  await page.locator('.jp-CodeCell .cm-content').first().fill(code)
  await page.locator('.jp-RenderedMarkdown', { hasText: 'YOUR ANSWER HERE' }).dblclick()
  await page.locator('.jp-MarkdownCell .cm-content').last().fill(REASON)
  await Promise.all([
    page.waitForResponse((e) => e.request().method() === 'PUT' && e.url().includes('ps1.ipynb')),
    page.keyboard.press('Control+s'),
  ])
}

/** By nbgrader's own page, in the student's pod. */
async function submitInLab(lab: ServicesLab, page: Page): Promise<void> {
  await page.getByRole('menuitem', { name: 'Nbgrader' }).click()
  await page.getByRole('menuitem', { name: 'Assignment List' }).click()
  await lab.as('otto', 'mv physics/ps1/{ps1,mine}.ipynb')
  await button(page, 'Submit').click()
  const refusal = await page.locator('.jp-Dialog').innerText()
  assert.match(refusal, /ps1\.ipynb\sis\smissing/)
  assert.doesNotMatch(refusal, /Traceback/)
  await page.locator('.jp-Dialog button').last().click()
  await lab.as('otto', 'mv physics/ps1/{mine,ps1}.ipynb')
  await button(page, 'Submit').click()
  await button(page, 'Fetch Feedback').waitFor()
}

/** The receipt's copy and a plain one open read-only, and the course's files download. */
async function lookAtSubmission(lab: ServicesLab, page: Page): Promise<void> {
  await lab.as('lise', 'cp -r physics/ps1 physics-shared/hand-in/lise/plain')
  const list = () => lab.as('ada', 'cluster-os hand-in list physics --json')
  const before = await list()
  await page.locator('.receipt a').click()
  await page.locator('.jp-DirListing-item', { hasText: 'ps1.ipynb' }).dblclick()
  await page.getByText('notebook is read-only').waitFor(IN_TOOLBAR)
  const plain = 'physics-shared/hand-in/lise/plain/ps1.ipynb'
  await page.goto(`/user/lise/lab/tree/${plain}?reset`)
  await page.getByText('notebook is read-only').waitFor(IN_TOOLBAR)
  await page.getByText('physics | Idle').waitFor()
  assert.equal(await list(), before)
  await page.locator('.jp-DirListing-item', { hasText: 'ps1.ipynb' }).click({ button: 'right' })
  const item = page.getByRole('menuitem', { name: 'Download', exact: true })
  const [file] = await Promise.all([page.waitForEvent('download'), item.click()])
  assert.equal(await file.failure(), null)
}

async function mark(teacher: Page, receipt: string): Promise<void> {
  await teacher.reload()
  assert.match(await row(teacher, 'lise').innerText(), /not graded yet/)
  assert.match(await runToEnd(teacher, 'Collect and grade'), /has finished[^]*Graded 2 of 2/)
  assert.match(await row(teacher, 'lise').innerText(), /not marked yet\s+2 of 5 so far/)
  assert.ok((await row(teacher, 'lise').innerText()).includes(receipt))
  assert.match(await row(teacher, 'otto').innerText(), /not marked yet\s+late\s+0 of 5/)
  assert.match(await row(teacher, 'sam').innerText(), /not handed in\s+–/)
  await assertFitsPhone(teacher)
  await link(teacher, 'Mark why').click()
  await row(teacher, 'lise').frameLocator('iframe').locator('mfrac').waitFor()
  await teacher.locator('[name=points]:focus').waitFor()
  await teacher.keyboard.type('2,5')
  await teacher.keyboard.press('Tab')
  await teacher.keyboard.type('Say why $|x| \\geq 0$.\n0\n')
  for (const name of ['lise', 'otto']) await untilRow(teacher, name, /Saved\s*$/)
  await screenshot(teacher, 'marking.png', true)
  await assertFitsPhone(teacher)
  await Promise.all([teacher.waitForURL(`**${PAGE}`), teacher.keyboard.press('Enter')])
  assert.match(await runToEnd(teacher, 'Return feedback'), /has finished/)
}

async function readFeedback(page: Page): Promise<void> {
  await page.goto('/hub/courses')
  await screenshot(page, 'courses.png', true)
  await assertFitsPhone(page)
  await link(page, 'Feedback on ps1').click()
  assert.match(await page.innerText('body'), /Score: 4\.5 \/ 5\.0[^]*2\.5 \/ 3\.0[^]*Say why/)
  assert.equal(await page.locator('aside math').count(), 1)
  await assertFitsPhone(page)
}

async function endLesson(lab: ServicesLab, page: Page): Promise<void> {
  await link(page, 'Class').click()
  assert.deepEqual((await download(page, 'for Moodle')).toSorted(), [
    "'=1+1 Student Two,otto,otto@example.edu,0072,0",
    'Full name,Username,Email address,ID number,ps1',
    'Student One,lise,lise@example.edu,0071,4.5',
    'Student Three,sam,sam@example.edu,0073,',
  ])
  const canvas = (await download(page, 'for Canvas')).join('\n')
  assert.match(
    canvas,
    /^Student,ID,SIS User ID,SIS Login ID,Section,ps1\nPoints Possible,,,,,5\.0$/m,
  )
  assert.match(canvas, /^Student One,,0071,lise@example\.edu,,4\.5$/m)
  await untilRow(page, 'otto', /set.*running.*0\.5 CPU.*ps1/s)
  await untilRow(page, 'sam', /link unused.*never.*nothing/s)
  await assertFitsPhone(page)
  for (const name of ['lise', 'otto']) {
    await button(page, `Stop: ${name}`).click()
    await row(page, name)
      .filter({ hasText: /running|stopping/ })
      .waitFor({ state: 'detached' })
  }
  for (const node of lab.nodes) await untilThere(node, '! pgrep -u lise,otto')
  await button(page, 'New link: sam').click()
  assert.match(await page.innerText('#link'), /^https:\/\/[\w-]+\.local\/hub\/invite#\w{32}$/)
}

async function handInOtherWork(lab: ServicesLab, page: Page): Promise<void> {
  await lab.as('lise', 'echo words >essay.txt')
  await page.goto('/hub/courses')
  await page.getByLabel('A file or folder in your home').fill('essay.txt')
  assert.match(await press(page, 'Hand in'), /^Receipt for essay.*, 1 file, 6 bytes$/)
}

/** The request is sent without the page, which would take longer to load than the start. */
async function stopWhileStarting(lab: ServicesLab, teacher: Page, student: Page): Promise<void> {
  const token = await teacher.evaluate<string>('jhdata.xsrf_token')
  await student.goto('/hub/spawn')
  await button(student, 'Start').click()
  await student.waitForURL(/spawn-pending/)
  const form = { _xsrf: token, student: 'lise', action: 'stop' }
  assert.ok((await teacher.request.post(CLASS, { form })).ok())
  await until('the notebook has stopped', async () => {
    await teacher.goto(CLASS)
    return !/starting|running|stopping/.test(await row(teacher, 'lise').innerText())
  })
  for (const node of lab.nodes) await untilThere(node, '! pgrep -u lise')
}

async function teach(lab: ServicesLab, browser: Browser): Promise<void> {
  await linksOf(lab, 'invite ada lise otto')
  const teacher = await enter(lab, browser, 'ada')
  const handout = await publishHandout(lab, teacher)
  await release(teacher)
  const [lise, otto] = [await enter(lab, browser, 'lise'), await enter(lab, browser, 'otto')]
  await solve(lise, handout, RIGHT)
  await lise.goto('/hub/courses')
  assert.match(await lise.innerText('main'), /Next lesson[^]*Due Wed 01 Jul 2099 18:00/)
  const receipt = (await press(lise, 'Hand in: ps1')).replace('Receipt for ps1: ', '')
  assert.match(receipt, /, 1 file, [\d,]+ bytes$/)
  const due = await lab.node.read('date -d 1minute +%FT%R')
  await setDeadline(teacher, due)
  await lookAtSubmission(lab, lise)
  await solve(otto, handout, 'def square(x): return x + x')
  await untilThere(lab.node, `test $(date +%s) -gt $(date -d ${due} +%s) || ! sleep 1`)
  await submitInLab(lab, otto)
  await mark(teacher, receipt)
  await readFeedback(lise)
  await endLesson(lab, teacher)
  await handInOtherWork(lab, lise)
  await stopWhileStarting(lab, teacher, lise)
}

export function assignmentTests(test: Suite, lab: ServicesLab): void {
  test('assignment: one command adds a course, and neither it nor a new size restarts the hub', async () => {
    await lab.supply('nbgrader')
    const pod = await lab.node.read(HUB_POD)
    const vars = '{jupyterhub_title: Room 12, jupyterhub_sizes: [{name: Exercise, cpus: 0.5}]}'
    await lab.operator.operated(`config set roles.jupyterhub.vars '${vars}'`)
    await put(lab.node, Buffer.from(LIST), '/root/class.csv')
    await put(lab.node, Buffer.from(ENVIRONMENT), '/root/physics.yml')
    const hours = `${await lab.node.read('date -d 3days +%a')} 10:00-12:00`
    const parts = `--teachers ada@example.edu --environment /root/physics.yml --hours '${hours}'`
    await lab.operator.operated(`course add physics /root/class.csv --seats 0 ${parts}`)
    assert.match(await lab.node.read(`curl -sk ${lab.hubUrl}/hub/login`), /Room 12/)
    assert.equal(await lab.node.read(HUB_POD), pod)
  })

  test('assignment: a handout, two submissions, a mark by hand, feedback and downloads', () =>
    inBrowser((browser) => teach(lab, browser)))

  test("assignment: at the course's end, its accounts and settings go", async () => {
    await lab.operate('config unset roles.slurm.vars.slurm_timetable --no-wait')
    await lab.operator.operated('config unset roles.jupyterhub.vars')
    await lab.operator.operated('user remove ada lise otto sam')
    await lab.operator.operated('env remove physics')
    await lab.operator.configure(['roles', 'nbgrader', 'state'], 'off')
    await lab.untilNothingRuns()
  })
}
