// (Campaign.) Thirty students and two teachers with nbgrader's own example, on the hub's pages.
import assert from 'node:assert/strict'
import type { Browser, Page } from 'playwright-core'
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { linksOf } from './acceptance/students.ts'
import { DEADLINE_MS } from './agents.ts'
import { openBrowser } from './browser.ts'
import {
  create,
  download,
  enter,
  extend,
  link,
  press,
  row,
  runToEnd,
  setDeadline,
} from './course/pages.ts'
import { refusal } from './course/people.ts'
import { addChemistry, copySample, GUIDE, handIn, ROOT, THIRTY } from './course/thirty.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/teaching', { timeoutMs: 1_800_000, campaign: true })

const CLASS = '/hub/class/chemistry'
const PAGE = `${CLASS}/assignments/ps1`
const QUESTION = 'sum_of_squares_equation'
const markingOf = (cell: string): string => `${PAGE}/mark?notebook=problem1&cell=${cell}`
const RUNS = 'top.hasRun = true; fetch("/hub/ran")'
const HOSTILE = `Mine <script>${RUNS}</script><img src="/hub/ran" onerror='${RUNS}'><svg onload='${RUNS}'/>
<iframe src="/hub/ran"></iframe><style>@import "/hub/ran"</style><meta http-equiv="refresh" content="0;/hub/ran">
[a](javascript:alert(1)) $\\text{<script>${RUNS}</script>}$ ![a](../../../source/ps1/jupyter.png) "></iframe><b id="out">`
const PLOT = `from IPython.display import HTML, Image, display
display(Image('jupyter.png'), HTML(${JSON.stringify(HOSTILE)}))`

const lab = new ServicesLab()
let browser: Browser
let [marie, irene] = [] as unknown as [Page, Page]

const setCell = (id: string, source: string): string => {
  const program = `import json, sys
notebook = json.load(open(sys.argv[1]))
for cell in notebook['cells']:
    if cell['metadata'].get('nbgrader', {}).get('grade_id') == '${id}': cell['source'] = sys.argv[2]
json.dump(notebook, open(sys.argv[1], 'w'))`
  return `python3 -c ${quoteWord(program)} chemistry/ps1/problem1.ipynb ${quoteWord(source)}`
}

async function result(student: string): Promise<string> {
  await marie.goto(PAGE)
  return row(marie, student).innerText()
}

/** Gives what the page then says below that answer. */
async function mark(page: Page, student: string, points: string): Promise<string> {
  const form = row(page, student)
  await form.locator('[name=points]').fill(points)
  await page.keyboard.press('Enter')
  return form.locator('output', { hasText: /^(?:Saved|Not saved)/ }).innerText()
}

test.before(async () => {
  await lab.start()
  await addChemistry(lab)
  await lab.operator.operated('user add emmy --groups algebra,algebra-teachers')
  await linksOf(lab, 'invite marie irene emmy c00 c01')
  browser = await openBrowser()
  ;[marie, irene] = [await enter(lab, browser, 'marie'), await enter(lab, browser, 'irene')]
})
test.after(async () => {
  await browser.close()
  await lab.cluster.started.remove()
})

test('a kernel that grading lacks stops the release, and an unknown Python is replaced', async () => {
  await lab.as('marie', `cp -r ${GUIDE}/source/ps1 .; chmod -R u+w ps1`)
  await marie.goto(CLASS)
  await create(marie, 'ps1', 'ps1')
  const rename = (from: string, to: string) =>
    lab.as(
      'marie',
      `sed -i 's/"name": "${from}"/"name": "${to}"/' ${ROOT}/source/ps1/problem2.ipynb`,
    )
  await rename('python', 'cluster-os-gone')
  assert.match(await runToEnd(marie, 'Release'), /an error.* problem2.* cluster-os-gone/)
  await rename('cluster-os-gone', 'python')
  assert.match(
    await runToEnd(marie, 'Release'),
    /is released[^]*problem1.ipynb has the kernel python; it gets/,
  )
})

test('deadlines mean what they say, also across a change of the clocks', async () => {
  const zone = (name: string) =>
    lab.operator.operated(`config set roles.system.vars.system_timezone ${name}`)
  await zone('Europe/Berlin')
  const add = (text: string) =>
    lab.as('marie', `nbgrader db assignment add ps1 --duedate '${text}' 2>&1`)
  for (const text of [
    '2099-01-31 18:00 +0100',
    '2099-01-31T12:00:00-05:00',
    '2099-01-31 18:00 Europe/Berlin',
    'Jan 31 2099 6pm GMT+1',
    '31.01.2099 18:00 CET',
  ]) {
    const shown = await add(text)
    assert.match(shown, /deadline of ps1 is Sat 31 Jan 2099 18:00 CET/, text)
  }
  assert.match(await add('2099-07-01 18:00'), /01 Jul 2099 18:00 CEST/)
  const wrong = "nbgrader db assignment add ps1 --duedate '2099-01-31 18:00 Europe/Berln'"
  assert.match(await refusal(lab, 'marie', wrong), /^error: the time zone Europe\/Berln/m)
  await marie.goto(PAGE)
  assert.equal(await marie.locator('[name=time]').first().inputValue(), '18:00')
  assert.match(await setDeadline(marie, '2099-03-29T02:30'), /clocks go forward/)
  assert.match(await setDeadline(marie, '2020-03-28T18:00'), /28 Mar 2020 18:00 CET/)
  assert.match(await lab.as('marie', 'nbgrader db assignment list'), /2020-03-28 17:00:00/)
})

test('an extension keeps its date when the deadline moves, and only its student sees it', async () => {
  assert.match(
    await extend(marie, 'c01', '2099-07-01T18:00'),
    /c01 has until Wed 01 Jul 2099 18:00 CEST/,
  )
  await setDeadline(marie, '2020-01-01T12:00')
  assert.match(await result('c01'), /not handed in[^]*extension until Wed 01 Jul 2099 18:00 CEST/)
  for (const [student, due] of [
    ['c00', /Was due Wed 01 Jan 2020 12:00 CET/],
    ['c01', /Due Wed 01 Jul 2099 18:00 CEST/],
  ] as const) {
    const page = await enter(lab, browser, student)
    await link(page, 'Courses').click()
    assert.match(await page.innerText('[data-assignment=ps1]'), due)
  }
})

test('a submission cannot be changed, and one that is too large leaves the earlier one', async () => {
  const edits: Record<string, string> = {
    c02: `${setCell(QUESTION, HOSTILE)}; ${setCell('sum_of_squares_application', PLOT)}`,
    c04: setCell('sum_of_squares_application', 'import time\nwhile True: time.sleep(1)'),
  }
  for (const [n, student] of THIRTY.entries()) {
    const script = [copySample(n), edits[student] ?? 'true', handIn()].join('\n')
    await lab.as(student, script, lab.nodes[n % 3])
  }
  const receipt = await lab.as('c03', 'cluster-os hand-in receipts chemistry')
  const own = 'cd chemistry-shared/receipts/c03@*'
  for (const change of [
    'echo >>*/problem1.ipynb',
    'rm */problem1.ipynb',
    'mv * a',
    'chmod u+w . */*',
    'ls ../c01@*',
    'ls ../../submissions',
  ]) {
    assert.match(await refusal(lab, 'c03', `${own}; ${change}`), /denied|not permitted/, change)
  }
  const large = 'truncate -s 101M chemistry/ps1/data; nbgrader submit ps1'
  assert.match(await refusal(lab, 'c03', large), /nothing was handed in.*limit is 100 MiB/)
  assert.equal(
    await lab.as('c03', 'rm chemistry/ps1/data; cluster-os hand-in receipts chemistry'),
    receipt,
  )
  assert.ok((await result('c03')).includes(receipt.replace('ps1: ', '')))
})

test('a run that is killed says so, and the next one grades all thirty as the guide does', async () => {
  await press(marie, 'Collect and grade')
  await untilThere(
    lab.node,
    `grep 'results are saved' ${ROOT}/logs/ps1.v2.log || ! tail -1 ${ROOT}/logs/ps1.v2.log >&2`,
  )
  for (const node of lab.nodes) await node.sh("systemctl kill -s KILL 'cluster-os-course-*'")
  await marie.getByText('The last run was interrupted').waitFor()
  assert.match(await result('c29'), /not graded yet/)
  await irene.goto(PAGE)
  await irene.getByLabel('Run graded work again').check()
  assert.match(await runToEnd(irene, 'Collect and grade'), /has finished[^]*Graded 30 of 30/)
  assert.match(await result('c00'), /not marked yet\s+late\s+1\.5 of 13/)
  assert.match(await row(marie, 'c01').innerText(), /not marked yet\s+3 of 13/)
  assert.match(await row(marie, 'c04').innerText(), /cell sum_of_squares_application timed out/)
  assert.match(await row(marie, 'c30').innerText(), /not handed in/)
})

test('an answer shows its formulas and plots, and runs no script', async () => {
  const asked: string[] = []
  marie.context().on('request', (each) => asked.push(each.url()))
  for (const cell of [QUESTION, 'sum_of_squares_application']) {
    assert.equal((await marie.goto(markingOf(cell)))?.status(), 200)
    const answer = row(marie, 'c02').frameLocator('iframe')
    assert.match(await answer.locator('body').innerText(), /Mine/)
    assert.equal(
      await answer.locator('script, iframe, a, [onerror], [onload], body style').count(),
      0,
    )
    const widths = await answer
      .locator('img')
      .evaluateAll((all) => all.map((each) => Reflect.get(each, 'naturalWidth') > 0))
    assert.deepEqual(widths, cell === QUESTION ? [] : [true])
    if (cell === QUESTION) await row(marie, 'c01').frameLocator('iframe').locator('math').waitFor()
    // The frame alone must stop a script too.
    await row(marie, 'c03')
      .locator('iframe')
      .evaluate(
        (frame, html) => Reflect.set(frame, 'srcdoc', html),
        `<script>${RUNS}</script>Loaded`,
      )
    await row(marie, 'c03').frameLocator('iframe').getByText('Loaded').waitFor()
    assert.deepEqual(
      [await marie.evaluate('window.hasRun'), await marie.locator('#out').count()],
      [undefined, 0],
    )
  }
  assert.deepEqual(
    asked.filter((url) => !url.includes(':30443/') || url.includes('/ran')),
    [],
  )
})

test("two teachers at once lose no mark, and neither replaces the other's unseen", async () => {
  await Promise.all([marie, irene].map((page) => page.goto(markingOf(QUESTION))))
  const markAll = async (page: Page, students: string[]) => {
    for (const each of students) assert.equal(await mark(page, each, '1'), 'Saved')
  }
  await Promise.all([markAll(marie, THIRTY.slice(0, 4)), markAll(irene, THIRTY.slice(4, 8))])
  assert.match(await mark(irene, 'c01', '0.5'), /Not saved: another teacher gave 1 points/)
  assert.equal(await mark(irene, 'c01', '0.5'), 'Saved')
  assert.match(await mark(irene, 'c09', '7'), /from 0 to 1/)
  await marie.reload()
  const points = THIRTY.slice(0, 10).map((each) =>
    row(marie, each).locator('[name=points]').inputValue(),
  )
  assert.equal((await Promise.all(points)).join(), '1,0.5,1,1,1,1,1,1,,')
})

test('grading again keeps the marks, and flags only that of changed work', async () => {
  await lab.as('c03', `${setCell(QUESTION, 'Something else')}; ${handIn()}`)
  assert.match(await result('c03'), /handed in again/)
  const log = await lab.as(
    'irene',
    'nbgrader autograde ps1 --student c01 --force 2>&1',
    lab.nodes[1],
  )
  assert.match(log, /ps1, c01: 3\.5 of 13, not marked yet$/m)
  assert.ok(log.split('\n').length < 20, log)
  await row(marie, 'c03').locator('summary').click()
  assert.match(await runToEnd(marie, 'Grade this: c03 2'), /replaces that of[^]*Graded 1 of 1/)
  await marie.goto(markingOf(QUESTION))
  assert.equal(await row(marie, 'c01').locator('output').innerText(), 'Saved')
  assert.match(await row(marie, 'c03').locator('output').innerText(), /given to earlier work/)
  assert.equal(await row(marie, 'c03').locator('[name=points]').inputValue(), '1')
})

test('feedback and downloads tell "not marked yet" and "not handed in" from 0', async () => {
  await marie.goto(PAGE)
  assert.match(await runToEnd(marie, 'Return feedback'), /has finished/)
  const html = await lab.as(
    'c01',
    'nbgrader fetch_feedback ps1; cat chemistry/ps1/feedback/*/problem*.html',
  )
  for (const each of [
    /0\.5 \/ 1\.0/,
    /Your answer: not marked yet/,
    /<math/,
    /<img [^>]*src="data:image\/png/,
  ])
    assert.match(html, each)
  await marie.goto(CLASS)
  assert.ok((await download(marie, 'for Moodle')).includes('c01,c01,,,'))
  const details = (await download(marie, 'with all details')).join('\n')
  assert.match(details, /,c01,.*,3\.5,13\.0,0,not marked yet,$[^]*,c30,.*,not handed in,$/m)
})

test("a student and another course's teacher are refused every route of a teacher", async () => {
  await linksOf(lab, 'invite c00 emmy')
  const gets = [
    CLASS,
    PAGE,
    `${PAGE}/preview`,
    `${PAGE}/progress`,
    `${PAGE}/graded?notebook=problem1&student=c01`,
    `${CLASS}/history`,
    markingOf(QUESTION),
    ...['moodle', 'canvas', 'details'].map((each) => `${CLASS}/marks/${each}.csv`),
  ]
  const posts = [
    ...['publish', 'create', 'link', 'stop'].map((action) => [CLASS, action]),
    ...['deadline', 'extension', 'rename', 'withdraw', 'delete', 'run'].map((e) => [PAGE, e]),
    [`${CLASS}/history`, 'undo'],
    [`${PAGE}/mark`, ''],
  ]
  for (const user of ['c00', 'emmy']) {
    const page = await enter(lab, browser, user)
    const fields = {
      _xsrf: await page.evaluate<string>('jhdata.xsrf_token'),
      student: 'c01',
      run: 'grade',
    }
    const answers = [
      ...gets.map((path) => page.request.get(path, { timeout: DEADLINE_MS })),
      ...posts.map(([path = '', action = '']) =>
        page.request.post(path, { form: { ...fields, action }, timeout: DEADLINE_MS }),
      ),
    ]
    for (const each of await Promise.all(answers))
      assert.match(`${each.status()} ${await each.text()}`, /^403 [^]*not a teacher/, each.url())
    // The gate does not rely on the hub.
    const request = JSON.stringify({
      ask: 'teacher',
      user,
      teacher: { course: 'chemistry', action: 'marks', form: 'details' },
    })
    const ask = `import socket; s = socket.socket(socket.AF_UNIX); s.connect('/run/cluster-os-jupyterhub/gate/socket')
s.sendall(${JSON.stringify(`${request}\n`)}.encode()); print(s.recv(999))`
    assert.match(
      await lab.node.read(`setpriv --reuid 60900 python3 -c ${quoteWord(ask)}`),
      /not a teacher/,
    )
  }
})

test("a mark outlasts the death of the hub's node", async () => {
  await marie.goto(markingOf(QUESTION))
  const name = await lab.node.read(
    "kubectl -n jupyter get pods -l app=hub -o 'jsonpath={..nodeName}'",
  )
  const node = lab.nodes.find((each) => each.name === name) ?? assert.fail(name)
  assert.equal(await mark(marie, 'c11', '0.25'), 'Saved')
  await lab.cluster.kill(node)
  const csv = await lab.as(
    'irene',
    `nbgrader export; cat ${ROOT}/grades.csv`,
    lab.othersOf(node)[0],
  )
  assert.match(csv, /,c11,.*,3\.25,13\.0,/)
})

test.run()
