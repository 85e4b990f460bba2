// Reads a finished image: its files, its packages, and whether it holds anything that two machines
// must not share.
import { existsSync, globSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { $ } from '../tooling/command.ts'
import { run } from '../tooling/step.ts'

export interface InstalledPackage {
  readonly name: string
  readonly version: string
  readonly architecture: string
}

/** Ubuntu has /boot on a partition of its own. */
const PARTITIONS = { '1': '.', '16': 'boot' }

const PRIVATE = [
  'etc/cluster-os/*',
  'var/lib/cluster-os/*',
  'etc/ssh/ssh_host_*',
  'etc/munge/munge.key',
  'etc/sudoers.d/90-cloud-init-users',
  'home/*',
  'root/.ssh',
  'var/lib/cloud/instance*',
  'var/lib/dbus/machine-id',
  'var/lib/glusterd/glusterd.info',
  'var/lib/systemd/random-seed',
  'var/log/journal/*',
]

/** A live PC holds its root in memory, and starts its kernel from the stick. */
const NOT_LIVE = ['boot/*', 'usr/share/locale/*', 'usr/share/info/*', 'var/cache/apt/*.bin']

/** Through a mount, as debugfs drops set-user-id bits, capabilities and hard links. */
export async function squashRoot(disk: string, file: string): Promise<void> {
  const start = await $`partx --noheadings --output START --nr 1 ${disk}`
  const [root, offset] = [`${disk}.root`, `offset=${Number(start.stdout) * 512}`]
  await run(['mount', '-o', `ro,noload,loop,X-mount.mkdir,${offset}`, disk, root])
  try {
    // Larger blocks would pack better, and make each page fault slower.
    const packing = ['-comp', 'zstd', '-Xcompression-level', '12', '-b', '256K']
    const quiet = ['-noappend', '-quiet', '-no-progress']
    await run(['mksquashfs', root, file, ...packing, ...quiet, '-wildcards', '-e', ...NOT_LIVE])
  } finally {
    await run(['umount', root])
  }
}

export async function extractFiles(disk: string, root: string): Promise<void> {
  const table = (await $`partx --noheadings --raw --output NR,START ${disk}`).stdout
  for (const [number, folder] of Object.entries(PARTITIONS)) {
    const start = new RegExp(`^${number} (\\d+)$`, 'm').exec(table)?.[1]
    if (start === undefined) continue
    mkdirSync(join(root, folder), { recursive: true })
    const volume = `${disk}?offset=${Number(start) * 512}`
    await run(['debugfs', '-R', `rdump / "${join(root, folder)}"`, volume])
  }
}

/** Paths below `root` that belong to the build or to one machine. */
export function privateFiles(root: string): string[] {
  const has = (path: string, pattern: RegExp): string[] =>
    existsSync(join(root, path)) && pattern.test(readFileSync(join(root, path), 'utf8'))
      ? [path]
      : []
  return [
    ...globSync(PRIVATE, { cwd: root }),
    ...has('etc/machine-id', /./),
    ...has('etc/passwd', /^packer:/m),
  ].toSorted()
}

export async function installedPackages(root: string): Promise<InstalledPackage[]> {
  const format = '${db:Status-Status} ${Package} ${Version} ${Architecture}\\n'
  const listed = await $`dpkg-query --admindir ${join(root, 'var/lib/dpkg')} -W -f ${format}`
  return listed.stdout.split('\n').flatMap((line) => {
    const [status, name = '', version = '', architecture = ''] = line.split(' ')
    return status === 'installed' ? [{ name, version, architecture }] : []
  })
}
