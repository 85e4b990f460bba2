// The people of the lab in course.test.ts.
import assert from 'node:assert/strict'
import type { ServicesLab } from '../acceptance/lab.ts'

export const PHYSICS = '/shared/groups/physics'
export const TEACHERS = `${PHYSICS}/teachers`

/** Each user's groups. */
export const PEOPLE = {
  ada: 'physics,physics-teachers',
  emmy: 'physics,physics-teachers,algebra,algebra-teachers',
  lise: 'physics,algebra',
  otto: 'physics',
  max: 'physics',
  eve: 'physics',
  sam: 'physics',
  lynn: 'physics',
  olga: 'algebra',
}

export type CourseLab = Pick<ServicesLab, 'as' | 'tryAs'>

/** The output of a script that has to fail. */
export async function refusal(lab: CourseLab, user: string, script: string): Promise<string> {
  const { exitCode, stdout, stderr } = await lab.tryAs(user, script)
  assert.notEqual(exitCode, 0, `${user}: ${script}\n${stdout}\n${stderr}`)
  return stdout + stderr
}
