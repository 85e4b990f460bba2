// The image's own root file system, as three containers that reach no other machine. Emulation is
// too slow for all services at once. Only what a container needs is changed.
import assert from 'node:assert/strict'
import { ensureDaemon } from '../../../lab/daemon.ts'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { assertFirstPlot } from '../acceptance/brought.ts'
import { Environments } from '../environments.ts'
import { converge } from '../kubernetes.ts'
import { type Started, startNodes, type TestNode } from '../nodes.ts'
import { untilThere } from '../wait.ts'
import { VM_LIMIT_MS } from './machine.ts'
import { addInstalled, importRoot } from './root-image.ts'
import { IMAGE, Workshop } from './workshop.ts'

const test = labSuite('lab/vm/image-root', { timeoutMs: VM_LIMIT_MS })

const TAG = `cluster-os-lab:image-root-${process.pid}`

let shop: Workshop
let started: Started
let node: TestNode

async function importDisk(): Promise<void> {
  const [disk, root, added] = [shop.at('disk'), shop.at('root'), shop.at('added')]
  addInstalled(added, shop.operator.seed('room'))
  await $`zstd -qd -o ${disk} ${IMAGE.image}`
  const start = await $`partx --noheadings --output START --nr 1 ${disk}`
  await $`mount -o loop,X-mount.mkdir,offset=${Number(start.stdout) * 512} ${disk} ${root}`
  await importRoot(root, added, TAG)
}

test.before(async () => {
  await ensureDaemon()
  shop = await Workshop.open('all')
  await importDisk()
  started = await startNodes(3, { image: TAG, isOffline: true })
  node = started.nodes[0] as TestNode
})

test.after(async () => {
  await started.remove()
  await $({ nothrow: true })`docker image rm ${TAG}`
  await shop.close()
})

test('all default services start without internet, and every row of selftest passes', async () => {
  assert.notEqual((await node.sh('timeout 60 apt-get update --error-on=any')).exitCode, 0)
  await untilThere(node, "cluster-os status | grep '3 of 3 nodes up'")
  await converge(node)
  const operator = await Environments.on(node, { desired: shop })
  await operator.operated('user add demo')
  await converge(node)
  const { exitCode, stdout, stderr } = await node.sh('cluster-os selftest --wait')
  assert.equal(exitCode, 0, stdout + stderr)
  assert.doesNotMatch(stdout, /skipped/)
  assert.match(stdout, /notebook/)
})

test("the first user's notebook draws a plot from a pandas table", () => assertFirstPlot(node))

test.run()
