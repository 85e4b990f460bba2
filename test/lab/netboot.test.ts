// (Campaign.) The node that serves the installer. No machine boots here: see vm/netboot.test.ts.
import assert from 'node:assert/strict'
import { generateKeyPairSync } from 'node:crypto'
import { fingerprintOf } from '../../tasks/netboot/commands/seal.ts'
import { labSuite } from '../harness.ts'
import { isRunning } from './cards.ts'
import { Cluster } from './cluster.ts'
import { Environments } from './environments.ts'
import type { TestNode } from './nodes.ts'
import { until } from './wait.ts'

const test = labSuite('lab/netboot', { campaign: true, timeoutMs: 600_000 })

const START = 'netboot start /root/image/small.img.zst'
const { publicKey } = generateKeyPairSync('x25519')
const KEY = publicKey.export({ format: 'der', type: 'spki' }).toString('base64')

let cluster: Cluster
let node: TestNode
let operator: Environments

/** As images/installer/network does. */
async function report(state: string): Promise<void> {
  const disks = ['a', 'b'].map((name) => `/dev/sd${name}: blank (9000 MiB, x, serial ${name})`)
  const lines = [KEY, state, '52:54:00:00:00:01', 'PC', ...disks]
  await node.read(`printf '%s\\n' '${lines.join("' '")}' >/root/report
    busybox wget -Y off -qO- --post-file /root/report http://${node.ipv4}:651/v1/machines`)
}

async function refusal(words: string): Promise<string> {
  const { exitCode, stderr } = await operator.operate(words)
  assert.notEqual(exitCode, 0)
  return stderr
}

test.before(async () => {
  cluster = await Cluster.start(1, 'netboot')
  await cluster.join(...cluster.started.nodes)
  node = cluster.first
  operator = await Environments.on(node, cluster)
  await cluster.ready('netboot')
  await node.read(`mkdir /root/image && cd /root/image && echo image >small.img.zst &&
    tar -cf small-netboot.tar small.img.zst && sha256sum small* >SHA256SUMS`)
})
test.after(() => cluster.started.remove())

test('a wrong address is refused before anything is copied', async () => {
  assert.match(await refusal(`${START} --address 192.0.2.1`), /does not have the address/)
  await node.read('test ! -e /var/lib/cluster-os-netboot/node.img.zst')
})

test('only --force interrupts a machine that is being installed', async () => {
  const fingerprint = fingerprintOf(KEY)
  assert.match((await operator.operate(START)).stdout, /serves the installer/)
  await report('waiting')
  const all = await operator.operate('netboot accept --all')
  assert.match(all.stdout, /not accepted, as it has several blank disks/)
  const forced = await operator.operate(`netboot accept ${fingerprint} --force`)
  assert.match(forced.stdout, /accepted; choose the disk at its console/)
  await report('installing')
  for (const words of [START, 'netboot stop']) {
    assert.match(await refusal(words), new RegExp(`being installed: ${fingerprint}`))
  }
  assert.match((await operator.operate('netboot stop --force')).stdout, /does not serve/)
  assert.match(await refusal('netboot list'), /does not serve the installer/)
})

test("`shutdown` switches the node off in spite of the server's inhibitor lock", async () => {
  assert.match((await operator.operate(START)).stdout, /serves the installer/)
  assert.match(await node.read('systemd-inhibit --list'), /netboot/)
  assert.match((await operator.operate('shutdown')).stdout, /the nodes power off/)
  await until(
    'the node is off',
    async () => !(await isRunning(node)),
    () => node.read('journalctl -n 20'),
  )
})

test.run()
