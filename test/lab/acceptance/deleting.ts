// The trash in JupyterLab and VS Code, a course's `common`, and the times of restored work.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { PASSWORD_FILE } from '../../../lab/services.ts'
import type { Suite } from '../../harness.ts'
import { choosePlace, inBrowser, logIn, stopNotebook } from '../browser.ts'
import { until, untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

const COURSE = '/shared/groups/botany'
const ROLE = '/usr/share/cluster-os/tasks/shared'
const HOME = '/shared/home/sara'
const PEOPLE = { tina: 'botany,botany-teachers', sara: 'botany', sven: 'botany' }
const NOTEBOOK = '{"cells": [], "metadata": {}, "nbformat": 4, "nbformat_minor": 5}'
const FILL = `cd ${COURSE}/common; mkdir -p top/deep; echo 1 | tee note.txt top/deep/note`

const item = (page: Page, name: string) =>
  page.locator('.jp-DirListing-item').filter({ has: page.getByText(name, { exact: true }) })

async function choose(page: Page, name: string, entry: string): Promise<void> {
  await item(page, name).click({ button: 'right' })
  await page.locator('.lm-Menu-itemLabel:visible').getByText(entry, { exact: true }).click()
}

async function confirm(page: Page, question: RegExp): Promise<void> {
  await page.locator('.jp-Dialog', { hasText: question }).locator('.jp-mod-accept').click()
}

async function startLab(page: Page, place: string): Promise<void> {
  await choosePlace(page, place)
  await page.getByRole('button', { name: 'Start' }).click()
  await page.waitForURL(/\/user\/[^/]+\/lab/)
}

async function openFolder(page: Page, path: string): Promise<void> {
  await page.goto(page.url().replace(/(\/user\/[^/]+)\/.*/, `$1/lab/tree/${path}?reset`))
}

async function deleteInLab(lab: ServicesLab, page: Page, other: Page): Promise<void> {
  await openFolder(page, 'thesis')
  await choose(page, 'lab 1.ipynb', 'Delete')
  await confirm(page, /move to trash: lab 1/)
  await item(page, 'lab 1.ipynb').waitFor({ state: 'detached' })
  const url = `${lab.hubUrl}/user/sara/files/Trash/lab 1.ipynb`
  assert.doesNotMatch(await (await other.request.get(url)).text(), /nbformat/)
  assert.match((await lab.tryAs('sven', `ls ${HOME}/Trash/`)).stderr, /Permission denied/)
  await page.locator('.jp-BreadCrumbs-home').click()
  await item(page, 'Trash').dblclick()
  await choose(page, 'lab 1.ipynb', 'Restore')
  await page.getByText('Restored thesis/lab 1.ipynb').waitFor()
  assert.equal(await lab.as('sara', 'cat "thesis/lab 1.ipynb"; ls Trash/'), NOTEBOOK)
  await lab.as('sara', 'touch Trash/one Trash/two')
  await choose(page, 'one', 'Delete')
  await confirm(page, /permanently delete: one/)
  await choose(page, 'two', 'Empty Trash')
  await confirm(page, /Permanently delete everything/)
  await untilThere(lab.node, `test -z "$(ls ${HOME}/Trash/)"`)
}

async function deleteInVsCode(lab: ServicesLab, page: Page): Promise<void> {
  await page.goto(page.url().replace(/\/lab.*/, `/vscode/?folder=${HOME}/thesis`))
  const folder = page.locator('.explorer-item', { hasText: 'results' })
  const restore = page.getByRole('menuitem', { name: 'Restore from Trash' })
  // VS Code shows the files before it has read its extensions, and an open menu does not change.
  await until('the menu has the trash', async () => {
    await page.keyboard.press('Escape')
    await folder.click({ button: 'right' })
    await page.getByRole('menuitem').first().waitFor()
    return restore.isVisible()
  })
  await restore.hover()
  await page.keyboard.press('Enter')
  await page.getByText('The trash is empty.').first().waitFor()
  await folder.click()
  await page.keyboard.press('Delete')
  await page.locator('.monaco-dialog-box').getByRole('button', { name: 'Delete' }).click()
  const note = page.locator('.notification-toast', { hasText: 'Moved results to the trash' })
  await note.hover()
  await untilThere(lab.node, `test -s ${HOME}/Trash/results/a -a ! -e ${HOME}/thesis/results`)
  await note.getByRole('button', { name: 'Restore' }).click()
  await untilThere(lab.node, `test -s ${HOME}/thesis/results/a`)
}

async function tidyAsTeacher(lab: ServicesLab, page: Page): Promise<void> {
  await startLab(page, 'Kubernetes')
  await openFolder(page, 'botany-shared/common')
  await item(page, 'note.txt').dblclick()
  await page.locator('.jp-FileEditor .cm-content', { hasText: '1' }).click()
  await page.keyboard.type('seen')
  await page.keyboard.press('Control+s')
  await untilThere(lab.node, `grep seen ${COURSE}/common/note.txt`)
  assert.equal(await lab.node.read(`stat -c %U ${COURSE}/common/note.txt`), 'sara')
  await choose(page, 'closed', 'Delete')
  await confirm(page, /move to trash: closed/)
  await untilThere(lab.node, `test -e ~tina/Trash/closed/in/a -a ! -e ${COURSE}/common/closed`)
  await stopNotebook(page)
}

export function deletingTests(test: Suite, lab: ServicesLab): void {
  test('deleting: a course has a teacher and two students', async () => {
    for (const [name, groups] of Object.entries(PEOPLE)) {
      await lab.operate(`user add ${name} --groups ${groups} --user-password-file ${PASSWORD_FILE}`)
    }
    const links = 'ls -d ~tina/botany-shared ~sara/botany-shared ~sven/botany-shared'
    for (const node of lab.nodes) await untilThere(node, links)
  })

  test('deleting: a student gets a notebook back from the trash, which another cannot reach', () =>
    inBrowser(async (browser) => {
      const files = `echo '${NOTEBOOK}' >'lab 1.ipynb'; echo 1 >results/a`
      await lab.as('sara', `mkdir -p thesis/results; cd thesis; ${files}`)
      const page = await logIn(browser, lab.hubUrl, 'sara', lab.password)
      await startLab(page, 'SLURM')
      await deleteInLab(lab, page, await logIn(browser, lab.hubUrl, 'sven', lab.password))
      await deleteInVsCode(lab, page)
      await stopNotebook(page)
    }))

  test('deleting: the role removes what is 14 days old, with no login', async () => {
    const trash = '/usr/bin/python3 -B /usr/local/lib/cluster-os-notebook/cluster_trash.py delete'
    await lab.as('sven', `touch old new; ${trash} ~/old; ${trash} ~/new`)
    await lab.as('sven', 'touch -d "15 days ago" .local/share/Trash/info/old.trashinfo')
    // Its first pass is at its start, and the next an hour later.
    await lab.node.read('systemctl restart cluster-os-controller-shared')
    await untilThere(lab.node, 'test "$(ls ~sven/Trash/)" = new')
  })

  test("deleting: in common, a student cannot harm another's files, and a teacher can", async () => {
    await lab.as('sara', `umask 002; ${FILL}; mkdir -pm 700 closed/in; touch closed/in/a`)
    for (const harm of ['rm note.txt', 'mv top x', 'echo >>top/deep/note', 'rm top/deep/note']) {
      const { stderr } = await lab.tryAs('sven', `cd ${COURSE}/common; ${harm}`, lab.nodes[1])
      assert.match(stderr, /Permission denied|not permitted/)
    }
    const taken = await lab.tryAs('sven', 'cluster-os take-over botany-shared/common/top')
    assert.match(taken.stderr, /not a teacher/)
    await lab.as('sven', `cat ${COURSE}/common/top/deep/note`)
    await lab.as('tina', `cd ${COURSE}/common; rm -r top/deep; cluster-os take-over top; rm -r top`)
    await inBrowser(async (browser) =>
      tidyAsTeacher(lab, await logIn(browser, lab.hubUrl, 'tina', lab.password)),
    )
  })

  test('deleting: work in a hand-in folder keeps its time when its files are made again', async () => {
    for (const name of ['sara', 'sven']) {
      await lab.as(name, `cd ${COURSE}/hand-in/${name}; mkdir week1; echo 1 >week1/a`)
    }
    const list = `cluster-os hand-in list botany --due '${await lab.node.read("date '+%F %T.%6N'")}'`
    const before = await lab.as('tina', list)
    await lab.node.read(`${ROLE}/hooks/backup source /nonexistent`)
    await lab.node.read(`cd ${COURSE}; mv hand-in lost; cp -a lost hand-in; rm -r lost`)
    assert.equal(await lab.as('tina', list), before)
    await lab.as('sven', `cd ${COURSE}/hand-in/sven/week1; echo 2 >a; touch -d 2020-01-01 a .`)
    assert.match(await lab.as('tina', list), /^sara +handed in.*\nsven +late/)
  })

  test('deleting: the course is removed', async () => {
    await lab.operate(`user remove ${Object.keys(PEOPLE).join(' ')}`)
    await lab.node.read(`rm -rf ${COURSE} /shared/home/{${Object.keys(PEOPLE).join()}}`)
  })
}
