// (Campaign.) Handouts, receipts, marks and saved notebooks, with the real hub on one node.
import type { Browser } from 'playwright-core'
import { copyPacked, packedFor } from '../../lab/packed.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { linksOf } from './acceptance/students.ts'
import { startBareHub } from './bare-hub.ts'
import { openBrowser } from './browser.ts'
import { handoutTests, type Visitors } from './course/handouts.ts'
import { installServer } from './course/jupyterlab.ts'
import { markTests } from './course/marks.ts'
import { enter } from './course/pages.ts'
import { receiptTests, savedWorkTests } from './course/receipts.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/handouts', { timeoutMs: 900_000, campaign: true })

const PEOPLE = {
  ada: 'physics,physics-teachers',
  emmy: 'physics,physics-teachers,algebra,algebra-teachers',
  lise: 'physics,algebra',
  otto: 'physics',
}

const lab = new ServicesLab(1)
lab.hubPort = 8443
let browser: Browser | undefined
const pages = {} as Visitors

test.before(async () => {
  await lab.start('users,shared,slurm,environments')
  if ((await lab.node.sh('systemctl is-active hub')).exitCode !== 0) {
    for (const [name, groups] of Object.entries(PEOPLE)) {
      await lab.operator.operated(`user add ${name} --groups ${groups}`)
      await untilThere(lab.node, `ls -d ~${name}/physics-shared/handouts`)
    }
    await installServer(lab, lab.hubPort)
    await startBareHub(lab.node)
  }
  await linksOf(lab, `invite ${Object.keys(PEOPLE).join(' ')} --url ${lab.hubUrl}`)
  browser = await openBrowser()
  for (const name of ['ada', 'emmy', 'lise', 'otto'] as const) {
    pages[name] = await enter(lab, browser, name)
  }
})
test.after(async () => {
  await browser?.close()
  await lab.cluster.started.remove()
})

handoutTests(test, lab, pages)
savedWorkTests(test, lab, pages)
test('nbgrader: one command switches it on', async () => {
  await copyPacked(lab.node, await packedFor(['nbgrader']))
  await lab.operator.operated('config enable nbgrader')
  await untilThere(lab.node, 'nbgrader --version')
})
receiptTests(test, lab, pages)
markTests(test, lab, pages)

test.run()
