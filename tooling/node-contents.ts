// What a node has before its first role runs: one list for the image and for the lab's base with
// services. Every difference between the two is an exception here, with its reason.
import byService from '../tasks/lib/service-packages.json' with { type: 'json' }

/** The lab's plain bases have only these, so that roles install their packages from the archive. */
export const CORE_PACKAGES = words(`systemd-sysv dbus openssh-server sudo iproute2 nftables
  wireguard-tools procps iputils-ping ca-certificates libatomic1`)

/** What the built-in roles install: with it in the image, a node needs no archive. */
export const SERVICE_PACKAGES: readonly string[] = [...new Set(Object.values(byService).flat())]

const SYSTEM_PACKAGES = words('libpam-systemd logrotate e2fsprogs dosfstools fdisk zstd openssl')

/** For settings that are off by default. */
const OPTIONAL_PACKAGES = words('libpam-slurm-adopt ethtool dnsmasq-base')

export const NODE_PACKAGES = [
  ...CORE_PACKAGES,
  ...SYSTEM_PACKAGES,
  ...SERVICE_PACKAGES,
  ...OPTIONAL_PACKAGES,
]

/** Roles start these after configuring them. By default chrony would query a public pool. */
export const SERVICE_UNITS = words(`chrony munge slurmctld slurmd glusterd etcd containerd
  prometheus prometheus-alertmanager prometheus-node-exporter`)

export interface Exception {
  readonly reason: string
  readonly packages?: readonly string[]
  /** Paths in images/rootfs or lab/rootfs. A folder stands for its files. */
  readonly files?: readonly string[]
  readonly maskedUnits?: readonly string[]
}

/** For common wired and wireless adapters, and AMD's GPUs. */
const FIRMWARE = words(`amd-graphics atheros bnx2 bnx2x brcm80211 intel-misc iwlwifi libertas
  mediatek misc-nonfree realtek`).map((name) => `firmware-${name}`)

/** What the image has and the lab lacks. The packages have Debian's names. */
export const IMAGE_ONLY = {
  kernel: {
    reason: "a container runs on the host's kernel, and has no firmware to load",
    packages: ['linux-image-amd64', ...FIRMWARE],
  },
  microcode: {
    reason: "the host loads the processor's microcode",
    packages: words('intel-microcode amd64-microcode'),
  },
  installer: {
    reason: 'a container does not boot, and the installer is assembled from these',
    packages: words(`initramfs-tools grub-pc-bin grub-efi-amd64-signed shim-signed efibootmgr
      pxelinux syslinux-common`),
  },
  cloudInit: {
    reason: "only the image's build needs it, and it would search for a metadata service",
    packages: words('cloud-init cloud-guest-utils netplan.io'),
    files: ['etc/cloud'],
  },
  udev: {
    reason: 'a container receives no device events',
    packages: ['udev'],
  },
  network: {
    reason: "Docker sets a container's addresses and mounts its /etc/resolv.conf",
    packages: ['systemd-resolved'],
    files: words(`etc/systemd/network/80-cluster-os.network
      etc/systemd/resolved.conf.d/cluster-os-image.conf`),
    maskedUnits: ['systemd-networkd-wait-online.service'],
  },
  wireless: {
    reason: 'a container has no radio',
    packages: words('wpasupplicant wireless-regdb iw'),
    files: words(`etc/udev/rules.d/90-cluster-os-wifi.rules
      etc/systemd/network/80-cluster-os-wifi.network etc/systemd/system/cluster-os-wifi@.service`),
  },
  apparmor: {
    reason: "it would load its profiles into the host's kernel",
    packages: ['apparmor'],
  },
  nfs: {
    reason: "the host's kernel may lack NFS",
    packages: ['nfs-common'],
  },
  smart: {
    reason: 'a container has no disks of its own',
    packages: ['smartmontools'],
  },
  console: {
    reason: "a container has no console, and kernel.printk is the host's",
    files: words(`etc/sysctl.d/20-cluster-os-console.conf
      etc/systemd/system/cluster-os-console.service usr/lib/cluster-os-image/console`),
  },
  welcome: {
    reason: 'a container has no keyboard and writes no stick; lab/vm/ready.test.ts runs the menu',
    packages: words('console-setup kbd mtools'),
    files: words(`usr/lib/systemd/system-generators/cluster-os-welcome
      usr/lib/cluster-os-image/welcome usr/lib/cluster-os-image/join`),
  },
  firstBoot: {
    reason: 'the lab gives a node its name, keys and packed files; lab/image.test.ts runs these',
    files: words(`etc/systemd/system/cluster-os-first-boot.service
      etc/systemd/system/cluster-os-first-boot-end.service
      etc/systemd/system/cluster-os-stick-artifacts.service usr/lib/cluster-os-image/first-boot
      usr/lib/cluster-os-image/first-boot-end usr/lib/cluster-os-image/add-artifacts`),
  },
} as const satisfies Record<string, Exception>

/** What the lab has and the image lacks. */
export const LAB_ONLY = {
  ansible: {
    reason: 'tests run Ansible on the nodes, to compare with it',
    packages: words('python3 python3-apt'),
  },
  wireguard: {
    reason: "the host's kernel may lack WireGuard",
    packages: ['wireguard-go'],
  },
  clock: {
    reason: "a container cannot set its clock, so tests shift a process's time",
    packages: ['libfaketime'],
  },
  devices: {
    reason: 'it creates the devices that udev would',
    files: ['etc/systemd/system/lab-devices.service'],
  },
  access: {
    reason: 'the lab makes the host keys, and tests log in as root or as the user ops',
    files: words('etc/ssh/sshd_config.d/lab.conf etc/sudoers.d/ops'),
    maskedUnits: ['sshd-keygen.service'],
  },
  timers: {
    reason: 'they would call the archive, or index the manual pages, in the middle of a test',
    maskedUnits: words('apt-daily.timer apt-daily-upgrade.timer man-db.timer'),
  },
} as const satisfies Record<string, Exception>

/** The lab leaves out these folders of /usr/share, which no program reads, to build sooner. */
export const LAB_OMITTED_FOLDERS = words('doc info locale')

/** One kind of entry, of all the exceptions in a table. */
export function listed(
  exceptions: Readonly<Record<string, Exception>>,
  kind: Exclude<keyof Exception, 'reason'>,
): string[] {
  return Object.values(exceptions).flatMap((exception) => exception[kind] ?? [])
}

function words(text: string): readonly string[] {
  return text.split(/\s+/)
}
