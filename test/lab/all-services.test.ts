// The acceptance tests of every service, on one new cluster with all of them. Each file of
// acceptance/ adds its tests. It needs both cores of a small machine for itself.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { dumpTests, historyTests, limitTests } from './acceptance/accounting.ts'
import { assignmentTests } from './acceptance/assignment.ts'
import { backupTests } from './acceptance/backups.ts'
import { classroomTests } from './acceptance/classroom.ts'
import { copiedScriptTests } from './acceptance/copied-scripts.ts'
import { crowdTests } from './acceptance/crowd.ts'
import { dailyWorkTests } from './acceptance/daily-work.ts'
import { dataSetTests } from './acceptance/data-sets.ts'
import { deathTests } from './acceptance/deaths.ts'
import { environmentTests } from './acceptance/environments.ts'
import { healthTests } from './acceptance/health.ts'
import { homeTests } from './acceptance/homes.ts'
import { jobOptionTests, jobTests } from './acceptance/jobs.ts'
import { kubernetesTests } from './acceptance/kubernetes.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { notebookTests } from './acceptance/notebooks.ts'
import { ownEnvironmentTests } from './acceptance/own-environments.ts'
import { ownSoftwareTests } from './acceptance/own-software.ts'
import { portTests } from './acceptance/ports.ts'
import { assertNothingPending } from './costs.ts'
import { selftest } from './health.ts'

const test = labSuite('lab/all-services', { timeoutMs: 1_700_000 })
const lab = new ServicesLab()

test.before(() => lab.start())
test.after(() => lab.cluster.started.remove())

test('the whole selftest passes, and status names the hub', async () => {
  assert.doesNotMatch(await selftest(lab.node), /^skipped/m)
  assert.match(await lab.node.read('cluster-os status'), /https:\/\/172\.29\.[\d.]+:30443/)
  assert.match((await lab.cluster.ready('kubernetes')).leader ?? '', /^node\d$/)
})

portTests(test, lab)

environmentTests(test, lab)

jobTests(test, lab)
jobOptionTests(test, lab)

historyTests(test, lab)
limitTests(test, lab)
dumpTests(test, lab)

dailyWorkTests(test, lab)

copiedScriptTests(test, lab)

dataSetTests(test, lab)

homeTests(test, lab)

ownSoftwareTests(test, lab)

ownEnvironmentTests(test, lab)

kubernetesTests(test, lab)

notebookTests(test, lab)

classroomTests(test, lab)

assignmentTests(test, lab)

backupTests(test, lab)

healthTests(test, lab)

deathTests(test, lab)

crowdTests(test, lab)

test('at the end, a dry run of all roles would change nothing', async () => {
  await assertNothingPending(lab.cluster.first)
})

test.run()
