// What each way to hand in tells a student, and what a teacher sees before that.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import type { Suite } from '../../harness.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { RELEASE } from './grading.ts'
import { type Visitors, writeNotebook } from './handouts.ts'
import { submitTwice } from './jupyterlab.ts'
import { assertFitsPhone, button, press, visit } from './pages.ts'
import { refusal } from './people.ts'

const SAVED = '/hub/class/physics/students/otto/notebooks'

async function otherWork(page: Page, path: string): Promise<string> {
  await page.goto('/hub/courses')
  await page.getByLabel('A file or folder in your home').fill(path)
  return press(page, 'Hand in')
}

export function savedWorkTests(test: Suite, lab: ServicesLab, pages: Visitors): void {
  test("saved work: a teacher reads the notebooks of the course's folder, and no others", async () => {
    const { ada, emmy, lise, otto } = pages
    const text = '# Grüße\n<script>document.write("ran")</script>![a](/etc/a.png)'
    await lab.as(
      'otto',
      `${writeNotebook('physics/mine/ü #1.ipynb', text)}
      ${writeNotebook('diary/d.ipynb', 'secret')}; ln -s ../diary ../diary/d.ipynb physics`,
    )
    await otto.goto('/hub/courses')
    assert.match(await otto.innerText('main'), /Your teachers can read the notebooks/)
    await ada.goto('/hub/class/physics')
    await visit(ada, 'Saved notebooks: otto')
    await assertFitsPhone(ada)
    assert.deepEqual(await ada.locator('tbody a').allInnerTexts(), ['mine/ü #1.ipynb'])
    await visit(ada, 'mine/ü #1.ipynb')
    assert.equal(await ada.innerText('h1'), 'Grüße')
    assert.doesNotMatch(await ada.innerText('body'), /\bran\b/)
    for (const [page, path, reason] of [
      [ada, `${SAVED}?path=d.ipynb`, /a link/],
      [ada, `${SAVED}?path=diary/d.ipynb`, /a link/],
      [ada, `${SAVED}?path=../diary/d.ipynb`, /is not a notebook in/],
      [ada, SAVED.replace('otto', 'emmy'), /emmy is not a student/],
      [emmy, SAVED.replace('physics', 'algebra'), /otto is not a student/],
      [lise, SAVED, /not a teacher/],
    ] as const) {
      assert.match(await (await page.request.get(path)).text(), reason)
    }
    const log = await lab.node.read('journalctl -o cat -t cluster-os-class')
    assert.match(
      log,
      /allowed: action='look at mine.*teacher='ada' course='physics' student='otto'/,
    )
  })
}

export function receiptTests(test: Suite, lab: ServicesLab, pages: Visitors): void {
  test('receipts: the page and both commands refuse blank, renamed and damaged work', async () => {
    const { otto } = pages
    await lab.as('ada', `cd physics-shared/teachers; ${RELEASE}`)
    await lab.as('otto', 'nbgrader fetch_assignment ps1')
    for (const [change, reason] of [
      ['true', /nothing in ps1 has changed/],
      ["sed 's/raise Not/x = /' p.ipynb >mine.ipynb", /your answers are in mine\.ipynb/],
      ['rm p.ipynb', /p\.ipynb is missing/],
      ['head -c 200 mine.ipynb >p.ipynb', /p\.ipynb is damaged/],
    ] as const) {
      await lab.as('otto', `cd physics/ps1; ${change}`)
      assert.match(await otherWork(otto, '~/physics/ps1'), reason)
      assert.match(await press(otto, 'Hand in: ps1'), reason)
      for (const words of [
        'nbgrader submit ps1',
        'cluster-os hand-in submit physics physics/ps1',
      ]) {
        assert.match(await refusal(lab, 'otto', words), reason)
      }
    }
    assert.equal(await lab.as('otto', 'cluster-os hand-in receipts physics'), 'no receipts')
    await lab.as('otto', 'cd physics/ps1; mv mine.ipynb p.ipynb')
    assert.match(await press(otto, 'Hand in: ps1'), /^Receipt for ps1: .* bytes$/)
    assert.match(await press(otto, 'Hand in: ps1'), /^Receipt.*\nNothing has changed since/)
    assert.match(await lab.as('otto', 'nbgrader submit ps1 2>&1'), /Receipt[^]*Nothing has changed/)
  })

  test("receipts: other work takes ~/results, and not the course's shared folder", async () => {
    await lab.as('otto', 'mkdir results; echo 1 >results/a')
    assert.match(await otherWork(pages.otto, '~/results'), /^Receipt for results/)
    assert.match(await otherWork(pages.otto, 'physics-shared'), /is the course's shared folder/)
    assert.match(await otherWork(pages.otto, 'physics-shared/teachers'), /you may not read/)
  })

  test("receipts: JupyterLab's Assignment List shows a refusal and a warning", async () => {
    const { otto } = pages
    await lab.as('otto', 'rm -r physics/ps1 .local/share/jupyter/nbgrader_cache')
    await otto.goto('/hub/courses')
    await button(otto, 'Open: ps1').click()
    await button(otto, 'Start').click()
    await otto.getByRole('menuitem', { name: 'Nbgrader' }).click()
    await otto.getByRole('menuitem', { name: 'Assignment List' }).click()
    await submitTwice(otto, () => lab.as('otto', 'echo 5 >physics/ps1/data'))
    const receipts = await lab.as('otto', 'cluster-os hand-in receipts physics ps1')
    assert.equal(receipts.split('\n').length, 4)
  })
}
