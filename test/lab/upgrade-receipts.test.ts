// Nodes of 6eadeac7, which keep no receipts, work together with those of this checkout during an
// upgrade. It has all services, and needs both cores of a small machine.
import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ensurePackage } from '../../lab/agents.ts'
import { ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { type Cluster } from './cluster.ts'
import { assertNothingPending, costOf } from './costs.ts'
import { askHub } from './hub-login.ts'
import { asDemo, assertStartedOnce, heldBy, release, submit, untilState } from './jobs.ts'
import { converge } from './kubernetes.ts'
import type { TestNode } from './nodes.ts'
import { startRelease } from './release-lab.ts'
import { type OperatorHome, releasedCheckout } from './released.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/upgrade-receipts', { campaign: true, timeoutMs: 2_400_000 })

let cluster: Cluster
let home: OperatorHome
let deb: string
let job: string

test.before(async () => {
  deb = await ensurePackage()
  const old = await releasedCheckout('6eadeac7')
  ;({ cluster, home } = await startRelease(old))
  mkdirSync(join(home.folder, 'site'))
  writeFileSync(join(home.folder, 'site/role.yml'), 'name: site\nversion: 1.0.0\n')
  const task = '{copy: {content: kept, dest: /etc/site, mode: "0644"}}'
  writeFileSync(join(home.folder, 'site/site.yml'), `- {hosts: all, tasks: [${task}]}\n`)
  await home.signed(old.folder, 'deploy', 'site')
  await converge(cluster.first)
  // The login must work before the upgrade, on whichever node the hub runs.
  const hasUser = `grep -q '"demo"' /var/lib/cluster-os-jupyterhub/settings.json`
  for (const node of cluster.up) await untilThere(node, hasUser)
  await askHub(cluster.first)
  await asDemo(cluster.first, 'echo kept > ~/thesis')
  job = await submit(cluster.first, heldBy('upgraded'))
  await untilState(cluster.first, job, 'RUNNING')
})

test.after(() => cluster.started.remove())

test('a coordinator of either release repairs a site role on the members of both', async () => {
  const [older, , newer] = cluster.up as [TestNode, TestNode, TestNode]
  await $`docker cp ${deb} ${newer.container}:/root/new.deb`
  await newer.read('dpkg -i /root/new.deb')
  for (const coordinator of [older, newer]) {
    await cluster.coordinate('site', coordinator)
    for (const node of cluster.up) await node.read('rm /etc/site')
    for (const node of cluster.up) await untilThere(node, 'test -e /etc/site')
  }
  assert.equal(await askHub(newer, await askHub(newer)), 'demo')
})

test('upgrade keeps the job, the home, the account and the login', async () => {
  const node = cluster.first
  await home.signed(ROOT, 'upgrade', deb, '--timeout', '20m')
  await converge(node)
  await release(cluster.up, 'upgraded')
  await untilState(node, job, 'COMPLETED')
  await assertStartedOnce(cluster.up, [job])
  assert.equal(await asDemo(node, 'srun -N3 cat ~/thesis'), 'kept\nkept\nkept')
  assert.equal(await askHub(node, await askHub(node)), 'demo')
})

test('after it, a new user starts no play of accounting', async () => {
  const cost = await costOf(cluster, () => home.signed(ROOT, 'user', 'add', 'ann', '--wait'))
  for (const node of cluster.up) assert.match(cost.roles('plays', node).join(), /^(site)?$/)
  await assertNothingPending(cluster.first)
})

test.run()
