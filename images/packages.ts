// The packages of the node image for each base, from the list that it shares with the lab.
import { IMAGE_ONLY, listed, NODE_PACKAGES } from '../tooling/node-contents.ts'

export const BASES = ['debian13', 'ubuntu2404'] as const
export type Base = (typeof BASES)[number]

/** Ubuntu's cloud image has these from the start. */
const CLOUD_PACKAGES = [
  ...IMAGE_ONLY.cloudInit.packages,
  ...IMAGE_ONLY.network.packages,
  ...IMAGE_ONLY.udev.packages,
  'systemd-sysv',
  'libpam-systemd',
  'openssh-server',
  'sudo',
  'e2fsprogs',
  'dosfstools',
]

/** SLURM before 24.11 opens libpmix.so, which only libpmix-dev has. */
const UBUNTU_PACKAGES = ['linux-image-generic', 'linux-firmware', 'libpmix-dev']

/** All that the Debian image is made from. */
export const DEBIAN_PACKAGES = [...NODE_PACKAGES, ...listed(IMAGE_ONLY, 'packages')]

/** What provisioning installs on the base's cloud image. */
export function packagesOf(base: Base): string[] {
  const added = DEBIAN_PACKAGES.filter((name) => !CLOUD_PACKAGES.includes(name))
  if (base === 'debian13') return added
  const debianKernel: readonly string[] = IMAGE_ONLY.kernel.packages
  return [...UBUNTU_PACKAGES, ...added.filter((name) => !debianKernel.includes(name))]
}
