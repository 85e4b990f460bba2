// What a teacher and a student do to get an account.
import type { Browser, Page } from 'playwright-core'
import { put } from '../agents.ts'
import { newPage } from '../browser.ts'
import { classList } from '../logins.ts'
import type { ServicesLab } from './lab.ts'

export const PASSWORD = 'zwölf $(id) "Äpfel"'

/** Each row's first link, for a browser that resolves no name: ../address/sites.ts follows the real ones. */
async function linksIn(lab: ServicesLab, rows: string): Promise<string[]> {
  const text = await lab.node.read(`grep '${rows}' /root/links.csv || :`)
  return [...text.matchAll(/^.*?(\/hub\/invite#\w+)/gm)].map(([, path]) => `${lab.hubUrl}${path}`)
}

/** Runs a user command that invites, and gives the links. */
export async function linksOf(lab: ServicesLab, words: string): Promise<string[]> {
  await lab.operator.operated(`user ${words} --out /root/links.csv --force`)
  return linksIn(lab, '^"')
}

/** From the last `linksOf`. */
export const linkOf = async (lab: ServicesLab, name: string): Promise<string> =>
  (await linksIn(lab, `^"${name}"`))[0] ?? ''

/** student.0, student.1 and so on. */
export async function importClass(lab: ServicesLab, count: number): Promise<string[]> {
  await put(lab.node, Buffer.from(classList(count)), '/root/class.csv')
  return linksOf(lab, 'import /root/class.csv --group class --expires 2099-06-30')
}

export async function follow(browser: Browser, link = ''): Promise<Page> {
  const page = await newPage(browser, link)
  await page.goto(link, { waitUntil: 'commit' })
  await page.locator('#problem, #password').waitFor()
  await page.waitForLoadState()
  return page
}

export async function save(page: Page, fields: Record<string, string>): Promise<void> {
  for (const [id, text] of Object.entries(fields)) await page.fill(`#${id}`, text)
  await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Save' }).click()])
}
