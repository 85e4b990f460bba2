// Handouts on the hub's pages. Each test builds on those before it.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import { assertFitsPhone, button, link, press, visit } from './pages.ts'
import { type CourseLab, PHYSICS, refusal } from './people.ts'

/** ada teaches physics, and emmy also algebra. lise takes both, and otto physics. */
export type Visitors = Record<'ada' | 'emmy' | 'lise' | 'otto', Page>

const NAME = 'Woche #2 ü'
const OWN = `physics/handouts/${NAME}`

const cell = (source: string, n: number) => ({
  cell_type: 'markdown',
  id: `c${n}`,
  metadata: {},
  source,
})

/** A command that writes a notebook with one text cell for each source. */
export function writeNotebook(path: string, ...sources: string[]): string {
  const notebook = { cells: sources.map(cell), metadata: {}, nbformat: 4, nbformat_minor: 5 }
  const file = quoteWord(path)
  return `mkdir -p "$(dirname ${file})"; echo ${quoteWord(JSON.stringify(notebook))} >${file}`
}

async function publish(teacher: Page, folder: string, course = 'physics'): Promise<string> {
  await teacher.goto(`/hub/class/${course}`)
  await teacher.getByLabel('A folder in your home').fill(folder)
  return press(teacher, 'Publish')
}

async function agree(page: Page, question: RegExp): Promise<string> {
  await page.waitForLoadState()
  assert.match(await page.innerText('#question'), question)
  return press(page, 'Go ahead')
}

/** Where a link leads in the home. It starts no notebook. */
async function target(page: Page, path: string): Promise<string> {
  const answer = await page.request.get(path, { maxRedirects: 0 })
  const next = answer.headers()['location'] ?? assert.fail(await answer.text())
  return decodeURIComponent(next.split('/lab/tree/')[1] ?? (await target(page, next)))
}

const oldLink = (name: string, inside = '') =>
  `/hub/user-redirect/git-pull?repo=${PHYSICS}/handouts/${name}&branch=main&urlpath=lab/tree/${name}${inside}`

function studentTests(test: Suite, lab: CourseLab, pages: Visitors): void {
  test('handouts: a link opens the copy, and an update brings new cells and says what lies beside', async () => {
    const { ada, lise } = pages
    await lab.as('ada', writeNotebook(`${NAME}/w.ipynb`, 'Exercise 1', 'Your answer'))
    assert.equal(await publish(ada, `~/${NAME}`), `${NAME} is published.`)
    await link(lise, 'Courses').click()
    await visit(lise, NAME)
    await button(lise, 'Start').click()
    await lise.locator('.jp-DirListing-item', { hasText: 'w.ipynb' }).waitFor()
    await lab.as(
      'lise',
      `${writeNotebook(`${OWN}/w.ipynb`, 'Exercise 1', 'It is 42')}
      echo mine >'${OWN}/Lösung.py'`,
    )
    await lab.as(
      'ada',
      `${writeNotebook(`${NAME}/w.ipynb`, 'Exercise 1', 'Your answer', 'Exercise 2')}
      echo theirs >'${NAME}/Lösung.py'`,
    )
    await press(ada, `Update: ${NAME}`)
    assert.equal(await agree(ada, /changes w\.ipynb[^]*\(lise, otto\)/), `${NAME} is updated.`)
    await lise.goto('/hub/courses')
    await visit(lise, NAME)
    assert.match(
      await lise.innerText('#notes'),
      /Your Lösung\.py stays.*Lösung \(new version\)\.py/,
    )
    await assertFitsPhone(lise)
    await link(lise, 'Open the handout').click()
    await lise.locator('.jp-DirListing-item', { hasText: 'w.ipynb' }).dblclick()
    await lise.locator('.jp-Notebook', { hasText: /It is 42[^]*Exercise 2/ }).waitFor()
  })

  test("handouts: two courses' week1 stay apart, and nbgitpuller's links and folders keep working", async () => {
    const { ada, emmy, lise, otto } = pages
    await lab.as('ada', 'mkdir week1; echo physics >week1/a')
    await lab.as('emmy', 'mkdir week1; echo algebra >week1/a')
    await publish(ada, 'week1')
    await publish(emmy, 'week1', 'algebra')
    await lab.as(
      'lise',
      `/opt/cluster-os/envs/role.jupyter/*/bin/gitpuller ${PHYSICS}/handouts/week1 main week1
      echo mine >>week1/a`,
    )
    await lab.as('ada', 'echo new >week1/b')
    assert.equal(await press(ada, 'Update: week1'), 'week1 is updated.')
    assert.equal(await target(lise, oldLink('week1')), 'week1')
    assert.equal(await target(otto, oldLink('week1', '/a')), 'physics/handouts/week1/a')
    assert.equal(await target(ada, oldLink('week1')), 'physics/handouts/week1')
    const other = '/hub/courses/algebra/handouts/week1'
    assert.equal(await target(lise, other), 'algebra/handouts/week1')
    const read = 'cat week1/a week1/b algebra/handouts/week1/a'
    assert.equal(await lab.as('lise', read), 'physics\nmine\nnew\nalgebra')
    assert.equal((await otto.request.get(other)).status(), 403)
  })

  test('handouts: nbgitpuller serves a link with its own target, also with an umlaut', async () => {
    const pull = async () => {
      await pages.lise.goto(`${oldLink('week1').replace('tree/week1', 'tree/own')}&targetPath=own`)
      await pages.lise.waitForURL(/\/lab\/.*tree\/own/)
    }
    await pull()
    await lab.as('lise', 'echo mine >own/Ü.py')
    await lab.as('ada', 'echo theirs >week1/Ü.py')
    await press(pages.ada, 'Update: week1')
    await pull()
    assert.equal(await lab.as('lise', 'cat own/Ü.py own/Ü__*.py'), 'theirs\nmine')
  })
}

function teacherTests(test: Suite, lab: CourseLab, pages: Visitors): void {
  test('handouts: a second teacher is asked before she replaces one, and goes back', async () => {
    const { emmy, otto } = pages
    await lab.as('emmy', "echo '### BEGIN SOLUTION' >week1/helper.py")
    assert.equal(await publish(emmy, 'week1'), '')
    await agree(emmy, /was published from .*ada\/week1[^]*helper\.py seems to hold a solution/)
    await visit(emmy, 'week1')
    assert.match(await emmy.innerText('tbody'), /emmy[^]*changed a, removed b[^]*ada/)
    await assertFitsPhone(emmy)
    await button(emmy, 'Go back to this version').first().click()
    assert.match(await agree(emmy, /removes helper\.py/), /has the files of/)
    const folder = await target(otto, oldLink('week1'))
    assert.equal(await lab.as('otto', `cd ${folder}; cat *`), 'physics\nnew\ntheirs')
    assert.equal((await otto.request.get('/hub/class/physics/handouts/week1')).status(), 403)
  })

  test('handouts: one is renamed, withdrawn and deleted, and comes back', async () => {
    const { emmy, otto } = pages
    await emmy.goto('/hub/class/physics/handouts/week1')
    await emmy.getByLabel('New name').fill('<i>intro #1?')
    assert.match(await press(emmy, 'Rename'), /^week1 is now <i>intro #1\?\./)
    await emmy.reload()
    assert.equal(await target(otto, oldLink('week1')), 'physics/handouts/week1')
    await press(emmy, 'Withdraw')
    await agree(emmy, /close for every student/)
    await otto.goto(oldLink('week1'))
    assert.match(await otto.innerText('body'), /may have withdrawn it/)
    assert.match(
      await refusal(lab, 'otto', `cat ${PHYSICS}/teachers/withdrawn*/*/a`),
      /Permission denied/,
    )
    await press(emmy, 'Delete')
    assert.match(await agree(emmy, /moves to the deleted/), /is deleted/)
    await emmy.getByText('Deleted handouts').click()
    await press(emmy, 'Undelete: <i>intro #1?')
    await visit(emmy, '<i>intro #1?')
    assert.match(await press(emmy, 'Publish again'), /is published/)
    await otto.goto('/hub/courses')
    const path = (await link(otto, '<i>intro #1?').getAttribute('href')) ?? ''
    assert.equal(await target(otto, path), 'physics/handouts/week1')
  })
}

export function handoutTests(test: Suite, lab: CourseLab, pages: Visitors): void {
  test('handouts: while there are none, the page links to JupyterLab with no path', async () => {
    await pages.ada.goto('/hub/class/physics')
    const href = await link(pages.ada, 'your notebook').getAttribute('href')
    assert.equal(href, '/hub/user-redirect/lab')
  })
  studentTests(test, lab, pages)
  teacherTests(test, lab, pages)
}
