// (Campaign.) One cluster goes through the scenarios of environments: packed and large ones, users'
// own, versions and failures, and 200 at once.
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { labSuite } from '../harness.ts'
import { makeChannel } from './channel.ts'
import { Cluster } from './cluster.ts'
import { Environments, type EnvironmentsLab } from './environments.ts'
import { nodesAt } from './nodes.ts'
import { versions } from './scenarios/environment-versions.ts'
import { many, own, SCRIPTS } from './scenarios/own-environments.ts'
import { packed } from './scenarios/packed-environments.ts'

const test = labSuite('lab/environments', { campaign: true, timeoutMs: 2_400_000 })

const lab = {} as EnvironmentsLab

test.before(async () => {
  lab.shared = mkdtempSync(join(tmpdir(), 'cluster-os-channel-'))
  chmodSync(lab.shared, 0o755)
  makeChannel(join(lab.shared, 'channel'), [
    ...['1', '2', '3'].map((version) => ({ name: 'greet', version })),
    { name: 'large', version: '1', bytes: 3_000_000 },
    ...Object.entries(SCRIPTS).map(([name, postLink]) => ({ name, version: '1', postLink })),
  ])
  lab.cluster = await Cluster.start(5, 'users,slurm,environments', { shared: lab.shared })
  await lab.cluster.join(...nodesAt(lab.cluster.started, 1, 2, 3))
  lab.operator = await Environments.on(lab.cluster.first, lab.cluster)
  for (const role of ['environments', 'slurm']) await lab.cluster.ready(role)
  for (const user of ['demo', 'other']) await lab.operator.operated(`user add ${user}`)
})

test.after(async () => {
  await lab.cluster.started.remove()
  rmSync(lab.shared, { recursive: true })
})

// `packed` is first, as it checks that no node has built anything.
for (const each of [packed, own, versions, many]) each.addTo(test, lab)

test.run()
