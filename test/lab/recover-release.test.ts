// (Campaign.) The release 1.0 backs up a cluster with all services, and this checkout recovers it
// on a new machine.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { copyPacked, packedFor } from '../../lab/packed.ts'
import { servicesOf } from '../../lab/services.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { ServicesLab } from './acceptance/lab.ts'
import { untilRecorded } from './acceptance/slurm.ts'
import { addDisk } from './disks.ts'
import { selftest } from './health.ts'
import { askHub } from './hub-login.ts'
import { submit } from './jobs.ts'
import { destroyNodes } from './nodes.ts'
import { replaceMachines } from './release/disaster.ts'
import { releasedCheckout } from './released.ts'
import { writeThesis } from './upgraded.ts'

const test = labSuite('lab/recover-release', { campaign: true, timeoutMs: 2_400_000 })

const FACTS = `getent passwd demo other; cd /shared/home/demo
  find . -type f -not -path './.*' -printf '%p %m %U %Ts ' -exec sha256sum {} \\; | sort
  sacct -aXnP -S now-1days -o jobid,user,state,submit,end
  kubectl get configmap kept -o jsonpath='{.metadata.uid} {.data}'`

const lab = new ServicesLab(1)
const kept = mkdtempSync(join(tmpdir(), 'cluster-os-disaster-'))
let before: string
let token: string

test.before(async () => lab.create('all', undefined, await releasedCheckout('1ce03684')))
test.after(async () => {
  await destroyNodes(lab.cluster.started)
  rmSync(kept, { recursive: true })
})

test('release 1.0 backs up its users, files, history, objects and logins', async () => {
  const { node } = lab
  await writeThesis(node)
  await untilRecorded(lab, await submit(node, 'true'), 'COMPLETED')
  await node.read('kubectl create configmap kept --from-literal=key=value')
  token = await askHub(node)
  await addDisk(node, 'usb', 2048)
  const setUp = 'backup setup node1:/srv/usb/backup --out /root/recovery.json'
  assert.match(await lab.operate(setUp), /^backed up/m)
  await $`docker cp ${node.container}:/root/recovery.json ${kept}`
  before = await node.read(FACTS)
})

test('this checkout recovers them all, and passes its self-test', async () => {
  await replaceMachines(lab, lab.node, kept)
  // A backup of 1.0 lacks the environments of the stick, so the new machine has a stick too.
  await copyPacked(lab.node, await packedFor(servicesOf('all')))
  const moved = ['--target', 'node1:/mnt/shared/backup']
  await lab.fromOutside('backup', 'recover', join(kept, 'recovery.json'), ...moved)
  assert.equal(await lab.node.read(FACTS), before)
  assert.equal(await askHub(lab.node, token), 'demo')
  assert.equal(await askHub(lab.node, await askHub(lab.node)), 'demo')
  assert.match(await selftest(lab.node), /^ok +notebook in a job/m)
})

test.run()
