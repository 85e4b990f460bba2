// `make pictures`: the README's pictures, and the manual's of the same pages. It gives a new lab a
// small class and a researcher's jobs.
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { quoteWord } from '../../agent/src/engine/connection/quote.ts'
import { ROOT } from '../../lab/site.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { linksOf } from './acceptance/students.ts'
import { put } from './agents.ts'
import { inBrowser, logIn } from './browser.ts'
import { RIGHT } from './course/grading.ts'
import { create, enter, link, press, row, runToEnd, setDeadline, visit } from './course/pages.ts'

/** Each student's code and the points for their reason. The last hands in nothing. */
const WORK = [[RIGHT, '3'], [RIGHT, '2.5'], ['def square(x): return x + x', '2'], [RIGHT], []]
const ANSWER = `import json, sys
notebook = json.load(open('physics/ps1/ps1.ipynb'))
for cell in notebook['cells']:
    if cell['metadata'].get('nbgrader', {}).get('solution'):
        cell['source'] = sys.argv[1] if cell['cell_type'] == 'code' else 'The signs cancel.'
json.dump(notebook, open('physics/ps1/ps1.ipynb', 'w'))`
const WALK = `import sys, time, numpy
from mpi4py import MPI
end, ends = time.time() + int(sys.argv[1]), []
while time.time() < end:
    ends.append(numpy.random.standard_normal(10**6).sum() ** 2)
print(MPI.COMM_WORLD.allreduce(numpy.mean(ends)) / MPI.COMM_WORLD.size)`

const lab = new ServicesLab()
const loginOf = (n: number): string => `student${n + 1}`

async function save(page: Page, name: string): Promise<void> {
  await page.screenshot({ path: join(ROOT, 'docs/use/images', name), fullPage: true })
}

async function savePart(page: Page, selector: string, name: string): Promise<void> {
  await page.setViewportSize({ width: 1000, height: 560 })
  await page.locator(selector).screenshot({ path: join(ROOT, 'docs/images', name) })
}

async function addCourse(): Promise<void> {
  await lab.supply('nbgrader')
  const people = WORK.map((_, n) => `Student ${n + 1},${loginOf(n)}@example.edu`)
  await put(lab.node, Buffer.from(['Name,Email', ...people].join('\n')), '/root/class.csv')
  await lab.operator.operated("config set roles.jupyterhub.vars.jupyterhub_title 'Room 12'")
  await lab.operator.operated('course add physics /root/class.csv --teachers teacher@example.edu')
  await linksOf(lab, `invite teacher ${WORK.map((_, n) => loginOf(n)).join(' ')}`)
}

async function teach(browser: Browser): Promise<void> {
  const teacher = await enter(lab, browser, 'teacher')
  await lab.as('teacher', 'mkdir week1; echo "Read chapter 1." >week1/reading.md')
  await visit(teacher, 'Class')
  await teacher.getByLabel('A folder in your home').fill('week1')
  await press(teacher, 'Publish')
  await create(teacher, 'ps1')
  await setDeadline(teacher, await lab.node.read('date -d 1day +%FT18:00'))
  await runToEnd(teacher, 'Release')
  for (const [n, [code]] of WORK.entries()) {
    if (code === undefined) continue
    await (await enter(lab, browser, loginOf(n))).close()
    const solve = `python3 -c ${quoteWord(ANSWER)} ${quoteWord(code)}`
    await lab.as(loginOf(n), `nbgrader fetch_assignment ps1; ${solve}; nbgrader submit ps1`)
  }
  await teacher.reload()
  await runToEnd(teacher, 'Collect and grade')
  await link(teacher, 'Mark why').click()
  for (const [n, [, points]] of WORK.entries()) {
    if (points === undefined) continue
    const answer = row(teacher, loginOf(n))
    await answer.locator('[name=points]').fill(points)
    await teacher.keyboard.press('Enter')
    await answer.filter({ hasText: /Saved\s*$/ }).waitFor()
  }
  await teacher.goto('/hub/class/physics')
  await save(teacher, 'class.png')
  await teacher.goto('/hub/class/physics/assignments/ps1')
  await save(teacher, 'assignment.png')
  await savePart(teacher, '#results', 'marks.png')
}

async function research(browser: Browser): Promise<void> {
  await lab.as(
    'demo',
    `mkdir walks; cd walks; echo ${quoteWord(WALK)} >walk.py; module load science
    sbatch --wait -J random-walk -N3 --time=5 --wrap 'srun python walk.py 20'
    sbatch -J seeds --array=1-12%2 --time=5 --wrap 'python walk.py 25'
    sbatch -J long-walk -N3 --time=30 --dependency=afterok:$(squeue --me -ho %F | uniq) \\
      --wrap 'srun python walk.py 1200'`,
  )
  const page = await logIn(browser, lab.hubUrl, 'demo', lab.password)
  await page.goto('/hub/cluster')
  await page
    .locator('#mine tr', { hasText: /seeds.*running.*completed|seeds.*completed.*running/s })
    .waitFor()
  await save(page, 'cluster.png')
  await savePart(page, '#mine', 'jobs.png')
}

try {
  await lab.start()
  await addCourse()
  await inBrowser(teach)
  await inBrowser(research)
} finally {
  await lab.cluster?.started.remove()
}
