// The cluster's one address at each kind of site, and its certificates. Each test can run alone.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { acmeTests } from './address/acme.ts'
import { Campus } from './address/campus.ts'
import { certificateTests } from './address/certificates.ts'
import { siteLoginTests } from './address/site-login.ts'
import { siteTests } from './address/sites.ts'

const test = labSuite('lab/address', { timeoutMs: 1_700_000, campaign: true })
const lab = new ServicesLab()
let campus: Campus | undefined
const theCampus = (): Campus => campus ?? assert.fail('the campus has not started')

test.before(async () => {
  await lab.start()
  campus = await Campus.start(lab)
})
test.after(async () => {
  await campus?.remove()
  await lab.cluster.started.remove()
})

certificateTests(test, lab)
siteTests(test, lab, theCampus)
siteLoginTests(test, lab)
acmeTests(test, lab, theCampus)

test.run()
