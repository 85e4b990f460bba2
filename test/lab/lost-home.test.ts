// The role users, run by hand, on accounts whose homes are missing.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { ROOT } from '../../lab/site.ts'
import { labSuite } from '../harness.ts'
import { clusterOs } from './engine.ts'
import { LAB_LIMIT_MS, nodesAt, type Started, startNodes, type TestNode } from './nodes.ts'

const test = labSuite('lab/lost-home', { campaign: true, timeoutMs: LAB_LIMIT_MS })

let started: Started

test.before(async () => {
  started = await startNodes(1)
})

test.after(() => started.remove())

async function converge(comment: string): Promise<void> {
  const common = { comment, shell: '/bin/sh', groups: [], ssh_keys: [], password: '' }
  const users = ['ada', 'bob'].map((name, index) => ({ ...common, name, uid: 20_001 + index }))
  const variables = JSON.stringify({ cluster_os_users: users })
  const site = join(ROOT, 'tasks/users/site.yml')
  const ran = await clusterOs(['run', site, '-i', started.lab.inventory, '-e', variables])
  assert.equal(ran.exitCode, 0, ran.stdout + ran.stderr)
}

test('a lost home in /home is created again, and one on a missing mount is not', async () => {
  const [node] = nodesAt(started, 1) as [TestNode]
  await converge('first')
  await node.read('rm -r /home/ada && usermod -d /mnt/away/bob bob')
  await converge('second')
  assert.equal(await node.read("stat -c '%U %a' /home/ada"), 'ada 700')
  assert.equal(await node.read('getent passwd bob | cut -d: -f5,6'), 'second:/mnt/away/bob')
  await node.read('test ! -e /mnt/away')
})

test.run()
