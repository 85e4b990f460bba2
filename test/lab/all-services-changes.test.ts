// (Campaign.) A cluster with all services gets a site's settings and new environments, and loses
// nodes. With these tests, all-services.test.ts would take over two hours.
import { labSuite } from '../harness.ts'
import { accountingFaultTests } from './acceptance/accounting-faults.ts'
import { broughtTests } from './acceptance/brought.ts'
import { hubSettingTests } from './acceptance/hub-settings.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { lostNodeTests } from './acceptance/lost-node.ts'
import { toolKeyTests } from './acceptance/tool-keys.ts'
import { workflowTests } from './acceptance/workflows.ts'
import { assertNothingPending } from './costs.ts'

const test = labSuite('lab/all-services-changes', { timeoutMs: 1_700_000, campaign: true })
const lab = new ServicesLab()

test.before(() => lab.start())
test.after(() => lab.cluster.started.remove())

broughtTests(test, lab)

hubSettingTests(test, lab)

workflowTests(test, lab)

toolKeyTests(test, lab)

accountingFaultTests(test, lab)

lostNodeTests(test, lab)

test('at the end, a dry run of all roles would change nothing', async () => {
  await assertNothingPending(lab.cluster.first)
})

test.run()
