// (Campaign.) Three nodes go through shared files, backups that fail, maintenance and a shutdown,
// full disks and system updates. The words before the colon of a title name its scenario.
import { labSuite } from '../harness.ts'
import { backupFaultTests, backupServerTests, backupTests } from './acceptance/backups.ts'
import { fullDiskTests } from './acceptance/full-disks.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { powerTests } from './acceptance/power.ts'
import { addDataDisk } from './disks.ts'
import { files, localHomes } from './scenarios/files.ts'
import { namesakes } from './scenarios/namesakes.ts'
import { system } from './scenarios/system.ts'

const test = labSuite('lab/durability', { timeoutMs: 1_500_000, campaign: true })
const lab = new ServicesLab()

test.before(() => lab.start('users,shared,slurm,accounting', (node) => addDataDisk(node, 2048)))
test.after(() => lab.cluster.started.remove())

files.addTo(test, lab)
namesakes.addTo(test, lab)
backupTests(test, lab)
backupFaultTests(test, lab)
backupServerTests(test, lab)
powerTests(test, lab)
fullDiskTests(test, lab)
system.addTo(test, lab)
localHomes.addTo(test, lab)

test.run()
