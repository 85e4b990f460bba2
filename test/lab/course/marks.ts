// A teacher's slips on an assignment's page, with real kernels. Each test builds on those before it.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { RIGHT } from './grading.ts'
import type { Visitors } from './handouts.ts'
import {
  assertFitsPhone,
  button,
  create,
  download,
  extend,
  link,
  press,
  pressAndAgree,
  row,
  runToEnd,
  runToPause,
  setDeadline,
} from './pages.ts'
import { type CourseLab, TEACHERS } from './people.ts'

const CLASS = '/hub/class/physics'
const PAGE = `${CLASS}/assignments/hw`
const SOURCE = `${TEACHERS}/source/hw`
const GRADE = 'Collect and grade'
const WARNS = `import numpy
def square(x): numpy.float64(1) / 0; return x * x`
const READS = `open('/shared/groups/physics/handouts/data.csv')\n${RIGHT}`
const ANSWER = `import json, sys
notebook = json.load(open(sys.argv[1]))
notebook['cells'][1]['source'], notebook['cells'][4]['source'] = sys.argv[2], 'Signs cancel.'
json.dump(notebook, open(sys.argv[1], 'w'))`

/** Of the notebook with which a new assignment starts. */
export const handInStarter = (code: string, name = 'hw'): string =>
  `test -d physics/${name} || nbgrader fetch_assignment ${name} --course physics
  python3 -c ${quoteWord(ANSWER)} physics/${name}/${name}.ipynb ${quoteWord(code)}
  nbgrader submit ${name} --course physics`

async function result(teacher: Page, student: string, page = PAGE): Promise<string> {
  await teacher.goto(page)
  return (await row(teacher, student).innerText()).replaceAll(/\s+/g, ' ')
}

async function mark(teacher: Page, cell: string, student: string, points: string): Promise<void> {
  await teacher.goto(PAGE)
  await link(teacher, `Mark ${cell}`).click()
  await row(teacher, student).locator('[name=points]').fill(points)
  await teacher.keyboard.press('Enter')
  await row(teacher, student)
    .locator('output', { hasText: /^Saved$/ })
    .waitFor()
}

async function undoLast(teacher: Page): Promise<string> {
  await teacher.goto(`${CLASS}/history`)
  await button(teacher, 'Undo').first().click()
  await teacher.locator('#question').waitFor()
  await assertFitsPhone(teacher)
  return press(teacher, 'Go ahead')
}

function releaseTests(test: Suite, lab: CourseLab, pages: Visitors): void {
  test('marks: the preview shows every file, and a release first reports a wrong test', async () => {
    const { ada } = pages
    // Their notebooks may hold all of the node's cores.
    for (const each of ['lise', 'otto']) await lab.as(each, 'scancel --me')
    await ada.goto(CLASS)
    await create(ada, 'hw ')
    const solved = `### BEGIN SOLUTION\n${RIGHT}\n### END SOLUTION`
    const change = `cd ${SOURCE}; echo '${solved}' >helper.py; sed -i 's/== 9/== -9/' hw.ipynb`
    await lab.as('ada', change)
    await link(ada, "Preview the students' version").click()
    await ada.getByText('Students get these files').waitFor()
    const preview = await ada.innerText('body')
    assert.match(preview, /hw\.ipynb, [\d,]+ bytes\s+helper\.py[^]*YOUR CODE HERE/)
    assert.doesNotMatch(preview, /x \* x/)
    await ada.goto(PAGE)
    assert.match(
      await runToPause(ada, 'Release'),
      /Your solution gets 0 of 2 in hw.ipynb, cell square-tests/,
    )
    await press(ada, 'Cancel')
    assert.equal(await ada.locator('#question').count(), 0)
    assert.doesNotMatch(await lab.as('lise', 'nbgrader list 2>&1'), /hw/)
    assert.match(await runToEnd(ada, 'Release'), /hw is released/)
  })

  test('marks: a corrected test outdates the marks, and the sandbox decides none', async () => {
    const { ada } = pages
    assert.match(await setDeadline(ada, '0027-01-31T18:00'), /four digits/)
    await lab.as('lise', handInStarter(WARNS))
    await lab.as('otto', handInStarter(READS))
    assert.match(await runToEnd(ada, GRADE), /^The last run has finished. Graded 2 of 2/)
    await lab.as('ada', `sed -i 's/== -9/== 9/' ${SOURCE}/hw.ipynb`)
    assert.match(await result(ada, 'lise'), /0 of 5/)
    assert.match(await ada.innerText('#release'), /Changed since the release: hw\.ipynb/)
    assert.match(await runToEnd(ada, 'Release again'), /lise, otto: .* becomes .*out of date/)
    assert.match(await runToEnd(ada, GRADE), /graded again, as the tests have changed/)
    assert.match(await result(ada, 'lise'), /not marked yet 2 of 5/)
    await mark(ada, 'square-tests', 'otto', '2')
    assert.match(await ada.innerText('.doubt'), /cell square opens a file that the sandbox lacks/)
    await assertFitsPhone(ada)
    await link(ada, 'whole notebook').click()
    await ada.getByText('FileNotFoundError').first().waitFor()
  })
}

function changeTests(test: Suite, lab: CourseLab, pages: Visitors): void {
  test('marks: late work that was taken stays, and an extension outlasts a moved deadline', async () => {
    const { ada } = pages
    await ada.goto(PAGE)
    await lab.as('ada', `nbgrader db assignment add hw --duedate "$(date '+%F %T')"`)
    await lab.as('lise', handInStarter(RIGHT))
    await ada.getByLabel('Of several submissions').selectOption('grade-latest')
    assert.match(await runToEnd(ada, GRADE), /lise: the work of .* replaces that of/)
    await mark(ada, 'why', 'lise', '3')
    await ada.goto(PAGE)
    assert.match(await runToEnd(ada, GRADE), /^The last run has finished. Graded 0 of 0/)
    assert.match(await result(ada, 'lise'), /marked late 5 of 5/)
    assert.match(await extend(ada, 'lise', '2098-01-01'), /becomes "5 of 5"/)
    assert.match(await setDeadline(ada, '2099-01-01'), /a year ahead[^]*lise: the extension until/)
    assert.match(await undoLast(ada), /^Undone: The deadline of hw/)
    assert.match(
      await result(ada, 'lise'),
      /marked 5 of 5 .* extension until Wed 01 Jan 2098 23:59:59/,
    )
    await row(ada, 'lise').locator('summary').click()
    await assertFitsPhone(ada)
    assert.match(await runToEnd(ada, 'Grade this: lise 1'), /newer work .* does not count/)
    await undoLast(ada)
    assert.match(await result(ada, 'lise'), /marked 5 of 5/)
  })

  test('marks: teacher and student see when returned feedback is out of date', async () => {
    const { ada, lise } = pages
    assert.match(
      await runToEnd(ada, 'Return feedback'),
      /otto: .* not final[^]*returned to lise, otto/,
    )
    await mark(ada, 'why', 'lise', '1')
    assert.match(await result(ada, 'lise'), /marked 3 of 5 .* out of date/)
    await lise.goto('/hub/courses')
    assert.match(await lise.innerText('[data-assignment=hw]'), /marks have changed since/)
    await link(lise, 'Feedback on hw').click()
    await lise.getByText('Score: 5.0').waitFor()
  })

  test('marks: a second teacher renames, withdraws and deletes it, and brings it back', async () => {
    const { emmy, lise } = pages
    const renamed = `${CLASS}/assignments/Week%201`
    await emmy.goto(PAGE)
    await emmy.getByLabel('New name').fill('Week 1')
    await pressAndAgree(emmy, 'Rename')
    assert.ok(emmy.url().endsWith(renamed), emmy.url())
    await lab.as('lise', 'echo more >physics/hw/notes')
    await lise.goto('/hub/courses')
    assert.match(await press(lise, 'Hand in: Week 1'), /^Receipt for Week 1/)
    assert.equal(await lise.locator('[data-assignment="Week 1"] .receipt').count(), 3)
    assert.match(await pressAndAgree(emmy, 'Withdraw'), /by: lise, otto[^]*is withdrawn/)
    await lise.goto('/hub/courses')
    assert.equal(await button(lise, 'Open: Week 1').count(), 0)
    assert.match(await pressAndAgree(emmy, 'Delete'), /marks and feedback go/)
    assert.match(await undoLast(emmy), /^Undone: Week 1 is deleted/)
    assert.match(await result(emmy, 'lise', renamed), /out of date 3 of 5/)
    await emmy.goto(CLASS)
    assert.match(
      (await download(emmy, 'with all details')).join('\n'),
      /^Week 1,.*,lise,.*,3\.0,5\.0,/m,
    )
  })
}

/** After nbgrader has been switched on. */
export function markTests(test: Suite, lab: CourseLab, pages: Visitors): void {
  releaseTests(test, lab, pages)
  changeTests(test, lab, pages)
}
