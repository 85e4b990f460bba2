// (Campaign.) The PyTorch example on two nodes, and a packed environment with a pip section.
import assert from 'node:assert/strict'
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { trustLikeThisMachine } from '../../lab/environment.ts'
import { labSuite } from '../harness.ts'
import { put } from './agents.ts'
import { Cluster } from './cluster.ts'
import { batch, buildHere, Environments, example, outputOf } from './environments.ts'

const test = labSuite('lab/environments-large', {
  covers: ['tasks/environments', 'examples/environments'],
  timeoutMs: 1_500_000,
  campaign: true,
})

let shared: string
let cluster: Cluster
let operator: Environments

test.before(async () => {
  shared = mkdtempSync(join(tmpdir(), 'cluster-os-packed-'))
  chmodSync(shared, 0o755)
  cluster = await Cluster.start(2, 'users,slurm,environments', { shared })
  await cluster.join(...cluster.started.nodes)
  operator = await Environments.on(cluster.first, cluster)
  await cluster.ready('slurm')
  await operator.operated('user add demo')
})

test.after(async () => {
  await cluster.started.remove()
  rmSync(shared, { recursive: true })
})

test('a packed environment needs no build on a node, and its pip section is locked by hash', async () => {
  const text = 'dependencies:\n  - python=3.12\n  - pip:\n      - tabulate==0.9.0\n'
  await buildHere(shared, 'tools', text, 'abcdef0123')
  const renamed = await operator.operate('env add other /mnt/shared/tools.env')
  assert.match(renamed.stderr, /was built as tools/)
  await operator.operated('env add tools /mnt/shared/tools.env')
  for (const node of cluster.up) {
    const printed = await node.read(
      "su - demo -c 'module load tools && echo a b | tabulate -f tsv'",
    )
    assert.equal(printed, 'a\tb')
    await node.read('test ! -e /var/cache/cluster-os-environments')
  }
  const lock = await operator.node.read('cluster-os env show tools --lock')
  assert.match(lock, /^# pip tabulate==0.9.0 --hash=sha256:[0-9a-f]{64}$/m)
  await trustLikeThisMachine(cluster.up)
  await operator.operated(`env add again ${await operator.write(lock)}`)
  assert.equal(await operator.node.read('cluster-os env show again --lock'), lock)
})

test('the PyTorch example is built, and trains on two nodes', async () => {
  await trustLikeThisMachine(cluster.up)
  await operator.operated(`env add pytorch ${await operator.write(example('pytorch.yml'))}`)
  for (const node of cluster.up) {
    await put(node, Buffer.from(example('train.py')), '/tmp/train.py')
    await node.read('chmod 644 /tmp/train.py')
  }
  const output = await outputOf(cluster, await batch(operator.node, example('train.sbatch')))
  assert.deepEqual(output.match(/^rank .*/gm)?.toSorted(), [
    'rank 0 on node1: y = 3.00 x + 2.00',
    'rank 1 on node2: y = 3.00 x + 2.00',
  ])
})

test.run()
