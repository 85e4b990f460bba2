// The packages of the node image. Those of the services are the lab's own list.
import { SERVICE_PACKAGES } from '../lab/image.ts'

export const BASES = ['ubuntu2404', 'debian13'] as const
export type Base = (typeof BASES)[number]

const NETWORK = ['nftables', 'wireguard-tools', 'wpasupplicant', 'wireless-regdb', 'iw', 'iproute2']
const SYSTEM = [
  'apparmor',
  'ca-certificates',
  'iputils-ping',
  'procps',
  'dbus',
  'smartmontools',
  'logrotate',
]
/** For settings that are off by default. */
const OPTIONAL = ['libpam-slurm-adopt', 'restic', 'ethtool', 'dnsmasq-base']
const MICROCODE = ['intel-microcode', 'amd64-microcode']
/** The installer is assembled from the image's own kernel, loaders and programs. */
const INSTALLER = [
  'initramfs-tools',
  'zstd',
  'fdisk',
  'grub-pc-bin',
  'grub-efi-amd64-signed',
  'shim-signed',
  'efibootmgr',
  'pxelinux',
  'syslinux-common',
  'openssl',
]

/** For common wired and wireless adapters, and AMD's GPUs. */
const DEBIAN_FIRMWARE = [
  'amd-graphics',
  'atheros',
  'bnx2',
  'bnx2x',
  'brcm80211',
  'intel-misc',
  'iwlwifi',
  'libertas',
  'mediatek',
  'misc-nonfree',
  'realtek',
]

const HARDWARE: Readonly<Record<Base, readonly string[]>> = {
  ubuntu2404: ['linux-image-generic', 'linux-firmware'],
  debian13: ['linux-image-amd64', ...DEBIAN_FIRMWARE.map((name) => `firmware-${name}`)],
}

/** SLURM before 24.11 opens libpmix.so, which only this package has. */
const FOR_OLDER_SLURM: Readonly<Record<Base, readonly string[]>> = {
  ubuntu2404: ['libpmix-dev'],
  debian13: [],
}

export function packagesOf(base: Base): string[] {
  return [
    ...HARDWARE[base],
    ...MICROCODE,
    ...INSTALLER,
    ...NETWORK,
    ...SYSTEM,
    ...SERVICE_PACKAGES,
    ...FOR_OLDER_SLURM[base],
    ...OPTIONAL,
  ]
}
