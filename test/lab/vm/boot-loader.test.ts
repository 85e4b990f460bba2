// The role system's use of GRUB, on a small Debian disk that is laid out as the image's. The "new"
// kernel is a copy of the real one. It panics while its initramfs has an init that exits.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ROOT } from '../../../lab/site.ts'
import { $ } from '../../../tooling/command.ts'
import { ensureKeyring } from '../../../tooling/keyring.ts'
import { mirrorFor } from '../../../tooling/mirror.ts'
import { ensurePrograms } from '../../../tooling/programs.ts'
import { labSuite } from '../../harness.ts'
import { device, type Firmware, Machine, stopMachines, VM_LIMIT_MS, VM_TOOLS } from './machine.ts'

const test = labSuite('lab/vm/boot-loader', { timeoutMs: VM_LIMIT_MS })

const PACKAGES = `systemd-sysv udev python3 linux-image-cloud-amd64 initramfs-tools e2fsprogs
  grub-pc-bin grub-efi-amd64-signed shim-signed`.split(/\s+/)
const NEW = '9.1-cloud-amd64'
const folder = mkdtempSync(join(tmpdir(), 'cluster-os-vm-'))
const [root, disk] = [join(folder, 'root'), join(folder, 'disk')]

test.before(async () => {
  await ensurePrograms({ ...VM_TOOLS, mmdebstrap: 'mmdebstrap', mcopy: 'mtools' })
  await ensurePrograms({ sfdisk: 'fdisk', 'mkfs.vfat': 'dosfstools' })
  const mirror = mirrorFor('debian')
  const options = [
    `--keyring=${await ensureKeyring('debian', mirror)}`,
    `--include=${PACKAGES.join()}`,
  ]
  await $`mmdebstrap --variant=apt ${options} trixie ${root} ${mirror}`
  await $`cd ${root} && mkdir -p etc/cloud/cloud.cfg.d usr/lib/cluster-os-image etc/systemd/system/serial-getty@.service.d
    cp -r ${ROOT}/tasks/system/controller opt/; cp -r ${ROOT}/tasks/lib/cluster_os opt/
    printf '[Service]\\nExecStart=\\nExecStart=/sbin/agetty -n -l /bin/sh %%I\\n' >etc/systemd/system/serial-getty@.service.d/shell.conf`
  await $`${ROOT}/images/base/debian-disk ${root} ${disk}`
})

test.after(async () => {
  await stopMachines()
  rmSync(folder, { recursive: true, force: true })
})

const start = (firmware: Firmware): Machine =>
  new Machine(`boot-loader-${firmware}`, folder, firmware, [device.nvme(disk)])

/** Boots, runs the commands and powers off. Gives the path of the kernel that GRUB has loaded. */
async function session(firmware: Firmware, ...commands: string[]): Promise<string> {
  const machine = start(firmware)
  assert.doesNotMatch(await machine.expect(/\n# /), /Press any key/)
  let printed = ''
  for (const command of [...commands, 'sync; cat /proc/cmdline']) {
    machine.type(`${command}; echo "exit=$?"`)
    printed = await machine.expect(/exit=\d+/)
    assert.match(printed, /exit=0$/)
  }
  await machine.stop()
  return /BOOT_IMAGE=(\S+)/.exec(printed)?.[1] ?? ''
}

const python = (code: string): string =>
  `cd /opt && python3 -c "from controller import boot; ${code}"`
const copy = (file: string): string => `ln -f /boot/${file}-$(uname -r) /boot/${file}-${NEW}`
const BROKEN_INITRAMFS = `cd /tmp && to=/boot/initrd.img-${NEW} && cp /bin/false init &&
  cp /initrd.img $to && truncate -s %4 $to && echo init | cpio -o -H newc >>$to`

test('a kernel that panics is tried once, and the old one boots again', async () => {
  await session(
    'bios',
    python('boot.keep_running_kernel()'),
    BROKEN_INITRAMFS,
    `${copy('vmlinuz')} && update-grub`,
    python('boot.try_once(boot.newest())'),
  )
  const panicking = start('bios')
  await panicking.expect(/Kernel panic[^]*Rebooting in 10 seconds/)
  await panicking.stop()
  assert.match(
    await session('bios', copy('initrd.img'), python('boot.try_once(boot.newest())')),
    /^\/boot\/vmlinuz-6\./,
  )
})

test('under Secure Boot, the reinstalled loader also tries a kernel once', async () => {
  assert.equal(await session('secure'), `/boot/vmlinuz-${NEW}`)
  const accept = python(`boot.running = lambda: '${NEW}'; boot.accept()`)
  assert.match(await session('secure', accept), /^\/boot\/vmlinuz-6\./)
})

test('a kernel that was accepted is the default', async () => {
  assert.equal(await session('bios'), `/boot/vmlinuz-${NEW}`)
})

test.run()
