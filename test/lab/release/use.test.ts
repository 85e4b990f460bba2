// The gate's stage `use`: the acceptance tests that are too long for all-services.test.ts.
import { labSuite } from '../../harness.ts'
import { historyTests, limitTests } from '../acceptance/accounting.ts'
import { assignmentTests } from '../acceptance/assignment.ts'
import { classroomTests } from '../acceptance/classroom.ts'
import { copiedScriptTests } from '../acceptance/copied-scripts.ts'
import { crowdTests } from '../acceptance/crowd.ts'
import { dailyWorkTests } from '../acceptance/daily-work.ts'
import { dataSetTests } from '../acceptance/data-sets.ts'
import { deletingTests } from '../acceptance/deleting.ts'
import { editorTests } from '../acceptance/editor.ts'
import { healthTests } from '../acceptance/health.ts'
import { podHomeTests } from '../acceptance/homes.ts'
import { hubProxyTests } from '../acceptance/hub-settings.ts'
import { jobOptionTests, jobTests } from '../acceptance/jobs.ts'
import { ServicesLab } from '../acceptance/lab.ts'
import { notebookJobTests } from '../acceptance/notebook-jobs.ts'
import { notebookTests } from '../acceptance/notebooks.ts'
import { ownAccountTests } from '../acceptance/own-account.ts'
import { ownEnvironmentTests } from '../acceptance/own-environments.ts'
import { ownSoftwareTests } from '../acceptance/own-software.ts'
import { fullMemoryTests, privacyTests } from '../acceptance/privacy.ts'
import { projectTests } from '../acceptance/projects.ts'
import { restorePageTests } from '../acceptance/restore-page.ts'
import { rightSoftwareTests } from '../acceptance/right-software.ts'
import { seatTests } from '../acceptance/seats.ts'
import { sharedFolderTests } from '../acceptance/shared-folders.ts'
import { certificateTests } from '../address/certificates.ts'
import { assertNothingPending } from '../costs.ts'
import { converge } from '../kubernetes.ts'
import { addReleaseDisk } from './disk.ts'

const test = labSuite('lab/release/use', { timeoutMs: 1_700_000 })
const lab = new ServicesLab()

test.before(async () => {
  await lab.start('all', addReleaseDisk)
  // The upgraded cluster was founded without it.
  if ((await lab.node.sh('cluster-os env show science')).exitCode === 0) return
  await lab.operator.addPacked('science')
  await converge(lab.node)
})
test.after(() => lab.cluster.started.remove())

jobTests(test, lab)
dailyWorkTests(test, lab)
copiedScriptTests(test, lab)
podHomeTests(test, lab)
historyTests(test, lab)
limitTests(test, lab)
jobOptionTests(test, lab)
dataSetTests(test, lab)
ownSoftwareTests(test, lab)
ownEnvironmentTests(test, lab)
privacyTests(test, lab)
fullMemoryTests(test, lab)
projectTests(test, lab)
restorePageTests(test, lab)
notebookTests(test, lab)
rightSoftwareTests(test, lab)
notebookJobTests(test, lab)
editorTests(test, lab)
sharedFolderTests(test, lab)
classroomTests(test, lab)
deletingTests(test, lab)
assignmentTests(test, lab)
seatTests(test, lab)
ownAccountTests(test, lab)
hubProxyTests(test, lab)
certificateTests(test, lab)
healthTests(test, lab)
crowdTests(test, lab)

test('at the end, a dry run of all roles would change nothing', async () => {
  await assertNothingPending(lab.cluster.first)
})

test.run()
