// A student's first lesson in a browser: a handout, a job, the page Cluster, and VS Code.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import type { Suite } from '../../harness.ts'
import { inBrowser, logIn, screenshot, stopNotebook } from '../browser.ts'
import { until, untilThere } from '../wait.ts'
import { assertCoherentWithPod } from './homes.ts'
import type { ServicesLab } from './lab.ts'
import { follow, importClass, PASSWORD, save } from './students.ts'

const COURSE = '/shared/groups/class'
const HOME = '/shared/home/student.0'
const HANDOUT = `${HOME}/class/handouts/week1`
const JOB_NAME = '<i>week 1</i>|a'
const JOB = `#!/bin/bash
module load demo
srun python -c "import numpy; print('<b>sum</b>', numpy.arange(5).sum())"`
const EXERCISE = `set -ex
module load demo
echo 'int main() { return 0; }' | gcc -x c - -o /tmp/built && /tmp/built
curl --version; conda --version; cluster-os env list
srun true
sbatch --wait --job-name "${JOB_NAME}" job.sh
sbatch --hold --job-name later --wrap true
squeue --me; sacct
echo mine >${COURSE}/common/notes`

async function publishHandout(lab: ServicesLab): Promise<void> {
  await lab.as(
    'teacher',
    `cd ${COURSE}/handouts; rm -rf week1; git init -qb main week1; cd week1
cat >job.sh <<'END'\n${JOB}\nEND
cat >exercise.sh <<'END'\n${EXERCISE}\nEND
git add .; git -c user.name=teacher -c user.email=teacher@example.edu commit -qm 'Week 1'`,
  )
}

async function workInTerminal(lab: ServicesLab, page: Page): Promise<void> {
  await page.locator('.jp-LauncherCard[title="Start a new terminal session"]').click()
  await untilThere(lab.node, `test -e ${HANDOUT}/exercise.sh`)
  await page.locator('.xterm-screen').click()
  await page.keyboard.type(`cd ${HANDOUT}; bash exercise.sh >log 2>&1; echo $? >code\n`)
  await untilThere(lab.node, `test -s ${HANDOUT}/code`)
  const log = await lab.node.read(`cat ${HANDOUT}/log`)
  assert.equal(await lab.node.read(`cat ${HANDOUT}/code`), '0', log)
  assert.match(log, /later student\. PD/)
}

async function untilShown(page: Page, selector: string, text: RegExp): Promise<void> {
  await page.locator(selector, { hasText: text }).first().waitFor()
}

async function readClusterPage(lab: ServicesLab, page: Page): Promise<void> {
  const foreign: string[] = []
  page.on('request', (each) => each.url().includes(':30443/') || foreign.push(each.url()))
  await page.goto('/hub/cluster')
  await untilShown(page, '#mine tr', /\|a\s*completed.*\d+ %/s)
  await untilShown(page, '#nodes tr', /node3\s*up\s*\d+ %/)
  await untilShown(page, '#disk', /student\.0 held .*class: /s)
  await untilShown(page, '#history', /up: 3 now/)
  await untilShown(page, '#queue tr', /later\s*student\.0\s*waiting.*on hold/s)
  await untilShown(page, '#services', /\d+ of \d+ services are healthy/)
  await untilShown(page, '#free', /Kubernetes\)\s+room for \d+ small.*SLURM\)\s+3 CPUs/s)
  await untilShown(page, '#nodes tr', /0 of 1\s+\(\d+ more for Kubernetes/)
  assert.equal(await page.locator('main i, #usage, #backups').count(), 0)
  await page.setViewportSize({ width: 360, height: 700 })
  assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 360)
  await page.emulateMedia({ colorScheme: 'dark' })
  await page.locator('html[data-bs-theme=dark]').waitFor()
  page.once('dialog', (dialog) => void dialog.accept())
  await page.getByRole('button', { name: /^Cancel job/ }).press('Enter')
  await untilShown(page, '#queue', /0 waiting/)
  assert.match(await lab.node.read('squeue -h -t CANCELLED -o %j'), /later/)
  await page.locator('#mine tr', { hasText: JOB_NAME }).getByRole('link').press('Enter')
  await untilShown(page, '#output pre', /<b>sum<\/b> 10/)
  assert.match(await page.innerText('#job'), /CPU Efficiency/)
  const others = await lab.as('other', 'sbatch --parsable --hold --wrap true')
  const form = { _xsrf: await page.evaluate<string>('jhdata.xsrf_token') }
  assert.equal((await page.request.get(`/hub/cluster/jobs/${others}`)).status(), 404)
  assert.equal((await page.request.post(`/hub/cluster/jobs/${others}`, { form })).status(), 404)
  await lab.as('other', `squeue -hj ${others} | grep PD; scancel ${others}`)
  assert.deepEqual(foreign, [])
}

/** From the start form to a job that the handout's exercise submits in a pod's terminal. */
async function doExercise(lab: ServicesLab, page: Page): Promise<void> {
  await lab.node.read(`rm -rf ${HANDOUT} ${HOME}/.jupyter/lab/workspaces`)
  const repo = `${COURSE}/handouts/week1`
  const query = new URLSearchParams({ repo, branch: 'main', urlpath: 'lab/tree/week1' })
  await page.goto(`/hub/user-redirect/git-pull?${query.toString()}`)
  await until('the form shows what is free', async () => {
    await page.reload()
    const outlook = await page.textContent('[for=size1] [data-place=kubernetes]')
    return /starts now.*Free in SLURM: 3 CPUs/s.test(
      `${outlook} ${await page.textContent('#free')}`,
    )
  })
  await screenshot(page, 'start.png', true)
  await page.getByRole('button', { name: 'Start' }).click()
  await page.locator('.jp-DirListing-item', { hasText: 'exercise.sh' }).waitFor()
  await untilShown(page, '#jp-main-statusbar', /Mem:\s*\d/)
  await page.locator('.jp-SideBar [title=Git]').waitFor()
  await page.locator('.jp-LauncherCard', { hasText: 'VS Code' }).waitFor()
  await screenshot(page, 'lab.png')
  await workInTerminal(lab, page)
}

/** The shortest lesson, with a class of its own. Its pod also serves to test the homes. */
export function firstLessonTests(test: Suite, lab: ServicesLab): void {
  test('lesson: an invited student sets a password, pulls a handout, and submits a job from a pod with a coherent home', async () => {
    await lab.operate('user add teacher --groups class,class-teachers')
    const [link] = await importClass(lab, 1)
    await publishHandout(lab)
    await inBrowser(async (browser) => {
      const page = await follow(browser, link)
      await save(page, { password: PASSWORD, again: PASSWORD })
      await doExercise(lab, page)
      await assertCoherentWithPod(lab, 'student.0')
      await stopNotebook(page)
    })
    await lab.node.read('scancel --name later')
  })
}

/** While the class exists, and student.0 has this password. */
export function lessonTests(test: Suite, lab: ServicesLab, password: string): void {
  test('lesson: members share a folder, and only teachers write the handouts', async () => {
    await publishHandout(lab)
    await lab.as('student.1', `cat ${COURSE}/handouts/week1/job.sh; touch ${COURSE}/common/ours`)
    assert.equal(
      await lab.as('student.2', `stat -c %G ${COURSE}/common/ours`, lab.nodes[2]),
      'class-teachers',
    )
    for (const [user, script] of [
      ['student.1', `touch ${COURSE}/handouts/forged`],
      ['student.1', `mv ${COURSE}/handouts ${COURSE}/gone`],
      ['other', `ls ${COURSE}/handouts`],
    ] as const) {
      assert.match((await lab.tryAs(user, script)).stderr, /Permission denied/)
    }
    for (const node of lab.nodes) await node.read('test ! -e /home/student.1')
  })

  test('lesson: a student pulls a handout, submits a job from a pod, finds it, and opens VS Code', () =>
    inBrowser(async (browser) => {
      const page = await logIn(browser, lab.hubUrl, 'student.0', password)
      await doExercise(lab, page)
      const changed = await lab.tryAs('student.1', `cd ${COURSE}/common; cat notes && echo >>notes`)
      assert.match(changed.stdout + changed.stderr, /mine[^]*Permission denied/)
      await page.goto(`/user/student.0/vscode/?folder=${HANDOUT}`)
      await page.locator('.explorer-item', { hasText: 'exercise.sh' }).waitFor()
      await readClusterPage(lab, page)
      await stopNotebook(page)
    }))
}
