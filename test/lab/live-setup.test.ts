// (Campaign.) `setup` gives a running live cluster the backup target that it has asked for. The PC is a
// container with a live stick's terms.
import assert from 'node:assert/strict'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { ensurePackage, Operator } from '../../lab/agents.ts'
import { createCluster } from '../../lab/create.ts'
import { SERVICES_BASE } from '../../lab/image.ts'
import { ROOT } from '../../lab/site.ts'
import { $ } from '../../tooling/command.ts'
import { labSuite } from '../harness.ts'
import { addDisk } from './disks.ts'
import { LAB_LIMIT_MS, type Started, startNodes } from './nodes.ts'
import { untilThere } from './wait.ts'

const test = labSuite('lab/live-setup', { timeoutMs: LAB_LIMIT_MS, campaign: true })
const SERVICES = ['users', 'shared', 'live']

let started: Started

test.before(async () => {
  started = await startNodes(1, { base: SERVICES_BASE })
})
test.after(() => started.remove())

test('setup makes the first backup on the USB disk of the PC whose address it gets', async () => {
  const { lab, nodes } = started
  const node = nodes[0] ?? assert.fail()
  await node.read('install -D /dev/null /var/lib/cluster-os-live/live.txt')
  const operator = new Operator(lab, 'operator', SERVICES.join())
  const deb = await ensurePackage()
  await createCluster(nodes, { lab, operator, services: SERVICES, deb, packed: [] })
  await untilThere(node, "mountpoint /shared && cluster-os status | grep 'loses all users'")
  const HOME = join(lab.folder, 'operator')
  cpSync(lab.privateKey, join(HOME, '.ssh/id_ed25519'))
  const env = { ...process.env, HOME, CLUSTER_OS_PASSWORD_FILE: join(HOME, 'password') }
  const setup = (...words: string[]) =>
    $({ env, nothrow: true })`${process.execPath} ${ROOT}/agent/src/bin/cli.ts setup ${words}`
  const first = await setup('--keep', 'usb', '--node', node.ipv4, '--accept-host-keys')
  assert.match(first.stderr, /the target is not mounted/)
  assert.notEqual(first.exitCode, 0)
  await addDisk(node, 'usb', 500)
  await node.read('mount --mkdir --bind /srv/usb /mnt/backup')
  const { stdout, stderr } = await setup()
  assert.match(stdout + stderr, /^backed up \d+ files[^]*^The work is backed up/m)
  await untilThere(node, "ls /mnt/backup/lab/snapshots/* && ! cluster-os status | grep 'loses all'")
})

test.run()
