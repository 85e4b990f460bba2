// (Campaign.) A whole class arrives at once, and asks for more notebooks than the lab has room for.
import assert from 'node:assert/strict'
import type { Browser, Page } from 'playwright-core'
import type { Suite } from '../../harness.ts'
import { choosePlace, inBrowser, newPage, screenshot, stopNotebook } from '../browser.ts'
import { CONVERGED_MS } from '../cluster.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'
import { importClass, PASSWORD } from './students.ts'

const STUDENTS = 30
/** Three pods and three jobs, with a fixed share and `SIZES`. */
const FITTING = 6
const SIZES = 'roles.jupyterhub.vars.jupyterhub_sizes'
const NOTEBOOKS = 10
const PLACES = ['Kubernetes', 'SLURM']
const WAITING = /number \d+ in the queue: .*(free|come first)/

/** Posts a form of the hub as a browser does, without the cost of rendering thirty pages. */
async function post(page: Page, path: string, fields: Record<string, string>): Promise<string> {
  const options = { timeout: CONVERGED_MS, headers: { 'Sec-Fetch-Mode': 'navigate' } }
  const html = await (await page.request.get(path, options)).text()
  const xsrf = /name="_xsrf" value="(.*?)"/.exec(html)?.[1] ?? ''
  const answer = await page.request.post(path, { ...options, form: { _xsrf: xsrf, ...fields } })
  assert.equal(answer.status(), 200, await answer.text())
  return answer.url()
}

async function arrive(browser: Browser, lab: ServicesLab, links: string[]): Promise<Page[]> {
  const pages: Page[] = []
  for (const link of links) {
    const page = await newPage(browser, lab.hubUrl)
    const token = link.split('#')[1] ?? ''
    await post(page, '/hub/invite', { token, password: PASSWORD, again: PASSWORD })
    await page.context().clearCookies()
    pages.push(page)
  }
  const began = Date.now()
  const arrived = await Promise.all(
    pages.map((page, n) =>
      post(page, '/hub/login', { username: `student.${n}`, password: PASSWORD }),
    ),
  )
  console.log(`${pages.length} logins at once took ${(Date.now() - began) / 1000} s`)
  for (const url of arrived) assert.match(url, /\/hub\/spawn/)
  return pages
}

async function start(page: Page, place?: string): Promise<void> {
  await page.route('**/user/*/static/**', (route) => route.abort())
  await page.goto('/hub/spawn')
  if (place) await choosePlace(page, place)
  await page.getByRole('button', { name: 'Start' }).click()
}

/** Its notebook has opened, or it says why it waits. */
const settled = (page: Page) =>
  page
    .locator('#progress-message', { hasText: WAITING })
    .or(page.locator('#jupyter-config-data'))
    .waitFor({ state: 'attached' })

/**
 * A user who is waiting during the restart can start again at once, and leaves nothing in a queue.
 */
async function restartHub(lab: ServicesLab, pages: Page[]): Promise<void> {
  const late = pages.slice(0, PLACES.length)
  await Promise.all(late.map((page, at) => start(page, PLACES[at])))
  await Promise.all(late.map(settled))
  const kubectl = 'kubectl -n jupyter'
  await lab.node.read(`${kubectl} delete pod -l app=hub; ${kubectl} rollout status deployment/hub`)
  const waiting = `squeue -ht PENDING && ${kubectl} get pods -o name --field-selector spec.nodeName=`
  await untilThere(lab.node, `left=$(${waiting}) && test -z "$left" || ! sleep 1`)
  await untilThere(lab.node, `curl -fskm 5 ${lab.hubUrl}/hub/health || ! sleep 1`)
  for (const page of late) {
    await page.goto('/hub/spawn')
    await page.locator('#spawn_form').waitFor()
  }
}

export function crowdTests(test: Suite, lab: ServicesLab): void {
  test.campaign('crowd: thirty log in, ten start notebooks, and whoever waits sees why', () =>
    inBrowser(async (browser) => {
      await lab.operator.operated('config set vars.kubernetes_share 25')
      await lab.operator.operated(`config set ${SIZES} '[{name: Small, cpus: 1, memory: 4}]'`)
      const pages = await arrive(browser, lab, await importClass(lab, STUDENTS))
      const [first, rest] = [pages.slice(0, FITTING), pages.slice(FITTING, NOTEBOOKS)]
      await Promise.all(first.map((page) => start(page)))
      await Promise.all(first.map((page) => page.waitForURL(/\/user\/.*\/lab/)))
      const inJobs = await lab.node.read('squeue -ho %u')
      await Promise.all(rest.map((page, n) => start(page, PLACES[n % 2])))
      await Promise.all(rest.map(settled))
      const pods = 'kubectl -n jupyter get pods -l app!=hub --field-selector status.phase=Running'
      const asked = await lab.node.read(
        `for pod in $(${pods} -o name); do kubectl -n jupyter exec $pod -- sh -c 'sacct >&2 && sinfo -ho %D'; done`,
      )
      assert.equal(asked, '3\n3\n3', "SLURM answers a pod on every node, also on its leader's")
      for (const [at, place] of PLACES.entries()) {
        const running = first.find(
          (_, n) => inJobs.includes(`student.${n}`) === (place === 'SLURM'),
        )
        const [leaving, ...waiting] = rest.filter((_, n) => n % 2 === at)
        assert.ok(running && leaving && waiting.length > 0)
        await screenshot(leaving, 'waiting.png')
        await leaving.getByRole('button', { name: 'Cancel' }).click()
        await leaving.getByRole('link', { name: 'Start my notebook' }).waitFor()
        await stopNotebook(running)
        await Promise.any(waiting.map((page) => page.waitForURL(/\/user\/.*\/lab/)))
      }
      await restartHub(lab, pages.slice(NOTEBOOKS))
      await lab.operator.operated(`user remove ${pages.map((_, n) => `student.${n}`).join(' ')}`)
      await lab.untilNothingRuns()
      for (const key of [SIZES, 'vars.kubernetes_share']) {
        await lab.operator.operated(`config unset ${key}`)
      }
    }),
  )
}
