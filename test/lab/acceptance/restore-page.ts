// The page "Restore" in a browser, on a cluster where nobody has set up anything for it.
import assert from 'node:assert/strict'
import type { Browser, Page } from 'playwright-core'
import type { Suite } from '../../harness.ts'
import { inBrowser } from '../browser.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'
import { follow, linkOf, linksOf, PASSWORD, save } from './students.ts'

const ESSAY = '<b>é #1 & 100%.ipynb'
const COURSE = '/shared/groups/history'

async function open(lab: ServicesLab, browser: Browser, user: string): Promise<Page> {
  const page = await follow(browser, await linkOf(lab, user))
  await save(page, { password: PASSWORD, again: PASSWORD })
  await page.getByRole('link', { name: 'Restore' }).click()
  await page.getByRole('heading', { name: 'Restore' }).waitFor()
  return page
}

const press = (page: Page, label: string): Promise<void> => page.getByLabel(label).click()
const rowOf = (page: Page, name: string): Promise<string> =>
  page.locator('tr', { hasText: name }).innerText()

async function asStudent(lab: ServicesLab, page: Page): Promise<void> {
  assert.match(await rowOf(page, 'results/'), /deleted/)
  assert.match(await rowOf(page, ESSAY), /changed/)
  assert.equal(await page.locator('main b').count(), 0)
  await press(page, 'Restore: results')
  assert.match(await page.innerText('#done'), /Restored 2 files/)
  assert.equal(await lab.as('undo.ada', 'cat results/a results/deep/b'), '1\n2')
  await press(page, `Restore: ${ESSAY}`)
  await press(page, `Keep both: ${ESSAY}`)
  await page.locator('#done').waitFor()
  assert.equal(await lab.as('undo.ada', 'cat *%-20*.ipynb *%.ipynb'), 'good\nbad')
  await press(page, `Restore: ${ESSAY}`)
  await press(page, `Replace: ${ESSAY}`)
  await page.locator('#done').waitFor()
  assert.equal(await lab.as('undo.ada', 'cat *%.ipynb'), 'good')
}

async function asClassmate(lab: ServicesLab, page: Page): Promise<void> {
  for (const path of ['/shared/home/undo.ada', '../undo.ada/results', `${COURSE}/handouts`]) {
    await page.goto(`/hub/restore?path=${path}`)
    assert.match(await page.innerText('#missing'), /is not in your home/)
  }
  const words = 'cluster-os backup restore ../undo.ada/results --versions --to mine'
  assert.match((await lab.tryAs('undo.bob', words)).stderr, /is not in your home/)
}

async function asTeacher(lab: ServicesLab, page: Page): Promise<void> {
  await page.getByRole('link', { name: 'history', exact: true }).click()
  await page.getByRole('link', { name: 'handouts/' }).click()
  await page.getByRole('link', { name: 'week1/' }).click()
  await press(page, 'Restore: sheet')
  await page.getByRole('button', { name: 'Restore: sheet' }).click()
  await page.locator('#done').waitFor()
  assert.equal(await lab.as('undo.bob', `cat ${COURSE}/handouts/week1/sheet`), 'read this')
}

export function restorePageTests(test: Suite, lab: ServicesLab): void {
  test('undelete: a student gets back a folder and an earlier file, and a classmate neither', async () => {
    await lab.node.read("printf 'login\\nundo.ada\\nundo.bob\\nundo.eve\\n' >/root/undo.csv")
    await linksOf(lab, 'import /root/undo.csv --group history')
    await lab.operator.operated('user add undo.eve --groups history,history-teachers')
    const files = `mkdir -p results/deep; echo 1 >results/a; echo 2 >results/deep/b`
    await lab.as('undo.ada', `${files}; echo good >'${ESSAY}'`)
    await untilThere(lab.node, `runuser -u undo.eve -- mkdir ${COURSE}/handouts/week1`)
    await lab.as('undo.eve', `echo read this >${COURSE}/handouts/week1/sheet`)
    // In place of an hour's wait.
    await lab.node.read('cluster-os backup now --versions')
    await lab.as('undo.ada', `rm -r results; echo bad >'${ESSAY}'`)
    await lab.as('undo.eve', `rm -r ${COURSE}/handouts/week1`)
    await inBrowser(async (browser) => {
      await asStudent(lab, await open(lab, browser, 'undo.ada'))
      await asClassmate(lab, await open(lab, browser, 'undo.bob'))
      await asTeacher(lab, await open(lab, browser, 'undo.eve'))
    })
    await lab.operator.operated('user remove undo.ada undo.bob undo.eve')
    const purged = await lab.fromOutside(
      'user',
      'purge',
      'undo.ada',
      'undo.bob',
      'undo.eve',
      '--force',
    )
    assert.match(purged, /^deleted the versions of 3 homes$/m)
    const { stderr } = await lab.node.sh('cluster-os backup list /shared/home/undo.ada --versions')
    assert.match(stderr, /is not in the version/)
  })
}
