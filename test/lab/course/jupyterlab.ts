// nbgrader's pages in the hub's JupyterLab, which the hub's own script starts here without a hub.
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import type { Page } from 'playwright-core'
import { copyPacked, packedFor } from '../../../lab/packed.ts'
import type { Suite } from '../../harness.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { DEADLINE_MS } from '../agents.ts'
import { inBrowser, newPage } from '../browser.ts'
import type { TestNode } from '../nodes.ts'
import { untilThere } from '../wait.ts'

const HUB = '/usr/share/cluster-os/tasks/jupyterhub'
const PREFIX = '/opt/cluster-os/envs/role.jupyter/*'
const PORT = 8888

/** One of the environments that the role jupyterhub would ask for. */
export async function installEnvironment(node: TestNode, name: 'jupyter' | 'vscode') {
  const packed = await packedFor(['jupyterhub'])
  await copyPacked(
    node,
    packed.filter((file) => file.endsWith(`role.${name}.env`)),
  )
  const template = name === 'jupyter' ? 'environment' : name
  const request = `src=${template}.json.j2 dest=/var/lib/cluster-os-environments/roles/${name}.json`
  await node.read(`set -e; mkdir -p /var/lib/cluster-os-environments/roles
    cd ${HUB}; cluster-os exec all -i localhost, -c local -m template -a '${request}'
    systemctl reload-or-restart cluster-os-environments`)
  await untilThere(node, `grep -q envs/role.${name}/ /run/cluster-os-environments/roles.json`)
}

export async function installServer({ node, operator }: ServicesLab, port = PORT): Promise<void> {
  await operator.configure(['vars', 'lan_ports'], `[${port}/tcp]`)
  await installEnvironment(node, 'jupyter')
}

async function inLab(lab: ServicesLab, user: string, work: (page: Page) => Promise<void>) {
  const [{ node }, token] = [lab, randomUUID()]
  const url = `http://${node.ipv4}:${PORT}`
  await node.read(`systemd-run -qG -u lab --uid=${user} -p WorkingDirectory='~' -E JUPYTER_TOKEN=${token} \
    bash ${HUB}/notebook/start ${PREFIX} jupyter-lab --no-browser --ip=${node.ipv4} --port=${PORT}`)
  try {
    await untilThere(node, `curl -sf --noproxy '*' ${url}/api`)
    await inBrowser(async (browser) => {
      const page = await newPage(browser, url)
      page.setDefaultTimeout(DEADLINE_MS)
      await page.goto(`/lab?token=${token}`)
      await work(page)
    })
  } finally {
    await node.sh('systemctl stop lab')
  }
}

/** Of a student whose only fetched assignment has no answers. `answer` changes only its file `data`. */
export async function submitTwice(page: Page, answer: () => Promise<unknown>): Promise<void> {
  const submit = page.getByRole('button', { name: 'Submit', exact: true })
  const refusal = async () => {
    await submit.click()
    const text = await page.locator('#submission-message').innerText()
    await page.locator('.jp-Dialog button').last().click()
    return text.replaceAll(/\s+/g, ' ')
  }
  assert.match(await refusal(), /^Assignment not submitted: nothing was handed in.*has changed/)
  await answer()
  assert.match(await refusal(), /p\.ipynb has no answers.*press Submit again/)
  await submit.click()
  await page.getByRole('button', { name: 'Fetch Feedback', exact: true }).waitFor()
}

async function asStudent(lab: ServicesLab, page: Page): Promise<void> {
  const button = (name: string) => page.getByRole('button', { name, exact: true })
  await page.getByRole('menuitem', { name: 'Nbgrader' }).click()
  assert.doesNotMatch(await page.locator('.lm-Menu').innerText(), /Formgrader|Course List/)
  await page.getByRole('menuitem', { name: 'Assignment List' }).click()
  await button('Fetch').first().click()
  await submitTwice(page, () => lab.as('lise', 'echo 5 >algebra/ps1/data'))
  await page.locator('#course_list_dropdown').click()
  await page.locator('#course_list').getByText('physics').click()
  await page.getByText('feedback available to fetch').waitFor()
  await button('Fetch Feedback').click()
  await page.getByText('view feedback').waitFor()
  await page.goto('/lab/tree/physics/ps1/p.ipynb?reset')
  await page.getByText('Validate', { exact: true }).click()
  await page.getByText('Your notebook passes all the tests').waitFor()
}

export async function asTeacher(page: Page): Promise<void> {
  await page.goto('/lab/tree/physics-shared/teachers/source/ps1/p.ipynb')
  await page.getByText('BEGIN HIDDEN TESTS').waitFor()
  await page.getByRole('tab', { name: /Create Assignment/i }).click()
  await page.getByText('Total points').waitFor()
  assert.equal((await page.goto('/formgrader'))?.status(), 404)
}

/** After `gradingTests`. */
export function jupyterLabTests(test: Suite, lab: ServicesLab): void {
  test('JupyterLab: a student of two courses fetches, submits, validates and gets feedback', async () => {
    await installServer(lab)
    await inLab(lab, 'lise', (page) => asStudent(lab, page))
    assert.match(await lab.as('emmy', 'cluster-os hand-in list algebra ps1'), /^lise +handed in/m)
    await lab.node.read("journalctl -u lab | grep 'cluster_notebook.*successfully loaded'")
  })

  test('JupyterLab: a teacher can mark cells, and Formgrader is off', () =>
    inLab(lab, 'ada', asTeacher))
}
