// A packed environment with a pip section, and the PyTorch example.
import assert from 'node:assert/strict'
import { trustLikeThisMachine } from '../../../lab/environment.ts'
import { buildHere } from '../../../lab/packed.ts'
import { put } from '../agents.ts'
import type { Cluster } from '../cluster.ts'
import {
  batch,
  type Environments,
  type EnvironmentsLab,
  example,
  outputOf,
} from '../environments.ts'
import { scenario } from '../scenario.ts'

let shared: string
let cluster: Cluster
let operator: Environments

const test = scenario<EnvironmentsLab>('packed', (lab) => {
  ;({ shared, cluster, operator } = lab)
})

test.after(async () => {
  for (const name of ['tools', 'again', 'pytorch']) await operator.operated(`env remove ${name}`)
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
  const job = await batch(operator.node, example('train.sbatch'), '--nodelist node1,node2')
  const output = await outputOf(cluster, job)
  // Either node may have rank 0.
  const results = [...output.matchAll(/^rank (\d) on (\w+): y = 3\.00 x \+ 2\.00$/gm)]
  const ranksAndNodes = results.flatMap((each) => each.slice(1)).toSorted()
  assert.deepEqual(ranksAndNodes, ['0', '1', 'node1', 'node2'], output)
})

export { test as packed }
