// A cluster of one virtual machine, made by the README's commands. Its network has no router and no
// name server, and one port of this machine leads to its SSH service.
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePort } from '../../../images/packer.ts'
import { $ } from '../../../tooling/command.ts'
import { CACHE } from '../../../tooling/step.ts'
import { onLabFailure } from '../../harness.ts'
import { statusOn } from '../cluster.ts'
import type { Ran } from '../nodes.ts'
import { until } from '../wait.ts'
import { device, FIXED_ADDRESSES, type Firmware, Machine, VM_LIMIT_MS } from './machine.ts'
import type { Workshop } from './workshop.ts'

const DISK_BYTES = 32 * 2 ** 30

export class Solo {
  machine!: Machine
  readonly #shop: Workshop
  readonly #firmware: Firmware
  readonly port: number
  #boots = 0

  private constructor(shop: Workshop, firmware: Firmware, port: number) {
    this.#shop = shop
    this.#firmware = firmware
    this.port = port
    onLabFailure(() => this.#saveJournal())
  }

  async #saveJournal(): Promise<void> {
    const file = join(CACHE, 'consoles', `solo-${this.#firmware}-journal.log`)
    const { stdout, stderr } = await this.sh('journalctl --no-pager')
    writeFileSync(file, stdout + stderr)
    console.error(`== the journal of the virtual machine is saved in ${file}`)
  }

  /** `options`: of `cluster-os usb`. */
  static async install(shop: Workshop, firmware: Firmware, options: string[] = []): Promise<Solo> {
    await $`ssh-keygen -q -t ed25519 -N ${''} -f ${shop.at('key')}`
    const seed = shop.operator.seed('room', ['--no-wifi', '--ssh-key', shop.at('key.pub')])
    return Solo.fromStick(shop, firmware, await shop.stick(seed, options))
  }

  /** The stick must admit the workshop's `key`. */
  static async fromStick(shop: Workshop, firmware: Firmware, stick: string): Promise<Solo> {
    await $`truncate --size ${DISK_BYTES} ${shop.at('disk')}`
    const devices = [device.stick(stick), device.nvme(shop.at('disk'))]
    const installer = new Machine(`solo-${firmware}`, shop.folder, firmware, devices, {
      board: 'solo',
    })
    const said = await installer.expect(/type reboot, to restart\./)
    assert.match(said, /Cluster-OS is installed/)
    assert.doesNotMatch(said, /No UEFI boot entry/)
    await installer.pullStick()
    return new Solo(shop, firmware, await freePort())
  }

  /** Boots the bare image, with no installer. */
  static async fromImage(shop: Workshop, ...devices: string[][]): Promise<Solo> {
    await $`ssh-keygen -q -t ed25519 -N ${''} -f ${shop.at('key')}`
    const seed = shop.operator.seed('room', ['--no-wifi', '--ssh-key', shop.at('key.pub')])
    const [, cidata = []] = await shop.bareImage('disk', seed, { hostname: 'solo' })
    await $`truncate --size ${DISK_BYTES} ${shop.at('disk')}`
    const solo = new Solo(shop, 'bios', await freePort())
    await solo.boot(cidata, ...devices)
    return solo
  }

  /** Unlike other guests, it comes back when it reboots. */
  async boot(...devices: string[][]): Promise<void> {
    this.#switchOn(devices)
    await this.machine.expect(/login:/)
    await this.until(FIXED_ADDRESSES)
  }

  /** With the workshop's `disk`. It only switches the machine on, and a restart ends QEMU. */
  static async live(shop: Workshop, firmware: Firmware, ...devices: string[][]): Promise<Solo> {
    const solo = new Solo(shop, firmware, await freePort())
    solo.#switchOn([['-action', 'reboot=shutdown'], ...devices])
    return solo
  }

  #switchOn(devices: readonly string[][]): void {
    const forward = `hostfwd=tcp:127.0.0.1:${this.port}-:22`
    const name = `solo-${this.#firmware}-${++this.#boots}`
    this.machine = new Machine(
      name,
      this.#shop.folder,
      this.#firmware,
      [
        device.nvme(this.#shop.at('disk')),
        ['-netdev', `user,id=lan,restrict=on,${forward}`],
        ['-device', 'virtio-net-pci,netdev=lan,romfile='],
        ['-action', 'reboot=reset', '-smp', '2'],
        ...devices,
      ],
      { board: 'solo' },
    )
  }

  get #ssh(): string[] {
    const hosts = `UserKnownHostsFile=${this.#shop.at('known_hosts')}`
    return [
      '-p',
      String(this.port),
      '-i',
      this.#shop.at('key'),
      '-o',
      hosts,
      '-o',
      'ConnectTimeout=120',
      '-o',
      'ServerAliveInterval=120',
    ]
  }

  async sh(script: string): Promise<Ran> {
    const settings = [
      'BatchMode=yes',
      'StrictHostKeyChecking=accept-new',
      // Each login costs an emulated machine seconds.
      'ControlMaster=auto',
      `ControlPath=${this.#shop.at('master')}`,
      'ControlPersist=120',
    ]
    const options = ['-F', '/dev/null', ...this.#ssh, ...settings.flatMap((each) => ['-o', each])]
    const { exitCode, stdout, stderr } = await $({
      nothrow: true,
    })`ssh -n ${options} root@127.0.0.1 ${script}`
    return { exitCode: exitCode ?? 1, stdout, stderr }
  }

  async read(script: string): Promise<string> {
    const { exitCode, stdout, stderr } = await this.sh(script)
    assert.equal(exitCode, 0, `${script}\n${stdout}\n${stderr}`)
    return stdout.trim()
  }

  /** Polls at long intervals. The machine may reboot meanwhile. */
  async until(script: string): Promise<void> {
    const holds = async () => (await this.sh(script)).exitCode === 0 || sleep(15_000, false)
    await until(script, holds, async () => (await this.sh('cluster-os status')).stdout)
  }

  /** An operator's command, on this machine. */
  async operate(...words: string[]): Promise<Ran> {
    const via = ['--via', 'root@127.0.0.1', `--via-options=${this.#ssh.join(' ')}`]
    const { exitCode, stdout, stderr } = await this.#shop.operate([...words, ...via]).nothrow()
    return { exitCode: exitCode ?? 1, stdout, stderr }
  }

  async operated(...words: string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.operate(...words)
    assert.equal(exitCode, 0, `${words.join(' ')}\n${stdout}\n${stderr}`)
    return stdout
  }

  /** On an emulated machine a role may count as failed for a while, only because it is slow. */
  async untilReady(): Promise<void> {
    const services = async () => (await statusOn(this))?.services ?? []
    const isReady = async (): Promise<boolean> => {
      await sleep(15_000)
      const found = await services()
      return found.length > 0 && found.every(({ health }) => health === 'ok')
    }
    await until(
      'all services',
      isReady,
      async () => JSON.stringify(await services()),
      2 * VM_LIMIT_MS,
    )
  }

  async powerOff(): Promise<void> {
    await this.sh('systemctl poweroff')
    await this.machine.expect(/reboot: Power down/)
    await this.machine.stop()
  }
}
