// Small ext4 disks for lab nodes, which a test can fill. A node's own disk is this machine's.
import { put } from './agents.ts'
import type { TestNode } from './nodes.ts'

export const DATA_DISK = '/srv/data'
/** What shares the system disk on a real machine. */
const DATA_FOLDERS = [
  '/srv/cluster-os-shared',
  '/var/lib/slurm',
  '/var/lib/cluster-os/state/services',
  '/var/lib/cluster-os-accounting',
  '/var/lib/cluster-os-kubernetes',
]

/** The unit disk-NAME mounts /srv/NAME.img at /srv/NAME, also at boot, and `folders` from it. */
export async function addDisk(
  node: TestNode,
  name: string,
  mib: number,
  folders: readonly string[] = [],
): Promise<void> {
  const top = `/srv/${name}`
  const script = `set -e
    mount -o loop,X-mount.mkdir ${top}.img ${top}
    for folder in ${folders.join(' ')}; do
      (umask 077; mkdir -p $folder)
      test -e ${top}/\${folder##*/} || cp -a $folder ${top}
      mount --bind ${top}/\${folder##*/} $folder
    done`
  const unit = `[Unit]
    DefaultDependencies=no
    After=lab-devices.service
    Before=cluster-os.service glusterd.service slurmd.service cluster-os-kubernetes.service
    [Service]
    Type=oneshot
    RemainAfterExit=yes
    ExecStart=/bin/sh ${top}.sh
    ExecStop=/bin/umount ${top}
    [Install]
    WantedBy=multi-user.target`
  await put(node, Buffer.from(script), `${top}.sh`)
  await put(node, Buffer.from(unit), `/etc/systemd/system/disk-${name}.service`)
  await node.read(`test -e ${top}.img || mke2fs -q -t ext4 -b 4096 ${top}.img ${mib}M`)
  await node.read(`systemctl enable --now disk-${name}`)
}

export const addDataDisk = (node: TestNode, mib: number): Promise<void> =>
  addDisk(node, 'data', mib, DATA_FOLDERS)

/** Also what ext4 keeps for root. Removing FOLDER/filler ends it. */
export async function fill(node: TestNode, folder: string): Promise<void> {
  const filler = `${folder}/filler`
  await node.sh(`mountpoint ${folder} && { fallocate -l 4G ${filler}; cat /dev/zero >>${filler}; }`)
}

/** A container has no udev. Without it no disk gets its link, and systemd ignores those in fstab. */
const WITHOUT_UDEV = {
  '/usr/local/bin/udevadm': `for device; do :; done; mkdir -p /dev/disk/by-uuid
    if uuid=$(blkid -p -s UUID -o value $device); then ln -sf $device /dev/disk/by-uuid/$uuid; fi`,
  '/etc/systemd/system-generators/systemd-fstab-generator': `export SYSTEMD_SYSFS_CHECK=0
    /usr/lib/systemd/system-generators/systemd-fstab-generator "$@"; sed -i /systemd-fsck@/d $1/*.mount; :`,
}

/** Prepares a node for `cluster-os disk add`. */
export async function allowDisks(node: TestNode): Promise<void> {
  await node.read('mkdir -p /etc/systemd/system-generators')
  for (const [path, script] of Object.entries(WITHOUT_UDEV)) {
    await put(node, Buffer.from(`#!/bin/sh\n${script}\n`), path)
    await node.read(`chmod 755 ${path}`)
  }
}

/** Returns the device of a disk that is blank at first, and connected until the node stops. */
export function connectDisk(node: TestNode, name: string): Promise<string> {
  // A loop device that is detached while it is open stays until it is closed.
  return node.read(`set -e; truncate -s 600M /srv/${name}.img; device=$(losetup -f --show /srv/${name}.img)
    systemd-run -q -p Type=exec -p StandardInput=file:$device sleep infinity
    losetup -d $device; udevadm trigger $device; echo $device`)
}
