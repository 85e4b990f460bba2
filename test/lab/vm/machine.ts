// A QEMU guest with its serial console. It has no network unless the test gives it a tap.
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, existsSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { accelerator, processor } from '../../../images/packer.ts'
import { setStallLimit } from '../wait.ts'
import { Screen } from './screen.ts'

/** Only ends a test that hangs: without KVM on a busy machine, a boot takes many minutes. */
export const VM_LIMIT_MS = 2_400_000
setStallLimit(VM_LIMIT_MS)
const OVMF = '/usr/share/OVMF'

export const VM_TOOLS = {
  'qemu-system-x86_64': 'qemu-system-x86',
  'qemu-img': 'qemu-utils',
  'qemu-io': 'qemu-utils',
  [`${OVMF}/OVMF_CODE_4M.secboot.fd`]: 'ovmf',
  xorriso: 'xorriso',
  dnsmasq: 'dnsmasq-base',
  faketime: 'faketime',
}

/** Without KVM, QEMU translates a library again for each new address, which doubles start times. */
export const FIXED_ADDRESSES =
  accelerator() === 'tcg'
    ? 'echo kernel.randomize_va_space=0 | tee /etc/sysctl.d/emulated.conf | sysctl -p-'
    : 'true'

const SLOW_RATE = 0.2
let slowSinceMs: number | undefined

/**
 * Without KVM, two cores emulate a PC that is about 30 times slower than they are, and cannot keep
 * up with the timers of all services. With a clock at a fifth of the speed it is 6 times slower, as
 * a very old PC. All such machines have the same time. Linux needs `no_timer_check`.
 */
export function slowClock(): NodeJS.ProcessEnv {
  if (accelerator() !== 'tcg') return {}
  const behindS = ((1 - SLOW_RATE) * (Date.now() - (slowSinceMs ??= Date.now()))) / 1000
  return {
    LD_PRELOAD: '/usr/$LIB/faketime/libfaketimeMT.so.1',
    FAKETIME: `-${Math.max(0, Math.round(behindS))} x${SLOW_RATE}`,
  }
}

/** An arm64 machine is given its kernel, and needs none. */
export type Firmware = 'bios' | 'uefi' | 'secure' | 'arm64'

const drive = (id: string, file: string, more = ''): string[] => {
  const format = file.endsWith('.qcow2') ? 'qcow2' : 'raw'
  return ['-drive', `if=none,id=${id},format=${format},cache=unsafe,file=${file}${more}`]
}

/** The options of devices. A stick boots first. */
export const device = {
  stick: (file: string, mode: 'snapshot' | 'readonly' = 'snapshot'): string[] => [
    ...drive('stick', file, `,${mode}=on`),
    '-device',
    'qemu-xhci',
    '-device',
    'usb-storage,id=usb-stick,drive=stick,removable=on,bootindex=0',
  ],
  nvme: (file: string, more = ''): string[] => [
    ...drive('nvme', file),
    '-device',
    `nvme,drive=nvme,serial=NVME-1,bootindex=1${more}`,
  ],
  sata: (file: string, serial: string): string[] => [
    ...drive('sata', file),
    '-device',
    `ide-hd,drive=sata,bus=ide.0,serial=${serial},bootindex=2`,
  ],
  volume: (id: string, file: string): string[] => [
    ...drive(id, file, ',readonly=on'),
    '-device',
    `virtio-blk-pci,drive=${id}`,
  ],
  cable: (tap: string, mac: string): string[] => [
    '-netdev',
    `tap,id=cable,ifname=${tap},script=no,downscript=no`,
    '-device',
    `virtio-net-pci,netdev=cable,mac=${mac},romfile=`,
  ],
  /** Boots before the disks. BIOS uses the card's ROM, and UEFI its own driver. */
  bootCable: (tap: string, mac: string, firmware: Firmware, capture: string): string[] => [
    '-netdev',
    `tap,id=cable,ifname=${tap},script=no,downscript=no`,
    '-device',
    `virtio-net-pci,netdev=cable,mac=${mac},bootindex=0${firmware === 'bios' ? '' : ',romfile='}`,
    '-object',
    `filter-dump,id=capture,netdev=cable,file=${capture}`,
  ],
  /** A port whose hub leads nowhere. */
  deadPort: (): string[] => [
    '-netdev',
    'hubport,id=dead,hubid=0',
    '-device',
    'e1000,netdev=dead,romfile=',
  ],
}

function firmwareOptions(firmware: Firmware, vars: string): string[] {
  if (firmware === 'arm64') return ['-machine', 'virt']
  if (firmware === 'bios') return ['-machine', 'q35']
  const isSecure = firmware === 'secure'
  if (!existsSync(vars)) copyFileSync(`${OVMF}/OVMF_VARS_4M${isSecure ? '.ms' : ''}.fd`, vars)
  const code = `${OVMF}/OVMF_CODE_4M${isSecure ? '.secboot' : ''}.fd`
  return [
    '-machine',
    `q35${isSecure ? ',smm=on' : ''}`,
    ...(isSecure ? ['-global', 'driver=cfi.pflash01,property=secure,value=on'] : []),
    '-drive',
    `if=pflash,format=raw,readonly=on,file=${code}`,
    '-drive',
    `if=pflash,format=raw,file=${vars}`,
  ]
}

const running = new Set<Machine>()

export async function stopMachines(): Promise<void> {
  for (const machine of running) await machine.stop()
}

export class Machine extends Screen {
  readonly #child: ChildProcessWithoutNullStreams
  readonly #monitor: string
  readonly #ended: Promise<unknown>

  /** Machines with the same `board` share their UEFI variables. */
  constructor(
    name: string,
    folder: string,
    firmware: Firmware,
    devices: readonly string[][],
    { board = name, env = {} }: { board?: string; env?: NodeJS.ProcessEnv } = {},
  ) {
    super(name)
    this.#monitor = join(folder, `${name}.monitor`)
    const isArm = firmware === 'arm64'
    const words = [
      '-nodefaults',
      '-no-reboot',
      '-display',
      'none',
      '-m',
      '2048',
      '-accel',
      // All services have more code than the default of 1 GiB holds.
      isArm || accelerator() === 'tcg' ? 'tcg,tb-size=2047' : 'kvm',
      '-cpu',
      isArm ? 'cortex-a72' : processor(),
      '-device',
      'virtio-rng-pci',
      '-serial',
      'stdio',
      '-monitor',
      `unix:${this.#monitor},server=on,wait=off`,
      ...firmwareOptions(firmware, join(folder, `${board}.vars`)),
      ...devices.flat(),
    ]
    const program = isArm ? 'qemu-system-aarch64' : 'qemu-system-x86_64'
    this.#child = spawn(program, words, { env: { ...process.env, ...env } })
    this.show(this.#child)
    running.add(this)
    this.#ended = once(this.#child, 'close').then(() => running.delete(this))
  }

  type(line: string): void {
    this.#child.stdin.write(`${line}\n`)
  }

  /** Gives a command to QEMU's monitor. */
  async control(command: string): Promise<void> {
    const monitor = connect(this.#monitor).on('error', () => undefined)
    let said = ''
    monitor.on('data', (chunk: Buffer) => {
      said += chunk.toString('latin1')
      // The second prompt follows the command.
      if (said.split('(qemu)').length > 2) monitor.destroy()
    })
    monitor.write(`${command}\n`)
    await new Promise((resolve) => monitor.on('close', resolve))
  }

  /** Returns when the guest has restarted, which ends QEMU. */
  async pullStick(): Promise<void> {
    await this.control('device_del usb-stick')
    await this.#ended
  }

  /** As a power cut: what the guest has not written to its disk is lost. */
  async stop(): Promise<void> {
    this.#child.kill()
    await this.#ended
  }
}
