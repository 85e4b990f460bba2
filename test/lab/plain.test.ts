// (Campaign.) The commands and examples that need a cluster, as a user types them, in the order of
// that cluster's life: test/plain/light.txt. Each test builds on those before it.
import { renameSync } from 'node:fs'
import { join } from 'node:path'
import { ensurePackage, newerPackage } from '../../lab/agents.ts'
import { SERVICES_BASE } from '../../lab/image.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { Desk } from '../plain/desk.ts'
import { readStory } from '../plain/story.ts'
import { Cards } from './cards.ts'
import { addDisk } from './disks.ts'
import { type Started, startNodes, type TestNode } from './nodes.ts'

const test = labSuite('lab/plain', { timeoutMs: 1_700_000, campaign: true })
const desk = new Desk('light')

let started: Started
let cards: Cards

test.before(async () => {
  await desk.open()
  started = await startNodes(5, { base: SERVICES_BASE })
  desk.connect(started.lab, started.nodes)
  const [, second, , fourth, fifth] = started.nodes as [
    TestNode,
    TestNode,
    TestNode,
    TestNode,
    TestNode,
  ]
  cards = await Cards.listen([fourth])
  // The disk for backups, on the node that makes them and on the one that replaces it.
  for (const node of [second, fifth]) await addDisk(node, 'mnt', 500, ['/mnt/usb'])
  const newer = await newerPackage(await ensurePackage(), desk.home)
  renameSync(newer, join(desk.home, 'work/cluster-os_1.2.0_amd64.deb'))
})

test.after(async () => {
  await cards.close()
  await started.remove()
  await $`make -C ${join(desk.home, 'cluster-os')} down`
  desk.remove()
})

for (const scene of readStory('light.txt')) test(scene.title, () => desk.play(scene))

test.run()
