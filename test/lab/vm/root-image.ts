// Makes a Docker image of a node's real root file system. Only what a container needs is changed.
import assert from 'node:assert/strict'
import { copyFileSync, cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { choosePacked, readIndex } from '../../../agent/src/cli/image/packed.ts'
import { parseSeed } from '../../../agent/src/cluster/identity/files/seed-file.ts'
import { DEFAULT_BASE, ensureImage } from '../../../lab/image.ts'
import { ROOT } from '../../../lab/site.ts'
import { $ } from '../../../tooling/command.ts'
import { IMAGE, type Workshop } from './workshop.ts'

export const SEED_ASIDE = '/root/seed.yml'
const UNITS = 'etc/systemd/system'
const MASKED = `systemd-networkd.service systemd-networkd.socket systemd-udevd.service
  systemd-udev-trigger.service apparmor.service getty@.service console-getty.service
  cluster-os-console.service nfs-client.target run-rpc_pipefs.mount`.split(/\s+/)
const LEFT_OUT = ['./boot', './usr/lib/firmware', './usr/lib/modules']

/** The path of a file to add, whose folder then exists. */
export function pathIn(folder: string, path: string): string {
  mkdirSync(dirname(join(folder, path)), { recursive: true })
  return join(folder, path)
}

/** The files that the installer adds. */
export function addInstalled(folder: string, seed: string): void {
  writeFileSync(pathIn(folder, 'etc/cluster-os/seed.yml'), seed, { mode: 0o600 })
  addPacked(folder, parseSeed(seed, 'the seed').services ?? [])
}

export function addPacked(folder: string, services: readonly string[]): void {
  const index = readIndex(IMAGE.image) ?? assert.fail('the image has no packed files')
  const { files } = choosePacked(IMAGE.image, index, services)
  for (const file of files) {
    copyFileSync(file, pathIn(folder, `var/lib/cluster-os-image/packed/${basename(file)}`))
  }
}

/** As images/installer/live makes it from the stick. A node starts when it gets `SEED_ASIDE`. */
export async function importLiveRoot(shop: Workshop, stick: string, tag: string): Promise<void> {
  const [root, added] = [shop.at('root'), shop.at('added')]
  const start = await $`partx --noheadings --output START --nr 1 ${stick}`
  const copy = async (name: string, folder: string): Promise<void> => {
    const to = dirname(pathIn(added, `${folder}/${name}`))
    await $`mcopy -s -i ${stick}@@${Number(start.stdout) * 512} ::${name} ${to}`
  }
  await copy('seed.yml', 'etc/cluster-os')
  await copy('packed', 'var/lib/cluster-os-image')
  for (const name of ['live.txt', 'cluster.yml']) await copy(name, 'var/lib/cluster-os-live')
  await $`mount -o ro,loop,X-mount.mkdir ${IMAGE.live.root} ${root}`
  const aside = `install -m 600 /etc/cluster-os/seed.yml ${SEED_ASIDE}; rm /etc/cluster-os/seed.yml`
  await importRoot(root, added, tag, `/usr/share/cluster-os/tasks/live/prepare-root; ${aside}`)
}

async function addForContainer(folder: string): Promise<void> {
  const at = (path: string): string => pathIn(folder, path)
  const devices = 'lab-devices.service'
  cpSync(join(ROOT, 'lab/rootfs', UNITS, devices), at(`${UNITS}/${devices}`))
  symlinkSync(`../${devices}`, at(`${UNITS}/sysinit.target.wants/${devices}`))
  for (const unit of MASKED) symlinkSync('/dev/null', at(`${UNITS}/${unit}`))
  for (const file of ['etc/fstab', 'etc/cloud/cloud-init.disabled']) writeFileSync(at(file), '')
  // This machine's kernel may lack WireGuard.
  const program = 'usr/bin/wireguard-go'
  await $`docker run --rm ${await ensureImage(DEFAULT_BASE)} tar -hc -C / ${program} | tar -x -C ${folder}`
}

/** Of the file system mounted at `lower`, with the files of `added`, after `prepare` has run in it. */
export async function importRoot(
  lower: string,
  added: string,
  tag: string,
  prepare = 'true',
): Promise<void> {
  const [root, upper, work] = [`${lower}.merged`, `${lower}.upper`, `${lower}.work`]
  try {
    await addForContainer(added)
    await $`mkdir ${root} ${upper} ${work}`
    await $`mount -t overlay -o lowerdir=${lower},upperdir=${upper},workdir=${work} overlay ${root}`
    // Without the folders, which would replace the image's own modes.
    await $`cd ${added} && find . ! -type d -print0 | tar -c --null -T - | (umask 022; tar -x -C ${root})`
    await $`chroot ${root} sh -ec ${prepare}`
    const excluded = LEFT_OUT.map((path) => `--exclude=${path}`)
    await $`set -o pipefail; tar -c --xattrs --numeric-owner ${excluded} -C ${root} . | docker import - ${tag}`
  } finally {
    await $({ nothrow: true })`umount ${root}; umount ${lower}; rm -rf ${upper} ${added}`
  }
}
