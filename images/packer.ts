// Runs Packer on a base image, with a user, a key and an inventory that exist for this build only.
import { once } from 'node:events'
import {
  accessSync,
  constants,
  copyFileSync,
  mkdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { $ } from '../tooling/command.ts'
import { SERVICE_UNITS } from '../tooling/node-contents.ts'
import { ROOT } from '../tooling/paths.ts'
import { run, say } from '../tooling/step.ts'
import type { BaseImage } from './base/base-image.ts'

export interface Provisioning {
  readonly deb: string
  readonly packages: readonly string[]
  readonly pins: string
}

const IMAGES = import.meta.dirname
/** Ubuntu's image has 3.5 GiB; the generic kernel, firmware and services need about 2 more. */
const GROWN_MIB = 7168
/** Packer would otherwise ask HashiCorp for updates. */
export const PACKER_ENV = { CHECKPOINT_DISABLE: '1' }

/** /dev/kvm alone is not enough: some virtual machines have it without the processor's support. */
export function accelerator(): 'kvm' | 'tcg' {
  try {
    accessSync('/dev/kvm', constants.R_OK | constants.W_OK)
    return /\b(?:vmx|svm)\b/.test(readFileSync('/proc/cpuinfo', 'utf8')) ? 'kvm' : 'tcg'
  } catch {
    return 'tcg'
  }
}

/** Emulating wide vectors, `rep movsb` and five-level paging costs more than they gain. */
export const processor = (): string =>
  accelerator() === 'kvm' ? 'max' : 'max,-avx,-avx2,-erms,-la57'

export async function packerVersion(): Promise<string> {
  const { stdout } = await $({ env: { ...process.env, ...PACKER_ENV } })`packer --version`
  return /\d+\.\d+\.\d+/.exec(stdout)?.[0] ?? 'unknown'
}

/** The variables of provision.yml. */
export function playbookVariables(
  { deb, packages, pins }: Provisioning,
  hasArchive: boolean,
): Record<string, unknown> {
  return {
    image_deb: deb,
    image_packages: packages,
    image_service_units: SERVICE_UNITS,
    image_pins: pins,
    image_has_archive: hasArchive,
    image_mirror: process.env['LAB_MIRROR'] ?? '',
  }
}

/** Fills the empty folder `work`, and returns the arguments of `packer build` and `validate`. */
export async function prepareBuild(
  work: string,
  base: BaseImage,
  provisioning: Provisioning,
): Promise<string[]> {
  const port = await freePort()
  await $`ssh-keygen -q -t ed25519 -N ${''} -f ${join(work, 'key')}`
  writeFileSync(join(work, 'meta-data'), 'instance-id: build\nlocal-hostname: build\n')
  const userData = {
    users: [
      {
        name: 'packer',
        shell: '/bin/sh',
        sudo: 'ALL=(ALL) NOPASSWD:ALL',
        ssh_authorized_keys: [readFileSync(join(work, 'key.pub'), 'utf8').trim()],
      },
    ],
    ssh_genkeytypes: ['ed25519', 'ecdsa'],
    // Only what the build needs; several of the default modules use the network.
    cloud_init_modules: ['growpart', 'resizefs', 'users_groups', 'ssh'],
    cloud_config_modules: [],
    cloud_final_modules: [],
  }
  writeFileSync(join(work, 'user-data'), `#cloud-config\n${JSON.stringify(userData, null, 2)}\n`)
  const guest = {
    ansible_host: '127.0.0.1',
    ansible_port: port,
    ansible_user: 'packer',
    ansible_ssh_private_key_file: join(work, 'key'),
    // The guest has made its host key a moment ago, and the image does not keep it.
    ansible_host_key_checking: false,
    ansible_timeout: 300,
    ...playbookVariables(provisioning, !base.hasPackages),
  }
  writeFileSync(join(work, 'inventory.yml'), JSON.stringify({ all: { hosts: { guest } } }))
  const variables = {
    base_image: base.file,
    base_sha256: base.sha256,
    disk_size: `${base.hasPackages ? Math.ceil(statSync(base.file).size / 2 ** 20) : GROWN_MIB}M`,
    work,
    images: IMAGES,
    cluster_os: join(ROOT, 'agent/cluster-os.mjs'),
    ssh_port: port,
    accelerator: accelerator(),
    cpu: processor(),
    restrict: base.hasPackages ? 'on' : 'off',
  }
  const template = join(work, 'template')
  mkdirSync(template)
  const hasPlugins = !/^1\.[0-6]\./.test(await packerVersion())
  for (const name of ['node.pkr.hcl', ...(hasPlugins ? ['plugins.pkr.hcl'] : [])]) {
    copyFileSync(join(IMAGES, name), join(template, name))
  }
  if (hasPlugins) await run(['packer', 'init', template], { env: PACKER_ENV })
  return [...Object.entries(variables).map(([name, value]) => `-var=${name}=${value}`), template]
}

/** Returns the raw disk. */
export async function runPacker(
  work: string,
  base: BaseImage,
  provisioning: Provisioning,
): Promise<string> {
  const words = await prepareBuild(work, base, provisioning)
  const speed = accelerator() === 'kvm' ? 'with KVM' : 'without KVM, which takes 5 to 30 minutes'
  say(`booting and provisioning the base ${speed}; its console is ${join(work, 'console.log')}`)
  await run(['packer', 'build', '-color=false', ...words], {
    progress: /Starting VM|Waiting for SSH|Connected to SSH|TASK|halting|errored/,
    env: { ...PACKER_ENV, PACKER_CACHE_DIR: join(work, 'cache') },
    hint: `the guest's console is in ${join(work, 'console.log')}`,
  })
  return join(work, 'out/node.raw')
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}
