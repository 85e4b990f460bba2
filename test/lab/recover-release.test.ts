// (Campaign.) Each earlier release with backups saves a cluster with all services, and this
// checkout recovers it on a new machine.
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

const RELEASES = { 'preview 3': '6eadeac7', '1.0': '1ce03684', '1.1': 'c7f7fdbb' }

async function assertRecovered(lab: ServicesLab, kept: string): Promise<void> {
  const { node } = lab
  await writeThesis(node)
  await untilRecorded(lab, await submit(node, 'true'), 'COMPLETED')
  await node.read('kubectl create configmap kept --from-literal=key=value')
  const token = await askHub(node)
  await addDisk(node, 'usb', 4096)
  const setUp = 'backup setup node1:/srv/usb/backup --out /root/recovery.json'
  assert.match(await lab.operate(setUp), /^backed up/m)
  await $`docker cp ${node.container}:/root/recovery.json ${kept}`
  const before = await node.read(FACTS)

  await replaceMachines(lab, node, kept)
  // No earlier backup has this release's JupyterHub, so the new machine has a stick too.
  await copyPacked(lab.node, await packedFor(servicesOf('all')))
  const moved = ['--target', 'node1:/mnt/shared/backup']
  await lab.fromOutside('backup', 'recover', join(kept, 'recovery.json'), ...moved)
  assert.equal(await lab.node.read(FACTS), before)
  assert.equal(await askHub(lab.node, token), 'demo')
  assert.equal(await askHub(lab.node, await askHub(lab.node)), 'demo')
  assert.match(await selftest(lab.node), /^ok +notebook in a job/m)
}

for (const [name, commit] of Object.entries(RELEASES)) {
  test(`a backup of ${name} gives back its users, files, history, objects and logins`, async () => {
    const lab = new ServicesLab(1)
    const kept = mkdtempSync(join(tmpdir(), 'cluster-os-disaster-'))
    try {
      await lab.create('all', undefined, await releasedCheckout(commit))
      await assertRecovered(lab, kept)
    } finally {
      await destroyNodes(lab.cluster.started)
      rmSync(kept, { recursive: true })
    }
  })
}

test.run()
