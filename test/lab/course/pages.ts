// What teachers and students do on the hub's pages for a course.
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import type { Browser, Page } from 'playwright-core'
import type { ServicesLab } from '../acceptance/lab.ts'
import { follow, linkOf, PASSWORD, save } from '../acceptance/students.ts'
import { until } from '../wait.ts'

export const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
export const link = (page: Page, name: string) => page.getByRole('link', { name, exact: true })
export const row = (page: Page, student: string) => page.locator(`[data-student="${student}"]`)

/** Follows the user's invitation. */
export async function enter(lab: ServicesLab, browser: Browser, user: string): Promise<Page> {
  const page = await follow(browser, await linkOf(lab, user))
  await save(page, { password: PASSWORD, again: PASSWORD })
  page.on('dialog', (dialog) => void dialog.accept())
  return page
}

/** Follows a link, until its page is whole. */
export async function visit(page: Page, name: string): Promise<void> {
  await link(page, name).click()
  await page.waitForLoadState()
}

/** Presses a form's button, and gives the message of the page that follows. */
export async function press(page: Page, name: string): Promise<string> {
  await page.waitForLoadState()
  await Promise.all([page.waitForEvent('load'), button(page, name).click()])
  return (await page.locator('#done, #problem').allInnerTexts()).join()
}

export async function create(page: Page, name: string, folder = ''): Promise<void> {
  await page.getByLabel('New assignment').fill(name)
  await page.getByLabel('From a folder').fill(folder)
  assert.equal(await press(page, 'Create'), '')
}

/** As `press`, and it agrees to a question. Gives that question and the message. */
export async function pressAndAgree(page: Page, name: string): Promise<string> {
  const message = await press(page, name)
  const [question] = await page.locator('main > #question').allInnerTexts()
  return question === undefined ? message : `${question}\n${await press(page, 'Go ahead')}`
}

/** `time`: a day, or one with T and a time. */
async function setTime(page: Page, name: string, time: string): Promise<string> {
  const [day = '', hour = ''] = time.split('T')
  const form = page.locator('form', { has: button(page, name) })
  await form.locator('[name=day]').fill(day)
  await form.locator('[name=time]').fill(hour)
  return pressAndAgree(page, name)
}

export const setDeadline = (page: Page, time: string) => setTime(page, 'Set deadline', time)

export async function extend(page: Page, student: string, time: string): Promise<string> {
  await page.getByLabel('Extension for').selectOption(student)
  return setTime(page, 'Set extension', time)
}

/** Presses a button of long work, and follows its progress. Gives its question, or its log. */
export async function runToPause(page: Page, name: string): Promise<string> {
  assert.equal(await press(page, name), '')
  const state = () => page.innerText('#run p')
  await until(name, async () => !(await state()).startsWith('Working'), state)
  await page.reload()
  return ((await page.textContent('#run')) ?? '').replaceAll(/\s+/g, ' ').trim()
}

/** As `runToPause`, and it agrees to a question. */
export async function runToEnd(page: Page, name: string): Promise<string> {
  const first = await runToPause(page, name)
  if (!(await page.isVisible('#question'))) return first
  return `${first}\n${await runToPause(page, 'Go ahead')}`
}

export async function download(page: Page, name: string): Promise<string[]> {
  const [file] = await Promise.all([page.waitForEvent('download'), link(page, name).click()])
  return (await readFile(await file.path(), 'utf8')).trim().split('\r\n')
}

export async function assertFitsPhone(page: Page): Promise<void> {
  const size = page.viewportSize() ?? { width: 0, height: 0 }
  await page.setViewportSize({ width: 360, height: 700 })
  assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 360)
  if (process.env['SCREENSHOTS'] === '1') {
    const name = new URL(page.url()).pathname.replaceAll('/', '-')
    await page.screenshot({ path: `.cache/screenshots/phone${name}.png`, fullPage: true })
  }
  await page.setViewportSize(size)
}
