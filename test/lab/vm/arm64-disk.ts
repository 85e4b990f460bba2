// A Debian 13 system for arm64, made by mmdebstrap with QEMU's user mode and cached by its recipe.
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { $ } from '../../../tooling/command.ts'
import { ensureKeyring } from '../../../tooling/keyring.ts'
import { mirrorFor } from '../../../tooling/mirror.ts'
import { ensurePrograms } from '../../../tooling/programs.ts'
import { CACHE } from '../../../tooling/step.ts'
import { device } from './machine.ts'
import type { Workshop } from './workshop.ts'

const PACKAGES =
  `systemd-sysv udev dbus linux-image-cloud-arm64 initramfs-tools openssh-server procps
  iproute2 iputils-ping nftables wireguard-tools python3 chrony munge slurmctld slurmd slurm-client
  openmpi-bin python3-mpi4py`.split(/\s+/)
const CUSTOMIZE = `set -e; cd "$1"
echo arm >etc/hostname; echo 127.0.0.1 localhost >etc/hosts; : >etc/resolv.conf
printf '[Match]\\nName=e*\\n[Network]\\nDHCP=ipv4\\n' >etc/systemd/network/wired.network
sed -i /^pool/d etc/chrony/chrony.conf
chroot . systemctl -q disable chrony munge slurmctld slurmd
chroot . systemctl -q enable systemd-networkd`

export async function arm64Root(): Promise<string> {
  await ensurePrograms({ 'qemu-system-aarch64': 'qemu-system-arm' })
  const recipe = createHash('sha256').update(`${PACKAGES.join()}${CUSTOMIZE}`).digest('hex')
  const root = join(CACHE, `arm64-${recipe.slice(0, 12)}`)
  if (existsSync(root)) return root
  await ensurePrograms({
    mmdebstrap: 'mmdebstrap',
    'arch-test': 'arch-test',
    'qemu-aarch64-static': 'qemu-user-static',
    'update-binfmts': 'binfmt-support',
  })
  // Without systemd, nothing has registered the emulator.
  await $`arch-test arm64 || update-binfmts --enable qemu-aarch64`
  const mirror = mirrorFor('debian')
  const options = [
    `--keyring=${await ensureKeyring('debian', mirror)}`,
    `--include=${PACKAGES.join()}`,
    `--customize-hook=${CUSTOMIZE}`,
  ]
  mkdirSync(CACHE, { recursive: true })
  await $`rm -rf --one-file-system ${root}.part`
  await $`mmdebstrap --variant=apt --arch=arm64 ${options} trixie ${root}.part ${mirror}`
  renameSync(`${root}.part`, root)
  return root
}

/** Root logs in with the workshop's `key`. */
export async function arm64Devices(shop: Workshop): Promise<string[][]> {
  const [root, disk] = [await arm64Root(), await shop.blankDisk('arm64')]
  await $`mke2fs -q -t ext4 -d ${root} ${disk}`
  const key = readFileSync(shop.at('key.pub'), 'base64')
  const words = `root=/dev/nvme0n1 rw norandmaps systemd.default_device_timeout_sec=600 systemd.set_credential_binary=ssh.authorized_keys.root:${key}`
  return [
    device.nvme(disk),
    ['-kernel', `${root}/vmlinuz`, '-initrd', `${root}/initrd.img`, '-append', words],
  ]
}
