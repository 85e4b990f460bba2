// What the user demo does on the hub's pages for jobs.
import type { Page } from 'playwright-core'
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { inBrowser, logIn } from '../browser.ts'
import { button } from '../course/pages.ts'
import { until } from '../wait.ts'

export const asDemo = (lab: ServicesLab, work: (page: Page) => Promise<void>) =>
  inBrowser(async (browser) => work(await logIn(browser, lab.hubUrl, 'demo', lab.password)))

/** As `asDemo`, and none of demo's jobs outlasts it. */
export const alone = (lab: ServicesLab, work: (page: Page) => Promise<void>) =>
  asDemo(lab, work).finally(() => lab.node.read('scancel -u demo'))

export const rowOf = (id: string): string => `tr[data-job="${id}"]`

export const write = (lab: ServicesLab, path: string, text: string) =>
  lab.as(
    'demo',
    `mkdir -p "$(dirname ${quoteWord(path)})"; printf %s ${quoteWord(text)} >${quoteWord(path)}`,
  )

/** Reloads the page until that part has the text. A run of spaces and lines counts as one space. */
export async function untilReloaded(page: Page, selector: string, text: RegExp): Promise<void> {
  const read = async () =>
    (await page.locator(selector).allInnerTexts()).join(' ').replaceAll(/\s+/g, ' ')
  const isThere = async () => {
    if (text.test(await read())) return true
    await page.reload()
    return text.test(await read())
  }
  await until(`${selector} has ${text}`, isThere, read)
}

export async function openForm(page: Page, file: string): Promise<void> {
  await page.goto('/hub/cluster')
  await page.getByRole('link', { name: 'Run as a job' }).click()
  await page.getByLabel('Notebook or script').fill(file)
  await Promise.all([page.waitForEvent('load'), button(page, 'Next').click()])
}

export async function fill(page: Page, fields: Record<string, string>): Promise<void> {
  for (const [label, text] of Object.entries(fields)) {
    await page.getByLabel(label, { exact: true }).fill(text)
  }
}

/** Fills the form and submits it. Gives the job's id, on whose page it ends. */
export async function submit(page: Page, fields: Record<string, string> = {}): Promise<string> {
  await fill(page, fields)
  await button(page, 'Submit').click()
  await page.waitForURL(/cluster\/jobs\/\d+$/)
  return page.url().replace(/.*\//, '')
}

export async function runAgain(page: Page, id: string): Promise<void> {
  await page.getByRole('link', { name: `Run again: job ${id}`, exact: true }).click()
  await page.waitForURL(/cluster\/run/)
}
