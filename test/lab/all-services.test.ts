// The acceptance tests of `make verify`, on one new cluster with all services. Each file of
// acceptance/ adds its tests; the longer ones are in release/use.test.ts. It needs both cores of a
// small machine for itself.
import assert from 'node:assert/strict'
import { labSuite } from '../harness.ts'
import { accidentTests } from './acceptance/accidents.ts'
import { dumpTests } from './acceptance/accounting.ts'
import { restoreTests } from './acceptance/backups.ts'
import { deathTests } from './acceptance/deaths.ts'
import { environmentTests } from './acceptance/environments.ts'
import { homeTests } from './acceptance/homes.ts'
import { hubSaveTests } from './acceptance/hub-saves.ts'
import { kubernetesTests } from './acceptance/kubernetes.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { firstLessonTests } from './acceptance/lesson.ts'
import { portTests } from './acceptance/ports.ts'
import { assertNothingPending } from './costs.ts'

const test = labSuite('lab/all-services', { timeoutMs: 1_700_000 })
const lab = new ServicesLab()

test.before(() => lab.start())
test.after(() => lab.cluster.started.remove())

test('a new cluster becomes healthy, and status names the hub', async () => {
  assert.match(
    await lab.node.read('cluster-os status'),
    /https:\/\/[\w-]+\.local, or https:\/\/172\./,
  )
  assert.match((await lab.cluster.ready('kubernetes')).leader ?? '', /^node\d$/)
})

test('a new node has reloaded systemd at most three times', async () => {
  for (const node of lab.nodes) {
    const reloads = await node.read("journalctl _PID=1 | grep 'Reload requested'")
    assert.ok(reloads.split('\n').length <= 3, reloads)
  }
})

portTests(test, lab)
environmentTests(test, lab)
dumpTests(test, lab)
homeTests(test, lab)
kubernetesTests(test, lab)
accidentTests(test, lab)
firstLessonTests(test, lab)
hubSaveTests(test, lab)
restoreTests(test, lab)
deathTests(test, lab)

test('at the end, a dry run of all roles would change nothing', async () => {
  await assertNothingPending(lab.cluster.first)
})

test.run()
