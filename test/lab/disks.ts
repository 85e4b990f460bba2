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
