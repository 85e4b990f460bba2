// A room is lost, except for the operator's folder and the backup's disk.
import { join } from 'node:path'
import { ensurePackage, Operator } from '../../../lab/agents.ts'
import { joinNodes } from '../../../lab/create.ts'
import { SERVICES_BASE } from '../../../lab/image.ts'
import { $ } from '../../../tooling/command.ts'
import type { ServicesLab } from '../acceptance/lab.ts'
import { Cluster } from '../cluster.ts'
import { destroyNodes, startNodes, type TestNode } from '../nodes.ts'

/**
 * Destroys the lab's nodes, and joins as many new ones with this checkout's package. `holder`'s
 * /srv/usb/backup is copied into the folder `kept`, which they have as /mnt/shared.
 */
export async function replaceMachines(
  lab: ServicesLab,
  holder: TestNode,
  kept: string,
): Promise<void> {
  const old = lab.cluster.started
  await $`docker exec ${holder.container} tar -C /srv/usb -c backup | tar -C ${kept} -x`
  await $`cp -a ${join(old.lab.folder, 'operator')} ${kept}`
  await destroyNodes(old)
  const started = await startNodes(old.nodes.length, { base: SERVICES_BASE, shared: kept })
  await $`cp -a ${join(kept, 'operator')} ${started.lab.folder}`
  lab.cluster = Cluster.of(started)
  await joinNodes(lab.nodes, await ensurePackage(), new Operator(started.lab).seed('new'))
  await lab.cluster.ready('mesh')
}
