// Reads the packages of packed environments, and collects their licence texts for a release.
import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { readPacked } from '../agent/src/cli/image/packed.ts'
import { ClusterError } from '../agent/src/shared/errors.ts'
import { withPrivateFolder } from '../agent/src/shared/sys/files.ts'
import { ensurePrograms } from '../tooling/programs.ts'
import { run } from '../tooling/step.ts'

export interface PackedPackage {
  readonly name: string
  readonly version: string
  readonly purl: string
  /** As the package declares it. */
  readonly licence: string | undefined
}

export interface PackedContents {
  readonly name: string
  readonly version: string
  readonly packages: readonly PackedPackage[]
}

/** A package, and the files and folders with its licence texts. */
type Found = PackedPackage & { readonly folder: string; readonly texts: readonly string[] }

interface CondaRecord {
  readonly name: string
  readonly version: string
  readonly build: string
  readonly subdir: string
  readonly license?: string | null
  readonly files: readonly string[]
}

const CONDA_TEXTS = '.cluster-os/licences'
/** GCC's libraries have their texts only there. */
const INSTALLED_TEXTS = 'share/licenses'
const CONDA_RECORDS = 'conda-meta/*.json'
const PIP_RECORDS = 'lib/python3.*/site-packages/*.dist-info'
const encode = encodeURIComponent
const normal = (name: string): string => name.toLowerCase().replaceAll(/[-_.]+/g, '-')

function condaPackages(root: string): Found[] {
  return globSync(join(root, CONDA_RECORDS)).map((file) => {
    const record = JSON.parse(readFileSync(file, 'utf8')) as CondaRecord
    const { name, version, build, subdir, license, files } = record
    const folder = basename(file, '.json')
    const purl = `pkg:conda/${name}@${encode(version)}?build=${encode(build)}&subdir=${subdir}`
    const installed = files.filter((path) => path.startsWith(`${INSTALLED_TEXTS}/`))
    const own = globSync(join(root, CONDA_TEXTS, folder, '*'))
    const texts = own.length > 0 ? own : installed.map((path) => join(root, path))
    return { name, version, purl, licence: license ?? undefined, folder, texts }
  })
}

/** conda's Python packages have such records too, so the lock says which came by pip. */
function pipPackages(root: string): Found[] {
  const lock = readFileSync(join(root, '.cluster-os/lock.txt'), 'utf8')
  const pinned = new Set(lock.match(/(?<=^# pip )[\w.-]+(?===| @ )/gm)?.map(normal))
  return globSync(join(root, PIP_RECORDS)).flatMap((record) => {
    const metadata = readFileSync(join(record, 'METADATA'), 'utf8')
    // A field of several lines is a licence's text, not its name.
    const field = (key: string): string | undefined =>
      new RegExp(`^${key}: (.+)$(?!\\n[ \\t])`, 'm').exec(metadata)?.[1]
    const [name, version] = [normal(field('Name') ?? ''), field('Version') ?? '']
    if (!pinned.delete(name)) return []
    const purl = `pkg:pypi/${name}@${encode(version)}`
    const licence = field('License-Expression') ?? field('License')
    const texts = globSync(join(record, '{LICEN[CS]E*,COPYING*,NOTICE*,licenses/*}'))
    return { name, version, purl, licence, folder: `${name}-${version}`, texts }
  })
}

/** Writes the texts to `target`/ENVIRONMENT/PACKAGE. A package without any gets a note instead. */
export async function unpackLicences(file: string, target: string): Promise<PackedContents> {
  const packed = await readPacked(file)
  if (packed === undefined) {
    throw new ClusterError('LAB', `${file} is not a packed environment`, { hint: 'pack it again' })
  }
  await ensurePrograms({ unsquashfs: 'squashfs-tools' })
  return withPrivateFolder(async (work) => {
    const root = join(work, 'root')
    const wanted = ['.cluster-os', INSTALLED_TEXTS, CONDA_RECORDS, PIP_RECORDS]
    await run(['unsquashfs', '-q', '-d', root, file, ...wanted])
    const found = [...condaPackages(root), ...pipPackages(root)]
    const packages = found.map(({ folder, texts, ...each }) => {
      const own = join(target, packed.name, folder)
      mkdirSync(own, { recursive: true })
      for (const text of texts) {
        cpSync(text, join(own, basename(text)), { recursive: true, verbatimSymlinks: true })
      }
      const note = `This package has no licence file. It declares: ${each.licence ?? 'nothing'}\n`
      if (texts.length === 0) writeFileSync(join(own, 'DECLARED'), note)
      return each
    })
    const sorted = packages.toSorted((a, b) => (a.purl < b.purl ? -1 : 1))
    return { name: packed.name, version: packed.version, packages: sorted }
  }, 'disk')
}

/** Packs the texts of all these environments into one tar.gz. */
export function archiveLicences(
  files: readonly string[],
  archive: string,
): Promise<PackedContents[]> {
  return withPrivateFolder(async (folder) => {
    const contents: PackedContents[] = []
    for (const file of files) contents.push(await unpackLicences(file, folder))
    await run(['tar', '-czf', archive, '-C', folder, ...contents.map(({ name }) => name)])
    return contents
  }, 'disk')
}
