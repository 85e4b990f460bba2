// Builds the node image, its installer and its manifest into dist/image/BASE.
import { createHash } from 'node:crypto'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { liveFilesOf } from '../agent/src/cli/image/live.ts'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { ensurePackage } from '../tooling/node-package.ts'
import { ROOT } from '../tooling/paths.ts'
import { ensurePrograms, isRoot } from '../tooling/programs.ts'
import {
  CACHE,
  DIST,
  digestOf,
  filesIn,
  run,
  say,
  sha256Of,
  VERSION,
  writeSums,
} from '../tooling/step.ts'
import type { BaseImage } from './base/base-image.ts'
import { debianBase } from './base/debian.ts'
import { ubuntuBase } from './base/ubuntu.ts'
import { extractFiles, installedPackages, privateFiles, squashRoot } from './contents.ts'
import { type Manifest, packageDifferences, pinsOf, readManifest } from './manifest.ts'
import { BASES, type Base, packagesOf } from './packages.ts'
import { packerVersion, runPacker } from './packer.ts'

export interface ImageFiles {
  readonly folder: string
  readonly name: string
  readonly image: string
  readonly installer: string
  /** The installer's files for a boot from the network. */
  readonly netboot: string
  /** For `usb --live`: the root file system, and its counterparts of the last two. */
  readonly live: { readonly root: string; readonly starter: string; readonly loaders: string }
  readonly manifest: string
  /** The package that is installed in the image. */
  readonly deb: string
  /** The copyright files of its packages. */
  readonly licences: string
}

const DISK_TOOLS = {
  sfdisk: 'fdisk',
  'mkfs.vfat': 'dosfstools',
  mcopy: 'mtools',
  debugfs: 'e2fsprogs',
  cpio: 'cpio',
  zstd: 'zstd',
  mksquashfs: 'squashfs-tools',
}
export const PACKER_TOOLS = {
  packer: 'packer',
  'qemu-system-x86_64': 'qemu-system-x86',
  'qemu-img': 'qemu-utils',
  xorriso: 'xorriso',
  'ssh-keygen': 'openssh-client',
}

export function baseNamed(name: string): Base {
  const base = BASES.find((one) => one === name)
  if (base !== undefined) return base
  throw new ClusterError('USAGE', `BASE=${name} is not known`, { hint: BASES.join(' or ') })
}

export function imageFiles(base: Base, folder = join(DIST, 'image', base)): ImageFiles {
  const name = `cluster-os-${VERSION}-${base}-amd64`
  return {
    folder,
    name,
    image: join(folder, `${name}.img.zst`),
    installer: join(folder, `${name}-installer.img`),
    netboot: join(folder, `${name}-netboot.tar`),
    live: liveFilesOf(join(folder, `${name}.img.zst`)),
    manifest: join(folder, `${name}.manifest.json`),
    deb: join(folder, `cluster-os_${VERSION}_amd64.deb`),
    licences: join(folder, `${name}-licences.tar.gz`),
  }
}

/** Builds unless the last build had the same package and recipe. `pinFile`: an earlier manifest. */
export async function ensureNodeImage(base: Base, pinFile = ''): Promise<ImageFiles> {
  if (process.platform !== 'linux' || process.arch !== 'x64' || !isRoot()) {
    throw new ClusterError('LAB', 'building the image needs root on x86-64 Linux', {
      hint: 'run it there with sudo',
    })
  }
  const pinned = pinFile === '' ? undefined : readManifest(pinFile)
  const files = imageFiles(base)
  const deb = await ensurePackage()
  if (await isCurrent(files, deb, pinned)) {
    say(`${relative(ROOT, files.image)} is up to date`)
    return files
  }
  await ensurePrograms({ ...DISK_TOOLS, ...PACKER_TOOLS })
  const pins = pinsOf(pinned?.packages ?? [])
  const baseImage = base === 'debian13' ? await debianBase(pins) : await ubuntuBase()
  const work = join(CACHE, `build-${base}`)
  rmSync(work, { recursive: true, force: true })
  const staged = imageFiles(base, join(work, 'result'))
  mkdirSync(staged.folder, { recursive: true })
  copyFileSync(deb, staged.deb)
  const recipe = recipeNow()
  const disk = await runPacker(work, baseImage, {
    deb: staged.deb,
    packages: packagesOf(base),
    pins,
  })
  const root = join(work, 'root')
  say('checking the contents of the image')
  await extractFiles(disk, root)
  const manifest = { ...(await describe(base, baseImage, staged, root)), recipe }
  checkContents(root, manifest, pinned)
  writeFileSync(staged.manifest, `${JSON.stringify(manifest, null, 2)}\n`)
  await pack(disk, root, staged)
  rmSync(files.folder, { recursive: true, force: true })
  mkdirSync(dirname(files.folder), { recursive: true })
  renameSync(staged.folder, files.folder)
  rmSync(work, { recursive: true })
  return files
}

const sumOf = (path: string): string =>
  createHash('sha256')
    .update(readFileSync(join(import.meta.dirname, path)))
    .digest('hex')

function recipeNow(): Record<string, string> {
  return Object.fromEntries(filesIn(import.meta.dirname).map((path) => [path, sumOf(path)]))
}

async function isCurrent(files: ImageFiles, deb: string, pinned?: Manifest): Promise<boolean> {
  if (!existsSync(files.manifest) || !existsSync(files.image)) return false
  const { agent, recipe, packages } = readManifest(files.manifest)
  return (
    agent.sha256 === (await sha256Of(deb)) &&
    JSON.stringify(recipe) === JSON.stringify(recipeNow()) &&
    packageDifferences(pinned?.packages ?? packages, packages).length === 0
  )
}

async function describe(
  base: Base,
  { source, sha256 }: BaseImage,
  { name, deb }: ImageFiles,
  root: string,
): Promise<Omit<Manifest, 'recipe'>> {
  const digest = readFileSync(join(root, 'usr/lib/cluster-os/digest'), 'utf8').trim()
  return {
    name,
    base: { name: base, source, sha256 },
    agent: { file: basename(deb), sha256: await sha256Of(deb), digest },
    packer: await packerVersion(),
    packages: await installedPackages(root),
  }
}

function checkContents(root: string, manifest: Manifest, pinned: Manifest | undefined): void {
  const left = privateFiles(root)
  if (left.length > 0) {
    throw new ClusterError('LAB', `the image holds files of the build: ${left.join(', ')}`, {
      hint: 'images/seal has to remove them',
    })
  }
  const differences = packageDifferences(pinned?.packages ?? manifest.packages, manifest.packages)
  if (differences.length === 0) return
  throw new ClusterError('LAB', `the packages differ from PIN: ${differences.join(' ')}`, {
    hint: 'the archive may have dropped those versions; LAB_MIRROR=URL names a snapshot of it',
  })
}

async function pack(disk: string, root: string, files: ImageFiles): Promise<void> {
  say('compressing the image')
  await run(['zstd', '-q', '-T0', '-o', files.image, disk])
  say('assembling the installer')
  const assemble = async (kind: string, sized: string, read: string, made: string[]) => {
    const environment = `${disk}.env`
    const values = [
      `IMAGE_NAME=${files.name}`,
      `IMAGE_BYTES=${statSync(sized).size}`,
      `IMAGE_BLAKE2=${await digestOf(read, 'blake2b512')}`,
    ]
    writeFileSync(environment, `${values.join('\n')}\n`)
    await run([join(import.meta.dirname, 'installer/assemble'), kind, root, environment, ...made])
  }
  await assemble('install', disk, files.image, [files.installer, files.netboot])
  say('packing the root for live sticks')
  const { live } = files
  await squashRoot(disk, live.root)
  await assemble('live', live.root, live.root, [live.starter, live.loaders])
  const texts = filesIn(join(root, 'usr/share'), ['doc/*/copyright', 'common-licenses/*'])
  await run(['tar', '-czf', files.licences, '-C', join(root, 'usr/share'), ...texts])
  await writeSums(files.folder)
}
