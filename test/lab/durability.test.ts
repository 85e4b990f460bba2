// (Campaign.) Full disks, backups that fail, maintenance and a shutdown, on three nodes.
import { labSuite } from '../harness.ts'
import { backupFaultTests, backupServerTests, backupTests } from './acceptance/backups.ts'
import { fullDiskTests } from './acceptance/full-disks.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { powerTests } from './acceptance/power.ts'
import { addDataDisk } from './disks.ts'

const test = labSuite('lab/durability', {
  covers: [
    'tasks/accounting',
    'tasks/backup',
    'tasks/lib',
    'tasks/shared',
    'tasks/slurm',
    'agent/src/cli/operate',
  ],
  timeoutMs: 900_000,
  campaign: true,
})
const lab = new ServicesLab()

test.before(() => lab.start('users,shared,slurm,accounting', (node) => addDataDisk(node, 2048)))
test.after(() => lab.cluster.started.remove())

backupTests(test, lab)
backupFaultTests(test, lab)
backupServerTests(test, lab)
powerTests(test, lab)
fullDiskTests(test, lab)

test.run()
