// "Run as a job".
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { Suite } from '../../harness.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { screenshot, stopNotebook } from '../browser.ts'
import { CONVERGED_MS } from '../cluster.ts'
import { assertFitsPhone, button } from '../course/pages.ts'
import { untilThere } from '../wait.ts'
import {
  alone,
  asDemo,
  fill,
  openForm,
  rowOf,
  runAgain,
  submit,
  untilReloaded,
  write,
} from './pages.ts'

const FOLDER = `l'été "2"`
const NOTEBOOK = `Zoë's "fit" {a} #1.ipynb`
const TEXT = `l'été "à" $HOME`

/** The first cell has the tag `parameters`. */
function notebook(...sources: string[]): string {
  const cells = sources.map((source, at) => ({
    id: `c${at}`,
    cell_type: 'code',
    metadata: { tags: at === 0 ? ['parameters'] : [] },
    execution_count: null,
    outputs: [],
    source,
  }))
  const kernelspec = { name: 'python3', display_name: 'Python 3', language: 'python' }
  return JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata: { kernelspec }, cells })
}

const SWEEP = notebook(
  'divisor = 1\nétiquette = "none"  # for the plot',
  'import numpy\nprint("before", open("data").read(), étiquette)',
  'print("quotient", 12 // divisor)',
)

/** Starts demo's notebook server on the way. */
async function startServer(page: Page): Promise<void> {
  await button(page, 'Start').click()
  await page.waitForURL(/\/user\/demo\/lab/)
}

/** Adds a line that is not saved, and gives the form's tab. */
async function formFromLab(page: Page): Promise<Page> {
  await startServer(page)
  await page.goto(`/user/demo/lab/tree/${encodeURIComponent(FOLDER)}?reset`)
  const item = page.locator('.jp-DirListing-item', { hasText: NOTEBOOK })
  await item.click({ button: 'right' })
  await page.getByRole('menuitem', { name: 'Run as a job' }).waitFor()
  await page.keyboard.press('Escape')
  await item.dblclick()
  await page.getByText('science | Idle').waitFor()
  await page.locator('.jp-CodeCell .cm-content').last().click()
  await page.keyboard.press('Control+End')
  await page.keyboard.insertText('; print("unsaved" + "line")')
  await page.getByRole('menuitem', { name: 'Run', exact: true }).click()
  await page.getByRole('menuitem', { name: 'Run as a job' }).waitFor()
  await page.keyboard.press('Escape')
  const opened = page.context().waitForEvent('page', { timeout: CONVERGED_MS })
  await page.locator('.jp-NotebookPanel-toolbar').getByText('Run as a job').click()
  const form = await opened
  form.setDefaultTimeout(CONVERGED_MS)
  await form.waitForURL(/cluster\/run/)
  return form
}

async function submitSweep(lab: ServicesLab): Promise<string> {
  let id = ''
  await lab.as('demo', `rm -rf ${quoteWord(FOLDER)}`)
  await write(lab, `${FOLDER}/${NOTEBOOK}`, SWEEP)
  await write(lab, `${FOLDER}/data`, 'beside')
  await asDemo(lab, async (page) => {
    const form = await formFromLab(page)
    assert.equal(await form.inputValue('#environment'), 'cluster-os-science')
    await fill(form, { divisor: '3, 0, 4', étiquette: JSON.stringify(TEXT) })
    await form
      .locator('#line', { hasText: /\nsbatch .*=1 --mem=1G --time=60 --array=1-3 / })
      .waitFor()
    await screenshot(form, 'run.png', true)
    // It starts only when its user has logged out, and the notebook has changed.
    await lab.node.read('scontrol update PartitionName=all State=DOWN')
    id = await submit(form)
    await stopNotebook(page)
    await page.goto('/hub/logout')
  })
  await write(lab, `${FOLDER}/${NOTEBOOK}`, SWEEP.replace('12 //', '24 //'))
  await lab.node.read('scontrol update PartitionName=all State=UP')
  await untilThere(lab.node, `test -z "$(squeue -h -j ${id})"`)
  return id
}

async function openResults(page: Page, id: string): Promise<void> {
  const expected = [/quotient 4\s+unsavedline/, /ZeroDivisionError/, /quotient 3\s+unsavedline/]
  for (const [at, text] of expected.entries()) {
    await page.goto(`/hub/cluster/jobs/${id}`)
    await page.getByRole('link', { name: `Open the result of ${id}_${at + 1}` }).click()
    if (at === 0) await startServer(page)
    const tab = page.locator('.lm-TabBar-tab.jp-mod-current', {
      hasText: `${id}_${at + 1} divisor=`,
    })
    await tab.waitFor()
    const outputs = page.locator('.jp-NotebookPanel:not(.lm-mod-hidden) .jp-OutputArea-output')
    await outputs.filter({ hasText: `before beside ${TEXT}` }).waitFor()
    await outputs.filter({ hasText: text }).waitFor()
  }
  await stopNotebook(page)
}

function sweepTest(test: Suite, lab: ServicesLab): void {
  test('run: a sweep from JupyterLab goes on after logout, and its three results open, one failed', async () => {
    const id = await submitSweep(lab)
    await alone(lab, async (page) => {
      await page.goto('/hub/cluster')
      await untilReloaded(page, rowOf(id), /2 completed/)
      assert.match(await page.innerText(rowOf(id)), /1 failed.*_2: It ended with exit code 1/s)
      assert.equal(await page.innerText(`${rowOf(id)} [data-label=Name]`), NOTEBOOK)
      await openResults(page, id)
      await page.goto(`/hub/cluster/jobs/${id}`)
      assert.match(await page.innerText('#output tbody tr'), /divisor=0.*failed/s)
      await assertFitsPhone(page)
      await runAgain(page, id)
      await assertFitsPhone(page)
      assert.ok(await page.getByLabel(`Leave out the 2 that job ${id}`).isChecked())
      await submit(page, { divisor: '3, 6, 4' })
      await untilReloaded(page, 'main', /completed.*Values: divisor=6.*quotient 4/)
    })
  })
}

function scriptTests(test: Suite, lab: ServicesLab): void {
  test('run: a script gets its environment, arguments and #SBATCH lines, also from the line shown', () =>
    alone(lab, async (page) => {
      const body = 'print(sys.argv[1:], numpy.__file__, os.environ["SLURM_MEM_PER_NODE"])'
      await write(lab, '100%j/-é x.py', `#SBATCH --mem=77\nimport os, sys, numpy\n${body}\n`)
      await openForm(page, '~/100%j/-é x.py')
      await submit(page, { Arguments: `"a b" '$(id)'` })
      const output = /\['a b', '\$\(id\)'\] \/opt\/cluster-os\/envs\/science\/\S+ 77/
      await untilReloaded(page, '#output', output)
      const typed = await lab.as('demo', await page.innerText('#line'))
      await page.goto(`/hub/cluster/jobs/${typed.replace(/\D+/, '')}`)
      await untilReloaded(page, '#output', output)
    }))

  test('run: bad input and a refusal keep the form, and leave no job and no folder', () =>
    alone(lab, async (page) => {
      await write(lab, 'bad/n.ipynb', SWEEP)
      await write(lab, 'bad/broken.ipynb', '{"cells": 1}')
      for (const [file, why] of Object.entries({
        'bad/none.py': /no file .*bad\/none\.py/,
        'bad/broken.ipynb': /not a valid notebook/,
        '/etc/hostname': /Choose a notebook, or a script/,
      })) {
        await openForm(page, file)
        assert.match(await page.innerText('#problem'), why)
        assert.equal(await page.inputValue('#file'), file)
      }
      for (const [label, text, why] of [
        ['divisor', 'one, two', /divisor: give numbers, text in quotes/],
        ['CPUs', '64', /SLURM has refused it.*No node is that large/],
        ['Hours', '9000', /Ask for fewer hours/],
        ['Hours', '0', /Hours: give a number above 0/],
      ] as const) {
        await openForm(page, 'bad/n.ipynb')
        await fill(page, { [label]: text })
        await button(page, 'Submit').click()
        assert.match(await page.innerText('#problem'), why)
        assert.equal(await page.getByLabel(label, { exact: true }).inputValue(), text)
      }
      assert.equal(await lab.as('demo', 'squeue -h --me; find bad -name "*.runs"'), '')
    }))
}

export function runTests(test: Suite, lab: ServicesLab): void {
  sweepTest(test, lab)
  scriptTests(test, lab)
  test('run: a notebook that runs out of time keeps its output, and runs again with twice the time', () =>
    alone(lab, async (page) => {
      const slow = 'import time\nprint("half" + "way", flush=True)\ntime.sleep(9000)'
      await write(lab, 'slow.ipynb', notebook('', 'print(6 * 7)', slow, 'print("ne" + "ver")'))
      await openForm(page, 'slow.ipynb')
      const id = await submit(page, { Hours: '0.5' })
      const saved = () => lab.as('demo', `cat slow.runs/*/${id}.ipynb`)
      await page.locator('#output', { hasText: 'halfway' }).waitFor()
      assert.match(await saved(), /"42\\n"/)
      await lab.node.read(`scontrol update JobId=${id} TimeLimit=1`)
      await page.locator('#job', { hasText: /ran out of time: it had 0:01:00.*--time/ }).waitFor()
      assert.match(await saved(), /"42\\n".*"halfway\\n".*This cell did not finish/s)
      assert.doesNotMatch(await saved(), /never/)
      await runAgain(page, id)
      await page.locator('#line', { hasText: '--time=60 ' }).waitFor()
    }))
}
