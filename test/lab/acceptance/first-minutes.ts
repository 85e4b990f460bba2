// What a student meets first in JupyterLab: kernels, a handout, %pip, a terminal and VS Code.
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import type { Suite } from '../../harness.ts'
import { inBrowser, logIn, runCell, startNotebook, stopNotebook } from '../browser.ts'
import { untilThere } from '../wait.ts'
import type { ServicesLab } from './lab.ts'

const USER = 'student.0'
const BASE = `/user/${USER}`
const REPO = '/shared/groups/class/handouts/first'
const NOTEBOOK = JSON.stringify({
  nbformat: 4,
  nbformat_minor: 4,
  metadata: { kernelspec: { name: 'python3', display_name: 'Python 3', language: 'python' } },
  cells: [{ cell_type: 'code', source: '', metadata: {}, outputs: [], execution_count: null }],
})

async function useLauncher(lab: ServicesLab, page: Page, name: string): Promise<void> {
  await page.goto(`${BASE}/lab?reset`)
  await page.locator('#jp-top-bar', { hasText: `Notebook of ${USER}` }).waitFor()
  const first = page.locator('.jp-LauncherCard[data-category=Notebook]').first()
  assert.equal(await first.getAttribute('title'), name)
  await page.waitForFunction("document.querySelector('[title=demo] img')?.naturalWidth > 0")
  await page.locator('.jp-LauncherCard[title="Start a new terminal session"]').click()
  await page.getByRole('tab', { name: `${USER}@` }).waitFor()
  await page.locator('.xterm-screen').click()
  await page.keyboard.type(
    'echo $(python -c "import numpy; print(numpy.e)"; pip -V) >~/first.log\n',
  )
  await untilThere(lab.node, `test -s ~${USER}/first.log`)
  assert.match(await lab.as(USER, 'cat first.log'), new RegExp(`^2\\.718.*envs/${name}`))
}

async function useHandout(page: Page, name: string): Promise<void> {
  const pull = (repo: string, branch: string) => {
    const query = new URLSearchParams({ repo, branch, urlpath: 'lab/tree/first/a.ipynb' })
    return page.goto(`${BASE}/git-pull?${query.toString()}`)
  }
  await pull(`${REPO}-typo`, 'main')
  await page.getByText(/^Error: The link's folder or address does not exist/).waitFor()
  await pull(REPO, 'typo')
  await page.getByText(/^Error: The handout does not have the branch/).waitFor()
  await pull(REPO, 'main')
  await page.getByText(`${name} | Idle`).waitFor()
  await runCell(page, '%pip install tomli-w')
  await page.getByText('you may need to restart the kernel').waitFor()
  assert.equal(await runCell(page, "import numpy, tomli_w; tomli_w.dumps({'a': 1})"), "'a = 1\\n'")
}

async function useEditor(page: Page): Promise<void> {
  await page.goto(`${BASE}/vscode/?folder=/shared/home/${USER}/first`)
  await page.locator('.explorer-item', { hasText: 'a.py' }).click()
  await page.locator('.view-line', { hasText: 'pass' }).waitFor()
  const noise = '.monaco-dialog-box, .part.auxiliarybar, .part.banner, .tab:has-text("Welcome")'
  assert.deepEqual(await page.locator(noise).filter({ visible: true }).allInnerTexts(), [])
}

/** While the class exists, and student.0 has this password. */
export function firstMinutesTests(test: Suite, lab: ServicesLab, password: string): void {
  test.campaign('first minutes: numpy is at hand, %pip installs, and VS Code asks nothing', () =>
    inBrowser(async (browser) => {
      await lab.as(
        'teacher',
        `rm -rf ${REPO}; git init -qb main ${REPO}; cd ${REPO}
        echo '${NOTEBOOK}' >a.ipynb; echo pass >a.py; git add .
        git -c user.name=teacher -c user.email=teacher@example.edu commit -qm First`,
      )
      await lab.as(USER, 'rm -rf first first.log .local/lib .local/share/code-server')
      const page = await logIn(browser, lab.hubUrl, USER, password)
      await startNotebook(page, 'Kubernetes', 'demo')
      // The default kernel. An upgraded cluster has no `science`.
      const name = (await lab.node.sh('cluster-os env show science')).exitCode ? 'demo' : 'science'
      await useLauncher(lab, page, name)
      await useHandout(page, name)
      await useEditor(page)
      await stopNotebook(page)
    }),
  )
}
