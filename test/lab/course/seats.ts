// What teachers and newcomers do with seats and teams on the hub's pages.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { press } from './pages.ts'

export interface Person {
  readonly name: string
  readonly email: string
  readonly number: string
}

const CLAIM_MS = 90_000

export async function fillPerson(page: Page, form: string, person: Person): Promise<void> {
  for (const key of ['name', 'email', 'number'] as const) {
    await page.locator(form).locator(`[name=${key}]`).fill(person[key])
  }
}

/** Gives the seat's login name, and the path of its link. */
export async function addStudent(teacher: Page, person: Person): Promise<[string, string]> {
  await fillPerson(teacher, '.add-student', person)
  assert.equal(await press(teacher, 'Add student'), '')
  assert.ok((await teacher.innerText('[role=status]:has(#link)')).includes(`(${person.name})`))
  const { pathname, hash } = new URL(await teacher.innerText('#link'))
  return [await teacher.innerText('[role=status]:has(#link) b'), pathname + hash]
}

export async function showCode(teacher: Page): Promise<string> {
  await teacher.getByRole('button', { name: 'Show a code' }).click()
  return teacher.innerText('#code')
}

export async function putInTeam(teacher: Page, team: string, logins: string[]): Promise<string> {
  for (const login of logins) await teacher.check(`[name=students][value="${login}"]`)
  await teacher.getByLabel('A new or present team').fill(team)
  return press(teacher, 'Put in team')
}

/** Presses a button that asks first, and agrees. Gives the question and the outcome. */
export async function agreeTo(teacher: Page, name: string): Promise<string> {
  assert.equal(await press(teacher, name), '')
  return `${await teacher.innerText('#question')}\n${await press(teacher, 'Go ahead')}`
}

/** Sends the form of /hub/join with the page's cookies. Gives a link's path, or the refusal. */
export async function claim(page: Page, code: string, person: Person): Promise<string> {
  const options = { form: { code, ...person }, maxRedirects: 0, timeout: CLAIM_MS }
  const answer = await page.request.post('/hub/join', options)
  const problem = /id="problem">([^<]*)/.exec(await answer.text())?.[1]
  return answer.headers()['location'] ?? problem ?? `status ${answer.status()}`
}
