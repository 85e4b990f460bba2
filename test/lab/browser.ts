// A user of the hub in headless Chromium, which can resolve no name and so calls nobody.
import { join } from 'node:path'
import { type Browser, chromium, type Page } from 'playwright-core'
import { ROOT } from '../../lab/site.ts'
import { ensurePrograms } from '../../tooling/programs.ts'
import { CONVERGED_MS } from './cluster.ts'

/** `rules`: for Chromium's resolver, before the one that refuses all names. */
export async function openBrowser(rules = '', home?: string): Promise<Browser> {
  await ensurePrograms({
    chromium: 'chromium',
    '/usr/share/fonts/truetype/dejavu': 'fonts-dejavu-core',
  })
  return chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: [`--host-resolver-rules=${rules}MAP * ~NOTFOUND, EXCLUDE 172.29.*`, '--no-proxy-server'],
    ...(home && { env: { HOME: home } }),
    timeout: CONVERGED_MS,
  })
}

export async function inBrowser(work: (browser: Browser) => Promise<void>, rules = '') {
  const browser = await openBrowser(rules)
  try {
    await work(browser)
  } catch (error) {
    for (const page of browser
      .contexts()
      .flatMap((each) => each.pages())
      .slice(-3)) {
      const text = await page.innerText('body', { timeout: 5000 }).catch(String)
      console.log(`${page.url()}\n${text.slice(0, 2000)}`)
    }
    throw error
  } finally {
    await browser.close()
  }
}

export async function newPage(browser: Browser, url: string): Promise<Page> {
  const viewport = { width: 1100, height: 560 }
  const page = await browser.newPage({ ignoreHTTPSErrors: true, viewport, baseURL: url })
  page.setDefaultTimeout(CONVERGED_MS)
  return page
}

export async function logIn(browser: Browser, url: string, user: string, password: string) {
  const page = await newPage(browser, url)
  await page.goto('/hub/login')
  await page.fill('#username_input', user)
  await page.fill('#password_input', password)
  await page.click('#login_submit')
  await page.locator('.login_error, #spawn_form').waitFor()
  return page
}

export async function choosePlace(page: Page, place: string): Promise<void> {
  await page.waitForLoadState()
  if (await page.isHidden('#where')) await page.click('#more summary')
  await page.selectOption('#where', { label: place })
}

/** From the start form to an empty notebook on the environment's kernel. */
export async function startNotebook(page: Page, place: string, kernel: string): Promise<void> {
  await choosePlace(page, place)
  await page.getByRole('button', { name: 'Start' }).click()
  // The workspace in the shared home would open the last server's notebook, not the launcher.
  await page.waitForURL(/\/user\/[^/]+\/lab/)
  await page.goto(page.url().replace(/\/lab.*/, '/lab?reset'))
  await page.locator(`.jp-LauncherCard[data-category=Notebook][title="${kernel}"]`).click()
  await page.getByText(`${kernel} | Idle`).waitFor()
}

/** Types one line into the last cell, runs it, and gives its output. */
export async function runCell(page: Page, line: string): Promise<string> {
  const notebook = page.locator('.jp-NotebookPanel:not(.lm-mod-hidden)')
  const at = (await notebook.locator('.jp-CodeCell').count()) - 1
  const cell = notebook.locator('.jp-CodeCell').nth(at)
  await cell.locator('.cm-content').fill(line)
  await page.keyboard.press('Shift+Enter')
  return (await cell.locator('.jp-OutputArea-output').first().innerText()).trim()
}

/** SCREENSHOTS=1 renews the manual's picture. */
export async function screenshot(page: Page, name: string, fullPage = false): Promise<void> {
  if (process.env['SCREENSHOTS'] === '1') {
    await page.addStyleTag({ content: '.Toastify { display: none }' })
    await page.screenshot({ path: join(ROOT, 'docs/use/images', name), fullPage })
  }
}

export async function stopNotebook(page: Page): Promise<void> {
  await page.goto('/hub/home')
  await page.getByRole('button', { name: 'Stop my notebook' }).click()
  await page.getByRole('link', { name: 'Start my notebook' }).waitFor()
  await page.goto('/hub/spawn')
}
