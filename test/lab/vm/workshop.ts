// A folder with a cluster's keys, in which the VM tests make sticks, disks and volumes.
import { randomBytes } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ProcessPromise } from 'zx/core'
import { imageFiles } from '../../../images/image.ts'
import { Operator } from '../../../lab/agents.ts'
import { currentRun, makeLab, ROOT } from '../../../lab/site.ts'
import { $ } from '../../../tooling/command.ts'
import { ensurePrograms } from '../../../tooling/programs.ts'
import { device, stopMachines, VM_TOOLS } from './machine.ts'

export const IMAGE = imageFiles('debian13')
export const DISK_BYTES = 6 * 2 ** 30

export class Workshop {
  readonly folder = mkdtempSync(join(tmpdir(), 'cluster-os-vm-'))
  readonly operator: Operator

  private constructor(services: string) {
    const lab = { ...makeLab(currentRun()), folder: this.folder }
    this.operator = new Operator(lab, 'operator', services)
  }

  static async open(services: string): Promise<Workshop> {
    await ensurePrograms(VM_TOOLS)
    return new Workshop(services)
  }

  at(name: string): string {
    return join(this.folder, name)
  }

  put(name: string, content: string | Buffer): string {
    writeFileSync(this.at(name), content, { mode: 0o600 })
    return this.at(name)
  }

  /** A command with the operator's keys, on this machine. */
  operate(words: readonly string[]): ProcessPromise {
    const HOME = this.at('operator')
    const env = { ...process.env, HOME, CLUSTER_OS_PASSWORD_FILE: join(HOME, 'password') }
    return $({ env })`${process.execPath} ${join(ROOT, 'agent/src/bin/cli.ts')} ${words}`
  }

  /** The flags that send a command through a machine that admits the workshop's `key`. */
  via(address: string): string[] {
    const hosts = `-o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=${this.at('known_hosts')}`
    return ['--via', `root@${address}`, `--via-options=-i ${this.at('key')} ${hosts}`]
  }

  async stick(seed: string, options: readonly string[] = []): Promise<string> {
    const words = [IMAGE.image, '--seed', this.put('seed.yml', seed), '-o', this.at('stick.img')]
    await $`${process.execPath} ${join(ROOT, 'agent/src/bin/cli.ts')} usb ${words} ${options}`
    return this.at('stick.img')
  }

  /** Of a live cluster: a stick with the user demo. It admits the workshop's `key` as root. */
  async liveStick(password: string, ...terms: string[]): Promise<string> {
    await $`ssh-keygen -q -t ed25519 -N ${''} -f ${this.at('key')}`
    const user = ['--user', 'demo', '--user-password-file', this.put('demo-password', password)]
    await this.operate(['live', 'prepare', '--out', this.at('cluster.yml'), ...user, ...terms])
    const seed = this.operator.seed('room', ['--no-wifi', '--ssh-key', this.at('key.pub')])
    return this.stick(seed, ['--live', '--config', this.at('cluster.yml')])
  }

  async blankDisk(name: string): Promise<string> {
    await $`truncate --size ${DISK_BYTES} ${this.at(name)}`
    return this.at(name)
  }

  /** With a file system that holds one file. */
  async dataDisk(name: string): Promise<string> {
    mkdirSync(this.at(`${name}.files`))
    this.put(`${name}.files/thesis`, randomBytes(2 ** 20))
    await $`mke2fs -q -t ext4 -d ${this.at(`${name}.files`)} ${await this.blankDisk(name)}`
    return this.at(name)
  }

  async volume(
    name: string,
    label: string,
    files: Record<string, string | Buffer>,
  ): Promise<string> {
    mkdirSync(this.at(name))
    for (const [file, content] of Object.entries(files)) {
      writeFileSync(join(this.at(name), file), content, { mode: 0o755 })
    }
    await $`xorriso -as mkisofs -quiet -J -r -V ${label} -o ${this.at(`${name}.iso`)} ${this.at(name)}`
    return this.at(`${name}.iso`)
  }

  /** The devices of a machine that starts from the bare image, with its seed on a CIDATA volume. */
  async bareImage(name: string, seed: string, settings: object): Promise<string[][]> {
    const file = { path: '/etc/cluster-os/seed.yml', permissions: '0600', content: seed }
    const cidata = await this.volume(`${name}-cidata`, 'cidata', {
      'user-data': `#cloud-config\n${JSON.stringify({ ...settings, write_files: [file] })}\n`,
      'meta-data': `instance-id: ${name}\n`,
    })
    await $`zstd -qd -o ${this.at(name)} ${IMAGE.image}`
    return [device.nvme(await this.blankDisk(name)), device.volume('cidata', cidata)]
  }

  async close(): Promise<void> {
    await stopMachines()
    rmSync(this.folder, { recursive: true, force: true })
  }
}
