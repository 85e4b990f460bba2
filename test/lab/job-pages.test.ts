// (Campaign.) "Run as a job", what the page "Cluster" says of jobs, and programs behind a notebook's
// proxy, with the real hub on one node.
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { startBareHub } from './bare-hub.ts'
import { installEnvironment, installServer } from './course/jupyterlab.ts'
import { causeTests } from './job-pages/causes.ts'
import { listTests } from './job-pages/lists.ts'
import { programTests } from './job-pages/programs.ts'
import { runTests } from './job-pages/runs.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/job-pages', { timeoutMs: 900_000, campaign: true })

const lab = new ServicesLab(1)
lab.hubPort = 8443

test.before(async () => {
  await lab.start('users,slurm,accounting,environments')
  if ((await lab.node.sh('systemctl is-active hub')).exitCode !== 0) {
    await installServer(lab, lab.hubPort)
    await installEnvironment(lab.node, 'vscode')
    await startBareHub(lab.node)
  }
  await untilThere(lab.node, 'sinfo -ho %f | grep jupyter || ! sleep 1')
})
test.after(() => lab.cluster.started.remove())

runTests(test, lab)
programTests(test, lab)
listTests(test, lab)
causeTests(test, lab)

test.run()
