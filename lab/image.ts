// The base image of a node: a recipe, the digest that names its result, and the build by
// mmdebstrap and docker import. It holds no identity: keys and machine id come with each node.
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { contentOf, keyOf, withLock } from '../tooling/cache.ts'
import { $ } from '../tooling/command.ts'
import { ensureKeyring } from '../tooling/keyring.ts'
import { type Distribution, mirrorFor } from '../tooling/mirror.ts'
import {
  CORE_PACKAGES,
  LAB_OMITTED_FOLDERS,
  LAB_ONLY,
  listed,
  NODE_PACKAGES,
  SERVICE_UNITS,
} from '../tooling/node-contents.ts'
import { SHARED_CACHE } from '../tooling/paths.ts'
import { ensurePrograms } from '../tooling/programs.ts'
import { say } from '../tooling/say.ts'
import { filesIn } from '../tooling/step.ts'

export { SERVICE_PACKAGES } from '../tooling/node-contents.ts'

interface Base {
  readonly distribution: Distribution
  readonly suite: string
  readonly components: string
  /** Beside CORE_PACKAGES and the lab's own. */
  readonly packages?: readonly string[]
  readonly hasManuals?: boolean
}

/** What Ansible's integration targets would install, and a web server for them to ask. */
const TARGET_PACKAGES = `python3-apt python3-debian python3-pip python3-venv python3-psutil
  python3-httpbin gunicorn openssl curl git gnupg acl cron faketime iptables locales e2fsprogs file
  zip unzip bzip2 xz-utils zstd equivs libfile-fcntllock-perl`.split(/\s+/)

/** The values of LAB_BASE. */
const BASES: Readonly<Record<string, Base>> = {
  debian13: {
    distribution: 'debian',
    suite: 'trixie',
    components: 'main',
  },
  'debian13-services': {
    distribution: 'debian',
    suite: 'trixie',
    components: 'main',
    packages: NODE_PACKAGES,
    hasManuals: true,
  },
  'debian13-targets': {
    distribution: 'debian',
    suite: 'trixie',
    components: 'main',
    packages: TARGET_PACKAGES,
  },
  debian12: {
    distribution: 'debian',
    suite: 'bookworm',
    components: 'main',
  },
  ubuntu2404: {
    distribution: 'ubuntu',
    suite: 'noble',
    components: 'main,universe',
  },
}

export const DEFAULT_BASE = 'debian13'
/** The base that is like the image: tooling/node-contents.ts names the differences. */
export const SERVICES_BASE = 'debian13-services'

const ANSWER_LIMIT_SECONDS = 10

/** Run in the new root as the last step; `$1` is its path. */
const CUSTOMIZE = [
  'chroot "$1" useradd --create-home --shell /bin/bash ops',
  'chroot "$1" systemctl enable ssh.service lab-devices.service',
  'chroot "$1" systemctl disable ssh.socket',
  `chroot "$1" systemctl mask ${listed(LAB_ONLY, 'maskedUnits').join(' ')}`,
  `for unit in ${SERVICE_UNITS.join(' ')}; do chroot "$1" systemctl -q disable $unit 2>&- || :; done`,
  'rm -f "$1"/etc/munge/munge.key',
  'rm -f "$1"/etc/ssh/ssh_host_* "$1"/etc/hostname "$1"/etc/resolv.conf',
  ': > "$1"/etc/machine-id',
  'chmod 0440 "$1"/etc/sudoers.d/ops',
]

const ROOTFS = join(import.meta.dirname, 'rootfs')

/** `cluster-os-lab:BASE-DIGEST`; the digest covers everything but the mirror. */
function imageTag(baseName: string): string {
  const base = baseOf(baseName)
  const files = filesIn(ROOTFS).map((name) => {
    const path = join(ROOTFS, name)
    return [name, contentOf(path), statSync(path).mode & 0o100]
  })
  return `cluster-os-lab:${baseName}-${keyOf([base, mmdebstrapArguments(baseName), files])}`
}

async function isThere(tag: string): Promise<boolean> {
  const asked = await $({ nothrow: true })`docker image inspect --format ${'{{.Id}}'} ${tag}`
  return asked.exitCode === 0
}

/** Whether the image is there or its archive answers, so that it can be made. */
export async function isWithinReach(baseName: string): Promise<boolean> {
  if (await isThere(imageTag(baseName))) return true
  const { distribution, suite } = baseOf(baseName)
  await ensurePrograms({ curl: 'curl' })
  const url = `${mirrorFor(distribution)}/dists/${suite}/Release`
  const limit = ['--max-time', String(ANSWER_LIMIT_SECONDS)]
  return (await $({ nothrow: true })`curl -fsIL ${limit} ${url}`).exitCode === 0
}

/** The tag of the image, built when it is not there. */
export async function ensureImage(baseName: string): Promise<string> {
  const tag = imageTag(baseName)
  if (await isThere(tag)) return tag
  await withLock(join(SHARED_CACHE, `${tag}.lock`), async () => {
    if (!(await isThere(tag))) await build(baseName, tag)
  })
  return tag
}

async function build(baseName: string, tag: string): Promise<void> {
  const { distribution, suite } = baseOf(baseName)
  await ensurePrograms({ mmdebstrap: 'mmdebstrap' })
  const mirror = mirrorFor(distribution)
  const keyring = await ensureKeyring(distribution, mirror)
  say(`building the base image ${tag} by mmdebstrap, which takes minutes`)
  const words = [...mmdebstrapArguments(baseName), `--keyring=${keyring}`, suite, '-', mirror]
  const options = { nothrow: true, cwd: import.meta.dirname }
  const building = $(options)`set -o pipefail; mmdebstrap ${words} | docker import -`
  for await (const line of createInterface(building.stderr)) {
    if (/^I: (?:running apt|downloading|extracting|installing|creating)/.test(line)) {
      say(line.slice('I: '.length))
    }
  }
  const built = await building
  const id = built.stdout.trim()
  // Half an image, from a build that failed or was interrupted, must not get the name.
  if (built.exitCode !== 0) {
    if (id !== '') await $({ nothrow: true })`docker image rm ${id}`
    throw buildError(baseName, built.stderr)
  }
  await $`docker tag ${id} ${tag}`
}

function buildError(baseName: string, stderr: string): ClusterError {
  console.error(stderr.trimEnd().split('\n').slice(-20).join('\n'))
  return new ClusterError('LAB', `the base image ${baseName} could not be built`, {
    hint: 'check that the archive answers, or choose another with LAB_MIRROR=URL',
  })
}

/** The packages that a base is made from. */
export function packagesIn(baseName: string): string[] {
  const { packages = [] } = baseOf(baseName)
  return [...new Set([...CORE_PACKAGES, ...listed(LAB_ONLY, 'packages'), ...packages])]
}

/** They name no path of this machine, as they are part of the tag. mmdebstrap runs in lab/. */
function mmdebstrapArguments(baseName: string): string[] {
  const { components, hasManuals = false } = baseOf(baseName)
  const omitted = [...LAB_OMITTED_FOLDERS, ...(hasManuals ? [] : ['man'])]
  const excluded = omitted.map((name) => `'path-exclude=/usr/share/${name}/*'`).join(' ')
  return [
    '--variant=apt',
    '--format=tar',
    `--components=${components}`,
    `--include=${packagesIn(baseName).join(',')}`,
    '--aptopt=Acquire::Languages "none"',
    '--dpkgopt=force-unsafe-io',
    // With --dpkgopt=path-exclude, mmdebstrap would start a filter for each essential package.
    `--extract-hook=printf '%s\\n' ${excluded} > "$1"/etc/dpkg/dpkg.cfg.d/lab`,
    `--essential-hook=rm -rf ${omitted.map((name) => `"$1"/usr/share/${name}/*`).join(' ')}`,
    // `man` needs no index; only `apropos` does.
    '--essential-hook=echo man-db man-db/auto-update boolean false | chroot "$1" debconf-set-selections',
    '--customize-hook=sync-in rootfs /',
    ...CUSTOMIZE.map((command) => `--customize-hook=${command}`),
  ]
}

function baseOf(name: string): Base {
  const base = BASES[name]
  if (base !== undefined) return base
  throw new ClusterError('LAB', `no base is called ${name}`, {
    hint: `LAB_BASE is one of ${Object.keys(BASES).join(', ')}`,
  })
}
