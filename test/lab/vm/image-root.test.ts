// The image's own root file system, as three containers that reach no other machine. Emulation is
// too slow for all services at once. Only what a container needs is changed.
import assert from 'node:assert/strict'
import { copyFileSync, cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { choosePacked, readIndex } from '../../../agent/src/cli/image/packed.ts'
import { parseSeed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { ensureDaemon } from '../../../lab/daemon.ts'
import { DEFAULT_BASE, ensureImage } from '../../../lab/image.ts'
import { ROOT } from '../../../lab/site.ts'
import { $ } from '../../../tooling/command.ts'
import { labSuite } from '../../harness.ts'
import { assertFirstPlot } from '../acceptance/brought.ts'
import { Environments } from '../environments.ts'
import { converge } from '../kubernetes.ts'
import { type Started, startNodes, type TestNode } from '../nodes.ts'
import { untilThere } from '../wait.ts'
import { VM_LIMIT_MS } from './machine.ts'
import { IMAGE, Workshop } from './workshop.ts'

const test = labSuite('lab/vm/image-root', { timeoutMs: VM_LIMIT_MS })

const TAG = `cluster-os-lab:image-root-${process.pid}`
const UNITS = 'etc/systemd/system'
const MASKED = `systemd-networkd.service systemd-networkd.socket systemd-udevd.service
  systemd-udev-trigger.service apparmor.service getty@.service console-getty.service
  cluster-os-console.service nfs-client.target run-rpc_pipefs.mount`.split(/\s+/)
const LEFT_OUT = ['./boot', './usr/lib/firmware', './usr/lib/modules']

let shop: Workshop
let started: Started
let node: TestNode

/** The files that the installer adds, and those that a container needs. */
async function writeAdditions(folder: string): Promise<void> {
  const at = (path: string): string => {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    return join(folder, path)
  }
  const seed = shop.operator.seed('room')
  writeFileSync(at('etc/cluster-os/seed.yml'), seed, { mode: 0o600 })
  const index = readIndex(IMAGE.image) ?? assert.fail('the image has no packed files')
  for (const file of choosePacked(IMAGE.image, index, parseSeed(seed, 'the seed').services ?? [])
    .files) {
    copyFileSync(file, at(`var/lib/cluster-os-image/packed/${basename(file)}`))
  }
  const devices = 'lab-devices.service'
  cpSync(join(ROOT, 'lab/rootfs', UNITS, devices), at(`${UNITS}/${devices}`))
  symlinkSync(`../${devices}`, at(`${UNITS}/sysinit.target.wants/${devices}`))
  for (const unit of MASKED) symlinkSync('/dev/null', at(`${UNITS}/${unit}`))
  for (const file of ['etc/fstab', 'etc/cloud/cloud-init.disabled']) writeFileSync(at(file), '')
  // This machine's kernel may lack WireGuard.
  const program = 'usr/bin/wireguard-go'
  await $`docker run --rm ${await ensureImage(DEFAULT_BASE)} tar -hc -C / ${program} | tar -x -C ${folder}`
}

async function importRoot(): Promise<void> {
  const [disk, root, added] = [shop.at('disk'), shop.at('root'), shop.at('added')]
  await writeAdditions(added)
  await $`zstd -qd -o ${disk} ${IMAGE.image}`
  const start = await $`partx --noheadings --output START --nr 1 ${disk}`
  await $`mount -o loop,X-mount.mkdir,offset=${Number(start.stdout) * 512} ${disk} ${root}`
  try {
    const excluded = LEFT_OUT.map((path) => `--exclude=${path}`)
    // Without the folders, which would replace the image's own modes.
    const files = (await $`find ${added} ! -type d -printf ${'./%P\\n'}`).stdout.trim().split('\n')
    // Docker refuses an archive that has a path twice.
    await $({ cwd: root })`rm -f ${files}`
    await $`set -o pipefail; tar -c --xattrs --numeric-owner ${excluded} -C ${root} . -C ${added} ${files} | docker import - ${TAG}`
  } finally {
    await $`umount ${root}`
  }
}

test.before(async () => {
  await ensureDaemon()
  shop = await Workshop.open('all')
  await importRoot()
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
