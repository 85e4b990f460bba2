// nbgrader's own example assignment, and a class that hands in its two sample submissions.
import { quoteWord } from '../../../agent/src/engine/connection/quote.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { put } from '../agents.ts'
import { untilThere } from '../wait.ts'

export const GUIDE =
  '/opt/cluster-os/nbgrader/lib/python3.14/site-packages/nbgrader/docs/source/user_guide'
export const ROOT = '/shared/groups/chemistry/teachers'
/** Two digits, so that the pages list them in this order. */
export const studentOf = (n: number): string => `c${String(n).padStart(2, '0')}`
export const THIRTY = Array.from({ length: 30 }, (_, n) => studentOf(n))

/** Its teachers are marie and irene. One more student hands in nothing. */
export async function addChemistry(lab: ServicesLab, flags = ''): Promise<void> {
  await lab.supply('nbgrader')
  const list = ['Login', ...THIRTY, studentOf(30)].join('\n')
  await put(lab.node, Buffer.from(list), '/root/chemistry.csv')
  const rest = `--teachers marie,irene --out /root/links.csv --force ${flags}`
  await lab.operator.operated(`course add chemistry /root/chemistry.csv ${rest}`)
  await untilThere(
    lab.node,
    `ls -d ~${studentOf(30)}/chemistry-shared ~marie/chemistry-shared ~irene/chemistry-shared`,
  )
}

/** Even students copy the sample that scores 1.5 of 13, and odd ones that with 3. */
export const copySample = (n: number): string =>
  `mkdir -p chemistry/ps1; cp ${GUIDE}/submitted/${n % 2 ? 'hacker' : 'bitdiddle'}/ps1/*.* chemistry/ps1
  chmod -R u+w chemistry`

/** As the button on the page "Courses" does. */
export function handIn(): string {
  const request = JSON.stringify({ action: 'submit', course: 'chemistry', name: 'ps1' })
  return `echo ${quoteWord(request)} | /usr/share/cluster-os/tasks/nbgrader/student-page | grep receipt`
}
